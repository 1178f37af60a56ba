/**
 * The rules of failover for one node: exactly one speaker answers for each address on each LAN. Facts and frames go in with their time,
 * effects come out; `wakeAt` returns the time for the next `tick`. It knows no sockets and no clock.
 *
 *     perform(failover.heartbeat(link, beat, mac, at, now))      another speaker is heard, and may hold an address of ours
 *     perform(failover.tick(now))                                 a member is lost: we take what it held
 */
import type { Ip, Mac } from '@clarion/inet'
import type { Heartbeat, NodeId } from '../wire/heartbeat.ts'
import { type ByGossip, type Common, NEVER } from './common.ts'
import type { HeartbeatEffect } from './effects.ts'
import { LinkRules } from './link-rules.ts'
import { type AddressCandidates, type ElectionOptions, isSameState, type Speaker } from './settle.ts'
import { StandIns } from './stand-ins.ts'
import type { Heard } from './verification.ts'

/** The limit of heartbeats that a speaker reads in a second: with more members each sends fewer, in steps, because reading them costs most. */
const MOST_HEARD = 750
const STEP_MS = 20
/** Sending on one more link and waking up for it costs as much as reading so many members. */
const MEMBERS_PER_LINK = 3
/** Links without members share the heartbeats of so many: a node may have a hundred devices that lead nowhere. */
const MOST_LONELY_LINKS = 8

/** The interval of a speaker that hears so many members. */
export function paced(intervalMs: number, members: number): number {
  return Math.max(intervalMs, STEP_MS * Math.ceil((members * 1_000) / MOST_HEARD / STEP_MS))
}

export interface FailoverOptions extends ElectionOptions {
  readonly node: NodeId
  readonly heartbeat: Common['heartbeat']
  /** False: no heartbeats, MetalLB's rule applies to everything. */
  readonly electsByHeartbeat: boolean
}

/** A link with heartbeats. */
export interface FailoverLink {
  readonly index: number
  readonly carrier: boolean
}

/** The living nodes from the view of MetalLB's speakers. */
export interface GossipMembers {
  isAlive(node: NodeId): boolean
  /** From their metadata. Without gossip: the nodes whose heartbeats were heard. */
  sendsHeartbeats?(node: NodeId): boolean
  /** Gossip shows that this node has no way to the pods of others, where heartbeats cannot show it. */
  isCutOff?(): boolean
}

export type EntryChange =
  | { readonly do: 'set'; readonly entry: AddressCandidates }
  | { readonly do: 'delete'; readonly address: Ip }

export class Failover {
  readonly #links = new Map<number, LinkRules>()
  readonly standIns = new StandIns({
    emit: (effect) => this.#effects.push(effect),
    wayTo: (node) => this.#wayLink && { link: this.#wayLink.index, members: this.#wayLink.members.of(node) },
    onEnd: (link, addresses) => this.#links.get(link)?.touchSoon(addresses),
  })
  readonly #table = new Map<Ip, AddressCandidates>()
  readonly #byGossip = new Map<Ip, ByGossip>()
  readonly #common: { -readonly [K in keyof Common]: Common[K] }
  readonly #intervalMs: number
  #members: GossipMembers = { isAlive: () => false }
  /** Nodes whose heartbeats were heard. */
  readonly #heard = new Set<NodeId>()
  /** Nodes whose heartbeats report that they are leaving, until gossip knows it too. */
  readonly #leaving = new Set<NodeId>()
  /** Index of the link of the gossip address: the way to the pods of other nodes. */
  #way: number | undefined
  readonly #touched = new Set<Ip>()
  #effects: HeartbeatEffect[] = []

