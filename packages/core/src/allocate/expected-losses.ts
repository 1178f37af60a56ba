/**
 * Recognises the losses that the configuration shows to be meant. They wait for the release delay, but need no confirmation, however old
 * their Service is (evaluate-losses.ts).
 */
import { type Family, familyOf, type Ip } from '@clarion/inet'
import type { AddressIndex } from '../addresses/address-index.ts'
import type { Granted, Kept, Refused } from '../addresses/decision.ts'
import { hasLeftSharing, isHeldBy } from '../addresses/sharing.ts'
import { coverage } from '../announce/coverage.ts'
import type { ConfigObjects } from '../config/objects.ts'
import { matches } from '../config/selector.ts'
import type { ClaimView, PoolView, ServiceView } from '../facts.ts'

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
 * Whether the Service was relabelled for another pool: no advertisement of its present pool selects it any more, so a hold would only keep
 * it dark, and its next pool both selects and announces it.
 */
export function followsLabels(service: ServiceView, { lost: [ip], decision }: Move, index: AddressIndex): boolean {
  const { config, pools } = index
  const [from, to] = [ip && index.poolAt(ip), pools?.get(decision.pool ?? '')]
  if (config === undefined || from === undefined || to === undefined) return false
  if (!isLabelledFor(service, from.view, to.view)) return false
  const known = { ...config, bgp: config.bgp ?? { advertisements: [] } }
  const [before, after] = [coverage(service, from.name, known), coverage(service, to.name, known)]
  return before?.by === 'None' && before.others.length > 0 && after?.by !== 'None'
}

/**
 * Whether the pool `to` names a value of the Service's labels, and so does not merely catch a typo. With `exposure: extrenal, team: shop`, a
 * Service is not meant for a pool that selects `exposure notin (external)`, nor for one that selects just its team.
 */
function isLabelledFor({ labels }: ServiceView, from: PoolView, to: PoolView): boolean {
  const unmet = (from.allocation?.serviceSelectors ?? [])
    .flatMap(({ requirements }) => requirements)
    .filter((requirement) => labels.has(requirement.key) && !matches({ requirements: [requirement] }, labels))
  return (to.allocation?.serviceSelectors ?? []).some((selector) => {
    const named = selector.requirements.flatMap(({ key, operator }) => (operator === 'In' ? key : []))
    return matches(selector, labels) && named.length > 0 && unmet.every(({ key }) => named.includes(key))
  })
}

/**
 * Returns the objects from which a prediction must find the losses. Validating advertisements takes time, so they are left out if no pool
 * selects Services by labels: only `followsLabels` reads them.
 */
export function objectsForLosses(objects: ConfigObjects): ConfigObjects {
  const selectsByLabels = objects.pools.some(({ spec }) => spec.serviceAllocation?.serviceSelectors?.length)
  return selectsByLabels ? objects : { pools: objects.pools, l2Advertisements: [], bgp: undefined }
}

/**
 * Whether the Service shares an address, and its owner has changed its sharing key, externalTrafficPolicy or selector. The other sharers may
 * be about to get the same edit, as in the upgrade of their chart. A clash of ports must not wait, because it takes their traffic.
 */
export function awaitsOtherSharers(service: ServiceView, index: AddressIndex): boolean {
  const hasClash = ({ holders }: ClaimView) =>
    holders.some(({ uid, ports }) => uid !== service.uid && ports.some((port) => service.ports.includes(port)))
  return index
    .claimsOf(service.key)
    .some((claim) => hasLeftSharing(claim, service) && isHeldBy(claim, service) && !hasClash(claim))
}
