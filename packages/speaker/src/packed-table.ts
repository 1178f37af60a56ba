/**
 * The table as it crosses threads. Each entry names every candidate, and postMessage copies each mention of a name: 200,000 strings for 200
 * Services on 1,000 nodes. So a message has each name once, and its entries have numbers.
 */
import type { TableDelta, TableEntry } from '@clarion/core'
import type { ToBgpWorker } from './bgp-protocol.ts'
import type { ToWorker } from './protocol.ts'

type Message = ToWorker | ToBgpWorker
type Table = Extract<ToWorker, { type: 'table' }>
type NodeList = 'candidates' | 'preferred' | 'lasting' | 'unavailable' | 'terminating'
type Entry<List> = Omit<TableEntry, NodeList> & { readonly candidates: List } & { readonly [K in NodeList]?: List | undefined }
type Delta<List> = Extract<TableDelta, { do: 'delete' }> | { readonly do: 'set'; readonly entry: Entry<List> }

interface PackedTable extends Omit<Table, 'deltas'> {
  /** V8 keeps one copy of each key of objects, so the entries of all messages share their names. */
  readonly numbers: Readonly<Record<string, number>>
  /** The nodes of all lists in a row. The entries have the lengths of their lists. */
  readonly nodes: Uint32Array
  readonly deltas: readonly Delta<number>[]
}

export type PackedMessage = Exclude<Message, Table> | PackedTable

export function packMessage(message: Message): PackedMessage {
  if (message.type !== 'table') return message
  const numbers = new Map<string, number>()
  const lists: (readonly string[])[] = []
  const setAside = (list: readonly string[]): number => {
    lists.push(list)
    return list.length
  }
  const deltas = message.deltas.map((delta) => mapLists(delta, setAside))
  const nodes = new Uint32Array(lists.reduce((sum, { length }) => sum + length, 0))
  let at = 0
  for (const list of lists) for (const name of list) nodes[at++] = numbers.get(name) ?? numbers.set(name, numbers.size).size - 1
  return { ...message, deltas, nodes, numbers: Object.fromEntries(numbers) }
}

export function unpackMessage(message: PackedMessage): Message {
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
  return { ...rest, deltas: deltas.map((delta) => mapLists(delta, readList)) }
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
