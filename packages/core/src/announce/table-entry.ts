import type { Ip } from '@clarion/inet'
import type { ConflictPolicy, NodeView, ServiceKey } from '../facts.ts'
import { type Announcement, type Interfaces, interfacesOn } from './announce.ts'

/**
 * All that the speaker's worker thread needs to elect the owner of one address and to answer for it. It is plain data, because it is sent
 * from the main thread. All lists but `interfaces` have names of nodes.
 */
export interface TableEntry {
  readonly address: Ip
  readonly service: ServiceKey
  /**
   * The nodes that may announce the address, whether their speakers are alive or not. They are sorted by a hash of node and address, and
   * unlike `Announcement.candidates` ignore preferredNodeSelectors.
   */
  readonly candidates: readonly string[]
  /** The candidates in the order of preferredNodeSelectors. This order applies only while all gossip members support it. */
  readonly preferred?: readonly string[] | undefined
  /**
   * The candidates that are neither cordoned nor `unavailable`, or if there are none, the available ones. Undefined means that all
   * candidates are alike.
   */
  readonly lasting?: readonly string[] | undefined
  /** The candidates with the condition NetworkUnavailable, if any. They come last in both orders. */
  readonly unavailable?: readonly string[] | undefined
  /** The candidates whose pods all terminate, while another candidate has a ready pod. Undefined means none. */
  readonly terminating?: readonly string[] | undefined
  /** The address whose hashes give the order. It is the first address of the Service, so that all its addresses have one order. */
  readonly rankedBy: Ip
  /** The interfaces on which this node announces the address. The list is empty if no advertisement selects the node. */
  readonly interfaces: Interfaces
  /** What to do if another machine answers for the address. Undefined means `warn`, but `yield` for the address of the node's gateway. */
  readonly conflict?: ConflictPolicy | undefined
}

export type TableDelta = { readonly do: 'set'; readonly entry: TableEntry } | { readonly do: 'delete'; readonly address: Ip }

/** Builds the entry of an address for the node `self`, from the announcement of its Service. */
export function tableEntry(announcement: Announcement, address: Ip, self: NodeView): TableEntry {
  const { service, candidates, byHash, lasting, unavailable, terminating, ips, conflict } = announcement
  const interfaces = interfacesOn(announcement, self)
  const optional = {
    // `byHash` is set only if there are preferredNodeSelectors, and the announcement's `candidates` are then in their order.
    ...(byHash && { preferred: candidates }),
    ...(lasting && { lasting }),
    ...(unavailable && { unavailable }),
    ...(terminating && { terminating }),
    ...(conflict && { conflict }),
  }
  return { address, service, candidates: byHash ?? candidates, rankedBy: ips[0] ?? address, interfaces, ...optional }
}

export function sameEntry(a: TableEntry, b: TableEntry): boolean {
  return (
    a.service === b.service &&
    a.rankedBy === b.rankedBy &&
    a.conflict === b.conflict &&
    sameNames(a.candidates, b.candidates) &&
    sameNames(a.preferred ?? a.candidates, b.preferred ?? b.candidates) &&
    sameNames(a.lasting ?? a.candidates, b.lasting ?? b.candidates) &&
    sameNames(a.unavailable, b.unavailable) &&
    sameNames(a.terminating, b.terminating) &&
    sameInterfaces(a.interfaces, b.interfaces)
  )
}

function sameInterfaces(a: TableEntry['interfaces'], b: TableEntry['interfaces']): boolean {
  return a === 'all' || b === 'all' ? a === b : sameNames(a, b)
}

export function sameNames(a: readonly string[] = [], b: readonly string[] = []): boolean {
  return a === b || (a.length === b.length && a.every((name, i) => name === b[i]))
}
