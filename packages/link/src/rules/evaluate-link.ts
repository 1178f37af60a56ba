/** Tells from a link's addresses and routes how well it can take the traffic for an IP, and which gateway it can probe. */
import { cidrContains, cidrOf, familyOf, type Ip, ipToInt } from '@clarion/inet'
import type { LinkAddress } from '../wire/address-message.ts'
import type { Link } from './link.ts'

/** The kernel's `rp_filter` for a link. It applies only to IPv4. */
export type ReversePathFilter = 'off' | 'strict' | 'loose'

/** The fitness of links for an address, the best first. */
const FITNESS = ['InSubnet', 'HasAddress', 'NoAddress', 'Ipv6Off'] as const
export type LinkFitness = (typeof FITNESS)[number]

export function evaluateLink(link: Link, address: Ip): LinkFitness {
  const family = familyOf(address)
  if (isInSubnet(link, address)) return 'InSubnet'
  const own = link.addresses.filter(({ ip }) => familyOf(ip) === family)
  if (family === 'ipv6' && own.length === 0) return 'Ipv6Off' // a link with IPv6 has at least a link-local address
  return (family === 'ipv6' ? hasAddress(link) : own.length > 0) ? 'HasAddress' : 'NoAddress'
}

/**
 * Ranks a link for an IP. Among a node's links on one LAN, the lowest rank answers. `routed` is the index of the link by which
 * replies leave. It wins, because a strict rp_filter drops the packets of clients on all others.
 */
export const rankLink = (link: Link, address: Ip, routed?: number): number =>
  link.index === routed ? -1 : FITNESS.indexOf(evaluateLink(link, address))

/** Returns the index of the link by which the node reaches a neighbour with this address. The longest prefix wins. */
export function findRoute(links: readonly Link[], address: Ip): number | undefined {
  const routes = links.flatMap(({ index, routed = [] }) =>
    routed.flatMap((subnet) => (contains(subnet, address) ? { index, ...subnet } : [])),
  )
  return routes.sort((a, b) => b.prefixLength - a.prefixLength)[0]?.index
}

/**
 * Returns the filter that the link needs in place of its own, or undefined if its own lets clients pass. A strict filter drops a packet
 * whose reply would leave by another link. On a link without an IPv4 address a loose filter does the same (`__fib_validate_source`).
 */
export function findNeededFilter(link: Link, filter: ReversePathFilter): ReversePathFilter | undefined {
  if (filter === 'off') return undefined
  if (hasIpv4(link)) return filter === 'strict' ? 'loose' : undefined
  return link.gateways.some((ip) => familyOf(ip) === 'ipv4') ? undefined : 'off'
}

export const isInSubnet = ({ addresses }: Link, address: Ip): boolean => addresses.some((own) => contains(own, address))

const contains = ({ ip, prefixLength }: LinkAddress, address: Ip): boolean =>
  cidrContains(cidrOf(familyOf(ip), ipToInt(ip), prefixLength), address)

/** Whether the link has any address besides a link-local IPv6 one. */
export const hasAddress = ({ addresses }: Link): boolean => addresses.some(({ ip }) => !ip.startsWith('fe80:'))

export const hasIpv4 = ({ addresses }: Link): boolean => addresses.some(({ ip }) => familyOf(ip) === 'ipv4')

/** Whether IPv6 is off. A NIC with IPv6 has at least a link-local address. */
export const lacksIpv6 = ({ addresses }: Link): boolean => addresses.every(({ ip }) => familyOf(ip) === 'ipv4')

/**
 * Whether the link has a source address for an ARP or NDP request to `ip`. A request without one is duplicate address detection,
 * and could make the neighbour give up its address.
 */
export const canProbe = ({ addresses }: Link, ip: Ip): boolean =>
  addresses.some((own) => familyOf(own.ip) === familyOf(ip) && own.ip !== ip)

/**
 * Returns the gateway that the link probes, preferring IPv4. If it has a source address for none, it still returns an IPv4
 * gateway, because a takeover of IPs needs the gateway's reply.
 */
export function findGatewayToProbe(link: Link): Ip | undefined {
  const ipv4 = link.gateways.filter((ip) => familyOf(ip) === 'ipv4')
  return [...ipv4, ...link.gateways].find((ip) => canProbe(link, ip)) ?? ipv4[0]
}
