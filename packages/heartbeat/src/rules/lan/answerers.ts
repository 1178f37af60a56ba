/**
 * Identifies the machine behind a MAC that answers for an address or announces it. All rules in this folder share this classification.
 *
 * "Our election" on a link comprises the speakers with which this one agrees on owners, by heartbeats or by MetalLB's gossip election. A
 * speaker outside it is "uncounted", and may answer for an address that we hold too.
 */
import { type Ip, type Mac, parseIp } from '@clarion/inet'
import { LINK_CONCLUSION_LASTS_MS } from '../timing.ts'
import type { LanFacts, ProbeAnswers } from './facts.ts'
import { Proxies } from './proxies.ts'

export type AnswererKind =
  | 'Own' // a link of this node, or a port of its bond
  | 'Rival' // a speaker that is not part of our election on this link, or an unknown MAC that may be one (rivals.ts)
  | 'Counted' // a speaker whose heartbeats say that it holds the address, or whose holds we do not all know
  | 'Node' // the kernel of another node, which has the address on an interface
  | 'Proxy' // a machine that answers for every address
  | 'Host' // any other machine

export interface Answerer {
  readonly kind: AnswererKind
  readonly mac: Mac
  readonly link: number
  /** The name of the machine's node, if it is known to be a node of this cluster. */
  readonly node: string | undefined
}

/**
 * The MACs that have answered for the node addresses of other speakers on one link. They are the only way to identify a speaker that sends
 * no heartbeats, gossip metadata or signed probes.
 */
interface Neighbours {
  /** The node's name for each MAC, or undefined for a speaker whose node name is not known. */
  nodes: ReadonlyMap<Mac, string | undefined>
  /** The node addresses are not probed again before this time. `nodes` stays in use after it. */
  readonly until: number
}

export class Answerers {
  readonly proxies = new Proxies()
  readonly #facts: LanFacts
  readonly #neighbours = new Map<number, Neighbours>()

  constructor(facts: LanFacts) {
    this.#facts = facts
  }

  /** Classifies the MAC that has answered for the address on the link. The first kind that fits wins. */
  identify(address: Ip, mac: Mac, link: number, now: number): Answerer {
    const { links, speakers, election, hasStrangers } = this.#facts
    if (links.isOurs(mac)) return { kind: 'Own', mac, link, node: this.#facts.node }
    const neighbours = this.#neighbours.get(link)?.nodes
    const node = speakers.nodeOf(mac) ?? neighbours?.get(mac)
    const withKind = (kind: AnswererKind): Answerer => ({ kind, mac, link, node })
    const isRival = node === undefined ? neighbours?.has(mac) === true || hasStrangers() : this.isUncounted(node, link, mac)
    if (isRival) return withKind('Rival')
    if (election.mayAnswer(address).has(mac)) return withKind('Counted')
    if (node !== undefined) return withKind('Node')
    return withKind(this.proxies.has(mac, now) ? 'Proxy' : 'Host')
  }

  identifyAll(address: Ip, answers: ProbeAnswers, now: number): readonly Answerer[] {
    return Array.from(answers.get(address) ?? [], ([mac, link]) => this.identify(address, mac, link, now))
  }

  /**
   * Whether the node is outside our election: neither heartbeats on this link nor MetalLB's gossip election arbitrate between it and us. A
   * node that has just left gossip does not count as outside.
   */
  isUncounted(node: string, link: number, mac?: Mac): boolean {
    const { speakers, election, ids, sendsHeartbeats } = this.#facts
    const isByGossip = speakers.isAlive(node) && (!sendsHeartbeats || speakers.sendsHeartbeats(node) === false)
    return !isByGossip && !speakers.isLeaving(node) && !election.livesOn(link, ids.idOf(node), mac)
  }

  /**
   * Returns the node addresses to probe if `answers` has an unknown MAC, which may be a speaker's. The caller must probe them, because
   * further calls for the link return nothing for ten seconds.
   */
  takeSpeakersToProbe(link: number, answers: ProbeAnswers, now: number): readonly Ip[] {
    const { speakers, links } = this.#facts
    const known = this.#neighbours.get(link)
    const isKnown = (mac: Mac): boolean => speakers.nodeOf(mac) !== undefined || links.isOurs(mac)
    if (known !== undefined && now < known.until) return []
    if (answers.values().every((macs) => macs.keys().every(isKnown))) return []
    this.#neighbours.set(link, { nodes: known?.nodes ?? new Map(), until: now + LINK_CONCLUSION_LASTS_MS })
    const addresses = [speakers.listed.own ?? '', ...speakers.others().keys()].flatMap((text) => parseIp(text) ?? [])
    return addresses.filter((ip) => links.isInSubnet(link, ip))
  }

  /**
   * Learns the speakers' MACs from the probes of their node addresses. A MAC that answers for several, or for ours, is a proxy and is
   * skipped.
   */
  learnSpeakers(link: number, answers: ProbeAnswers): void {
    const others = this.#facts.speakers.others()
    const pairs = [...answers].flatMap(([ip, macs]) => Array.from(macs.keys(), (mac) => ({ ip, mac })))
    const answersForAnother = (mac: Mac, ip: Ip): boolean => pairs.some((other) => other.mac === mac && other.ip !== ip)
    const hosts = pairs.filter(({ ip, mac }) => others.has(ip) && !answersForAnother(mac, ip))
    // `others` maps an address to itself if the node's name is not known.
    const nodeNameAt = (ip: Ip): string | undefined => (others.get(ip) === ip ? undefined : others.get(ip))
    const known = this.#neighbours.get(link)
    if (known !== undefined) known.nodes = new Map(hosts.map(({ ip, mac }) => [mac, nodeNameAt(ip)]))
  }

  forgetLink(link: number): void {
    this.#neighbours.delete(link)
  }
}
