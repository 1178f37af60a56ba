/** The entries of a pool's `addresses`: a CIDR, or `start-end` (metallb-compatibility.md#objects). */

import type { Family, Ip } from './address.ts'
import { type Cidr, cidrOf, parseCidr } from './cidr.ts'
import { BITS, familyOf, ipToInt, parseIp } from './ip.ts'

export interface AddressesFault {
  readonly fault: 'AddressInvalid' | 'RangeReversed' | 'RangeMixesFamilies'
  /** A sentence for the person who wrote the entry. */
  readonly message: string
}

/**
 * Parses one entry into CIDRs in ascending order, or returns what is wrong with it. Host bits are cleared, and an address without
 * a prefix length is refused. A range becomes the fewest CIDRs that cover exactly its addresses.
 */
export function parseAddresses(entry: string): readonly Cidr[] | AddressesFault {
  const dash = entry.indexOf('-')
  if (dash >= 0) return parseRange(trimSpace(entry.slice(0, dash)), trimSpace(entry.slice(dash + 1)))
  const cidr = parseCidr(entry)
  return cidr === undefined ? { fault: 'AddressInvalid', message: whyNoCidr(entry) } : [cidr]
}

function parseRange(start: string, end: string): readonly Cidr[] | AddressesFault {
  const first = parseIp(start)
  if (first === undefined)
    return { fault: 'AddressInvalid', message: `the start of the range is not an address: ${quote(start)}` }
  const last = parseIp(end)
  if (last === undefined) return { fault: 'AddressInvalid', message: `the end of the range is not an address: ${quote(end)}` }
  if (familyOf(first) !== familyOf(last)) {
    return { fault: 'RangeMixesFamilies', message: `a range has one family, and ${first} and ${last} have two` }
  }
  if (ipToInt(first) > ipToInt(last))
    return { fault: 'RangeReversed', message: `the start of the range, ${first}, is after its end, ${last}` }
  return rangeCidrs(first, last)
}

/** Returns the fewest CIDRs that cover exactly `first` to `last`, ascending. Both must be of one family, with first <= last. */
export function rangeCidrs(first: Ip, last: Ip): readonly Cidr[] {
  const family = familyOf(first)
  const end = ipToInt(last)
  const cidrs: Cidr[] = []
  for (let start = ipToInt(first); start <= end; ) {
    const hostBits = maxHostBits(start, end, family)
    cidrs.push(cidrOf(family, start, BITS[family] - hostBits))
    start += 1n << BigInt(hostBits)
  }
  return cidrs
}

/** Returns the number of host bits of the largest CIDR that begins at `start` and does not go past `end`. */
function maxHostBits(start: bigint, end: bigint, family: Family): number {
  let hostBits = 0
  while (hostBits < BITS[family]) {
    const size = 1n << BigInt(hostBits + 1)
    if (start % size !== 0n || start + size - 1n > end) break
    hostBits++
  }
  return hostBits
}

/**
 * Trims white space as Go's strings.TrimSpace does. JavaScript's trim would also remove a byte order mark, and leave U+0085. It
 * uses loops, because `\s+$` takes quadratic time on a long run of spaces.
 */
function trimSpace(text: string): string {
  let from = 0
  let to = text.length
  while (from < to && SPACE.test(text.charAt(from))) from++
  while (from < to && SPACE.test(text.charAt(to - 1))) to--
  return text.slice(from, to)
}

/** Unicode's White_Space. */
const SPACE = /[\t-\r \u0085\u00a0\u1680\u2000-\u200a\u2028\u2029\u202f\u205f\u3000]/

function whyNoCidr(entry: string): string {
  const ip = parseIp(entry)
  if (ip !== undefined) return `an address alone is not a CIDR: write ${ip}/${BITS[familyOf(ip)]}`
  return `neither a CIDR nor a range of addresses: ${quote(entry)}`
}

/**
 * Quotes an entry for a message, escaped and cut to 60 characters. It names the first non-ASCII character, because a dash that
 * was copied from a web page looks like the hyphen of a range.
 */
function quote(text: string): string {
  const nonAsciiCode = text.charCodeAt(text.search(/[^\0-\x7f]/))
  const hint = Number.isNaN(nonAsciiCode)
    ? ''
    : ` (it contains the character U+${nonAsciiCode.toString(16).toUpperCase().padStart(4, '0')}: type it anew)`
  return `${JSON.stringify(text.length > 60 ? `${text.slice(0, 60)}…` : text)}${hint}`
}
