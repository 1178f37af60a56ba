/**
 * Services may share an address if their sharing keys and their backends are the same, and their ports differ. This file decides which
 * Services occupy an address, why another Service cannot join them, and which addresses of a pool it could join.
 *
 * The backends are the selector of a Service with externalTrafficPolicy Local, and are empty otherwise. A "claim" is an AddressClaim, the
 * stored record of an address, and its "holders" are the Services that it lists. Its phase is Assigned, Releasing while its last holder
 * leaves, or Resting in a cooldown.
 */
import { type Family, familyOf, type Ip } from '@clarion/inet'
import type { ClaimView, Holder, PortText, ServiceKey, ServiceView, Sharing } from '../facts.ts'
import { compareIps, placeIn } from '../sorted.ts'
import { isSameSharing, MAX_HOLDERS } from './claim-rules.ts'
import type { Refusal } from './decision.ts'

/**
 * Returns the sharing key, backends and ports that a claim records for a Service. Without a sharing key, no ports are recorded, because
 * they concern no other Service.
 */
export function claimTerms({ sharingKey, backendKey, ports }: ServiceView): {
  readonly sharing: Sharing | undefined
  readonly ports: readonly PortText[]
} {
  return sharingKey === '' ? { sharing: undefined, ports: [] } : { sharing: { key: sharingKey, backend: backendKey }, ports }
}

/**
 * Returns the Service's sharing group, or undefined if it has no sharing key. Services of one group may share an address, unless their
 * ports clash.
 */
export function sharingGroup({ sharingKey, backendKey }: Pick<ServiceView, 'sharingKey' | 'backendKey'>): string | undefined {
  return sharingKey === '' ? undefined : `${sharingKey}\n${backendKey}`
}

export function groupOfClaim(sharing: Sharing | undefined): string | undefined {
  return sharing && sharingGroup({ sharingKey: sharing.key, backendKey: sharing.backend })
}

/** Whether two versions of a Service have the same sharing key, backends and ports. */
export function sharesAlike(a: ServiceView, b: ServiceView): boolean {
  return a.sharingKey === b.sharingKey && a.backendKey === b.backendKey && a.ports.join() === b.ports.join()
}

/** The uses of one address. An address without any of these is free. */
export interface AddressRecord {
  readonly claim: ClaimView | undefined
  /** The Services whose status shows the address, the oldest first. */
  readonly shownBy: readonly ServiceKey[]
  /** The Services that will have the address, and hold no claim of it yet. */
  readonly plannedFor: readonly ServiceKey[]
  /** The API server has a claim of the address that is missing from our watch cache, for example because it cannot be parsed. */
  readonly hidden: boolean
}

/** The Services that rightfully use one address, and their ports. */
export interface Occupancy {
  /** The sharing group that a further Service must belong to. It is undefined if the address cannot be shared. */
  readonly group: string | undefined
  readonly services: ReadonlySet<ServiceKey>
  /** The Service that uses each port. */
  readonly ports: ReadonlyMap<PortText, ServiceKey>
  /** The group to which all holders have changed, while their claim still records the former one. They keep the address together. */
  readonly newGroup?: string | undefined
}

/**
 * Works out who occupies an address. The holders of its claim come first, then the Services that it is planned for, then those whose
 * status shows it, the oldest first. A Service that clashes with an earlier one is left out, so the result does not depend on the order
 * of watch events. `serviceOf` returns the current state of a Service of our class.
 */
