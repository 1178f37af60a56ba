/**
 * Finds IPs that a change would announce on more interfaces or nodes. L2Advertisements add up, so one that is meant to prefer a
 * node can undo another one's restriction to a VLAN or to some nodes.
 */
import { interfacesOn, type NodeView, type ServiceKey } from '@clarion/core'
import type { AnnouncedPair } from './announcements.ts'
import type { Announced } from './elector.ts'
import { someOf } from './render.ts'

/** Maps each Service that may be announced in more places to a phrase such as "by more nodes (n3)". */
export function findWidenings(
  pairs: ReadonlyMap<ServiceKey, AnnouncedPair>,
  nodes: readonly NodeView[],
): ReadonlyMap<ServiceKey, string> {
  // The phrase is cached, because thousands of Services have the same advertisements.
  const byAdvertisements = new Map<string, string>()
  const widenings = new Map<ServiceKey, string>()
  for (const [key, [was, will]] of pairs) {
    // A Service that is not announced today (`no` has the reason) has no restriction to lose.
    if (was === undefined || will === undefined || was.no !== null) continue
    const cacheKey = [was, will].map(({ advertisements }) => advertisements.map(({ name }) => name)).join(' ')
    const places = byAdvertisements.get(cacheKey) ?? nameNewPlaces(was, will, nodes)
    byAdvertisements.set(cacheKey, places)
    if (places !== '') widenings.set(key, places)
  }
  return widenings
}

/** Returns a phrase for the nodes and interfaces that the change adds, or an empty text if it adds none. */
function nameNewPlaces(was: Announced, will: Announced, nodes: readonly NodeView[]): string {
  const newNodes: string[] = []
  const newInterfaces = new Set<string>()
  for (const node of nodes) {
    const [before, after] = [interfacesOn(was, node), interfacesOn(will, node)]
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
