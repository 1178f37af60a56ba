/**
 * A stage is where the demo runs: in network namespaces (lan-stage.ts) or in memory (simulated.ts). The acts use only this
 * interface.
 */

import type { AnswerTimes, HttpAnswer } from '../instruments/instruments.ts'
import type { MeterResult } from '../instruments/meter-count.ts'
import type { Claim } from '../judges/history.ts'
import type { LogLine, Wait } from '../machine/log-lines.ts'

/** The speakers' `--failover-return-after` in seconds. By default nothing would fail back, and the demo could show no planned move. */
export const RETURN_AFTER_SECONDS = 3

/** A machine of the LAN. */
export interface LanMachine {
  readonly name: string
  readonly ip: string
  readonly mac: string
}

/** The log of a running program, as JSON lines. */
export interface ProgramLog {
  /** The index of the next line. */
  mark(): number
  /** Resolves with the first matching line, even if it was written earlier. On timeout the error quotes the last lines. */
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
  /** Completes the printed sentence "A switch, 3 nodes and a client, made of …". */
  readonly made: string
  readonly nodes: readonly LanMachine[]
  readonly client: LanMachine
  /** The CIDR of the IPv4 pool. Every node accepts packets for it, but only a speaker answers ARP. */
  readonly pool: string
  /** The CIDR of the IPv6 pool, or undefined if the stage has no IPv6. */
  readonly pool6: string | undefined
  /** Milliseconds since the epoch, the clock of every record. */
  now(): number
  /** Writes the files into the cluster's folder and returns its path. */
  writeCluster(files: ReadonlyMap<string, string>): string
  startController(): Promise<ProgramLog>
  /** Starts the workload and the speaker of a node. */
  startSpeaker(node: LanMachine): Promise<ProgramLog>
  /** Records ARP claims of these addresses, and sends requests for them all the time. */
  watch(addresses: readonly string[]): Promise<StageWatch>
  /**
   * Times the replies to `count` ARP requests each for `vip`, which a speaker answers, and for `kernel`, a node's own IP, which
   * Linux answers. The simulation asks only for `vip`.
   */
  compareAnswerTimes(
    vip: string,
    kernel: string,
    count: number,
  ): Promise<{ readonly vip: AnswerTimes; readonly kernel: AnswerTimes }>
  get(url: string): Promise<HttpAnswer>
  /** Starts to send `rate` packets a second from the client to a UDP echo at the address, to measure their loss. */
  meter(address: string, port: number, rate: number): Promise<StageMeter>
  pullCable(node: LanMachine): void
  plugCable(node: LanMachine): void
  /** The command that opens a shell on the client. */
  readonly clientShell: string
}
