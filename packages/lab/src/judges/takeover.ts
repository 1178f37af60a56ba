/**
 * Measures the time from a fault until another node answers. It watches only the wire, so it also suits MetalLB and keepalived.
 */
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
const ASK_EVERY_MS = 20
const MAX_TAKEOVER_MS = 60_000
const MAX_SETTLING_MS = 90_000
const POLL_EVERY_MS = 100
/** An owner counts as settled only if no gap between its answers is this long. */
const MAX_SILENCE_MS = 250
/** The client gets this long to act on the new owner's announcement. */
const CLIENT_LEARNS_MS = 300
/** If the meter paused for longer before its first lost datagram, the time of the fault is unknown. */
const MAX_METER_PAUSE_MS = 10
/** Each fault is delayed at random by up to this time, so that faults hit every phase of a heartbeat interval. */
const FAULT_JITTER_MS = 1_000

/** The product under test: nodes that share one address, each with an echo server. */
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
  /** Points the clients at the present owner before each run, for products that can leave them with a former one. */
  tellClients?(): void
  /** Stops the programs that `lifetime` does not track. */
  end?(): Promise<unknown>
}

/**
 * Causes a fault on the owner, and returns the function that ends it. A fault normally begins with the first lost datagram. One
 * that loses none, such as a killed speaker whose kernel keeps forwarding, must return its time as `at`.
 */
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
  /**
   * Milliseconds from the fault to the answer that ended the longest outage. Undefined if there was no outage, or it did not end.
   */
  readonly datagram: number | undefined
  readonly lost: number
  /** The longest time in which two nodes answered, while the fault lasted and after it. */
  readonly both: number
}

/** Yields one result for each run, or the reason why the run is void. Each run hits the present owner with the next fault. */
export async function* takeovers(
  contender: Contender,
  faults: readonly TakeoverFault[],
  { runs, settled }: TakeoverSeries,
): AsyncGenerator<TakeoverRun | string> {
  const { lan, lifetime, address } = contender
  const watch = await watchArp(lan.watcher, [address], ASK_EVERY_MS, lifetime)
  const meter = await startMeter(lan.client, { address, port: UDP_PORT, rate: RATE }, lifetime)
  let owner = await ownerAlone(watch, contender, settled)
  for (let run = 0; run < runs; run++) {
    const fault = faults[run % faults.length] ?? fail('no fault')
    contender.tellClients?.()
    void meter.lap() // losses while the nodes settled belong to no run
    await sleep(Math.random() * FAULT_JITTER_MS)
    const begun = epoch()
    const { at, end } = await fault(contender, owner)
    const isTaken = (c: Claim) => c.ip === address && c.at > begun && c.kind !== 'question' && c.mac !== owner.mac
    const frame = await watch.waitFor(isTaken, 'another node to answer', MAX_TAKEOVER_MS).catch(() => undefined)
    await sleep(CLIENT_LEARNS_MS)
    // The lap ends before the fault does, because the kernel queues datagrams for an absent neighbour and delivers them later.
    const { outage, unread } = await meter.lap()
    await end()
    owner = await ownerAlone(watch, contender, settled)
    const faultAt = timeOfFault({ outage, unread }, begun, at)
    if (typeof faultAt === 'string') yield faultAt
    else
      yield {
        frame: frame && frame.at - faultAt,
        datagram: outage?.until && outage.until - faultAt,
        lost: outage?.lost ?? 0,
        both: historyOf(watch.records(), address, begun, epoch()).both,
      }
  }
}

/**
 * Returns when the fault struck: `at`, or else the time of the first lost datagram. If the measurement cannot be trusted, it
 * returns the reason. `begun` is a time just before the fault.
 */
export function timeOfFault(
  { outage, unread }: { readonly outage?: Outage | undefined; readonly unread: number },
  begun: number,
  at?: number,
): number | string {
  const faultAt = at ?? outage?.from
  if (faultAt === undefined || faultAt < begun) return 'no datagram was lost, or one before the fault'
  if (at === undefined && outage !== undefined && outage.pause > MAX_METER_PAUSE_MS)
    return `the meter was late by ${outage.pause} ms`
  return unread > 0 ? `the meter has not read ${unread} datagrams` : faultAt
}

/** Repeats one fault, prints each run, and summarizes the valid ones. */
export async function measureTakeovers(contender: Contender, fault: TakeoverFault, series: TakeoverSeries): Promise<Result> {
  const validRuns: TakeoverRun[] = []
  for await (const run of takeovers(contender, [fault], series)) {
    if (typeof run !== 'string') validRuns.push(run)
    console.log(`  ${typeof run === 'string' ? `void: ${run}` : inWords(run)}`)
  }
  if (validRuns.length === 0) return { void: series.runs, figures: 'none' }
  const outages = validRuns.map(({ frame, datagram }) => datagram ?? frame ?? Number.POSITIVE_INFINITY)
  return {
    void: series.runs - validRuns.length,
    figures: summary(validRuns),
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

/** Waits until one node alone has answered for `ms`, and returns it. */
export async function ownerAlone(
  watch: ArpWatch,
  { lan, address }: Pick<Contender, 'lan' | 'address'>,
  ms: number,
): Promise<Host> {
  const deadline = epoch() + MAX_SETTLING_MS
  for (let from = epoch(); epoch() < deadline; await sleep(POLL_EVERY_MS)) {
    const until = epoch()
    if (until < from + ms) continue
    const { owners, silence } = historyOf(watch.records(), address, until - ms, until)
    const [first, ...others] = new Set(owners.map(({ mac }) => mac))
    if (first !== undefined && others.length === 0 && silence < MAX_SILENCE_MS)
      return lan.nodes.find(({ mac }) => mac === first) ?? fail(`a stranger answers: ${first}`)
  }
  return fail(`not within ${MAX_SETTLING_MS / 1_000} s: one node alone to answer for ${address}`)
}

function fail(why: string): never {
  throw new Error(why)
}
