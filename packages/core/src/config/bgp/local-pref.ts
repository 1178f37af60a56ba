/**
 * Routes of one pool with different LOCAL_PREF: refused unless the two advertisements provably never meet: other routes (aggregation
 * lengths), other peers, or other nodes. With serviceSelectors it depends on the Service, and the BGP speaker decides.
 */
import type { NodeView, PoolView } from '../../facts.ts'
import { byText, type ConfigFault, faultAt } from '../fault.ts'
import { matches, type Selector } from '../selector.ts'
import type { BgpAdvertisementView } from './bgp-config.ts'

interface Families {
  readonly ipv4: boolean
  readonly ipv6: boolean
}

interface Conflict {
  readonly later: BgpAdvertisementView
  readonly earlier: BgpAdvertisementView
  readonly pool: string
}

/**
 * One fault for each advertisement, against the first by name that it conflicts with. Pools with the same families and the same
 * advertisements are compared once, not for each pool.
 */
export function localPrefConflicts(
  advertisements: readonly BgpAdvertisementView[],
  pools: readonly PoolView[],
  placement: Placement,
): readonly ConfigFault[] {
  const evaluated = advertisements.filter(({ serviceSelectors }) => serviceSelectors.length === 0)
  const found = new Map<BgpAdvertisementView, Conflict>()
  for (const { pool, families, competing } of competitions(evaluated, pools)) {
    if (competing.every(({ localPref }) => localPref === competing[0]?.localPref)) continue
    for (const conflict of conflictsAmong(competing, families, placement)) {
      const before = found.get(conflict.later)
      if (before !== undefined && byText(before.earlier.name, conflict.earlier.name) <= 0) continue
      found.set(conflict.later, { ...conflict, pool })
    }
  }
  return Array.from(found.values(), (conflict) => ({
    ...conflictFault(conflict),
    nodes: placement.commonNodes(conflict.later.nodeSelectors, conflict.earlier.nodeSelectors),
  }))
}

interface Competition {
  readonly pool: string
  readonly families: Families
  readonly competing: readonly BgpAdvertisementView[]
}

/** The advertisements of each pool, once for all pools that are alike. Those for the same set of pools are grouped. */
function competitions(evaluated: readonly BgpAdvertisementView[], pools: readonly PoolView[]): readonly Competition[] {
  const bySet = [...Map.groupBy(evaluated, (one) => one.pools)]
  const setsOf = new Map<string, number[]>(pools.map(({ name }) => [name, []]))
  for (const [i, [set]] of bySet.entries()) for (const pool of set) setsOf.get(pool)?.push(i)
  const alike = new Map<string, Competition>()
  for (const { name: pool, cidrs } of pools) {
    const families = { ipv4: cidrs.some((c) => c.family === 'ipv4'), ipv6: cidrs.some((c) => c.family === 'ipv6') }
    const sets = setsOf.get(pool) ?? []
    const key = JSON.stringify([families, sets])
    if (alike.has(key)) continue
    const competing = sets.flatMap((i) => bySet[i]?.[1] ?? []).sort((a, b) => byText(a.name, b.name))
    alike.set(key, { pool, families, competing })
  }
  return [...alike.values()]
}

function* conflictsAmong(competing: readonly BgpAdvertisementView[], families: Families, placement: Placement) {
  for (const [i, later] of competing.entries()) {
    const earlier = competing.slice(0, i).find((other) => meet(other, later, families, placement))
    if (earlier !== undefined) yield { later, earlier }
  }
}

function meet(a: BgpAdvertisementView, b: BgpAdvertisementView, families: Families, placement: Placement): boolean {
  return (
    a.localPref !== b.localPref &&
    sameRoutes(a, b, families) &&
    samePeers(a.peers, b.peers) &&
    placement.share(a.nodeSelectors, b.nodeSelectors)
  )
}

/** In a pool of both families they never meet only if both lengths differ. */
function sameRoutes(a: BgpAdvertisementView, b: BgpAdvertisementView, { ipv4, ipv6 }: Families): boolean {
  return (ipv4 && a.aggregationLength === b.aggregationLength) || (ipv6 && a.aggregationLengthV6 === b.aggregationLengthV6)
}

/** None named means every peer. */
function samePeers(a: readonly string[], b: readonly string[]): boolean {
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

/** The nodes that node selectors select, of those there are. Each list of selectors is matched once. */
export class Placement {
  readonly #nodes: Nodes
  readonly #known = new Map<string, ReadonlySet<string>>()

  constructor(nodes: Nodes) {
    this.#nodes = nodes
  }

  /** Whether both select a node. While no node is known, only an equal selector or an empty list shows that. */
  share(a: readonly Selector[], b: readonly Selector[]): boolean {
    const [keyA, keyB] = [anyOf(a), anyOf(b)]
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

  /** None selects every node. */
  nodesOf(selectors: readonly Selector[]): ReadonlySet<string> {
    const key = anyOf(selectors).join('|')
    const known = this.#known.get(key)
    if (known !== undefined) return known
    const selected = [...this.#nodes].filter(([, { labels }]) => key === '' || selectors.some((one) => matches(one, labels)))
    const nodes = new Set(selected.map(([name]) => name))
    this.#known.set(key, nodes)
    return nodes
  }

  /** The peers that meet on a node: one list for each node, in the given order. Nodes with the same peers have one list together. */
  meetings<T extends { readonly nodeSelectors: readonly Selector[] }>(all: readonly T[]): readonly (readonly T[])[] {
    if (this.#nodes.size === 0) return groupBySelector(all)
    const order = new Map(all.map((one, i) => [one, i]))
    const alike = [...Map.groupBy(all, ({ nodeSelectors }) => anyOf(nodeSelectors).join('|')).values()]
    const byNode = new Map<string, number[]>()
    for (const [i, [some]] of alike.entries()) {
      for (const node of this.nodesOf(some?.nodeSelectors ?? [])) {
        const here = byNode.get(node)
        if (here === undefined) byNode.set(node, [i])
        else here.push(i)
      }
    }
    const lists = new Map([...byNode.values()].map((here) => [here.join(), here]))
    return [...lists.values()].map((here) =>
      here.flatMap((i) => alike[i] ?? []).sort((a, b) => (order.get(a) ?? 0) - (order.get(b) ?? 0)),
    )
  }
}

/** Groups the objects that would meet on any node that a selector matches: those with that selector, and those without any. */
function groupBySelector<T extends { readonly nodeSelectors: readonly Selector[] }>(
  all: readonly T[],
): readonly (readonly T[])[] {
  const textsOf = all.map(({ nodeSelectors }) => anyOf(nodeSelectors))
  const selectors = new Set(textsOf.flat())
  if (selectors.size === 0) return [all]
  return Array.from(selectors, (text) => all.filter((_, i) => textsOf[i]?.length === 0 || textsOf[i]?.includes(text)))
}

/** Equal texts mean the same selection. No selector means the same as one that selects everything. */
export function anyOf(selectors: readonly Selector[]): readonly string[] {
  const texts = selectors.map(({ text }) => text).sort(byText)
  return texts.includes('') ? [] : texts
}
