/** Disturbances that must not move an address. */
import { setTimeout as sleep } from 'node:timers/promises'
import type { LanCluster } from '../../test/lab/cluster/lan-cluster.ts'
import { epoch } from '../../test/lab/instruments/epoch.ts'
import { type HeartbeatGap, listenToHeartbeats, watchArp } from '../../test/lab/instruments/instruments.ts'
import { type History, historyInWords, historyOf } from '../../test/lab/judges/history.ts'
import { ownerAlone, type Result, type TakeoverSeries } from '../../test/lab/judges/takeover.ts'
import type { Lan } from '../../test/lab/network/topology.ts'
import { trace } from './trace.ts'

const ASK_EVERY = 20 // ms
const PLUGGED_APART = 200 // ms
const MOST_INTERVALS = 2.5
const MACHINE_STOOD_MS = 100

/** Lasts for one run. */
export type Disturbance = (cluster: LanCluster) => Promise<unknown>

/** The longest silence of a living member. */
interface Silence extends HeartbeatGap {
  /** The silent node, and the one that did not hear it. */
  readonly of: string
  readonly at: string
  /** The worst delay of an idle program on any node. */
  readonly lateMs: number
}

/** All cables out, and back one by one. */
export const switchAway =
  (ms: number): Disturbance =>
  async ({ lan, faults }) => {
    faults.pullCable(...lan.nodes)
    await sleep(ms)
    for (const node of lan.nodes) {
      faults.plugCable(node)
      await sleep(PLUGGED_APART)
    }
  }

/** Counts moves, and measures silences if no node fails: each should hear all others then. */
export async function measureCalm(
  cluster: LanCluster,
  disturb: Disturbance,
  { runs, settled, allLive }: TakeoverSeries & { readonly allLive: boolean },
): Promise<Result> {
  const { lan, lifetime, address } = cluster
  const watch = await watchArp(lan.watcher, [address], ASK_EVERY, lifetime)
  const lap = allLive ? await listenOnAll(cluster) : undefined
  let moves = 0
  const silences: Silence[] = []
  for (let run = 1; run <= runs; run++) {
    const owner = await ownerAlone(watch, cluster, settled)
    await lap?.()
    const from = epoch()
    await disturb(cluster)
    const silence = await lap?.()
    await ownerAlone(watch, cluster, settled)
    const history = historyOf(watch.records(), address, from, epoch())
    const moved = movesIn(history, owner.mac)
    moves += moved
    if (silence !== undefined) silences.push(silence)
    const said = silence === undefined ? '' : `; ${inWords(silence, from)}`
    console.log(`  ${historyInWords(history, (mac) => nameIn(lan, mac))}${said}`)
    if (moved > 0 || (silence?.intervals ?? 0) > MOST_INTERVALS) trace(cluster, from)
  }
  return { void: 0, figures: [`${moves} moves`, ...silencesInWords(silences)].join('; ') }
}

/** Where the machine itself stood still, every program is silent: such runs are counted apart. */
function silencesInWords(all: readonly Silence[]): readonly string[] {
  const longest = (some: readonly Silence[]) => Math.max(...some.map(({ intervals }) => intervals)).toFixed(2)
  const { still = [], running = [] } = Object.groupBy(all, ({ lateMs }) => (lateMs > MACHINE_STOOD_MS ? 'still' : 'running'))
  return [
    ...(running.length > 0 ? [`longest silence of a living member ${longest(running)} intervals`] : []),
    ...(still.length > 0
      ? [`${longest(still)} in ${still.length} runs in which an idle program was late by more than ${MACHINE_STOOD_MS} ms`]
      : []),
  ]
}

/** Each call returns the longest silence since the last one. */
async function listenOnAll({ lan, lifetime }: LanCluster): Promise<() => Promise<Silence | undefined>> {
  const listeners = await Promise.all(lan.nodes.map(async (node) => ({ node, lap: await listenToHeartbeats(node, lifetime) })))
  return async () => {
    const silences = await Promise.all(
      listeners.map(async ({ node, lap }) => {
        const { gaps, lateMs } = await lap()
        return lan.nodes.flatMap(({ name, mac }): readonly Silence[] => {
          const gap = gaps.get(mac)
          if (gap === undefined && name !== node.name) throw new Error(`${node.name} heard no heartbeat of ${name}`)
          return gap === undefined ? [] : [{ ...gap, of: name, at: node.name, lateMs }]
        })
      }),
    )
    const [longest] = silences.flat().toSorted((a, b) => b.intervals - a.intervals)
    return longest && { ...longest, lateMs: Math.max(...silences.flat().map(({ lateMs }) => lateMs)) }
  }
}

/** How often another machine answered than before; `owner` was the first. */
export const movesIn = ({ owners }: History, owner: string): number =>
  owners.filter(({ mac }, i) => mac !== (owners[i - 1]?.mac ?? owner)).length

const nameIn = ({ nodes }: Lan, mac: string) => nodes.find((node) => node.mac === mac)?.name ?? mac

const inWords = ({ of, at, intervals, from, lateMs }: Silence, begun: number) =>
  `${at} did not hear ${of} for ${intervals.toFixed(2)} intervals from ${((from - begun) / 1_000).toFixed(1)} s on; an idle program was late by ${Math.round(lateMs)} ms`
