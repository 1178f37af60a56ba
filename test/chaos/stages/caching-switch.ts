/**
 * A switch with ARP and ND suppression, as the nodes see it. It learns from every frame, never forgets, and answers a request to all from
 * its cache instead of forwarding it. Like Linux 6.1, it also answers an ARP request to one MAC, unless that comes from 0.0.0.0.
 * The requests of clients pass, because the judges must see which node would answer.
 */
import { type Ip, isDrop, type Mac } from '@clarion/inet'
import { isGroup, ndpAnnouncement } from '@clarion/l2/rules'
import {
  ARP_REPLY,
  type ArpFrame,
  decodeArpFrame,
  decodeNdpFrame,
  encodeArpFrame,
  encodeNdpFrame,
  type NdpFrame,
} from '@clarion/l2/wire'
import { GATEWAY } from '../network.ts'

export interface Handling {
  readonly answer?: Uint8Array
  /** `leaf`: the frame does not reach the client behind another leaf. */
  readonly reaches: 'all' | 'leaf' | 'nobody'
}

const FORWARDED: Handling = { reaches: 'all' }

export class CachingSwitch {
  readonly #cache = new Map<Ip, Mac>()

  handle(frame: Uint8Array): Handling {
    const arp = decodeArpFrame(frame)
    if (!isDrop(arp)) return this.#handleArp(arp)
    const ndp = decodeNdpFrame(frame)
    return isDrop(ndp) ? FORWARDED : this.#handleNdp(ndp)
  }

  #handleArp({ destination, arp: { op, senderIp, senderMac, targetIp } }: ArpFrame): Handling {
    this.#cache.set(senderIp, senderMac)
    if (senderIp === targetIp || targetIp === GATEWAY.ipv4) return { reaches: 'leaf' }
    const cached = this.#cache.get(targetIp)
    const isPassedOn = op === ARP_REPLY || (!isGroup(destination) && senderIp === '0.0.0.0')
    if (isPassedOn || cached === undefined || cached === senderMac) return FORWARDED
    const arp = { op: ARP_REPLY, senderMac: cached, senderIp: targetIp, targetMac: senderMac, targetIp: senderIp }
    return { answer: encodeArpFrame({ destination: senderMac, arp }), reaches: isGroup(destination) ? 'nobody' : 'all' }
  }

  /** Advertisements reach all clients here. On a real fabric they do not, and no frame mends that. */
  #handleNdp({ kind, destinationMac, sourceMac, source, target, linkMac = sourceMac }: NdpFrame): Handling {
    this.#cache.set(kind === 'advertisement' ? target : source, linkMac)
    const cached = this.#cache.get(target)
    const isPassedOn = kind === 'advertisement' || !isGroup(destinationMac) || source === '::'
    if (isPassedOn || cached === undefined || cached === sourceMac) return FORWARDED
    const answer = { ...ndpAnnouncement(target, cached), destination: source, destinationMac: sourceMac, solicited: true }
    return { answer: encodeNdpFrame(answer), reaches: 'nobody' }
  }
}
