import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Release } from '@clarion/lab/cluster/release'
import { metallbModule, whyNoMetalLB } from '../apiserver/metallb/module.ts'
import type { KubeCluster } from './cluster.ts'
import { installMetalLBsChart } from './metallb.ts'
import { readCommands } from './shell.ts'
import { describeUpgrade, downloadChart, HELM, HELM_UPGRADE, type Way } from './upgrade-way.ts'

/** Packs the chart named `metallb` with the earlier release's own scripts, and returns its file. */
async function packEarlierChart({ nodes }: KubeCluster, { folder }: Release): Promise<string> {
  const { packChart } = await import(join(folder, 'scripts', 'release', 'archives.ts'))
  const { imageName } = await import(join(folder, 'scripts', 'release', 'image-name.ts'))
  const { version } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'))
  const file = join(nodes[0]?.machine.folder ?? '', `metallb-${version}.tgz`)
  writeFileSync(file, packChart('metallb', imageName(`localhost/clarion:${version}`, version)).archive)
  return file
}

const MIGRATION: Way = {
  async install(cluster, earlier) {
    await installMetalLBsChart(cluster, await metallbModule(console.log))
    const migrate = readCommands('docs/from-metallb.md', 'Migrate a Helm release').join('')
    return `cp ${await packEarlierChart(cluster, earlier)} .\n${migrate}`
  },
  upgrade: (cluster) =>
    `${downloadChart('metallb', cluster)}\n${HELM_UPGRADE.replace('clarion ./clarion-', 'metallb ./metallb-')}`,
  rollBack: async (cluster, earlier) =>
    `${HELM} upgrade metallb ${await packEarlierChart(cluster, earlier)} --reset-then-reuse-values`,
}

describeUpgrade('a migration from the chart of MetalLB', MIGRATION, whyNoMetalLB())
