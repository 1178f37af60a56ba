/**
 * Finds IPs that a change would announce on more interfaces or nodes, or on fewer interfaces. L2Advertisements add up, so one that is
 * meant to prefer a node can undo another one's restriction to a VLAN or to some nodes.
 */
import type { ClusterFacts } from '@clarion/cluster'
import { interfacesOn, type NodeView, type ServiceKey } from '@clarion/core'
import { type AnnouncedPair, isOutsidePools } from './announcements.ts'
import { type Announced, listReportedInterfaces } from './elector.ts'
import type { NodeLinks } from './interfaces.ts'
import { someOf } from './render.ts'

/** Maps each Service that may be announced in more places to a phrase such as "by more nodes (n3)". */
export function findWidenings(
  pairs: ReadonlyMap<ServiceKey, AnnouncedPair>,
  nodes: readonly NodeView[],
  links: NodeLinks | undefined,
): ReadonlyMap<ServiceKey, string> {
  // The phrase is cached, because thousands of Services have the same advertisements.
  const byAdvertisements = new Map<string, string>()
  const widenings = new Map<ServiceKey, string>()
  for (const [key, [was, will]] of pairs) {
    // A Service that is not announced today (`no` has the reason) has no restriction to lose, and one that goes dark gains nothing.
    if (was === undefined || will === undefined || was.no !== null || will.no !== null) continue
    const cacheKey = [was, will].map(({ advertisements }) => advertisements.map(({ name }) => name)).join(' ')
    const places = byAdvertisements.get(cacheKey) ?? nameNewPlaces(was, will, nodes, links)
    byAdvertisements.set(cacheKey, places)
    if (places !== '') widenings.set(key, places)
  }
  return widenings
}

/** Returns a phrase for the nodes and interfaces that the change adds, or an empty text if it adds none. */
function nameNewPlaces(was: Announced, will: Announced, nodes: readonly NodeView[], links: NodeLinks | undefined): string {
  const newNodes: string[] = []
  const newInterfaces = new Set<string>()
  for (const node of nodes) {
    const [before, wanted] = [interfacesOn(was, node), interfacesOn(will, node)]
    const mayExist = (name: string): boolean => links?.get(node.name)?.some((link) => link.name === name) ?? true
    const after = wanted === 'all' ? wanted : wanted.filter(mayExist)
    if (before === 'all' || (after !== 'all' && after.length === 0)) continue
    if (before.length === 0) newNodes.push(node.name)
    else if (after === 'all') newInterfaces.add('all of them')
    else for (const name of after) if (!before.includes(name)) newInterfaces.add(name)
  }
  return [
    ...(newInterfaces.size > 0 ? [`on more interfaces (${someOf([...newInterfaces].sort())})`] : []),
    ...(newNodes.length > 0 ? [`by more nodes (${someOf(newNodes.sort())})`] : []),
  ].join(' and ')
}

const REMEDY =
  'If you do not want that, give each of its L2Advertisements the same interfaces and nodeSelectors, because they add up'

export function warnOfWidenings(widenings: ReadonlyMap<ServiceKey, string>): readonly string[] {
  return Array.from(
    Map.groupBy(widenings.keys(), (key) => widenings.get(key)),
    ([places, keys]) => `the IP of ${someOf(keys.sort())} can then be announced ${places}. ${REMEDY}`,
  )
}

/** Maps each Service that keeps its IP and stays announced to the interfaces that the IP leaves. */
export function findNarrowings(
  pairs: ReadonlyMap<ServiceKey, AnnouncedPair>,
  before: ClusterFacts | undefined,
  after: ClusterFacts,
): ReadonlyMap<ServiceKey, string> {
  const narrowings = new Map<ServiceKey, string>()
  for (const [key, [was, will]] of pairs) {
    if (was === undefined || will === undefined || will.no !== null || will.interfaces === 'all') continue
    if (before?.services.get(key)?.ips[0] !== after.services.get(key)?.ips[0]) continue
    const present = was.interfaces === 'all' ? listReportedInterfaces(after, key) : was.interfaces
    const left = [...new Set(present)].filter((name) => leaves(name, was, will))
    if (left.length > 0) narrowings.set(key, someOf(left.sort()))
  }
  return narrowings
}

function leaves(name: string, was: Announced, will: Announced): boolean {
  if (will.interfaces.includes(name)) return false
  if (will.advertisements.some(({ interfaces }) => interfaces.length > 0)) return true
  // Without names only the nodes differ, and another node may reach the same LAN by an interface of another name.
  const subnets = was.subnets.get(name) ?? []
  return subnets.length > 0 && ![...will.subnets.values()].flat().some((subnet) => subnets.includes(subnet))
}

export function warnOfNarrowings(narrowings: ReadonlyMap<ServiceKey, string>): readonly string[] {
  return Array.from(
    Map.groupBy(narrowings.keys(), (key) => narrowings.get(key)),
    ([names, keys]) => `the IP of ${someOf(keys.sort())} is then no longer announced on ${names}, so clients there lose it`,
  )
}

/** Names the interfaces that the plan only assumes to exist, if the change makes an IP depend on them. */
export function listUncheckedInterfaces(pairs: ReadonlyMap<ServiceKey, AnnouncedPair>): readonly string[] {
  const names = new Set<string>()
  for (const [was, will] of pairs.values()) {
    if (was === undefined || will === undefined || will.no !== null || will.isConfirmed || will.interfaces === 'all') continue
    const isNew = isOutsidePools(was) || (was.no === null && String(was.interfaces) !== String(will.interfaces))
    if (isNew) for (const name of will.interfaces) names.add(name)
  }
  return names.size === 0
    ? []
    : [`whether the nodes have the interface ${someOf([...names].sort())}, because no speaker has said so`]
}
