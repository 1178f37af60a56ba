/**
 * Formats the "address plan", which says how each IP of the pools is used, for `addresses`, `pools`, `explain` and the web page.
 */
import {
  type AddressUse,
  type PlannedAddress,
  type PoolView,
  type ReleaseHold,
  type Reservation,
  type Selector,
  whyNetBoxClosed,
} from '@clarion/core'
import { ipFromInt, ipToInt, parseIp } from '@clarion/inet'
import { timeText } from '../words/times.ts'
import type { Reason } from './explanation.ts'
import { remedyFor } from './remedies.ts'

/** A number of IPs. It is a decimal string if it is too large for a safe integer. */
export type Count = number | string

export const toCount = (n: bigint): Count => (n <= BigInt(Number.MAX_SAFE_INTEGER) ? Number(n) : String(n))

/** Abbreviates the huge counts of IPv6 pools, whose digits help no reader. */
export const shortCount = (count: Count): string => (Number(count) < 1e12 ? String(count) : '>10^12')

/** A range of consecutive IPs with the same use. `-o json` prints it. */
export interface AddressRow {
  readonly first: string
  readonly last: string
  readonly count: Count
  /** The pool, or null for an IP that is in use although no pool has it. */
  readonly pool: string | null
  readonly state: AddressUse
  /** The Services that use the IP, or the one for which it is in cool-down. */
  readonly services: readonly string[]
  readonly reservation: string | null
  /** The namespaces and Services that its reservation is for. */
  readonly for: readonly string[]
  /** The end of the cool-down, or of the reservation. */
  readonly until: string | null
  /** Why the IP is unavailable in NetBox, or who has it there. Other IPs lack this field. */
  readonly closedByNetBox?: string
  /** The MAC of the machine that has answered for the IP, which is passed over until `until`. Other IPs lack this field. */
  readonly declinedTo?: string
}

/** Formats a "stretch" of the address plan: consecutive IPs with the same use. */
export function toAddressRow({ pool, stretch }: PlannedAddress): AddressRow {
  const { family, first, last, size, state, services, reservation, holding } = stretch
  const until = state === 'cool-down' ? holding?.claim?.cooldown?.until : reservation?.expires
  const closedByNetBox = whyNetBoxClosed(reservation, stretch)
  const declinedTo = state === 'cool-down' ? holding?.claim?.cooldown?.declinedTo : undefined
  return {
    first: ipFromInt(first, family),
    last: ipFromInt(last, family),
    count: toCount(size),
    pool: pool?.name ?? null,
    state,
    services,
    reservation: reservation?.name ?? null,
    for: reservation === undefined ? [] : listReservedFor(reservation),
    until: until === undefined ? null : timeText(until),
    ...(closedByNetBox && { closedByNetBox }),
    ...(declinedTo && { declinedTo }),
  }
}

export const rangeText = ({ first, last }: Pick<AddressRow, 'first' | 'last'>): string =>
  first === last ? first : `${first}-${last}`

/** Returns the details that the row's `state` does not show, such as its reservation. */
export function describeRow(row: AddressRow): string {
  const { state, pool, reservation, for: whom, until, closedByNetBox, declinedTo } = row
  const reserved = `reservation ${reservation}${whom.length > 0 ? ` for ${whom.join(', ')}` : ''}`
  return [
    pool === null && 'no pool has it',
    reservation !== null && (closedByNetBox === undefined ? reserved : `unavailable in NetBox: ${closedByNetBox}`),
    state === 'cluster' && 'a node, a router, a pod or a Service probably uses it',
    declinedTo !== undefined && `passed over because another machine (${declinedTo}) has answered for it`,
    until !== null && `until ${until}`,
    skipsAddresses(row) && 'without the IPs that end in .0 or .255',
  ]
    .filter((part) => part !== false)
    .join(', ')
}

/** Whether the row spans addresses that the pool's avoidBuggyIPs leaves out. */
function skipsAddresses({ first, last, count }: AddressRow): boolean {
  const [low, high] = [parseIp(first), parseIp(last)]
  return low !== undefined && high !== undefined && ipToInt(high) - ipToInt(low) >= BigInt(count)
}

const describeSelector = (what: string, { text }: Selector): string => (text === '' ? `all ${what}` : `${what} with ${text}`)

/** Describes the namespaces and selectors in the pool's spec.serviceAllocation. The list is empty if it has none. */
export function describePoolUsers({ allocation }: PoolView): readonly string[] {
  if (allocation === undefined) return []
  const namespaces = [
    ...allocation.namespaces,
    ...allocation.namespaceSelectors.map((selector) => describeSelector('namespaces', selector)),
  ]
  const services = allocation.serviceSelectors.map((selector) => describeSelector('Services', selector)).join(' or ')
  if (services === '') return namespaces
  return namespaces.length === 0 ? [services] : namespaces.map((namespace) => `${namespace} (${services})`)
}

/** Describes the namespaces and Services that a reservation is bound to, or allows. */
export function listReservedFor({ allow, autoBind, autoBindNamespaces }: Reservation): readonly string[] {
  const allowed = allow.flatMap(({ namespaces, namespaceSelector, serviceSelector }) => {
    const limits = [
      namespaceSelector && describeSelector('namespaces', namespaceSelector),
      serviceSelector && describeSelector('Services', serviceSelector),
    ]
    const [first = '', ...more] = [namespaces && [...namespaces].join(', '), ...limits].filter((limit) => limit !== undefined)
    return more.length === 0 ? first : `${first} (${more.join(', ')})`
  })
  return [...new Set([...autoBindNamespaces, ...autoBind, ...allowed])]
}

/** Describes a mass release that the controller holds back, and how the operator can undo or confirm it. */
export function describeHeldRelease(hold: ReleaseHold, namespace: string): Reason {
  const { why: cause, token, parts, lost, assigned, because } = hold
  const scope = parts.length === 1 ? parts.map((part) => part.scope).join() : 'all held Services'
  const remedy = remedyFor({ why: 'MassReleaseHeld', cause, token, scope, because }, namespace)
  return {
    why: 'MassReleaseHeld',
    message: `${lost.size} of ${assigned} Services would lose their addresses, because ${because}`,
    remedy: cause === 'OutsidePools' ? `run \`clarion plan\` to see what they would get. Then ${remedy}` : remedy,
  }
}

/** Reports print this before everything else, because a release hold lasts until the operator acts. */
export const renderHeldRelease = (held: Reason | null): string =>
  held === null ? '' : `${held.why}: ${held.message}\n  Fix: ${held.remedy}\n\n`
