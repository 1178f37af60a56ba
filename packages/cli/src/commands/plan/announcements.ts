/**
 * Predicts how each Service is announced before and after a change, and warns of pools that lose either layer 2 or BGP. The change
 * is either a set of manifests, or the migration from MetalLB, whose speakers announce by the same rules as Clarion's.
 */

import type { ClusterFacts } from '@clarion/cluster'
import { type ConfigObjects, type Configuration, NO_BGP, poolOfAll, readConfig, type ServiceKey } from '@clarion/core'
import type { Reason } from '@clarion/diagnosis'
import { BITS, type Cidr, cidrContains, cidrOf, type Ip } from '@clarion/inet'
import { BGP_KINDS } from '@clarion/kinds'
import type { ComparisonOptions } from './comparison-options.ts'
import { type Announced, type ConfigInForce, electorOn, findReportedOwner, listReportedInterfaces } from './elector.ts'

/** A Service's announcement before and after the change. A side is undefined if it lacks the Service or a valid configuration. */
export type AnnouncedPair = readonly [was: Announced | undefined, will: Announced | undefined]

const BGP_REFUSED: Reason = {
  why: 'OnlyBGPAdvertised',
  message: 'only BGP announces it, and Clarion would start without routes, because it refuses the BGP objects',
  remedy: 'fix the faults of the BGP objects before you move',
}

/** A typo in spec.interfaces is too common to assume that the new names exist, when the IP leaves all those that are known to. */
const refuseUnconfirmed = (names: readonly string[]): Reason => ({
  why: 'InterfaceUnconfirmed',
  message: `the IP leaves ${[...new Set(names)].sort().join(', ')}, and no speaker has confirmed that its node has one of the new interfaces`,
  remedy:
    'plan with the permission to port-forward to the speakers, or add the new interface first and remove the old one afterwards',
})

/** Whether the Service's IP lies outside all pools, so that another load balancer may be serving it. */
export const isOutsidePools = (announced: Announced | undefined): boolean => announced?.no?.why === 'IPNotAllowed'

/** Predicts both announcements of each Service. `after` has the predicted addresses, and `before` is undefined with --offline. */
export function compareAnnouncements(
  before: ClusterFacts | undefined,
  after: ClusterFacts,
  options: ComparisonOptions,
): ReadonlyMap<ServiceKey, AnnouncedPair> {
  const isMigration = options.folder === null // The plan was given no manifests.
  // If the BGP objects are invalid today, the speakers use older ones. The plan does not know those, and approximates them.
  const configBefore = before && readInForce(before, options, () => readWithoutPeers(before.config))
  // Running speakers can fall back on today's BGP objects. The new speakers of a migration have nothing to fall back on.
  const configAfter = readInForce(after, options, () => (isMigration ? undefined : configBefore))
  // A migration edits no object. Both sides use the predicted addresses, so that they differ only by the configuration in force.
  const clusterBefore = isMigration ? after : before
  const electBefore = clusterBefore && configBefore && electorOn(clusterBefore, configBefore, options)
  const electAfter = configAfter && electorOn(withForeignEndpoints(before, after, options), configAfter, options)
  const pairs = new Map<ServiceKey, AnnouncedPair>()
  for (const key of after.services.keys()) {
    const was = before?.services.has(key) ? electBefore?.(key, findReportedOwner(before, key)) : undefined
    const keepsAddress = before?.services.get(key)?.ips[0] === after.services.get(key)?.ips[0]
    const will = electAfter?.(key, (keepsAddress && was?.node) || undefined)
    const reported = keepsAddress ? listReportedInterfaces(after, key) : []
    pairs.set(key, [was, will && { ...will, no: findRefusal(was, will, reported, isMigration) }])
  }
  return pairs
}

/** Adds the reasons that only a comparison of both sides shows. `reported` has the interfaces that answer for the same IP today. */
function findRefusal(
  was: Announced | undefined,
  will: Announced,
  reported: readonly string[],
  isMigration: boolean,
): Reason | null {
  // Invalid BGP objects are the cause of this. The elector would blame a missing advertisement or peer.
  if (isMigration && was?.routed && !isAnnounced(will)) return BGP_REFUSED
  const mayGoDark = isAnnounced(will) && !will.routed && !will.isConfirmed && reported.length > 0
  return mayGoDark ? refuseUnconfirmed(reported) : will.no
}

/**
 * Keeps the plan from assuming pods for a Service that has its IP from another load balancer, and no EndpointSlice. That load balancer
 * may serve it in another way, but the speakers would not announce it.
 */
