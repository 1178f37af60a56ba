/**
 * A loss is an address that a Service would not keep, although it requests no other IP, pool, reservation or family than its claim records.
 * Labels are no request. A loss follows from the present objects alone, so every controller, the webhook and the commands find the same.
 *
 * Service shop/web names the reservation `door` and has 192.0.2.40, but `door` lists only 192.0.2.50:
 *
 *     the claim records `door`    the operator has edited the reservation    a loss
 *     it does not                 the owner has added the annotation         the owner's wish
 */
import { BITS, familyOf, type Ip, ipToInt } from '@clarion/inet'
import type { AddressIndex } from '../addresses/address-index.ts'
import { isRefusal, type Refusal } from '../addresses/decision.ts'
import { findMetRequest } from '../addresses/met-request.ts'
import { findAssignablePool } from '../addresses/next-address.ts'
import { assignedTo } from '../addresses/own-addresses.ts'
import { isHeldBy } from '../addresses/sharing.ts'
import { type ClaimView, isOurs, type NodeView, type ServiceView } from '../facts.ts'
import { whyNotFor } from '../pools/service-allocation.ts'
import { reservationHas } from '../reserve/reservations.ts'
import { decide } from './decide.ts'
import { isSameSet, whyNotKeep } from './keep-addresses.ts'

export interface Loss {
  readonly view: ServiceView
  readonly ips: readonly Ip[]
  /** The uids of their claims: they make a token valid once. */
  readonly claims: readonly string[]
  /** Its cause, as the end of a sentence. */
  readonly because: string
}

export interface Losses {
  /** Services that have an address. */
  readonly assigned: number
  readonly lost: readonly Loss[]
  /** The ranges of all pools, and of the reservations that these Services name. They keep a token from confirming another edit. */
  readonly ranges: readonly string[]
}

export interface LossFacts {
  readonly index: AddressIndex
  readonly lbClass: string | undefined
  readonly nodes?: ReadonlyMap<string, Pick<NodeView, 'networks'>> | undefined
}

type Cause = Refusal['why']

const CAUSES: { readonly [Why in Cause]?: string } = {
  NoPools: 'there is no address pool any more',
  NotForService: 'the serviceSelectors of the pool do not match the labels of the Service',
  NotForNamespace: 'the pool selects neither the name nor the labels of the namespace',
  NotInOnePool: 'no single pool has both addresses',
  PoolChanged: 'the requested pool no longer has the address',
  RequestChanged: 'the requested reservation no longer has the address',
}

/** O(Services), and that again for each reservation that Services wait for. `now` is in milliseconds since the epoch. */
export function findLosses(services: Iterable<ServiceView>, facts: LossFacts, now: number): Losses {
  const { index, lbClass } = facts
  const lost: Loss[] = []
  const others: ServiceView[] = []
  let assigned = 0
  for (const view of services) {
    if (!isOurs(view, lbClass) || assignedTo(index, view).length === 0) continue
    assigned++
    if (whyNotKept(view, index) === undefined) continue
    const loss = findLoss(view, facts, now)
    if (loss === undefined) others.push(view)
    else lost.push(loss)
  }
  for (const view of findFollowing(lost, others, index)) {
    if (meetsRequest(view, view.ips, index)) lost.push(lossOf(view, view.ips, 'RequestChanged', index))
  }
  const named = new Set(lost.flatMap(({ view }) => index.constraints.reserved.get(view.request.reservation ?? '') ?? []))
  const ranges = [
    ...Array.from(index.pools?.all() ?? [], ({ name, view }) => `pool ${name} ${view.written}`),
    ...Array.from(named, ({ name, entries }) => `reservation ${name} ${entries.map(({ written }) => written)}`),
  ]
  return { assigned, lost, ranges }
}

export function findLoss(view: ServiceView, facts: LossFacts, now: number): Loss | undefined {
  const { index, lbClass } = facts
  const cause = isOurs(view, lbClass) && index.pools !== undefined ? whyNotKept(view, index) : undefined
  if (cause === undefined) return undefined
  const has = assignedTo(index, view)
  const gets = decide(view, index, now).ips
  const ips = has.filter((ip) => !gets.includes(ip) && !isLeftByNode(ip, facts))
  // A new request that cannot be met does not excuse an edit of the pools. Otherwise a Service with a mistyped annotation would lose its
  // address when the pools are deleted, while all others keep theirs.
  const isWished = !meetsRequest(view, has, index) && (gets.length > 0 || whyNotOffered(has, view, index) === undefined)
  return ips.length === 0 || isWished ? undefined : lossOf(view, ips, cause, index)
}

