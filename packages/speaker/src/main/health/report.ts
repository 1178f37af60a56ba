/**
 * Reports when this node becomes unhealthy or healthy again: in the log, in an Event on the Node, in a metric and in the
 * ConfigurationState.
 *
 * The worker evaluates the health, and main-thread.ts passes each change to `take`. A health of undefined means healthy.
 */
import { isDeepStrictEqual } from 'node:util'
import { describeHealth, type Effect, isBootWait, type NodeHealth } from '@clarion/core'
import type { Clock, Log } from '@clarion/program'
import type { SpeakerMetrics } from '../metrics.ts'

/** A change is reported only after this delay. With the default profile, a node that is isolated for less time loses no address. */
const GATHER_MS = 300
/** The minimum time between two reports, so that a flapping link floods neither the log nor the API server. */
const BETWEEN_REPORTS_MS = 2_000

export interface HealthReportOptions {
  readonly node: string
  readonly clock: Clock
  readonly log: Log
  readonly metrics: Pick<SpeakerMetrics, 'nodeHealth'>
  readonly perform: (effect: Effect) => Promise<void>
  readonly writeState: (health: NodeHealth | undefined) => void
}

export class HealthReport {
  readonly #options: HealthReportOptions
  #present: NodeHealth | undefined
  #reported: NodeHealth | undefined
  #nextReportAt = Number.NEGATIVE_INFINITY
  #cancel: (() => void) | undefined

  constructor(options: HealthReportOptions) {
    this.#options = options
  }

  take(health: NodeHealth | undefined): void {
    const { clock } = this.#options
    this.#present = health
    this.#cancel ??= clock.after(Math.max(GATHER_MS, this.#nextReportAt - clock.now()), () => this.#report())
  }

  stop(): void {
    this.#cancel?.()
  }

  #report(): void {
    const { clock, metrics, writeState } = this.#options
    const [before, health] = [this.#reported, this.#present]
    this.#cancel = undefined
    if (isDeepStrictEqual(before, health)) return
    this.#reported = health
    this.#nextReportAt = clock.now() + BETWEEN_REPORTS_MS
    metrics.nodeHealth(health)
    writeState(health)
    if (health !== undefined) this.#reportBeginning(health, before)
    else if (before !== undefined) this.#reportEnd(before)
  }

  /** Records an Event for the new state, and logs it. A wait after a boot is not logged here, because proxy/readiness.ts logs it. */
  #reportBeginning(health: NodeHealth, before: NodeHealth | undefined): void {
    const { node, log, perform } = this.#options
    const { message, remedy } = describeHealth(health)
    const type = isBootWait(health.reason) ? 'Normal' : 'Warning'
    if (type === 'Warning') log.warn('node unhealthy', { ...health, before: before?.reason, error: message, remedy })
    void perform({ do: 'record-node-event', node, type, reason: health.reason, message: `${message}. Fix: ${remedy}` })
  }

  #reportEnd({ reason }: NodeHealth): void {
    const { node, log, perform } = this.#options
    if (!isBootWait(reason)) log.info('node healthy again', { reason })
    const message = `${reason} has ended, so the node counts as healthy for load balancing`
    void perform({ do: 'record-node-event', node, type: 'Normal', reason: 'NodeHealthy', message })
  }
}
