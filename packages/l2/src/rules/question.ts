/** The frames that request the owner of an address. */
import { BROADCAST_MAC, cidrContains, cidrOf, familyOf, type Ip, ipToInt, type Mac } from '@clarion/inet'
import type { Link } from '@clarion/link/rules'
import { ARP_REQUEST } from '../wire/arp.ts'
import { type ArpFrame, encodeArpFrame } from '../wire/arp-frame.ts'
import { encodeNdpFrame } from '../wire/ndp.ts'
import { putMac } from '../wire/put-mac.ts'
import { ndpProbe } from './answer-ndp.ts'

const NO_MAC = '00:00:00:00:00:00' as Mac
const NO_IP = '0.0.0.0' as Ip // RFC 5227 §1.1: the sender of a probe has no address

/** A request of a host without an address, before it takes one: no cache learns from it. */
function probeOf(address: Ip, mac: Mac): Uint8Array {
  return familyOf(address) === 'ipv6' ? encodeNdpFrame(ndpProbe(address, mac)) : arpRequest(address, mac, NO_IP)
}

/** A request of a client, from an address of the link: switches that answer for others answer only these. Without an address it is a probe. */
export function questionOf({ mac, addresses }: Pick<Link, 'mac' | 'addresses'>, address: Ip): Uint8Array {
  const source = ownAddress(addresses, address)
  return source === undefined ? probeOf(address, mac) : requestFrom(source, mac, address)
}

/** An ordinary request to all. The host that has `address` notes that `source` is at this MAC. */
export function requestFrom(source: Ip, mac: Mac, address: Ip): Uint8Array {
  if (familyOf(address) === 'ipv4') return arpRequest(address, mac, source)
  return encodeNdpFrame({ ...ndpProbe(address, mac), source, linkMac: mac })
}

/**
 * Hosts answer an IPv6 probe to all nodes, which would send clients to them; a question from an address is answered to this speaker alone.
 * Hosts ignore the `signature`: it is the nonce of a solicitation, or the target MAC of a request (RFC 826, RFC 5227 §2.1.1).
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

/** The same question to one MAC. A solicitation keeps the IP address of its group, because the kernel of a speaker would forward any other. */
export function quietQuestionTo(to: Mac, link: Pick<Link, 'mac' | 'addresses'>, address: Ip): Uint8Array {
  const frame = quietQuestionOf(link, address)
  putMac(frame, 0, to)
  return frame
}

/** A client's request for an address that a host may defend. Only a link without an address in that subnet must send it from 0.0.0.0. */
export function questionToHost(to: Mac | 'all', link: Pick<Link, 'mac' | 'addresses'>, address: Ip, signature?: Mac): Uint8Array {
  const source = familyOf(address) === 'ipv4' ? ownAddress(link.addresses, address) : undefined
  const frame =
    source === undefined ? quietQuestionOf(link, address, signature) : arpRequest(address, link.mac, source, signature)
  if (to !== 'all') putMac(frame, 0, to)
  return frame
}

/** A signature begins with 02. A client leaves the target MAC empty, or puts the broadcast address or its frame's destination there. */
export const signatureOf = ({ destination, arp: { op, targetMac } }: ArpFrame): Mac | undefined =>
  op === ARP_REQUEST && targetMac.startsWith('02:') && targetMac !== destination ? targetMac : undefined

/**
 * From the same network, or the first of the family: an IPv6 link always has one that begins with fe80. Never the requested address itself,
 * which may have been left on an interface: such a request announces it.
 */
export function ownAddress(addresses: Link['addresses'], address: Ip): Ip | undefined {
  const family = familyOf(address)
  const own = addresses.filter(({ ip }) => familyOf(ip) === family && ip !== address)
  const near = own.find(({ ip, prefixLength }) => cidrContains(cidrOf(family, ipToInt(ip), prefixLength), address))
  return (near ?? (family === 'ipv6' ? own[0] : undefined))?.ip
}

const arpRequest = (targetIp: Ip, senderMac: Mac, senderIp: Ip, targetMac = NO_MAC): Uint8Array =>
  encodeArpFrame({ destination: BROADCAST_MAC, arp: { op: ARP_REQUEST, senderMac, senderIp, targetMac, targetIp } })
