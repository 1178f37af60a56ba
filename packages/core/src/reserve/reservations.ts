/**
 * Parses AddressReservations, and finds the one that an address belongs to. A Static reservation sets addresses aside for certain Services,
 * and an exclusion (mode Exclude) keeps them from all. `clarion netbox` writes an exclusion for each pool that it syncs with NetBox.
 *
 * - The ordinary search skips reserved addresses. A Service must request the address or its reservation, or be bound to it by `autoBind` or
 *   `autoBindNamespaces`. A restore from a backup can override this (addresses/precedence.ts).
 * - An exclusion wins against a Static reservation, whatever their age. Another machine has the address, so no team can use it.
 * - Otherwise the older reservation wins each address, by creation time and uid. So a later object does not change who may use it.
 * - The pool's `serviceAllocation` applies to reserved addresses too. Otherwise a reservation could give away a restricted pool.
 * - `fromPool` chooses once, with uid and resourceVersion as preconditions. If two controllers choose, the first write wins.
 * - Events name a reservation only to Services that request it or may use it, so that tenants do not learn about each other.
 * - `mode` has no default, because a forgotten field would block Services.
 *
 * With `fromPool`, no Service gets a chosen address before the reservation's status shows it. A Service that requests a reservation by name
 * follows it to other addresses. Two controllers at one moment can choose one address for two reservations; the older reservation keeps it.
 *
 * Out of scope: moving a Service that has an address and requests no reservation, the order of waiting Services, reserved ports.
 *
 * A Pool marks its reserved ranges as taken, so a change of reservations rebuilds all Pools (pools/pools.ts).
 */
import { type Family, familyOf, type Ip, ipFromInt, ipToInt, parseIp } from '@clarion/inet'
import { byText, type ConfigFault, type ConfigFaultWord, faultAt, itemOf, namesTwice, type Place } from '../config/fault.ts'
import type { LabelSelector } from '../config/objects.ts'
import { parseSelector, type Selector } from '../config/selector.ts'
import type { ServiceKey } from '../facts.ts'
import { firstPlace } from '../sorted.ts'
import { overlaySpans, parseSpan, parseSpans, type Span, spanOf, spansMeet, spansWithin } from '../span.ts'
import type { AllowSpec, FromPool, KeptEntry, ReservationMode, ReservationView } from './objects.ts'

/** A parsed AddressReservation. Invalid parts are left out, in a way that opens no address (`readReservations`). */
export interface Reservation {
  readonly name: string
  readonly mode: ReservationMode
  /** The entries of spec.addresses, or the addresses chosen for `fromPool`. They may overlap. */
  readonly entries: readonly ReservedEntry[]
  /**
   * The addresses whose NetBox records have data of a person or of a former cluster, sorted. They are not assigned automatically. Only
   * NetBox's exclusion has any.
   */
  readonly kept: readonly (Span & KeptEntry)[]
  /** The excluded addresses that NetBox records for another machine, sorted. Only NetBox's exclusion has these, and the next. */
  readonly foreign: readonly Span[]
  /** The addresses that are excluded because of prefixes and ranges in NetBox, sorted. */
  readonly blocked: readonly Span[]
  readonly fromPool: FromPool | undefined
  /** The addresses chosen for `fromPool`, including those in `proposed`. */
  readonly chosen: readonly Ip[]
  /** The chosen addresses that are not in the status yet. They are reserved already, but no Service gets them. */
  readonly proposed: ReadonlySet<Ip>
  readonly allow: readonly Allow[]
  readonly autoBind: ReadonlySet<ServiceKey>
  readonly autoBindNamespaces: ReadonlySet<string>
  /** When the reservation expires, in milliseconds since the epoch. */
  readonly expires: number | undefined
  readonly faults: readonly ConfigFault[]
  readonly object: ReservationView
}

export interface ReservedEntry {
  /** The entry as the operator typed it. */
  readonly written: string
  readonly span: Span
}

/** One entry of spec.allow. A Service must match all parts that are given. */
export interface Allow {
  /** The names of the permitted namespaces. If it is undefined, `namespaceSelector` alone decides. */
  readonly namespaces: ReadonlySet<string> | undefined
  readonly namespaceSelector: Selector | undefined
  readonly serviceSelector: Selector | undefined
}