export function occupancyOf(
  { claim: current, plannedFor, shownBy }: AddressRecord,
  serviceOf: (key: ServiceKey) => ServiceView | undefined,
): Occupancy {
  // A claim in cooldown has no holder, and the next holder brings its own group.
  const claim = current?.phase === 'Resting' ? undefined : current
  const services = new Set<ServiceKey>()
  const ports = new Map<PortText, ServiceKey>()
  const add = (key: ServiceKey, taken: readonly PortText[]) => {
    services.add(key)
    for (const port of taken) if (!ports.has(port)) ports.set(port, key)
  }

  // A holder takes both the ports that the claim records and those that its Service has now.
  for (const holder of claim?.holders ?? []) add(holder.service, holder.ports)
  const existingHolders = (claim?.holders ?? []).flatMap((holder) => {
    const service = serviceOf(holder.service)
    return service?.uid === holder.uid ? service : []
  })
  for (const service of existingHolders) add(service.key, service.ports)

  // If all holders have changed their group alike, nobody may join until the claim records that.
  let group = groupOfClaim(claim?.sharing)
  const groups = new Set(existingHolders.map(sharingGroup))
  const hasChanged = existingHolders.length === claim?.holders.length && groups.size === 1 && !groups.has(group)
  const [newGroup] = hasChanged ? groups : []
  if (hasChanged) group = undefined

  for (const key of [...plannedFor, ...shownBy]) {
    const service = serviceOf(key)
    if (services.has(key)) continue
    // The first occupant sets the group. Each later one must fit.
    if (services.size === 0) group = service && sharingGroup(service)
    else if (service === undefined || !fits(service, { group, services, ports })) continue
    add(key, service?.ports ?? [])
  }
  return { group, services, ports, ...(newGroup !== undefined && { newGroup }) }
}

function fits(service: ServiceView, { group, services, ports }: Occupancy): boolean {
  const isOfGroup = group !== undefined && sharingGroup(service) === group
  return isOfGroup && services.size < MAX_HOLDERS && !service.ports.some((port) => ports.has(port))
}

/** Returns why the other users of an address keep the Service from it, or undefined if it can hold the address, alone or shared. */
export function whyNotShared(
  ip: Ip,
  { claim, hidden, plannedFor, shownBy }: AddressRecord,
  service: ServiceView,
  occupancy: () => Occupancy,
): Refusal | undefined {
  if (hidden) return { why: 'AddressTaken', ip, by: undefined }
  const sameName = claim?.holders.find((holder) => holder.service === service.key)
  if (claim?.phase === 'Releasing') {
    // The claim of a deleted Service of the same name is no obstacle, because this Service's effects begin by releasing it.
    if (sameName !== undefined && sameName.uid !== service.uid) return undefined
    return { why: 'AddressReleasing', ip, by: claim.holders[0]?.service }
  }
  // The Service is itself marked as leaving this claim. That release must end before it can join again.
  if (sameName?.uid === service.uid && sameName.releasing !== undefined) return { why: 'AddressReleasing', ip, by: service.key }
  const users = [...(claim?.holders.map((holder) => holder.service) ?? []), ...plannedFor, ...shownBy]
  if (users.every((key) => key === service.key)) return undefined
  return whyCannotJoin(ip, service, occupancy())
}

