/**
 * Reads reservations, and says which one an address belongs to.
 *
 * - No address of a reservation is assigned automatically. It is requested, or bound by `autoBind`.
 * - An exclusion counts before a Static reservation, whatever their age. Another machine has the address, so no team can use it.
 * - Otherwise the older reservation counts, by creation time and uid, for each address. A later object does not change who may use an
 *   address.
 * - `serviceAllocation` of the pool counts before the reservation. Otherwise a reservation could give away a pool that is restricted.
 * - `fromPool` chooses once, with uid and resourceVersion. If two controllers choose, the first write wins.
 * - Events name a reservation only to Services that request it or may use it. Tenants do not learn about each other.
 * - `mode` has no default, because a forgotten field would block Services.
 *
 * No Service gets an address that is not yet written to the status of its reservation. A Service that requests a reservation by name
 * follows it to other addresses. Two controllers at one moment can choose one address for two reservations; the older reservation
 * keeps it.
 *
 * Out of scope: moving a Service that has an address, the order of waiting Services, reserved ports.
 *
 * In the index of a pool, reservations are runs of taken bits. A change of reservations rebuilds the index. A large IPv6 CIDR is
 * split at a wide range, so that addresses behind it can be reached.
 */
import { type Family, familyOf, type Ip, ipFromInt, ipToInt, parseIp } from '@clarion/inet'
import { byText, type ConfigFault, type ConfigFaultWord, faultAt, itemOf, namesTwice, type Place } from '../config/fault.ts'
import type { LabelSelector } from '../config/objects.ts'
import { parseSelector, type Selector } from '../config/selector.ts'
import type { ServiceKey } from '../facts.ts'
import { firstPlace } from '../sorted.ts'
import { overlaySpans, parseSpan, parseSpans, type Span, spanOf, spansMeet, spansWithin } from '../span.ts'
import type { AllowSpec, FromPool, KeptEntry, ReservationMode, ReservationView } from './objects.ts'

/** An AddressReservation as the rules see it. Faulty parts are left out of it, on the safe side: see `readReservations`. */
export interface Reservation {
  readonly name: string
  readonly mode: ReservationMode
  /** As written, or the addresses chosen for `fromPool`; they may overlap. */
  readonly entries: readonly ReservedEntry[]
  /** Only an exclusion of NetBox has them. They are sorted, and not assigned automatically. */
  readonly kept: readonly (Span & KeptEntry)[]
  /** These two are the sorted lists of NetBox's report. */
  readonly foreign: readonly Span[]
  readonly blocked: readonly Span[]
  readonly fromPool: FromPool | undefined
  /** Those that were, or are about to be. */
  readonly chosen: readonly Ip[]
  /** Those that are not written yet: set apart, and nobody's so far. */
  readonly proposed: ReadonlySet<Ip>
  readonly allow: readonly Allow[]
  readonly autoBind: ReadonlySet<ServiceKey>
  readonly autoBindNamespaces: ReadonlySet<string>
  /** Milliseconds since the epoch. */
  readonly expires: number | undefined
  readonly faults: readonly ConfigFault[]
  readonly object: ReservationView
}

export interface ReservedEntry {
  readonly written: string
  readonly span: Span
}

/** All of it must match. */
export interface Allow {
  /** Undefined: any that the selector matches. */
  readonly namespaces: ReadonlySet<string> | undefined
  readonly namespaceSelector: Selector | undefined
  readonly serviceSelector: Selector | undefined
}

/** Whether it lists an address, even if another reservation has it. */
export function reservationHas({ entries }: Reservation, ip: Ip): boolean {
  const { family, first } = spanOf(ip)
  return entries.some(({ span }) => span.family === family && span.first <= first && first <= span.last)
}

/** Nobody gains an address of it any more. */
export function isExpired({ expires }: Reservation, now: number): boolean {
  return expires !== undefined && now >= expires
}

// AddressReservations as the rules see them. The CRD refuses most of what is a fault here; a folder of manifests has no CRD.

/**
 * By age: the oldest first, then by uid and name. A fault never opens an address and never closes more than was written: the addresses
 * that can be read are set apart, and an entry of `allow` that cannot be read lets nobody in.
 */
export function readReservations(objects: readonly ReservationView[]): readonly Reservation[] {
  const twice = Map.groupBy(namesTwice(objects, 'AddressReservation', 'NameTwice'), ({ object }) => object)
  return objects.map((object) => readReservation(object, twice.get(placeOf(object).object) ?? [])).sort(byAge)
}

/** If two reservations with one mode list an address, the first gets it. */
function byAge({ object: a }: Reservation, { object: b }: Reservation): number {
  return a.created - b.created || byText(a.uid, b.uid) || byText(a.name, b.name)
}

