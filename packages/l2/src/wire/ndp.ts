/**
 * Neighbour solicitations and advertisements, RFC 4861 §4.3 and §4.4 in IPv6 in Ethernet (RFC 2464).
 *
 *     0             6        12       14    18       20   21    22       38            54     55     56         58      59   62       78
 *     | destination | source | 0x86dd | 6.. | length | 58 | 255 | source | destination | type | code | checksum | flags | 0  | target | options
 *
 * An option: | type | length in units of 8 bytes | value |
 */
import { type Drop, drop, type Ip, ipBytes, type Mac, putIpv6, putU16, u8, u16, u32 } from '@clarion/inet'
import { ETHERNET_HEADER, ETHERTYPE_IPV6 } from '@clarion/link/wire'
import { checksum } from './checksum.ts'
import { putMac } from './put-mac.ts'
import { repeatedIpv6At, repeatedMacAt } from './repeated.ts'

const ROUTER_SOLICITATION = 133
const SOLICITATION = 135
const ADVERTISEMENT = 136
const ICMPV6 = 58 // IANA, protocol numbers
const HOP_LIMIT = 255 // RFC 4861 §7.1: this value proves that no router has forwarded the packet.
// Offsets in the frame, as in the diagram above.
const SOURCE = 22
const DESTINATION = 38
const MESSAGE = 54
const TARGET = 62
const OPTIONS = 78
const OPTION_UNIT = 8
const SOURCE_MAC = 1 // RFC 4861 §4.6.1
const TARGET_MAC = 2
const NONCE = 14 // RFC 3971 §5.3.2
// The flags of an advertisement.
const ROUTER = 0x80
const SOLICITED = 0x40
const OVERRIDE = 0x20

interface Addressed {
  readonly destinationMac: Mac
  readonly sourceMac: Mac
  readonly source: Ip
  readonly destination: Ip
  /** The address that is asked for or advertised. */
  readonly target: Ip
  /** The link-layer address option: the sender's MAC in a solicitation, and the target's MAC in an advertisement. */
  readonly linkMac?: Mac
}

export interface Solicitation extends Addressed {
  readonly kind: 'solicitation'
  /** The nonce option, if it has six bytes, written like a MAC. Longer nonces are ignored. */
  readonly nonce?: Mac
}

export interface Advertisement extends Addressed {
  readonly kind: 'advertisement'
  readonly router: boolean
  readonly solicited: boolean
  readonly override: boolean
}

export type NdpFrame = Solicitation | Advertisement

export type NdpFrameDrop =
  | 'ndp-in-no-frame'
  | 'ndp-other-ethertype'
  | 'ndp-not-icmp6' // fragments too: RFC 6980 forbids them here
  | 'ndp-truncated'
  | 'ndp-other-type'
  | 'ndp-hop-limit'
  | 'ndp-code'
  | 'ndp-checksum'
  | 'ndp-target-is-group'
  | 'ndp-source-is-group'
  | 'ndp-ipv4-mapped' // ::ffff:0:0/96 is never on the wire (RFC 6890), and would be read as an IPv4 address
  | 'ndp-option-length'
  | 'ndp-check-not-to-group' // a duplicate check has no sender, and goes to the group of its target
  | 'ndp-check-with-mac'
  | 'ndp-solicited-to-group'

/** Validates and decodes a solicitation or advertisement. Unknown options, and padding beyond the IPv6 payload length, are ignored. */
export function decodeNdpFrame(b: Uint8Array): NdpFrame | Drop<NdpFrameDrop> {
  const why = refusalOf(b)
  if (why !== undefined) return drop(why)
  const end = MESSAGE + u16(b, 18)
  const isSolicitation = u8(b, MESSAGE) === SOLICITATION
  const macOption = isSolicitation ? SOURCE_MAC : TARGET_MAC
  let linkMac: Mac | undefined
  let nonce: Mac | undefined
  for (let at = OPTIONS; at < end; at += u8(b, at + 1) * OPTION_UNIT) {
    const [type, length] = [u8(b, at), u8(b, at + 1) * OPTION_UNIT]
    const isMac = type === SOURCE_MAC || type === TARGET_MAC
    if (at + 2 > end || length === 0 || at + length > end || (isMac && length !== OPTION_UNIT)) return drop('ndp-option-length')
    if (type === macOption) linkMac = repeatedMacAt(b, at + 2)
    if (type === NONCE && length === OPTION_UNIT) nonce = repeatedMacAt(b, at + 2)
  }
  const addressed = {
    destinationMac: repeatedMacAt(b, 0),
    sourceMac: repeatedMacAt(b, 6),
    source: repeatedIpv6At(b, SOURCE),
    destination: repeatedIpv6At(b, DESTINATION),
    target: repeatedIpv6At(b, TARGET),
    ...(linkMac !== undefined && { linkMac }),
  }
  if (isSolicitation) {
    const isDuplicateCheck = addressed.source === '::'
    if (isDuplicateCheck && !isSolicitedNodeGroup(b, DESTINATION)) return drop('ndp-check-not-to-group')
    if (isDuplicateCheck && linkMac !== undefined) return drop('ndp-check-with-mac')
    return { kind: 'solicitation', ...addressed, ...(nonce && { nonce }) }
  }
  const flags = u8(b, 58)
  const router = (flags & ROUTER) !== 0
  const solicited = (flags & SOLICITED) !== 0
  const override = (flags & OVERRIDE) !== 0
  if (solicited && u8(b, DESTINATION) === 0xff) return drop('ndp-solicited-to-group')
  return { kind: 'advertisement', ...addressed, router, solicited, override }
}

