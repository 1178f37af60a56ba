import type { Ip, Mac } from '@clarion/inet'
import type { DefaultRoute, LinkAddress } from '../wire/address-message.ts'

/** The kernel's IP settings of a link. */
export interface IpSettings {
  /** The usable ones, in the kernel's order; at most MOST_ADDRESSES. */
  readonly addresses: readonly LinkAddress[]
  /** Next hops of the default routes over this link; at most MOST_ADDRESSES. */
  readonly gateways: readonly Ip[]
  /** Those next hops that carry ordinary traffic, once for each table and metric; at most MOST_ADDRESSES. */
  readonly defaultRoutes?: readonly DefaultRoute[]
  /** The subnets that the main routing table reaches directly, and by this link before any other; at most MOST_ADDRESSES. */
  readonly routed?: readonly LinkAddress[]
}

/** More are not listed: kube-proxy gives kube-ipvs0 one for each address of a Service. */
export const MAX_ADDRESSES = 64

/** One network interface of this node, from netlink. */
export interface Link extends IpSettings {
  readonly index: number
  readonly name: string
  readonly mac: Mac
  /** IFF_UP: switched on by the administrator. */
  readonly up: boolean
  /** IFF_LOWER_UP: a cable with a live port at its other end. */
  readonly carrier: boolean
  readonly broadcast: boolean
  readonly loopback: boolean
  /** IFF_NOARP */
  readonly noArp: boolean
  /** Index of the bond, bridge or VRF it belongs to. */
  readonly master: number | undefined
  /** Index of the link it stands on (VLAN, macvlan, ipvlan), or of its other end (veth), in this network namespace. */
  readonly parent: number | undefined
  /** The type of `ip link add … type`: vlan, macvlan, bond, veth. Undefined for a NIC. */
  readonly kind: string | undefined
  readonly mtu: number
  /** A bond needs up to this time to notice that one of its NICs has failed. */
  readonly bondDelayMs?: number
  /** The routing table of a VRF. */
  readonly vrfTable?: number | undefined
}

/** Returns the name of the link with each address. The first link wins, because kube-ipvs0 and pod interfaces can repeat a node's address. */
export function mapAddresses(links: Iterable<Link>): ReadonlyMap<Ip, string> {
  const names = new Map<Ip, string>()
  for (const { name, addresses } of links) for (const { ip } of addresses) if (!names.has(ip)) names.set(ip, name)
  return names
}
