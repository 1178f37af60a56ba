/** Finds addresses that occur in more than one entry of spec.addresses, in one pool or in several. */
import { type Cidr, cidrLast } from '@clarion/inet'
import { byText, type ConfigFault, faultAt, itemOf, type Place } from './fault.ts'

/** One entry of a pool's addresses, and its networks. */
export interface AddressEntry {
  /** The place of the list of addresses, in which this entry has the position `index`. */
  readonly place: Place
  readonly index: number
  readonly written: string
  readonly cidrs: readonly Cidr[]
  /** When the entry's pool was created. Without a time, the pool counts as the youngest. */
  readonly created?: number | undefined
}

interface Network {
  readonly cidr: Cidr
  readonly last: bigint
  readonly entry: AddressEntry
}

/**
 * Returns errors for entries that overlap, at most one for each pair. It is reported on the later entry, by the age of its pool, then its
 * name, then the position. If networks nest three deep, each is reported against the outermost. Two networks are either apart or nested, so
 * one scan of the sorted networks is enough: O(n log n).
 */
export function findOverlaps(entries: readonly AddressEntry[]): readonly ConfigFault[] {
  const faults = new Map<string, ConfigFault>()
  let outer: Network | undefined
  for (const inner of entries.flatMap(networksOf).sort(byPosition)) {
    if (outer === undefined || outer.cidr.family !== inner.cidr.family || inner.cidr.first > outer.last) {
      outer = inner
      continue
    }
    const [earlier, later] = byEntry(outer.entry, inner.entry) <= 0 ? [outer, inner] : [inner, outer]
    const pair = JSON.stringify([later, earlier].map(({ entry }) => [entry.place.object, entry.index]))
    if (!faults.has(pair)) faults.set(pair, overlap(later, earlier))
  }
  return [...faults.values()]
}

function networksOf(entry: AddressEntry): readonly Network[] {
  return entry.cidrs.map((cidr) => ({ cidr, last: cidrLast(cidr), entry }))
}

/** Sorts networks by their first address, and the wider one first if that is equal. */
function byPosition(a: Network, b: Network): number {
  if (a.cidr.family !== b.cidr.family) return a.cidr.family === 'ipv4' ? -1 : 1
  if (a.cidr.first !== b.cidr.first) return a.cidr.first < b.cidr.first ? -1 : 1
  return a.cidr.length - b.cidr.length || byEntry(a.entry, b.entry)
}

function byEntry(a: AddressEntry, b: AddressEntry): number {
  const [created, other] = [a.created ?? Number.MAX_VALUE, b.created ?? Number.MAX_VALUE]
  return created - other || byText(a.place.object, b.place.object) || a.index - b.index || byText(a.written, b.written)
}

function overlap(later: Network, earlier: Network): ConfigFault {
  const { object, field } = itemOf(earlier.entry.place, earlier.entry.index)
  return faultAt(
    itemOf(later.entry.place, later.entry.index),
    'AddressesOverlap',
    later.entry.written,
    `${later.entry.written} overlaps with already defined CIDR ${earlier.entry.written} of ${object}, ${field}`, // tools match on MetalLB's words
  )
}
