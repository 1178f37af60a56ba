/** A fault, and the time until another node answers: the same for all programs on the nodes. */
import { setTimeout as sleep } from 'node:timers/promises'
import { UDP_PORT } from '../cluster/manifests.ts'
import { epoch } from '../instruments/epoch.ts'
import { type ArpWatch, startMeter, watchArp } from '../instruments/instruments.ts'
import type { Outage } from '../instruments/meter-count.ts'
import type { Lifetime } from '../machine/lifetime.ts'
import type { Program } from '../machine/processes.ts'
import type { Faults } from '../network/faults.ts'
import type { Host, Lan } from '../network/topology.ts'
import { type Claim, historyOf } from './history.ts'
import { percentile } from './measure.ts'

/** Datagrams a second. */
export const RATE = 1_000
const ASK_EVERY = 20 // ms
const MAX_TAKEOVER = 60_000 // ms
const MAX_SETTLING = 90_000 // ms
const PAUSE = 100 // ms
const MAX_SILENCE = 250 // ms of one that answers
const HEARD = 300 // ms until clients have learnt from the announcement
const MAX_PAUSE = 10 // ms; if a meter was late for longer, the time of the fault is unknown
/** Longer than any interval between signs of life that matters here, so that faults come at any moment of it. */
const ANY_MOMENT = 1_000 // ms

/** Nodes that share one address, each with an echo behind it. */
export interface Contender {
  readonly lan: Lan
  readonly lifetime: Lifetime
  readonly faults: Faults
  readonly address: string
  /** The program that answers on the node. */
  speaker(node: Host): Program
  /** Kills the answering program on the node, or starts it again. */
  kill(node: Host): Promise<unknown>
  start(node: Host): Promise<unknown>
  /** Before each run, for programs that leave clients with a former node. */
  tellClients?(): void
  /** Ends programs that the end of the lifetime does not end. */
  end?(): Promise<unknown>
}

/** Causes the fault on the owner. Its time counts if no datagram is lost: a node's kernel forwards without its speaker. */
export type TakeoverFault = (
  contender: Contender,
  owner: Host,
) => Promise<{ readonly at?: number; readonly end: () => Promise<unknown> | unknown }>

export const FAULTS = {
  uplinkCut: async ({ faults }, owner) => ({ end: faults.cutUplink(owner) }),
  cablePulled: async ({ faults }, owner) => {
    faults.pullCable(owner)
    return { end: () => faults.plugCable(owner) }
  },
  nodeStopped: async ({ faults, ...contender }, owner) => {
    faults.pullCable(owner)
    await contender.kill(owner)
    return {
      end() {
        faults.plugCable(owner)
        return contender.start(owner)
      },
    }
  },
} satisfies Readonly<Record<string, TakeoverFault>>

export interface TakeoverSeries {
  readonly runs: number
  /** How long one node alone must have answered before the next run, in milliseconds. */
  readonly settled: number
}

/** The figures for which a benchmark can have a goal. */
export type Score = Readonly<Partial<Record<'medianMs' | 'worstMs' | 'moves', number>>>

export interface Result extends Score {
  /** Runs without a valid result. */
  readonly void: number
  readonly figures: string
}

export interface TakeoverRun {
  /** From the fault to the new owner's first frame, in milliseconds; undefined: no takeover within a minute. */
  readonly frame: number | undefined
  /** From the fault to the next answered datagram; undefined if none was lost. */
  readonly datagram: number | undefined
  readonly lost: number
  /** The longest time in which two nodes answered, while the fault lasted and after it. */
  readonly both: number
}

