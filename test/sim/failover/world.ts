/**
 * Speakers with the rules of failover on LANs in memory, gossip that is as slow as memberlist, and clients with their neighbour entries. It
 * leaves out bytes, sockets and Kubernetes, so that thousands of random histories take a minute; test/sim/simulate.ts has all of them.
 *
 * On each part of each LAN with a living speaker that can serve, exactly one answers for each address: `faults` counts the times when that
 * was not true for longer than BRIEF_MS, later than `graceMs` after a change.
 */
import { createHash } from 'node:crypto'
import type { AddressCandidates, Failover, Heartbeat, HeartbeatEffect } from '@clarion/heartbeat'
import type { Ip, Mac } from '@clarion/inet'
import { dice } from '@clarion/lab/sim/dice'
import { type Port, SimulatedLan } from './lan.ts'
import { SimulatedNode } from './machine.ts'

export const STEP_MS = 20
const BRIEF_MS = 250
/** Nodes that lose the gateway and at least half of the nodes take nothing for this long. */
const DOUBT_MS = 1_700

/** heartbeats: Clarion. gossip-only: Clarion 3359be8. metallb: MetalLB's own speaker. */
export type SpeakerKind = 'heartbeats' | 'gossip-only' | 'metallb'

export interface WorldOptions {
  readonly nodes: number
  readonly lans: number
  readonly addresses: number
  /** The probability for each frame. */
  readonly loss: number
  readonly returnAfterMs: number
  /** The number of missing links beyond the first LAN; the number of nodes with a second one on it. */
  readonly missing: number
  readonly doubled: number
  /** Whether the simple rules run too. They know at most 40 addresses, and nothing of witnesses that pass on holds. */
  readonly isCompared: boolean
  readonly graceMs: number
  readonly kindOf: (node: number) => SpeakerKind
  readonly intervalOf: (node: number) => number
}

/** A round over all addresses, and the longest wait of candidates for better ones. */
const UNDONE_MS = 3_500

/** A client that is misled for so long is worth a line. */
const MISLED_MS = 2_000

type Fault = 'nobody' | 'two' | 'wrong' | 'misled' | 'undone'

export class FailoverWorld {
  readonly random: () => number
  readonly options: WorldOptions
  readonly lans: readonly SimulatedLan[]
  readonly machines: readonly SimulatedNode[]
  readonly addresses: readonly Ip[]
  /** Some of them, if there are thousands. */
  readonly #watched: readonly Ip[]
  /** All nodes by MetalLB's hash, for each address. */
  readonly order: ReadonlyMap<Ip, readonly number[]>
  /** The nodes that may answer for each address, from the cluster's facts. */
  facts: ReadonlyMap<Ip, ReadonlySet<number>>
  revision = 1
  now = 0
  changedAt = 0
  suspicionMs = 6_000
  moves = 0
  faults = 0
  readonly worst: Record<Fault, number> = { nobody: 0, two: 0, wrong: 0, misled: 0, undone: 0 }
  readonly lines: string[] = []
  readonly #inFlight: (() => void)[] = []
  #later: { readonly at: number; readonly run: () => void }[] = []
  readonly #lasting = new Map<string, number>()
  readonly #answered = new Map<string, Port>()
  /** Neighbour entries of one client on each side of each LAN. */
  readonly #entries: readonly [Map<Ip, Port>, Map<Ip, Port>][]

