import { BROADCAST_MAC, type Drop, drop, type Mac } from '@clarion/inet'
import { ARP_REPLY, ARP_REQUEST } from '../wire/arp.ts'
import type { ArpFrame } from '../wire/arp-frame.ts'
import { includes, type Table } from './table.ts'

/** Why an ARP frame was not answered. The value is the label `reason` of the metric clarion_drops_total. */
export type AnswerDrop =
  | 'arp-not-a-request'
  | 'arp-not-sent-to-us' // neither broadcast nor to the MAC of the link or of a port
  | 'arp-sent-by-us' // our own announcement, sent back by the network
  | 'arp-sender-not-a-host' // a multicast or zero MAC, so the answer would go to many hosts
  | 'arp-announces' // a gratuitous ARP, which needs no answer: a leaving owner must not answer its successor
  | 'arp-not-announced'
  | 'arp-announced-on-other-links'

/** The link a request came in on. */
export interface AnsweringLink {
  readonly name: string
  readonly mac: Mac
}

/**
 * Returns the reply to an ARP request, or the reason to drop it. The reply is unicast to the sender, and names the link's MAC. Probes
 * (sender 0.0.0.0, RFC 5227) are answered too: they check whether the address is in use, and it is.
 *
 * `nics` are the MACs of the ports of bonds. In balance-alb a bond writes one of them into each reply, and the client sends its next
 * request there.
 */
export function answerArp(
  query: ArpFrame,
  link: AnsweringLink,
  table: Table,
  nics: ReadonlySet<Mac> = NO_NICS,
): ArpFrame | Drop<AnswerDrop> {
  const { destination, arp } = query
  if (arp.op !== ARP_REQUEST) return drop('arp-not-a-request')
  const isToUs = destination === BROADCAST_MAC || destination === link.mac || nics.has(destination)
  if (!isToUs) return drop('arp-not-sent-to-us')
  if (arp.senderMac === link.mac) return drop('arp-sent-by-us')
  if (!isHost(arp.senderMac)) return drop('arp-sender-not-a-host')
  if (arp.senderIp === arp.targetIp) return drop('arp-announces')
  const links = table.get(arp.targetIp)
  if (links === undefined) return drop('arp-not-announced')
  if (!includes(links, link.name)) return drop('arp-announced-on-other-links')
  return {
    destination: arp.senderMac,
    arp: {
      op: ARP_REPLY,
      senderMac: link.mac,
      senderIp: arp.targetIp,
      targetMac: arp.senderMac,
      targetIp: arp.senderIp,
    },
  }
}

const NO_NICS: ReadonlySet<Mac> = new Set()

/** Whether the MAC is multicast or broadcast. IEEE 802 marks that by the lowest bit of the first byte, so the second hex digit is odd. */
export const isGroup = (mac: Mac): boolean => !'02468ace'.includes(mac.charAt(1))

export const isHost = (mac: Mac): boolean => !isGroup(mac) && mac !== '00:00:00:00:00:00'
