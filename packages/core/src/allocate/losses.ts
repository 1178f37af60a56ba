/**
 * A loss is an address that a Service would not keep although its own request is unchanged. The guard, the webhook and `clarion plan` all
 * use this definition. It lists no causes: it asks `decide` for the outcome, and then whether the owner has asked for it.
 *
 * Service shop/web names the reservation `door` and has 192.0.2.40, but `door` lists only 192.0.2.50:
 *
 *     the operator has edited the reservation    the same request was met before    a loss
 *     the owner has added the annotation         this request was never met         the owner's wish
 *
 * Both leave the same objects. So the finder remembers each Service as it was when its addresses last met its request. A restarted
 * controller has only the claim, which names the pool but no reservation. In doubt the owner's wish wins.
 */
import { familyOf, type Ip } from '@clarion/inet'
import type { AddressIndex } from '../addresses/address-index.ts'
import { isRefusal } from '../addresses/decision.ts'
import { findAssignablePool } from '../addresses/next-address.ts'
import { assignedTo } from '../addresses/own-addresses.ts'
import { isHeldBy } from '../addresses/sharing.ts'
import { type ClaimView, isOurs, type ServiceKey, type ServiceView } from '../facts.ts'
import { whyNotFor } from '../pools/service-allocation.ts'
import { reservationHas } from '../reserve/reservations.ts'
import { decide } from './decide.ts'
import { isSameSet, whyNotKeep } from './keep-addresses.ts'

/** The addresses that the configuration in force takes from one Service. */
export interface Loss {
  readonly view: ServiceView
  readonly ips: readonly Ip[]
  /** The uids of their claims: they make a token valid once. */
  readonly claims: readonly string[]
}

export interface Losses {
  /** Services that have an address. */
  readonly assigned: number
  readonly lost: readonly Loss[]
  /** Moves that owners have asked for, and that these losses make room for. A command may take them for losses. */
  readonly wished: readonly Loss[]
  /** Services that may keep the addresses in their status. */
  readonly spared: readonly ServiceView[]
}

export class LossFinder {
  readonly #index: AddressIndex
  readonly #lbClass: string | undefined
  readonly #lastMet: Map<ServiceKey, ServiceView>

  /** The requests of the Services in `met` count as met earlier, whatever addresses they have. */
  constructor(index: AddressIndex, lbClass: string | undefined, met?: ReadonlyMap<ServiceKey, ServiceView>) {
    this.#index = index
    this.#lbClass = lbClass
    this.#lastMet = new Map(met)
  }

