/**
 * Runs the release guard on the clock. A loss is an IP that an edit would take from a Service. The guard counts the losses again when a
 * release delay ends, or a Service changes or turns established, and each change of the release hold is reported.
 *
 * The losses of young Services are *delayed*, in case the next edit gives the IPs back. That of an established Service, or of all pools,
 * causes a *release hold*, which lasts until the edit is undone, the Services are gone, or an operator confirms the hold's token.
 */

import type { ClusterFacts } from '@clarion/cluster'
import type { GuardChanges, ReleaseGuard, ReleaseHold, ServiceKey } from '@clarion/core'
import type { Clock } from '@clarion/program'

export interface GuardReport {
  /** Is called when a release hold begins or changes, and with undefined when it ends. */
  releaseHoldChanged(now: ReleaseHold | undefined): void
  /** Is called when the operator has set a confirmation that matches no loss. */
  confirmationUnmatched(): void
  /** Is called with the number of Services that wait out the release delay, whenever they change. */
  delayedChanged(count: number): void
}

export interface LossWatchOptions {
  readonly facts: Pick<ClusterFacts, 'services'>
  readonly guard: ReleaseGuard
  readonly clock: Clock
  readonly report: GuardReport
}

/** The guard runs so long after a change of a Service, to count a burst of changes together. */
const GATHER_MS = 1_000

export interface LossWatch {
  /** Must be called after each run of the guard. */
  noteEvaluated(changed: GuardChanges): void
  /**
   * Must be called when a Service changes, which may begin or end its loss. A standby plans nothing, so its guard depends on this call.
   */
  noteService(key: ServiceKey): void
  stop(): void
}

export function watchLosses({ facts, guard, clock, report }: LossWatchOptions): LossWatch {
  let cancelTimer: (() => void) | undefined
  let cancelRecount: (() => void) | undefined
  return {
    noteEvaluated(changed) {
      const { releaseHold, delayed, changesAt } = guard.state
      cancelTimer?.()
      if (changesAt !== undefined) cancelTimer = clock.after(Math.max(0, changesAt - clock.now()), () => guard.evaluateLosses())
      if (changed.releaseHold) report.releaseHoldChanged(releaseHold)
      if (changed.unmatchedConfirmation) report.confirmationUnmatched()
      if (changed.delayed) report.delayedChanged(delayed.size)
    },
    noteService(key) {
      const service = facts.services.get(key)
      const losesClaim = service !== undefined && Boolean(guard.findLoss(service)?.claims.length)
      // During a release hold every Service matters, because it can take or free an address in the reservation of a held Service.
      // The recount also drops the delayed and allowed losses that have ended, so that they do not cover a later loss of the same Service.
      const { releaseHold, delayed, allowed } = guard.state
      if (!losesClaim && releaseHold === undefined && allowed.size === 0 && !delayed.has(key)) return
      cancelRecount ??= clock.after(GATHER_MS, () => {
        cancelRecount = undefined
        guard.evaluateLosses()
      })
    },
    stop() {
      cancelTimer?.()
      cancelRecount?.()
    },
  }
}
