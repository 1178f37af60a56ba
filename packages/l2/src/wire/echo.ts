/**
 * Decodes an ICMP echo (RFC 792) in its IPv4 packet (RFC 791). A raw socket receives the IP header too, but sends without it.
 *
 *     0         1     2        4    6      8     9       10         12       16            20     21     22         24   26         28
 *     | ver ihl | tos | length | id | frag | ttl | proto | checksum | source | destination | type | code | checksum | id | sequence | data …
 */
import { type Drop, drop, type Ip, ipv4At, isDrop, u8, u16 } from '@clarion/inet'
import { checksum } from './checksum.ts'
import { decodeEchoMessage, type EchoMessageDrop } from './echo-message.ts'

const IPV4_HEADER = 20
const ICMP_HEADER = 8
const FRAGMENT = 0x3fff // The flag "more fragments", and the fragment offset.
const ICMP = 1

/** A received echo request or reply. Its payload is ignored. */
export interface Echo {
  readonly kind: 'request' | 'reply'
  readonly source: Ip
  readonly destination: Ip
  readonly id: number
  readonly sequence: number
}

export type EchoDrop = EchoMessageDrop | 'echo-not-icmp-in-ipv4' | 'echo-fragment'

/** Decodes an IPv4 packet with an ICMP echo. Bytes beyond the length in its header are Ethernet padding, and are ignored. */
export function decodeEcho(b: Uint8Array): Echo | Drop<EchoDrop> {
  const headerLength = (u8(b, 0) & 0x0f) * 4
  if (b.length < IPV4_HEADER + ICMP_HEADER || b.length < headerLength + ICMP_HEADER) return drop('echo-truncated')
  if (u8(b, 0) >> 4 !== 4 || headerLength < IPV4_HEADER || u8(b, 9) !== ICMP) return drop('echo-not-icmp-in-ipv4')
  const length = u16(b, 2)
  if (length < headerLength + ICMP_HEADER || b.length < length) return drop('echo-truncated')
  if ((u16(b, 6) & FRAGMENT) !== 0) return drop('echo-fragment')
  if (checksum(b, 0, headerLength) !== 0) return drop('echo-checksum')
  const message = decodeEchoMessage(b.subarray(headerLength, length), 'ipv4')
  if (isDrop(message)) return message
  const { kind, id, sequence } = message
  return { kind, source: ipv4At(b, 12), destination: ipv4At(b, 16), id, sequence }
}
