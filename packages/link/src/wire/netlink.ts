/**
 * Netlink messages, netlink(7): several of these in a datagram, each aligned to four bytes, numbers in the machine's own order, which is
 * little-endian on all supported machines (x64, arm64).
 *
 *     0        4      6       8          12     16
 *     | length | type | flags | sequence | port | payload … |
 */
import { type Drop, drop, type Family } from '@clarion/inet'
import { type AddressMessage, decodeAddress, decodeGateways, decodeSubnet, type GatewayMessage } from './address-message.ts'
import { decodeLink, type LinkMessage } from './link-message.ts'

const HEADER_BYTES = 16
const AF_INET = 2
const AF_INET6 = 10
// linux/netlink.h
const NLMSG_ERROR = 2
const NLMSG_DONE = 3
const NLM_F_REQUEST = 0x01
const NLM_F_MULTI = 0x02
const NLM_F_DUMP_INTR = 0x10
const NLM_F_DUMP = 0x300
// linux/rtnetlink.h
const RTM_NEWLINK = 16
const RTM_DELLINK = 17
const RTM_GETLINK = 18
const RTM_NEWADDR = 20
const RTM_GETADDR = 22
const RTM_NEWROUTE = 24
const RTM_GETROUTE = 26
export const RTMGRP_LINK = 0x1
/** The netlink groups for events of IPv4 and IPv6 addresses. */
export const RTMGRP_ADDRESSES = 0x10 | 0x100
export const RTMGRP_ROUTES = 0x40 | 0x400
/**
 * A dump of links sets this attribute to RTEXT_FILTER_SKIP_STATS, because a link's message is a third shorter without counters.
 */
const IFLA_EXT_MASK = 29
const RTEXT_FILTER_SKIP_STATS = 8

interface Envelope {
  readonly sequence: number
  /** NLM_F_MULTI: the message is part of a dump, rather than an event. */
  readonly multi: boolean
  /** NLM_F_DUMP_INTR: the objects changed during the dump, so it may lack some. */
  readonly interrupted: boolean
}

export type NetlinkMessage = Envelope &
  (
    | { readonly kind: 'link' | 'link-gone'; readonly link: LinkMessage }
    | { readonly kind: 'address'; readonly address: AddressMessage }
    /** A route from an event or a dump: its next hops if it is a default route, or its subnet if it is directly connected. */
    | { readonly kind: 'route'; readonly gateways: readonly GatewayMessage[]; readonly subnet?: AddressMessage }
    /** The end of a dump. `errno` is 0 unless the dump has failed. */
    | { readonly kind: 'done'; readonly errno: number }
    /** An answer to a request; 0 is success. */
    | { readonly kind: 'error'; readonly errno: number }
    | { readonly kind: 'other'; readonly type: number }
  )

export type NetlinkDrop =
  'netlink-truncated' | 'netlink-bad-length' | 'netlink-bad-link' | 'netlink-bad-address' | 'netlink-bad-route'

/** Decodes all messages of a datagram. If one is malformed, the whole datagram is dropped. */
export function decodeNetlink(b: Uint8Array): readonly NetlinkMessage[] | Drop<NetlinkDrop> {
  if (b.length < HEADER_BYTES) return drop('netlink-truncated')
  const view = new DataView(b.buffer, b.byteOffset, b.length)
  const messages: NetlinkMessage[] = []
  for (let at = 0; at < b.length; ) {
    if (b.length - at < HEADER_BYTES) return drop('netlink-truncated')
    const length = view.getUint32(at, true)
    if (length < HEADER_BYTES) return drop('netlink-bad-length')
    if (length > b.length - at) return drop('netlink-truncated')
    const message = decodeMessage(view, at, b.subarray(at + HEADER_BYTES, at + length))
    if ('drop' in message) return message
    messages.push(message)
    at += (length + 3) & ~3
  }
  return messages
}

function decodeMessage(view: DataView, at: number, payload: Uint8Array): NetlinkMessage | Drop<NetlinkDrop> {
  const type = view.getUint16(at + 4, true)
  const flags = view.getUint16(at + 6, true)
  const envelope: Envelope = {
    sequence: view.getUint32(at + 8, true),
    multi: (flags & NLM_F_MULTI) !== 0,
    interrupted: (flags & NLM_F_DUMP_INTR) !== 0,
  }
  if (type === NLMSG_DONE || type === NLMSG_ERROR) {
    if (payload.length < 4) return drop('netlink-truncated')
    const errno = 0 - view.getInt32(at + HEADER_BYTES, true)
    return { ...envelope, kind: type === NLMSG_DONE ? 'done' : 'error', errno }
  }
  if (type === RTM_NEWADDR) {
    const address = decodeAddress(payload)
    if (address === undefined) return drop('netlink-bad-address')
    return address === 'unusable' ? { ...envelope, kind: 'other', type } : { ...envelope, kind: 'address', address }
  }
  if (type === RTM_NEWROUTE) {
    const gateways = decodeGateways(payload)
    if (gateways === undefined) return drop('netlink-bad-route')
    const subnet = decodeSubnet(payload)
    return { ...envelope, kind: 'route', gateways, ...(subnet && { subnet }) }
  }
  if (type !== RTM_NEWLINK && type !== RTM_DELLINK) return { ...envelope, kind: 'other', type }
  const link = decodeLink(payload)
  if (link === undefined) return drop('netlink-bad-link')
  if (link === 'partial') return { ...envelope, kind: 'other', type }
  return { ...envelope, kind: type === RTM_NEWLINK ? 'link' : 'link-gone', link }
}

/** Requests every link: RTM_GETLINK with an empty struct ifinfomsg. `sequence` comes back in each message of the answer. */
export function encodeLinkDump(sequence: number): Uint8Array {
  const request = encodeRequest(RTM_GETLINK, NLM_F_DUMP, sequence, 16 + 8)
  const view = new DataView(request.buffer)
  view.setUint16(HEADER_BYTES + 16, 8, true) // length of the attribute
  view.setUint16(HEADER_BYTES + 18, IFLA_EXT_MASK, true)
  view.setUint32(HEADER_BYTES + 20, RTEXT_FILTER_SKIP_STATS, true)
  return request
}

/** Requests every address. */
export function encodeAddressDump(sequence: number): Uint8Array {
  return encodeRequest(RTM_GETADDR, NLM_F_DUMP, sequence, 8)
}

/** Requests every route of a family. */
export function encodeRouteDump(sequence: number, family: Family): Uint8Array {
  const request = encodeRequest(RTM_GETROUTE, NLM_F_DUMP, sequence, 12)
  request[HEADER_BYTES] = family === 'ipv4' ? AF_INET : AF_INET6
  return request
}

function encodeRequest(type: number, flags: number, sequence: number, payloadBytes: number): Uint8Array {
  const view = new DataView(new ArrayBuffer(HEADER_BYTES + payloadBytes))
  view.setUint32(0, view.byteLength, true)
  view.setUint16(4, type, true)
  view.setUint16(6, NLM_F_REQUEST | flags, true)
  view.setUint32(8, sequence, true)
  return new Uint8Array(view.buffer)
}
