/** One node of the world: its speaker, and its part in gossip. */
import { type EntryChange, Failover, type Heartbeat, type HeartbeatEffect } from '@clarion/heartbeat'
import type { Ip, Mac } from '@clarion/inet'
import type { Port } from './lan.ts'
import { SimpleRules } from './simple-rules.ts'
import type { FailoverWorld, SpeakerKind } from './world.ts'

const ROUND_MS = 1_100
const ROUNDS = 4
/** Ticks in one step while there is work: each handles a few addresses. */
const MOST_AGAIN = 10

interface Peer {
  isAlive: boolean
  flag: boolean
  goneSince: number | undefined
  deadAfterMs: number
}

const idOf = (node: number): string => `n${node}`
const macOf = ({ node, linkIndex }: Port): Mac => `${node}-${linkIndex}` as Mac

export class SimulatedNode {
  readonly node: number
  kind: SpeakerKind
  isUp = false
  isReady = false
  isLeaving = false
  /** Its watches are interrupted. */
  isBlind = false
  facts: FailoverWorld['facts']
  hearsFactsAt = Number.POSITIVE_INFINITY
  rules: Failover
  /** It sends heartbeats, according to gossip's Meta. */
  flag = true
  /** By its own word. */
  isIsolated = false
  readonly #world: FailoverWorld
  #revision = 0
  #startedAt = 0
  #readyAt = 0
  #exitAt = Number.POSITIVE_INFINITY
  #pausedUntil = 0
  /** Frames that wait for a paused process. A frozen VM gets them late, and few of them. */
  #waiting: (() => void)[] = []
  #isFrozen = false
  #peers: Peer[] = []
  /** The addresses that it answers for on each link, by any of the rules. */
  readonly #answers = new Map<number, Set<Ip>>()
  /** The same rules in their plainest form, for each link. */
  #simple = new Map<number, SimpleRules>()
  readonly #unsteadyAt = new Map<Ip, number>()
  readonly #announcedByOthers = new Map<Ip, number>()
  /** Its last heartbeat on each link. */
  readonly #said = new Map<number, Heartbeat>()

  constructor(node: number, world: FailoverWorld) {
    this.node = node
    this.#world = world
    this.kind = world.options.kindOf(node)
    this.facts = world.facts
    this.rules = this.#newRules()
  }

  get isAwake(): boolean {
    return this.isUp && this.#pausedUntil <= this.#world.now
  }
  answers = (port: Port, address: Ip): boolean => this.#answers.get(port.linkIndex)?.has(address) === true
  canServe = (address: Ip): boolean => this.isReady && !this.isLeaving && this.facts.get(address)?.has(this.node) === true

