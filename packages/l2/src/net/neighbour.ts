/** Asks one neighbour for its own address, by ARP or neighbour discovery. An answer shows that its kernel runs and that frames pass. */
import { BROADCAST_MAC, familyOf, type Ip, ipBytes, isDrop, type Mac, macAt } from '@clarion/inet'
import type { OpenPacketSocket } from '@clarion/link/net'
import { canAsk, type Link } from '@clarion/link/rules'
import { ETHERTYPE_ARP, ETHERTYPE_IPV6 } from '@clarion/link/wire'
import { ndpProbe } from '../rules/answer-ndp.ts'
import { ownAddress } from '../rules/question.ts'
import { NDP_TARGET } from '../rules/table.ts'
import { ARP_REPLY, ARP_REQUEST } from '../wire/arp.ts'
import { decodeArpFrame, encodeArpFrame } from '../wire/arp-frame.ts'
import { decodeNdpFrame, encodeNdpFrame } from '../wire/ndp.ts'

const NO_MAC = '00:00:00:00:00:00' as Mac
const NO_IP = '0.0.0.0' as Ip // RFC 5227 §1.1: the sender of a probe has no address
/**
 * A link without IPv4 asks from the dummy address of RFC 7600. After a request from 0.0.0.0 a router may give its address up, and the
 * address of another link could draw the node's own traffic to this one.
 */
export const DUMMY_IP = '192.0.0.8' as Ip

export interface Neighbour {
  /** Without the neighbour's MAC the request goes to all. */
  ask(from: Link, to: Mac | undefined): void
  close(): void
}

/** `mac` is the one that the answer names, and `source` the one that has sent the frame. */
export interface Answer {
  readonly mac: Mac
  readonly source: Mac
}

export interface NeighbourOptions {
  readonly open: OpenPacketSocket
  /** ARP requests have 0.0.0.0 as their sender, and only the answers to these count. */
  readonly isAnonymous?: boolean
  readonly onAnswer: (answer: Answer, ageMs: number) => void
  readonly onClosed: (why: string) => void
}

/** Like the kernel, it takes any address of the link if none is in the neighbour's subnet. */
const sourceFor = ({ addresses }: Link, ip: Ip): Ip =>
  ownAddress(addresses, ip) ?? addresses.find((own) => familyOf(own.ip) === familyOf(ip) && own.ip !== ip)?.ip ?? DUMMY_IP

export function openNeighbour(
  link: Link,
  ip: Ip,
  { open, isAnonymous = false, onAnswer, onClosed }: NeighbourOptions,
): Neighbour {
  const isIpv6 = familyOf(ip) === 'ipv6'
  // A router may ignore the dummy address, and answer other requests of this node. Its silence must then mean nothing.
  const onlyTo = isAnonymous ? NO_IP : canAsk(link, ip) ? undefined : DUMMY_IP
  const socket = open(link, {
    etherType: isIpv6 ? ETHERTYPE_IPV6 : ETHERTYPE_ARP,
    onFrame({ bytes, ageMicros }) {
      const mac = answerOf(ip, bytes, onlyTo)
      if (mac !== undefined) onAnswer({ mac, source: macAt(bytes, 6) }, ageMicros / 1_000)
    },
    onDrop() {}, // the responder's socket counts the same frames
    onClosed,
  })
  // Floods of requests, and all other IPv6 packets, must wake no program.
  if (isIpv6) socket.match({ offsets: [NDP_TARGET], width: 16, set: [ipBytes(ip)] })
  else socket.filterGroups({ offset: 0, words: [] })
  return { ask: (from, to) => void socket.send(requestOf(from, ip, to, isAnonymous)), close: () => socket.close() }
}

function requestOf(link: Link, ip: Ip, to: Mac | undefined, isAnonymous: boolean): Uint8Array {
  const [{ mac }, source] = [link, sourceFor(link, ip)]
  if (familyOf(ip) === 'ipv6')
    return encodeNdpFrame({
      ...ndpProbe(ip, mac),
      source,
      linkMac: mac,
      ...(to && { destinationMac: to, destination: ip }),
    })
  const arp = { op: ARP_REQUEST, senderMac: mac, senderIp: isAnonymous ? NO_IP : source, targetMac: NO_MAC, targetIp: ip }
  return encodeArpFrame({ destination: to ?? BROADCAST_MAC, arp })
}

/** The MAC of the neighbour, if the frame is its answer. */
function answerOf(ip: Ip, bytes: Uint8Array, onlyTo: Ip | undefined): Mac | undefined {
  if (familyOf(ip) === 'ipv6') {
    const frame = decodeNdpFrame(bytes)
    const isAnswer = !isDrop(frame) && frame.kind === 'advertisement' && frame.solicited && frame.target === ip
    return isAnswer ? (frame.linkMac ?? frame.sourceMac) : undefined
  }
  const frame = decodeArpFrame(bytes)
  if (isDrop(frame) || (onlyTo !== undefined && frame.arp.targetIp !== onlyTo)) return undefined
  return frame.arp.op === ARP_REPLY && frame.arp.senderIp === ip ? frame.arp.senderMac : undefined
}
