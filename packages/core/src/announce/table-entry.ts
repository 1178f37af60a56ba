import type { Ip } from '@clarion/inet'
import type { ConflictPolicy, NodeView, ServiceKey } from '../facts.ts'
import { type Announcement, type Interfaces, interfacesOn } from './announce.ts'

/**
 * The worker's facts about one address: enough to elect and to answer without a question to any other part. It is plain data, because it
 * crosses threads.
 */
export interface TableEntry {
  readonly address: Ip
  readonly service: ServiceKey
  /** In the order of their hashes, whether alive or not. */
  readonly candidates: readonly string[]
  /** The same in the order of preferredNodeSelectors, which applies while all gossip members know it. */
  readonly preferred?: readonly string[] | undefined
  /** Candidates on nodes that are neither cordoned nor unavailable; undefined: all of them. */
  readonly lasting?: readonly string[] | undefined
  /** The last candidates, which have the condition NetworkUnavailable; undefined: none. */
  readonly unavailable?: readonly string[] | undefined
  /** Candidates whose pods all terminate, while another one has a ready pod; undefined: none. */
  readonly terminating?: readonly string[] | undefined
  /** The address whose hash gives the order: the first of the Service. */
  readonly rankedBy: Ip
  /** On this node; none: no advertisement selects it. */
  readonly interfaces: Interfaces
  /** The reaction to another machine that answers for it; undefined: warn. */
  readonly conflict?: ConflictPolicy | undefined
}

export type TableDelta = { readonly do: 'set'; readonly entry: TableEntry } | { readonly do: 'delete'; readonly address: Ip }

/** The fields that come from the Service that decides about an address. */
export function tableEntry(announcement: Announcement, address: Ip, self: NodeView): TableEntry {
  const { service, candidates, byHash, lasting, unavailable, terminating, ips, conflict } = announcement
  const interfaces = interfacesOn(announcement, self)
  const optional = {
    ...(byHash && { preferred: candidates }),
    ...(lasting && { lasting }),
    ...(unavailable && { unavailable }),
    ...(terminating && { terminating }),
    ...(conflict && { conflict }),
  }
  return { address, service, candidates: byHash ?? candidates, rankedBy: ips[0] ?? address, interfaces, ...optional }
}

/** Whether two entries are the same. */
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
