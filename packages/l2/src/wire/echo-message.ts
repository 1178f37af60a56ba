/**
 * An ICMP or ICMPv6 echo message without its IP header, as a raw socket sends it: RFC 792, RFC 4443 §4.1 and §4.2.
 *
 *     0      1      2          4    6          8
 *     | type | code | checksum | id | sequence | data …
 *
 * The ICMPv6 checksum covers the IP addresses. Linux computes and verifies it (RFC 3542 §3.1), so this file writes 0 and ignores it.
 */
import { type Drop, drop, type Family, putU16, u8, u16 } from '@clarion/inet'
import { checksum } from './checksum.ts'

const TYPES = { ipv4: { request: 8, reply: 0 }, ipv6: { request: 128, reply: 129 } } as const
const LENGTH = 8

/** The header of an echo request or reply. The payload is ignored, and our own requests have none. */
export interface EchoMessage {
  readonly family: Family
  readonly kind: 'request' | 'reply'
  readonly id: number
  readonly sequence: number
}

export type EchoMessageDrop = 'echo-truncated' | 'echo-checksum' | 'echo-other-type'

export function decodeEchoMessage(b: Uint8Array, family: Family): EchoMessage | Drop<EchoMessageDrop> {
  if (b.length < LENGTH) return drop('echo-truncated')
  if (family === 'ipv4' && checksum(b) !== 0) return drop('echo-checksum')
  const { request, reply } = TYPES[family]
  const type = u8(b, 0)
  if (type !== request && type !== reply) return drop('echo-other-type')
  return { family, kind: type === request ? 'request' : 'reply', id: u16(b, 4), sequence: u16(b, 6) }
}

export function encodeEchoMessage({ family, kind, id, sequence }: EchoMessage): Uint8Array {
  const b = new Uint8Array(LENGTH)
  b[0] = TYPES[family][kind]
  putU16(b, 4, id)
  putU16(b, 6, sequence)
  if (family === 'ipv4') putU16(b, 2, checksum(b))
  return b
}
