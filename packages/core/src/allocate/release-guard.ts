/** Every plan passes this guard. It finds the losses (losses.ts), has them judged (judge-losses.ts), and withholds what must wait. */
import type { Withheld } from '../addresses/decision.ts'
import type { ServiceKey, ServiceView } from '../facts.ts'
import { isAllowed, type JudgedLosses, judgeLosses, type LossContext, NOTHING_JUDGED, whyKept } from './judge-losses.ts'
import { findLoss, findLosses, type Loss, type LossFacts } from './losses.ts'
import type { Intent } from './plan.ts'

interface GuardOptions extends LossFacts {
  readonly services: ReadonlyMap<ServiceKey, ServiceView>
  readonly lossContext: () => Omit<LossContext, 'noPools' | 'isStart'>
  /** Milliseconds since the epoch. */
  readonly wallNow: () => number
  readonly onJudged?: (now: JudgedLosses, before: JudgedLosses) => void
}

export interface Doubts {
  /** All objects could be read. An object that cannot be read may exist all the same. */
  readonly factsComplete: boolean
  readonly otherAllocatorActive: boolean
}

export class ReleaseGuard {
  readonly #options: GuardOptions
  #judged = NOTHING_JUDGED

  constructor(options: GuardOptions) {
    this.#options = options
  }

  get judged(): JudgedLosses {
    return this.#judged
  }

  /** Must be called at the start, after each edit of an operator, and when a delay ends. O(Services) */
  judgeLosses(): void {
    const { services, index, lossContext, wallNow, onJudged } = this.#options
    if (index.pools === undefined) return
    const before = this.#judged
    const isStart = before === NOTHING_JUDGED
    const losses = findLosses(services.values(), this.#options, wallNow())
    this.#judged = judgeLosses(before, losses, { ...lossContext(), noPools: index.pools.size === 0, isStart })
    onJudged?.(this.#judged, before)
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
    const isJudged = whyKept(this.#judged, loss) !== undefined || isAllowed(this.#judged, loss, this.#options.lossContext().now)
    if (!isJudged && loss.claims.length > 0) this.judgeLosses()
    return whyKept(this.#judged, loss)
  }
}