  start(syncMs = 300 + this.#world.random() * 1_000): void {
    const { now } = this.#world
    this.#answers.clear()
    this.#said.clear()
    Object.assign(this, { isUp: true, isReady: false, isLeaving: false, isIsolated: false, flag: this.kind === 'heartbeats' })
    this.#startedAt = now
    this.#readyAt = now + Math.max(syncMs, 350)
    this.#exitAt = Number.POSITIVE_INFINITY
    this.#pausedUntil = 0
    this.#waiting = []
    this.#peers = Array.from({ length: this.#world.options.nodes }, () => ({
      isAlive: false,
      flag: true,
      goneSince: undefined,
      deadAfterMs: 0,
    }))
    this.rules = this.#newRules()
    this.#simple = new Map(this.#links().map(({ linkIndex }) => [linkIndex, new SimpleRules(this.#orderOf, this.#unsteadyAt)]))
    this.#lookAtLinks()
    if (!this.isBlind) this.list()
    else this.#tellFacts()
  }

  /** SIGKILL, or the power is off. */
  kill(): void {
    this.isUp = false
    this.#answers.clear()
    this.#world.changed()
  }

  /** SIGTERM. */
  stop(): void {
    this.isLeaving = true
    this.#exitAt = this.#world.now + { heartbeats: 2_000, 'gossip-only': 1_000, metallb: 0 }[this.kind]
    if (this.kind === 'heartbeats') this.#perform(this.rules.speaker({ leaving: true }))
    this.#world.changed()
  }

  pause(ms: number): void {
    if (!this.isAwake) return
    this.#pausedUntil = this.#world.now + ms
    this.#isFrozen = this.#world.random() < 0.5
    this.#world.after(ms, () => this.#world.changed())
  }

  /** A new list is newer than the others' watches. */
  list(): void {
    this.facts = this.#world.facts
    this.#revision = this.#world.revision * 2 + 1
    this.#tellFacts()
  }

  take(receive: () => void): void {
    const startedAt = this.#startedAt
    const run = () => {
      if (this.isUp && this.#startedAt === startedAt) receive()
    }
    if (this.isAwake) run()
    else if (!this.#isFrozen || this.#waiting.length < 20) this.#waiting.push(run)
  }

  hearAnnouncement(port: Port, address: Ip, from: Port, at: number): void {
    this.#announcedByOthers.set(address, at)
    if (this.kind === 'heartbeats' && from.node !== this.node)
      this.#perform(this.rules.announced(port.linkIndex, address, macOf(from), at, this.#world.now))
  }

  step(): void {
    const { now, revision } = this.#world
    if (!this.isAwake) return
    for (const run of this.#waiting.splice(0)) run() // waiting frames are read before a decision
    if (now >= this.hearsFactsAt && !this.isBlind) {
      this.hearsFactsAt = Number.POSITIVE_INFINITY
      this.facts = this.#world.facts
      this.#revision = Math.max(this.#revision, revision * 2)
      this.#tellFacts()
    }
    if (!this.isReady && now >= this.#readyAt) {
      this.isReady = true
      this.#world.changed()
    }
    if (this.kind === 'heartbeats') this.#stepRules()
    else this.#stepGossipOnly()
    const isDone = this.isLeaving && this.kind === 'heartbeats' && [...this.#answers.values()].every((held) => held.size === 0)
    if (!isDone && now < this.#exitAt) return
    this.#world.log(`${this.node} exits`)
    this.kill()
  }

  /** Memberlist: joins are known at once, deaths after some seconds. */
  gossip(): void {
    if (!this.isAwake || !this.isReady) return
    const { machines, lans, now, suspicionMs, random } = this.#world
    const [lan] = lans
    let isOther = false
    for (const other of machines) {
      const peer = this.#peers[other.node]
      if (peer === undefined) continue
      const [mine, theirs] = [lan?.portsOf(this.node)[0], lan?.portsOf(other.node)[0]]
      const passes = mine !== undefined && theirs !== undefined && lan?.passes(mine, theirs, now) && lan.passes(theirs, mine, now)
      const isReached = other === this || (other.isAwake && other.isReady && passes === true)
      const hasLeft = other.isLeaving && (!other.isUp || (isReached && other.kind !== 'heartbeats'))
      const before = `${peer.isAlive} ${peer.flag}`
      if (isReached && !hasLeft) Object.assign(peer, { isAlive: true, flag: other.flag, goneSince: undefined })
      else {
        if (peer.goneSince === undefined) Object.assign(peer, { goneSince: now, deadAfterMs: suspicionMs + random() * 300 })
        if (hasLeft || now - (peer.goneSince ?? now) >= peer.deadAfterMs) peer.isAlive = false
      }
      if (before !== `${peer.isAlive} ${peer.flag}`) isOther = true
    }
    if (!isOther || this.kind !== 'heartbeats') return
    const peers = new Map(this.#peers.map((peer, node) => [idOf(node), { ...peer }]))
    const members = {
      isAlive: (node: string) => peers.get(node)?.isAlive === true,
      sendsHeartbeats: (node: string) => peers.get(node)?.flag === true,
    }
    this.#perform(this.rules.gossip(members, now))
    this.#perform(this.rules.speaker({ ready: this.#peers[this.node]?.isAlive === true }))
  }

  #newRules(): Failover {
    const { options, order, random } = this.#world
    return new Failover({
      node: idOf(this.node),
      heartbeat: { cluster: 'c', boot: `${random()}`, intervalMs: options.intervalOf(this.node) },
      electsByHeartbeat: this.kind === 'heartbeats',
      returnAfterMs: options.returnAfterMs,
      rank: (node, by) => String(order.get(by)?.findIndex((each) => idOf(each) === node)).padStart(3, '0'),
    })
  }

  #orderOf = (address: Ip): readonly string[] => (this.#world.order.get(address) ?? []).map(idOf)
  #links = (): readonly Port[] => this.#world.lans.flatMap((lan) => lan.portsOf(this.node))

  #lookAtLinks(): void {
    const links = this.#links().map(({ linkIndex, cable }) => ({ index: linkIndex, carrier: cable, hasGateway: true }))
    this.#perform(this.rules.links(links, links[0]?.index, this.#world.now))
  }

  #tellFacts(): void {
    if (this.kind !== 'heartbeats') return
    const links = new Set(this.#links().map(({ linkIndex }) => linkIndex))
    const changes = this.#world.addresses.map((address): EntryChange => {
      const candidates = (this.#world.order.get(address) ?? []).filter((node) => this.facts.get(address)?.has(node)).map(idOf)
      return { do: 'set', entry: { address, candidates, uncordoned: candidates, rankedBy: address, links } }
    })
    this.#perform(this.rules.speaker({ revision: BigInt(this.#revision) }))
    this.#perform(this.rules.table(changes, this.#world.now))
  }

  #stepRules(): void {
    const { now, addresses, options } = this.#world
    for (const address of options.isCompared ? addresses : [])
      if (this.isIsolated || this.facts.get(address)?.has(this.node) !== true) this.#unsteadyAt.set(address, now)
    for (const { linkIndex, cable } of this.#links()) {
      const simple = this.#simple.get(linkIndex)
      if (simple !== undefined && !cable) simple.cutAt = now
    }
    this.#lookAtLinks()
    if (this.rules.wakeAt(now) <= now + 10) this.#perform(this.rules.tick(now))
    for (let left = MOST_AGAIN; left > 0 && this.rules.wakeAt(now) <= now; left--) this.#perform(this.rules.tick(now))
  }

  /** MetalLB's rule, without heartbeats. */
  #stepGossipOnly(): void {
    const { now, lans, addresses, order } = this.#world
    for (const address of addresses) {
      const first = (order.get(address) ?? []).find((node) => this.facts.get(address)?.has(node) && this.#peers[node]?.isAlive)
      const isMine = this.isReady && !this.isLeaving && first === this.node
      for (const lan of lans)
        for (const port of lan.portsOf(this.node).slice(0, 1)) {
          const held = this.#held(port.linkIndex)
          if (isMine && !held.has(address)) {
            held.add(address)
            this.#announce(port, address, ROUNDS)
          }
          // Clarion 3359be8 answers for up to a second after SIGTERM, until it hears a successor.
          const isWaiting = this.isLeaving && now - (this.#announcedByOthers.get(address) ?? 0) > 1_000
          if (!isMine && !isWaiting) held.delete(address)
        }
    }
  }

  #held(linkIndex: number): Set<Ip> {
    const held = this.#answers.get(linkIndex) ?? new Set()
    this.#answers.set(linkIndex, held)
    return held
  }

  #announce(port: Port, address: Ip, rounds: number): void {
    const startedAt = this.#startedAt
    if (rounds > 1) {
      this.#world.after(ROUND_MS, () => {
        if (this.isUp && this.#startedAt === startedAt) this.#announce(port, address, rounds - 1)
      })
    }
    if (this.isAwake && this.answers(port, address))
      this.#world.announce(port, this.#world.portOf(this.node, port.linkIndex).lan, address)
  }

  #perform(effects: readonly HeartbeatEffect[]): void {
    for (const effect of effects) this.#do(effect)
  }

  #do(effect: HeartbeatEffect): void {
    const world = this.#world
    if (effect.do === 'review') return
    const { port, lan } = world.portOf(this.node, effect.link)
    if (effect.do === 'send') this.#send(port, effect.heartbeat, effect.to)
    else if (effect.do === 'take') {
      world.log(
        `${effect.address} lan ${world.lans.indexOf(lan)}: ${this.node}/${effect.link} takes, ${effect.why} ${effect.from ?? ''}`,
      )
      this.#held(effect.link).add(effect.address)
      this.#announce(port, effect.address, ROUNDS)
    } else if (effect.do === 'stop') {
      world.log(
        `${effect.address} lan ${world.lans.indexOf(lan)}: ${this.node}/${effect.link} stops, ${effect.why} ${effect.to ?? ''}`,
      )
      this.#held(effect.link).delete(effect.address)
    } else if (effect.do === 'announce')
      this.#announce(port, effect.address, 2) // the responder repeats it, so one may be lost
    else if (effect.do === 'defend') this.#announce(port, effect.address, 1)
    else if (effect.do === 'count-frames' || effect.do === 'probe-gateway') this.#probe(port)
    else if (effect.do === 'verdict')
      world.log(
        `lan ${world.lans.indexOf(lan)}: ${this.node} says ${effect.node} ${effect.verdict} after ${Math.round(effect.silentMs)} ms`,
      )
  }

  #send(port: Port, heartbeat: Heartbeat, to: Mac | undefined): void {
    const { lan } = this.#world.portOf(this.node, port.linkIndex)
    if (to === undefined) {
      this.#said.set(port.linkIndex, heartbeat)
      this.isIsolated = heartbeat.isolated
    }
    const only = to === undefined ? undefined : lan.ports.find((each) => macOf(each) === to)
    if (to !== undefined && only === undefined) return
    const receive = (there: SimulatedNode, at: Port, when: number) => {
      if (there.kind === 'heartbeats') there.hear(at, heartbeat, macOf(port), when)
    }
    this.#world.send(port, lan, receive, only)
  }

  hear(port: Port, heartbeat: Heartbeat, from: Mac, at: number): void {
    const me = { node: idOf(this.node), linkIndex: port.linkIndex }
    this.#simple.get(port.linkIndex)?.hear(heartbeat, at, me, this.#said.get(port.linkIndex)?.holds ?? [])
    this.#perform(this.rules.heartbeat(port.linkIndex, heartbeat, from, at, this.#world.now))
  }

  /** Actions of the simple rules that this speaker has not done. */
  isUndone(port: Port, address: Ip): boolean {
    const { now, options, lans } = this.#world
    const said = this.#said.get(port.linkIndex)
    const isOpen = lans.some((lan) => lan.ports.includes(port) && lan.isOpen(port, now)) && !port.deaf
    if (!this.isAwake || this.kind !== 'heartbeats' || !this.flag || said === undefined || !isOpen) return false
    const hold = said.holds.find((each) => each.address === address && !each.stopped)
    const situation = {
      ...said,
      term: hold?.term,
      candidates: new Set([...(this.facts.get(address) ?? [])].map(idOf)),
      returnAfterMs: options.returnAfterMs,
    }
    return this.#simple.get(port.linkIndex)?.step(address, situation, now) !== undefined
  }

  /** Clients send on every part of a LAN; the gateway is on side 0. */
  #probe(port: Port): void {
    const { lan } = this.#world.portOf(this.node, port.linkIndex)
    const { now } = this.#world
    this.#world.after(1, () => {
      if (port.deaf || !lan.isOpen(port, now)) return
      if (lan.sideOf(port) === 0 && !port.mute) this.rules.gatewayAnswered(port.linkIndex, now + 1)
      else this.rules.arrived(port.linkIndex, now + 1)
    })
  }
}
