/** Has the guard judge the losses again when a delay ends or a Service changes, and reports each change of the hold. */

import type { ClusterFacts } from '@clarion/cluster'
import { type AddressIndex, ReleaseGuard, type ReleaseHold, type ServiceKey } from '@clarion/core'
import type { Clock } from '@clarion/program'
import type { ConfigInForce } from '../configuration/in-force.ts'

export interface GuardReport {
  /** The hold has begun or changed. Undefined says that it has ended. */
  releaseHoldChanged(now: ReleaseHold | undefined): void
}

export interface LossWatchOptions {
  readonly facts: Pick<ClusterFacts, 'services' | 'nodes' | 'confirmedRelease'>
  readonly config: Pick<ConfigInForce, 'noteHeldRelease'>
  readonly index: AddressIndex
  readonly lbClass: string | undefined
  readonly clock: Clock
  readonly wallNow: () => number
  readonly hash: (text: string) => string
  readonly releaseDelayMs?: number | undefined
  readonly report: GuardReport
  /** Every Service must be planned again. */
  readonly changed: () => void
}

/** Changes that come together are judged together. */
const GATHER_MS = 1_000

export interface LossWatch {
  readonly guard: ReleaseGuard
  /** A Service has changed, so it may have gained or ended a loss. A standby plans nothing, and learns of that only here. */
  noteService(key: ServiceKey): void
  stop(): void
}

export function watchLosses(options: LossWatchOptions): LossWatch {
  const { facts, config, clock, hash, releaseDelayMs: delayMs, report, changed } = options
  let cancelWait: (() => void) | undefined
  let cancelRecount: (() => void) | undefined
  const guard: ReleaseGuard = new ReleaseGuard({
    ...options,
    services: facts.services,
    nodes: facts.nodes,
    lossContext: () => ({ confirmed: facts.confirmedRelease, now: clock.now(), hash, delayMs }),
    onEvaluated({ releaseHold, delayed }, before) {
      cancelWait?.()
      const until = Math.min(...delayed.values().map((one) => one.until))
      if (delayed.size > 0) cancelWait = clock.after(Math.max(0, until - clock.now()), () => guard.evaluateLosses())
      const isOtherReleaseHold =
        releaseHold?.token !== before.releaseHold?.token || releaseHold?.because !== before.releaseHold?.because
      if (isOtherReleaseHold) report.releaseHoldChanged(releaseHold)
      // A delayed release becomes a held one if further pools go.
      config.noteHeldRelease(releaseHold !== undefined || delayed.size > 0)
      if (isOtherReleaseHold || [...delayed.keys()].join() !== [...before.delayed.keys()].join()) changed()
    },
  })
  return {
    guard,
    noteService(key) {
      const view = facts.services.get(key)
      const losesClaim = view !== undefined && Boolean(guard.findLoss(view)?.claims.length)
      // Any Service can change a hold, by taking or freeing an address in the reservation of a held one. After a confirmation, the recount
      // keeps it from covering the next loss of a Service that has stayed.
      const { releaseHold, confirmed } = guard.state
      if (!losesClaim && releaseHold === undefined && confirmed.size === 0) return
      cancelRecount ??= clock.after(GATHER_MS, () => {
        cancelRecount = undefined
        guard.evaluateLosses()
      })
    },
    stop() {
      cancelWait?.()
      cancelRecount?.()
    },
  }
}
