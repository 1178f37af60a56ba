/**
 * Recognises the losses that the configuration shows to be meant. They wait for the release delay, but need no confirmation, however old
 * their Service is (evaluate-losses.ts).
 */
import { type Family, familyOf, type Ip } from '@clarion/inet'
import type { AddressIndex } from '../addresses/address-index.ts'
import type { Granted, Kept, Refused } from '../addresses/decision.ts'
import { hasLeftSharing, isHeldBy } from '../addresses/sharing.ts'
import type { ClaimView, ServiceView } from '../facts.ts'

/** What would happen to a Service if nothing were held. */
export interface Move {
  /** The pool that has assigned the `lost` addresses, if it is known. */
  readonly from: string | undefined
  readonly lost: readonly Ip[]
  readonly decision: Kept | Granted | Refused
}

/**
 * Returns the families whose range was replaced: the lost addresses have left all pools, and their own pool has a new one for each. The
 * list is empty in any other case, such as a pool that is deleted or has lost a family.
 */
export function findReplacedFamilies({ from, lost, decision }: Move, index: AddressIndex): readonly Family[] {
  const isReplaced = (ip: Ip) => index.poolAt(ip) === undefined && decision.ips.map(familyOf).includes(familyOf(ip))
  return decision.pool === from && lost.every(isReplaced) ? lost.map(familyOf) : []
}

/** Whether the Service only follows a range that its pool declares as changing. */
export function followsRange(move: Move, index: AddressIndex): boolean {
  const replaced = findReplacedFamilies(move, index)
  const { changingFamilies = [] } = index.pools?.get(move.from ?? '')?.view ?? {}
  return replaced.length > 0 && replaced.every((family) => changingFamilies.includes(family))
}

/**
 * Whether the Service shares an address, and its owner has changed its sharing key, externalTrafficPolicy or selector. The other sharers may
 * be about to get the same edit, as in the upgrade of their chart. A clash of ports must not wait, because it takes their traffic.
 */
export function awaitsOtherSharers(service: ServiceView, index: AddressIndex): boolean {
  const hasClash = ({ holders }: ClaimView) =>
    holders.some(({ uid, ports }) => uid !== service.uid && ports.some((port) => service.ports.includes(port)))
  return index.claimsOf(service.key).some((claim) => hasLeftSharing(claim, service) && isHeldBy(claim, service) && !hasClash(claim))
}
