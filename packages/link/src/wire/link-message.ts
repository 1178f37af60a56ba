/**
 * The payload of RTM_NEWLINK and RTM_DELLINK, rtnetlink(7): struct ifinfomsg, then attributes, each aligned to four bytes.
 *
 *     0        1     2      4       8       12       16
 *     | family | pad | type | index | flags | change | attributes … |
 *
 *     0        2      4
 *     | length | type | value … |                    little-endian, as the machine
 */
import { type Mac, macAt, u8 } from '@clarion/inet'

const HEADER_BYTES = 16
const AF_UNSPEC = 0
// linux/if_link.h
const IFLA_ADDRESS = 1
const IFLA_IFNAME = 3
const IFLA_MTU = 4
const IFLA_LINK = 5
const IFLA_MASTER = 10
const IFLA_OPERSTATE = 16
const IFLA_LINKINFO = 18
const IFLA_INFO_KIND = 1 // inside IFLA_LINKINFO
const IFLA_INFO_DATA = 2
const IFLA_VRF_TABLE = 1 // inside the IFLA_INFO_DATA of a VRF
const IFLA_BOND_MIIMON = 3 // inside the IFLA_INFO_DATA of a bond
const IFLA_BOND_DOWNDELAY = 5
const IFLA_BOND_ARP_INTERVAL = 7
const IFLA_BOND_MISSED_MAX = 30
/** The bond's arp_missed_max on kernels before 5.17, which do not report it. */
const DEFAULT_MISSED_MAX = 2
const IFLA_CARRIER = 33
const IFLA_LINK_NETNSID = 37
/** The upper two bits of an attribute's type are flags (NLA_F_NESTED, NLA_F_NET_BYTEORDER). */
const TYPE_BITS = 0x3fff
// linux/if.h
const IFF_UP = 0x1
const IFF_BROADCAST = 0x2
const IFF_LOOPBACK = 0x8
const IFF_NOARP = 0x80
const IFF_LOWER_UP = 0x1_0000
const MAC_LENGTH = 6

const NO_BYTES = new Uint8Array()
/** The MAC of a link that has no address, or one that is not six bytes long, such as a tunnel or InfiniBand. */
const NO_MAC = macAt(new Uint8Array(MAC_LENGTH), 0)

/** `Link` in rules/link.ts explains the fields that both have. */
export interface LinkMessage {
  readonly index: number
  readonly name: string
  readonly mac: Mac
  readonly up: boolean
  /** IFF_LOWER_UP: false in a link that is switched off. */
  readonly carrier: boolean
  readonly broadcast: boolean
  readonly loopback: boolean
  readonly noArp: boolean
  readonly master: number | undefined
  /** The parent's index. It is undefined if there is none, or if it is in another network namespace. */
  readonly parent: number | undefined
  readonly kind: string | undefined
  readonly mtu: number
  readonly bondDelayMs?: number
  readonly vrfTable?: number | undefined
  /** RFC 2863 §3.1.14 in Linux's numbers: 2 down, 5 dormant, 6 up, 0 unknown. */
  readonly operState: number | undefined
  /** IFLA_CARRIER, which a link that is switched off may still have. */
  readonly cable: boolean | undefined
}

/**
 * Decodes a link, or returns undefined if the message is malformed. It returns 'partial' for a message that does not describe a
 * whole link: bridges report their ports with another family (their RTM_DELLINK is a port that left), and wireless drivers send
 * events without an MTU.
 */
export function decodeLink(b: Uint8Array): LinkMessage | 'partial' | undefined {
  if (b.length < HEADER_BYTES) return undefined
  const view = new DataView(b.buffer, b.byteOffset, b.length)
  const attributes = decodeAttributes(b, HEADER_BYTES)
  const info = decodeAttributes(attributes?.get(IFLA_LINKINFO) ?? NO_BYTES)
  if (attributes === undefined || info === undefined) return undefined
  const kind = info.get(IFLA_INFO_KIND)
  const name = attributes.get(IFLA_IFNAME)
  const mtu = u32Attribute(attributes.get(IFLA_MTU))
  if (u8(b, 0) !== AF_UNSPEC || name === undefined || mtu === undefined) return 'partial'
  const flags = view.getUint32(8, true)
  const mac = attributes.get(IFLA_ADDRESS)
  const cable = attributes.get(IFLA_CARRIER)?.[0]
  return {
    index: view.getInt32(4, true),
    name: decodeCString(name),
    mac: mac?.length === MAC_LENGTH ? macAt(mac, 0) : NO_MAC,
    up: (flags & IFF_UP) !== 0,
    carrier: (flags & IFF_LOWER_UP) !== 0,
    broadcast: (flags & IFF_BROADCAST) !== 0,
    loopback: (flags & IFF_LOOPBACK) !== 0,
    noArp: (flags & IFF_NOARP) !== 0,
    master: u32Attribute(attributes.get(IFLA_MASTER)),
    parent: attributes.has(IFLA_LINK_NETNSID) ? undefined : u32Attribute(attributes.get(IFLA_LINK)) || undefined, // 0: its other end is gone
    kind: kind && decodeCString(kind),
    mtu,
    ...(kind && decodeCString(kind) === 'bond' && { bondDelayMs: decodeBondDelay(info.get(IFLA_INFO_DATA)) }),
    ...(kind && decodeCString(kind) === 'vrf' && { vrfTable: decodeVrfTable(info.get(IFLA_INFO_DATA)) }),
    operState: attributes.get(IFLA_OPERSTATE)?.[0],
    cable: cable === undefined ? undefined : cable !== 0,
  }
}

const decodeVrfTable = (data: Uint8Array = NO_BYTES) => u32Attribute(decodeAttributes(data)?.get(IFLA_VRF_TABLE))

/**
 * Returns how many milliseconds a bond may need to notice a failed NIC. Its link monitor polls every `miimon`, and then waits for
 * `downdelay`. Its ARP monitor waits for the allowed number of missed replies, and one more interval.
 */
function decodeBondDelay(data: Uint8Array = NO_BYTES): number {
  const bond = decodeAttributes(data)
  const msOf = (type: number): number => u32Attribute(bond?.get(type)) ?? 0
  const missed = bond?.get(IFLA_BOND_MISSED_MAX)?.[0] || DEFAULT_MISSED_MAX
  return Math.max(msOf(IFLA_BOND_MIIMON) + msOf(IFLA_BOND_DOWNDELAY), (missed + 1) * msOf(IFLA_BOND_ARP_INTERVAL))
}

/** Returns the attributes' values by type, or undefined if a length is invalid. */
export function decodeAttributes(b: Uint8Array, from = 0): ReadonlyMap<number, Uint8Array> | undefined {
  const view = new DataView(b.buffer, b.byteOffset, b.length)
  const attributes = new Map<number, Uint8Array>()
  for (let at = from; at < b.length; ) {
    if (b.length - at < 4) return undefined
    const length = view.getUint16(at, true)
    if (length < 4 || length > b.length - at) return undefined
    attributes.set(view.getUint16(at + 2, true) & TYPE_BITS, b.subarray(at + 4, at + length))
    at += (length + 3) & ~3
  }
  return attributes
}

export function u32Attribute(b: Uint8Array | undefined): number | undefined {
  return b?.length === 4 ? new DataView(b.buffer, b.byteOffset).getUint32(0, true) : undefined
}

/** Decodes a zero-terminated string with one character per byte, which suffices because names are usually ASCII. */
function decodeCString(b: Uint8Array): string {
  const end = b.indexOf(0)
  return String.fromCharCode(...b.subarray(0, end === -1 ? b.length : end))
}
