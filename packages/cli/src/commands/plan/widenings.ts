/** L2Advertisements add up. So one that is meant to prefer a node can undo another one's restriction to a VLAN, or to some nodes. */
import { interfacesOn, type NodeView, type ServiceKey } from '@clarion/core'
import type { AnnouncedPair } from './announcements.ts'
import type { Announced } from './elector.ts'
import { someOf } from './render.ts'

/** For each Service that may be announced in more places after the change, returns words that name these places. */
export function findWidenings(
  pairs: ReadonlyMap<ServiceKey, AnnouncedPair>,
  nodes: readonly NodeView[],
): ReadonlyMap<ServiceKey, string> {
  const byAdvertisements = new Map<string, string>() // Thousands of Services have the same ones.
  const widenings = new Map<ServiceKey, string>()
  for (const [key, [was, will]] of pairs) {
    if (was === undefined || will === undefined || was.no !== null) continue
    const names = [was, will].map(({ advertisements }) => advertisements.map(({ name }) => name)).join(' ')
    const places = byAdvertisements.get(names) ?? nameNewPlaces(was, will, nodes)
    byAdvertisements.set(names, places)
    if (places !== '') widenings.set(key, places)
  }
  return widenings
}

function nameNewPlaces(was: Announced, will: Announced, nodes: readonly NodeView[]): string {
  const newNodes: string[] = []
  const newInterfaces = new Set<string>()
  for (const node of nodes) {
    const [before, after] = [interfacesOn(was, node), interfacesOn(will, node)]
    if (before === 'all' || (after !== 'all' && after.length === 0)) continue
    if (before.length === 0) newNodes.push(node.name)
    else for (const name of after === 'all' ? ['all of them'] : after) if (!before.includes(name)) newInterfaces.add(name)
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
