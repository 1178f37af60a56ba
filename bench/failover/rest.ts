/** What a speaker costs while nothing happens: CPU time of its process and of its fast thread, and what its node sends. */
import { setTimeout as sleep } from 'node:timers/promises'
import type { LanCluster } from '../../test/lab/cluster/lan-cluster.ts'
import { percentile } from '../../test/lab/judges/measure.ts'
import type { Result } from '../../test/lab/judges/takeover.ts'
import { run } from '../../test/lab/machine/run.ts'
import type { Host } from '../../test/lab/network/topology.ts'
import { cpuSeconds, fastThread } from '../lab/usage.ts'

const CALM_AFTER = 30_000 // ms: compilation of the programs, and repeated announcements
const LASTS = 20_000 // ms

/** On each node in turn. */
export async function measureRest({ lan, speaker }: LanCluster, { runs }: { readonly runs: number }): Promise<Result> {
  await sleep(CALM_AFTER)
  const [whole, fast, sent]: [number[], number[], number[]] = [[], [], []]
  for (let i = 0; i < runs; i++) {
    const node = lan.nodes[i % lan.nodes.length]
    if (node === undefined) break
    const program = speaker(node)
    const used = () => [cpuSeconds(program), cpuSeconds(program, fastThread(program)), sentBy(node)] as const
    const [before, begun] = [used(), performance.now()]
    await sleep(LASTS)
    const seconds = (performance.now() - begun) / 1_000
    const [all, ofFast, bytes] = used().map((now, what) => (now - (before[what] ?? 0)) / seconds)
    whole.push(100 * (all ?? 0))
    fast.push(100 * (ofFast ?? 0))
    sent.push(((bytes ?? 0) * 8) / 1_000)
    console.log(
      `  ${node.name}: speaker ${whole.at(-1)?.toFixed(1)} %, its fast thread ${fast.at(-1)?.toFixed(1)} %, ${sent.at(-1)?.toFixed(0)} kbit/s`,
    )
  }
  const of = (series: readonly number[], digits: number) =>
    `p50 ${percentile(series, 0.5).toFixed(digits)}, most ${Math.max(...series).toFixed(digits)}`
  return {
    void: 0,
    figures: `speaker ${of(whole, 1)} % of a core; its fast thread ${of(fast, 1)} %; sent ${of(sent, 0)} kbit/s`,
  }
}

/** Bytes on the LAN. */
const sentBy = ({ ns }: Host): number => JSON.parse(run('ip', ['-n', ns, '-s', '-j', 'link', 'show', 'eth0']))[0].stats64.tx.bytes
