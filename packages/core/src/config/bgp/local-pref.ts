/**
 * Finds BGPAdvertisements that would give one route different values of LOCAL_PREF. Two advertisements of a pool with different values
 * are refused, unless they provably never meet: their aggregation lengths, their peers or their nodes differ. With serviceSelectors the
 * conflict depends on the Service, so it is found later, when its routes are computed (route/route-service.ts). Different prepends
 * are found in the same way.
 *
 * The file also has `Placement`, which resolves node selectors for all checks of the BGP objects.
 */
import type { NodeView, PoolView } from '../../facts.ts'
import { byText, type ConfigFault, faultAt } from '../fault.ts'
import { matches, type Selector } from '../selector.ts'
import type { BgpAdvertisementView } from './bgp-config.ts'

interface Families {
  readonly ipv4: boolean
  readonly ipv6: boolean
}

/** Two advertisements that conflict in a pool. `earlier` is the one whose name sorts first, and the error is reported on `later`. */
interface Conflict {
  readonly later: BgpAdvertisementView
  readonly earlier: BgpAdvertisementView
  readonly pool: string
}

/** Returns at most one error for each advertisement, which names the first advertisement by name that it conflicts with. */
export function localPrefConflicts(
  advertisements: readonly BgpAdvertisementView[],
  pools: readonly PoolView[],
  placement: Placement,
): readonly ConfigFault[] {
  return findConflicts(advertisements, pools, placement, ({ localPref }) => localPref).map((conflict) => ({
    ...conflictFault(conflict),
    nodes: placement.commonNodes(conflict.later.nodeSelectors, conflict.earlier.nodeSelectors),
  }))
}

/** MetalLB does not know the annotation for prepending, so only the field counts. */
const prependInSpec = ({ isPrependInSpec, prepend = 0 }: BgpAdvertisementView): number => (isPrependInSpec ? prepend : 0)

/** Warns of different prepends for one route. Clarion takes the highest, but MetalLB 0.16.2 refuses its whole configuration for them. */
export function prependConflicts(
  advertisements: readonly BgpAdvertisementView[],
  pools: readonly PoolView[],
  placement: Placement,
): readonly ConfigFault[] {
  if (!advertisements.some(({ isPrependInSpec }) => isPrependInSpec)) return []
  return findConflicts(advertisements, pools, placement, prependInSpec).map(({ later, earlier, pool }) => {
    const [own, other] = later.isPrependInSpec ? [later, earlier] : [earlier, later]
    const what = `BGPAdvertisement/${other.name} announces the same routes of IPAddressPool/${pool} to the same peers with another prepend: the highest counts, but MetalLB would refuse the configuration`
    return faultAt(
      { object: `BGPAdvertisement/${own.name}`, field: 'spec.asPathPrepend' },
      'PrependConflict',
      String(own.prepend),
      what,
    )
  })
}

/** Reads the attribute of which one route can have only one value. */
type ValueOf = (advertisement: BgpAdvertisementView) => number

/** Returns at most one conflict for each advertisement. Pools with the same families and the same advertisements are checked only once. */
function findConflicts(
  advertisements: readonly BgpAdvertisementView[],
  pools: readonly PoolView[],
  placement: Placement,
  readValue: ValueOf,
): readonly Conflict[] {
  const evaluated = advertisements.filter(({ serviceSelectors }) => serviceSelectors.length === 0)
  const found = new Map<BgpAdvertisementView, Conflict>()
  for (const { pool, families, competing } of competitions(evaluated, pools)) {
    if (new Set(competing.map(readValue)).size <= 1) continue
    for (const [i, later] of competing.entries()) {
      const earlier = competing
        .slice(0, i)
        .find((other) => readValue(other) !== readValue(later) && meet(other, later, families, placement))
      const before = found.get(later)
      if (earlier === undefined || (before !== undefined && byText(before.earlier.name, earlier.name) <= 0)) continue
      found.set(later, { later, earlier, pool })
    }
  }
  return [...found.values()]
}

/** The advertisements that cover one pool, in order of name. */
interface Competition {
  readonly pool: string
  readonly families: Families
  readonly competing: readonly BgpAdvertisementView[]
}

/**
 * Lists the advertisements that compete in each pool. Of pools with the same families and the same advertisements, only the first is
 * listed.
 */
function competitions(evaluated: readonly BgpAdvertisementView[], pools: readonly PoolView[]): readonly Competition[] {
  // Advertisements for all pools share one set of pool names, so grouping by that set saves most of the work.
  const groups = [...Map.groupBy(evaluated, (advertisement) => advertisement.pools)]
  const groupIndexesOf = new Map<string, number[]>(pools.map(({ name }) => [name, []]))
  for (const [i, [poolNames]] of groups.entries()) {
    for (const pool of poolNames) groupIndexesOf.get(pool)?.push(i)
  }
  const distinct = new Map<string, Competition>()
  for (const { name: pool, cidrs } of pools) {
    const families = { ipv4: cidrs.some((c) => c.family === 'ipv4'), ipv6: cidrs.some((c) => c.family === 'ipv6') }
    const groupIndexes = groupIndexesOf.get(pool) ?? []
    const key = JSON.stringify([families, groupIndexes])
    if (distinct.has(key)) continue
    const competing = groupIndexes.flatMap((i) => groups[i]?.[1] ?? []).sort((a, b) => byText(a.name, b.name))
    distinct.set(key, { pool, families, competing })
  }
  return [...distinct.values()]
}