/** Whether the reservation lists an address, even if another reservation wins it. */
export function reservationHas({ entries }: Reservation, ip: Ip): boolean {
  const { family, first } = spanOf(ip)
  return entries.some(({ span }) => span.family === family && span.first <= first && first <= span.last)
}

/** Whether the reservation has expired. Services then keep its addresses, but gain none. */
export function isExpired({ expires }: Reservation, now: number): boolean {
  return expires !== undefined && now >= expires
}

/**
 * Parses reservations, and sorts them by age, then by uid and name. An error never opens an address, and never closes more than was
 * written: the addresses that can be parsed are reserved, and an invalid entry of `allow` admits nobody. The CRD rejects most of these
 * errors, but a folder of manifests has no CRD.
 */
export function readReservations(objects: readonly ReservationView[]): readonly Reservation[] {
  const twice = Map.groupBy(namesTwice(objects, 'AddressReservation', 'NameTwice'), ({ object }) => object)
  return objects.map((object) => readReservation(object, twice.get(placeOf(object).object) ?? [])).sort(byAge)
}

/** Sorts the oldest reservation first. If two with the same mode list an address, the first wins it. */
function byAge({ object: a }: Reservation, { object: b }: Reservation): number {
  return a.created - b.created || byText(a.uid, b.uid) || byText(a.name, b.name)
}

function readReservation(object: ReservationView, nameFaults: readonly ConfigFault[]): Reservation {
  const { name, spec } = object
  const faults: ConfigFault[] = [...nameFaults]
  const fault = (place: Place, word: ConfigFaultWord, entry: string, what: string) =>
    faults.push(faultAt(place, word, entry, what))
  const at = (field: string) => placeOf(object, field)
  if (spec.addresses !== undefined && spec.fromPool !== undefined) {
    fault(at('spec'), 'AddressesAndFromPool', '', 'has both addresses and fromPool; the addresses count')
  }
  if (spec.addresses === undefined ? spec.fromPool === undefined : spec.addresses.length === 0) {
    fault(at('spec'), 'NoAddresses', '', 'needs addresses or fromPool')
  }
  const fromPool = spec.addresses === undefined ? spec.fromPool : undefined
  if (fromPool !== undefined && (fromPool.ipv4 ?? 0) + (fromPool.ipv6 ?? 0) < 1) {
    fault(at('spec.fromPool'), 'NoAddresses', '', 'must request at least one address')
  }
  const chosenIn = (texts: readonly string[]) => (fromPool === undefined ? [] : texts.flatMap((text) => parseIp(text) ?? []))
  const proposed = chosenIn(object.proposed ?? [])
  const chosen = [...chosenIn(object.chosen), ...proposed]
  const isStatic = spec.mode === 'Static'
  for (const field of ['allow', 'autoBind', 'autoBindNamespaces', 'expires'] as const) {
    if (!isStatic && spec[field] !== undefined) fault(at(`spec.${field}`), 'StaticOnly', '', 'is for mode Static')
  }
  const allow = (spec.allow ?? []).flatMap((entry, i) => readAllow(entry, itemOf(at('spec.allow'), i), faults) ?? [])
  return {
    name,
    mode: spec.mode,
    entries: fromPool === undefined ? readEntries(spec.addresses ?? [], at('spec.addresses'), faults) : chosen.map(entryOf),
    kept: readKept(object),
    foreign: parseSpans(object.netbox?.foreign),
    blocked: parseSpans(object.netbox?.blocked),
    fromPool,
    chosen,
    proposed: new Set(proposed),
    allow: isStatic ? allow : [],
    autoBind: new Set(isStatic ? (spec.autoBind ?? []).map((service) => `${service.namespace}/${service.name}`) : []),
    autoBindNamespaces: new Set(isStatic ? spec.autoBindNamespaces : []),
    expires: isStatic ? spec.expires : undefined,
    faults,
    object,
  }
}

function readKept({ netbox }: ReservationView): Reservation['kept'] {
  const entries = Object.entries(netbox?.kept ?? {}).map(([written, entry]) => ({ ...parseSpan(written), ...entry }))
  return overlaySpans(entries.filter((entry) => 'family' in entry))
}

function entryOf(ip: Ip): ReservedEntry {
  return { written: ip, span: spanOf(ip) }
}