function readReservation(object: ReservationView, more: readonly ConfigFault[]): Reservation {
  const { name, spec } = object
  const faults: ConfigFault[] = [...more]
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
  return overlaySpans(entries.filter((one) => 'family' in one))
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

/** Undefined where it cannot be told whom it lets in. */
function readAllow(spec: AllowSpec, place: Place, faults: ConfigFault[]): Allow | undefined {
  const found = faults.length
  if (spec.namespaces === undefined && spec.namespaceSelector === undefined) {
    const what = 'needs namespaces or a namespaceSelector: the labels of a Service alone must not give it an address'
    faults.push(faultAt(place, 'AllowWithoutNamespace', '', what))
  }
  const selector = (field: 'namespaceSelector' | 'serviceSelector'): Selector | undefined =>
    readSelector(spec[field], { object: place.object, field: `${place.field}.${field}` }, faults)
  const namespaceSelector = selector('namespaceSelector')
  const serviceSelector = selector('serviceSelector')
  const namespaces = spec.namespaces && new Set(spec.namespaces)
  return faults.length > found ? undefined : { namespaces, namespaceSelector, serviceSelector }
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

// Which reservation an address belongs to, in O(log n) of the number of entries.

/** A span that is one reservation's. */
export interface Stretch extends Span {
  readonly reservation: Reservation
}

/** A reservation lists an address that another one has. */
export interface Clash {
  readonly span: Span
  readonly winner: Reservation
  /** False: the winner is a younger exclusion. */
  readonly isOlder: boolean
}

/** Without any. */
export function noReservations(): Reserved {
  return new Reserved([])
}

/** More than these nobody reads. */
const MAX_CLASHES = 16

export class Reserved {
  readonly #byName: ReadonlyMap<string, Reservation>
  readonly #stretches: Readonly<Record<Family, Stretch[]>> = { ipv4: [], ipv6: [] }
  readonly #own = new Map<Reservation, Span[]>()
  readonly #clashes = new Map<Reservation, Clash[]>()
  readonly #boundTo = new Map<string, Reservation[]>()
  readonly #kept: readonly Stretch[]
  readonly #keptFor = new Map<ServiceKey, readonly Ip[]>()
  readonly #setApart: readonly Stretch[]

  /** The oldest first. */
  constructor(reservations: readonly Reservation[]) {
    this.#byName = new Map(reservations.toReversed().map((one) => [one.name, one]))
    const { Exclude: exclusions = [], Static: others = [] } = Object.groupBy(reservations, ({ mode }) => mode)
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

  of(ip: Ip): Reservation | undefined {
    const stretches = this.#stretches[familyOf(ip)]
    if (stretches.length === 0) return undefined
    const at = ipToInt(ip)
    const stretch = stretches[firstNotBefore(stretches, at)]
    return stretch !== undefined && stretch.first <= at ? stretch.reservation : undefined
  }

  /** Every address that is somebody's: ascending, apart. */
  stretches(family: Family): readonly Stretch[] {
    return this.#stretches[family]
  }

  /** The part of a span that is not free, because a reservation owns it or NetBox keeps it: ascending, cut to it. */
  within(span: Span): readonly Stretch[] {
    return spansWithin(this.#setApart, span)
  }

  /** Whether its record in NetBox carries a person's data. That is no reservation: it can be requested and shared, and it rests. */
  isKept(ip: Ip): boolean {
    return this.#kept.length > 0 && spansWithin(this.#kept, spanOf(ip)).length > 0
  }

  /** The kept addresses that the Service has or had. */
  keptFor(key: ServiceKey): readonly Ip[] {
    return this.#keptFor.get(key) ?? []
  }

  /** Its addresses, without those that another one has. */
  ownOf(reservation: Reservation): readonly Span[] {
    return this.#own.get(reservation) ?? []
  }

  /** The first of them. */
  clashesOf(reservation: Reservation): readonly Clash[] {
    return this.#clashes.get(reservation) ?? []
  }

  /** The reservations that bind a Service, or a namespace. The oldest comes first. */
  boundTo(keyOrNamespace: string): readonly Reservation[] {
    return this.#boundTo.get(keyOrNamespace) ?? []
  }

  #add(reservation: Reservation, span: Span): void {
    const stretches = this.#stretches[span.family]
    const start = firstNotBefore(stretches, span.first)
    const parts: Stretch[] = []
    const gained: Stretch[] = []
    const gain = (first: bigint, last: bigint) => {
      if (first > last) return
      const part = { family: span.family, first, last, reservation }
      parts.push(part)
      gained.push(part)
    }
    let [at, end] = [span.first, start]
    for (let there = stretches[end]; there !== undefined && there.first <= span.last; there = stretches[++end]) {
      gain(at, there.first - 1n)
      parts.push(there)
      at = there.last + 1n
      if (there.reservation !== reservation) this.#clash(reservation, span, there)
    }
    gain(at, span.last)
    stretches.splice(start, end - start, ...parts)
    this.#own.set(reservation, [...(this.#own.get(reservation) ?? []), ...gained])
  }

  #clash(reservation: Reservation, span: Span, there: Stretch): void {
    const clashes = this.#clashes.get(reservation) ?? []
    const common = spansMeet(span, there)
    const winner = there.reservation
    if (common !== undefined && clashes.length < MAX_CLASHES)
      clashes.push({ span: common, winner, isOlder: byAge(winner, reservation) <= 0 })
    this.#clashes.set(reservation, clashes)
  }
}

/** The place of the first stretch that does not end before an address. */
function firstNotBefore(stretches: readonly Stretch[], at: bigint): number {
  return firstPlace(stretches, ({ last }) => last < at)
}
