import { type Family, familyOf, type Ip, ipBytes } from '@clarion/inet'
import type { FrameMatch } from '@clarion/link/rules'

/** The links on which an address is announced: every link, or the named ones. */
export type Links = 'all' | ReadonlySet<string>

/** The announced addresses of this node. One look-up per request, for any number of addresses. */
export type Table = ReadonlyMap<Ip, Links>

export function includes(links: Links, link: string): boolean {
  return links === 'all' || links.has(link)
}

/** The addresses of one family that are announced on a link. */
export function addressesOn(table: Table, link: string, family: Family): readonly Ip[] {
  return [...table].flatMap(([address, links]) => (includes(links, link) && familyOf(address) === family ? address : []))
}

const SENDER_IP = 14 + 14 // Ethernet header, RFC 826
const TARGET_IP = 14 + 24

/**
 * The frames that a packet socket accepts on a link: ARP requests for an announced address, and ARP whose sender claims one. All other
 * frames on the LAN then cost nothing.
 */
export function arpMatch(table: Table, link: string): FrameMatch {
  return { offsets: [TARGET_IP, SENDER_IP], width: 4, set: addressesOn(table, link, 'ipv4').map(ipBytes) }
}

export const NDP_TARGET = 62 // wire/ndp.ts
const NDP_DESTINATION = 38

/** The same for IPv6: solicitations and advertisements have their target at one place, and a router's answer goes to the address. */
export function ndpMatch(table: Table, link: string): FrameMatch {
  return { offsets: [NDP_TARGET, NDP_DESTINATION], width: 16, set: addressesOn(table, link, 'ipv6').map(ipBytes) }
}
