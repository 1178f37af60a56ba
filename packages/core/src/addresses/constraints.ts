/**
 * Limits that operators set: reserved addresses, and how many a namespace may have. Both stand against gaining
 * an address only; who holds one keeps it.
 */
import type { Family, Ip } from '@clarion/inet'
import { matches } from '../config/selector.ts'
import type { Labels, ServiceKey, ServiceView } from '../facts.ts'
import { countable } from '../pools/pool.ts'
import type { Pools } from '../pools/pools.ts'
import { exclusionNameOf, whyNetBoxClosed } from '../reserve/netbox.ts'
import type { NetBoxReport, QuotaView, ReservationView } from '../reserve/objects.ts'
import { type Bound, type Quota, QuotaCounts, readQuotas } from '../reserve/quotas.ts'
import { type Allow, isExpired, noReservations, type Reservation, Reserved, readReservations } from '../reserve/reservations.ts'
import { joinSpans, parseSpans, type Span, spanOf, spanOfCidr, spansWithin, subtractSpans } from '../span.ts'
import type { Refusal } from './decision.ts'

/** The facts behind the counters, besides reservations and quotas. */
export interface UsageFacts {
  readonly pools: Pools | undefined
  /** Undefined while the namespace was not read. */
  readonly labelsOf: (namespace: string) => Labels | undefined
  /** Addresses of pools that are in use, and the namespaces whose Services have them. */
  readonly uses: () => Iterable<{ readonly ip: Ip; readonly pool: string; readonly namespaces: ReadonlySet<string> }>
}

export class Constraints {
  readonly #counted: () => UsageFacts
  #reserved = noReservations()
  #quotas: readonly Quota[] = []
  /** Made when first asked for; undefined again when what it is made of has changed. */
  #counts: QuotaCounts | undefined

  constructor(counted: () => UsageFacts) {
    this.#counted = counted
  }

  get hasQuotas(): boolean {
    return this.#quotas.length > 0
  }

  get reserved(): Reserved {
    return this.#reserved
  }

  get quotas(): readonly Quota[] {
    return this.#quotas
  }

  get counts(): QuotaCounts {
    this.#counts ??= this.#count()
    return this.#counts
  }

  useReservations(objects: Iterable<ReservationView>): void {
    this.#reserved = new Reserved(readReservations([...objects]))
    this.forgetCounts()
  }

  useQuotas(objects: Iterable<QuotaView>): void {
    this.#quotas = readQuotas([...objects])
    this.forgetCounts()
  }

  /** Pools, or labels of a namespace, are others now. */
  forgetCounts(): void {
    this.#counts = undefined
  }

  /** An address of a pool is in use by other namespaces now. True: a quota has more room. */
  noteNamespaces(ip: Ip, pool: string, before: ReadonlySet<string>, after: ReadonlySet<string>): boolean {
    this.#counts?.change(ip, pool, before, after)
    return [...before].some((namespace) => !after.has(namespace))
  }

  /** Why a reservation keeps the Service from an address. */
  whyReserved(ip: Ip, service: ServiceView, now: number): Refusal | undefined {
    const reservation = this.#reserved.of(ip)
    if (reservation === undefined) return undefined
    const { name } = reservation
    if (!this.isFor(reservation, service)) return refusalBy(reservation, ip)
    if (reservation.proposed.has(ip)) return { why: 'ReservationChoosing', reservation: name }
    return isExpired(reservation, now) ? { why: 'ReservationExpired', reservation: name } : undefined
  }

  isShared(pool: string | undefined): boolean {
    return pool !== undefined && this.#counted().pools?.get(pool)?.view.isShared === true
  }

  /** The part of a shared pool that no pass has seen, sorted. Other clusters may have any of these addresses. */
  unseenIn(pool: string): readonly Span[] {
    const view = this.#counted().pools?.get(pool)?.view
    if (!view?.isShared) return []
    const { seen, lastPass } = this.#reportOf(pool) ?? {}
    const isFromEarlierRelease = seen === undefined && lastPass !== undefined && view.netbox !== undefined
    return isFromEarlierRelease ? [] : subtractSpans(joinSpans(view.cidrs.map(spanOfCidr)), parseSpans(seen))
  }

  whyUnseen(pool: string, ip: Ip): Refusal | undefined {
    const unseen = this.unseenIn(pool)
    return unseen.length > 0 && spansWithin(unseen, spanOf(ip)).length > 0 ? { why: 'NetBoxAwaited', pool } : undefined
  }

