/**
 * Packs table messages, so that they are cheap to copy from the main thread to the worker. Each entry names every candidate node, and
 * postMessage copies each mention: 200,000 strings for 200 Services on 1,000 nodes. So a packed message has each name once, and refers to
 * it by a number. After a cordon only the indexes of the cordoned candidates are sent, which is why both threads remember the last
 * entries.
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
/** A delta that changes only an entry's `lasting` list (cordons.ts). `gaps` are the indexes of the candidates that this list omits. */
type Cordon = { readonly do: 'cordon'; readonly address: Ip; readonly gaps: readonly number[] }

/**
 * The last entry sent for each address. Each thread keeps its own map, and passes it to every call of `packMessage` or `unpackMessage`. The
 * two maps stay equal only if each packed message is unpacked exactly once, and in order.
 */
export type LastEntries = Map<Ip, TableEntry>

interface PackedTable extends Omit<Table, 'deltas'> {
  /**
   * Maps each node's name to its number. The names are object keys, which V8 interns, so the entries of all messages share these strings.
   */
  readonly numbers: Readonly<Record<string, number>>
  /** The node numbers of all lists, concatenated. In `deltas`, each list is replaced by its length. */
  readonly nodes: Uint32Array
  readonly deltas: readonly (Delta<number> | Cordon)[]
}

export type PackedMessage = Exclude<Message, Table> | PackedTable

export function packMessage(message: Message, last: LastEntries): PackedMessage {
  if (message.type !== 'table') return message
  const numbers = new Map<string, number>()
  const lists: (readonly string[])[] = []
  const collectList = (list: readonly string[]): number => {
    lists.push(list)
    return list.length
  }
  const deltas = message.deltas.map((delta) => {
    const packed = packCordon(delta, last) ?? mapLists(delta, collectList)
    remember(delta, last)
    return packed
  })
  const nodes = new Uint32Array(lists.reduce((sum, { length }) => sum + length, 0))
  let at = 0
  for (const list of lists) {
    for (const name of list) {
      let number = numbers.get(name)
      if (number === undefined) {
        number = numbers.size
        numbers.set(name, number)
      }
      nodes[at++] = number
    }
  }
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

/** Converts each list of nodes in a delta. The lists are visited in a fixed order, on which `PackedTable.nodes` relies. */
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
