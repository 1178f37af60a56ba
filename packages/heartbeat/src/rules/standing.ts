/**
 * The terms of holds. When two owners of an address hear each other, the higher term wins, and that should be the owner that clients use. A
 * takeover normally picks a term above all that were heard. But a node that is cut off takes addresses too, and a successor that has
 * restarted has heard no terms. So the two lowest terms are reserved for owners that doubt themselves.
 *
 * A hold says that a speaker owns an address on a link, and its term is a number that heartbeats carry with it. ownership.ts raises the
 * events below, and stores the resulting terms.
 */
import type { Ip } from '@clarion/inet'

/**
 * What a term says about its owner:
 * - Unused (0): no client is known to use this owner.
 * - Doubted (1): clients have used it, but it seems cut off. It wins against `Unused` owners, such as the nodes that took the address while
 *   a whole switch was down.
 * - Confirmed (2 or more): its term was the highest known when it was chosen.
 */
export type Standing = 'Unused' | 'Doubted' | 'Confirmed'

const TERMS = { Unused: 0, Doubted: 1 } as const
const FIRST_TERM = 2

export function standingOf(term: number): Standing {
  if (term >= FIRST_TERM) return 'Confirmed'
  return term === TERMS.Doubted ? 'Doubted' : 'Unused'
}

const always = (next: Standing) => ({ none: next, Unused: next, Doubted: next, Confirmed: next })

/** For each event, the next standing by the present one (`none` without a hold). A standing that is not listed stays as it is. */
const TRANSITIONS = {
  Taken: always('Confirmed'),
  TakenBlind: always('Unused'), // Taken while this link may be cut off from the clients, or while a rival speaker may answer.
  RetakenBlind: always('Doubted'), // A blind takeover of an address that was ours before the carrier was lost.
  ClientAnswered: { Unused: 'Doubted' },
  LinkAway: { Confirmed: 'Doubted' }, // The link has been cut off for 2 s, or still is when the former owner stops.
  LongPause: { Doubted: 'Unused', Confirmed: 'Unused' }, // This speaker did not run for 2 s or more, so another may have taken over.
  RivalAnswers: { Doubted: 'Unused', Confirmed: 'Unused' }, // We yield to a speaker that we do not hear (lan/rivals.ts).
  // The link has worked for so long that a better hold would have been heard. A stand-in (stand-ins.ts) never gets this event.
  LinkConfirmed: { Unused: 'Confirmed', Doubted: 'Confirmed' },
} as const

export type HoldEvent = keyof typeof TRANSITIONS

/** The terms of about this many removed addresses are remembered, because the addresses may come back. */
const MAX_GONE = 10_000

/** Remembers the highest term of each address, so that a takeover can choose a higher one. */
export class HighestTerms {
  readonly #terms = new Map<Ip, number>()
  readonly #isThere: (address: Ip) => boolean
  /** The size above which the terms of addresses that are no longer in use are dropped. */
  #fullAt = MAX_GONE

  /** `isThere` returns whether the address is still in use: the cluster has it, or a member holds it. */
  constructor(isThere: (address: Ip) => boolean) {
    this.#isThere = isThere
  }

  of = (address: Ip): number => this.#terms.get(address) ?? 0

  /** Whether a hold with this term is the first that the address has had. */
  isFirst = (address: Ip, term: number): boolean =>
    term === FIRST_TERM || (term === TERMS.Unused && this.of(address) < FIRST_TERM)

  /**
   * Returns the term of a hold after the event. `term` is undefined if there is no hold yet. An event that leads to `Confirmed` yields a
   * term above all that are known for the address.
   */
  after(event: HoldEvent, address: Ip, term: number | undefined): number | undefined {
    const row: Partial<Record<Standing | 'none', Standing>> = TRANSITIONS[event]
    const next = row[term === undefined ? 'none' : standingOf(term)]
    if (next === undefined) return term
    return next === 'Confirmed' ? Math.max(FIRST_TERM, this.of(address) + 1) : TERMS[next]
  }

  raise(address: Ip, term: number): void {
    this.#terms.set(address, Math.max(term, this.of(address)))
    if (this.#terms.size <= this.#fullAt) return
    for (const known of this.#terms.keys()) if (!this.#isThere(known)) this.#terms.delete(known)
    this.#fullAt = this.#terms.size + MAX_GONE
  }
}