/** K3s' ServiceLB leaves the IPs of the nodes in each status. Before the first pool exists, it may still serve them. */
function isLeftByNode(ip: Ip, { index, nodes = new Map() }: LossFacts): boolean {
  if (index.claimAt(ip) !== undefined || index.pools?.size === 0) return false
  const [family, first] = [familyOf(ip), ipToInt(ip)]
  return nodes.values().some(({ networks = [] }) => networks.some((one) => one.first === first && one.length === BITS[family]))
}

/**
 * A Service stays outside its edited reservation while that is full. If these losses make room there, it follows, and may make room for
 * others. They all count with the losses, because a hold that began after their release could not be undone.
 */
function findFollowing(lost: readonly Loss[], views: readonly ServiceView[], index: AddressIndex): ReadonlySet<ServiceView> {
  const queues = Map.groupBy(views, ({ request }) => index.constraints.reserved.get(request.reservation ?? ''))
  const following = new Set<ServiceView>()
  let freed = lost.flatMap(({ ips }) => ips)
  while (freed.length > 0) {
    const next = [...queues].flatMap(([reservation, queued]) => {
      const room = reservation && freed.find((ip) => reservationHas(reservation, ip) && index.poolAt(ip) !== undefined)
      return queued.filter((view) => room && !following.has(view) && whyNotOffered([room], view, index) === undefined)
    })
    for (const view of next) following.add(view)
    freed = next.flatMap((view) => view.ips)
  }
  return following
}

function lossOf(view: ServiceView, ips: readonly Ip[], cause: Cause, index: AddressIndex): Loss {
  const because = CAUSES[cause] ?? 'no pool offers the address any more'
  return { view, ips, because, claims: ips.flatMap((ip) => claimOf(view, ip, index)?.uid ?? []) }
}

function claimOf(view: ServiceView, ip: Ip, index: AddressIndex): ClaimView | undefined {
  const claim = index.claimAt(ip)
  return claim && isHeldBy(claim, view) ? claim : undefined
}

/**
 * Why the configuration does not let the Service keep its addresses. It is not the cause if two Services show one address, or if a Service
 * has two of one family, as in the middle of a move.
 */
function whyNotKept(view: ServiceView, index: AddressIndex): Cause | undefined {
  const has = assignedTo(index, view)
  const why = has.length === 0 ? undefined : whyNotKeep(has, view, index, { ignoresHolders: true })?.why
  const isMalformed = why === 'SameFamilyTwice' || why === 'TooManyAddresses' || why === 'UnreadableAddresses'
  return isMalformed ? has.map((ip) => whyNotOffered([ip], view, index)).find(Boolean) : why
}

/** Undefined if one pool has these addresses, and is for the Service. */
function whyNotOffered(ips: readonly Ip[], view: ServiceView, index: AddressIndex): Cause | undefined {
  const pool = findAssignablePool(index, ips)
  const why = isRefusal(pool) ? pool.why : whyNotFor(pool.view, view, index)
  return why === 'NamespaceUnknown' ? undefined : why
}

/** Whether the Service requests these addresses: they are in its pool and reservation, or were so earlier. */
function meetsRequest(view: ServiceView, ips: readonly Ip[], index: AddressIndex): boolean {
  const { request, clusterFamilies, familyPolicy } = view
  const families = ips.map(familyOf)
  const lacksFamily = familyPolicy !== 'PreferDualStack' && clusterFamilies.some((family) => !families.includes(family))
  if (lacksFamily || families.some((family) => !clusterFamilies.includes(family))) return false
  if (request.ips.length > 0 && !isSameSet(request.ips, ips)) return false
  const reservation = index.constraints.reserved.get(request.reservation ?? '')
  return ips.every((ip) => {
    const claim = claimOf(view, ip, index)
    const met = findMetRequest(view, claim)
    // An address of another load balancer comes from no known pool.
    const pool = met.pool ?? index.poolAt(ip)?.name ?? claim?.pool ?? view.allocatedFromPool ?? request.pool
    const isReserved = met.reservation === request.reservation || (reservation !== undefined && reservationHas(reservation, ip))
    return (request.pool === undefined || request.pool === pool) && isReserved
  })
}

/** Whether the owner has edited the Service so that it asks for other addresses than it shows. In doubt, without `before`, it is edited. */
export function asksToMove(before: ServiceView | undefined, view: ServiceView, index: AddressIndex): boolean {
  return (before === undefined || describeRequest(before) !== describeRequest(view)) && !meetsRequest(view, view.ips, index)
}

function describeRequest({ request, familyPolicy, clusterFamilies }: ServiceView): string {
  return JSON.stringify([request.pool, request.ips.toSorted(), request.reservation, familyPolicy, clusterFamilies])
}
