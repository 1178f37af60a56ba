/** The load balancers that the benchmarks install on three kubelets, one after the other. */
import { bundle } from '../../scripts/build.ts'
import { metallbModule, whyNoMetalLB } from '../../test/apiserver/metallb/module.ts'
import type { KubeCluster } from '../../test/kubernetes/cluster.ts'
import { installChart, OPTIONS_ON, openSite } from '../../test/kubernetes/connections/site.ts'
import { openClusterHelm } from '../../test/kubernetes/helm.ts'
import { buildImages } from '../../test/kubernetes/images.ts'
import { installMetalLBsChart } from '../../test/kubernetes/metallb.ts'
import { whyNoKubelets } from '../../test/kubernetes/why-no-kubelets.ts'
import { NAMESPACE } from '../../test/lab/cluster/manifests.ts'

export const SUBJECTS = {
  on: (cluster: KubeCluster): Promise<void> => installChart(cluster, OPTIONS_ON),
  off: (cluster: KubeCluster): Promise<void> => installChart(cluster, {}),
  metallb: async (cluster: KubeCluster): Promise<void> => installMetalLBsChart(cluster, await metallbModule(console.log)),
}

type Subject = readonly [name: string, install: (cluster: KubeCluster) => Promise<void>]

/** Installs each subject in one cluster, and measures it. A machine that cannot run them prints why. */
export async function measureSubjects(
  subjects: readonly Subject[],
  measure: (cluster: KubeCluster, subject: string) => Promise<void>,
): Promise<void> {
  const missing = whyNoKubelets() ?? (subjects.some(([, install]) => install === SUBJECTS.metallb) ? whyNoMetalLB() : undefined)
  if (missing !== undefined) return console.log(`skipped: ${missing}`)
  await bundle()
  await buildImages()
  const cluster = await openSite('iptables')
  try {
    for (const [index, [subject, install]] of subjects.entries()) {
      if (index > 0) await resetCluster(cluster)
      await install(cluster)
      await measure(cluster, subject)
    }
  } finally {
    await cluster.end()
  }
}

/** Removes the load balancer, and the remains of broken connections in pods and nodes: the next client uses the same source ports. */
async function resetCluster(cluster: KubeCluster): Promise<void> {
  const helm = openClusterHelm(cluster, NAMESPACE)
  await cluster.kubectl('delete service -l app=echo --timeout=60s')
  await helm(`uninstall ${(await helm('list --short')).trim()} --wait`)
  await cluster.kubectl('delete customresourcedefinitions --all --timeout=60s')
  await cluster.kubectl(`delete namespace ${NAMESPACE} --timeout=120s`)
  await cluster.kubectl('delete pods -l app=echo --timeout=60s')
  for (const { machine } of cluster.nodes) await machine.run('conntrack', ['--flush'])
}
