/** The frames that tell a LAN where an address is, and their order. announcement-schedule.ts decides when they are sent. */
import { BROADCAST_MAC, type Family, familyOf, type Ip, type Mac } from '@clarion/inet'
import { ARP_REPLY, ARP_REQUEST } from '../wire/arp.ts'
import { type ArpFrame, encodeArpFrame } from '../wire/arp-frame.ts'
import { encodeNdpFrame, encodeRouterSolicitation } from '../wire/ndp.ts'
import { ndpAnnouncement } from './answer-ndp.ts'
import { requestFrom } from './question.ts'

/**
 * The forms of an announcement:
 *
 *     form      IPv4                             IPv6
 *     request   a gratuitous request             an unsolicited advertisement
 *     reply     a gratuitous reply
 *     update    a request for 255.255.255.255    a router solicitation
 *
 * A leaf is the switch of an EVPN fabric to which a machine is attached. One that runs Linux passes only the update on to the other leaves.
 * The update needs no answer: hosts correct their cached MAC from its sender fields (RFC 826, "Packet Reception"), but in IPv6 only routers
 * do (RFC 4861 §6.2.6).
 */
export type AnnouncementForm = 'request' | 'reply' | 'update'

/** The frames of each round, in the order in which they are sent. A schedule must have ROUNDS rows. */
export type Schedule = readonly (readonly AnnouncementForm[])[]

/** An announcement is repeated in this many rounds, 1.1 s apart, because frames may be lost or ignored. */
export const ROUNDS = 5

/** The rounds without updates. They serve, for example, an address without a router, and IPv6 on a switch without a cache. */
export const PLAIN_SCHEDULES: Readonly<Record<Family, Schedule>> = {
  ipv4: Array.from({ length: ROUNDS }, () => ['request', 'reply']),
  ipv6: Array.from({ length: ROUNDS }, () => ['request']),
}

/**
 * The rounds for an address in the subnet of a router, which may be an EVPN leaf. The rows follow no formula, but keep these rules:
 * - The first frame is the request, which moves most clients. The update must be second for announcement-queues.ts to give it priority.
 * - The update is repeated in later rounds, because Linux ignores it for a second after an entry has changed.
 * - IPv4 has nine frames. With the request to the router that makes ten, as many as PLAIN_SCHEDULES has.
 * - All rounds are sent even if the router has answered, because a leaf answers before the other leaves have learned anything.
 */
export const ROUTED_SCHEDULES: Readonly<Record<Family, Schedule>> = {
  ipv4: [['request', 'update', 'reply'], ['request', 'update'], ['request'], ['update'], ['request', 'reply']],
  ipv6: [['request', 'update'], ['request', 'update'], ['request'], ['request', 'update'], ['request']],
}

/** The target of an IPv4 update. No host has this address, so none answers. */
const NOBODY = '255.255.255.255' as Ip

/** One frame to send. A `router-request` asks for the router's own address, with `address` as the sender (router-requests.ts). */
export type Announcement =
  | { readonly form: 'request' | 'reply'; readonly address: Ip }
  | { readonly form: 'update' | 'router-request'; readonly address: Ip; readonly router: Ip }

export function encodeAnnouncement(frame: Announcement, mac: Mac): Uint8Array {
  const { address } = frame
  const isIpv4 = familyOf(address) === 'ipv4'
  if (frame.form === 'router-request') return requestFrom(address, mac, frame.router)
  if (frame.form === 'update')
    return isIpv4 ? requestFrom(address, mac, NOBODY) : encodeRouterSolicitation(address, mac, frame.router)
  return isIpv4 ? encodeArpFrame(announcement(frame.form, address, mac)) : encodeNdpFrame(ndpAnnouncement(address, mac))
}

/**
 * Builds a gratuitous ARP. There are two forms, because devices differ. The request moves an entry at once on every tested system. Linux
 * accepts the reply as an announcement only if its target MAC is its sender MAC. MetalLB's reply has the broadcast address there, and is
 * ignored for a second after the entry's last update.
 */
export function announcement(form: 'request' | 'reply', address: Ip, mac: Mac): ArpFrame {
  const [op, targetMac] = form === 'request' ? ([ARP_REQUEST, BROADCAST_MAC] as const) : ([ARP_REPLY, mac] as const)
  return {
    destination: BROADCAST_MAC,
    arp: { op, senderMac: mac, senderIp: address, targetMac, targetIp: address },
  }
}
