/** A LAN in two parts. */
import { setTimeout as sleep } from 'node:timers/promises'
import type { LanCluster } from '../../test/lab/cluster/lan-cluster.ts'
import { epoch } from '../../test/lab/instruments/epoch.ts'
import { watchArp } from '../../test/lab/instruments/instruments.ts'
import { conflicts, historyOf } from '../../test/lab/judges/history.ts'
import { ownerAlone, type Result, type TakeoverSeries } from '../../test/lab/judges/takeover.ts'
import { trace } from './trace.ts'

const ASK_EVERY = 20 // ms
const HEALED = 5_000 // ms in which two may answer, at most
const MOST_SILENCE = 700 // ms
const MOST_BOTH = 1_000 // ms

/** The link between two switches is cut for so long: half of the nodes on each side, and a watcher. */
export async function measureSplits(cluster: LanCluster, lasts: number, { runs, settled }: TakeoverSeries): Promise<Result> {
  const { lan, lifetime, address, faults } = cluster
  const half = lan.nodes.length / 2
  const sides = [
    [...lan.nodes.slice(0, half), lan.client],
    [...lan.nodes.slice(half), lan.watcher],
  ] as const
  const watches = [
    await watchArp(lan.client, [address], ASK_EVERY, lifetime),
    await watchArp(lan.watcher, [address], ASK_EVERY, lifetime),
  ] as const
  const silences: number[] = []
  const unions: number[] = []
  for (let run = 1; run <= runs; run++) {
    await ownerAlone(watches[1], cluster, settled)
    const cut = epoch()
    const mend = faults.partition(...sides)
    await sleep(lasts)
    const healed = epoch()
    mend()
    await sleep(HEALED)
    const silence = Math.max(...watches.map((watch) => historyOf(watch.records(), address, cut, healed).silence))
    const heard = watches[1].records().filter(({ at, kind }) => at > healed && kind === 'answer')
    const both = Math.max(0, ...conflicts(heard, address, HEALED).map(({ until }) => until - healed))
    console.log(`  nobody answered on one side for ${Math.round(silence)} ms, two after healing for ${Math.round(both)} ms`)
    if (silence > MOST_SILENCE || both > MOST_BOTH) trace(cluster, cut)
    silences.push(silence)
    unions.push(both)
  }
  const most = (series: readonly number[]) => `${(Math.max(...series) / 1_000).toFixed(3)} s at most`
  return { void: 0, figures: `nobody answered on one side for ${most(silences)}; two after healing for ${most(unions)}` }
}
