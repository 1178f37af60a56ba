/** Predicts how a Service is announced, in layer 2 and by BGP, by applying the speakers' rules to a cluster's facts. */

import type { ClusterFacts } from '@clarion/cluster'
import {
  type Announcement,
  announce,
  answers,
  believedHealth,
  bgpWords,
  type Configuration,
  coverage,
  DEFAULT_MOVE_POLICY,
  expectedOwner,
  type HealthByNode,
  type MovePolicy,
  poolOfAll,
  routeService,
  type ServiceKey,
  unanswered,
} from '@clarion/core'
import { type Reason, rank } from '@clarion/diagnosis'
import { withAssumedEndpoints } from './overlay.ts'

export interface Announced {
  /** The node that answers on the LAN, or null if there is none or it is unknown. */
  readonly node: string | null
  /** The L2Advertisements that cover the Service. */
  readonly advertisements: Announcement['advertisements']
  /** Whether some node would send a BGP route for the Service. The state of the sessions is not considered. */
  readonly routed: boolean
  /**
   * Why neither protocol announces the Service. It is null if a node is eligible, even without a speaker, or is assumed to be.
   */
  readonly no: Reason | null
}

export interface ElectorOptions {
  readonly lbClass: string | undefined
  readonly ignoreExcludeLB: boolean
  /** When the speakers move an address from a node that serves it. */
  readonly movePolicy?: MovePolicy
}

/** The configuration that the speakers use. Unless `knowsPeers`, each BGPAdvertisement is assumed to reach a peer. */
export interface ConfigInForce {
  readonly config: Configuration
  readonly knowsPeers: boolean
}

/** `owner` is the node that has the Service's address so far, if any. As a rule, it keeps it. */
export type Elector = (key: ServiceKey, owner?: string | undefined) => Announced

/** Returns the node that reports that it answers for the Service. */
export const findReportedOwner = ({ announced }: ClusterFacts, key: ServiceKey): string | undefined =>
  announced.get(key)?.find(answers)?.node

type Facts = Parameters<typeof announce>[0]

/** Returns a function that predicts the announcement of any Service in this cluster, under this configuration. */
export function electorOn(cluster: ClusterFacts, { config, knowsPeers }: ConfigInForce, options: ElectorOptions): Elector {
  const facts = { ...options, services: cluster.services, nodes: cluster.nodes, endpoints: withAssumedEndpoints(cluster), config }
  const speakerNodes = new Set([...cluster.speakers.values()].map(({ node }) => node))
  // The nodes whose speakers report a failed health check. They may rank last in the election.
  const health = believedHealth(cluster)
  return (key, owner) => {
    const present = owner === undefined ? undefined : { owner, policy: options.movePolicy ?? DEFAULT_MOVE_POLICY }
    const announcement = announce(facts, key, rank)
    const { node, no: lanRefusal } = electOnLan(facts, announcement, speakerNodes, health, present)
    const onLan = { node, advertisements: 'why' in announcement ? [] : announcement.advertisements }
    if (!hasBgpAdvertisement(facts, key)) return { ...onLan, routed: false, no: lanRefusal }
    const why = knowsPeers ? whyNotRouted(facts, key) : undefined
    if (why === undefined) return { ...onLan, routed: true, no: null }
    // If the Service has no L2Advertisement, it is meant for BGP, so BGP's reason is reported.
    if (lanRefusal?.why === 'NoMatchingAdvertisement') return { ...onLan, routed: false, no: { why, ...bgpWords(why) } }
    return { ...onLan, routed: false, no: lanRefusal }
  }
}

/**
 * Predicts the owner in layer 2. If no Nodes are known, it checks only the advertisements. If no speakers are known, it assumes
 * one on each candidate.
 */
function electOnLan(
  facts: Facts,
  announcement: ReturnType<typeof announce>,
  speakerNodes: ReadonlySet<string>,
  health: HealthByNode,
  present: Parameters<typeof expectedOwner>[3],
): Pick<Announced, 'node' | 'no'> {
  const refusal = unanswered(announcement, speakerNodes) ?? null
  if ('why' in announcement) return { node: null, no: refusal }
  if (facts.nodes.size === 0) return { node: null, no: null }
  // The plan names every case of "no node is eligible" NoCandidate. The message and the fix keep the specific cause.
  if (announcement.candidates.length === 0) return { node: null, no: refusal && { ...refusal, why: 'NoCandidate' } }
  const alive = speakerNodes.size === 0 ? new Set(announcement.candidates) : speakerNodes
  return { node: expectedOwner(announcement, alive, health, present) ?? null, no: null }
}

function hasBgpAdvertisement({ services, config }: Facts, key: ServiceKey): boolean {
  const service = services.get(key)
  if (service === undefined || !config.bgp?.advertisements.length) return false
  // Advertisements apply only if one pool has all the Service's IPs.
  const pool = poolOfAll(service, config.pools)
  // The L2Advertisements are left out, because `coverage` would stop at a matching one without looking at BGP.
  return pool !== undefined && coverage(service, pool.name, { l2Advertisements: [], bgp: config.bgp })?.by === 'OnlyBGP'
}

/** Nodes can have different reasons to send no route. The listed ones win, because their nodes come closest to sending one. */
const PREFERRED_REASONS = ['ConflictingAdvertisements', 'NoPeer', 'NoLocalEndpoints']

/** Returns undefined if some node would send a route, or if there are peers but no Nodes are known. */
function whyNotRouted(facts: Facts, key: ServiceKey): string | undefined {
  if (facts.config.bgp?.peers.length === 0) return 'NoPeer'
  const reasons: string[] = []
  for (const node of facts.nodes.values()) {
    const routed = routeService(facts, key, node)
    if (!('why' in routed)) return undefined
    reasons.push(routed.why)
  }
  return PREFERRED_REASONS.find((why) => reasons.includes(why)) ?? reasons[0]
}
