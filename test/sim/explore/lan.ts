/**
 * The smallest LAN on which the real `Failover` runs: one link, one address, one client, and two or three nodes. Node n1 is the best
 * candidate. No rule about rivals runs, and announcements take no budget.
 */
import { Failover, type HeartbeatEffect } from '@clarion/heartbeat'
import type { Ip, Mac } from '@clarion/inet'
import { virtualClock } from 'memberlist-ts'
import { ROUND_INTERVAL_MS, ROUNDS } from '../../../packages/l2/src/rules/beacons.ts'
import { Meter, type Score } from '../../chaos/score.ts'

/** These are the words of chaos/history.ts. */
export const FAULT_KINDS = ['power-off', 'pause', 'deaf', 'cable-out', 'uplink-cut'] as const

export interface Fault {
  readonly kind: (typeof FAULT_KINDS)[number]
  readonly nodes: readonly string[]
  readonly at: number
  readonly ms: number
}

export interface Case {
  readonly nodes: readonly string[]
  readonly hasGateway: boolean
  readonly faults: readonly Fault[]
}

export interface Outcome {
  readonly score: Score
  /** Gossip notices none of these short faults, so with gossip alone n1 keeps the address. */
  readonly byGossip: Score
  /** The nodes that hold the address at the end, and the one that the client sends to. */
  readonly holders: readonly string[]
  readonly told: string | undefined
}

const ADDRESS = '192.0.2.131' as Ip
const LINK = 1
const LATENCY_MS = 1
const STARTS_APART_MS = 31
const SAMPLE_EVERY_MS = 50
/** The holder's term is confirmed by then. */
export const FAULTS_BEGIN_MS = 3_000
const SETTLED_AFTER_MS = 5_000

interface Node {
  readonly name: string
  readonly mac: Mac
  rules: Failover | undefined
  faults: ReadonlySet<Fault['kind']>
  /** Frames and timers that wait for the end of a pause. */
  waiting: (() => void)[]
  hasUncounted: boolean
  countedAt: number
  cancelTick: () => void
  cancelRounds: () => void
}

export type Trace = (at: number, node: string, effect: HeartbeatEffect) => void

export class SmallLan {
  readonly #clock = virtualClock()
  readonly #case: Case
  readonly #trace: Trace
  readonly #nodes: readonly Node[]
  readonly #meters = { own: new Meter(), gossip: new Meter() }
  #told: string | undefined

