import ipaddr from 'ipaddr.js'
import type { Family, Ip } from './address.ts'
import { putU32, u16, u32 } from './bytes.ts'
import { ipv4At, ipv4Int, ipv4Text } from './ipv4.ts'
import { ipv6Text, putIpv6 } from './ipv6.ts'

/** The length of an address in bits. */
export const BITS: Readonly<Record<Family, number>> = { ipv4: 32, ipv6: 128 }

/** The longest address has 45 characters: six groups, followed by a dotted IPv4 address. */
const ADDRESS_CHARACTERS = /^[0-9a-f:.]{2,45}$/i
/** Matches `:::` or a single trailing colon, which ipaddr.js would accept. */
const STRAY_COLON = /:::|[^:]:$/

/**
 * Returns the canonical form of an address, or undefined. It accepts exactly what Go's net.ParseIP does: no leading zeros in
 * IPv4, no spaces, no zones. ipaddr.js alone would read 010.0.0.1 as 8.0.0.1. An IPv4-mapped IPv6 address becomes the IPv4
 * address.
 */
export function parseIp(text: string): Ip | undefined {
  if (!ADDRESS_CHARACTERS.test(text)) return undefined
  // Valid IPv4 text is canonical already.
  if (!text.includes(':')) return ipaddr.IPv4.isValidFourPartDecimal(text) ? (text as Ip) : undefined
  const groups = replaceDottedTail(text)
  if (groups === undefined || STRAY_COLON.test(groups) || !ipaddr.IPv6.isValid(groups)) return undefined
  return ipaddr.process(groups).toString() as Ip
}

/** Writes a dotted tail (RFC 4291 §2.2) as two groups, because ipaddr.js would read ::1.2.3.4 as ::ffff:1.2.3.4. */
function replaceDottedTail(text: string): string | undefined {
  if (!text.includes('.')) return text
  const tailAt = text.lastIndexOf(':') + 1
  const tail = parseIp(text.slice(tailAt))
  if (tail === undefined) return undefined
  const bits = ipv4Int(tail)
  return `${text.slice(0, tailAt)}${(bits >>> 16).toString(16)}:${(bits & 0xffff).toString(16)}`
}

export type AddressRange = ReturnType<(ipaddr.IPv4 | ipaddr.IPv6)['range']>

/** The special range that holds the address, such as `loopback`, `linkLocal` or `multicast`; otherwise `unicast`. */
export function classifyIp(ip: Ip): AddressRange {
  return ipaddr.parse(ip).range()
}

export function familyOf(ip: Ip): Family {
  return ip.includes(':') ? 'ipv6' : 'ipv4'
}

export function ipToInt(ip: Ip): bigint {
  if (familyOf(ip) === 'ipv4') return BigInt(ipv4Int(ip))
  const b = ipBytes(ip)
  return [0, 4, 8, 12].reduce((value, offset) => (value << 32n) | BigInt(u32(b, offset)), 0n)
}

/** Throws a RangeError if the value does not fit the family. An IPv6 value inside ::ffff:0:0/96 becomes the IPv4 address. */
export function ipFromInt(value: bigint, family: Family): Ip {
  if (value < 0n || value >> BigInt(BITS[family]) !== 0n) throw new RangeError(`no ${family} address: ${value}`)
  if (family === 'ipv4') return ipv4Text(Number(value))
  return ipv6Text(Array.from({ length: 8 }, (_, i) => Number((value >> BigInt(112 - 16 * i)) & 0xffffn)))
}

/** Returns the 4 or 16 bytes of the address, in network order. */
export function ipBytes(ip: Ip): Uint8Array {
  const isIpv4 = familyOf(ip) === 'ipv4'
  const b = new Uint8Array(isIpv4 ? 4 : 16)
  if (isIpv4) putU32(b, 0, ipv4Int(ip))
  else putIpv6(b, 0, ip)
  return b
}

/** Reads an address from 4 or 16 bytes, and returns undefined for other lengths. An IPv4-mapped address becomes IPv4. */
export function ipFromBytes(b: Uint8Array): Ip | undefined {
  if (b.length === 4) return ipv4At(b, 0)
  return b.length === 16 ? ipv6Text(Array.from({ length: 8 }, (_, i) => u16(b, 2 * i))) : undefined
}
