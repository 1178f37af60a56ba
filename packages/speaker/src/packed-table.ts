/**
 * The table as it crosses threads. Each entry names every candidate, and postMessage copies each mention of a name: 200,000 strings for 200
 * Services on 1,000 nodes. So a message has each name once, and its entries have numbers. After a cordon only the places of the
 * cordoned candidates cross, so each side remembers the last entries.
 */
import type { TableDelta, TableEntry } from '@clarion/core'
import type { Ip } from '@clarion/inet'
import type { ToBgpWorker } from './bgp-protocol.ts'
import { differsOnlyInCordons, findGaps, withGaps } from './cordons.ts'
import type { ToWorker } from './protocol.ts'

type Message = ToWorker | ToBgpWorker
type Table = Extract<ToWorker, { type: 'table' }>
type NodeList = 'candidates' | 'preferred' | 'lasting' | 'unavailable' | 'terminating'
type Entry<List> = Omit<TableEntry, NodeList> & { readonly candidates: List } & { readonly [K in NodeList]?: List | undefined }
type Delta<List> = Extract<TableDelta, { do: 'delete' }> | { readonly do: 'set'; readonly entry: Entry<List> }
type Cordon = { readonly do: 'cordon'; readonly address: Ip; readonly gaps: readonly number[] }

/** Each thread has one, and passes it with every message. */
export type LastEntries = Map<Ip, TableEntry>

interface PackedTable extends Omit<Table, 'deltas'> {
  /** V8 keeps one copy of each key of objects, so the entries of all messages share their names. */
  readonly numbers: Readonly<Record<string, number>>
  /** The nodes of all lists in a row. The entries have the lengths of their lists. */
  readonly nodes: Uint32Array
  readonly deltas: readonly (Delta<number> | Cordon)[]
}

export type PackedMessage = Exclude<Message, Table> | PackedTable

export function packMessage(message: Message, last: LastEntries): PackedMessage {
  if (message.type !== 'table') return message
  const numbers = new Map<string, number>()
  const lists: (readonly string[])[] = []
  const setAside = (list: readonly string[]): number => {
    lists.push(list)
    return list.length
  }
  const deltas = message.deltas.map((delta) => {
    const packed = packCordon(delta, last) ?? mapLists(delta, setAside)
    remember(delta, last)
    return packed
  })
  const nodes = new Uint32Array(lists.reduce((sum, { length }) => sum + length, 0))
  let at = 0
  for (const list of lists) for (const name of list) nodes[at++] = numbers.get(name) ?? numbers.set(name, numbers.size).size - 1
  return { ...message, deltas, nodes, numbers: Object.fromEntries(numbers) }
}

export function unpackMessage(message: PackedMessage, last: LastEntries): Message {
  if (message.type !== 'table') return message
  const { numbers, nodes, deltas, ...rest } = message
  const names: string[] = []
  for (const [name, number] of Object.entries(numbers)) names[number] = name
  let at = 0
  const readList = (length: number): readonly string[] => {
    const list = new Array<string>(length)
    for (let i = 0; i < length; i++) list[i] = names[nodes[at++] ?? 0] ?? ''
    return list
  }
  const unpacked = deltas.map((packed) => {
    const delta = packed.do === 'cordon' ? unpackCordon(packed, last) : mapLists(packed, readList)
    remember(delta, last)
    return delta
  })
  return { ...rest, deltas: unpacked }
}

function packCordon(delta: TableDelta, last: LastEntries): Cordon | undefined {
  if (delta.do === 'delete') return undefined
  const { entry } = delta
  const before = last.get(entry.address)
  const gaps = before && differsOnlyInCordons(before, entry) ? findGaps(entry) : undefined
  return gaps && { do: 'cordon', address: entry.address, gaps }
}

function unpackCordon({ address, gaps }: Cordon, last: LastEntries): TableDelta {
  const before = last.get(address)
  if (before === undefined) throw new Error(`the worker has missed the entry of ${address}`)
  return { do: 'set', entry: withGaps(before, gaps) }
}

function remember(delta: TableDelta, last: LastEntries): void {
  if (delta.do === 'set') last.set(delta.entry.address, delta.entry)
  else last.delete(delta.address)
}

function mapLists<From, To>(delta: Delta<From>, convert: (list: From) => To): Delta<To> {
  if (delta.do === 'delete') return delta
  const { candidates, preferred, lasting, unavailable, terminating, ...rest } = delta.entry
  const entry = {
    candidates: convert(candidates),
    ...rest,
    ...(preferred !== undefined && { preferred: convert(preferred) }),
    ...(lasting !== undefined && { lasting: convert(lasting) }),
    ...(unavailable !== undefined && { unavailable: convert(unavailable) }),
    ...(terminating !== undefined && { terminating: convert(terminating) }),
  }
  return { do: 'set', entry }
}