function whyCannotJoin(ip: Ip, service: ServiceView, occupancy: Occupancy): Refusal | undefined {
  const { services, ports, newGroup } = occupancy
  const group = occupancy.group ?? (services.has(service.key) ? newGroup : undefined)
  const others = [...services].filter((key) => key !== service.key)
  const [by] = others
  if (by === undefined) return undefined
  const ownGroup = sharingGroup(service)
  if (ownGroup === undefined && group === undefined) return { why: 'AddressTaken', ip, by }
  if (ownGroup === undefined || ownGroup !== group) {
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

/**
 * Names the setting that keeps a Service out of a group with the same sharing key. It is undefined if the keys differ. Only Services with
 * externalTrafficPolicy Local have a backend key, which is their selector.
 */
function differenceOf({ sharingKey, backendKey }: ServiceView, group: string): 'externalTrafficPolicy' | 'selector' | undefined {
  if (sharingKey === '' || !group.startsWith(`${sharingKey}\n`)) return undefined
  return backendKey === '' || group === `${sharingKey}\n` ? 'externalTrafficPolicy' : 'selector'
}

/** Whether the Service is a holder of the claim, and is not leaving it. */
export function isHeldBy({ holders, phase }: ClaimView, { uid }: Pick<ServiceView, 'uid'>): boolean {
  return phase === 'Assigned' && holders.some((holder) => holder.uid === uid && holder.releasing === undefined)
}

/** Whether the claim records the Service's present sharing key, backends and ports. */
export function isRecorded({ sharing, holders }: ClaimView, service: ServiceView): boolean {
  const present = claimTerms(service)
  const recorded = holders.find(({ uid }) => uid === service.uid)
  return isSameSharing(sharing, present.sharing) && recorded?.ports.join() === present.ports.join()
}

/** Whether the claim has several holders, and this one no longer has the sharing key and backends that it records. */
export function hasLeftSharing({ sharing, holders }: ClaimView, service: ServiceView): boolean {
  return holders.length > 1 && !isSameSharing(sharing, claimTerms(service).sharing)
}

/** Returns the holders that need no new plan when a shared claim changes from `a` to `b`, because nothing has changed for them. */
export function unchangedHolders(a: ClaimView, b: ClaimView): readonly ServiceKey[] {
  if (a.uid !== b.uid || a.phase !== b.phase || a.pool !== b.pool || !isSameSharing(a.sharing, b.sharing)) return []
  // A holder that becomes the only one, or stops being it, releases and updates the claim differently.
  if (a.holders.length === 1 || b.holders.length === 1) return []
  const textOf = ({ service, uid, ports, met, releasing }: Holder) => JSON.stringify([service, uid, ports, met, releasing])
  const texts = new Set(a.holders.map(textOf))
  return b.holders.flatMap((holder) => (texts.has(textOf(holder)) ? holder.service : []))
}

/** The shared addresses of one sharing group, pool and family. */
interface GroupAddresses {
  /** The addresses, in ascending order. */
  readonly ips: Ip[]
  /** For each port, the number of addresses on which it is taken. */
  readonly taken: Map<PortText, number>
}

/**
 * Shared addresses by pool and group. A search looks only at addresses of the Service's own group, and skips them all if one of its ports
 * is taken on each.
 */
export class SharedAddresses {
  /** `at` is the address's key in `#groups`. */
  readonly #entries = new Map<Ip, { readonly occupancy: Occupancy; readonly at: string }>()
  readonly #groups = new Map<string, GroupAddresses>()

  occupancyAt(ip: Ip): Occupancy | undefined {
    return this.#entries.get(ip)?.occupancy
  }

  /** Records who occupies an address. An address that is in no pool, is free, or cannot be shared is forgotten. */
  note(ip: Ip, pool: string | undefined, occupancy: Occupancy | undefined): void {
    this.#remove(ip)
    if (pool === undefined || occupancy?.group === undefined) return
    const at = groupKey(occupancy.group, pool, familyOf(ip))
    this.#entries.set(ip, { occupancy, at })
    const addresses = this.#groups.get(at) ?? { ips: [], taken: new Map() }
    this.#groups.set(at, addresses)
    addresses.ips.splice(placeIn(addresses.ips, ip, compareIps), 0, ip)
    for (const port of occupancy.ports.keys()) addresses.taken.set(port, (addresses.taken.get(port) ?? 0) + 1)
  }

  /** Returns the lowest address of the pool that the Service's sharing group uses and that passes `accepts`. */
  lowest(pool: string, family: Family, service: ServiceView, accepts: (ip: Ip) => boolean): Ip | undefined {
    const group = sharingGroup(service)
    const addresses = group === undefined ? undefined : this.#groups.get(groupKey(group, pool, family))
    if (addresses === undefined || service.ports.some((port) => addresses.taken.get(port) === addresses.ips.length))
      return undefined
    return addresses.ips.find(accepts)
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

/** The key is unambiguous, because the name of a pool contains no line break. */
function groupKey(group: string, pool: string, family: Family): string {
  return `${pool}\n${family}\n${group}`
}
