/**
 * Services share an address where their sharing keys and their endpoints are the same and their ports differ. This file decides which
 * Services occupy an address, why another one cannot join, and which addresses of a pool it could join.
 */
import { type Family, familyOf, type Ip } from '@clarion/inet'
import type { ClaimView, Holder, PortText, ServiceKey, ServiceView, Sharing } from '../facts.ts'
import { compareIps, placeIn } from '../sorted.ts'
import { isSameSharing, MAX_HOLDERS } from './claim-rules.ts'
import type { Refusal } from './decision.ts'

/** The terms of a Service in its claim. One that shares with nobody has no ports there: they concern no other Service. */
export function claimTerms({ sharingKey, backendKey, ports }: ServiceView): {
  readonly sharing: Sharing | undefined
  readonly ports: readonly PortText[]
} {
  return sharingKey === '' ? { sharing: undefined, ports: [] } : { sharing: { key: sharingKey, backend: backendKey }, ports }
}

/** Services of one group may share an address, unless their ports clash. Undefined: it shares with no other. */
export function sharingGroup({ sharingKey, backendKey }: Pick<ServiceView, 'sharingKey' | 'backendKey'>): string | undefined {
  return sharingKey === '' ? undefined : `${sharingKey}\n${backendKey}`
}

export function groupOfClaim(sharing: Sharing | undefined): string | undefined {
  return sharing && sharingGroup({ sharingKey: sharing.key, backendKey: sharing.backend })
}

export function sharesAlike(a: ServiceView, b: ServiceView): boolean {
  return a.sharingKey === b.sharingKey && a.backendKey === b.backendKey && a.ports.join() === b.ports.join()
}

/** The uses of one address. An address without any of these is free. */
export interface AddressRecord {
  readonly claim: ClaimView | undefined
  /** Services whose status shows it, the oldest first. */
  readonly shownBy: readonly ServiceKey[]
  /** Services that will have it, and hold no claim of it yet. */
  readonly plannedFor: readonly ServiceKey[]
  /** The API server has a claim that is not among the facts. */
  readonly hidden: boolean
}

export interface Occupancy {
  /** Undefined: the address is not shared. */
  readonly group: string | undefined
  readonly services: ReadonlySet<ServiceKey>
  /** The Service that uses each port. */
  readonly ports: ReadonlyMap<PortText, ServiceKey>
}

/**
 * The holders of its claim, then Services that it is planned for, then those whose status shows it, the oldest first, unless they clash
 * with one before them: the result does not depend on the order of events. `serviceOf`: a Service of this allocator as it is now.
 */
export function occupancyOf(
  { claim: current, plannedFor, shownBy }: AddressRecord,
  serviceOf: (key: ServiceKey) => ServiceView | undefined,
): Occupancy {
  const claim = current?.phase === 'Resting' ? undefined : current // it has no holder, and the next one brings its own group
  const services = new Set<ServiceKey>()
  const ports = new Map<PortText, ServiceKey>()
  const add = (key: ServiceKey, taken: readonly PortText[]) => {
    services.add(key)
    for (const port of taken) if (!ports.has(port)) ports.set(port, key)
  }
  let group = groupOfClaim(claim?.sharing)
  for (const { service, ports } of claim?.holders ?? []) add(service, ports)
  const holders = (claim?.holders ?? []).flatMap(({ service, uid }) => {
    const view = serviceOf(service)
    return view?.uid === uid ? view : []
  })
  const [first] = holders
  if (first !== undefined && claim?.holders.length === 1 && sharingGroup(first) !== group) group = undefined // others may join after it changed the claim
  for (const { key, ports } of holders) add(key, ports)
  for (const key of [...plannedFor, ...shownBy]) {
    const view = serviceOf(key)
    if (services.has(key)) continue
    if (services.size === 0) group = view && sharingGroup(view)
    else if (view === undefined || !fits(view, { group, services, ports })) continue
    add(key, view?.ports ?? [])
  }
  return { group, services, ports }
}

function fits(service: ServiceView, { group, services, ports }: Occupancy): boolean {
  const isOfGroup = group !== undefined && sharingGroup(service) === group
  return isOfGroup && services.size < MAX_HOLDERS && !service.ports.some((port) => ports.has(port))
}

/** Why a Service cannot hold an address, alone or with others; undefined: it can. */
export function whyNotShared(
  ip: Ip,
  { claim, hidden, plannedFor, shownBy }: AddressRecord,
  service: ServiceView,
  occupancy: () => Occupancy,
): Refusal | undefined {
  if (hidden) return { why: 'AddressTaken', ip, by: undefined }
  const mine = claim?.holders.find((holder) => holder.service === service.key)
  if (claim?.phase === 'Releasing') {
    // Effects that come before those of the new Service delete the claim of a former Service of this name.
    if (mine !== undefined && mine.uid !== service.uid) return undefined
    return { why: 'AddressReleasing', ip, by: claim.holders[0]?.service }
  }
  if (mine?.uid === service.uid && mine.releasing !== undefined) return { why: 'AddressReleasing', ip, by: service.key }
  const users = [...(claim?.holders.map((holder) => holder.service) ?? []), ...plannedFor, ...shownBy]
  if (users.every((key) => key === service.key)) return undefined

  const { group, services, ports } = occupancy()
  const others = [...services].filter((key) => key !== service.key)
  const [by] = others
  if (by === undefined) return undefined
  const own = sharingGroup(service)
  if (own === undefined && group === undefined) return { why: 'AddressTaken', ip, by }
  if (own === undefined || own !== group) {
    const differs = group === undefined ? undefined : differenceOf(service, group)
    return { why: 'SharingDiffers', ip, service: service.key, by: others, ...(differs && { differs }) }
  }
  for (const port of service.ports) {
    const owner = ports.get(port)
    if (owner !== undefined && owner !== service.key) return { why: 'PortInUse', ip, port, by: owner }
  }
  return others.length >= MAX_HOLDERS && !services.has(service.key) ? { why: 'TooManySharers', ip, most: MAX_HOLDERS } : undefined
}

