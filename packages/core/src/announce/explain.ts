/**
 * Explains the layer 2 election of one Service to people: which node should own its address, and why each other node does not. `alive` has
 * the nodes whose speakers run. A "candidate" is a node that may announce the Service. A node's health is its own speaker's verdict
 * (node-health.ts).
 */
import { type HealthByNode, isBootWait, type NodeHealth } from '../node-health.ts'
import { type Announcement, listWanted } from './announce.ts'
import type { OutOfTheRunning } from './candidates.ts'

/** Why a node does or does not answer for a Service. In the remarks below, "it" is the node. */
export type Standing =
  | 'Owner'
  | 'NotOwner' // it could announce, but another candidate does
  | 'Cordoned' // it could announce, but takes the address only if no uncordoned node can
  | 'NodeNetworkUnavailable' // it answers only if no other node can
  | 'PodsTerminating' // it is shutting down or its pods all terminate, so it answers only if no other node can
  | 'Returning' // the address fails back to it, once it has been steady for long enough
  | 'WaitsForProxy' // it has just booted and its service proxy is not ready, so it takes no address from a serving owner
  | 'WaitsForCNIAgent' // it has had Cilium's taint since its boot, so it answers only if no other node can
  | 'Unhealthy' // its health makes it rank last
  | 'NoSpeaker' // it could announce, but its speaker does not count as alive
  | 'NodeUnknown' // its speaker counts as alive, but the cluster has no such Node
  | OutOfTheRunning

/** The speakers' settings that move an address although its owner serves it. */
export interface MovePolicy {
  /** An address fails back to a node of preferredNodeSelectors, to any node that ranks better, or to none. */
  readonly failback: 'Preferred' | 'ByHash' | 'Never'
  readonly movesOnCordon: boolean
}

export const DEFAULT_MOVE_POLICY: MovePolicy = { failback: 'Preferred', movesOnCordon: false }
/** Without heartbeats, the first living candidate has the address, as with MetalLB. */
export const GOSSIP_MOVE_POLICY: MovePolicy = { failback: 'ByHash', movesOnCordon: false }

/** Whether the address fails back from `owner` to `node`, if both are equally fit. */
function failsBack({ candidates, scores = [] }: Announcement, owner: string, node: string, { failback }: MovePolicy): boolean {
  const [ownerAt, nodeAt] = [candidates.indexOf(owner), candidates.indexOf(node)]
  if (failback === 'Never' || nodeAt >= ownerAt) return false
  return failback === 'ByHash' || (scores[nodeAt] ?? 0) > (scores[ownerAt] ?? 0)
}

/** The milder reasons to rank last. A node with one of them is still preferred to one that is isolated, or waits for its CNI agent. */
const FAILED_CHECKS: readonly (string | undefined)[] = ['ForwardingOff', 'ProxyUnhealthy']

/** A node that waits for its service proxy does not rank last. It keeps its rank, but takes no address from a serving owner. */
const ranksLast = (health: NodeHealth | undefined): boolean => health?.effect === 'RanksLast' && health.reason !== 'WaitsForProxy'

/**
 * Predicts which node owns the address once no failover is in progress. It ranks the nodes as the speakers do, but does not know which
 * nodes lack IPv6. `present` has the node that owns the address now, which as a rule keeps it.
 */
export function expectedOwner(
  announcement: Announcement,
  alive: ReadonlySet<string>,
  health?: HealthByNode,
  present?: { readonly owner: string; readonly policy: MovePolicy },
): string | undefined {
  const { candidates, terminating, unavailable } = announcement
  // `wanted` has the best class of candidates: if possible, those with a ready pod that are neither cordoned nor without a pod network.
  const wanted = new Set(listWanted(announcement))
  const staysDespiteCordon = (node: string): boolean => node === present?.owner && !present.policy.movesOnCordon
  const isUnhealthy = (node: string): boolean => ranksLast(health?.get(node))
  const drawbacksWorstFirst: readonly ((node: string) => boolean | undefined)[] = [
    (node) => isUnhealthy(node) && !FAILED_CHECKS.includes(health?.get(node)?.reason),
    (node) => !wanted.has(node) && terminating?.includes(node),
    (node) => !wanted.has(node) && unavailable?.includes(node),
    isUnhealthy,
    (node) => !wanted.has(node) && !staysDespiteCordon(node),
  ]
  // Each drawback rules out the nodes that have it, unless that would leave none.
  let best = candidates.filter((node) => alive.has(node))
  for (const hasDrawback of drawbacksWorstFirst) {
    if (!best.every(hasDrawback)) best = best.filter((node) => !hasDrawback(node))
  }
  const [first] = best
  if (present === undefined || first === undefined || !best.includes(present.owner)) return first
  return failsBack(announcement, present.owner, first, present.policy) ? first : present.owner
}

/**
 * Refines the standing of a standby node by its health. The speaker that reports the standings does not know why other nodes are
 * unhealthy, so the reader adds that. An owner keeps its standing, because it answers anyway.
 */
export function applyHealth(standing: string, { reason, effect }: NodeHealth): string {
  const isStandby = standing === 'NotOwner' || standing === 'Returning'
  if (!isStandby || effect !== 'RanksLast') return standing
  return (isBootWait(reason) ? reason : 'Unhealthy') satisfies Standing
}

/**
 * Lists every node with its standing: the candidates in election order, then the others. `owner` is the node that answers, or null if
 * none does.
 */
export function explain(
  announcement: Announcement,
  alive: ReadonlySet<string>,
  owner: string | null = expectedOwner(announcement, alive) ?? null,
  policy: MovePolicy = DEFAULT_MOVE_POLICY,
): readonly { readonly node: string; readonly standing: Standing }[] {
  const known = new Set([...announcement.candidates, ...announcement.outOfTheRunning.map((out) => out.node)])
  const standing = (node: string): Standing => {
    if (node === owner) return 'Owner'
    if (!alive.has(node)) return 'NoSpeaker'
    if (announcement.terminating?.includes(node)) return 'PodsTerminating'
    if (announcement.unavailable?.includes(node)) return 'NodeNetworkUnavailable'
    // A candidate that `lasting` lacks is cordoned or unavailable, and the unavailable ones were handled above.
    if (announcement.lasting?.includes(node) === false) return 'Cordoned'
    return owner !== null && failsBack(announcement, owner, node, policy) ? 'Returning' : 'NotOwner'
  }
  return [
    ...announcement.candidates.map((node) => ({ node, standing: standing(node) })),
    ...announcement.outOfTheRunning.map(({ node, why }) => ({ node, standing: why })),
    ...[...alive]
      .filter((node) => !known.has(node))
      .sort()
      .map((node) => ({ node, standing: 'NodeUnknown' as const })),
  ]
}
