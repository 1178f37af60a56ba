/** The announcement of each Service before and after a change, and warnings about pools that lose one of two protocols. */

import type { ClusterFacts } from '@clarion/cluster'
import { type ConfigObjects, type Configuration, NO_BGP, poolOfAll, readConfig, type ServiceKey } from '@clarion/core'
import type { Reason } from '@clarion/diagnosis'
import { BITS, type Cidr, cidrContains, cidrOf } from '@clarion/inet'
import { BGP_KINDS } from '@clarion/kinds'
import type { ComparisonOptions } from './comparison-options.ts'
import { type Announced, electorOn, type InForce } from './elector.ts'

/** Undefined: the Service is new, or the configuration in force is not known. */
export type AnnouncedPair = readonly [was: Announced | undefined, will: Announced | undefined]

const BGP_REFUSED: Reason = {
  why: 'OnlyBGPAdvertised',
  message: 'only BGP announces it, and Clarion would start without routes, because it refuses the BGP objects',
  remedy: 'fix the faults of the BGP objects before you move',
}

/**
 * MetalLB announces by the same rules as Clarion. While BGP objects have faults, running speakers of both keep their last valid ones, but
 * the speakers that replace MetalLB's have none.
 */
export function compareAnnouncements(
  before: ClusterFacts | undefined,
  after: ClusterFacts,
  options: ComparisonOptions,
): ReadonlyMap<ServiceKey, AnnouncedPair> {
  const isMove = options.folder === null
  const now = before && readInForce(before, options, () => readWithoutPeers(before.config))
  const then = readInForce(after, options, () => (isMove ? undefined : now))
  const was = before && now && electorOn(isMove ? after : before, now, options)
  const will = then && electorOn(after, then, options)
  return new Map(
    [...after.services.keys()].map((key): [ServiceKey, AnnouncedPair] => {
      const [from, to] = [before?.services.has(key) ? was?.(key) : undefined, will?.(key)]
      return [key, [from, isMove && from?.routed && to?.no ? { ...to, no: BGP_REFUSED } : to]]
    }),
  )
}

/** `lastValid` gives the BGP part where that of the facts has faults. */
function readInForce(facts: ClusterFacts, options: ComparisonOptions, lastValid: () => InForce | undefined): InForce | undefined {
  const read = readConfig(facts.config, { nodes: facts.nodes })
  if ('faults' in read) return undefined
  if (options.isBgpOff) return { config: { ...read.config, bgp: NO_BGP }, knowsPeers: true }
  if (BGP_KINDS.some((kind) => options.unread.has(kind))) return readWithoutPeers(facts.config)
  const last = read.bgpFaults.length === 0 ? undefined : lastValid()
  const mixed = last && readConfig(facts.config, { nodes: facts.nodes, before: last.config })
  return mixed && 'config' in mixed ? { ...last, config: mixed.config } : { config: read.config, knowsPeers: true }
}

/** Keeps only which pools and Services the BGPAdvertisements cover. */
function readWithoutPeers(objects: ConfigObjects): InForce | undefined {
  const plain = { peers: [], communities: [], localPref: 0, aggregationLength: BITS.ipv4, aggregationLengthV6: BITS.ipv6 }
  const advertisements = (objects.bgp?.advertisements ?? []).map(({ name, labels, spec }) => ({
    name,
    labels,
    spec: { ...spec, ...plain },
  }))
  const read = readConfig({ ...objects, bgp: { advertisements, peers: [], bfdProfiles: [], communities: [] } })
  return 'faults' in read ? undefined : { config: read.config, knowsPeers: false }
}

const LOSES_ROUTES =
  'loses BGP routes, and lies outside the /24 and /64 networks of the nodes: its L2Advertisement helps only if routers take these addresses as on the LAN'
const LOSES_LAN =
  'is announced only by BGP afterwards, and lies in a network of the nodes: clients in that network do not ask a router'

/** These Services are still announced, but probably not by the protocol that their clients depend on. */
export function warnOfLostProtocols(
  pairs: ReadonlyMap<ServiceKey, AnnouncedPair>,
  after: ClusterFacts,
  { pools }: Configuration,
): readonly string[] {
  const lans = guessLans(after)
  const warnings = new Set<string>()
  for (const view of after.services.values()) {
    const [was, will] = pairs.get(view.key) ?? []
    if (was === undefined || will?.no !== null) continue
    const has = (onLan: boolean) => view.ips.some((ip) => lans.some((lan) => cidrContains(lan, ip)) === onLan)
    const warn = (what: string) => warnings.add(`IPAddressPool/${poolOfAll(view, pools)?.name} ${what}`)
    if (was.routed && !will.routed && has(false)) warn(LOSES_ROUTES)
    if (was.node !== null && will.node === null && will.routed && has(true)) warn(LOSES_LAN)
  }
  return [...warnings]
}

/** Node objects have addresses without lengths. */
const USUAL_LAN_BITS = { ipv4: 24, ipv6: 64 }

function guessLans({ nodes }: ClusterFacts): readonly Cidr[] {
  return [...nodes.values()]
    .flatMap(({ networks = [] }) => networks.filter(({ family, length }) => length === BITS[family]))
    .map(({ family, first }) => cidrOf(family, first, USUAL_LAN_BITS[family]))
}
