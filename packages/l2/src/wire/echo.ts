/**
 * ICMP echo in IPv4, RFC 792 in RFC 791. A raw socket receives it with this header, and sends it without.
 *
 *     0         1     2        4    6      8     9       10         12       16            20     21     22         24   26         28
 *     | ver ihl | tos | length | id | frag | ttl | proto | checksum | source | destination | type | code | checksum | id | sequence | data …
 */
import { type Drop, drop, type Ip, ipv4At, isDrop, u8, u16 } from '@clarion/inet'
import { checksum } from './checksum.ts'
import { decodeEchoMessage, type EchoMessageDrop } from './echo-message.ts'

const IPV4_HEADER = 20
const ICMP_HEADER = 8
const FRAGMENT = 0x3fff // more fragments follow, or it is not the first
const ICMP = 1

/** Its data is ignored. */
export interface Echo {
  readonly kind: 'request' | 'reply'
  readonly source: Ip
  readonly destination: Ip
  readonly id: number
  readonly sequence: number
}

export type EchoDrop = EchoMessageDrop | 'echo-not-icmp-in-ipv4' | 'echo-fragment'

/** Bytes past the length in the header are Ethernet padding. */
export function decodeEcho(b: Uint8Array): Echo | Drop<EchoDrop> {
  const header = (u8(b, 0) & 0x0f) * 4
  if (b.length < IPV4_HEADER + ICMP_HEADER || b.length < header + ICMP_HEADER) return drop('echo-truncated')
  if (u8(b, 0) >> 4 !== 4 || header < IPV4_HEADER || u8(b, 9) !== ICMP) return drop('echo-not-icmp-in-ipv4')
  const length = u16(b, 2)
  if (length < header + ICMP_HEADER || b.length < length) return drop('echo-truncated')
  if ((u16(b, 6) & FRAGMENT) !== 0) return drop('echo-fragment')
  if (checksum(b, 0, header) !== 0) return drop('echo-checksum')
  const message = decodeEchoMessage(b.subarray(header, length), 'ipv4')
  if (isDrop(message)) return message
  const { kind, id, sequence } = message
  return { kind, source: ipv4At(b, 12), destination: ipv4At(b, 16), id, sequence }
}
