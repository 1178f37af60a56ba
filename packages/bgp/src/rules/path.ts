/** Computes the path attributes with which one peer gets a route. */
import type { Family } from '@clarion/inet'
import type { Path } from '../wire/update.ts'
import type { Agreement } from './negotiate.ts'

export interface RouteAttributes {
  /** `65000:1` or `large:65000:1:2`, in any order. */
  readonly communities: readonly string[]
  /** The LOCAL_PREF, which only internal peers get. 0 means the default of 100. */
  readonly localPref: number
  readonly med: number
  /** External peers see the own AS this many more times in the path. */
  readonly prepend: number
  /** The link bandwidth in Mbit/s, by which routers weigh equal paths. */
  readonly bandwidthMbps: number | undefined
  /** Routers shall use the route only if no other node has it. */
  readonly lowered: boolean
}

const DEFAULT_LOCAL_PREF = 100
const GRACEFUL_SHUTDOWN = '65535:0' // RFC 8326
/**
 * Many routers ignore GRACEFUL_SHUTDOWN, so a lowered route also loses at each step of RFC 4271 §9.1.2 that a node can influence:
 * the local preference, the length of the path, and the MED. Each amount exceeds the most that an advertisement may set (core,
 * bgp-advertisements.ts).
 */
const LOWERED = { localPref: 0, prepend: 11, med: 4_000_000_001 }
/** The MED is capped below 0xffffffff, which some routers take for unreachable. */
const HIGHEST_MED = 0xffff_fffe
const BYTES_PER_MEGABIT = 125_000

export function pathOf(route: RouteAttributes, family: Family, nextHops: Path['nextHops'], agreement: Agreement): Path {
  const { ownAs, isInternal, fourOctetAs } = agreement
  const { lowered, bandwidthMbps } = route
  const localPref = lowered ? LOWERED.localPref : route.localPref || DEFAULT_LOCAL_PREF
  const prepend = route.prepend + (lowered ? LOWERED.prepend : 0)
  return {
    family,
    nextHops,
    asPath: isInternal ? [] : Array.from({ length: 1 + prepend }, () => ownAs),
    fourOctetAs,
    med: Math.min(HIGHEST_MED, route.med + (lowered ? LOWERED.med : 0)),
    localPref: isInternal ? localPref : undefined,
    communities: sortCommunities(lowered ? [...route.communities, GRACEFUL_SHUTDOWN] : route.communities),
    bandwidth: bandwidthMbps === undefined ? undefined : { as: ownAs, bytesPerSecond: bandwidthMbps * BYTES_PER_MEGABIT },
  }
}

const sortCommunities = (texts: readonly string[]): Path['communities'] =>
  [...new Set(texts)].map((text) => text.replace('large:', '').split(':').map(Number)).sort(byNumbers)

const byNumbers = (a: readonly number[], b: readonly number[]): number =>
  a.reduce((order, number, i) => order || number - (b[i] ?? 0), a.length - b.length)
