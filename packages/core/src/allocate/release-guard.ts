/** Every plan passes this guard. It finds the losses (losses.ts), has them judged (evaluate-losses.ts), and withholds what must wait. */
import type { Withheld } from '../addresses/decision.ts'
import type { ServiceKey, ServiceView } from '../facts.ts'
import { evaluateLosses, type GuardState, INITIAL_GUARD_STATE, isAllowed, type LossContext, whyKept } from './evaluate-losses.ts'
import { findLoss, findLosses, type Loss, type LossFacts } from './losses.ts'
import type { Intent } from './plan.ts'

interface GuardOptions extends LossFacts {
  readonly services: ReadonlyMap<ServiceKey, ServiceView>
  readonly lossContext: () => Omit<LossContext, 'noPools' | 'isStart'>
  /** Milliseconds since the epoch. */
  readonly wallNow: () => number
  readonly onEvaluated?: (now: GuardState, before: GuardState) => void
}

export interface Doubts {
  /** All objects could be read. An object that cannot be read may exist all the same. */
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

  /** Must be called at the start, after each edit of an operator, and when a delay ends. O(Services) */
  evaluateLosses(): void {
    const { services, index, lossContext, wallNow, onEvaluated } = this.#options
    if (index.pools === undefined) return
    const before = this.#state
    const isStart = before === INITIAL_GUARD_STATE
    const losses = findLosses(services.values(), this.#options, wallNow())
    this.#state = evaluateLosses(before, losses, { ...lossContext(), noPools: index.pools.size === 0, isStart })
    onEvaluated?.(this.#state, before)
  }

  findLoss(view: ServiceView): Loss | undefined {
    return findLoss(view, this.#options, this.#options.wallNow())
  }

  /** Why nothing is done for a Service, and everything stays. */
  whyWithheld({ view, loses, takes, shows }: Intent, doubts: Doubts): Withheld | undefined {
    if (!doubts.factsComplete && (takes || loses.length > 0)) return { why: 'FactsIncomplete' }
    if (doubts.otherAllocatorActive && shows) return { why: 'OtherAllocatorActive' }
    return view !== undefined && loses.length > 0 ? this.#whyKept(view) : undefined
  }

  /**
   * A loss also arises without an edit of the configuration: a label of the Service changes, or its reservation gets a free address.
   * It is judged then. An address without a claim that turns up between edits comes from another writer, and is replaced at once.
   */
  #whyKept(view: ServiceView): Withheld | undefined {
    const loss = this.findLoss(view)
    if (loss === undefined) return undefined
    const isEvaluated = whyKept(this.#state, loss) !== undefined || isAllowed(this.#state, loss, this.#options.lossContext().now)
    if (!isEvaluated && loss.claims.length > 0) this.evaluateLosses()
    return whyKept(this.#state, loss)
  }
}
