import type { Ip, Mac } from '@clarion/inet'
import type { DefaultRoute, LinkAddress } from '../wire/address-message.ts'

/** The kernel's IP settings of a link. Each list has at most MAX_ADDRESSES entries. */
export interface IpSettings {
  /** The link's addresses in the kernel's order, without those that have not passed duplicate address detection. */
  readonly addresses: readonly LinkAddress[]
  /** The next hops of the default routes over this link. */
  readonly gateways: readonly Ip[]
  /** The default routes that are alive and apply to all traffic, each with its table and metric. */
  readonly defaultRoutes?: readonly DefaultRoute[]
  /** The subnets that the main routing table reaches directly, and by this link first. `decodeSubnet` skips some routes. */
  readonly routed?: readonly LinkAddress[]
}

/** The lists of a link are capped, because kube-proxy gives kube-ipvs0 an address for each IP of a Service. */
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