/** Whether two advertisements of a pool make some node send the same route to the same peer. */
function meet(a: BgpAdvertisementView, b: BgpAdvertisementView, families: Families, placement: Placement): boolean {
  return (
    sameRoutes(a, b, families) && havePeerInCommon(a.peers, b.peers) && placement.haveCommonNode(a.nodeSelectors, b.nodeSelectors)
  )
}

/** Whether two advertisements announce the same prefixes of a pool. In a dual-stack pool, equal lengths in one family are enough. */
function sameRoutes(a: BgpAdvertisementView, b: BgpAdvertisementView, { ipv4, ipv6 }: Families): boolean {
  return (ipv4 && a.aggregationLength === b.aggregationLength) || (ipv6 && a.aggregationLengthV6 === b.aggregationLengthV6)
}

/** An empty list means every peer. */
function havePeerInCommon(a: readonly string[], b: readonly string[]): boolean {
  return a.length === 0 || b.length === 0 || a.some((peer) => b.includes(peer))
}

function conflictFault({ later, earlier, pool }: Conflict): ConfigFault {
  const what = `localPref ${later.localPref} conflicts with ${earlier.localPref} of BGPAdvertisement/${earlier.name}: both announce the same routes of IPAddressPool/${pool} to the same peers`
  return faultAt(
    { object: `BGPAdvertisement/${later.name}`, field: 'spec.localPref' },
    'LocalPrefConflict',
    String(later.localPref),
    what,
  )
}

export type Nodes = ReadonlyMap<string, Pick<NodeView, 'labels' | 'networks'>>

/** Resolves node selectors to the existing nodes. It caches the result for each list of selectors. */
export class Placement {
  readonly #nodes: Nodes
  readonly #known = new Map<string, ReadonlySet<string>>()

  constructor(nodes: Nodes) {
    this.#nodes = nodes
  }

  /**
   * Whether some node is selected by both lists. While no node is known, that is assumed only if a list selects everything, or both contain
   * the same selector.
   */
  haveCommonNode(a: readonly Selector[], b: readonly Selector[]): boolean {
    const [keyA, keyB] = [canonicalSelectors(a), canonicalSelectors(b)]
    if (this.#nodes.size === 0) return keyA.length === 0 || keyB.length === 0 || keyA.some((text) => keyB.includes(text))
    const [nodesA, nodesB] = [this.nodesOf(a), this.nodesOf(b)]
    if (keyA.length === 0 || keyB.length === 0) return nodesA.size > 0 && nodesB.size > 0
    const [few, many] = nodesA.size <= nodesB.size ? [nodesA, nodesB] : [nodesB, nodesA]
    for (const node of few) if (many.has(node)) return true
    return false
  }

  commonNodes(a: readonly Selector[], b: readonly Selector[]): readonly string[] {
    const nodesB = this.nodesOf(b)
    return [...this.nodesOf(a)].filter((node) => nodesB.has(node))
  }

  /** Returns the nodes that match any of the selectors. An empty list selects every node. */
  nodesOf(selectors: readonly Selector[]): ReadonlySet<string> {
    const key = canonicalSelectors(selectors).join('|')
    const known = this.#known.get(key)
    if (known !== undefined) return known
    const selected = [...this.#nodes].filter(
      ([, { labels }]) => key === '' || selectors.some((selector) => matches(selector, labels)),
    )
    const nodes = new Set(selected.map(([name]) => name))
    this.#known.set(key, nodes)
    return nodes
  }

  /**
   * Groups objects by the nodes that they select: each list has the objects of one node, in the order given. Nodes with the same objects
   * share one list.
   */
  groupByNode<T extends { readonly nodeSelectors: readonly Selector[] }>(all: readonly T[]): readonly (readonly T[])[] {
    if (this.#nodes.size === 0) return groupBySelector(all)
    // Objects with equal selectors form a group. Each node gets the indexes of its groups, and equal lists of indexes are merged.
    const order = new Map(all.map((object, i) => [object, i]))
    const groups = [...Map.groupBy(all, ({ nodeSelectors }) => canonicalSelectors(nodeSelectors).join('|')).values()]
    const byNode = new Map<string, number[]>()
    for (const [i, [sample]] of groups.entries()) {
      for (const node of this.nodesOf(sample?.nodeSelectors ?? [])) {
        const groupIndexes = byNode.get(node)
        if (groupIndexes === undefined) byNode.set(node, [i])
        else groupIndexes.push(i)
      }
    }
    const lists = new Map([...byNode.values()].map((groupIndexes) => [groupIndexes.join(), groupIndexes]))
    return [...lists.values()].map((groupIndexes) =>
      groupIndexes.flatMap((i) => groups[i] ?? []).sort((a, b) => (order.get(a) ?? 0) - (order.get(b) ?? 0)),
    )
  }
}

/** Groups objects while no node is known. Each selector gets a list of the objects that have it, and of those that select every node. */
function groupBySelector<T extends { readonly nodeSelectors: readonly Selector[] }>(
  all: readonly T[],
): readonly (readonly T[])[] {
  const textsOf = all.map(({ nodeSelectors }) => canonicalSelectors(nodeSelectors))
  const selectors = new Set(textsOf.flat())
  if (selectors.size === 0) return [all]
  return Array.from(selectors, (text) => all.filter((_, i) => textsOf[i]?.length === 0 || textsOf[i]?.includes(text)))
}

/**
 * Returns a list of selectors in canonical form, so that equal results mean the same selection. A list that selects everything is empty.
 */
export function canonicalSelectors(selectors: readonly Selector[]): readonly string[] {
  const texts = selectors.map(({ text }) => text).sort(byText)
  return texts.includes('') ? [] : texts
}
