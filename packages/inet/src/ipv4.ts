/**
 * Converts IPv4 addresses to and from bytes and integers. This runs for each frame, so it avoids the allocations of ipaddr.js.
 */
import type { Ip } from './address.ts'
import { u8 } from './bytes.ts'

const CHAR_ZERO = 48 // '0'
const CHAR_DOT = 46

/** Converts an IPv4 address to an unsigned 32-bit integer. It does not check that `ip` is IPv4. */
export function ipv4Int(ip: Ip): number {
  let address = 0
  let octet = 0
  for (let i = 0; i < ip.length; i++) {
    const charCode = ip.charCodeAt(i)
    if (charCode === CHAR_DOT) {
      address = (address << 8) | octet
      octet = 0
    } else octet = octet * 10 + charCode - CHAR_ZERO
  }
  return ((address << 8) | octet) >>> 0
}

/** Formats a 32-bit integer as a dotted address. */
export function ipv4Text(address: number): Ip {
  return `${address >>> 24}.${(address >>> 16) & 255}.${(address >>> 8) & 255}.${address & 255}` as Ip
}

/** Reads the address in the four bytes at `offset`. */
export function ipv4At(b: Uint8Array, offset: number): Ip {
  return `${u8(b, offset)}.${u8(b, offset + 1)}.${u8(b, offset + 2)}.${u8(b, offset + 3)}` as Ip
}
