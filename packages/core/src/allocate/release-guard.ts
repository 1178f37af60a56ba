/**
 * The guard that every plan must pass. It finds the addresses that Services would lose to an edit of the configuration (losses.ts), has
 * these losses evaluated (evaluate-losses.ts), and withholds the writes that must wait.
 */
import type { Withheld } from '../addresses/decision.ts'
import type { ServiceKey, ServiceView } from '../facts.ts'
import { evaluateLosses, type GuardState, INITIAL_GUARD_STATE, isAllowed, type LossContext, whyKept } from './evaluate-losses.ts'
import { findLoss, findLosses, type Loss, type LossFacts } from './losses.ts'
import type { Intent } from './plan.ts'

interface GuardOptions extends LossFacts {
  readonly services: ReadonlyMap<ServiceKey, ServiceView>
  readonly lossContext: () => Omit<LossContext, 'noPools' | 'isStart'>
  /** Returns the time in milliseconds since the epoch. */
  readonly wallNow: () => number
  readonly onEvaluated?: (after: GuardState, before: GuardState) => void
}

/** The circumstances under which the controller withholds writes even without a loss. */
export interface Doubts {
  /** Whether all objects could be read. If not, nothing is released, because an unreadable object may still use the address. */
  readonly factsComplete: boolean
  readonly otherAllocatorActive: boolean
}

export class ReleaseGuard {
  readonly #options: GuardOptions
  #state = INITIAL_GUARD_STATE

  constructor(options: GuardOptions) {
    this.#options = options
  }

  get state(): GuardState {
    return this.#state
  }

  /** Updates `state`. Call it at startup, after each edit by an operator, and when a delay ends. O(Services) */
  evaluateLosses(): void {
    const { services, index, lossContext, wallNow, onEvaluated } = this.#options
    if (index.pools === undefined) return
    const before = this.#state
    const isStart = before === INITIAL_GUARD_STATE
    const losses = findLosses(services.values(), this.#options, wallNow())
    this.#state = evaluateLosses(before, losses, { ...lossContext(), noPools: index.pools.size === 0, isStart })
    onEvaluated?.(this.#state, before)
  }

  findLoss(service: ServiceView): Loss | undefined {
    return findLoss(service, this.#options, this.#options.wallNow())
  }

  /** Returns why the planned changes to a Service must wait, or undefined if they may be made. */
  whyWithheld({ service, loses, releases, changesStatus }: Intent, doubts: Doubts): Withheld | undefined {
    if (!doubts.factsComplete && (releases || loses.length > 0)) return { why: 'FactsIncomplete' }
    if (doubts.otherAllocatorActive && changesStatus) return { why: 'OtherAllocatorActive' }
    return service !== undefined && loses.length > 0 ? this.#whyKept(service) : undefined
  }

  /**
   * Returns why the Service keeps its addresses despite a loss. A loss can also arise between edits of the configuration, when a label of
   * the Service changes or its reservation gets a free address, so a new loss is evaluated here. An address without a claim is not: it
   * comes from another writer, and is replaced at once.
   */
  #whyKept(service: ServiceView): Withheld | undefined {
    const loss = this.findLoss(service)
    if (loss === undefined) return undefined
    const isEvaluated = whyKept(this.#state, loss) !== undefined || isAllowed(this.#state, loss, this.#options.lossContext().now)
    if (!isEvaluated && loss.claims.length > 0) this.evaluateLosses()
    return whyKept(this.#state, loss)
  }
}
