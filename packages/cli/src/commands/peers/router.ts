/**
 * One router as the cluster's objects describe it, and what its configurations for FRR and BIRD have in common. `peer.at` says how the
 * nodes find the router: by its `address`, on an `interface` (unnumbered BGP), or as their default `gateway`.
 *
 * Several clusters may share a router, and their objects may have equal names. So no name in a configuration comes from a BGPPeer: each is
 * derived from a node's address, or from the content of the thing that it names.
 */
import { crc32 } from 'node:zlib'
import { type BfdProfileView, type BgpPeerView, familyOfPeer } from '@clarion/core'
import type { Cidr, Family, Ip } from '@clarion/inet'

export interface Router {
  readonly sessions: readonly RouterSession[]
  /** The router accepts these networks, and longer prefixes inside them. */
  readonly prefixes: readonly Cidr[]
}

export interface RouterSession {
  readonly peer: BgpPeerView
  readonly bfd: BfdProfileView | undefined
  /** The nodes that the peer selects. */
  readonly nodes: readonly Neighbor[]
  /** No BGPAdvertisement gives this peer a route. */
  readonly lacksRoutes: boolean
}

export interface Neighbor {
  readonly name: string
  /** The node's address of the peer's family. With `isLinkLocal` it is any of the node's addresses, and only tells nodes of one name apart. */
  readonly address: Ip | undefined
  /** The session uses a link-local address, which Node objects do not list. */
  readonly isLinkLocal?: boolean
}

const FAMILIES: readonly Family[] = ['ipv4', 'ipv6']

export const when = (condition: unknown, ...lines: readonly string[]): readonly string[] => (condition ? lines : [])

/** Returns eight hexadecimal digits that stand for a value in a name. */
export const checksumOf = (value: unknown): string => crc32(JSON.stringify(value)).toString(16).padStart(8, '0')

/**
 * Makes a name from the cluster safe for a configuration. Special characters are replaced, so that it cannot inject a statement. A long
 * name is cut and gets a checksum, because both routers limit the length of identifiers.
 */
export function identifier(name: string): string {
  const safe = name.replaceAll(/\W/g, '_')
  return safe.length <= 40 ? safe : `${safe.slice(0, 31)}_${checksumOf(name)}`
}

export const nodeAs = (peer: BgpPeerView): number => peer.localASN ?? peer.myASN

export function routerAs(peer: BgpPeerView): number | string {
  if (peer.peerASN === 'internal') return nodeAs(peer)
  return peer.peerASN === 'external' ? '<router-as>' : peer.peerASN
}

export const hasPassword = (peer: BgpPeerView): boolean => Boolean(peer.password || peer.passwordSecret)

/** Returns the IP family of the session's TCP connection. An unnumbered peer uses link-local IPv6. */
const transportOf = (peer: BgpPeerView): Family => familyOfPeer(peer) ?? 'ipv6'

/** Returns the IP families of the routes that the session carries. */
export const familiesOf = (peer: BgpPeerView): readonly Family[] =>
  peer.bothFamilies || 'interface' in peer.at ? FAMILIES : [transportOf(peer)]

export const hasExtendedNextHop = (peer: BgpPeerView): boolean =>
  transportOf(peer) === 'ipv6' && familiesOf(peer).includes('ipv4')

export const usedFamilies = ({ sessions }: Router): readonly Family[] =>
  FAMILIES.filter((family) => sessions.some(({ peer }) => familiesOf(peer).includes(family)))

export function addressOf(peer: BgpPeerView, node: Neighbor): string {
  if (node.isLinkLocal) return `<link-local-address-of-${identifier(node.name)}>`
  return peer.sourceAddress ?? node.address ?? `<address-of-${identifier(node.name)}>`
}

/** An unnumbered peer's placeholder names the node's interface too, because one node can have several uplinks to a router. */
export function interfaceTo({ at }: BgpPeerView, node: Neighbor): string {
  const ends = 'interface' in at ? [node.name, at.interface] : [node.name]
  return `<interface-to-${ends.map(identifier).join('-')}>`
}

/** The intervals are in milliseconds. */
export interface BfdTimes {
  readonly rx: number
  readonly tx: number
  readonly multiplier: number
}

/** Mirrors the nodes' BFD profile: the router receives at the interval at which they transmit. */
export const bfdTimes = (bfd: BfdProfileView): BfdTimes => ({
  rx: bfd.transmitInterval ?? 300,
  tx: bfd.receiveInterval ?? 300,
  multiplier: bfd.detectMultiplier ?? 3,
})