function readEntries(written: readonly string[], place: Place, faults: ConfigFault[]): readonly ReservedEntry[] {
  return written.flatMap((text, i) => {
    const span = parseSpan(text)
    if (!('fault' in span)) return { written: text, span }
    faults.push(faultAt(itemOf(place, i), span.fault, text, span.message))
    return []
  })
}

/**
 * Parses one entry of spec.allow. If it has errors, they are appended to `faults`, and the result is undefined, so that it admits nobody.
 */
function readAllow(spec: AllowSpec, place: Place, faults: ConfigFault[]): Allow | undefined {
  const faultsBefore = faults.length
  if (spec.namespaces === undefined && spec.namespaceSelector === undefined) {
    const what = 'needs namespaces or a namespaceSelector: the labels of a Service alone must not give it an address'
    faults.push(faultAt(place, 'AllowWithoutNamespace', '', what))
  }
  const selector = (field: 'namespaceSelector' | 'serviceSelector'): Selector | undefined =>
    readSelector(spec[field], { object: place.object, field: `${place.field}.${field}` }, faults)
  const namespaceSelector = selector('namespaceSelector')
  const serviceSelector = selector('serviceSelector')
  const namespaces = spec.namespaces && new Set(spec.namespaces)
  return faults.length > faultsBefore ? undefined : { namespaces, namespaceSelector, serviceSelector }
}

function readSelector(written: LabelSelector | undefined, place: Place, faults: ConfigFault[]): Selector | undefined {
  const selector = written && parseSelector(written)
  if (selector === undefined || !('fault' in selector)) return selector
  faults.push(faultAt(place, selector.fault, JSON.stringify(written), selector.message))
  return undefined
}

function placeOf({ name }: ReservationView, field = ''): Place {
  return { object: `AddressReservation/${name}`, field }
}

/** A span of addresses, and the reservation that it belongs to. */
export interface Stretch extends Span {
  readonly reservation: Reservation
}

/** A span that a reservation lists, but that another reservation wins. */
export interface Clash {
  readonly span: Span
  readonly winner: Reservation
  /** Whether the winner is the older reservation. Otherwise it is a younger exclusion. */
  readonly isOlder: boolean
}

export function noReservations(): Reserved {
  return new Reserved([])
}

/** Only this many clashes of one reservation are recorded, to keep its status readable. */
const MAX_CLASHES = 16

/** All reservations, indexed by address. A lookup costs O(log n) for n entries. */
export class Reserved {
  readonly #byName: ReadonlyMap<string, Reservation>
  /** Each reserved span with the reservation that wins it, sorted and without overlaps. */
  readonly #stretches: Readonly<Record<Family, Stretch[]>> = { ipv4: [], ipv6: [] }
  readonly #own = new Map<Reservation, Span[]>()
  readonly #clashes = new Map<Reservation, Clash[]>()
  readonly #boundTo = new Map<string, Reservation[]>()
  /** The spans of all `Reservation.kept`. */
  readonly #kept: readonly Stretch[]
  readonly #keptFor = new Map<ServiceKey, readonly Ip[]>()
  /** `#stretches` and `#kept` together: all that a pool must not offer as free. */
  readonly #setApart: readonly Stretch[]

  /** `reservations` must be sorted by age, the oldest first. */
  constructor(reservations: readonly Reservation[]) {
    // The list is reversed so that of two reservations with one name, the older stays in the Map.
    this.#byName = new Map(reservations.toReversed().map((reservation) => [reservation.name, reservation]))
    const { Exclude: exclusions = [], Static: others = [] } = Object.groupBy(reservations, ({ mode }) => mode)
    // Whoever is added first wins an address, so exclusions go first, and within each mode the oldest.
    for (const reservation of [...exclusions, ...others]) {
      for (const { span } of reservation.entries) this.#add(reservation, span)
      for (const key of [...reservation.autoBind, ...reservation.autoBindNamespaces])
        this.#boundTo.set(key, [...(this.#boundTo.get(key) ?? []), reservation])
    }
    const kept = exclusions.flatMap((reservation) => reservation.kept.map((entry) => ({ ...entry, reservation })))
    for (const { first, family, for: keys } of kept)
      for (const key of keys) this.#keptFor.set(key, [...this.keptFor(key), ipFromInt(first, family)])
    this.#kept = overlaySpans(kept.map(({ family, first, last, reservation }) => ({ family, first, last, reservation })))
    this.#setApart = overlaySpans([...this.#stretches.ipv4, ...this.#stretches.ipv6], this.#kept)
  }

