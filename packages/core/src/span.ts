/** A span is a range of addresses of one family, stored as its two ends. It is never expanded, so a /8 costs as much as one address. */
import {
  type AddressesFault,
  BITS,
  type Cidr,
  cidrLast,
  type Family,
  familyOf,
  type Ip,
  ipFromInt,
  ipToInt,
  parseAddresses,
  parseIp,
} from '@clarion/inet'
import { firstPlace } from './sorted.ts'

export interface Span {
  readonly family: Family
  readonly first: bigint
  /** The last address, which is part of the span. */
  readonly last: bigint
}

/** Parses an address, a range or a CIDR. A result with the field `fault` is a failure. */
export function parseSpan(entry: string): Span | AddressesFault {
  const ip = parseIp(entry)
  if (ip !== undefined) return spanOf(ip)
  const cidrs = parseAddresses(entry)
  if ('fault' in cidrs) return cidrs
  const [low] = cidrs
  const high = cidrs.at(-1)
  if (low === undefined || high === undefined) return { fault: 'AddressInvalid', message: 'there is no address in it' }
  return { family: low.family, first: low.first, last: cidrLast(high) }
}

/** Parses entries into the fewest sorted spans. Entries that cannot be parsed are left out. */
export function parseSpans(entries: readonly string[] = []): readonly Span[] {
  return joinSpans(entries.map(parseSpan).filter((parsed) => 'family' in parsed))
}

export function spanOf(ip: Ip): Span {
  const at = ipToInt(ip)
  return { family: familyOf(ip), first: at, last: at }
}

export function spanOfCidr(cidr: Cidr): Span {
  return { family: cidr.family, first: cidr.first, last: cidrLast(cidr) }
}

/** Formats a span as `192.0.2.40`, as a CIDR if it is exactly one, or else as `192.0.2.40-192.0.2.49`. */
export function spanText({ family, first, last }: Span): string {
  const low = ipFromInt(first, family)
  if (first === last) return low
  const size = last - first + 1n
  // A CIDR has a size that is a power of two, and begins at a multiple of that size.
  const isCidr = (size & (size - 1n)) === 0n && first % size === 0n
  return isCidr ? `${low}/${BITS[family] - (size.toString(2).length - 1)}` : `${low}-${ipFromInt(last, family)}`
}

export function spanSize({ first, last }: Span): bigint {
  return last - first + 1n
}

/** Counts the addresses of a span, without those that avoidBuggyIPs leaves out. A lone .0 then counts as 0, and not as -1 as in MetalLB. */
export function countAddresses(span: Span, { avoidBuggyIps }: { readonly avoidBuggyIps: boolean }): bigint {
  const avoids = avoidBuggyIps && span.family === 'ipv4'
  return spanSize(span) - (avoids ? ending(0n, span) + ending(255n, span) : 0n)
}

/** Counts the IPv4 addresses of a span that end in this byte. */
function ending(byte: bigint, { first, last }: Span): bigint {
  // `(n - byte) >> 8` grows by one at each address n that ends in `byte`.
  return ((last - byte) >> 8n) - ((first - 1n - byte) >> 8n)
}

/** Returns the intersection of two spans, or undefined if they have no address in common. */
export function spansMeet(a: Span, b: Span): Span | undefined {
  const { first } = a.first < b.first ? b : a
  const { last } = a.last < b.last ? a : b
  return a.family === b.family && first <= last ? { family: a.family, first, last } : undefined
}

/** Whether `a` ends before `b` begins. All of IPv4 comes before IPv6. */
const isBefore = (a: Span, b: Span): boolean => (a.family === b.family ? a.last < b.first : a.family === 'ipv4')

/** IPv4 before IPv6, then by the first address. */
export function compareSpans(a: Span, b: Span): number {
  if (a.family !== b.family) return a.family === 'ipv4' ? -1 : 1
  return Number(a.first - b.first)
}

/**
 * Returns the parts of the `sorted` spans that lie in `span`. They must be sorted by `compareSpans`, and must not overlap. Each part keeps
 * the other fields of its span.
 */
export function spansWithin<T extends Span>(sorted: readonly T[], span: Span): readonly T[] {
  const from = firstPlace(sorted, (other) => isBefore(other, span))
  const to = firstPlace(sorted, (other) => !isBefore(span, other))
  return sorted.slice(from, to).map((other) => (other.first === other.last ? other : { ...other, ...spansMeet(other, span) }))
}

/** Merges overlapping and adjacent spans, and sorts the result. */
export function joinSpans(spans: readonly Span[]): readonly Span[] {
  const joined: Span[] = []
  for (const { family, first, last } of spans.toSorted(compareSpans)) {
    const before = joined.at(-1)
    if (before?.family !== family || before.last + 1n < first) joined.push({ family, first, last })
    else if (before.last < last) joined[joined.length - 1] = { ...before, last }
  }
  return joined
}

/** The parts of `spans` that lie in none of `cuts`. Each part keeps the other fields of its span. */
export function subtractSpans<T extends Span>(spans: readonly T[], cuts: readonly Span[]): readonly T[] {
  const sorted = joinSpans(cuts)
  return spans.flatMap((span) => {
    const inside = spansWithin(sorted, span)
    const starts = [span.first, ...inside.map(({ last }) => last + 1n)]
    return starts.flatMap((first, i) => {
      const last = (inside[i]?.first ?? span.last + 1n) - 1n
      return first <= last ? { ...span, first, last } : []
    })
  })
}

/**
 * Flattens layers of spans into sorted spans that do not overlap. An address goes to the first layer that has it, and within that layer
 * to the span that begins first.
 */
export function overlaySpans<T extends Span>(...layers: readonly (readonly T[])[]): readonly T[] {
  let top: readonly T[] = []
  for (const layer of layers) {
    const apart: T[] = []
    for (const span of layer.toSorted(compareSpans)) {
      const before = apart.at(-1)
      if (before === undefined || isBefore(before, span)) apart.push(span)
      else if (before.last < span.last) apart.push({ ...span, first: before.last + 1n })
    }
    top = top.concat(subtractSpans(apart, top)).sort(compareSpans)
  }
  return top
}