/** The occupants that must leave before the Service can hold the address. */
export function findInWay(service: ServiceView, { group, services, ports }: Occupancy): readonly ServiceKey[] {
  const mayShare = group !== undefined && sharingGroup(service) === group
  const inWay = mayShare ? service.ports.flatMap((port) => ports.get(port) ?? []) : [...services]
  return inWay.filter((key) => key !== service.key)
}

/** Only Services with externalTrafficPolicy Local have a backend key: their selector. */
function differenceOf({ sharingKey, backendKey }: ServiceView, group: string): 'externalTrafficPolicy' | 'selector' | undefined {
  if (sharingKey === '' || !group.startsWith(`${sharingKey}\n`)) return undefined
  return backendKey === '' || group === `${sharingKey}\n` ? 'externalTrafficPolicy' : 'selector'
}

/** The Service is a holder of the claim, and is not leaving it. */
export function isHeldBy({ holders, phase }: ClaimView, { uid }: Pick<ServiceView, 'uid'>): boolean {
  return phase === 'Assigned' && holders.some((holder) => holder.uid === uid && holder.releasing === undefined)
}

/** The claim has the present terms of the Service. */
export function isRecorded({ sharing, holders }: ClaimView, service: ServiceView): boolean {
  const now = claimTerms(service)
  const then = holders.find(({ uid }) => uid === service.uid)
  return isSameSharing(sharing, now.sharing) && then?.ports.join() === now.ports.join()
}

/** Services that hold the second claim unchanged. */
export function unchangedHolders(a: ClaimView, b: ClaimView): readonly ServiceKey[] {
  if (a.uid !== b.uid || a.phase !== b.phase || a.pool !== b.pool || !isSameSharing(a.sharing, b.sharing)) return []
  if (a.holders.length === 1 || b.holders.length === 1) return []
  const textOf = ({ service, uid, ports, met, releasing }: Holder) => JSON.stringify([service, uid, ports, met, releasing])
  const texts = new Set(a.holders.map(textOf))
  return b.holders.flatMap((holder) => (texts.has(textOf(holder)) ? holder.service : []))
}

/** Addresses of one group, pool and family. */
interface GroupAddresses {
  /** Ascending. */
  readonly ips: Ip[]
  /** On how many of them each port is taken. */
  readonly taken: Map<PortText, number>
}

/**
 * Shared addresses by pool and group. A search looks only at addresses of the Service's own group, and skips them all if one of its ports
 * is taken on each.
 */
export class SharedAddresses {
  readonly #entries = new Map<Ip, { readonly occupancy: Occupancy; readonly at: string }>()
  readonly #groups = new Map<string, GroupAddresses>()

  occupancyAt(ip: Ip): Occupancy | undefined {
    return this.#entries.get(ip)?.occupancy
  }

  /** `pool` or `occupancy` undefined: the address is in no pool, or free. One that is not shared is not kept. */
  note(ip: Ip, pool: string | undefined, occupancy: Occupancy | undefined): void {
    this.#remove(ip)
    if (pool === undefined || occupancy?.group === undefined) return
    const at = placeOf(occupancy.group, pool, familyOf(ip))
    this.#entries.set(ip, { occupancy, at })
    const addresses = this.#groups.get(at) ?? { ips: [], taken: new Map() }
    this.#groups.set(at, addresses)
    addresses.ips.splice(placeIn(addresses.ips, ip, compareIps), 0, ip)
    for (const port of occupancy.ports.keys()) addresses.taken.set(port, (addresses.taken.get(port) ?? 0) + 1)
  }

  /** The lowest address of the pool in the Service's group for which `may` holds. */
  lowest(pool: string, family: Family, service: ServiceView, may: (ip: Ip) => boolean): Ip | undefined {
    const group = sharingGroup(service)
    const addresses = group === undefined ? undefined : this.#groups.get(placeOf(group, pool, family))
    if (addresses === undefined || service.ports.some((port) => addresses.taken.get(port) === addresses.ips.length))
      return undefined
    return addresses.ips.find(may)
  }

  #remove(ip: Ip): void {
    const entry = this.#entries.get(ip)
    const addresses = entry && this.#groups.get(entry.at)
    this.#entries.delete(ip)
    if (entry === undefined || addresses === undefined) return
    addresses.ips.splice(placeIn(addresses.ips, ip, compareIps), 1)
    if (addresses.ips.length === 0) this.#groups.delete(entry.at)
    for (const port of entry.occupancy.ports.keys()) addresses.taken.set(port, (addresses.taken.get(port) ?? 0) - 1)
  }
}

/** The name of a pool has no line break. */
function placeOf(group: string, pool: string, family: Family): string {
  return `${pool}\n${family}\n${group}`
}