  constructor(seed: number, options: WorldOptions) {
    this.options = options
    this.random = dice(seed)
    const nodes = Array.from({ length: options.nodes }, (_, node) => node)
    this.addresses = Array.from({ length: options.addresses }, (_, i) => `10.0.${i >> 8}.${i & 255}` as Ip)
    this.#watched = this.addresses.filter((_, i) => i % Math.ceil(options.addresses / 50) === 0)
    const hash = (node: number, address: Ip) => createHash('sha256').update(`${seed} ${node}#${address}`).digest('hex')
    this.order = new Map(
      this.addresses.map((address) => {
        const ranked = nodes.map((node) => [node, hash(node, address)] as const).sort(([, a], [, b]) => (a < b ? -1 : 1))
        return [address, ranked.map(([node]) => node)]
      }),
    )
    this.facts = new Map(this.addresses.map((address) => [address, this.#some(nodes, options.nodes < 3 ? 1 : 0.8)]))
    this.lans = Array.from({ length: options.lans }, (_, lan) => {
      const links = nodes.flatMap((node) => {
        if (lan > 0 && node > 0 && this.random() < options.missing) return []
        const one = { node, linkIndex: 2 + lan }
        return this.random() < options.doubled ? [one, { node, linkIndex: 12 + lan }] : [one]
      })
      return new SimulatedLan(links)
    })
    this.#entries = this.lans.map(() => [new Map(), new Map()])
    this.machines = nodes.map((node) => new SimulatedNode(node, this))
    for (const machine of this.machines) machine.start(this.random() * 500)
  }

  below = (n: number): number => Math.floor(this.random() * n)
  pick<T>(list: readonly T[]): T {
    const one = list[this.below(list.length)]
    if (one === undefined) throw new RangeError('nothing to pick from')
    return one
  }
  #some = (nodes: readonly number[], share: number): ReadonlySet<number> => new Set(nodes.filter(() => this.random() < share))

  log(text: string): void {
    this.lines.push(`${(this.now / 1_000).toFixed(2)} ${text}`)
  }
  after(ms: number, run: () => void): void {
    this.#later.push({ at: this.now + ms, run })
  }
  changed(): void {
    this.changedAt = this.now
    this.suspicionMs = 5_000 + this.random() * 2_000
  }

  /** The nodes that may answer changed. Each speaker learns of it at its own time. */
  changeFacts(share: number): void {
    const nodes = this.machines.map(({ node }) => node)
    this.facts = new Map(this.addresses.map((address) => [address, this.#some(nodes, share)]))
    this.revision++
    for (const machine of this.machines) machine.hearsFactsAt = this.now + this.random() * 300
  }

  portOf(node: number, linkIndex: number): { readonly lan: SimulatedLan; readonly port: Port } {
    for (const lan of this.lans) {
      const port = lan.ports.find((each) => each.node === node && each.linkIndex === linkIndex)
      if (port !== undefined) return { lan, port }
    }
    throw new RangeError(`node ${node} has no link ${linkIndex}`)
  }

  /** Sends a frame; it arrives with the next step, unless it is lost. */
  send(from: Port, lan: SimulatedLan, receive: (to: SimulatedNode, port: Port, at: number) => void, only?: Port): void {
    const at = this.now + 1
    for (const port of only === undefined ? lan.ports : [only]) {
      if (port === from || !lan.passes(from, port, this.now) || this.random() < this.options.loss) continue
      const to = this.machines[port.node]
      if (to?.isUp) this.#inFlight.push(() => to.take(() => receive(to, port, at)))
    }
  }

  /** An unsolicited announcement: clients and speakers receive it. */
  announce(from: Port, lan: SimulatedLan, address: Ip): void {
    const entries = this.#entries[this.lans.indexOf(lan)]
    for (const client of [0, 1] as const)
      if (lan.reaches(from, lan.isSplit ? client : 0, this.now) && this.random() >= this.options.loss)
        entries?.[client].set(address, from)
    this.send(from, lan, (to, port, at) => to.hearAnnouncement(port, address, from, at))
  }

  run(ms: number): void {
    for (const end = this.now + ms; this.now < end; this.#measure()) {
      this.now += STEP_MS
      for (const arrive of this.#inFlight.splice(0)) arrive()
      const due = this.#later.filter(({ at }) => at <= this.now)
      if (due.length > 0) this.#later = this.#later.filter(({ at }) => at > this.now)
      for (const { run } of due) run()
      if (this.now % 100 === 0) for (const machine of this.machines) machine.gossip()
      for (const machine of this.machines) machine.step()
    }
  }

  #measure(): void {
    for (const [n, lan] of this.lans.entries())
      for (const side of lan.isSplit ? ([0, 1] as const) : ([0] as const)) this.#measureSide(n, lan, side)
  }

  #measureSide(n: number, lan: SimulatedLan, side: 0 | 1): void {
    const here = lan.ports.filter((port) => {
      const machine = this.machines[port.node]
      const works = lan.isOpen(port, this.now) && lan.sideOf(port) === side && !port.deaf && !port.mute
      return works && machine?.isAwake === true
    })
    const machineOf = (port: Port) => this.machines[port.node] as SimulatedNode
    const countNodes = (ports: readonly Port[]) => new Set(ports.map(({ node }) => node)).size
    const outside = countNodes(lan.ports) - countNodes(here)
    const doubtMs = side === 1 && outside >= Math.max(2, countNodes(here)) ? DOUBT_MS : 0
    for (const address of this.#watched) {
      const key = ` lan ${n} side ${side} ${address}`
      const candidates = here.filter((port) => this.facts.get(address)?.has(port.node) === true)
      const able = candidates.filter((port) => machineOf(port).canServe(address))
      const connected = able.filter((port) => !machineOf(port).isIsolated)
      const answering = here.filter((port) => machineOf(port).answers(port, address))
      this.#check('nobody', key, able.length > 0 && answering.length === 0, doubtMs)
      this.#check('two', key, answering.length > 1)
      const isKnown = connected.some((port) => machineOf(port).facts === this.facts)
      const isRight = answering.some((port) => candidates.includes(port) && !machineOf(port).isIsolated)
      this.#check('wrong', key, answering.length > 0 && !isRight && isKnown)
      if (this.options.isCompared)
        for (const port of here)
          this.#check('undone', `${key} ${port.node}/${port.linkIndex}`, machineOf(port).isUndone(port, address))
      const [first] = answering
      const last = this.#answered.get(key)
      if (first !== undefined && (last === undefined || !answering.includes(last))) {
        if (side === 0 && last !== undefined) this.moves++
        this.#answered.set(key, first)
      }
      this.#measureClients(n, lan, side, address, answering)
    }
  }

  #measureClients(n: number, lan: SimulatedLan, side: 0 | 1, address: Ip, answering: readonly Port[]): void {
    const [first] = answering
    const silentMs = this.#lasts(`silence lan ${n} side ${side} ${address}`, first === undefined)
    for (const [i, entries] of (this.#entries[n] ?? []).entries()) {
      if ((lan.isSplit ? i : 0) !== side) continue
      if (silentMs >= 3_000) entries.delete(address) // the entry fails, and the client sends a new request
      if (!entries.has(address) && first !== undefined) entries.set(address, first)
      const to = entries.get(address)
      // A limit: a card ignores the announcements of its own node, so it does not correct those of a deaf card beside it.
      const isBesideDeafCard = to?.deaf === true && to.node === first?.node
      const isMisled = first !== undefined && !isBesideDeafCard && (to === undefined || !answering.includes(to))
      this.#check('misled', ` lan ${n} client ${i} ${address}`, isMisled)
    }
  }

  #check(fault: Fault, key: string, is: boolean, doubtMs = 0): void {
    const ms = this.#lasts(fault + key, is)
    this.worst[fault] = Math.max(this.worst[fault], ms)
    if (fault === 'misled' && ms === MISLED_MS) this.log(`misled${key}`)
    const isLate = ms > (fault === 'undone' ? UNDONE_MS : BRIEF_MS) && this.now > this.changedAt + this.options.graceMs + doubtMs
    if (isLate && fault !== 'misled' && this.faults++ === 0) this.log(`FAULT ${fault}${key}`)
  }

  #lasts(key: string, is: boolean): number {
    if (!is) {
      this.#lasting.delete(key)
      return 0
    }
    const ms = (this.#lasting.get(key) ?? 0) + STEP_MS
    this.#lasting.set(key, ms)
    return ms
  }
}

export type { AddressCandidates, Failover, Heartbeat, HeartbeatEffect, Mac }