  constructor(of: Case, trace: Trace) {
    this.#case = of
    this.#trace = trace
    this.#nodes = of.nodes.map((name) => ({
      ...{ name, mac: name as Mac, rules: undefined, faults: new Set(), waiting: [] },
      ...{ hasUncounted: false, countedAt: 0, cancelTick() {}, cancelRounds() {} },
    }))
  }

  play(): Outcome {
    const clock = this.#clock
    const changes = this.#case.faults.flatMap(({ at, ms }) => [at, at + ms])
    for (const [i, node] of this.#nodes.entries()) clock.after(i * STARTS_APART_MS, () => this.#start(node))
    for (const at of changes) clock.after(at, () => this.#applyFaults())
    clock.after(FAULTS_BEGIN_MS + SAMPLE_EVERY_MS / 2, this.#sample)
    clock.advance(Math.max(...changes) + SETTLED_AFTER_MS)
    const holders = this.#nodes.filter(holds).map(({ name }) => name)
    return { score: this.#meters.own.score, byGossip: this.#meters.gossip.score, holders, told: this.#told }
  }

  #applyFaults(): void {
    const now = this.#clock.now()
    const present = this.#case.faults.filter(({ at, ms }) => at <= now && now < at + ms)
    for (const node of this.#nodes) node.faults = new Set(present.flatMap(({ kind, nodes }) => (nodes.includes(node.name) ? kind : [])))
    for (const node of this.#nodes) {
      if (node.faults.has('power-off')) [node.rules, node.waiting] = [undefined, []]
      else if (node.rules === undefined && !node.faults.has('pause')) this.#start(node)
      else for (const run of node.faults.has('pause') ? [] : [...node.waiting.splice(0), () => this.#showLink(node)]) run()
    }
  }

  #start(node: Node): void {
    const [now, candidates] = [this.#clock.now(), this.#case.nodes]
    const heartbeat = { cluster: '', boot: String(now), intervalMs: 100 }
    const options = { electsByHeartbeat: true, standsIn: true, returnAfterMs: 90_000, rank: String }
    const entry = { address: ADDRESS, candidates, uncordoned: candidates, rankedBy: ADDRESS, links: new Set([LINK]) }
    node.rules = new Failover({ node: node.name, heartbeat, ...options })
    this.#showLink(node)
    this.#call(node, (rules) => rules.gossip({ isAlive: () => true, sendsHeartbeats: () => true }, now))
    this.#call(node, (rules) => rules.table([{ do: 'set', entry }], now))
    this.#call(node, (rules) => rules.speaker({ ready: true }))
  }

  #showLink(node: Node): void {
    const link = { index: LINK, carrier: !node.faults.has('cable-out'), address: node.name as Ip, hasGateway: this.#case.hasGateway }
    this.#call(node, (rules, now) => rules.links([link], undefined, now))
  }

  /** Passes an event to the node's rules, at once or after its pause, and performs the effects. */
  #call(node: Node, event: (rules: Failover, now: number) => unknown): void {
    const { rules } = node
    if (rules === undefined) return
    if (node.faults.has('pause')) return void node.waiting.push(() => this.#call(node, event))
    const now = this.#clock.now()
    const effects = event(rules, now)
    for (const effect of Array.isArray(effects) ? effects : []) this.#perform(node, effect)
    node.cancelTick()
    const ms = Math.max(0.5, rules.wakeAt(now) - now)
    if (Number.isFinite(ms)) node.cancelTick = this.#clock.after(ms, () => this.#tick(node))
  }

  /** A speaker reads the waiting frames first, so a tick that falls into a pause follows them. */
  #tick(node: Node): void {
    if (!node.faults.has('pause')) this.#call(node, (rules, now) => rules.tick(now))
  }

  #perform(node: Node, effect: HeartbeatEffect): void {
    this.#trace(this.#clock.now(), node.name, effect)
    const others = this.#nodes.filter((other) => other !== node)
    if (effect.do === 'send') {
      for (const to of others.filter(({ mac }) => (effect.to ?? mac) === mac))
        this.#send(node, to, (rules, at, now) => rules.heartbeat(LINK, effect.heartbeat, node.mac, at, now))
    } else if (effect.do === 'probe-gateway') this.#send(node, node, (rules, at, now) => rules.gatewayAnswered(LINK, at, now))
    else if (effect.do === 'probe-kernel') {
      if (others.some((other) => other.mac === effect.mac && receives(other)))
        this.#send(node, node, (rules, at, now) => rules.kernelAnswered(LINK, effect.ip, effect.mac, at, now))
    } else if (effect.do === 'count-frames') {
      const { hasUncounted, countedAt } = node
      Object.assign(node, { hasUncounted: false, countedAt: this.#clock.now() })
      if (hasUncounted) node.rules?.counted(LINK, countedAt, this.#clock.now())
    } else if (effect.do === 'take' || effect.do === 'announce') this.#announce(node, ROUNDS)
    else if (effect.do === 'defend') this.#announce(node, 1)
  }

  #send(from: Node, to: Node, arrive: (rules: Failover, at: number, now: number) => unknown): void {
    if (!sends(from)) return
    this.#clock.after(LATENCY_MS, () => {
      const at = this.#clock.now()
      to.hasUncounted ||= receives(to)
      if (receives(to)) this.#call(to, (rules, now) => arrive(rules, at, now))
    })
  }

  #announce(node: Node, rounds: number): void {
    node.cancelRounds()
    if (rounds === 0 || !holds(node) || node.rules?.standsInFor(LINK, ADDRESS) !== undefined) return
    node.cancelRounds = this.#clock.after(ROUND_INTERVAL_MS, () => this.#call(node, () => this.#announce(node, rounds - 1)))
    if (!sends(node)) return
    this.#told = node.name
    this.#meters.own.learn('c1', ADDRESS, { at: this.#clock.now(), mac: node.mac })
    for (const to of this.#nodes.filter((other) => other !== node))
      this.#send(node, to, (rules, at, now) => rules.announced(LINK, ADDRESS, node.mac, at, now))
  }

  #sample = (): void => {
    const reached = this.#nodes.filter(receives)
    const running = reached.filter(({ rules, faults }) => rules !== undefined && !faults.has('pause'))
    const serving = new Map(reached.map(({ mac, name }) => [mac, name]))
    const sample = { at: this.#clock.now(), ms: SAMPLE_EVERY_MS, serving, isServable: running.length > 0 }
    const macsOf = (nodes: readonly Node[]) => nodes.map(({ mac }) => mac)
    this.#meters.own.sample('c1', ADDRESS, { ...sample, answering: macsOf(running.filter(holds)) })
    this.#meters.gossip.sample('c1', ADDRESS, { ...sample, answering: macsOf(running.filter(({ name }) => name === 'n1')) })
    this.#clock.after(SAMPLE_EVERY_MS, this.#sample)
  }
}

const holds = ({ rules }: Node): boolean => rules?.holdsOn(ADDRESS).includes(LINK) === true
const sends = ({ faults }: Node): boolean => !faults.has('power-off') && !faults.has('cable-out') && !faults.has('uplink-cut')
const receives = (node: Node): boolean => sends(node) && !node.faults.has('deaf')
