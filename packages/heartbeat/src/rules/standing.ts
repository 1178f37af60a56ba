/**
 * The holder with the higher term keeps the address. It should be the one that the clients have used. A takeover raises the term
 * above all that were heard, but a node that is cut off takes addresses too, and a successor that has restarted has heard no terms. So the two
 * lowest terms say that a holder doubts itself.
 */
import type { Ip } from '@clarion/inet'

/**
 * Unused: no client is known to use this holder. Doubted: clients have used it, but it seems cut off, so it wins only against those that took
 * the address while a whole switch was away. Confirmed: its term was the highest when it got it.
 */
export type Standing = 'Unused' | 'Doubted' | 'Confirmed'

const TERMS = { Unused: 0, Doubted: 1 } as const
const FIRST_TERM = 2

export const standingOf = (term: number): Standing =>
  term >= FIRST_TERM ? 'Confirmed' : term === TERMS.Doubted ? 'Doubted' : 'Unused'

const always = (next: Standing) => ({ none: next, Unused: next, Doubted: next, Confirmed: next })

/** The next standing by event and present standing. A missing one changes nothing. */
const TRANSITIONS = {
  Taken: always('Confirmed'),
  TakenBlind: always('Unused'), // The link is cut off, or outnumbered while it recovers, or a rival may answer.
  RetakenBlind: always('Doubted'), // The address was ours before the carrier went.
  ClientAnswered: { Unused: 'Doubted' },
  LinkAway: { Confirmed: 'Doubted' }, // The link becomes Away, or is Away when the former holder stops.
  LongPause: { Doubted: 'Unused', Confirmed: 'Unused' },
  RivalAnswers: { Doubted: 'Unused', Confirmed: 'Unused' },
  // Never for a stand-in. A better hold must have had its chance: no verdict is open again, and no member's list is awaited.
  LinkConfirmed: { Unused: 'Confirmed', Doubted: 'Confirmed' },
} as const

export type HoldEvent = keyof typeof TRANSITIONS

/** The limit of remembered addresses that are gone: they may come back. */
const MAX_GONE = 10_000

/** The highest term of each address so far: a takeover raises it. */
export class HighestTerms {
  readonly #terms = new Map<Ip, number>()
  readonly #isThere: (address: Ip) => boolean
  #fullAt = MAX_GONE

  /** `isThere`: the cluster has the address, or a member holds it. */
  constructor(isThere: (address: Ip) => boolean) {
    this.#isThere = isThere
  }

  of = (address: Ip): number => this.#terms.get(address) ?? 0

  /** Whether a hold with this term is the first of the address. */
  isFirst = (address: Ip, term: number): boolean =>
    term === FIRST_TERM || (term === TERMS.Unused && this.of(address) < FIRST_TERM)

  /** Returns the term of a hold after the event. `Confirmed` is always entered with a term above all others. */
  after(event: HoldEvent, address: Ip, term: number | undefined): number | undefined {
    const row: Partial<Record<Standing | 'none', Standing>> = TRANSITIONS[event]
    const next = row[term === undefined ? 'none' : standingOf(term)]
    if (next !== 'Confirmed') return next === undefined ? term : TERMS[next]
    this.raise(address, Math.max(FIRST_TERM, this.of(address) + 1))
    return this.of(address)
  }

  raise(address: Ip, term: number): void {
    this.#terms.set(address, Math.max(term, this.of(address)))
    if (this.#terms.size <= this.#fullAt) return
    for (const known of this.#terms.keys()) if (!this.#isThere(known)) this.#terms.delete(known)
    this.#fullAt = this.#terms.size + MAX_GONE
  }
}
