/**
 * Probes one neighbour for its own address, by ARP or NDP. An answer shows that its kernel runs, and that frames pass both ways.
 *
 * link-probe.ts uses this for the gateway and for other nodes, and switch-tests.ts for its test requests.
 */
import { BROADCAST_MAC, familyOf, type Ip, ipBytes, isDrop, type Mac, macAt } from '@clarion/inet'
import type { OpenPacketSocket } from '@clarion/link/net'
import { canProbe, type Link } from '@clarion/link/rules'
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
 * The sender address of probes on a link without IPv4: the dummy address of RFC 7600. A request from 0.0.0.0 could make a router give its
 * address up, and the address of another link could draw the node's own traffic to this link.
 */
export const DUMMY_IP = '192.0.0.8' as Ip

export interface Neighbour {
  /** Sends one probe to the MAC `to`. If that is undefined, the probe is a broadcast, or a multicast in IPv6. */
  ask(from: Link, to: Mac | undefined): void
  close(): void
}

/** A neighbour's answer. `mac` is the MAC that the answer names, and `source` is the Ethernet source of the frame. */
export interface Answer {
  readonly mac: Mac
  readonly source: Mac
}

export interface NeighbourOptions {
  readonly open: OpenPacketSocket
  /** If true, ARP requests are sent from 0.0.0.0, and only answers to such requests count. */
  readonly isAnonymous?: boolean
  readonly onAnswer: (answer: Answer, ageMs: number) => void
  readonly onClosed: (why: string) => void
}

/**
 * Returns the sender address for a probe. Like the kernel, it falls back to any address of the link if none is in the neighbour's subnet.
 */
const sourceFor = ({ addresses }: Link, ip: Ip): Ip =>
  ownAddress(addresses, ip) ?? addresses.find((own) => familyOf(own.ip) === familyOf(ip) && own.ip !== ip)?.ip ?? DUMMY_IP

/** Opens a packet socket that hears the answers of the neighbour with this IP. Nothing is sent before `ask`. */
export function openNeighbour(
  link: Link,
  ip: Ip,
  { open, isAnonymous = false, onAnswer, onClosed }: NeighbourOptions,
): Neighbour {
  const isIpv6 = familyOf(ip) === 'ipv6'
  const onlyTo = isAnonymous ? NO_IP : requiredTarget(link, ip)
  const socket = open(link, {
    etherType: isIpv6 ? ETHERTYPE_IPV6 : ETHERTYPE_ARP,
    onFrame({ bytes, ageMicros }) {
      const mac = answerOf(ip, bytes, onlyTo)
      if (mac !== undefined) onAnswer({ mac, source: macAt(bytes, 6) }, ageMicros / 1_000)
    },
    onDrop() {}, // Drops are not counted, because the responder's socket may count the same frames.
    onClosed,
  })
  // Filter in the kernel, so that floods of requests and all other IPv6 packets do not wake this process.
  if (isIpv6) socket.match({ offsets: [NDP_TARGET], width: 16, set: [ipBytes(ip)] })
  // With an empty list, no broadcast or multicast frame passes. Answers are unicast.
  else socket.filterGroups({ offset: 0, words: [] })
  return { ask: (from, to) => void socket.send(requestOf(from, ip, to, isAnonymous)), close: () => socket.close() }
}

/**
 * Returns DUMMY_IP if the link must probe from it, because only answers to that address count then. A router may ignore the dummy
 * address but answer other requests of this node. It would then seem to answer probes, and its next silence would look like a fault.
 */
const requiredTarget = (link: Link, ip: Ip): Ip | undefined => (canProbe(link, ip) ? undefined : DUMMY_IP)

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

/** Returns the neighbour's MAC if the frame is its answer. With `onlyTo`, an ARP reply counts only if it is addressed to that IP. */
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
