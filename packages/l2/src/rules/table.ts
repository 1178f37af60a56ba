import { type Family, familyOf, type Ip, ipBytes } from '@clarion/inet'
import type { FrameMatch } from '@clarion/link/rules'

/** The links on which an address is announced: every link, or the named ones. */
export type Links = 'all' | ReadonlySet<string>

/** The announced addresses of this node, each with its links. A request costs one lookup, for any number of addresses. */
export type Table = ReadonlyMap<Ip, Links>

export function includes(links: Links, link: string): boolean {
  return links === 'all' || links.has(link)
}

/** The addresses of one family that are announced on a link. */
export function addressesOn(table: Table, link: string, family: Family): readonly Ip[] {
  return [...table].flatMap(([address, links]) => (includes(links, link) && familyOf(address) === family ? address : []))
}

const SENDER_IP = 14 + 14 // The Ethernet header, plus the offset in the ARP packet (RFC 826).
const TARGET_IP = 14 + 24

/**
 * Returns the kernel filter for a link's ARP socket. It passes frames whose target or sender is an announced address, so all other frames
 * on the LAN cost this process nothing.
 */
export function arpMatch(table: Table, link: string): FrameMatch {
  return { offsets: [TARGET_IP, SENDER_IP], width: 4, set: addressesOn(table, link, 'ipv4').map(ipBytes) }
}

export const NDP_TARGET = 62 // wire/ndp.ts shows these offsets.
const NDP_DESTINATION = 38

/**
 * Returns the kernel filter for a link's NDP socket. It passes frames whose NDP target is an announced address, and frames sent to such an
 * address, as a router's acknowledgement is.
 */
export function ndpMatch(table: Table, link: string): FrameMatch {
  return { offsets: [NDP_TARGET, NDP_DESTINATION], width: 16, set: addressesOn(table, link, 'ipv6').map(ipBytes) }
}
