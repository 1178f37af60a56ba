/**
 * The Adj-RIB-Out of one session (RFC 4271 §3.2). It compares the wanted routes with those sent. A prefix waits in one queue at most, so
 * a burst of changes collapses without a delay, and a peer that reads nothing costs no more memory than the table.
 */
import type { Family } from '@clarion/inet'
import {
  announcement,
  type Envelope,
  endOfRib,
  packUpdate,
  prefixFamily,
  roomForPrefixes,
  type Update,
  withdrawal,
} from '../wire/update.ts'
import type { NextHops } from './addresses.ts'
import type { Agreement } from './negotiate.ts'
import { pathOf, type RouteAttributes } from './path.ts'

/** A live view, such as a Map. `keys` may also list prefixes that this peer does not get. */
export interface WantedRoutes {
  keys(): Iterator<string>
  get(prefix: string): RouteAttributes | undefined
}

/** How a prefix is sent: with certain path attributes, or as a withdrawal. Prefixes with equal keys share an UPDATE. */
interface Form {
  readonly key: string
  readonly envelope: Envelope
}

interface Queue extends Form {
  readonly prefixes: Set<string>
}

/** This many comparisons take about a millisecond. */
const PREFIXES_PER_STEP = 2_000
const LONGEST_PREFIX_BYTES = 17

const emptyFormCache = (): Record<Family, WeakMap<RouteAttributes, Form>> => ({ ipv4: new WeakMap(), ipv6: new WeakMap() })

export class RibOut {
  readonly #wanted: WantedRoutes
  readonly #agreement: Agreement
  readonly #onTooLong: (prefix: string) => void
  readonly #withdrawals: Readonly<Record<Family, Form>>
  /** For each prefix that the peer has, the key of the `Form` in which it was sent. */
  readonly #sent = new Map<string, string>()
  /** The prefixes that wait to be sent, by the key of their `Form`. `#queueOf` finds the queue of a prefix. */
  readonly #queues = new Map<string, Queue>()
  readonly #queueOf = new Map<string, Queue>()
  readonly #endOfRibDue: Family[]
  readonly #refreshDue = new Set<Family>()
  #nextHops: NextHops = {}
  #formCache = emptyFormCache()
  /** The prefixes that `compareAll` has not reached yet. Each `step` compares some more. */
  #fullScan: Iterator<string> | undefined

  /**
   * Routes whose attributes do not fit into a message are not announced. `onTooLong` gets the first prefix with those attributes.
   */
  constructor(wanted: WantedRoutes, agreement: Agreement, onTooLong: (prefix: string) => void) {
    this.#wanted = wanted
    this.#agreement = agreement
    this.#onTooLong = onTooLong
    this.#endOfRibDue = [...agreement.families]
    const withdrawalOf = (family: Family) => ({ key: family, envelope: withdrawal(family, agreement.extendedNextHop) })
    this.#withdrawals = { ipv4: withdrawalOf('ipv4'), ipv6: withdrawalOf('ipv6') }
  }

  get progress(): { endOfRibSent: boolean; routesSent: number; routesPending: number } {
    return { endOfRibSent: this.#endOfRibDue.length === 0, routesSent: this.#sent.size, routesPending: this.#queueOf.size }
  }

  get hasWork(): boolean {
    return this.#fullScan !== undefined || this.#queues.size + this.#endOfRibDue.length + this.#refreshDue.size > 0
  }

  carries(family: Family): boolean {
    return this.#nextHops[family] !== undefined
  }

  setNextHops(nextHops: NextHops): void {
    if (JSON.stringify(nextHops) === JSON.stringify(this.#nextHops)) return
    this.#nextHops = nextHops
    this.#formCache = emptyFormCache()
    this.compareAll()
  }

  /** Starts comparing the prefixes of `wanted.keys()`. A prefix that has left that list needs `compare` to be withdrawn. */
  compareAll(): void {
    this.#fullScan = this.#wanted.keys()
  }

  /** Queues an announcement or a withdrawal, unless the peer has the prefix as wanted. */
  compare(prefix: string): void {
    const form = this.#wantedForm(prefix)
    this.#dequeue(prefix)
    const isAsWanted = this.#sent.get(prefix) === (this.#isWithdrawal(form) ? undefined : form.key)
    if (isAsWanted) return
    const queue = this.#queues.get(form.key) ?? { ...form, prefixes: new Set() }
    this.#queues.set(form.key, queue)
    this.#queueOf.set(prefix, queue)
    queue.prefixes.add(prefix)
  }

  /**
   * Sends a family's routes again, for a ROUTE-REFRESH (RFC 2918). Requests that come while routes are being sent count as one.
   */
  requestRefresh(family: Family): void {
    if (this.carries(family)) this.#refreshDue.add(family)
  }

  /** Does a bounded piece of the work. The caller must send the UPDATE, if there is one. */
  step(): Update | undefined {
    this.#continueFullScan()
    if (this.#fullScan !== undefined) return undefined
    // Withdrawals go first, so that the router's prefix limit is not exceeded on the way.
    const { ipv4, ipv6 } = this.#withdrawals
    const queue = this.#queues.get(ipv4.key) ?? this.#queues.get(ipv6.key) ?? this.#queues.values().next().value
    if (queue !== undefined) return this.#packQueue(queue)
    const family = this.#endOfRibDue.shift()
    if (family !== undefined) return endOfRib(family)
    if (this.#refreshDue.size > 0) this.#beginRefresh()
    return undefined
  }

  #continueFullScan(): void {
    for (let i = 0; i < PREFIXES_PER_STEP && this.#fullScan !== undefined; i++) {
      const next = this.#fullScan.next()
      if (next.done) this.#fullScan = undefined
      else this.compare(next.value)
    }
  }

  #beginRefresh(): void {
    // No `Form` has the key 'outdated', so the comparison queues these prefixes again.
    for (const prefix of this.#sent.keys()) if (this.#refreshDue.has(prefixFamily(prefix))) this.#sent.set(prefix, 'outdated')
    this.#refreshDue.clear()
    this.compareAll()
  }

  #packQueue(queue: Queue): Update {
    const { update, packed } = packUpdate(queue.envelope, queue.prefixes)
    for (const prefix of packed) {
      this.#dequeue(prefix)
      if (this.#isWithdrawal(queue)) this.#sent.delete(prefix)
      else this.#sent.set(prefix, queue.key)
    }
    return update
  }

  #dequeue(prefix: string): void {
    const queue = this.#queueOf.get(prefix)
    if (queue === undefined) return
    this.#queueOf.delete(prefix)
    queue.prefixes.delete(prefix)
    if (queue.prefixes.size === 0) this.#queues.delete(queue.key)
  }

  #isWithdrawal({ key }: Form): boolean {
    return key === this.#withdrawals.ipv4.key || key === this.#withdrawals.ipv6.key
  }

  #wantedForm(prefix: string): Form {
    const family = prefixFamily(prefix)
    const route = this.#wanted.get(prefix)
    const nextHops = this.#nextHops[family]
    if (route === undefined || nextHops === undefined) return this.#withdrawals[family]
    const cached = this.#formCache[family].get(route)
    if (cached !== undefined) return cached
    const path = pathOf(route, family, nextHops, this.#agreement)
    const envelope = announcement(path)
    const fits = roomForPrefixes(envelope) >= LONGEST_PREFIX_BYTES
    if (!fits) this.#onTooLong(prefix)
    const form = fits ? { key: JSON.stringify(path), envelope } : this.#withdrawals[family]
    this.#formCache[family].set(route, form)
    return form
  }
}
