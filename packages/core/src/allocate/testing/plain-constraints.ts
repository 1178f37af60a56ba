/**
 * The holders of addresses, and how many a namespace may have, written down once more without regard for speed: by searching through
 * everything. Reservations here list single addresses and allow namespaces and labels of Services; quotas name namespaces.
 */
import { familyOf, type Ip } from '@clarion/inet'
import type { PoolView, ServiceView } from '../../facts.ts'
import { PlainPool } from '../../pools/testing/plain-pool.ts'
import type { QuotaView, ReservationView } from '../../reserve/objects.ts'
import type { Had } from './plain-use.ts'

export interface Restrained {
  readonly pools: readonly PoolView[]
  /** The oldest first. */
  readonly reservations: readonly ReservationView[]
  readonly quotas: readonly QuotaView[]
  /** Milliseconds since the epoch. */
  readonly now: number
}

export function lists({ spec, chosen }: ReservationView, ip: Ip): boolean {
  return (spec.addresses ?? chosen).includes(ip)
}

/** The oldest exclusion, or else the oldest reservation. */
export function reservationOf(ip: Ip, { reservations }: Pick<Restrained, 'reservations'>): ReservationView | undefined {
  const listing = reservations.filter((one) => lists(one, ip))
  return listing.find(({ spec }) => spec.mode === 'Exclude') ?? listing[0]
}

export function byAge(reservations: Iterable<ReservationView>): readonly ReservationView[] {
  return [...reservations].sort((a, b) => a.created - b.created || (a.uid < b.uid ? -1 : 1))
}

export function isMeantFor({ spec }: ReservationView, view: ServiceView): boolean {
  if (spec.mode === 'Exclude') return false
  if (binds({ spec }, view)) return true
  return (spec.allow ?? []).some(({ namespaces = [], serviceSelector }) => {
    const labels = Object.entries(serviceSelector?.matchLabels ?? {})
    return namespaces.includes(view.namespace) && labels.every(([key, value]) => view.labels.get(key) === value)
  })
}

export function binds(reservation: Pick<ReservationView, 'spec'>, view: ServiceView): boolean {
  const { mode, autoBindNamespaces = [] } = reservation.spec
  return bindsByName(reservation, view) || (mode === 'Static' && autoBindNamespaces.includes(view.namespace))
}

export function bindsByName({ spec }: Pick<ReservationView, 'spec'>, { namespace, name }: ServiceView): boolean {
  return spec.mode === 'Static' && (spec.autoBind ?? []).some((bound) => bound.namespace === namespace && bound.name === name)
}

export function isPast({ spec }: ReservationView, now: number): boolean {
  return spec.mode === 'Static' && spec.expires !== undefined && spec.expires <= now
}

/** Whether the reservations permit that a Service gets an address which it does not have. */
export function mayGain(ip: Ip, view: ServiceView, facts: Pick<Restrained, 'reservations' | 'now'>): boolean {
  const reservation = reservationOf(ip, facts)
  return reservation === undefined || (isMeantFor(reservation, view) && !isPast(reservation, facts.now))
}

/** Addresses that count against a quota, by the key under which they count, if Services have these. */
export function countedBy({ spec }: QuotaView, had: readonly Had[], facts: Restrained): ReadonlyMap<string, ReadonlySet<Ip>> {
  const counted = new Map<string, Set<Ip>>()
  const bound = facts.reservations.flatMap(({ spec, chosen }) => {
    const ips = [...(spec.addresses ?? chosen)] as Ip[]
    return ips.flatMap((ip) => {
      const { mode, autoBind = [] } = reservationOf(ip, facts)?.spec ?? {}
      return mode === 'Static' ? autoBind.map(({ namespace }) => ({ ip, namespace })) : []
    })
  })
  for (const { ip, namespace } of [...had, ...bound]) {
    const home = facts.pools.find((pool) => new PlainPool(pool).contains(ip))
    if (home === undefined || !isIn(spec.pools, home.name) || spec.namespaces?.includes(namespace) !== true) continue
    const under = spec.scope === 'Together' ? '' : namespace
    counted.set(under, (counted.get(under) ?? new Set()).add(ip))
  }
  return counted
}

/** Whether all quotas permit that a Service of a namespace gets the address, if Services have these. */
export function leavesRoom(ip: Ip, namespace: string, had: readonly Had[], facts: Restrained): boolean {
  return facts.quotas.every((quota) => {
    const limit = quota.spec[familyOf(ip)]
    const before = countedBy(quota, had, facts)
    const after = countedBy(quota, [...had, { ip, namespace }], facts)
    return [...after].every(([under, ips]) => {
      const size = sizeOf(ips, ip)
      return limit === undefined || size === sizeOf(before.get(under) ?? new Set(), ip) || size <= limit
    })
  })
}

/** The one for the family of an address. */
export function sizeOf(ips: ReadonlySet<Ip>, like: Ip): number {
  return [...ips].filter((ip) => familyOf(ip) === familyOf(like)).length
}

function isIn(names: readonly string[] | undefined, name: string): boolean {
  return names === undefined || names.includes(name)
}
