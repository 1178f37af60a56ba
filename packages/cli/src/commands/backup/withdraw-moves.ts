/**
 * Decides which moves of Services to other IPs an interrupted restore withdraws. Moves that have begun must finish, together with
 * the moves that they depend on. For example, a Service that has taken a spare IP for a swap would otherwise be left on that IP.
 */
import type { ClusterFacts } from '@clarion/cluster'
import { type ClaimView, isSameSet, type ServiceKey, withMove } from '@clarion/core'
import type { Ip } from '@clarion/inet'

export interface Interruption {
  /** These Services do not go back to their former addresses. */
  readonly withdrawn: readonly ServiceKey[]
  /** The controller still moves these Services, because their own move has begun, or that of a Service which waits for them. */
  readonly unfinished: readonly ServiceKey[]
}

export interface Withdrawal extends Interruption {
  /** The claims that must lose their moves. */
  readonly orders: readonly ClaimView[]
}

/**
 * Splits the moves into withdrawn and unfinished ones. `ordered` are the claims as the command has planned them, `start` is the
 * cluster before its first write, and the last argument is the cluster now.
 */
export function planWithdrawal(
  ordered: readonly ClaimView[],
  start: ClusterFacts,
  { services, claims }: ClusterFacts,
): Withdrawal {
  const hasBegun = (key: ServiceKey): boolean => {
    const ips = services.get(key)?.ips ?? []
    return !isSameSet(start.services.get(key)?.ips ?? [], ips) || ips.some((ip) => isReleasedBy(key, claims.get(ip)))
  }
  const isWaitingFor = (key: ServiceKey, { address, move }: ClaimView) =>
    services.has(key) && move?.to.get(key)?.some((ip) => ip === address && !services.get(key)?.ips.includes(ip)) === true
  const claimsWithMove = ordered.flatMap(({ address }) => claims.get(address) ?? []).filter(({ move }) => move !== undefined)
  const begun = ordered.filter((claim) => listMovers(claim).some(hasBegun)).map(({ address }) => address)
  const mustFinish = withPrerequisites(begun, claimsWithMove, claims)
  const listWaiting = (ofClaims: readonly ClaimView[]) =>
    [...new Set(ofClaims.flatMap((claim) => listMovers(claim).filter((key) => isWaitingFor(key, claim))))].sort()
  const unfinished = listWaiting(claimsWithMove.filter(({ address }) => mustFinish.has(address)))
  return {
    orders: claimsWithMove.filter(({ address }) => !mustFinish.has(address)).map((claim) => withMove(claim, undefined)),
    withdrawn: listWaiting(ordered).filter((key) => !unfinished.includes(key)),
    unfinished,
  }
}

/** Lists the Services that are to move to the claim's address. */
const listMovers = ({ move }: ClaimView): readonly ServiceKey[] => [...(move?.to.keys() ?? [])]

/**
 * Returns the destinations of the `begun` moves, and of all moves that they depend on. A move to an address can finish only if its
 * movers and the address's present holders reach all their own destinations.
 */
function withPrerequisites(
  begun: readonly Ip[],
  claimsWithMove: readonly ClaimView[],
  claims: ClusterFacts['claims'],
): ReadonlySet<Ip> {
  const destinations = Map.groupBy(
    claimsWithMove.flatMap((claim) => listMovers(claim).map((key) => ({ key, address: claim.address }))),
    ({ key }) => key,
  )
  const addresses = new Set(begun)
  // The loop also visits the addresses that it adds.
  for (const address of addresses) {
    const claim = claims.get(address)
    if (claim?.move === undefined) continue
    const involved = [...listMovers(claim), ...claim.holders.map(({ service }) => service)]
    for (const key of involved) for (const destination of destinations.get(key) ?? []) addresses.add(destination.address)
  }
  return addresses
}

/** Whether the controller has begun to take the claim's address from this Service. */
function isReleasedBy(key: ServiceKey, claim: ClaimView | undefined): boolean {
  return (
    claim?.phase === 'Releasing' ||
    claim?.holders.some(({ service, releasing }) => service === key && releasing !== undefined) === true
  )
}
