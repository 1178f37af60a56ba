/**
 * Finds losses. A loss is an address that a Service would not keep, although it requests no other IP, pool, reservation or family than its
 * AddressClaim records. A change of labels does not count as a request. Losses follow from the present objects alone, so every controller,
 * the webhook and the commands find the same ones.
 *
 * Service shop/web names the reservation `door` and has 192.0.2.40, but `door` lists only 192.0.2.50:
 *
 *     the claim records `door`    the operator has edited the reservation    a loss
 *     it does not                 the Service's owner has just asked for it  a wish, and no loss
 *
 * evaluate-losses.ts delays a loss, or stops many of them in a "release hold" until an operator confirms a token. A wish is carried out at
 * once.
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
  readonly service: ServiceView
  /** The addresses that the Service would lose. */
  readonly ips: readonly Ip[]
  /** The uids of the claims of `ips`. They go into the token of a release hold, so that a token cannot confirm a later release. */
  readonly claims: readonly string[]
  /** The cause of the loss, worded to follow "because" in a message. */
  readonly because: string
}

export interface Losses {
  /** How many Services have an address. */
  readonly assigned: number
  readonly lost: readonly Loss[]
  /** The ranges of all pools, and of the reservations that the losing Services name. They keep a token from confirming another edit. */
  readonly ranges: readonly string[]
}

export interface LossFacts {
  readonly index: AddressIndex
  readonly lbClass: string | undefined
  readonly nodes?: ReadonlyMap<string, Pick<NodeView, 'networks'>> | undefined
}

type Cause = Refusal['why']

/** The wording of the causes. Any other one, such as OutsideEveryPool, gets the default text of `lossOf`. */
const CAUSES: { readonly [Why in Cause]?: string } = {
  NoPools: 'there is no address pool',
  NotForService: 'the serviceSelectors of the pool do not match the labels of the Service',
  NotForNamespace: 'the pool selects neither the name nor the labels of the namespace',
  NotInOnePool: 'no single pool has both addresses',
  PoolChanged: 'the requested pool no longer has the address',
  RequestChanged: 'the requested reservation no longer has the address',
}

/**
 * Finds the losses of all Services. It costs O(Services), and that again for each reservation that Services wait for. `now` is in
 * milliseconds since the epoch.
 */
export function findLosses(services: Iterable<ServiceView>, facts: LossFacts, now: number): Losses {
  const { index, lbClass } = facts
  const lost: Loss[] = []
  // The Services whose addresses do not suit them, but that lose none yet. They may follow when others leave.
  const others: ServiceView[] = []
  let assigned = 0
  for (const service of services) {
    if (!isOurs(service, lbClass) || assignedTo(index, service).length === 0) continue
    assigned++
    if (whyNotKept(service, index) === undefined) continue
    const loss = findLoss(service, facts, now)
    if (loss === undefined) others.push(service)
    else lost.push(loss)
  }
  for (const service of findFollowing(lost, others, index)) {
    if (meetsRequest(service, service.ips, index)) lost.push(lossOf(service, service.ips, 'RequestChanged', index))
  }
  const named = new Set(lost.flatMap(({ service }) => index.constraints.reserved.get(service.request.reservation ?? '') ?? []))
  const ranges = [
    ...Array.from(index.pools?.all() ?? [], ({ name, view }) => `pool ${name} ${view.written}`),
    ...Array.from(named, ({ name, entries }) => `reservation ${name} ${entries.map(({ written }) => written)}`),
  ]
  return { assigned, lost, ranges }
}

/** Returns the loss of one Service, or undefined if it keeps its addresses or has asked for the change. */
export function findLoss(service: ServiceView, facts: LossFacts, now: number): Loss | undefined {
  const { index, lbClass } = facts
  const cause = isOurs(service, lbClass) && index.pools !== undefined ? whyNotKept(service, index) : undefined
  if (cause === undefined) return undefined
  const current = assignedTo(index, service)
  const decided = decide(service, index, now).ips
  const ips = current.filter((ip) => !decided.includes(ip) && !isLeftByNode(ip, facts))
  // A new request that cannot be met does not excuse an edit of the pools. Otherwise a Service with a mistyped annotation would lose its
  // address when the pools are deleted, while all others keep theirs.
  const isWished =
    !meetsRequest(service, current, index) && (decided.length > 0 || whyNotOffered(current, service, index) === undefined)
  return ips.length === 0 || isWished ? undefined : lossOf(service, ips, cause, index)
}

/**
 * Whether the address is a node's own IP without a claim, as K3s' ServiceLB leaves them in each status. Replacing such an address is no
 * loss, unless there is no pool yet: ServiceLB may then still serve it.
 */
