/**
 * Layer 2: answers ARP and NDP for the announced addresses on the node's links, and announces them when this node takes them over. `wire/`
 * has ARP (RFC 826), neighbour discovery (RFC 4861) and, for examining a LAN, ICMP and ICMPv6 echo (RFC 792, RFC 4443). `rules/` decides on
 * answers and announcements, and notices other machines that use our addresses. `net/` keeps the packet sockets of each link.
 *
 * This package does not decide which node announces an address: the caller does, and this package acts at once. It knows no Services and no
 * other speakers, and it adds no address to any interface.
 */
export * from './net/index.ts'
export * from './rules/index.ts'
export * from './wire/index.ts'
