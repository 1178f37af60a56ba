/**
 * Which Service has which address. Derived from Services and claims and kept current by their events; it also remembers plans of the
 * allocator that no event has confirmed yet. `rebuildAddressIndex` makes the same index from the facts alone.
 *
 * An address belongs to the holders of its claim; without one to the Services it was just planned for; without these to the oldest Service
 * whose status shows it, and those that may share it with that one (`occupancyOf`).
 *
 * For shared addresses there is an ordered list for each pool, family, key and set of backends, with the number of addresses on which
 * each port is taken. For `least-recently-used` a set of bit tries records which addresses were ever assigned, and a list has the
 * released ones in order.
 *
 * An edit of pools keeps the index of each unchanged pool.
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
  /** Undefined: no pool has it. */
  readonly pool: string | undefined
}

export class AddressIndex {
  readonly #lbClass: string | undefined
  readonly #waiting = new WaitingServices()
  /** Reservations and quotas. */
  readonly constraints = new Constraints(() => ({
    pools: this.pools,
    labelsOf: (namespace) => this.labelsOf(namespace),
    uses: () => this.#usesByNamespace(),
  }))
  readonly #records = new AddressRecords(
    { serviceOf: (key) => this.#services.get(key), isAwaited: (group) => this.#waiting.hasGroup(group) },
    this.constraints,
  )
  readonly #claims = new ClaimsByService(({ holders }) => holders.map(({ service }) => service))
  readonly #moves = new ClaimsByService(movedBy)
  /** The addresses whose claims await a Service since a restore. */
  readonly #awaiting = new Set<Ip>()
  /** Services of this allocator. */
  readonly #services = new Map<ServiceKey, ServiceView>()
  readonly #planned = new Map<ServiceKey, readonly Ip[]>()
  readonly #uses: Uses = {
    records: this.#records,
    givenTo: (key) => [
      ...this.#claims.of(key),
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

  /** Undefined while no configuration was read. */
  get pools(): Pools | undefined {
    return this.#records.pools
  }

  get inCooldown(): CooldownAddresses {
    return this.#records.inCooldown
  }

  get shared(): Pick<SharedAddresses, 'lowest'> {
    return this.#records.shared
  }

  /** Services that a freed address may help, by their last decision. */
  get waiting(): ReadonlySet<ServiceKey> {
    return this.#waiting.forAddress
  }

  /** Services that request an address which their status does not show. */
  get requesters(): ReadonlySet<ServiceKey> {
    return this.#requesters
  }

  // Changes.

  /** Returns the Services to plan then: those with an address that it concerns, and all that wait. O(addresses in use) */
  usePools(config: Configuration | undefined): ReadonlySet<ServiceKey> {
    this.forgetHidden()
    this.#config = config
    const dirty = this.#usePools()
    return new Set([...dirty.flatMap((ip) => [...this.concerned(ip)]), ...this.#waiting.all])
  }

  /** Addresses whose claims could not be read are tried again. All Services must be planned then. O(addresses in use) */
  forgetHidden(): void {
    for (const [ip, { hidden }] of this.#records.entries()) if (hidden) this.#records.change(ip, { hidden: false })
  }

  /** All Services must be planned then. O(addresses in use) */
  useReservations(objects: Iterable<ReservationView>): void {
    this.constraints.useReservations(objects)
    this.#usePools()
  }

  /** All Services must be planned then. */
  useQuotas(objects: Iterable<QuotaView>): void {
    this.constraints.useQuotas(objects)
  }

  #usePools(): readonly Ip[] {
    const dirty = this.#records.usePools(this.#config, this.constraints.reserved)
    this.#namespaces.usePools(this.#records.pools)
    this.constraints.forgetCounts()
    return dirty
  }

  /** Labels undefined: the namespace is gone. Its Services must be planned then. */
  noteNamespace(name: string, labels: Labels | undefined): void {
    this.#namespaces.note(name, labels)
    this.constraints.forgetCounts()
  }

  /** `view` undefined: the Service is gone. True: an address became free, or could be shared. */
  noteService(key: ServiceKey, view: ServiceView | undefined): boolean {
    const before = this.#services.get(key)
    const after = view !== undefined && isOurs(view, this.#lbClass) ? view : undefined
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
    if (before !== undefined && after !== undefined && sharesAlike(before, after)) return freed
    for (const ip of this.plannedOf(key)) freed = this.#records.refresh(ip) || freed
    for (const claim of this.claimsOf(key)) {
      if (before === undefined && after !== undefined && isRecorded(claim, after)) continue // as on every start
      freed = this.#records.refresh(claim.address) || freed
    }
    return freed
  }

  /** `claim` undefined: it is gone. True: an address became free, or could be shared. */
  noteClaim(ip: Ip, claim: ClaimView | undefined): boolean {
    const { claim: before, plannedFor } = this.#records.at(ip)
    this.#claims.replace(before, claim)
    this.#moves.replace(before, claim)
    if (claim !== undefined && (claim.cooldown?.isRestored || awaitedHolders(claim).length > 0)) this.#awaiting.add(ip)
    else this.#awaiting.delete(ip)
    const still = claim === undefined ? plannedFor : plannedFor.filter((key) => this.#mayStillHave(key, claim))
    for (const key of plannedFor) if (!still.includes(key)) this.#unplan(key, ip)
    const endsMove = before?.move !== undefined && claim?.move === undefined
    return this.#records.change(ip, { claim, hidden: false, plannedFor: still }) || endsMove
  }

  /** Addresses that a Service will have and holds no claim of yet. True: an address became free, or could be shared. */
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

  /** Records the refusal for the Service, and the thing that it waits for. True: the refusal is news. */
  noteDecided(key: ServiceKey, refusal: string | undefined, waitsFor: WaitsFor): boolean {
    const service = this.#services.get(key)
    return this.#waiting.note(key, refusal, waitsFor, service && sharingGroup(service))
  }

  /**
   * An effect of the Service was refused: its events are recorded again next time. `taken`: its claim-address was refused with
   * AlreadyExists although no claim of it is known. The address is left alone until its claim is noted or `forgetHidden`. Other plans for
   * the Service stay.
   */
  noteUndone(key: ServiceKey, taken?: Ip): void {
    this.#waiting.reportAgain(key)
    if (taken === undefined || this.#records.at(taken).claim !== undefined) return
    for (const planned of this.#records.at(taken).plannedFor) this.#unplan(planned, taken)
    this.#records.change(taken, { hidden: true, plannedFor: [] })
  }

  // Questions.

  /** Undefined while the namespace was not read. */
  labelsOf(namespace: string): Labels | undefined {
    return this.#namespaces.labelsOf(namespace)
  }

  pinnedTo(namespace: string): PinnedPools {
    return this.#namespaces.pinnedTo(namespace)
  }

  /** The pool that may assign an address. */
  poolAt(ip: Ip): Pool | undefined {
    return this.pools?.find(ip)?.pool
  }

  /** Why the Service cannot hold an address; undefined: it can, alone or with others. */
  whyNotHold(ip: Ip, service: ServiceView): Refusal | undefined {
    return whyNotShared(ip, this.#records.at(ip), service, () => this.#records.occupancyAt(ip))
  }

  findInWay(ip: Ip, service: ServiceView): readonly ServiceKey[] {
    return findInWay(service, this.#records.occupancyAt(ip))
  }

  precedenceAt(ip: Ip, service: ServiceView, now: number): Precedence {
    return findPrecedence(ip, service, this.#precedenceFacts, now)
  }

  /** Why the order of precedence keeps the Service from an address. Its ordinary rules are NetBox, cool-down, reservations and quotas. */
  whyNotGain(ip: Ip, service: ServiceView, now: number): Refusal | undefined {
    const precedence = this.precedenceAt(ip, service, now)
    if (precedence.row !== 'Ordinary') return precedence.refusal
    const record = this.#records.at(ip)
    const pool = this.poolAt(ip)?.name
    const unseen = pool === undefined || record.shownBy.length > 0 ? undefined : this.constraints.whyUnseen(pool, ip)
    const refusal =
      unseen ?? whyKept(record.claim, this.cooldownRuleOf(ip), service, now) ?? this.constraints.whyReserved(ip, service, now)
    if (refusal !== undefined || pool === undefined || !this.constraints.hasQuotas) return refusal
    const replaced = findReplaced(service, familyOf(ip), this.#uses)
    return this.constraints.counts.against(ip, pool, service.namespace, findStayingNamespaces(ip, this.#uses), replaced)
  }

  /** Why quotas keep the Service from the free addresses of a pool. */
  whyNoMore(pool: string, family: Family, service: ServiceView): Refusal | undefined {
    if (!this.constraints.hasQuotas) return undefined
    return this.constraints.counts.againstAny(pool, family, service.namespace, findReplaced(service, family, this.#uses))
  }

  /** The addresses whose claims await the Service since a restore. */
  restoredFor(service: ServiceView, now: number): readonly Ip[] {
    const { key } = service
    const named = [...this.#moves.of(key), ...this.#claims.of(key), ...this.inCooldown.keptFor(key)]
    return named.filter((ip) => awaitsUntil(this.claimAt(ip), service, now) !== undefined)
  }

  awaitingClaims(): readonly ClaimView[] {
    return [...this.#awaiting].flatMap((ip) => this.claimAt(ip) ?? [])
  }

  restoredCooldownsOf(key: ServiceKey): readonly ClaimView[] {
    const claims = this.inCooldown.keptFor(key).flatMap((ip) => this.claimAt(ip) ?? [])
    return claims.filter(({ cooldown }) => cooldown?.isRestored)
  }

  /** The open moves that bring the Service back, or evict it. */
  movesOf(key: ServiceKey, now: number): readonly Move[] {
    return this.#moves.of(key).flatMap((ip) => openMoveOf(this.claimAt(ip), now) ?? [])
  }

  /** Another Service has the claim or will have it: the claim is joined then, not created. */
  isClaimedByOthers(ip: Ip, key: ServiceKey): boolean {
    const { claim, plannedFor } = this.#records.at(ip)
    const [first] = plannedFor
    if (claim === undefined || claim.phase === 'Resting') return first !== undefined && first !== key
    return claim.holders.some(({ service }) => service !== key)
  }

  /**
   * How an address rests when it is released; undefined: it does not. A reserved address does not rest: its reservation decides which
   * Service may have it.
   */
  cooldownRuleOf(ip: Ip): CooldownRule | undefined {
    return this.constraints.reserved.of(ip) === undefined ? this.poolAt(ip)?.view.cooldown : undefined
  }

  /** Whether the rest of an address still has its reason: a cool-down, or a restored backup. */
  mayCoolDown(ip: Ip): boolean {
    return this.cooldownRuleOf(ip) !== undefined || this.claimAt(ip)?.cooldown?.isRestored === true
  }

  /** The Service has it by a claim or a plan, not only by its status. */
  isGiven(ip: Ip, key: ServiceKey): boolean {
    const { claim, plannedFor } = this.#records.at(ip)
    return plannedFor.includes(key) || claim?.holders.some(({ service }) => service === key) === true
  }

  /** Claims with a holder of this name, also of a former Service of this name; in order of address. */
  claimsOf(key: ServiceKey): readonly ClaimView[] {
    return this.#claims.of(key).flatMap((ip) => this.#records.at(ip).claim ?? [])
  }

  /** Addresses that it will have and holds no claim of yet. */
  plannedOf(key: ServiceKey): readonly Ip[] {
    return this.#planned.get(key) ?? []
  }

  recordAt(ip: Ip): AddressRecord {
    return this.#records.at(ip)
  }

  claimAt(ip: Ip): ClaimView | undefined {
    return this.#records.at(ip).claim
  }

  /** Services to plan when an address has changed. `before`: its former claim; holders that did not change are left out. */
  concerned(ip: Ip, before?: ClaimView): ReadonlySet<ServiceKey> {
    const { claim, shownBy, plannedFor } = this.#records.at(ip)
    const holders = [...(before?.holders ?? []), ...(claim?.holders ?? [])]
    const keys = new Set([...shownBy, ...holders.map(({ service }) => service), ...plannedFor])
    for (const key of before === undefined || claim === undefined ? [] : unchangedHolders(before, claim)) keys.delete(key)
    return claim?.move === undefined ? keys : new Set([...keys, ...this.#followMoves(claim)])
  }

  /** The Services of a move, and all that they wait for. A change of one claim can make any of them the one that must step aside. */
  #followMoves(claim: ClaimView): ReadonlySet<ServiceKey> {
    const reached = new Set(movedBy(claim))
    for (const key of reached) {
      const holders = this.#moves.of(key).flatMap((ip) => this.claimAt(ip)?.holders ?? [])
      for (const { service } of holders) reached.add(service)
    }
    return reached
  }

  serviceOf(key: ServiceKey): ServiceView | undefined {
    return this.#services.get(key)
  }

  /** The Services of this allocator. */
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

  /** If statuses clash, the older Service keeps the address: by creation, then uid. */
  #byAge(keys: readonly ServiceKey[]): readonly ServiceKey[] {
    const age = (key: ServiceKey) => this.#services.get(key) ?? { created: 0, uid: '' }
    return keys.toSorted((a, b) => age(a).created - age(b).created || (age(a).uid < age(b).uid ? -1 : 1))
  }

  #forget(key: ServiceKey): boolean {
    this.noteDecided(key, undefined, 'Nothing')
    return this.notePlanned(key, [])
  }

  #unplan(key: ServiceKey, ip: Ip): void {
    const others = this.plannedOf(key).filter((other) => other !== ip)
    if (others.length === 0) this.#planned.delete(key)
    else this.#planned.set(key, others)
  }

  /** The claim is that of a former Service of this name, which the planned effects end, or one that the Service may join. */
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