function isLeftByNode(ip: Ip, { index, nodes = new Map() }: LossFacts): boolean {
  if (index.claimAt(ip) !== undefined || index.pools?.size === 0) return false
  const [family, first] = [familyOf(ip), ipToInt(ip)]
  return nodes
    .values()
    .some(({ networks = [] }) => networks.some((network) => network.first === first && network.length === BITS[family]))
}

/**
 * Finds the Services that will move as a consequence of the losses. A Service whose reservation no longer lists its address keeps that
 * address while the reservation is full. If a loss frees an address there, the Service moves in, and may in turn make room for others. They
 * all count as losses now, because a release hold that began after the first releases could not undo them.
 */
function findFollowing(lost: readonly Loss[], services: readonly ServiceView[], index: AddressIndex): ReadonlySet<ServiceView> {
  const byReservation = Map.groupBy(services, ({ request }) => index.constraints.reserved.get(request.reservation ?? ''))
  const following = new Set<ServiceView>()
  let freed = lost.flatMap(({ ips }) => ips)
  while (freed.length > 0) {
    const next = [...byReservation].flatMap(([reservation, waiting]) => {
      const room = reservation && freed.find((ip) => reservationHas(reservation, ip) && index.poolAt(ip) !== undefined)
      return waiting.filter((service) => room && !following.has(service) && whyNotOffered([room], service, index) === undefined)
    })
    for (const service of next) following.add(service)
    freed = next.flatMap((service) => service.ips)
  }
  return following
}

function lossOf(service: ServiceView, ips: readonly Ip[], cause: Cause, index: AddressIndex): Loss {
  const because = CAUSES[cause] ?? 'no pool offers the address any more'
  return { service, ips, because, claims: ips.flatMap((ip) => claimOf(service, ip, index)?.uid ?? []) }
}

function claimOf(service: ServiceView, ip: Ip, index: AddressIndex): ClaimView | undefined {
  const claim = index.claimAt(ip)
  return claim && isHeldBy(claim, service) ? claim : undefined
}

/**
 * Returns why the configuration does not let the Service keep its addresses. Causes outside the configuration are ignored: two Services
 * that show one address, or a Service with two addresses of one family, as in the middle of a move.
 */
function whyNotKept(service: ServiceView, index: AddressIndex): Cause | undefined {
  const has = assignedTo(index, service)
  const why = has.length === 0 ? undefined : whyNotKeep(has, service, index, { ignoresHolders: true })?.why
  const isMalformed = why === 'SameFamilyTwice' || why === 'TooManyAddresses' || why === 'UnreadableAddresses'
  return isMalformed ? has.map((ip) => whyNotOffered([ip], service, index)).find(Boolean) : why
}

/** Returns undefined if one pool has all these addresses and permits the Service, and otherwise the reason why not. */
function whyNotOffered(ips: readonly Ip[], service: ServiceView, index: AddressIndex): Cause | undefined {
  const pool = findAssignablePool(index, ips)
  const why = isRefusal(pool) ? pool.why : whyNotFor(pool.view, service, index)
  return why === 'NamespaceUnknown' ? undefined : why
}

/**
 * Whether these addresses meet the Service's request: they fit its families and requested IPs, and lie in the pool and reservation that it
 * names, or did so earlier.
 */
function meetsRequest(service: ServiceView, ips: readonly Ip[], index: AddressIndex): boolean {
  const { request, clusterFamilies, familyPolicy } = service
  const families = ips.map(familyOf)
  const lacksFamily = familyPolicy !== 'PreferDualStack' && clusterFamilies.some((family) => !families.includes(family))
  if (lacksFamily || families.some((family) => !clusterFamilies.includes(family))) return false
  if (request.ips.length > 0 && !isSameSet(request.ips, ips)) return false
  const reservation = index.constraints.reserved.get(request.reservation ?? '')
  return ips.every((ip) => {
    const claim = claimOf(service, ip, index)
    const met = findMetRequest(service, claim)
    // If no pool is known for the address, as when another load balancer has assigned it, it is taken to be from the requested one.
    const pool = met.pool ?? index.poolAt(ip)?.name ?? claim?.pool ?? service.allocatedFromPool ?? request.pool
    const isReserved = met.reservation === request.reservation || (reservation !== undefined && reservationHas(reservation, ip))
    return (request.pool === undefined || request.pool === pool) && isReserved
  })
}

/**
 * Whether the Service was edited so that it requests other addresses than it shows. Without `before`, it is assumed to have been edited.
 */
export function asksToMove(before: ServiceView | undefined, service: ServiceView, index: AddressIndex): boolean {
  return (
    (before === undefined || describeRequest(before) !== describeRequest(service)) && !meetsRequest(service, service.ips, index)
  )
}

function describeRequest({ request, familyPolicy, clusterFamilies }: ServiceView): string {
  return JSON.stringify([request.pool, request.ips.toSorted(), request.reservation, familyPolicy, clusterFamilies])
}
