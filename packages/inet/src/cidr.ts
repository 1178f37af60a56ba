import type { Family, Ip } from './address.ts'
import { BITS, familyOf, ipFromInt, ipToInt, parseIp } from './ip.ts'

export interface Cidr {
  readonly family: Family
  /** The network address as an integer. Its host bits are zero. */
  readonly first: bigint
  /** Prefix length. */
  readonly length: number
}

const IPV4_MAPPED_BITS = 96 // ::ffff:0:0/96, RFC 4291 §2.5.5.2

/**
 * Parses exactly what Go's net.ParseCIDR accepts, and clears the host bits. Returns undefined for anything else. An IPv4-mapped
 * network of 96 bits or more becomes the IPv4 network, as Go prints it.
 */
export function parseCidr(text: string): Cidr | undefined {
  const slash = text.indexOf('/')
  if (slash < 0) return undefined
  const address = text.slice(0, slash)
  const ip = parseIp(address)
  const length = parsePrefixLength(text.slice(slash + 1))
  if (ip === undefined || length === undefined) return undefined
  const writtenFamily: Family = address.includes(':') ? 'ipv6' : 'ipv4'
  if (length > BITS[writtenFamily]) return undefined
  if (familyOf(ip) === writtenFamily) return cidrOf(writtenFamily, ipToInt(ip), length)
  // The address is IPv4-mapped, such as ::ffff:192.0.2.0, and parseIp has turned it into IPv4.
  if (length >= IPV4_MAPPED_BITS) return cidrOf('ipv4', ipToInt(ip), length - IPV4_MAPPED_BITS)
  return cidrOf('ipv6', (0xffffn << 32n) | ipToInt(ip), length)
}

/** Accepts any number of digits, including leading zeros, as Go does. */
function parsePrefixLength(digits: string): number | undefined {
  return /^[0-9]+$/.test(digits) ? Number(digits) : undefined
}

/** Returns the network of this prefix length that contains the address. */
export function cidrOf(family: Family, address: bigint, length: number): Cidr {
  const hostBits = BigInt(BITS[family] - length)
  return { family, first: (address >> hostBits) << hostBits, length }
}

/** Formats a network like `192.0.2.0/24`. */
export function cidrText(cidr: Cidr): string {
  return `${ipFromInt(cidr.first, cidr.family)}/${cidr.length}`
}

/** Counts the addresses of a network, including its first and last. */
export function cidrSize(cidr: Cidr): bigint {
  return 1n << BigInt(BITS[cidr.family] - cidr.length)
}

/** The last address as an integer. */
export function cidrLast(cidr: Cidr): bigint {
  return cidr.first + cidrSize(cidr) - 1n
}

export function cidrContains(cidr: Cidr, ip: Ip): boolean {
  if (familyOf(ip) !== cidr.family) return false
  const hostBits = BigInt(BITS[cidr.family] - cidr.length)
  return ipToInt(ip) >> hostBits === cidr.first >> hostBits
}

/** Networks overlap only if one contains the other, so it is enough to compare the shorter prefix. */
export function cidrsOverlap(a: Cidr, b: Cidr): boolean {
  if (a.family !== b.family) return false
  const hostBits = BigInt(BITS[a.family] - Math.min(a.length, b.length))
  return a.first >> hostBits === b.first >> hostBits
}
