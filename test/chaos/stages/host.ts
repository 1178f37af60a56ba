/** ARP and neighbour discovery of a machine without a speaker, on sockets of either stage. */
import { type Ip, isDrop, macAt } from '@clarion/inet'
import { ndpAnnouncement, ndpProbe } from '@clarion/l2/rules'
import { ARP_REPLY, ARP_REQUEST, decodeArpFrame, decodeNdpFrame, encodeArpFrame, encodeNdpFrame } from '@clarion/l2/wire'
import { question } from '@clarion/lab/instruments/arp-frame'
import type { OpenPacketSocket, PacketSocket } from '@clarion/link/net'
import type { Link } from '@clarion/link/rules'
import { ETHERTYPE_ARP, ETHERTYPE_IPV6 } from '@clarion/link/wire'
import type { Clock } from '@clarion/program'
import { isInPool } from '../network.ts'

/** A frame that tells a client where an address is. */
export interface Claim {
  readonly address: string
  readonly mac: string
  /** The Ethernet source. Only a stand-in names another MAC. */
  readonly from: string
  /** Otherwise it is an announcement to all. */
  readonly isAnswer: boolean
}

/** `at` is the time of its arrival on the stage's clock. */
export type HeardClaim = Claim & { readonly at: number }

/** A request from 0.0.0.0 or :: for an address of this machine. `from` is its sender's MAC. */
export interface HeardProbe {
  readonly address: string
  readonly from: string
  readonly isToAll: boolean
}

export interface Host {
  ask(address: string): void
  /** The host answers for these further addresses from now on, and announces the new ones. */
  occupy(addresses: readonly string[]): void
  /** The host asks for an unused address twice a second from now on. */
  chatter(clock: Clock): void
}

const CHATTER_EVERY_MS = 500
const UNUSED = '192.0.2.9'

export function openHost(
  open: OpenPacketSocket,
  link: Link,
  ips: readonly string[],
  onClaim: (claim: Claim) => void = () => {},
  onProbe: (probe: HeardProbe) => void = () => {},
): Host {
  const { mac } = link
  const [ipv4 = '', ipv6 = ''] = ips
  let occupied: readonly string[] = []
  const has = (address: string) => ips.includes(address) || occupied.includes(address)
  /** A switch floods frames for unknown MACs, and a NIC filters those and the speakers' group. */
  const isForUs = (to: string): boolean => to === mac || to === 'ff:ff:ff:ff:ff:ff' || to.startsWith('33:33:')
  const listen = (etherType: number, read: (bytes: Uint8Array) => void): PacketSocket =>
    open(link, {
      etherType,
      maxAgeMs: 60_000,
      onFrame: ({ bytes }) => isForUs(macAt(bytes, 0)) && read(bytes),
      onDrop() {},
      onClosed() {},
    })

  const arp = listen(ETHERTYPE_ARP, (bytes) => {
    const frame = decodeArpFrame(bytes)
    if (isDrop(frame)) return
    const { op, senderIp, senderMac, targetIp, targetMac } = frame.arp
    const isAnswer = op === ARP_REPLY && senderIp !== targetIp
    const corrects = senderIp === targetIp || isInPool(senderIp) // RFC 826: a host corrects its entry from the sender of any request.
    if (isAnswer ? targetMac === mac : corrects) onClaim({ address: senderIp, mac: senderMac, from: macAt(bytes, 6), isAnswer })
    if (op === ARP_REQUEST && senderIp !== targetIp && has(targetIp)) {
      if (senderIp === '0.0.0.0') onProbe({ address: targetIp, from: senderMac, isToAll: frame.destination !== mac })
      const reply = { op: ARP_REPLY, senderMac: mac, senderIp: targetIp, targetMac: senderMac, targetIp: senderIp }
      arp.send(encodeArpFrame({ destination: senderMac, arp: reply }))
    }
  })
  const ndp = listen(ETHERTYPE_IPV6, (bytes) => {
    const frame = decodeNdpFrame(bytes)
    if (isDrop(frame)) return
    const { target, source, sourceMac } = frame
    if (frame.kind === 'advertisement') {
      const counts = frame.solicited ? frame.destinationMac === mac : frame.override // RFC 4861 §7.2.5
      if (counts) onClaim({ address: target, mac: frame.linkMac ?? sourceMac, from: sourceMac, isAnswer: frame.solicited })
    } else if (has(target)) {
      if (isInPool(source)) onClaim({ address: source, mac: sourceMac, from: sourceMac, isAnswer: false }) // RFC 4861 §7.2.3
      if (source === '::') onProbe({ address: target, from: sourceMac, isToAll: frame.destinationMac !== mac })
      const toSender = source !== '::' && { destination: source, destinationMac: sourceMac, solicited: true } // RFC 4861 §7.2.4
      ndp.send(encodeNdpFrame({ ...ndpAnnouncement(target, mac), ...toSender }))
    }
  })
  const joinGroupOf = (address: string) => ndp.join(ndpProbe(address as Ip, mac).destinationMac)
  if (ipv6 !== '') joinGroupOf(ipv6)

  const host: Host = {
    ask(address) {
      if (address.includes(':')) ndp.send(encodeNdpFrame({ ...ndpProbe(address as Ip, mac), source: ipv6 as Ip, linkMac: mac }))
      else arp.send(question(address, { mac, ip: ipv4 }))
    },
    occupy(addresses) {
      for (const address of addresses.filter((one) => !has(one))) {
        if (address.includes(':')) {
          joinGroupOf(address)
          ndp.send(encodeNdpFrame(ndpAnnouncement(address as Ip, mac)))
        } else arp.send(question(address, { mac, ip: address }))
      }
      occupied = addresses
    },
    chatter(clock) {
      host.ask(UNUSED)
      clock.after(CHATTER_EVERY_MS, () => host.chatter(clock))
    },
  }
  return host
}