  constructor({ node, heartbeat, electsByHeartbeat, ...options }: FailoverOptions) {
    this.#intervalMs = heartbeat.intervalMs
    this.#common = {
      self: { node, ready: false, leaving: false, isolated: false, revision: 0n },
      heartbeat,
      options,
      table: this.#table,
      byGossip: this.#byGossip,
      electsByHeartbeat,
      lonelyIntervalMs: heartbeat.intervalMs,
      touched: (address) => this.#touched.add(address),
      emit: (effect) => this.#effects.push(effect),
    }
  }

  // Facts

  links(links: readonly FailoverLink[], way: number | undefined, now: number): readonly HeartbeatEffect[] {
    this.#way = way
    const known = new Map(links.map((link) => [link.index, link]))
    for (const index of known.keys())
      if (!this.#links.has(index)) this.#links.set(index, new LinkRules(index, this.#common, this.standIns))
    for (const [index, link] of this.#links) {
      const { carrier = false } = known.get(index) ?? {}
      if (link.hasCarrier && !carrier) for (const other of this.#links.values()) other.lost(index)
      link.carrier(carrier, now)
      if (!known.has(index)) this.#links.delete(index)
    }
    return this.#done()
  }

  speaker(news: Partial<Pick<Speaker, 'ready' | 'leaving' | 'revision'>>): readonly HeartbeatEffect[] {
    this.#become(news)
    return this.#done()
  }

  table(changes: readonly EntryChange[], now: number): readonly HeartbeatEffect[] {
    for (const change of changes) {
      const address = change.do === 'set' ? change.entry.address : change.address
      if (change.do === 'set') this.#table.set(address, change.entry)
      else this.#table.delete(address)
      this.#touched.add(address) // its holder may have been heard before, and stays unknown without an entry
      this.#followGossip(address, now)
      for (const link of this.#links.values()) link.entryChanged(address)
    }
    return this.#done()
  }

  gossip(members: GossipMembers, now: number): readonly HeartbeatEffect[] {
    this.#members = members
    for (const node of this.#leaving) if (!members.isAlive(node)) this.#leaving.delete(node)
    this.#followGossipInAll(now)
    return this.#done()
  }

  /** The options give other results for these addresses. */
  touch(addresses: Iterable<Ip>): readonly HeartbeatEffect[] {
    for (const address of addresses) for (const link of this.#links.values()) link.touch(address)
    return this.#done()
  }

  // Frames. `at`: the kernel's time of arrival.

  heartbeat(link: number, beat: Heartbeat, from: Mac, at: number, now: number): readonly HeartbeatEffect[] {
    // Before its addresses are checked: the next node by gossip may be one without heartbeats. Its last heartbeats may come after gossip's
    // leave.
    const isLeaving = beat.leaving && beat.node !== this.#common.self.node && this.#members.isAlive(beat.node)
    if (isLeaving !== this.#leaving.has(beat.node)) {
      if (isLeaving) this.#leaving.add(beat.node)
      else this.#leaving.delete(beat.node)
      this.#followGossipInAll(now)
    }
    this.#links.get(link)?.heartbeat(beat, from, at, now)
    if (!this.#heard.has(beat.node)) {
      this.#heard.add(beat.node)
      if (this.#members.sendsHeartbeats === undefined) this.#followGossipInAll(now)
    }
    return this.#done()
  }

  /** Any frame at all. */
  arrived(link: number, at: number): void {
    this.#links.get(link)?.reception.arrived(at)
  }

  gatewayAnswered(link: number, at: number): void {
    this.#links.get(link)?.reception.gatewayAnswered(at)
  }

  /** A MAC that is none of this node announces the address. */
  announced(link: number, address: Ip, by: Mac, at: number, now: number): readonly HeartbeatEffect[] {
    this.#links.get(link)?.announced(address, by, at, now)
    return this.#done()
  }

  // Time

  tick(now: number): readonly HeartbeatEffect[] {
    this.#pace()
    this.#become({ isolated: this.#isIsolated(now) })
    this.standIns.tick(this.#common.heartbeat.intervalMs, now)
    for (const link of this.#links.values()) link.tick(now)
    return this.#done()
  }

  wakeAt(now: number): number {
    let next = this.standIns.wakeAt
    for (const link of this.#links.values()) next = Math.min(next, link.wakeAt(now))
    return next
  }

  // Results

  /** Other nodes that are heard on any link. A link without a carrier judges nobody, so its members only seem to be heard. */
  heardNodes(): ReadonlySet<NodeId> {
    const heard = this.#links.values().flatMap(({ index, hasCarrier }) => (hasCarrier ? this.heardOn(index) : []))
    return new Set(heard.map(({ node }) => node))
  }

  /** Links of other nodes that are heard on a link. */
  heardOn(link: number): readonly (Heard & { readonly linkIndex: number })[] {
    const members = [...(this.#links.get(link)?.members.all() ?? [])]
    return members.filter(({ node, state }) => state === 'heard' && node !== this.#common.self.node)
  }

  /** Whether the node is heard on the link, by this speaker or by a witness. */
  livesOn = (link: number, node: NodeId): boolean => (this.#links.get(link)?.heardOf(node).length ?? 0) > 0

  /** Whether heartbeats of the node came on the link in the last minute. */
  wasHeardOn = (link: number, node: NodeId): boolean => (this.#links.get(link)?.members.of(node).length ?? 0) > 0

  /** Whether another node was ever heard on the link. */
  isShared = (link: number): boolean => (this.#links.get(link)?.members.heardAt ?? NEVER) !== NEVER

  get isIsolated(): boolean {
    return this.#common.self.isolated
  }

  /** MACs of speakers that may answer for the address: their heartbeats name it, or their list of addresses is not complete here. */
  mayAnswer(address: Ip): ReadonlySet<Mac> {
    const those = this.#allMembers().filter(({ holds }) => holds.has(address) || holds.differsSince !== undefined)
    return new Set(those.map(({ mac }) => mac))
  }

  #allMembers = () => [...this.#links.values()].flatMap(({ members }) => [...members.all()])

  /** Whether frames arrive on the link. */
  arrives = (link: number, now: number): boolean => this.#links.get(link)?.reception.isQuiet(now) === false

  /** The links on which this node holds the address. */
  holdsOn(address: Ip): readonly number[] {
    return [...this.#links.values()].filter((link) => link.holds.has(address)).map(({ index }) => index)
  }

  /** The addresses that this node holds on the link. */
  heldOn = (link: number): IterableIterator<Ip> => this.#links.get(link)?.holds.addresses() ?? [].values()

  /** The node that holds the address on the link, as far as this one knows. */
  holderOn = (link: number, address: Ip): NodeId | undefined => this.#links.get(link)?.holderOf(address)?.node

  /** The node for which that holder stands in. */
  standsInFor = (link: number, address: Ip): NodeId | undefined =>
    this.#links.get(link)?.holderOf(address)?.holds.get(address)?.standsInFor

  /** The owner of an address for which MetalLB's rule decides. */
  ownerByGossip = (address: Ip): NodeId | undefined => this.#byGossip.get(address)?.owner

  /** Bounds the cost of heartbeats over all links. */
  #pace(): void {
    let [load, lonely] = [-MEMBERS_PER_LINK, 0]
    for (const { members, hasCarrier } of this.#links.values()) {
      if (members.size > 0) load += members.size + MEMBERS_PER_LINK
      else if (hasCarrier) lonely++
    }
    const intervalMs = paced(this.#intervalMs, load)
    if (intervalMs !== this.#common.heartbeat.intervalMs) this.#common.heartbeat = { ...this.#common.heartbeat, intervalMs }
    this.#common.lonelyIntervalMs = intervalMs * Math.max(1, Math.ceil(lonely / MOST_LONELY_LINKS))
  }

  #become(news: Partial<Speaker>): void {
    const { self } = this.#common
    const next = { ...self, ...news }
    this.#common.self = next
    for (const link of isSameState(self, next) ? [] : this.#links.values()) link.beatNow()
    for (const link of next.ready !== self.ready ? this.#links.values() : []) link.touchAll()
  }

  get #wayLink(): LinkRules | undefined {
    return this.#way === undefined ? undefined : this.#links.get(this.#way)
  }

  /** No carrier on the way to the pods, or no sign of life there while members are heard elsewhere. */
  #isIsolated(now: number): boolean {
    const way = this.#wayLink
    if (way?.hasCarrier === false) return true
    const isWayOpen = way === undefined ? !this.#members.isCutOff?.() : !way.reception.isIsland(now)
    if (isWayOpen) return false
    return this.#links.values().some((link) => link.members.hearsOthers())
  }

  #followGossipInAll(now: number): void {
    for (const address of this.#table.keys())
      if (this.#followGossip(address, now)) for (const link of this.#links.values()) link.touch(address)
  }

  /** MetalLB's rule over gossip's members: the first living candidate. */
  #firstByGossip(address: Ip): NodeId | undefined {
    return this.#table.get(address)?.candidates.find((node) => this.#members.isAlive(node) && !this.#leaving.has(node))
  }

  /** If the first by gossip sends heartbeats, like this speaker, they decide. True: the result has changed. */
  #followGossip(address: Ip, now: number): boolean {
    const { self, electsByHeartbeat } = this.#common
    const { sendsHeartbeats = (node) => this.#heard.has(node) } = this.#members
    const first = this.#firstByGossip(address)
    const isSettled = first === undefined || (electsByHeartbeat && (first === self.node || sendsHeartbeats(first)))
    const owner = isSettled ? undefined : first
    if (owner === this.#byGossip.get(address)?.owner) return false
    if (owner === undefined) this.#byGossip.delete(address)
    else this.#byGossip.set(address, { owner, since: now })
    this.#touched.add(address)
    return true
  }

  #done(): readonly HeartbeatEffect[] {
    for (const address of this.#touched) this.#effects.push({ do: 'review', address })
    this.#touched.clear()
    const effects = this.#effects
    this.#effects = []
    return effects
  }
}
