/** The interface between the acts and their stage. Acts know no namespaces and no processes, so another stage can replace them. */

import type { AnswerTimes, HttpAnswer } from '../instruments/instruments.ts'
import type { MeterResult } from '../instruments/meter-count.ts'
import type { Claim } from '../judges/history.ts'
import type { LogLine, Wait } from '../machine/log-lines.ts'

/** In seconds; the default is 90, and a story is shorter: a node must be heard for so long before it takes its addresses back. */
export const RETURN_AFTER = 3

/** A machine of the LAN. */
export interface LanMachine {
  readonly name: string
  readonly ip: string
  readonly mac: string
}

/** A program that writes its log as JSON lines. */
export interface Voice {
  /** The index of the next line. */
  mark(): number
  /** The first matching line from the mark on, also an old one; rejects with the lines that came instead. */
  waitFor(wanted: (line: LogLine) => boolean, wait: Wait): Promise<LogLine>
}

export interface StageWatch {
  records(): readonly Claim[]
  waitFor(wanted: (claim: Claim) => boolean, what: string, within: number): Promise<Claim>
}

export interface StageMeter {
  answeredBy(node: string, within: number): Promise<LogLine>
  stop(): Promise<MeterResult>
}

export interface DemoStage {
  /** Figures of a simulated stage are marked as such. */
  readonly simulated: boolean
  /** Its parts, in words. */
  readonly made: string
  readonly nodes: readonly LanMachine[]
  readonly client: LanMachine
  /** Addresses that every node accepts and none answers for. */
  readonly pool: string
  /** The same of IPv6; undefined: the stage has IPv4 alone. */
  readonly pool6: string | undefined
  /** Milliseconds since the epoch, the clock of every record. */
  now(): number
  /** Writes the files into the cluster's folder and returns its path. */
  writeCluster(files: ReadonlyMap<string, string>): string
  startController(): Promise<Voice>
  /** Starts the workload and the speaker of a node. */
  startSpeaker(node: LanMachine): Promise<Voice>
  /** Records ARP claims of these addresses, and sends requests for them all the time. */
  watch(addresses: readonly string[]): Promise<StageWatch>
  compareAnswerTimes(
    vip: string,
    kernel: string,
    count: number,
  ): Promise<{ readonly vip: AnswerTimes; readonly kernel: AnswerTimes }>
  get(url: string): Promise<HttpAnswer>
  meter(address: string, port: number, rate: number): Promise<StageMeter>
  pullCable(node: LanMachine): void
  plugCable(node: LanMachine): void
  /** A command that takes a person to the client, while the stage is up. */
  readonly wayIn: string
}
