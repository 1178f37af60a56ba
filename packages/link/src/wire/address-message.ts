/**
 * The payloads of RTM_NEWADDR (struct ifaddrmsg) and RTM_NEWROUTE (struct rtmsg), rtnetlink(7), for a node's own addresses, its default
 * routes and its routes to neighbours. Attributes follow as in link-message.ts.
 *
 *     0        1        2       3       4       8
 *     | family | prefix | flags | scope | index | attributes … |
 *
 *     0        1           2          3     4       5          6       7      8       12
 *     | family | to prefix | from ... | tos | table | protocol | scope | type | flags | attributes … |
 *
 * Among a route's attributes, RTA_MULTIPATH has several next hops:
 *
 *     0        2       3      4       8
 *     | length | flags | hops | index | attributes … |
 */
import { BITS, familyOf, type Ip, ipFromBytes, u8 } from '@clarion/inet'
import { decodeAttributes, u32Attribute } from './link-message.ts'

const ADDRESS_HEADER_BYTES = 8
const ROUTE_HEADER_BYTES = 12
const HOP_HEADER_BYTES = 8
// linux/if_addr.h
const IFA_ADDRESS = 1
const IFA_LOCAL = 2
const IFA_F_TEMPORARY = 0x01
const IFA_F_DADFAILED = 0x08
const IFA_F_DEPRECATED = 0x20
const IFA_F_TENTATIVE = 0x40
// linux/rtnetlink.h
const RTA_DST = 1
const RTA_OIF = 4
const RTA_GATEWAY = 5
const RTA_PRIORITY = 6
const RTA_MULTIPATH = 9
const RTA_TABLE = 15
const RTA_VIA = 18
const RTN_UNICAST = 1
export const RT_TABLE_MAIN = 254
const RTNH_F_DEAD = 1
/** RTPROT_KERNEL, BOOT, STATIC, RA and DHCP. `decodeSubnet` skips the many routes of routing daemons. */
const LOCAL_PROTOCOLS = [2, 3, 4, 9, 16]

export interface LinkAddress {
  readonly ip: Ip
  readonly prefixLength: number
  /** An IPv6 address that is temporary (RFC 8981) or deprecated (RFC 4862 §5.5.4). */
  readonly isTransient?: true
}

/** An address of a link. */
export interface AddressMessage extends LinkAddress {
  readonly linkIndex: number
}

/** The next hop of a default route. */
export interface DefaultRoute {
  readonly ip: Ip
  readonly table: number
  readonly metric: number
}

export interface GatewayMessage extends DefaultRoute {
  readonly linkIndex: number
  /** The next hop is alive, and the route applies to every source address and type of service. */
  readonly isGeneral: boolean
}

/**
 * Decodes an address, or returns undefined if the message is malformed. An IPv6 address is 'unusable' while duplicate address
 * detection runs, or after it has failed (RFC 4862 §5.4).
 */
export function decodeAddress(b: Uint8Array): AddressMessage | 'unusable' | undefined {
  const attributes = b.length < ADDRESS_HEADER_BYTES ? undefined : decodeAttributes(b, ADDRESS_HEADER_BYTES)
  if (attributes === undefined) return undefined
  // On a point-to-point link IFA_ADDRESS is the other end.
  const ip = ipFromBytes(attributes.get(IFA_LOCAL) ?? attributes.get(IFA_ADDRESS) ?? new Uint8Array())
  if (ip === undefined || (u8(b, 2) & (IFA_F_DADFAILED | IFA_F_TENTATIVE)) !== 0) return 'unusable'
  const isTransient = familyOf(ip) === 'ipv6' && (u8(b, 2) & (IFA_F_TEMPORARY | IFA_F_DEPRECATED)) !== 0
  return { linkIndex: u32Attribute(b.subarray(4, 8)) ?? 0, ip, prefixLength: u8(b, 1), ...(isTransient && { isTransient }) }
}

/**
 * Returns the next hops of a default route, or undefined if the message is malformed. Other routes give an empty list without
 * being decoded, because a node may have a million.
 */
export function decodeGateways(b: Uint8Array): readonly GatewayMessage[] | undefined {
  if (b.length < ROUTE_HEADER_BYTES) return undefined
  if (u8(b, 1) !== 0 || u8(b, 7) !== RTN_UNICAST) return []
  const attributes = decodeAttributes(b, ROUTE_HEADER_BYTES)
  if (attributes === undefined) return undefined
  const table = u32Attribute(attributes.get(RTA_TABLE)) ?? u8(b, 4)
  const metric = u32Attribute(attributes.get(RTA_PRIORITY)) ?? 0
  const decodeHop = (gateway: Uint8Array = new Uint8Array(), index: Uint8Array | undefined, flags: number) => {
    const ip = ipFromBytes(gateway)
    const linkIndex = u32Attribute(index)
    const isGeneral = u8(b, 2) === 0 && u8(b, 3) === 0 && (flags & RTNH_F_DEAD) === 0
    return ip === undefined || linkIndex === undefined ? [] : [{ linkIndex, ip, table, metric, isGeneral }]
  }
  const multipath = attributes.get(RTA_MULTIPATH)
  if (multipath === undefined) return decodeHop(attributes.get(RTA_GATEWAY), attributes.get(RTA_OIF), u8(b, 8))
  const gateways: GatewayMessage[] = []
  for (let at = 0; at < multipath.length; ) {
    const length = u8(multipath, at) | (u8(multipath, at + 1) << 8)
    const hop = length < HOP_HEADER_BYTES || length > multipath.length - at ? undefined : multipath.subarray(at, at + length)
    const hopAttributes = hop && decodeAttributes(hop, HOP_HEADER_BYTES)
    if (hop === undefined || hopAttributes === undefined) return undefined
    gateways.push(...decodeHop(hopAttributes.get(RTA_GATEWAY), hop.subarray(4, 8), u8(hop, 2)))
    at += (length + 3) & ~3
  }
  return gateways
}

/**
 * Returns the subnet of a directly connected route in the main table. It skips host routes, which lead to pods, and the
 * link-local subnet, which every link has.
 */
export function decodeSubnet(b: Uint8Array): AddressMessage | undefined {
  const prefixLength = u8(b, 1)
  const table = u8(b, 4)
  const protocol = u8(b, 5)
  const type = u8(b, 7)
  const flags = u8(b, 8)
  const isUsed = table === RT_TABLE_MAIN && type === RTN_UNICAST && (flags & RTNH_F_DEAD) === 0
  const attributes = isUsed && LOCAL_PROTOCOLS.includes(protocol) ? decodeAttributes(b, ROUTE_HEADER_BYTES) : undefined
  if (attributes === undefined || attributes.has(RTA_GATEWAY) || attributes.has(RTA_VIA)) return undefined
  const ip = ipFromBytes(attributes.get(RTA_DST) ?? new Uint8Array())
  const linkIndex = u32Attribute(attributes.get(RTA_OIF))
  if (ip === undefined || linkIndex === undefined || prefixLength === BITS[familyOf(ip)] || ip.startsWith('fe80:'))
    return undefined
  return { linkIndex, ip, prefixLength }
}