  /** Must be called for each change of a Service. Without a view the Service is gone. */
  noteService(key: ServiceKey, view: ServiceView | undefined): void {
    if (view === undefined || !isOurs(view, this.#lbClass)) this.#lastMet.delete(key)
    else this.#noteIfMet(view, assignedTo(this.#index, view))
  }

  /**
   * Must be called for the Services at the start. If the pools no longer offer a claimed address, an operator has made an edit. The
   * reservation of its Service counts as renumbered in that edit, so that a hold outlasts the restart.
   */
  noteStart(services: Iterable<ServiceView>): void {
    for (const view of services) {
      if (view.request.reservation === undefined || !isOurs(view, this.#lbClass)) continue
      const claimed = this.#claimsOf(view).map(({ address }) => address)
      if (claimed.length > 0 && !this.#isOffered(claimed, view)) this.#lastMet.set(view.key, view)
    }
  }

  /** O(Services), and that again for each reservation that Services wait for. `now` is in milliseconds since the epoch. */
  findAll(services: Iterable<ServiceView>, now: number): Losses {
    const lost: Loss[] = []
    const spared: ServiceView[] = []
    const others: ServiceView[] = []
    let assigned = 0
    for (const view of services) {
      if (!isOurs(view, this.#lbClass)) continue
      const has = assignedTo(this.#index, view)
      if (has.length === 0) continue
      assigned++
      this.#noteIfMet(view, has)
      if (this.#mayKeep(view, has)) {
        if (isSameSet(has, view.ips)) spared.push(view)
        continue
      }
      const loss = this.find(view, now, has)
      if (loss === undefined) others.push(view)
      else lost.push(loss)
    }
    const wished: Loss[] = []
    for (const [view, room] of this.#findFollowing(lost, others)) {
      const moves = this.#isWished(view, view.ips, [room]) ? wished : lost
      moves.push(this.#lossOf(view, view.ips))
    }
    return { assigned, lost, wished, spared }
  }

  find(view: ServiceView, now: number, has = assignedTo(this.#index, view)): Loss | undefined {
    if (!isOurs(view, this.#lbClass) || this.#index.pools === undefined || this.#mayKeep(view, has)) return undefined
    const decision = decide(view, this.#index, now)
    const ips = has.filter((ip) => !decision.ips.includes(ip))
    if (ips.length === 0 || this.#isWished(view, has, decision.ips)) return undefined
    return this.#lossOf(view, ips)
  }

  /**
   * A Service stays outside its edited reservation while that is full. If these losses make room there, it follows, and may make room for
   * others. They all count with the losses, because a hold that began after their release could not be undone. Returns each with its room.
   */
  #findFollowing(lost: readonly Loss[], views: readonly ServiceView[]): ReadonlyMap<ServiceView, Ip> {
    const queues = Map.groupBy(views, ({ request }) => this.#index.restraints.reserved.get(request.reservation ?? ''))
    const following = new Map<ServiceView, Ip>()
    let freed = lost.flatMap(({ ips }) => ips)
    while (freed.length > 0) {
      const next = [...queues].flatMap(([reservation, queued]) => {
        const room = reservation && freed.find((ip) => reservationHas(reservation, ip) && this.#index.poolAt(ip) !== undefined)
        if (room === undefined) return []
        return queued.filter((view) => !following.has(view) && this.#isOffered([room], view)).map((view) => ({ view, room }))
      })
      for (const { view, room } of next) following.set(view, room)
      freed = next.flatMap(({ view }) => view.ips)
    }
    return following
  }

  #lossOf(view: ServiceView, ips: readonly Ip[]): Loss {
    return { view, ips, claims: this.#claimsOf(view).flatMap(({ address, uid }) => (ips.includes(address) ? uid : [])) }
  }

  /**
   * Whether the configuration lets the Service keep these addresses. It is not the cause if two Services show one address, or if a Service
   * has two of one family, as in the middle of a move.
   */
  #mayKeep(view: ServiceView, has: readonly Ip[]): boolean {
    const why = has.length === 0 ? undefined : whyNotKeep(has, view, this.#index, { ignoresHolders: true })?.why
    const isMalformed = why === 'SameFamilyTwice' || why === 'TooManyAddresses' || why === 'UnreadableAddresses'
    return isMalformed ? has.every((ip) => this.#isOffered([ip], view)) : why === undefined
  }

  /**
   * A new request that cannot be met does not excuse an edit of the pools. Otherwise a Service with a mistyped annotation would lose its
   * address when the pools are deleted, while all others keep theirs.
   */
  #isWished(view: ServiceView, has: readonly Ip[], gets: readonly Ip[]): boolean {
    const met = this.#findMet(view)
    if (met !== undefined && asksTheSame(met, view)) return this.#mayKeep({ ...view, labels: met.labels }, has)
    return gets.length > 0 || this.#isOffered(has, view)
  }

  /** Whether one pool has these addresses, and is for the Service. */
  #isOffered(ips: readonly Ip[], view: ServiceView): boolean {
    const pool = findAssignablePool(this.#index, ips)
    if (isRefusal(pool)) return false
    const notFor = whyNotFor(pool.view, view, this.#index)
    return notFor === undefined || notFor === 'NamespaceUnknown'
  }

  /** While its addresses are in question, the earlier view of a Service stays, so that an edit by its owner shows. */
  #noteIfMet(view: ServiceView, has: readonly Ip[]): void {
    const met = this.#findMet(view)
    if (met === view || has.length === 0 || (met !== undefined && !this.#mayKeep(view, has))) return
    const from = this.#claimsOf(view)[0]?.pool ?? view.allocatedFromPool
    if (meetsRequest(has, from, view, this.#index)) this.#lastMet.set(view.key, view)
  }

  #findMet({ key, uid }: ServiceView): ServiceView | undefined {
    const met = this.#lastMet.get(key)
    return met?.uid === uid ? met : undefined
  }

  #claimsOf(view: ServiceView): readonly ClaimView[] {
    return this.#index.claimsOf(view.key).filter((claim) => isHeldBy(claim, view))
  }
}

/** Whether the owner has edited the Service so that it asks for other addresses than it shows. In doubt, without `before`, it is edited. */
export function asksToMove(before: ServiceView | undefined, view: ServiceView, index: AddressIndex): boolean {
  return (before === undefined || !asksTheSame(before, view)) && !meetsRequest(view.ips, view.allocatedFromPool, view, index)
}

/** Whether the Service asks for these addresses. They came from the pool `from`, unless another load balancer has given them. */
function meetsRequest(ips: readonly Ip[], from: string | undefined, view: ServiceView, index: AddressIndex): boolean {
  const { request, clusterFamilies, familyPolicy } = view
  const families = ips.map(familyOf)
  const lacksFamily = familyPolicy !== 'PreferDualStack' && clusterFamilies.some((family) => !families.includes(family))
  if (lacksFamily || families.some((family) => !clusterFamilies.includes(family))) return false
  if (request.ips.length > 0 && !isSameSet(request.ips, ips)) return false
  const isOfPool = (ip: Ip) => from === request.pool || (index.poolAt(ip)?.name ?? from ?? request.pool) === request.pool
  if (request.pool !== undefined && !ips.every(isOfPool)) return false
  if (request.reservation === undefined) return true
  const reservation = index.restraints.reserved.get(request.reservation)
  return reservation !== undefined && ips.every((ip) => reservationHas(reservation, ip))
}

function asksTheSame(a: ServiceView, b: ServiceView): boolean {
  return (
    a.request.pool === b.request.pool &&
    isSameSet(a.request.ips, b.request.ips) &&
    a.request.reservation === b.request.reservation &&
    a.familyPolicy === b.familyPolicy &&
    a.clusterFamilies.join() === b.clusterFamilies.join()
  )
}