function withForeignEndpoints(before: ClusterFacts | undefined, after: ClusterFacts, options: ComparisonOptions): ClusterFacts {
  if (before === undefined || options.folder === null || options.unread.has('EndpointSlice')) return after
  const config = readConfig(before.config, { nodes: before.nodes })
  if ('faults' in config) return after
  const foreign = [...before.services.values()].filter(
    (service) => service.ips.length > 0 && service.allocatedFromPool === undefined && !poolOfAll(service, config.config.pools),
  )
  return { ...after, endpoints: new Map([...foreign.map(({ key }) => [key, []] as const), ...after.endpoints]) }
}

const isAnnounced = ({ no: refusal }: Announced): boolean => refusal === null

/**
 * Returns the configuration that the speakers would use, or undefined if the pools or L2Advertisements are invalid. If only BGP
 * objects are invalid, speakers keep the BGP part of their last valid configuration, which `getLastValid` supplies.
 */
function readInForce(
  { config: objects, nodes }: ClusterFacts,
  options: ComparisonOptions,
  getLastValid: () => ConfigInForce | undefined,
): ConfigInForce | undefined {
  const result = readConfig(objects, { nodes })
  if ('faults' in result) return undefined
  if (options.isBgpOff) return { config: { ...result.config, bgp: NO_BGP }, knowsPeers: true }
  if (BGP_KINDS.some((kind) => options.unread.has(kind))) return readWithoutPeers(objects)
  const current = { config: result.config, knowsPeers: true }
  if (result.bgpFaults.length === 0) return current
  const lastValid = getLastValid()
  if (lastValid === undefined) return current
  const withOldBgp = readConfig(objects, { nodes, before: lastValid.config })
  return 'config' in withOldBgp ? { config: withOldBgp.config, knowsPeers: lastValid.knowsPeers } : current
}

/**
 * Approximates the configuration when the BGP objects are unreadable or invalid. It keeps only which pools and Services the
 * BGPAdvertisements cover.
 */
function readWithoutPeers(objects: ConfigObjects): ConfigInForce | undefined {
  const neutralFields = { peers: [], communities: [], localPref: 0, aggregationLength: BITS.ipv4, aggregationLengthV6: BITS.ipv6 }
  const advertisements = (objects.bgp?.advertisements ?? []).map(({ name, labels, spec }) => ({
    name,
    labels,
    spec: { ...spec, ...neutralFields },
  }))
  const result = readConfig({ ...objects, bgp: { advertisements, peers: [], bfdProfiles: [], communities: [] } })
  return 'faults' in result ? undefined : { config: result.config, knowsPeers: false }
}

const LOSES_ROUTES =
  'loses BGP routes, and lies outside the /24 and /64 networks of the nodes: its L2Advertisement helps only if routers take these addresses as on the LAN'
const LOSES_LAN =
  'is announced only by BGP afterwards, and lies in a network of the nodes: clients in that network do not ask a router'

/** Warns of pools whose Services are still announced, but probably no longer by the protocol that their clients depend on. */
export function warnOfLostProtocols(
  pairs: ReadonlyMap<ServiceKey, AnnouncedPair>,
  after: ClusterFacts,
  { pools }: Configuration,
): readonly string[] {
  const lans = guessLans(after)
  const isOnLan = (ip: Ip) => lans.some((lan) => cidrContains(lan, ip))
  const warnings = new Set<string>()
  for (const service of after.services.values()) {
    const [was, will] = pairs.get(service.key) ?? []
    if (was === undefined || will === undefined || !isAnnounced(will)) continue
    // The pool exists, because neither protocol announces a Service whose addresses are not in one pool.
    const warn = (what: string) => warnings.add(`IPAddressPool/${poolOfAll(service, pools)?.name} ${what}`)
    const losesRoutes = was.routed && !will.routed
    const losesLayer2Owner = was.node !== null && will.node === null
    if (losesRoutes && !service.ips.every(isOnLan)) warn(LOSES_ROUTES)
    if (losesLayer2Owner && will.routed && service.ips.some(isOnLan)) warn(LOSES_LAN)
  }
  return [...warnings]
}

/** The assumed prefix lengths of a node's LAN, because Node objects list addresses without them. */
const USUAL_LAN_BITS = { ipv4: 24, ipv6: 64 }

function guessLans({ nodes }: ClusterFacts): readonly Cidr[] {
  return [...nodes.values()]
    .flatMap(({ networks = [] }) => networks.filter(({ family, length }) => length === BITS[family]))
    .map(({ family, first }) => cidrOf(family, first, USUAL_LAN_BITS[family]))
}
