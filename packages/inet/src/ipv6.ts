/** Converts IPv6 addresses to bytes, and groups to text. This runs for each frame, so it avoids the allocations of ipaddr.js. */
import type { Ip } from './address.ts'
import { putU16 } from './bytes.ts'
import { ipv4Text } from './ipv4.ts'

/** The eight 16-bit groups of an IPv6 address, in order. */
export type Groups = readonly number[]

const CHAR_COLON = 58
const GROUPS = 8

/** Writes the 16 bytes of an IPv6 address at `offset`. It does not check that `ip` is IPv6. */
export function putIpv6(b: Uint8Array, offset: number, ip: Ip): void {
  const end = offset + 2 * GROUPS
  let at = offset
  let gap = end // The offset of `::`. It stays `end` if the address has none.
  let group = 0
  let previous = 0
  for (let i = 0; i <= ip.length; i++) {
    // A virtual colon after the text ends the last group.
    const c = i < ip.length ? ip.charCodeAt(i) : CHAR_COLON
    // Subtracting 87 maps 'a' to 10, and subtracting 48 maps '0' to 0.
    if (c !== CHAR_COLON) group = (group << 4) | (c - (c > 57 /* '9' */ ? 87 : 48))
    else if (previous === CHAR_COLON) gap = at
    else if (i > 0) {
      putU16(b, at, group)
      at += 2
      group = 0
    }
    previous = c
  }
  if (gap === end) return
  // Expand `::` by moving the groups behind it to the end, and filling the gap with zeros.
  const tailStart = end - (at - gap)
  b.copyWithin(tailStart, gap, at)
  b.fill(0, gap, tailStart)
}

/** Formats an address as in RFC 5952 §4. An IPv4-mapped address becomes IPv4 text, as Go prints it. */
export function ipv6Text(groups: Groups): Ip {
  const mapped = ipv4Mapped(groups)
  if (mapped !== undefined) return ipv4Text(mapped)
  const [start, length] = longestZeroRun(groups)
  const hex = groups.map((group) => group.toString(16))
  if (length < 2) return hex.join(':') as Ip
  return `${hex.slice(0, start).join(':')}::${hex.slice(start + length).join(':')}` as Ip
}

/** The IPv4 address inside ::ffff:0:0/96 (RFC 4291 §2.5.5.2). */
function ipv4Mapped(groups: Groups): number | undefined {
  const [a, b, c, d, e, marker, high = 0, low = 0] = groups
  if (a || b || c || d || e || marker !== 0xffff) return undefined
  return high * 0x1_0000 + low
}

/** The first of the longest runs of zero groups (RFC 5952 §4.2.3). */
function longestZeroRun(groups: Groups): readonly [start: number, length: number] {
  let bestStart = 0
  let bestLength = 0
  let length = 0
  for (const [i, group] of groups.entries()) {
    length = group === 0 ? length + 1 : 0
    if (length > bestLength) {
      bestLength = length
      bestStart = i + 1 - length
    }
  }
  return [bestStart, bestLength]
}
