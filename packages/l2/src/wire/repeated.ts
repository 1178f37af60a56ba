/**
 * Caches the strings of MACs and IP addresses that are read from frames, because on a LAN the same few clients request the same few
 * addresses. The caches have a fixed size, and a new address evicts the one in its slot. So a flood of other addresses costs time, but
 * never memory.
 */
import { type Ip, ipFromBytes, ipv4At, type Mac, macAt, u16, u32 } from '@clarion/inet'

// The cache sizes are powers of two. They suffice for the clients of a LAN, and for the addresses of a large cluster.
const MAC_SLOTS = 4_096
const IP_SLOTS = 16_384

// Parallel arrays: a slot has its address as a number in `…Keys`, where -1 means empty, and as a string in `macs` or `ips`.
const macKeys = new Float64Array(MAC_SLOTS).fill(-1)
const macs: Mac[] = []
const ipKeys = new Float64Array(IP_SLOTS).fill(-1)
const ips: Ip[] = []

/** Reads a MAC like `macAt`, but reuses the cached string if there is one. */
export function repeatedMacAt(b: Uint8Array, offset: number): Mac {
  const low = u32(b, offset + 2)
  const key = u16(b, offset) * 2 ** 32 + low
  const slot = slotOf(low, MAC_SLOTS)
  const known = macs[slot]
  if (macKeys[slot] === key && known !== undefined) return known
  macKeys[slot] = key
  const text = macAt(b, offset)
  macs[slot] = text
  return text
}

/** Reads an IPv4 address like `ipv4At`, but reuses the cached string if there is one. */
export function repeatedIpv4At(b: Uint8Array, offset: number): Ip {
  const key = u32(b, offset)
  const slot = slotOf(key, IP_SLOTS)
  const known = ips[slot]
  if (ipKeys[slot] === key && known !== undefined) return known
  ipKeys[slot] = key
  const text = ipv4At(b, offset)
  ips[slot] = text
  return text
}

/** Slot n has its address as four 32-bit words from 4n on, and its string at n in `ipv6s`. */
const ipv6Keys = new Uint32Array(4 * IP_SLOTS)
const ipv6s: Ip[] = []

/** Reads an IPv6 address, and reuses the cached string if there is one. */
export function repeatedIpv6At(b: Uint8Array, offset: number): Ip {
  const slot = slotOf(u32(b, offset + 12), IP_SLOTS)
  const known = ipv6s[slot]
  let isSame = known !== undefined
  for (let i = 0; i < 4; i++) {
    const word = u32(b, offset + 4 * i)
    if (ipv6Keys[4 * slot + i] !== word) isSame = false
    ipv6Keys[4 * slot + i] = word
  }
  if (known !== undefined && isSame) return known
  const text = ipFromBytes(b.subarray(offset, offset + 16)) ?? NO_IPV6
  ipv6s[slot] = text
  return text
}

const NO_IPV6 = '::' as Ip

/** Returns the cache slot of a key. It mainly uses the low bits, in which addresses differ most. */
function slotOf(key: number, slots: number): number {
  return (key ^ (key >>> 14)) & (slots - 1)
}
