/** The words for the address plan, which `addresses`, `pools`, `explain` and the page share. */
import {
  type AddressUse,
  type PlannedAddress,
  type PoolView,
  type ReleaseHold,
  type Reservation,
  type Selector,
  whyNetBoxClosed,
} from '@clarion/core'
import { ipFromInt } from '@clarion/inet'
import { timeText } from '../words/times.ts'
import type { Reason } from './explanation.ts'
import { remedyFor } from './remedies.ts'

/** A number; above 2^53 its digits. */
export type Count = number | string

export const toCount = (n: bigint): Count => (n <= BigInt(Number.MAX_SAFE_INTEGER) ? Number(n) : String(n))

/** The digits of an IPv6 pool are of no use. */
export const shortCount = (count: Count): string => (Number(count) < 1e12 ? String(count) : '>10^12')

/** A stretch of the address plan. `-o json` prints it. */
export interface AddressRow {
  readonly first: string
  readonly last: string
  readonly count: Count
  /** Null: the address is in use, and no pool has it. */
  readonly pool: string | null
  readonly state: AddressUse
  /** The Services that use it, or the one for which it is in cool-down. */
  readonly services: readonly string[]
  readonly reservation: string | null
  /** The namespaces and Services that its reservation is for. */
  readonly for: readonly string[]
  /** The end of the cool-down, or of the reservation. */
  readonly until: string | null
  /** Only an address that NetBox closes has it: why, or for whom. */
  readonly closedByNetBox?: string
}

export function toAddressRow({ pool, stretch }: PlannedAddress): AddressRow {
  const { family, first, last, size, state, services, reservation, holding } = stretch
  const until = state === 'cool-down' ? holding?.claim?.cooldown?.until : reservation?.expires
  const closedByNetBox = whyNetBoxClosed(reservation, stretch)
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
  }
}

export const rangeText = ({ first, last }: Pick<AddressRow, 'first' | 'last'>): string =>
  first === last ? first : `${first}-${last}`

/** It says what the state alone does not. */
export function describeRow({ state, pool, reservation, for: whom, until, closedByNetBox }: AddressRow): string {
  const reserved = `reservation ${reservation}${whom.length > 0 ? ` for ${whom.join(', ')}` : ''}`
  return [
    pool === null && 'no pool has it',
    reservation !== null && (closedByNetBox === undefined ? reserved : `unavailable in NetBox: ${closedByNetBox}`),
    state === 'cluster' && 'a node, a pod or a Service uses it otherwise',
    until !== null && `until ${until}`,
  ]
    .filter((part) => part !== false)
    .join(', ')
}

const labelled = (what: string, { text }: Selector): string => (text === '' ? `all ${what}` : `${what} with ${text}`)

/** Returns no entry for a pool that all Services may use. */
export function listTeams({ allocation }: PoolView): readonly string[] {
  if (allocation === undefined) return []
  const namespaces = [
    ...allocation.namespaces,
    ...allocation.namespaceSelectors.map((selector) => labelled('namespaces', selector)),
  ]
  const services = allocation.serviceSelectors.map((selector) => labelled('Services', selector)).join(' or ')
  if (services === '') return namespaces
  return namespaces.length === 0 ? [services] : namespaces.map((namespace) => `${namespace} (${services})`)
}

export function listReservedFor({ allow, autoBind, autoBindNamespaces }: Reservation): readonly string[] {
  const allowed = allow.flatMap(({ namespaces, namespaceSelector, serviceSelector }) => {
    const limits = [
      namespaceSelector && labelled('namespaces', namespaceSelector),
      serviceSelector && labelled('Services', serviceSelector),
    ]
    const [first = '', ...more] = [namespaces && [...namespaces].join(', '), ...limits].filter((limit) => limit !== undefined)
    return more.length === 0 ? first : `${first} (${more.join(', ')})`
  })
  return [...new Set([...autoBindNamespaces, ...autoBind, ...allowed])]
}

/** A held release comes first in every answer: the operator must decide it. */
export function describeHeldRelease({ token, lost, assigned, because }: ReleaseHold, namespace: string): Reason {
  const remedy = remedyFor({ why: 'MassReleaseHeld', count: lost.size, token, because }, namespace)
  return {
    why: 'MassReleaseHeld',
    message: `${lost.size} of ${assigned} Services would lose their addresses, because ${because}`,
    remedy: `run \`clarion plan\` to see what they would get. Then ${remedy}`,
  }
}

export const renderHeldRelease = (held: Reason | null): string =>
  held === null ? '' : `${held.why}: ${held.message}\n  Fix: ${held.remedy}\n\n`
