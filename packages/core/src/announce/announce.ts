import type { Ip } from '@clarion/inet'
import { type AdvertisementView, type ConflictPolicy, compact, type NodeView, type ServiceKey } from '../facts.ts'
import { checkService, type NotAnnounceable } from './announceable.ts'
import { advertisementsOf, evaluateNodes, findTerminating, type OutOfTheRunning, scoreOf, selectsNode } from './candidates.ts'
import { updateElectionOrder } from './elect.ts'
import type { AnnounceFacts } from './facts.ts'
import type { Rank } from './rank.ts'

/** The nodes that may announce a Service, in order. One owner announces all of its addresses. */
export interface Announcement {
  readonly service: ServiceKey
  /** At least one; the first decides the order. IPv6 addresses are included: the responder decides whether it can answer for them. */
  readonly ips: readonly Ip[]
  readonly pool: string
  /** Annotation clarion.dev/conflict of the pool; undefined: warn, and yield for a node's gateway. */
  readonly conflict?: ConflictPolicy | undefined
  /** The advertisements it is announced under. */
  readonly advertisements: readonly AdvertisementView[]
  /** In election order; the first that is alive is the owner. */
  readonly candidates: readonly string[]
  /** The order of speakers that ignore preferredNodeSelectors. undefined: no advertisement has any. */
  readonly byHash?: readonly string[] | undefined
  /** Candidates on nodes that are neither cordoned nor unavailable: heartbeats prefer them. undefined: all are alike. */
  readonly lasting?: readonly string[] | undefined
  /** Candidates with the condition NetworkUnavailable. MetalLB leaves them out, so they come last in each order. undefined: none. */
  readonly unavailable?: readonly string[] | undefined
  /** Candidates whose pods all terminate, while another one has a ready pod. They keep their place in each order. undefined: none. */
  readonly terminating?: readonly string[] | undefined
  /** The other nodes of the cluster, by name. */
  readonly outOfTheRunning: readonly { readonly node: string; readonly why: OutOfTheRunning }[]
}

/** No node announces the Service. The reasons are MetalLB's reasons for withdrawing. */
export type NotAnnounced =
  NotAnnounceable | { readonly service: ServiceKey; readonly why: 'NoMatchingAdvertisement'; readonly pool: string }

/** Decides about one Service as MetalLB's speakers do (metallb-compatibility.md#election). Its decision `before` only saves work. */
export function announce(
  facts: AnnounceFacts,
  key: ServiceKey,
  rank: Rank,
  before?: Announcement | NotAnnounced,
): Announcement | NotAnnounced {
  const checked = checkService(facts, key)
  if ('why' in checked) return checked
  const { service, first, pool } = checked
  const advertisements = advertisementsOf(service, pool.name, facts)
  if (advertisements.length === 0) return { service: key, why: 'NoMatchingAdvertisement', pool: pool.name }

  const running: string[] = []
  const outOfTheRunning: { node: string; why: OutOfTheRunning }[] = []
  const [cordoned, withoutNetwork] = [new Set<string>(), new Set<string>()]
  const whyOut = evaluateNodes(service, advertisements, facts)
  for (const node of facts.nodes.values()) {
    const why = whyOut(node)
    if (why === undefined) running.push(node.name)
    else outOfTheRunning.push({ node: node.name, why })
    if (node.unschedulable) cordoned.add(node.name)
    if (node.networkUnavailable) withoutNetwork.add(node.name)
  }
  const former = formerOrder(before, first)
  const isRunning = (node: NodeView | undefined): boolean => node !== undefined && whyOut(node) === undefined
  const hasSameCandidates = former.length === running.length && former.every((name) => isRunning(facts.nodes.get(name)))
  const hashed = hasSameCandidates ? former : updateElectionOrder(first, running, rank, former)
  const available = without(hashed, withoutNetwork)
  const unavailable = available === hashed ? [] : hashed.filter((name) => withoutNetwork.has(name))
  const byHash = unavailable.length === 0 ? hashed : available.concat(unavailable)
  const hasPreferences = advertisements.some(({ preferences }) => preferences !== undefined)
  const inOrder = hasPreferences ? [available, unavailable].flatMap((names) => byScore(names, advertisements, facts)) : byHash
  const lasting = findLasting(available, cordoned, inOrder.length)
  const terminating = findTerminating(service, inOrder, facts)
  return {
    service: key,
    ips: service.ips,
    pool: pool.name,
    ...(pool.conflict && { conflict: pool.conflict }),
    advertisements,
    candidates: inOrder,
    ...(hasPreferences && { byHash }),
    ...(lasting && { lasting }),
    ...(unavailable.length > 0 && { unavailable }),
    ...(terminating && { terminating }),
    outOfTheRunning: compact(outOfTheRunning.sort((a, b) => (a.node < b.node ? -1 : 1))),
  }
}

/** The same as `announce`, if nothing but cordons has changed. It judges no node again. */
export function withCordons(before: Announcement, cordoned: ReadonlySet<string>): Announcement {
  return { ...before, lasting: findLasting(listAvailable(before), cordoned, before.candidates.length) }
}

function findLasting(available: readonly string[], cordoned: ReadonlySet<string>, candidates: number): Announcement['lasting'] {
  const uncordoned = without(available, cordoned)
  const lasting = uncordoned.length > 0 ? uncordoned : available
  return lasting.length > 0 && lasting.length < candidates ? lasting : undefined
}

/** The candidates against which nothing counts. If only cordoned or unavailable nodes have a ready pod, that does not count against them. */
export function listWanted(
  lists: Pick<Announcement, 'candidates' | 'lasting' | 'unavailable' | 'terminating'>,
): readonly string[] {
  const { candidates, lasting = candidates, unavailable, terminating } = lists
  if (terminating === undefined) return lasting
  const ending = new Set(terminating)
  const ready = without(candidates, ending)
  return [without(lasting, ending), without(ready, new Set(unavailable))].find(({ length }) => length > 0) ?? ready
}

const without = (names: readonly string[], others: ReadonlySet<string>): readonly string[] =>
  others.size === 0 ? names : compact(names.filter((name) => !others.has(name)))

/** The candidates of a decision that are in the order of their hashes for this address. */
function formerOrder(before: Announcement | NotAnnounced | undefined, address: Ip): readonly string[] {
  return before === undefined || 'why' in before || before.ips[0] !== address ? [] : listAvailable(before)
}

function listAvailable({ candidates, byHash = candidates, unavailable }: Announcement): readonly string[] {
  return unavailable === undefined ? byHash : byHash.slice(0, -unavailable.length)
}

/** The highest score comes first, and equal ones keep their order. */
function byScore(
  names: readonly string[],
  advertisements: readonly AdvertisementView[],
  { nodes }: AnnounceFacts,
): readonly string[] {
  const scored = names.flatMap((name) => nodes.get(name) ?? []).map((node) => ({ node, score: scoreOf(advertisements, node) }))
  return scored.sort((a, b) => b.score - a.score).map(({ node }) => node.name)
}

/** The interfaces a Service is announced on: `all` of them, or these names and no other. */
export type Interfaces = 'all' | readonly string[]

/** The union over the advertisements that select the node; an advertisement that names no interface means all of them. Names ascending. */
export function interfacesOn(announcement: Pick<Announcement, 'advertisements'>, node: NodeView): Interfaces {
  const names = new Set<string>()
  for (const ad of announcement.advertisements) {
    if (!selectsNode(ad, node)) continue
    if (ad.interfaces.length === 0) return 'all'
    for (const name of ad.interfaces) names.add(name)
  }
  return [...names].sort()
}
