/** How a Service is announced, on the LAN and by BGP, by the speakers' rules on these facts. */

import type { ClusterFacts } from '@clarion/cluster'
import {
  type Announcement,
  announce,
  believedHealth,
  bgpWords,
  type Configuration,
  coverage,
  expectedOwner,
  type HealthByNode,
  poolOfAll,
  routeService,
  type ServiceKey,
  unanswered,
} from '@clarion/core'
import { type Reason, rank } from '@clarion/diagnosis'
import { asIfServed } from './overlay.ts'

export interface Announced {
  /** The node that answers on the LAN; null: none, or unknown. */
  readonly node: string | null
  /** The L2Advertisements that cover it. */
  readonly advertisements: Announcement['advertisements']
  /** A node has a route for a peer. Whether the session is up is not known. */
  readonly routed: boolean
  /** Why neither protocol announces it; null if a node may, whether its speaker runs or not. */
  readonly no: Reason | null
}

export interface ElectorOptions {
  readonly lbClass: string | undefined
  readonly ignoreExcludeLB: boolean
}

/** A configuration in force. If its peers are not known, each BGPAdvertisement counts as reaching one. */
export interface InForce {
  readonly config: Configuration
  readonly knowsPeers: boolean
}

export type Elector = (key: ServiceKey) => Announced

type Facts = Parameters<typeof announce>[0]

export function electorOn(cluster: ClusterFacts, { config, knowsPeers }: InForce, options: ElectorOptions): Elector {
  const facts = { ...options, services: cluster.services, nodes: cluster.nodes, endpoints: asIfServed(cluster), config }
  const alive = new Set([...cluster.speakers.values()].map(({ node }) => node))
  const health = believedHealth(cluster)
  return (key) => {
    const decided = announce(facts, key, rank)
    const { node, no: refusal } = electOnLan(facts, decided, alive, health)
    const onLan = { node, advertisements: 'why' in decided ? [] : decided.advertisements }
    if (!hasBgpAdvertisement(facts, key)) return { ...onLan, routed: false, no: refusal }
    const why = knowsPeers ? whyNotRouted(facts, key) : undefined
    if (why === undefined) return { ...onLan, routed: true, no: null }
    return { ...onLan, routed: false, no: refusal?.why === 'NoMatchingAdvertisement' ? { why, ...bgpWords(why) } : refusal }
  }
}

/** Without nodes only the advertisements can be checked. */
function electOnLan(
  facts: Facts,
  decided: ReturnType<typeof announce>,
  alive: ReadonlySet<string>,
  health: HealthByNode,
): Pick<Announced, 'node' | 'no'> {
  const refusal = unanswered(decided, alive) ?? null
  if ('why' in decided) return { node: null, no: refusal }
  if (facts.nodes.size === 0) return { node: null, no: null }
  if (decided.candidates.length === 0) return { node: null, no: refusal && { ...refusal, why: 'NoCandidate' } }
  return { node: expectedOwner(decided, alive.size === 0 ? new Set(decided.candidates) : alive, health) ?? null, no: null }
}

function hasBgpAdvertisement({ services, config }: Facts, key: ServiceKey): boolean {
  const view = services.get(key)
  if (view === undefined || !config.bgp?.advertisements.length) return false
  const pool = poolOfAll(view, config.pools)
  return pool !== undefined && coverage(view, pool.name, { l2Advertisements: [], bgp: config.bgp })?.by === 'OnlyBGP'
}

/** These reasons belong to the nodes that come closest to sending a route. */
const TELLING_REASONS = ['ConflictingAdvertisements', 'NoPeer', 'NoLocalEndpoints']

function whyNotRouted(facts: Facts, key: ServiceKey): string | undefined {
  if (facts.config.bgp?.peers.length === 0) return 'NoPeer'
  const reasons: string[] = []
  for (const node of facts.nodes.values()) {
    const routed = routeService(facts, key, node)
    if (!('why' in routed)) return undefined
    reasons.push(routed.why)
  }
  return TELLING_REASONS.find((why) => reasons.includes(why)) ?? reasons[0]
}
