import { type Drop, drop, type Ip, type Mac } from '@clarion/inet'
import { type Advertisement, ALL_NODES, type NdpFrame, type Solicitation, solicitedNodeGroup } from '../wire/ndp.ts'
import { type AnsweringLink, isGroup, isHost } from './answer-arp.ts'
import { includes, type Table } from './table.ts'

/** Why a solicitation was not answered. */
export type NdpAnswerDrop =
  | 'ndp-not-a-solicitation'
  | 'ndp-not-sent-to-us' // neither to a group nor to the link's own MAC
  | 'ndp-sender-not-a-host' // a multicast or zero MAC, so the answer would go to many hosts
  | 'ndp-not-announced'
  | 'ndp-announced-on-other-links'

/**
 * Returns the answer to a neighbour solicitation, or the reason to drop it. The answer is unicast to the sender, except that a duplicate
 * check, which has no sender address, is answered to all nodes. Unicast solicitations are answered like multicast ones, because clients
 * send them to renew an entry.
 *
 * With `override`, the client replaces another MAC that it has cached. A speaker that hands the address over answers without it, so that
 * its successor's answer wins whichever arrives first.
 */
export function answerNdp(
  query: NdpFrame,
  link: AnsweringLink,
  table: Table,
  override = true,
): Advertisement | Drop<NdpAnswerDrop> {
  if (query.kind !== 'solicitation') return drop('ndp-not-a-solicitation')
  if (!isGroup(query.destinationMac) && query.destinationMac !== link.mac) return drop('ndp-not-sent-to-us')
  const asker = query.linkMac ?? query.sourceMac
  if (!isHost(asker)) return drop('ndp-sender-not-a-host')
  const links = table.get(query.target)
  if (links === undefined) return drop('ndp-not-announced')
  if (!includes(links, link.name)) return drop('ndp-announced-on-other-links')
  if (query.source === NO_ADDRESS) return ndpAnnouncement(query.target, link.mac, override)
  return {
    ...ndpAnnouncement(query.target, link.mac, override),
    destinationMac: asker,
    destination: query.source,
    solicited: true,
  }
}

/** Builds an unsolicited advertisement to all nodes. Clients with an entry update it at once; the others ask when they need the address. */
export const ndpAnnouncement = (target: Ip, mac: Mac, override = true): Advertisement => ({
  kind: 'advertisement',
  destinationMac: ALL_NODES.mac,
  sourceMac: mac,
  source: target,
  destination: ALL_NODES.ip,
  target,
  linkMac: mac,
  router: false,
  solicited: false,
  override,
})

/** Builds the solicitation with which a host checks whether another machine has an address (duplicate check, RFC 4862 §5.4.2). */
export function ndpProbe(target: Ip, mac: Mac): Solicitation {
  const group = solicitedNodeGroup(target)
  return { kind: 'solicitation', destinationMac: group.mac, sourceMac: mac, source: NO_ADDRESS, destination: group.ip, target }
}

const NO_ADDRESS = '::' as Ip
