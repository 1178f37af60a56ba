/**
 * Says who is a rival on one link, or may be one. A rival is a speaker of this cluster that answers there although it takes no part in our
 * election: its heartbeats are filtered, gossip has lost it, or it has another gossip key. A better NIC of this node counts too, if a filter
 * hides the two from each other. A printer or an ARP proxy is no rival.
 *
 *     question          asked                              true for
 *     isRival           about a MAC that has answered      that machine
 *     mayHaveRival      before a routine probe             any speaker outside our election, even a dead one: a probe costs little
 *     probablyHasRival  before a takeover waits for one    only one that seems alive: the wait is an outage
 */
import { familyOf, type Ip } from '@clarion/inet'
import type { Answerer } from './answerers.ts'
import type { LanDeps } from './deps.ts'

export class PossibleRivals {
  readonly #link: number
  readonly #deps: LanDeps

  constructor(link: number, deps: LanDeps) {
    this.#link = link
    this.#deps = deps
  }

  isRival(address: Ip, other: Answerer): boolean {
    if (other.kind === 'Own') return this.listBetterNics(address).some((link) => this.#deps.links.at(link)?.mac === other.mac)
    // A speaker that cannot serve the address gives way, so we ignore it.
    return other.kind === 'Rival' && this.onlyWithIpv6(address, other) !== 'we'
  }

  mayHaveRival(address: Ip): boolean {
    const { speakers, table, answerers, hasStrangers } = this.#deps
    const candidates = table.get(address)?.candidates ?? []
    const competes = ([speakerAddress, node]: readonly [string, string]): boolean => {
      const isNameUnknown = node === speakerAddress
      return answerers.isUncounted(node, this.#link) && (isNameUnknown || candidates.includes(node))
    }
    return hasStrangers() || speakers.others().entries().some(competes)
  }

  probablyHasRival(address: Ip): boolean {
    const { speakers, table, hasStrangers } = this.#deps
    if (table.get(address)?.candidates.some((node) => this.isAliveButUnheard(node))) return true
    // If gossip reaches nobody, it cannot tell us who is alive.
    return hasStrangers() || (speakers.isAlone && this.mayHaveRival(address))
  }

  /** Whether gossip says that the node lives and sends heartbeats, although none arrive on this link. */
  isAliveButUnheard(node: string): boolean {
    const { speakers, answerers } = this.#deps
    return speakers.sendsHeartbeats(node) === true && answerers.isUncounted(node, this.#link)
  }

  /** Returns the other links of this node that answer for the address, and rank before this one. */
  listBetterNics(address: Ip): readonly number[] {
    const { election, links, sendsHeartbeats } = this.#deps
    const isBetter = (link: number): boolean =>
      (links.rank(link, address) - links.rank(this.#link, address) || link - this.#link) < 0
    return sendsHeartbeats ? election.holdsOn(address).filter(isBetter) : []
  }

  /** Whether a better NIC of this node may be on the same LAN. That is ruled out only if we hear speakers here, and it hears none of them. */
  isSpareNic(address: Ip): boolean {
    const heardOn = (link: number): readonly string[] =>
      this.#deps.election.heardOn(link).map(({ node, linkIndex }) => `${node}/${linkIndex}`)
    return this.listBetterNics(address).some((link) => {
      const here = new Set(heardOn(this.#link))
      return here.size === 0 || heardOn(link).some((nic) => here.has(nic))
    })
  }

  /** Returns which of the two can serve an IPv6 address, if only one can. Gossip's metadata says whether the rival's NIC has IPv6. */
  onlyWithIpv6(address: Ip, { node, mac }: Answerer): 'we' | 'rival' | undefined {
    const { speakers, links } = this.#deps
    const nic = node === undefined ? undefined : speakers.nicsOf(node).find((known) => known.mac === mac)
    if (familyOf(address) !== 'ipv6' || nic === undefined || nic.lacksIpv6 === links.lacksIpv6(this.#link)) return undefined
    return nic.lacksIpv6 ? 'we' : 'rival'
  }
}
