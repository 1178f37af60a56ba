/**
 * Layer 2 failover by heartbeats, similar to VRRP. Each speaker sends heartbeats on the links (interfaces) that carry Service addresses.
 * They decide which speakers are alive on a link, and which one answers ARP and NDP there for each address: the link owner.
 *
 * `wire/` has the frame format, `rules/` failure detection and the election, and `net/` the sockets. docs/design/failover.md explains the
 * design. This package imports neither gossip nor Kubernetes: the caller passes in the candidates and the gossip members.
 */
export * from './rules/index.ts'
export type { NewAddress } from './rules/lan/new-addresses.ts'
export * from './wire/index.ts'