/** The faults hit the owner in turn, when one node alone has answered for `settled` milliseconds. A void run is a sentence. */
export async function* takeovers(
  contender: Contender,
  faults: readonly TakeoverFault[],
  { runs, settled }: TakeoverSeries,
): AsyncGenerator<TakeoverRun | string> {
  const { lan, lifetime, address } = contender
  const watch = await watchArp(lan.watcher, [address], ASK_EVERY, lifetime)
  const meter = await startMeter(lan.client, { address, port: UDP_PORT, rate: RATE }, lifetime)
  let owner = await ownerAlone(watch, contender, settled)
  for (let run = 0; run < runs; run++) {
    const fault = faults[run % faults.length] ?? fail('no fault')
    contender.tellClients?.()
    void meter.lap() // losses while the nodes settled belong to no run
    await sleep(Math.random() * ANY_MOMENT)
    const begun = epoch()
    const { at, end } = await fault(contender, owner)
    const isTaken = (c: Claim) => c.ip === address && c.at > begun && c.kind !== 'question' && c.mac !== owner.mac
    const frame = await watch.waitFor(isTaken, 'another node to answer', MAX_TAKEOVER).catch(() => undefined)
    await sleep(HEARD)
    const { outage, unread } = await meter.lap() // kernels keep datagrams for a neighbour that is away, and deliver them after the end
    await end()
    owner = await ownerAlone(watch, contender, settled)
    const zero = timeOfFault({ outage, unread }, begun, at)
    if (typeof zero === 'string') yield zero
    else
      yield {
        frame: frame && frame.at - zero,
        datagram: outage?.until && outage.until - zero,
        lost: outage?.lost ?? 0,
        both: historyOf(watch.records(), address, begun, epoch()).both,
      }
  }
}

/** `at`, or the time of the first lost datagram; a sentence if that is not known. `begun`: the fault came later. */
export function timeOfFault(
  { outage, unread }: { readonly outage?: Outage | undefined; readonly unread: number },
  begun: number,
  at?: number,
): number | string {
  const zero = at ?? outage?.from
  if (zero === undefined || zero < begun) return 'no datagram was lost, or one before the fault'
  if (at === undefined && outage !== undefined && outage.pause > MAX_PAUSE) return `the meter was late by ${outage.pause} ms`
  return unread > 0 ? `the meter has not read ${unread} datagrams` : zero
}

/** Each run is printed. */
export async function measureTakeovers(contender: Contender, fault: TakeoverFault, series: TakeoverSeries): Promise<Result> {
  const good: TakeoverRun[] = []
  for await (const run of takeovers(contender, [fault], series)) {
    if (typeof run !== 'string') good.push(run)
    console.log(`  ${typeof run === 'string' ? `void: ${run}` : inWords(run)}`)
  }
  if (good.length === 0) return { void: series.runs, figures: 'none' }
  const outages = good.map(({ frame, datagram }) => datagram ?? frame ?? Number.POSITIVE_INFINITY)
  return {
    void: series.runs - good.length,
    figures: summary(good),
    medianMs: percentile(outages, 0.5),
    worstMs: Math.max(...outages),
  }
}

function inWords({ frame, datagram, lost, both }: TakeoverRun): string {
  const again = datagram === undefined ? '' : `, first datagram ${seconds(datagram)}, ${lost} lost`
  return `first frame ${seconds(frame ?? Number.POSITIVE_INFINITY)}${again}, two answered for ${Math.round(both)} ms`
}

function summary(runs: readonly TakeoverRun[]): string {
  const of = (series: readonly number[]) =>
    `p50 ${seconds(percentile(series, 0.5))}, p90 ${seconds(percentile(series, 0.9))}, worst ${seconds(percentile(series, 1))}`
  const datagrams = runs.flatMap(({ datagram }) => datagram ?? [])
  return [
    `first frame ${of(runs.map(({ frame }) => frame ?? Number.POSITIVE_INFINITY))}`,
    datagrams.length === 0 ? 'no datagram lost' : `first datagram ${of(datagrams)}`,
    `two answered for ${Math.round(Math.max(...runs.map(({ both }) => both)))} ms at most`,
  ].join('; ')
}

const seconds = (ms: number) => (Number.isFinite(ms) ? `${(ms / 1_000).toFixed(3)} s` : 'never')

/** The node that alone has answered for so long. */
export async function ownerAlone(
  watch: ArpWatch,
  { lan, address }: Pick<Contender, 'lan' | 'address'>,
  ms: number,
): Promise<Host> {
  const deadline = epoch() + MAX_SETTLING
  for (let from = epoch(); epoch() < deadline; await sleep(PAUSE)) {
    const until = epoch()
    if (until < from + ms) continue
    const { owners, silence } = historyOf(watch.records(), address, until - ms, until)
    const [first, ...others] = new Set(owners.map(({ mac }) => mac))
    if (first !== undefined && others.length === 0 && silence < MAX_SILENCE)
      return lan.nodes.find(({ mac }) => mac === first) ?? fail(`a stranger answers: ${first}`)
  }
  return fail(`not within ${MAX_SETTLING / 1_000} s: one node alone to answer for ${address}`)
}

function fail(why: string): never {
  throw new Error(why)
}
