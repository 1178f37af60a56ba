/**
 * The controller's index of which Service has which address. It is derived from Services and claims, and updated by their watch events. An
 * AddressClaim ("claim") is the stored record of one address, and lists the Services that hold it ("holders"). The index also remembers
 * "planned" addresses, which the allocator has chosen but whose claims no event has confirmed yet. `rebuildAddressIndex` builds the index
 * from the facts alone, without planned addresses.
 *
 * An address belongs first to the holders of its claim, then to the Services that it is planned for, then to those whose status shows it,
 * the oldest first. A later Service counts only if it can share with the earlier ones (`occupancyOf`). In a cooldown, a claim has the phase
 * Resting and no holder, and keeps a released address for its former Service (cooldowns.ts).
 *
 * The usual searches are not scans. Shared addresses have an ordered list for each pool, family and sharing group (sharing.ts), and each
 * pool knows its next free address (pools/pool.ts).
 *
 * As a rule, an edit of the pools keeps the state of each pool whose addresses are unchanged.
 *
 * A Service may also be "awaited": a claim from a backup keeps an address for it (restored-claims.ts). A "move" is an order of
 * `clarion restore --move`, recorded on a claim, that sends Services back to that address. Each `now` is in milliseconds since the epoch.
 */
import { type Family, familyOf, type Ip } from '@clarion/inet'
import {
  type ClaimView,
  type Configuration,
  type CooldownRule,
  isOurs,
  type Labels,
  type Move,
  type ServiceKey,
  type ServiceView,
} from '../facts.ts'
import type { Pool } from '../pools/pool.ts'
import type { Pools } from '../pools/pools.ts'
import type { QuotaView, ReservationView } from '../reserve/objects.ts'
import { AddressRecords, ClaimsByService, namespacesOf } from './address-record.ts'
import { Constraints } from './constraints.ts'
import { type CooldownAddresses, whyKept } from './cooldowns.ts'
import type { Refusal } from './decision.ts'
import { findReplaced, findStayingNamespaces, type Uses } from './moves.ts'
import { Namespaces, type PinnedPools } from './namespaces.ts'
import { findPrecedence, type Precedence, type PrecedenceFacts } from './precedence.ts'
import { awaitedHolders, awaitsUntil, openMoveOf } from './restored-claims.ts'
import {
  type AddressRecord,
  findInWay,
  isRecorded,
  occupancyOf,
  type SharedAddresses,
  sharesAlike,
  sharingGroup,
  unchangedHolders,
  whyNotShared,
} from './sharing.ts'
import { WaitingServices, type WaitsFor } from './waiting.ts'

/** An address in use. */
export interface Holding extends AddressRecord {
  readonly ip: Ip
  /** The name of the pool that contains the address, or undefined if none does. */
  readonly pool: string | undefined
}