  get size(): number {
    return this.#byName.size
  }

  all(): IterableIterator<Reservation> {
    return this.#byName.values()
  }

  get(name: string): Reservation | undefined {
    return this.#byName.get(name)
  }

  /** Returns the reservation that an address belongs to, if any. */
  of(ip: Ip): Reservation | undefined {
    const stretches = this.#stretches[familyOf(ip)]
    if (stretches.length === 0) return undefined
    const at = ipToInt(ip)
    const stretch = stretches[firstNotBefore(stretches, at)]
    return stretch !== undefined && stretch.first <= at ? stretch.reservation : undefined
  }

  /** Returns all reserved spans of a family. They are in ascending order, and do not overlap. */
  stretches(family: Family): readonly Stretch[] {
    return this.#stretches[family]
  }

  /** Returns the parts of a span that a reservation owns or NetBox keeps, in ascending order. */
  within(span: Span): readonly Stretch[] {
    return spansWithin(this.#setApart, span)
  }

  /**
   * Whether the address's record in NetBox has data of a person or of a former cluster. Such an address is not assigned automatically, but
   * it is not reserved either: it can be requested and shared, and it gets a cooldown.
   */
  isKept(ip: Ip): boolean {
    return this.#kept.length > 0 && spansWithin(this.#kept, spanOf(ip)).length > 0
  }

  /** Returns the addresses that NetBox keeps (`isKept`) and that the Service has or had. */
  keptFor(key: ServiceKey): readonly Ip[] {
    return this.#keptFor.get(key) ?? []
  }

  /** Returns the spans that belong to a reservation: what it lists, without what other reservations win. */
  ownOf(reservation: Reservation): readonly Span[] {
    return this.#own.get(reservation) ?? []
  }

  /** Returns the first MAX_CLASHES spans that a reservation has lost to others. */
  clashesOf(reservation: Reservation): readonly Clash[] {
    return this.#clashes.get(reservation) ?? []
  }

  /** The reservations that bind a Service, or a namespace. The oldest comes first. */
  boundTo(keyOrNamespace: string): readonly Reservation[] {
    return this.#boundTo.get(keyOrNamespace) ?? []
  }

  /** Gives a reservation the parts of `span` that belong to none yet, and records a clash for each part that another one has. */
  #add(reservation: Reservation, span: Span): void {
    const stretches = this.#stretches[span.family]
    const start = firstNotBefore(stretches, span.first)
    // `parts` will replace the existing stretches that the span touches. `gained` has only the new ones among them.
    const parts: Stretch[] = []
    const gained: Stretch[] = []
    const gain = (first: bigint, last: bigint) => {
      if (first > last) return
      const part = { family: span.family, first, last, reservation }
      parts.push(part)
      gained.push(part)
    }
    let [at, end] = [span.first, start]
    for (let existing = stretches[end]; existing !== undefined && existing.first <= span.last; existing = stretches[++end]) {
      gain(at, existing.first - 1n)
      parts.push(existing)
      at = existing.last + 1n
      if (existing.reservation !== reservation) this.#clash(reservation, span, existing)
    }
    gain(at, span.last)
    stretches.splice(start, end - start, ...parts)
    this.#own.set(reservation, [...(this.#own.get(reservation) ?? []), ...gained])
  }

  #clash(reservation: Reservation, span: Span, existing: Stretch): void {
    const clashes = this.#clashes.get(reservation) ?? []
    const common = spansMeet(span, existing)
    const winner = existing.reservation
    if (common !== undefined && clashes.length < MAX_CLASHES)
      clashes.push({ span: common, winner, isOlder: byAge(winner, reservation) <= 0 })
    this.#clashes.set(reservation, clashes)
  }
}

/** Returns the index of the first stretch that does not end before the address `at`. */
function firstNotBefore(stretches: readonly Stretch[], at: bigint): number {
  return firstPlace(stretches, ({ last }) => last < at)
}
