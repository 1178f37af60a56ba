/**
 * Builds the ARP and NDP requests with which a speaker asks who has an address. They differ in sender and destination.
 *
 * - `questionOf` asks as a client would, to see what clients are told.
 * - `requestFrom` asks from a given address, so that the host that is asked learns its MAC.
 * - `quietQuestionOf` looks for conflicts, normally without changing any client's cache. `quietQuestionTo` sends that to one MAC.
 * - `questionToHost` looks for conflicts over an address that a host may give up after a probe from 0.0.0.0.
 */
import { BROADCAST_MAC, cidrContains, cidrOf, familyOf, type Ip, ipToInt, type Mac } from '@clarion/inet'
import type { Link } from '@clarion/link/rules'
import { ARP_REQUEST } from '../wire/arp.ts'
import { type ArpFrame, encodeArpFrame } from '../wire/arp-frame.ts'
import { encodeNdpFrame } from '../wire/ndp.ts'
import { putMac } from '../wire/put-mac.ts'
import { ndpProbe } from './answer-ndp.ts'

const NO_MAC = '00:00:00:00:00:00' as Mac
const NO_IP = '0.0.0.0' as Ip // RFC 5227 §1.1: the sender of a probe has no address

/** Builds the probe that a host sends before it takes an address. It has no sender address, so no cache learns anything from it. */
function probeOf(address: Ip, mac: Mac): Uint8Array {
  return familyOf(address) === 'ipv6' ? encodeNdpFrame(ndpProbe(address, mac)) : arpRequest(address, mac, NO_IP)
}

/**
 * Builds a request as a client sends it, from an address of the link, because switches that answer from a cache answer only those. A link
 * without a suitable address sends a probe without a sender instead.
 */
export function questionOf({ mac, addresses }: Pick<Link, 'mac' | 'addresses'>, address: Ip): Uint8Array {
  const source = ownAddress(addresses, address)
  return source === undefined ? probeOf(address, mac) : requestFrom(source, mac, address)
}

/** Builds an ordinary broadcast or multicast request. The host that has `address` learns from it that `source` is at this MAC. */
export function requestFrom(source: Ip, mac: Mac, address: Ip): Uint8Array {
  if (familyOf(address) === 'ipv4') return arpRequest(address, mac, source)
  return encodeNdpFrame({ ...ndpProbe(address, mac), source, linkMac: mac })
}

/**
 * Builds a request whose answer normally reaches no client. In IPv4 it is a probe from 0.0.0.0. In IPv6 it comes from an address of the
 * link if there is one, because a probe from `::` is answered to all nodes, which would send clients to the answering host.
 *
 * The `signature` lets other speakers recognize the sender. Hosts ignore it: it travels as the nonce of a solicitation, or as the target
 * MAC of an ARP request (RFC 826, RFC 5227 §2.1.1).
 */
export function quietQuestionOf({ mac, addresses }: Pick<Link, 'mac' | 'addresses'>, address: Ip, signature?: Mac): Uint8Array {
  if (familyOf(address) === 'ipv4') return arpRequest(address, mac, NO_IP, signature)
  const source = ownAddress(addresses, address)
  return encodeNdpFrame({
    ...ndpProbe(address, mac),
    ...(source && { source, linkMac: mac }),
    ...(signature && { nonce: signature }),
  })
}

/**
 * Builds the request of `quietQuestionOf` as a unicast to one MAC. A solicitation keeps its multicast IP destination, because a speaker's
 * node has the address on no interface, and its kernel would forward a packet that is addressed to it.
 */
export function quietQuestionTo(to: Mac, link: Pick<Link, 'mac' | 'addresses'>, address: Ip): Uint8Array {
  const frame = quietQuestionOf(link, address)
  putMac(frame, 0, to)
  return frame
}

/**
 * Builds a client's request for an address that a host may have, and might give up after a probe from 0.0.0.0. Only a link without an
 * address in that subnet must still send it from 0.0.0.0.
 */
export function questionToHost(to: Mac | 'all', link: Pick<Link, 'mac' | 'addresses'>, address: Ip, signature?: Mac): Uint8Array {
  const source = familyOf(address) === 'ipv4' ? ownAddress(link.addresses, address) : undefined
  const frame =
    source === undefined ? quietQuestionOf(link, address, signature) : arpRequest(address, link.mac, source, signature)
  if (to !== 'all') putMac(frame, 0, to)
  return frame
}

/**
 * Returns the target MAC of an ARP request if it may be a speaker's signature, which begins with 02. A client leaves that field empty, or
 * puts the broadcast address or its frame's destination there.
 */
export const signatureOf = ({ destination, arp: { op, targetMac } }: ArpFrame): Mac | undefined =>
  op === ARP_REQUEST && targetMac.startsWith('02:') && targetMac !== destination ? targetMac : undefined

/**
 * Returns the link's own address from which to ask for `address`: one in the same subnet or, for IPv6, else the first one, because a
 * link-local address can ask for any prefix. It never returns `address` itself, which may have been left on an interface, because a
 * request from it would announce it.
 */
export function ownAddress(addresses: Link['addresses'], address: Ip): Ip | undefined {
  const family = familyOf(address)
  const own = addresses.filter(({ ip }) => familyOf(ip) === family && ip !== address)
  const inSubnet = own.find(({ ip, prefixLength }) => cidrContains(cidrOf(family, ipToInt(ip), prefixLength), address))
  return (inSubnet ?? (family === 'ipv6' ? own[0] : undefined))?.ip
}

const arpRequest = (targetIp: Ip, senderMac: Mac, senderIp: Ip, targetMac = NO_MAC): Uint8Array =>
  encodeArpFrame({ destination: BROADCAST_MAC, arp: { op: ARP_REQUEST, senderMac, senderIp, targetMac, targetIp } })