export class AddressIndex {
  readonly #lbClass: string | undefined
  readonly #waiting = new WaitingServices()
  readonly constraints = new Constraints(() => ({
    pools: this.pools,
    labelsOf: (namespace) => this.labelsOf(namespace),
    uses: () => this.#usesByNamespace(),
  }))
  // This `isAwaited` is unrelated to backups: it tells whether a Service of a sharing group waits for an address.
  readonly #records = new AddressRecords(
    { serviceOf: (key) => this.#services.get(key), isAwaited: (group) => this.#waiting.hasGroup(group) },
    this.constraints,
  )
  readonly #claimsByHolder = new ClaimsByService(({ holders }) => holders.map(({ service }) => service))
  /** For each Service, the addresses whose moves send it there or evict it. */
  readonly #claimsByMover = new ClaimsByService(movedBy)
  /** The addresses whose claims still await a Service of a backup, as a holder or by a cooldown. */
  readonly #awaiting = new Set<Ip>()
  /** The LoadBalancer Services of our class. */
  readonly #services = new Map<ServiceKey, ServiceView>()
  /** The reverse of the records' `plannedFor`. Every change must update both. */
  readonly #planned = new Map<ServiceKey, readonly Ip[]>()
  readonly #uses: Uses = {
    records: this.#records,
    givenTo: (key) => [
      ...this.#claimsByHolder.of(key),
      ...this.plannedOf(key),
      ...this.restoredCooldownsOf(key).map(({ address }) => address),
    ],
  }
  readonly #precedenceFacts: PrecedenceFacts
  readonly #requesters = new Set<ServiceKey>()
  readonly #namespaces = new Namespaces()
  #config: Configuration | undefined

  constructor(lbClass: string | undefined, { assumesSync = false }: Partial<Pick<PrecedenceFacts, 'assumesSync'>> = {}) {
    this.#lbClass = lbClass
    const serviceOf = (key: ServiceKey) => this.serviceOf(key)
    this.#precedenceFacts = { records: this.#records, constraints: this.constraints, serviceOf, assumesSync }
  }

  /** The pools in force. Undefined until a valid configuration was read. */
  get pools(): Pools | undefined {
    return this.#records.pools
  }

  get inCooldown(): CooldownAddresses {
    return this.#records.inCooldown
  }

  get shared(): Pick<SharedAddresses, 'lowest'> {
    return this.#records.shared
  }

  /** The Services that a freed address may help, according to their last decision. */
  get waiting(): ReadonlySet<ServiceKey> {
    return this.#waiting.forAddress
  }

  /** The Services that request a certain address, by annotation or spec.loadBalancerIP, which their status does not show. */
  get requesters(): ReadonlySet<ServiceKey> {
    return this.#requesters
  }

  // Updates. "Became free or shareable" below means that the caller should plan the `waiting` Services again. It includes more room in a
  // quota, and the start or end of a cooldown.

  /**
   * Applies a new configuration, and returns the Services to plan again: those with an address in a changed pool, and all that wait.
   * O(addresses in use)
   */
  usePools(config: Configuration | undefined): ReadonlySet<ServiceKey> {
    this.forgetHidden()
    this.#config = config
    const dirty = this.#rebuildPools()
    return new Set([...dirty.flatMap((ip) => [...this.concerned(ip)]), ...this.#waiting.all])
  }

  /**
   * Makes the "hidden" addresses usable again, which were avoided because their claims could not be read (`noteUndone`). Plan all Services
   * afterwards. O(addresses in use)
   */
  forgetHidden(): void {
    for (const [ip, { hidden }] of this.#records.entries()) if (hidden) this.#records.change(ip, { hidden: false })
  }

  /** Replaces all reservations. Plan all Services afterwards. O(addresses in use) */
  useReservations(objects: Iterable<ReservationView>): void {
    this.constraints.useReservations(objects)
    this.#rebuildPools()
  }

  /** Replaces all quotas. Plan all Services afterwards. */
  useQuotas(objects: Iterable<QuotaView>): void {
    this.constraints.useQuotas(objects)
  }

  /** Returns the addresses in use whose pool is changed, new or gone. */
  #rebuildPools(): readonly Ip[] {
    const dirty = this.#records.usePools(this.#config, this.constraints.reserved)
    this.#namespaces.usePools(this.#records.pools)
    this.constraints.forgetCounts()
    return dirty
  }

  /** Records the labels of a namespace, or with undefined its deletion. Plan its Services afterwards. */
  noteNamespace(name: string, labels: Labels | undefined): void {
    this.#namespaces.note(name, labels)
    this.constraints.forgetCounts()
  }

  /** Records a Service, or with undefined its deletion. Returns true if an address became free or shareable. */
  noteService(key: ServiceKey, service: ServiceView | undefined): boolean {
    const before = this.#services.get(key)
    const after = service !== undefined && isOurs(service, this.#lbClass) ? service : undefined
    let freed = before !== undefined && before.uid !== after?.uid && this.#forget(key)
    if (after === undefined) this.#services.delete(key)
    else this.#services.set(key, after)
    if (after?.request.ips.some((ip) => !after.ips.includes(ip))) this.#requesters.add(key)
    else this.#requesters.delete(key)
    for (const ip of after?.ips ?? []) {
      const { shownBy } = this.#records.at(ip)
      freed = this.#records.change(ip, { shownBy: this.#byAge([...without(shownBy, key), key]) }) || freed
    }
    for (const ip of before?.ips ?? []) {
      if (after?.ips.includes(ip)) continue
      freed = this.#records.change(ip, { shownBy: without(this.#records.at(ip).shownBy, key) }) || freed
    }
    // The sharing key, backends or ports may have changed, and with them who else can join the Service's addresses.
    if (before !== undefined && after !== undefined && sharesAlike(before, after)) return freed
    for (const ip of this.plannedOf(key)) freed = this.#records.refresh(ip) || freed
    for (const claim of this.claimsOf(key)) {
      if (before === undefined && after !== undefined && isRecorded(claim, after)) continue // the claim is up to date, as is usual at startup
      freed = this.#records.refresh(claim.address) || freed
    }
    return freed
  }

  /**
   * Records the claim of an address, or with undefined its deletion. Returns true if an address became free or shareable, or if the claim's
   * move has ended.
   */
  noteClaim(ip: Ip, claim: ClaimView | undefined): boolean {
    const { claim: before, plannedFor } = this.#records.at(ip)
    this.#claimsByHolder.replace(before, claim)
    this.#claimsByMover.replace(before, claim)
    if (claim !== undefined && (claim.cooldown?.isRestored || awaitedHolders(claim).length > 0)) this.#awaiting.add(ip)
    else this.#awaiting.delete(ip)
    const stillPlannedFor = claim === undefined ? plannedFor : plannedFor.filter((key) => this.#mayStillHave(key, claim))
    for (const key of plannedFor) if (!stillPlannedFor.includes(key)) this.#unplan(key, ip)
    const endsMove = before?.move !== undefined && claim?.move === undefined
    return this.#records.change(ip, { claim, hidden: false, plannedFor: stillPlannedFor }) || endsMove
  }

  /**
   * Sets the addresses that are planned for a Service: it will have them, but holds no claim yet. Returns true if an address became free
   * or shareable.
   */
  notePlanned(key: ServiceKey, ips: readonly Ip[]): boolean {
    const before = this.plannedOf(key)
    if (ips.length === 0) this.#planned.delete(key)
    else this.#planned.set(key, ips)
    let freed = false
    for (const ip of ips) {
      const { plannedFor } = this.#records.at(ip)
      if (!plannedFor.includes(key)) freed = this.#records.change(ip, { plannedFor: [...plannedFor, key] }) || freed
    }
    for (const ip of before) {
      if (ips.includes(ip)) continue
      freed = this.#records.change(ip, { plannedFor: without(this.#records.at(ip).plannedFor, key) }) || freed
    }
    return freed
  }

  /**
   * Records the text of the events about the Service's lasting state, such as a refusal, and what the Service waits for. Returns true if
   * the text differs from the last one, so that the events must be recorded.
   */
  noteDecided(key: ServiceKey, refusal: string | undefined, waitsFor: WaitsFor): boolean {
    const service = this.#services.get(key)
    return this.#waiting.note(key, refusal, waitsFor, service && sharingGroup(service))
  }

  /**
   * Records that the effects of a Service were not all done, so that its events are recorded again next time.
   *
   * Pass `taken` if the creation of that address's claim failed with AlreadyExists. If the watch cache has no such claim, the address is
   * marked as hidden, and avoided until its claim arrives or `forgetHidden` is called. Other planned addresses of the Service stay.
   */
  noteUndone(key: ServiceKey, taken?: Ip): void {
    this.#waiting.reportAgain(key)
    if (taken === undefined || this.#records.at(taken).claim !== undefined) return
    for (const planned of this.#records.at(taken).plannedFor) this.#unplan(planned, taken)
    this.#records.change(taken, { hidden: true, plannedFor: [] })
  }

  // Queries.

  /** Returns the labels of a namespace, or undefined while it was not read. */
  labelsOf(namespace: string): Labels | undefined {
    return this.#namespaces.labelsOf(namespace)
  }

  pinnedTo(namespace: string): PinnedPools {
    return this.#namespaces.pinnedTo(namespace)
  }

  /** Returns the pool that contains an address, unless avoidBuggyIPs leaves the address out. */
  poolAt(ip: Ip): Pool | undefined {
    return this.pools?.find(ip)?.pool
  }

  /** Returns why the other users of an address keep the Service from it, or undefined if it can hold the address, alone or shared. */
  whyNotHold(ip: Ip, service: ServiceView): Refusal | undefined {
    return whyNotShared(ip, this.#records.at(ip), service, () => this.#records.occupancyAt(ip))
  }

  /** Returns the Services that must leave the address before this Service can hold it. */
  findInWay(ip: Ip, service: ServiceView): readonly ServiceKey[] {
    return findInWay(service, this.#records.occupancyAt(ip))
  }

  precedenceAt(ip: Ip, service: ServiceView, now: number): Precedence {
    return findPrecedence(ip, service, this.#precedenceFacts, now)
  }

  /**
   * Returns why the Service may not gain an address that is new to it, or undefined if it may. A restore can decide that (precedence.ts).
   * Otherwise NetBox, cooldowns, reservations and quotas do. Whether it can share with other users is the question of `whyNotHold`.
   */
  whyNotGain(ip: Ip, service: ServiceView, now: number): Refusal | undefined {
    const precedence = this.precedenceAt(ip, service, now)
    if (precedence.row !== 'Ordinary') return precedence.refusal
    const record = this.#records.at(ip)
    const pool = this.poolAt(ip)?.name
    const awaitsNetBox = pool === undefined || record.shownBy.length > 0 ? undefined : this.constraints.whyUnseen(pool, ip)
    const refusal =
      awaitsNetBox ??
      whyKept(record.claim, this.cooldownRuleOf(ip), service, now) ??
      this.constraints.whyReserved(ip, service, now)
    if (refusal !== undefined) return refusal
    if (pool === undefined || !this.constraints.hasQuotas) return undefined
    const replaced = findReplaced(service, familyOf(ip), this.#uses)
    return this.constraints.counts.whyNotGain(ip, pool, service.namespace, findStayingNamespaces(ip, this.#uses), replaced)
  }

  /** Returns a refusal if a quota keeps the Service from all free addresses of this pool and family, or if its quotas are not known yet. */
  whyNoMore(pool: string, family: Family, service: ServiceView): Refusal | undefined {
    if (!this.constraints.hasQuotas) return undefined
    return this.constraints.counts.whyNotGainAny(pool, family, service.namespace, findReplaced(service, family, this.#uses))
  }

  /** Returns the addresses that are kept for the Service because it had them in a restored backup. */
  restoredFor(service: ServiceView, now: number): readonly Ip[] {
    const { key } = service
    const named = [...this.#claimsByMover.of(key), ...this.#claimsByHolder.of(key), ...this.inCooldown.keptFor(key)]
    return named.filter((ip) => awaitsUntil(this.claimAt(ip), service, now) !== undefined)
  }

  /** Returns the claims from a backup that still await a Service, whether or not their wait has expired. */
  awaitingClaims(): readonly ClaimView[] {
    return [...this.#awaiting].flatMap((ip) => this.claimAt(ip) ?? [])
  }

  /** Returns the claims in cooldown that a restore or a move keeps for this Service. */
  restoredCooldownsOf(key: ServiceKey): readonly ClaimView[] {
    const claims = this.inCooldown.keptFor(key).flatMap((ip) => this.claimAt(ip) ?? [])
    return claims.filter(({ cooldown }) => cooldown?.isRestored)
  }

  /** Returns the unexpired moves of `clarion restore --move` that send the Service back to an address, or evict it. */
  movesOf(key: ServiceKey, now: number): readonly Move[] {
    return this.#claimsByMover.of(key).flatMap((ip) => openMoveOf(this.claimAt(ip), now) ?? [])
  }

  /**
   * Whether another Service holds the claim of the address, or is about to create it. The Service must then join the claim, not create it.
   * Of several Services that are planned for an address without holders, the first in `plannedFor` creates or takes over the claim.
   */
  isClaimedByOthers(ip: Ip, key: ServiceKey): boolean {
    const { claim, plannedFor } = this.#records.at(ip)
    const [first] = plannedFor
    if (claim === undefined || claim.phase === 'Resting') return first !== undefined && first !== key
    return claim.holders.some(({ service }) => service !== key)
  }

  /**
   * Returns the cooldown that the address gets when it is released, or undefined if it gets none. A reserved address gets none, because
   * its reservation decides which Service may have it.
   */
  cooldownRuleOf(ip: Ip): CooldownRule | undefined {
    return this.constraints.reserved.of(ip) === undefined ? this.poolAt(ip)?.view.cooldown : undefined
  }

  /** Whether the address may stay in cooldown: its pool still asks for cooldowns, or it waits for a Service of a restored backup. */
  mayCoolDown(ip: Ip): boolean {
    return this.cooldownRuleOf(ip) !== undefined || this.claimAt(ip)?.cooldown?.isRestored === true
  }

  /** Whether the Service has the address by a claim or a plan, and not only in its status. */
  isGiven(ip: Ip, key: ServiceKey): boolean {
    const { claim, plannedFor } = this.#records.at(ip)
    return plannedFor.includes(key) || claim?.holders.some(({ service }) => service === key) === true
  }

  /** Returns the claims that have a holder of this name, in order of address. The holder may be a deleted Service of the same name. */
  claimsOf(key: ServiceKey): readonly ClaimView[] {
    return this.#claimsByHolder.of(key).flatMap((ip) => this.#records.at(ip).claim ?? [])
  }

  /** Returns the addresses that the Service will have, and holds no claim of yet. */
  plannedOf(key: ServiceKey): readonly Ip[] {
    return this.#planned.get(key) ?? []
  }

  recordAt(ip: Ip): AddressRecord {
    return this.#records.at(ip)
  }

  claimAt(ip: Ip): ClaimView | undefined {
    return this.#records.at(ip).claim
  }

  /**
   * Returns the Services to plan again after a change of an address. `before` is the version of its claim on the other side of the change.
   * Its holders count too, but those of a shared claim are left out if nothing changes for them.
   */
  concerned(ip: Ip, before?: ClaimView): ReadonlySet<ServiceKey> {
    const { claim, shownBy, plannedFor } = this.#records.at(ip)
    const holders = [...(before?.holders ?? []), ...(claim?.holders ?? [])]
    const keys = new Set([...shownBy, ...holders.map(({ service }) => service), ...plannedFor])
    for (const key of before === undefined || claim === undefined ? [] : unchangedHolders(before, claim)) keys.delete(key)
    return claim?.move === undefined ? keys : new Set([...keys, ...this.#followMoves(claim)])
  }

  /**
   * Returns the Services of the claim's move, and all that they wait for, directly or not. A change of one claim can make any of them the
   * Service that must step aside (allocate/move-back.ts).
   */
  #followMoves(claim: ClaimView): ReadonlySet<ServiceKey> {
    const reached = new Set(movedBy(claim))
    // The loop also visits the keys that it adds to the Set.
    for (const key of reached) {
      const holders = this.#claimsByMover.of(key).flatMap((ip) => this.claimAt(ip)?.holders ?? [])
      for (const { service } of holders) reached.add(service)
    }
    return reached
  }

  serviceOf(key: ServiceKey): ServiceView | undefined {
    return this.#services.get(key)
  }

  /** Returns the LoadBalancer Services of our class. */
  services(): IterableIterator<ServiceView> {
    return this.#services.values()
  }

  /** All addresses in use, in no order. */
  *holdings(): IterableIterator<Holding> {
    for (const [ip, record] of this.#records.entries()) yield { ip, pool: this.#records.poolOf(ip), ...record }
  }

  *#usesByNamespace(): IterableIterator<{ readonly ip: Ip; readonly pool: string; readonly namespaces: ReadonlySet<string> }> {
    for (const { ip, pool, ...record } of this.holdings()) {
      if (pool !== undefined) yield { ip, pool, namespaces: namespacesOf(record) }
    }
  }

  /** Sorts Services by creation time, then by uid. If two statuses show an address that has no claim, the older Service keeps it. */
  #byAge(keys: readonly ServiceKey[]): readonly ServiceKey[] {
    const age = (key: ServiceKey) => this.#services.get(key) ?? { created: 0, uid: '' }
    return keys.toSorted((a, b) => age(a).created - age(b).created || (age(a).uid < age(b).uid ? -1 : 1))
  }

  /** Drops what was recorded for a Service that is deleted, replaced or no longer ours. Returns true if that frees a planned address. */
  #forget(key: ServiceKey): boolean {
    this.noteDecided(key, undefined, 'Nothing')
    return this.notePlanned(key, [])
  }

  #unplan(key: ServiceKey, ip: Ip): void {
    const others = this.plannedOf(key).filter((other) => other !== ip)
    if (others.length === 0) this.#planned.delete(key)
    else this.#planned.set(key, others)
  }

  /**
   * Whether an address stays planned for the Service now that this claim exists. It does if the Service may join the claim, or if the
   * claim belongs to a deleted Service of the same name, which the planned effects release. It does not once the Service holds the claim.
   */
  #mayStillHave(key: ServiceKey, claim: ClaimView): boolean {
    const service = this.#services.get(key)
    if (service === undefined || claim.holders.some(({ uid }) => uid === service.uid)) return false
    const record: AddressRecord = { claim, shownBy: [], plannedFor: [], hidden: false }
    const occupancy = () => occupancyOf(record, (other) => this.#services.get(other))
    return whyNotShared(claim.address, record, service, occupancy) === undefined
  }
}

function movedBy({ move }: ClaimView): readonly ServiceKey[] {
  return move === undefined ? [] : [...move.to.keys(), ...move.evicts]
}

function without(keys: readonly ServiceKey[], key: ServiceKey): readonly ServiceKey[] {
  return keys.filter((other) => other !== key)
}
