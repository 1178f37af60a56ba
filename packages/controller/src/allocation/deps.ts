/** The parts that work beside the allocator's loop, and how they are joined to it. */
import type { Cluster, ObjectFault } from '@clarion/cluster'
import type { AddressIndex, Decision, Effect, Outcome, ReleaseGuard, ServiceKey } from '@clarion/core'
import type { Clock } from '@clarion/program'
import type { ConfigInForce, ConfigVerdict } from '../configuration/in-force.ts'
import type { LeaderView } from '../leader/leader.ts'
import { createClaimCompletion } from './complete-claims.ts'
import { createCooldownTimer } from './cooldown-timer.ts'
import { createEffectRunner, type EffectRunner } from './effect-runner.ts'
import { createForeignWrites, type ForeignWrites, type OthersReport } from './other-allocator.ts'
import { createOverwritten } from './overwritten.ts'
import { createReserving, type Reserving, type ReservingReport } from './reserving.ts'
import { Retries } from './retries.ts'
import { type GuardReport, type LossWatch, watchLosses } from './watch-losses.ts'

export interface AllocatorOptions {
  readonly cluster: Cluster
  readonly config: ConfigInForce
  readonly lbClass: string | undefined
  readonly clock: Clock
  /** Milliseconds since the epoch. */
  readonly wallNow: () => number
  readonly random: () => number
  /** Hexadecimal. */
  readonly hash: (text: string) => string
  /** How long a Service keeps an address that an edit takes away. */
  readonly releaseDelayMs?: number | undefined
  /** Decides whether this controller may write; without it, it may. */
  readonly lead?: LeaderView | undefined
  readonly report: AllocatorReport
}

/** The callbacks of the loop. */
export interface AllocatorReport extends GuardReport, OthersReport, ReservingReport {
  config(verdict: ConfigVerdict): void
  /** A Service's effects are done, or there were none; only for a new decision. */
  decided(key: ServiceKey, decision: Decision): void
  /** The unreadable objects changed. */
  faults(faults: readonly ObjectFault[]): void
  /** The counts of the index may have changed. */
  counted(index: AddressIndex): void
}

export interface Loop extends AllocatorOptions {
  readonly index: AddressIndex
  readonly leads: () => boolean
  /** Has these Services planned. */
  readonly mark: (keys: Iterable<ServiceKey>) => void
  readonly markAll: () => void
}

export interface LoopDeps {
  /** Delays or holds the release of addresses. */
  readonly guard: ReleaseGuard
  readonly losses: LossWatch
  /** Notices another allocator. */
  readonly foreign: ForeignWrites
  readonly runner: EffectRunner
  readonly retries: Retries
  readonly reserving: Reserving
  /** Ends cool-downs. */
  readonly cooldowns: ReturnType<typeof createCooldownTimer>
  readonly completion: ReturnType<typeof createClaimCompletion>
  /** Slows the repair of a status that another program keeps overwriting. */
  readonly overwritten: ReturnType<typeof createOverwritten>
  stop(): void
}

export function createLoopDeps(loop: Loop & { readonly atRest: () => boolean; readonly isStopped: () => boolean }): LoopDeps {
  const { cluster, index, report, mark, markAll } = loop
  const { facts, refusals } = cluster
  const markWaiting = () => mark(index.waiting)
  const losses = watchLosses({ ...loop, facts, changed: markAll })
  const { guard } = losses
  const foreign = createForeignWrites({ ...loop, changed: markAll })
  const runner = createEffectRunner({ ...loop, foreign, freed: markWaiting })
  const perform = async (effect: Effect): Promise<Outcome> => {
    const outcome = await runner.perform(effect)
    report.counted(index)
    return outcome
  }
  const shared = { ...loop, facts, refusals, perform, undone: report.undone, again: (key: ServiceKey) => mark([key]) }
  const timed = {
    retries: new Retries(shared),
    losses,
    foreign,
    reserving: createReserving({ ...shared, chose: markWaiting, expired: markAll }),
    cooldowns: createCooldownTimer({ ...shared, isHeld: () => guard.state.releaseHold !== undefined }),
    completion: createClaimCompletion({ ...shared, claims: facts.claims, record: (event) => void perform(event) }),
    overwritten: createOverwritten({
      ...shared,
      services: facts.services,
      report(status, event) {
        if (event.type === 'Warning') report.undone(status, event.reason, event.message)
        void perform(event)
      },
    }),
  }
  return {
    ...timed,
    guard,
    runner,
    stop() {
      for (const part of Object.values(timed)) part.stop()
    },
  }
}
