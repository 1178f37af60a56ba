/**
 * Decides which addresses NetBox opens for a cluster. A *grant* is an active prefix or IP range with the
 * cluster's tag. A grant 192.0.2.0/24 with a printer and a DHCP range gives these areas:
 *
 *     192.0.2.0                  closed   not usable in its prefix
 *     192.0.2.1-192.0.2.8        open
 *     192.0.2.9                  closed   recorded for printer
 *     192.0.2.10-192.0.2.99      open
 *     192.0.2.100-192.0.2.199    closed   in the IP range DHCP
 */
import { joinSpans, overlaySpans, type Span, spansMeet, spansWithin, subtractSpans } from '@clarion/core'
import { BITS } from '@clarion/inet'
import { type Block, contains, type IpRecord, type NetBoxFacts } from './read-netbox.ts'

/** A range that the cluster must not use. */
export interface Closure extends Span {
  /** The reason, worded to follow "closed by NetBox: " in a message. */
  readonly why: string
}

/** A range that the cluster may use, and the prefix or IP range that allows it. */
export interface Opening extends Span {
  readonly grant: Block
}

export type Area = Closure | Opening

const EVERYTHING: readonly Span[] = (['ipv4', 'ipv6'] as const).map((family) => ({
  family,
  first: 0n,
  last: 2n ** BigInt(BITS[family]) - 1n,
}))

export const closure = ({ family, first, last }: Span, why: string): Closure => ({ family, first, last, why })

function joinByVrf(grants: readonly Block[]): ReadonlyMap<number | null, readonly Span[]> {
  const byVrf = Map.groupBy(grants, ({ vrf }) => vrf)
  return new Map(Array.from(byVrf, ([vrf, vrfGrants]) => [vrf, joinSpans(vrfGrants)]))
}

/** Keeps the records that lie in a grant of their own VRF. The same IP in another VRF belongs to another network. */
export function recordsInGrants({ grants }: NetBoxFacts, records: readonly IpRecord[]): readonly IpRecord[] {
  const byVrf = joinByVrf(grants)
  return records.filter((record) => spansWithin(byVrf.get(record.vrf) ?? [], record).length > 0)
}

/** Divides the whole address space into sorted open and closed areas. `foreign` are the records that close their IPs. */
export function mapAreas(netbox: NetBoxFacts, foreign: readonly IpRecord[]): readonly Area[] {
  const { tag, grants, others } = netbox
  const byVrf = joinByVrf(grants)
  const inTwoVrfs = findOverlaps([...byVrf.values()])
  const foreignInGrants = recordsInGrants(netbox, foreign)
  const blocks = [...others, ...grants.filter(({ kind }) => kind === 'prefix')]
  const cutsOf = (grant: Block) => blocks.filter((block) => isCutOutOf(grant, block))
  const openingsOf = (kind: Block['kind']) =>
    grants.flatMap((grant) => (grant.kind === kind ? subtractSpans([{ ...usablePartOf(grant), grant }], cutsOf(grant)) : []))
  const cuts = others.filter((block) => grants.some((grant) => isCutOutOf(grant, block)))
  // Where these layers overlap, the earlier one wins.
  return overlaySpans<Area>(
    foreignInGrants.map((record) => closure(record, `recorded for ${record.name}`)),
    inTwoVrfs.map((span) => closure(span, 'tagged in two VRFs')),
    openingsOf('IP range'),
    openingsOf('prefix'),
    cuts.map((cut) => closure(cut, `in the ${cut.kind} ${cut.name}`)),
    grants.map((grant) => closure(grant, 'not usable in its prefix')),
    EVERYTHING.map((span) => closure(span, `in no active prefix or IP range with the tag ${tag}`)),
  )
}

/** Returns the ranges that are in more than one of the lists. */
function findOverlaps(lists: readonly (readonly Span[])[]): readonly Span[] {
  return lists.flatMap((spans, index) => {
    const earlierSpans = lists.slice(0, index).flat()
    return earlierSpans.flatMap((earlier) => spansWithin(spans, earlier))
  })
}

/**
 * Whether `other` takes its IPs out of the grant. An overlapping IP range or a child prefix does, but not a prefix around the
 * grant.
 */
function isCutOutOf(grant: Block, other: Block): boolean {
  if (other.vrf !== grant.vrf || spansMeet(grant, other) === undefined) return false
  return other.kind === 'IP range' || !contains(other, grant)
}

/** NetBox leaves out the first address of a prefix, and the last one of IPv4, unless the prefix is a pool or a point-to-point link. */
export function usablePartOf({ family, first, last, isPool }: Block): Span {
  if (isPool || last - first < 2n) return { family, first, last }
  return { family, first: first + 1n, last: family === 'ipv4' ? last - 1n : last }
}
