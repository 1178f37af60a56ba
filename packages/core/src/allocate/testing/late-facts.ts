/** The part of a store that one controller has seen: each kind of object is late for itself. */
import type { Ip } from '@clarion/inet'
import type { ClaimView, Configuration, Labels, ServiceKey, ServiceView } from '../../facts.ts'
import type { QuotaView, ReservationView } from '../../reserve/objects.ts'
import {
  EVENT_KINDS,
  type Events,
  eventName,
  isThere,
  ofEachKind,
  type PoolList,
  type StoreEvent,
  type StoreEventKind,
} from './events.ts'

/** The age of its first lists, in events of the store. */
export type Behind = Readonly<Record<StoreEventKind, number>>

export class LateFacts {
  readonly lbClass = undefined
  readonly services = new Map<ServiceKey, ServiceView>()
  readonly claims = new Map<Ip, ClaimView>()
  readonly namespaces = new Map<string, Labels>([['shop', new Map()]])
  reservations: ReadonlyMap<string, ReservationView> = new Map()
  quotas: ReadonlyMap<string, QuotaView> = new Map()
  config: Configuration
  /** A release that an operator permits. */
  confirmed: string | undefined
  readonly #events: Events
  /** The next unseen event of each kind. */
  readonly #next: Record<StoreEventKind, number>
  readonly #versions = new Map<string, number>()

  constructor(events: Events, pools: PoolList, behind: Partial<Behind>) {
    this.#events = events
    const upTo = (kind: StoreEventKind) => Math.max(0, events[kind].length - (behind[kind] ?? 0))
    this.#next = ofEachKind(upTo)
    for (const kind of EVENT_KINDS) for (const event of events[kind].slice(0, this.#next[kind])) this.keep(event)
    this.config = configOf(pools)
  }

  /** Sees the next event of a kind. */
  next(kind: StoreEventKind): StoreEvent | undefined {
    const event = this.#events[kind][this.#next[kind]]
    if (event !== undefined) this.#next[kind]++
    return event
  }

  /** The last event of each object replaces the next ones. Without `tellsGone`, an object that came and went in between never existed. */
  relist(kind: StoreEventKind, count: number, tellsGone: boolean): readonly StoreEvent[] {
    const from = this.#next[kind]
    const to = Math.min(from + count, this.#events[kind].length)
    this.#next[kind] = to
    const last = new Map(this.#events[kind].slice(from, to).map((event) => [eventName(event), event]))
    return [...last.values()].filter((event) => tellsGone || isThere(event) || this.#knows(event))
  }

  /** No newer event of its object is known. */
  hasChanged(event: StoreEvent): boolean {
    return event.version > (this.#versions.get(eventName(event)) ?? 0)
  }

  keep(event: StoreEvent): void {
    this.#versions.set(eventName(event), event.version)
    if (event.kind === 'service') set(this.services, event.key, event.view)
    else if (event.kind === 'claim') set(this.claims, event.ip, event.claim)
    else if (event.kind === 'pools') this.config = configOf(event.pools)
    else if (event.kind === 'confirmation') this.confirmed = event.token
    else if (event.kind === 'reservations') this.reservations = byName(event.objects)
    else if (event.kind === 'quotas') this.quotas = byName(event.objects)
  }

  #knows(event: StoreEvent): boolean {
    if (event.kind === 'service') return this.services.has(event.key)
    return event.kind !== 'claim' || this.claims.has(event.ip)
  }
}

export function configOf(pools: PoolList): Configuration {
  return { pools: pools === 'missing' ? [] : pools, l2Advertisements: [], bgp: undefined }
}

export function byName<T extends { readonly name: string }>(objects: readonly T[]): ReadonlyMap<string, T> {
  return new Map(objects.map((object) => [object.name, object]))
}

function set<K, V>(map: Map<K, V>, key: K, value: V | undefined): void {
  if (value === undefined) map.delete(key)
  else map.set(key, value)
}
