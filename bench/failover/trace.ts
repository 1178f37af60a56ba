/** The speakers' log lines since then: printed if a run misses its goal. */
import type { LanCluster } from '../../test/lab/cluster/lan-cluster.ts'

/** Fields that are the same in each line. */
const HEAD = /^.*?"caller":"speaker",/

export function trace({ lan, speaker }: LanCluster, since: number): void {
  const lines = lan.nodes.flatMap((node) => speaker(node).log.lines.map(({ at, text }) => ({ node, at, text })))
  for (const { node, at, text } of lines.toSorted((a, b) => a.at - b.at))
    if (at >= since) console.log(`    ${node.name} ${((at - since) / 1_000).toFixed(3)} s {${text.replace(HEAD, '')}`)
}