/** Returns why the fixed part of the frame is invalid (RFC 4861 §7.1), or undefined if it is valid. The caller checks the options. */
function refusalOf(b: Uint8Array): NdpFrameDrop | undefined {
  if (b.length < ETHERNET_HEADER) return 'ndp-in-no-frame'
  if (u16(b, 12) !== ETHERTYPE_IPV6) return 'ndp-other-ethertype'
  if (b.length < MESSAGE) return 'ndp-truncated'
  if (u8(b, 14) >> 4 !== 6 || u8(b, 20) !== ICMPV6) return 'ndp-not-icmp6'
  const length = u16(b, 18)
  if (length < 4 || b.length < MESSAGE + length) return 'ndp-truncated'
  if (u8(b, MESSAGE) !== SOLICITATION && u8(b, MESSAGE) !== ADVERTISEMENT) return 'ndp-other-type'
  if (length < OPTIONS - MESSAGE) return 'ndp-truncated'
  if (u8(b, 21) !== HOP_LIMIT) return 'ndp-hop-limit'
  if (u8(b, 55) !== 0) return 'ndp-code'
  if (checksum(b, SOURCE, MESSAGE + length, length + ICMPV6) !== 0) return 'ndp-checksum'
  if (u8(b, TARGET) === 0xff) return 'ndp-target-is-group'
  if (u8(b, SOURCE) === 0xff) return 'ndp-source-is-group'
  return isMapped(b, SOURCE) || isMapped(b, DESTINATION) || isMapped(b, TARGET) ? 'ndp-ipv4-mapped' : undefined
}

const isMapped = (b: Uint8Array, at: number): boolean => u32(b, at) === 0 && u32(b, at + 4) === 0 && u32(b, at + 8) === 0xffff

export function encodeNdpFrame(frame: NdpFrame): Uint8Array {
  const nonce = frame.kind === 'solicitation' ? frame.nonce : undefined
  const length = OPTIONS - MESSAGE + (frame.linkMac === undefined ? 0 : OPTION_UNIT) + (nonce === undefined ? 0 : OPTION_UNIT)
  const b = withHeaders(frame, length)
  putIpv6(b, TARGET, frame.target)
  if (frame.kind === 'solicitation') b[MESSAGE] = SOLICITATION
  else {
    b[MESSAGE] = ADVERTISEMENT
    b[58] = (frame.router ? ROUTER : 0) | (frame.solicited ? SOLICITED : 0) | (frame.override ? OVERRIDE : 0)
  }
  if (frame.linkMac !== undefined) putOption(b, OPTIONS, frame.kind === 'solicitation' ? SOURCE_MAC : TARGET_MAC, frame.linkMac)
  if (nonce !== undefined) putOption(b, b.length - OPTION_UNIT, NONCE, nonce)
  return withChecksum(b)
}

/**
 * Encodes a router solicitation (RFC 4861 §4.1). The frame goes to the MAC of all routers, but the packet in it goes to the router's own
 * address, which all leaves of a fabric share. Nodes count as routers too. If the packet went to all routers, they would keep a neighbour
 * entry for the source, which sends stray packets in a circle after the next move.
 */
export function encodeRouterSolicitation(source: Ip, sourceMac: Mac, router: Ip): Uint8Array {
  const b = withHeaders({ destinationMac: ALL_ROUTERS_MAC, sourceMac, source, destination: router }, 2 * OPTION_UNIT)
  b[MESSAGE] = ROUTER_SOLICITATION
  putOption(b, MESSAGE + OPTION_UNIT, SOURCE_MAC, sourceMac)
  return withChecksum(b)
}

/** Returns a frame with its Ethernet and IPv6 headers filled in, and room for an ICMPv6 message of this length. */
function withHeaders(frame: Omit<Addressed, 'target'>, length: number): Uint8Array {
  const b = new Uint8Array(MESSAGE + length)
  putMac(b, 0, frame.destinationMac)
  putMac(b, 6, frame.sourceMac)
  putU16(b, 12, ETHERTYPE_IPV6)
  b[14] = 6 << 4
  putU16(b, 18, length)
  b[20] = ICMPV6
  b[21] = HOP_LIMIT
  putIpv6(b, SOURCE, frame.source)
  putIpv6(b, DESTINATION, frame.destination)
  return b
}

/**
 * Fills in the checksum. Its pseudo-header is the two IP addresses, which directly precede the message, plus the length and the protocol.
 */
function withChecksum(b: Uint8Array): Uint8Array {
  putU16(b, 56, checksum(b, SOURCE, b.length, b.length - MESSAGE + ICMPV6))
  return b
}

function putOption(b: Uint8Array, at: number, type: number, value: Mac): void {
  b[at] = type
  b[at + 1] = 1
  putMac(b, at + 2, value)
}

const ALL_ROUTERS_MAC = '33:33:00:00:00:02' as Mac
export const ALL_NODES = { ip: 'ff02::1' as Ip, mac: '33:33:00:00:00:01' as Mac }

/** Returns the multicast group to which solicitations for the address go. It ends in the address's last three bytes (RFC 4291 §2.7.1). */
export function solicitedNodeGroup(address: Ip): { readonly ip: Ip; readonly mac: Mac } {
  const group = GROUP_PREFIX_BYTES.slice()
  group.set(ipBytes(address).subarray(13), 13)
  return { ip: repeatedIpv6At(group, 0), mac: repeatedMacAt(Uint8Array.of(0x33, 0x33, ...group.subarray(12)), 0) }
}

const GROUP_PREFIX_BYTES = Uint8Array.of(0xff, 2, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1, 0xff, 0, 0, 0)
const isSolicitedNodeGroup = (b: Uint8Array, offset: number): boolean =>
  GROUP_PREFIX_BYTES.subarray(0, 13).every((byte, i) => byte === u8(b, offset + i))
