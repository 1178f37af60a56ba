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
  type Interfaces,
  type MovePolicy,
  poolOfAll,
  routeService,
  type ServiceKey,
  unanswered,
  unansweredByNodes,
} from '@clarion/core'
import { type Reason, rank } from '@clarion/diagnosis'
import { findReach, type NodeLinks, type Reach } from './interfaces.ts'
import { withAssumedEndpoints } from './overlay.ts'

export interface Announced {
  /** The node that answers on the LAN, or null if there is none or it is unknown. */
  readonly node: string | null
  /** The L2Advertisements that cover the Service. */
  readonly advertisements: Announcement['advertisements']
  /** The interfaces on which some candidate could answer. */
  readonly interfaces: Interfaces
  readonly subnets: Reach['subnets']
  /** False if it is only assumed that a candidate has one of `interfaces`. */
  readonly isConfirmed: boolean
  /** Whether some node would send a BGP route for the Service. The state of the sessions is not considered. */
  readonly routed: boolean
  /** Why neither protocol announces the Service. It is null if a node can announce it, or is assumed to. */
  readonly no: Reason | null
}

export interface ElectorOptions {
  readonly lbClass: string | undefined
  readonly ignoreExcludeLB: boolean
  /** When the speakers move an address from a node that serves it. */
  readonly movePolicy?: MovePolicy
  /** The links of the nodes whose speakers were asked. */
  readonly links?: NodeLinks | undefined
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

/** Returns the interfaces on which nodes report that they answer for the Service. */
export const listReportedInterfaces = ({ announced }: ClusterFacts, key: ServiceKey): readonly string[] =>
  (announced.get(key) ?? []).flatMap(({ interfaces = [] }) => interfaces)

type Facts = Parameters<typeof announce>[0]

/** Returns a function that predicts the announcement of any Service in this cluster, under this configuration. */
export function electorOn(cluster: ClusterFacts, { config, knowsPeers }: ConfigInForce, options: ElectorOptions): Elector {
  const facts = { ...options, services: cluster.services, nodes: cluster.nodes, endpoints: withAssumedEndpoints(cluster), config }
  const speakers: Speakers = {
    nodes: new Set([...cluster.speakers.values()].map(({ node }) => node)),
    health: believedHealth(cluster),
    interfacesInUse: new Set([...cluster.announced.keys()].flatMap((key) => listReportedInterfaces(cluster, key))),
  }
  return (key, owner) => {
    const present = owner === undefined ? undefined : { owner, policy: options.movePolicy ?? DEFAULT_MOVE_POLICY }
    const announcement = announce(facts, key, rank)
    const { no: lanRefusal, ...elected } = electOnLan(facts, announcement, speakers, present)
    const onLan = { ...elected, advertisements: 'why' in announcement ? [] : announcement.advertisements }
    if (!hasBgpAdvertisement(facts, key)) return { ...onLan, routed: false, no: lanRefusal }
    const why = knowsPeers ? whyNotRouted(facts, key) : undefined
    if (why === undefined) return { ...onLan, routed: true, no: null }
    // If the Service has no L2Advertisement, it is meant for BGP, so BGP's reason is reported.
    if (lanRefusal?.why === 'NoMatchingAdvertisement') return { ...onLan, routed: false, no: { why, ...bgpWords(why) } }
    return { ...onLan, routed: false, no: lanRefusal }
  }
}

/** What the cluster shows of the speakers. */
interface Speakers {
  readonly nodes: ReadonlySet<string>
  /** The nodes whose speakers report a failed health check. They may rank last in the election. */
  readonly health: HealthByNode
  /** The interfaces on which they answer for some Service. */
  readonly interfacesInUse: ReadonlySet<string>
}

const NOWHERE = { node: null, interfaces: [], subnets: new Map(), isConfirmed: true } as const

/**
 * Predicts the owner in layer 2. If no Nodes are known, it checks only the advertisements. If no speakers are known, it assumes
 * one on each candidate.
 */
function electOnLan(
  facts: Facts & Pick<ElectorOptions, 'links'>,
  announcement: ReturnType<typeof announce>,
  speakers: Speakers,
  present: Parameters<typeof expectedOwner>[3],
): Omit<Announced, 'advertisements' | 'routed'> {
  if ('why' in announcement) return { ...NOWHERE, no: unanswered(announcement, speakers.nodes) ?? null }
  if (facts.nodes.size === 0) return { ...NOWHERE, no: null }
  const alive = speakers.nodes.size === 0 ? new Set(announcement.candidates) : speakers.nodes
  const refusal = unanswered(announcement, alive)
  if (refusal !== undefined) return { ...NOWHERE, no: rewordRefusal(refusal, announcement, facts) }
  const candidates = announcement.candidates.flatMap((name) => (alive.has(name) && facts.nodes.get(name)) || [])
  const { nodes, faults, ...reach } = findReach(announcement, candidates, facts.links, speakers.interfacesInUse)
  if (nodes.size === 0) return { ...NOWHERE, no: unansweredByNodes(faults) }
  return { node: expectedOwner(announcement, nodes, speakers.health, present) ?? null, ...reach, no: null }
}

const ENDPOINTS_WITHOUT_NODE = 'set externalTrafficPolicy: Cluster, because no ready endpoint of the Service names a node'

/** The plan names every case of "no node is eligible" NoCandidate. The message and the fix keep the specific cause. */
function rewordRefusal(refusal: Reason, { service, candidates }: Announcement, { endpoints }: Facts): Reason {
  if (candidates.length > 0) return refusal
  // Cilium's Gateways have such an endpoint, and no pod that could be moved.
  const namesNoNode = endpoints.get(service)?.every(({ servingNodes }) => servingNodes.length === 0)
  const remedy = refusal.why === 'NoLocalEndpoints' && namesNoNode ? ENDPOINTS_WITHOUT_NODE : refusal.remedy
  return { ...refusal, why: 'NoCandidate', remedy }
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
