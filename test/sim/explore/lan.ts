/**
 * The smallest LAN on which the real `Failover` runs: one link, one address, one client, and two or three nodes. Node n1 is the best
 * candidate. Of the rules about rivals only the check after a takeover is imitated, and announcements take no budget.
 */

import { Failover, type HeartbeatEffect } from '@clarion/heartbeat'
import type { Ip, Mac } from '@clarion/inet'
import { virtualClock } from 'memberlist-ts'
import { CHECK_MS } from '../../../packages/heartbeat/src/rules/timing.ts'
import { ROUND_INTERVAL_MS, ROUNDS } from '../../../packages/l2/src/rules/index.ts'
import { LONG_QUEUE_MS } from '../../chaos/network.ts'
import { Meter, type Score } from '../../chaos/score.ts'

/** These are the words of chaos/history.ts. */
export const FAULT_KINDS = [
  'power-off',
  'pause',
  'deaf',
  'cable-out',
  'uplink-cut',
  'stalled',
  'long-queue',
  'forwarding-off',
] as const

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
  readonly linkOwners: readonly string[]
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
  /** Frames that wait for the end of a stall. */
  queue: (() => void)[]
  /** No frame overtakes one that arrives at this time. */
  lastArrivalAt: number
  /** It holds the address, and is silent until no other node answers for it. */
  isChecking: boolean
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
  #sampledAt = FAULTS_BEGIN_MS

  constructor(of: Case, trace: Trace) {
    this.#case = of
    this.#trace = trace
    this.#nodes = of.nodes.map((name) => ({
      ...{ name, mac: name as Mac, rules: undefined, faults: new Set(), waiting: [], queue: [], lastArrivalAt: 0 },
      ...{ isChecking: false, hasUncounted: false, countedAt: 0, cancelTick() {}, cancelRounds() {} },
    }))
  }

  play(): Outcome {
    const clock = this.#clock
    const changes = this.#case.faults.flatMap(({ at, ms }) => [at, at + ms])
    const end = Math.max(...changes) + SETTLED_AFTER_MS
    for (const [i, node] of this.#nodes.entries()) clock.after(i * STARTS_APART_MS, () => this.#start(node))
    for (const at of changes) clock.after(at, () => this.#applyFaults())
    for (let at = FAULTS_BEGIN_MS; at < end; at += SAMPLE_EVERY_MS) clock.after(at, this.#sample)
    clock.advance(end)
    const linkOwners = this.#nodes.filter(holds).map(({ name }) => name)
    return { score: this.#meters.own.score, byGossip: this.#meters.gossip.score, linkOwners, told: this.#told }
  }

  #applyFaults(): void {
    this.#sample()
    const now = this.#clock.now()
    const present = this.#case.faults.filter(({ at, ms }) => at <= now && now < at + ms)
    for (const node of this.#nodes)
      node.faults = new Set(present.flatMap(({ kind, nodes }) => (nodes.includes(node.name) ? kind : [])))
    for (const node of this.#nodes) {
      if (node.faults.has('power-off') || node.faults.has('cable-out')) node.queue = []
      for (const send of node.faults.has('stalled') ? [] : node.queue.splice(0)) send()
      if (node.faults.has('power-off')) [node.rules, node.waiting] = [undefined, []]
      else if (node.rules === undefined && !node.faults.has('pause')) this.#start(node)
      else for (const run of node.faults.has('pause') ? [] : [...node.waiting.splice(0), () => this.#showLink(node)]) run()
    }
  }

  #start(node: Node): void {
    const [now, candidates] = [this.#clock.now(), this.#case.nodes]
    const heartbeat = { cluster: '', boot: String(now), intervalMs: 100 }
    const options = { electsByHeartbeat: true, standsIn: true, returnAfterMs: 90_000, rank: String }
    const entry = { address: ADDRESS, candidates, wanted: candidates, rankedBy: ADDRESS, links: new Set([LINK]) }
    const isUnheard = (other: string) => other !== node.name && node.rules?.livesOn(LINK, other) === false
    const needsCheck = (_link: number, _address: Ip, isVacant: boolean) => isVacant && candidates.some(isUnheard)
    const withholdingOn = () => (node.isChecking ? ({ why: 'BeingChecked', until: now } as const) : undefined)
    node.isChecking = false
    node.rules = new Failover({ node: node.name, heartbeat, needsCheck, withholdingOn, ...options })
    this.#showLink(node)
    this.#call(node, (rules) => rules.setMembers({ isAlive: () => true, sendsHeartbeats: () => true }, now))
    this.#call(node, (rules) => rules.applyTable([{ do: 'set', entry }], now))
    this.#call(node, (rules) => rules.setSpeaker({ ready: true }))
  }

  #showLink(node: Node): void {
    const link = {
      index: LINK,
      carrier: !node.faults.has('cable-out'),
      address: node.name as Ip,
      hasGateway: this.#case.hasGateway,
    }
    this.#call(node, (rules, now) => rules.setLinks([link], undefined, now))
    node.rules?.setCheckResults(
      { failed: node.faults.has('forwarding-off') ? ['ForwardingOff'] : [], lacksRules: false },
      this.#clock.now(),
    )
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
    } else if (effect.do === 'probe-gateway')
      this.#send(node, node, (rules, at, now) => rules.on(LINK)?.reception.gatewayAnswered(at, now))
    else if (effect.do === 'probe-kernel') {
      if (others.some((other) => other.mac === effect.mac && responds(other)))
        this.#send(node, node, (rules, at, now) => rules.kernelAnswered(LINK, effect.ip, effect.mac, at, now))
    } else if (effect.do === 'count-frames') {
      const { hasUncounted, countedAt } = node
      Object.assign(node, { hasUncounted: false, countedAt: this.#clock.now() })
      if (hasUncounted) node.rules?.on(LINK)?.reception.arrived(countedAt, this.#clock.now())
    } else if (effect.do === 'take' && effect.needsCheck) this.#check(node)
    else if (effect.do === 'stop') node.isChecking = false
    else if (effect.do === 'take' || effect.do === 'announce') this.#announce(node, ROUNDS)
    else if (effect.do === 'defend') this.#announce(node, 1)
  }

  #send(from: Node, to: Node, arrive: (rules: Failover, at: number, now: number) => unknown): void {
    if (from.faults.has('stalled')) return void from.queue.push(() => this.#send(from, to, arrive))
    if (!sends(from)) return
    const sentAt = this.#clock.now()
    const isLate = from.faults.has('long-queue') && from !== to
    if (isLate) from.lastArrivalAt = sentAt + LONG_QUEUE_MS.heartbeats
    this.#clock.after(from === to ? LATENCY_MS : Math.max(LATENCY_MS, from.lastArrivalAt - sentAt), () => {
      const at = this.#clock.now()
      to.hasUncounted ||= receives(to)
      if (receives(to)) this.#call(to, (rules, now) => arrive(rules, at, now))
    })
  }

  #check(node: Node): void {
    node.cancelRounds()
    node.isChecking = true
    node.cancelRounds = this.#later(node, CHECK_MS, () => {
      const hasRival = responds(node) && this.#nodes.some((other) => other !== node && answers(other) && responds(other))
      if (hasRival && holds(node)) return this.#check(node)
      node.isChecking = false
      this.#announce(node, ROUNDS)
    })
  }

  #later(node: Node, ms: number, run: () => void): () => void {
    return this.#clock.after(ms, () => this.#call(node, run))
  }

  #announce(node: Node, rounds: number, isRepeated = false): void {
    if (node.isChecking) return
    node.cancelRounds()
    if (rounds === 0 || !holds(node) || node.rules?.on(LINK)?.standsInFor(ADDRESS) !== undefined) return
    node.cancelRounds = this.#later(node, ROUND_INTERVAL_MS, () => this.#announce(node, rounds - 1, true))
    if (!isRepeated || node.rules?.mayRepeat(LINK, this.#clock.now())) this.#tell(node)
  }

  #tell(node: Node): void {
    if (node.faults.has('stalled')) return void node.queue.push(() => this.#tell(node))
    if (!sends(node)) return
    this.#told = node.name
    this.#meters.own.learn('c1', ADDRESS, { at: this.#clock.now(), mac: node.mac })
    for (const to of this.#nodes.filter((other) => other !== node))
      this.#send(node, to, (rules, at, now) => rules.announced(LINK, ADDRESS, node.mac, at, now))
  }

  #sample = (): void => {
    const at = this.#clock.now()
    const reached = this.#nodes.filter(responds)
    const running = reached.filter(({ rules, faults }) => rules !== undefined && !faults.has('pause'))
    const serving = new Map(reached.map(({ mac, name }) => [mac, name]))
    const sample = { at, ms: at - this.#sampledAt, serving, isServable: running.length > 0 }
    const macsOf = (nodes: readonly Node[]) => nodes.map(({ mac }) => mac)
    this.#meters.own.sample('c1', ADDRESS, { ...sample, answering: macsOf(running.filter(answers)) })
    this.#meters.gossip.sample('c1', ADDRESS, { ...sample, answering: macsOf(running.filter(({ name }) => name === 'n1')) })
    this.#sampledAt = at
  }
}

const holds = ({ rules }: Node): boolean => rules?.holdsOn(ADDRESS).includes(LINK) === true
const answers = (node: Node): boolean => holds(node) && !node.isChecking && !node.faults.has('pause')
const sends = ({ faults }: Node): boolean => !faults.has('power-off') && !faults.has('cable-out') && !faults.has('uplink-cut')
const receives = (node: Node): boolean => sends(node) && !node.faults.has('deaf')
const responds = (node: Node): boolean => receives(node) && !node.faults.has('stalled')
