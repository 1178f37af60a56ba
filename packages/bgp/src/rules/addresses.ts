/** The addresses of a session: whom it dials, its next hops and its identifier. */
import { BITS, cidrContains, cidrOf, type Family, familyOf, type Ip, ipFromInt, ipToInt } from '@clarion/inet'
import type { Link } from '@clarion/link/rules'
import type { Path } from '../wire/update.ts'
import type { Agreement } from './negotiate.ts'
import type { PeerConfig } from './peer-config.ts'
import type { Down } from './status.ts'

export interface Target {
  readonly address: Ip
  readonly port: number
  /** The local address to bind. If it is undefined, the kernel chooses. */
  readonly source: Ip | undefined
  /** The interface of an unnumbered or link-local peer, or the VRF. */
  readonly device: string | undefined
  readonly password: string | undefined
}

export type NextHops = Readonly<Partial<Record<Family, Path['nextHops']>>>

export const isLinkLocal = (ip: Ip): boolean => /^fe[89ab].:/.test(ip)
const isRoutable = (ip: Ip): boolean => !isLinkLocal(ip) && ip !== '::1' && !/^(127|169\.254)\./.test(ip)

/** Returns the interface that the peer names, if it has a carrier. */
const namedLink = ({ at }: PeerConfig, links: readonly Link[]): Link | undefined =>
  'interface' in at ? links.find((link) => link.name === at.interface && link.carrier) : undefined

/** Returns the interface of an unnumbered peer, if it can send router advertisements. */
export function unnumberedLink(config: PeerConfig, links: readonly Link[]): Link | undefined {
  const link = namedLink(config, links)
  return link && linkLocalOf(link) && link
}

const linkLocalOf = (link: Link): Ip | undefined => link.addresses.find(({ ip }) => isLinkLocal(ip))?.ip

/** Returns a device's ifindex. It reveals a recreated device, which keeps its name while sockets stay bound to the old index. */
export const indexOfDevice = (device: string | undefined, links: readonly Link[]): number | undefined =>
  links.find(({ name }) => name === device)?.index

/**
 * Whether another program's socket on this device talks to the same router as `target`. In another VRF the address belongs to
 * another router, and so does a link-local one on another interface. In doubt the answer is yes, because a second session could
 * end the first.
 */
export function reachesSameRouter(deviceIndex: number | undefined, { address, device }: Target, links: readonly Link[]): boolean {
  if (deviceIndex === undefined) return true
  const ownIndex = indexOfDevice(device, links)
  const vrf = vrfOf(ownIndex, links)
  if (!isLinkLocal(address)) return vrfOf(deviceIndex, links) === vrf
  return deviceIndex === ownIndex || deviceIndex === (vrf?.index ?? 0) // An accepted socket may be bound to the whole VRF.
}

/** Returns the VRF that the device is, or belongs to. */
function vrfOf(deviceIndex: number | undefined, links: readonly Link[]): Link | undefined {
  const master = links.find(({ index }) => index === deviceIndex)?.master
  return links.find(({ index, kind }) => kind === 'vrf' && (index === deviceIndex || index === master))
}

/**
 * The ways to reach the peer, the most likely first. `heard` is the router that advertises itself on the interface of an unnumbered peer.
 * If that interface has a /30 or /31, FRR peers over IPv4 with the other address, unless it is told `v6only`. Other routers never do.
 */
export function targetsOf(
  config: PeerConfig,
  links: readonly Link[],
  heard: Ip | undefined,
): readonly [Target, ...Target[]] | Down {
  const { at, port, password, sourceAddress: source } = config
  if ('address' in at) {
    if (source !== undefined && familyOf(source) !== familyOf(at.address))
      return { reason: 'SourceAddressMissing', detail: `${source} and ${at.address} are of different families` }
    return [{ address: at.address, port, source, device: at.zone ?? (config.vrf || undefined), password }]
  }
  const link = namedLink(config, links)
  const linkLocal = link && linkLocalOf(link)
  const pairs = [
    ...(link?.addresses.flatMap(pointToPoint) ?? []),
    ...(linkLocal && heard ? [{ source: linkLocal, address: heard }] : []),
  ]
  const [first, ...others] = pairs.map((pair) => ({ ...pair, port, device: at.interface, password }))
  if (first !== undefined) return [first, ...others]
  return linkLocal === undefined
    ? { reason: 'InterfaceMissing', detail: `${at.interface} is missing, down, or has no link-local IPv6 address` }
    : { reason: 'NoRouterHeard', detail: `no router advertisement has come on ${at.interface}` }
}

/**
 * Pairs our address in an IPv4 /30 or /31 with the other host's. A /31 has the hosts 0 and 1 (RFC 3021), and a /30 has 1 and 2.
 */
function pointToPoint({ ip, prefixLength }: Link['addresses'][number]): readonly Pick<Target, 'source' | 'address'>[] {
  if (familyOf(ip) !== 'ipv4' || (prefixLength !== 30 && prefixLength !== 31)) return []
  return [{ source: ip, address: ipFromInt(ipToInt(ip) ^ (prefixLength === 31 ? 1n : 3n), 'ipv4') }]
}

/**
 * Lists the addresses from which the node might reach the peer; a new one ends the session's backoff. Link-local addresses count
 * only on the peer's own interface, because the link of each new pod has one.
 */
export function reachableFrom(config: PeerConfig, links: readonly Link[]): readonly Ip[] {
  const named = namedLink(config, links)
  const addressesOf = (link: Link) => link.addresses.map(({ ip }) => ip).filter((ip) => link === named || isRoutable(ip))
  return links.filter((link) => link.carrier).flatMap(addressesOf)
}

/**
 * Chooses the next hop of each family. Without extended next hops (RFC 8950), a family in which the session's link has no address
 * gets none. An IPv4-mapped address would not do: FRR accepts such a route, and never installs it.
 */
export function chooseNextHops(local: Ip, agreement: Agreement, links: readonly Link[]): NextHops {
  const nextHops: Partial<Record<Family, Path['nextHops']>> = {}
  for (const family of agreement.families) {
    const ip = agreement.extendedNextHop ? local : ownAddress(family, local, links)
    // A link-local next hop fills both the global and the link-local field (RFC 2545 §3).
    if (ip !== undefined) nextHops[family] = isLinkLocal(ip) ? [ip, ip] : [ip]
  }
  return nextHops
}

/**
 * Returns this node's address in a family: `local`, or else one on the same link. An address with a subnet is preferred to a /32
 * or /128, which often moves between nodes. A temporary or deprecated address is the last resort: it still works, and without a
 * next hop the family would lose its routes.
 */
export function ownAddress(family: Family, local: Ip, links: readonly Link[]): Ip | undefined {
  if (familyOf(local) === family) return local
  const link = links.find(({ addresses }) => addresses.some(({ ip }) => ip === local))
  const usable = link?.addresses.filter(({ ip }) => familyOf(ip) === family && isRoutable(ip)) ?? []
  const lasting = usable.filter(({ isTransient }) => !isTransient)
  return (lasting.find(({ prefixLength }) => prefixLength < BITS[family]) ?? lasting[0] ?? usable[0])?.ip
}

export const isOnLink = (address: Ip, links: readonly Link[]): boolean =>
  isLinkLocal(address) ||
  links.some(({ addresses }) =>
    addresses.some(({ ip, prefixLength }) => cidrContains(cidrOf(familyOf(ip), ipToInt(ip), prefixLength), address)),
  )
