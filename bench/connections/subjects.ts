/** The load balancers that the benchmarks install on three kubelets, one after the other. */

import { startRouter, whyNoRouter } from '@clarion/lab/bgp/routers'
import { earlierRelease, imageOf, whyNoRelease } from '@clarion/lab/cluster/release'
import { bundle } from '../../scripts/build.ts'
import { ROOT } from '../../scripts/tools.ts'
import { metallbModule, whyNoMetalLB } from '../../test/apiserver/metallb/module.ts'
import { readExample } from '../../test/handbook/example.ts'
import { rolledOut } from '../../test/kubernetes/clarion.ts'
import type { ClusterOptions, KubeCluster } from '../../test/kubernetes/cluster.ts'
import { installChart, OPTIONS_ON, openSite } from '../../test/kubernetes/connections/site.ts'
import { MARKING_APPLICATIONS } from '../../test/kubernetes/connections/website.ts'
import { importImages } from '../../test/kubernetes/containerd.ts'
import { buildImages } from '../../test/kubernetes/images.ts'
import { installMetalLBsChart } from '../../test/kubernetes/metallb.ts'
import { openShell } from '../../test/kubernetes/shell.ts'
import { whyNoKubelets } from '../../test/kubernetes/why-no-kubelets.ts'

export const SUBJECTS = {
  on: (cluster: KubeCluster): Promise<void> => installChart(cluster, OPTIONS_ON),
  off: (cluster: KubeCluster): Promise<void> => installChart(cluster, {}),
  marking: installWithMarking,
  applications: (cluster: KubeCluster): Promise<void> => installChart(cluster, MARKING_APPLICATIONS),
  bgp: installWithBgp,
  released: installRelease,
  metallb: async (cluster: KubeCluster): Promise<void> => installMetalLBsChart(cluster, await metallbModule(console.log)),
}

const WHY_NOT = new Map([
  [SUBJECTS.bgp, () => whyNoRouter('bird')],
  [SUBJECTS.released, () => whyNoRelease()],
  [SUBJECTS.metallb, whyNoMetalLB],
])

export type Subject = readonly [name: string, install: (cluster: KubeCluster) => Promise<void>]

let built: Promise<unknown> | undefined

/** Installs each subject in a cluster of its own, and measures it. A machine that cannot run them prints why. */
export async function measureSubjects(
  subjects: readonly Subject[],
  measure: (cluster: KubeCluster, subject: string) => Promise<void>,
  shape: ClusterOptions = {},
): Promise<void> {
  const missing = whyNoKubelets() ?? subjects.map(([, install]) => WHY_NOT.get(install)?.()).find(Boolean)
  if (missing !== undefined) return console.log(`skipped: ${missing}`)
  built ??= bundle().then(buildImages)
  await built
  for (const [subject, install] of subjects) {
    const cluster = await openSite('iptables', shape)
    try {
      await install(cluster)
      await measure(cluster, subject)
    } finally {
      await cluster.end()
    }
  }
}

async function installWithMarking({ kubectl }: KubeCluster): Promise<void> {
  await kubectl(`apply -f ${ROOT}/manifests/clarion-marking.yaml`)
  await rolledOut(kubectl)
}

async function installRelease(cluster: KubeCluster): Promise<void> {
  const release = earlierRelease(console.log)
  const image = imageOf(release)
  await Promise.all(cluster.nodes.map(({ machine }) => importImages(machine, image)))
  await installChart(cluster, {}, release.folder)
}

/** The client's router becomes the peer of the manual's example. */
async function installWithBgp(cluster: KubeCluster): Promise<void> {
  const { kubectl, lan, lifetime } = cluster
  await installChart(cluster, {})
  await kubectl.apply(readExample('docs/bgp.md', 'bgp.yaml').replace(/(?<=peerAddress: )[\d.]+/, lan.watcher.ip))
  await startRouter('bird', lan.watcher, await openShell(cluster)('clarion peers --router-config bird'), lifetime)
}