  /** Returns a refusal if the next pass may open more addresses of this family. */
  whyAwaited(pool: string, family: Family): Refusal | undefined {
    if (!this.isShared(pool)) return undefined
    const mayOpen = this.#reportOf(pool)?.refills?.includes(family) || this.unseenIn(pool).some((span) => span.family === family)
    return mayOpen ? { why: 'NetBoxAwaited', pool } : undefined
  }

  #reportOf(pool: string): NetBoxReport | undefined {
    return this.#reserved.get(exclusionNameOf(pool))?.object.netbox
  }

  isFor(reservation: Reservation, service: ServiceView): boolean {
    return isFor(reservation, service, this.#counted().labelsOf(service.namespace))
  }

  #count(): QuotaCounts {
    const { pools, labelsOf, uses } = this.#counted()
    const counts = new QuotaCounts({
      quotas: this.#quotas,
      labelsOf,
      bound: this.hasQuotas && pools !== undefined ? boundIn(pools, this.#reserved) : [],
      boundAt: (ip) => boundNamespaces(this.#reserved.of(ip)),
    })
    for (const { ip, pool, namespaces } of this.hasQuotas ? uses() : []) counts.change(ip, pool, NO_NAMESPACES, namespaces)
    return counts
  }
}

export function refusalBy(reservation: Reservation, ip: Ip): Refusal {
  const { name, mode } = reservation
  if (mode === 'Static') return { why: 'AddressReserved', ip, reservation: name }
  const closedByNetBox = whyNetBoxClosed(reservation, spanOf(ip))
  return { why: 'AddressExcluded', ip, reservation: name, ...(closedByNetBox && { closedByNetBox }) }
}

/** Whether a reservation is for the Service, expired or not. `namespace`: its labels; undefined while they were not read. */
export function isFor(reservation: Reservation, service: ServiceView, namespace: Labels | undefined): boolean {
  if (reservation.mode === 'Exclude') return false
  if (reservation.autoBind.has(service.key) || reservation.autoBindNamespaces.has(service.namespace)) return true
  return reservation.allow.some((allow) => allows(allow, service, namespace))
}

/** Whether a reservation is for any Service of the namespace. */
export function isForNamespace({ allow, autoBind, autoBindNamespaces }: Reservation, name: string, labels: Labels): boolean {
  if (autoBindNamespaces.has(name) || autoBind.values().some((key) => namespaceOf(key) === name)) return true
  return allow.some((one) => allows({ ...one, serviceSelector: undefined }, { namespace: name, labels: new Map() }, labels))
}

function allows(
  { namespaces, namespaceSelector, serviceSelector }: Allow,
  { namespace: name, labels }: Pick<ServiceView, 'namespace' | 'labels'>,
  namespace: Labels | undefined,
): boolean {
  if (namespaces !== undefined && !namespaces.has(name)) return false
  if (namespaceSelector !== undefined && (namespace === undefined || !matches(namespaceSelector, namespace))) return false
  return serviceSelector === undefined || matches(serviceSelector, labels)
}

const NO_NAMESPACES: ReadonlySet<string> = new Set()

/** Addresses that reservations bind to Services: they count against quotas whether anybody holds them or not. */
function boundIn(pools: Pools, reserved: Reserved): readonly Bound[] {
  const families = ['ipv4', 'ipv6'] as const
  return [...pools.all()].flatMap((pool) =>
    families.flatMap((family) =>
      pool.blocks(family).flatMap(({ cidr }) =>
        [...reserved.within(spanOfCidr(cidr))].flatMap((stretch): readonly Bound[] => {
          const namespaces = boundNamespaces(stretch.reservation)
          return namespaces.size === 0 ? [] : [{ namespaces, pool: pool.name, family, size: countable(stretch, pool.view) }]
        }),
      ),
    ),
  )
}

/** Those of the Services that its autoBind names. */
function boundNamespaces(reservation: Reservation | undefined): ReadonlySet<string> {
  if (reservation === undefined || reservation.autoBind.size === 0) return NO_NAMESPACES
  return new Set([...reservation.autoBind].map(namespaceOf))
}

export function namespaceOf(key: ServiceKey): string {
  return key.slice(0, key.indexOf('/'))
}
