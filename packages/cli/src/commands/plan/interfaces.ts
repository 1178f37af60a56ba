/**
 * Finds the interfaces on which the nodes could answer for a Service. Node objects list no interfaces, so the plan asks the speakers.
 * Of a node whose speaker gives no answer, it assumes that it has every interface that an advertisement names.
 */
import type { ClusterFacts } from '@clarion/cluster'
import { type Announcement, type Interfaces, interfacesOn, type NodeFault, type NodeView, ownFault } from '@clarion/core'
import { type ClusterConnection, readStates } from '@clarion/diagnosis'
import { textAt } from '@clarion/kinds'

export interface NodeLink {
  readonly name: string
  readonly carrier: boolean
  readonly subnets?: readonly string[] | undefined
  /** The speaker uses the link only if an advertisement names it. */
  readonly isOnlyByName?: boolean
}

/** The links on which each node's speaker can announce. A node is missing if its links are not known. */
export type NodeLinks = ReadonlyMap<string, readonly NodeLink[]>

/** The reasons for which a speaker leaves a link out until an advertisement names it. */
const ONLY_BY_NAME: readonly string[] = ['LinkInVrf', 'LinkOfPodNetwork']

/** Asks the speakers for their links. That costs a port-forward for each, so it is left out unless the links can matter. */
export async function readLinks({ client, facts, ask }: ClusterConnection, manifests: readonly unknown[]): Promise<NodeLinks> {
  if (client === undefined || !dependsOnLinks(facts, manifests)) return new Map()
  const complete = readStates(await ask('/state')).states.filter(({ links }) => links.more === 0)
  return new Map(
    complete.map(({ node, links }) => [
      node,
      links.items.flatMap(({ name, carrier, refused, subnets }): readonly NodeLink[] => {
        if (refused === null) return [{ name, carrier: carrier === true, subnets }]
        return ONLY_BY_NAME.includes(refused) ? [{ name, carrier: true, isOnlyByName: true }] : []
      }),
    ]),
  )
}

const KINDS_THAT_PLACE_IPS: readonly unknown[] = ['IPAddressPool', 'L2Advertisement', 'Node']

/** An edit of other kinds, such as a Service, depends on the links only if an advertisement names some. */
function dependsOnLinks({ config }: ClusterFacts, manifests: readonly unknown[]): boolean {
  if (manifests.some((object) => KINDS_THAT_PLACE_IPS.includes(textAt(object, 'kind')))) return true
  return config.l2Advertisements.some(({ spec }) => spec.interfaces.length > 0)
}

/** Where some candidates of a Service could answer for it. */
export interface Reach {
  /** The candidates that have a suitable interface, or are assumed to. */
  readonly nodes: ReadonlySet<string>
  /** Why each of the others cannot answer. */
  readonly faults: readonly NodeFault[]
  /** The interfaces of `nodes` that may answer. */
  readonly interfaces: Interfaces
  /** The subnets of each of `interfaces`, as far as they are known. */
  readonly subnets: ReadonlyMap<string, readonly string[]>
  /** Whether one of the interfaces is known to exist. */
  readonly isConfirmed: boolean
}

/** `inUse` has the interfaces on which some speaker reports that it answers, which proves that their names are no typos. */
export function findReach(
  announcement: Announcement,
  candidates: readonly NodeView[],
  links: NodeLinks | undefined,
  inUse: ReadonlySet<string>,
): Reach {
  const nodes = new Set<string>()
  const faults: NodeFault[] = []
  const subnets = new Map<string, readonly string[]>()
  let isOnAll = false
  let isConfirmed = false
  for (const node of candidates) {
    const wanted = interfacesOn(announcement, node)
    const known = links?.get(node.name)?.filter(({ isOnlyByName }) => wanted !== 'all' || !isOnlyByName)
    const why = known && ownFault(wanted, known)
    if (why !== undefined) {
      faults.push({ node: node.name, why })
      continue
    }
    nodes.add(node.name)
    isOnAll ||= known === undefined && wanted === 'all'
    isConfirmed ||= known !== undefined || wanted === 'all' || wanted.some((name) => inUse.has(name))
    for (const link of listUsable(wanted, known ?? assumeLinks(wanted)))
      subnets.set(link.name, [...new Set([...(subnets.get(link.name) ?? []), ...(link.subnets ?? [])])])
  }
  return { nodes, faults, interfaces: isOnAll ? 'all' : [...subnets.keys()].sort(), subnets, isConfirmed }
}

const assumeLinks = (wanted: Interfaces): readonly NodeLink[] =>
  wanted === 'all' ? [] : wanted.map((name) => ({ name, carrier: true }))

function listUsable(wanted: Interfaces, links: readonly NodeLink[]): readonly NodeLink[] {
  return links.filter(({ name, carrier }) => carrier && (wanted === 'all' || wanted.includes(name)))
}
