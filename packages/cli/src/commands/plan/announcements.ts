/** Computes how each Service is announced before and after a change, and warns of pools that lose either layer 2 or BGP. */

import type { ClusterFacts } from '@clarion/cluster'
import { type ConfigObjects, type Configuration, NO_BGP, poolOfAll, readConfig, type ServiceKey } from '@clarion/core'
import type { Reason } from '@clarion/diagnosis'
import { BITS, type Cidr, cidrContains, cidrOf, type Ip } from '@clarion/inet'
import { BGP_KINDS } from '@clarion/kinds'
import type { ComparisonOptions } from './comparison-options.ts'
import { type Announced, type ConfigInForce, electorOn } from './elector.ts'

/** A Service's announcement before and after the change. A side is undefined if it lacks the Service or a valid configuration. */
export type AnnouncedPair = readonly [was: Announced | undefined, will: Announced | undefined]

const BGP_REFUSED: Reason = {
  why: 'OnlyBGPAdvertised',
  message: 'only BGP announces it, and Clarion would start without routes, because it refuses the BGP objects',
  remedy: 'fix the faults of the BGP objects before you move',
}

/**
 * Computes both announcements of each Service. This also works for a migration, because MetalLB announces by the same rules. If
 * the BGP objects are invalid, running speakers keep their last valid ones, but the new speakers of a migration have none.
 */
export function compareAnnouncements(
  before: ClusterFacts | undefined,
  after: ClusterFacts,
  options: ComparisonOptions,
): ReadonlyMap<ServiceKey, AnnouncedPair> {
  const isMigration = options.folder === null
  const configBefore = before && readInForce(before, options, () => readWithoutPeers(before.config))
  const configAfter = readInForce(after, options, () => (isMigration ? undefined : configBefore))
  const electBefore = before && configBefore && electorOn(isMigration ? after : before, configBefore, options)
  const electAfter = configAfter && electorOn(after, configAfter, options)
  const pairs = new Map<ServiceKey, AnnouncedPair>()
  for (const key of after.services.keys()) {
    const was = before?.services.has(key) ? electBefore?.(key) : undefined
    const will = electAfter?.(key)
    const migrationEndsRoutes = isMigration && was?.routed && will?.no
    pairs.set(key, [was, migrationEndsRoutes ? { ...will, no: BGP_REFUSED } : will])
  }
  return pairs
}

/** Returns the configuration that the speakers would use. If the BGP objects are invalid, the BGP part comes from `lastValid`. */
function readInForce(
  facts: ClusterFacts,
  options: ComparisonOptions,
  lastValid: () => ConfigInForce | undefined,
): ConfigInForce | undefined {
  const result = readConfig(facts.config, { nodes: facts.nodes })
  if ('faults' in result) return undefined
  if (options.isBgpOff) return { config: { ...result.config, bgp: NO_BGP }, knowsPeers: true }
  if (BGP_KINDS.some((kind) => options.unread.has(kind))) return readWithoutPeers(facts.config)
  const fallback = result.bgpFaults.length === 0 ? undefined : lastValid()
  const withOldBgp = fallback && readConfig(facts.config, { nodes: facts.nodes, before: fallback.config })
  return withOldBgp && 'config' in withOldBgp
    ? { ...fallback, config: withOldBgp.config }
    : { config: result.config, knowsPeers: true }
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
    if (was === undefined || will?.no !== null) continue
    const warn = (what: string) => warnings.add(`IPAddressPool/${poolOfAll(service, pools)?.name} ${what}`)
    const losesRoutes = was.routed && !will.routed
    const keepsOnlyBgp = was.node !== null && will.node === null && will.routed
    if (losesRoutes && !service.ips.every(isOnLan)) warn(LOSES_ROUTES)
    if (keepsOnlyBgp && service.ips.some(isOnLan)) warn(LOSES_LAN)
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
