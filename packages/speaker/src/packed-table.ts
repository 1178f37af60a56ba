/**
 * The table as it crosses threads. Each entry names every candidate, and postMessage copies each mention of a name: 200,000 strings for 200
 * Services on 1,000 nodes. So a message has each name once, and its entries have numbers.
 */
import type { TableDelta, TableEntry } from '@clarion/core'
import type { ToBgpWorker } from './bgp-protocol.ts'
import type { ToWorker } from './protocol.ts'

type Message = ToWorker | ToBgpWorker
type Table = Extract<ToWorker, { type: 'table' }>
type NodeList = 'candidates' | 'preferred' | 'lasting' | 'unavailable'
type Entry<List> = Omit<TableEntry, NodeList> & { readonly candidates: List } & { readonly [K in NodeList]?: List | undefined }
type Delta<List> = Extract<TableDelta, { do: 'delete' }> | { readonly do: 'set'; readonly entry: Entry<List> }

interface PackedTable extends Omit<Table, 'deltas'> {
  /** V8 keeps one copy of each key of objects, so the entries of all messages share their names. */
  readonly numbers: Readonly<Record<string, number>>
  readonly deltas: readonly Delta<readonly number[]>[]
}

export type PackedMessage = Exclude<Message, Table> | PackedTable

export function packMessage(message: Message): PackedMessage {
  if (message.type !== 'table') return message
  const numbers = new Map<string, number>()
  const numberOf = (name: string): number => numbers.get(name) ?? numbers.set(name, numbers.size).size - 1
  const deltas = message.deltas.map((delta) => mapNodes(delta, numberOf))
  return { ...message, deltas, numbers: Object.fromEntries(numbers) }
}

export function unpackMessage(message: PackedMessage): Message {
  if (message.type !== 'table') return message
  const { numbers, deltas, ...rest } = message
  const names: string[] = []
  for (const [name, number] of Object.entries(numbers)) names[number] = name
  const nameOf = (number: number): string => names[number] ?? ''
  return { ...rest, deltas: deltas.map((delta) => mapNodes(delta, nameOf)) }
}

function mapNodes<From, To>(delta: Delta<readonly From[]>, convert: (node: From) => To): Delta<readonly To[]> {
  if (delta.do === 'delete') return delta
  const { candidates, preferred, lasting, unavailable, ...rest } = delta.entry
  const entry = {
    candidates: candidates.map(convert),
    ...rest,
    ...(preferred && { preferred: preferred.map(convert) }),
    ...(lasting && { lasting: lasting.map(convert) }),
    ...(unavailable && { unavailable: unavailable.map(convert) }),
  }
  return { do: 'set', entry }
}
