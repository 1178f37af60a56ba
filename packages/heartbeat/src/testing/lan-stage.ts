/** The rules about the LAN of node a, on one link, beside machines that a test plays. test/chaos has whole speakers on both sides. */
import type { Ip, Mac } from '@clarion/inet'
import type { ConflictPolicy, LanEffect, LanEntry } from '../rules/lan/facts.ts'
import { Lan } from '../rules/lan/lan.ts'
import { type Probe, Probes } from '../rules/lan/probes.ts'
import type { Heartbeat } from '../wire/heartbeat.ts'

export const LINK = 2
export const OWN = '02:00:00:00:00:05' as Mac
export const NODE_B = '02:00:00:00:00:02' as Mac
export const NODE_C = '02:00:00:00:00:03' as Mac
export const PRINTER = '02:00:00:00:00:99' as Mac
export const [OWN_IP, IP_OF_B] = ['192.0.2.11' as Ip, '192.0.2.12' as Ip]
export const BEAT = { kind: 'beat', holdCount: 1, intervalMs: 100 } as Heartbeat
export const vip = (n: number): Ip => `10.0.${n >> 8}.${n & 255}` as Ip
export const VIP = vip(0)

const ANSWERS_AFTER_MS = 200

export class LanStage {
  now = 0
  /** The MACs that answer for an address, and for all others. */
  readonly answerers = new Map<Ip, readonly Mac[]>()
  answerersOfAll: readonly Mac[] = []
  /** The members of gossip, with whether they send heartbeats; the nodes whose heartbeats are heard; the pods by address. */
  readonly members = new Map<string, boolean>()
  readonly heard = new Set<string>()
  readonly pods = new Map<string, string>()
  readonly nodes = new Map<Mac, string>()
  readonly leaving = new Set<string>()
  readonly cordoned = new Set<string>()
  counted = new Set<Mac>()
  candidates: readonly string[] = ['a']
  policy: ConflictPolicy | undefined = 'warn'
  gateway: Ip | undefined
  hasStrangers = false
  knowsSpeakers = true
  hasLinks = true
  readonly held = new Set<Ip>()
  /** Further links of this node that hold the same addresses. */
  otherLinks: readonly number[] = []
  readonly probes = new Probes()
  readonly sent: (Probe & { readonly at: number })[] = []
  readonly reported: LanEffect[] = []
  readonly lan: Lan
  readonly #table = new Map<Ip, LanEntry>()
  readonly #targets = new Map<Ip, string>()
  readonly #answered = new Set<Ip>()
  readonly #did: string[] = []
  #awaited: (readonly [at: number, hear: () => void])[] = []

  constructor(node = 'a') {
    const { members } = this
    const speakers = {
      get isAlone() {
        return members.size === 0
      },
      listed: { own: OWN_IP },
      nodeOf: (mac: Mac) => this.nodes.get(mac),
      isAlive: (name: string) => members.has(name),
      isLeaving: (name: string) => this.leaving.has(name),
      sendsHeartbeats: (name: string) => members.get(name),
      nicsOf: () => [],
      others: () => this.pods,
    }
    this.lan = new Lan(
      {
        ...{ node, speakers, table: this.#table, sendsHeartbeats: true, random: () => 0.5 },
        ids: { idOf: (name) => name, nameOf: (id) => id },
        links: {
          at: () => (this.hasLinks ? { mac: OWN } : undefined),
          isOurs: (mac) => mac === OWN,
          isGateway: (address) => address === this.gateway,
          lacksIpv6: () => false,
          isInSubnet: () => true,
          hasSubnetOf: () => true,
          macWith: () => undefined,
          rank: () => 0,
        },
        knowsSpeakers: () => this.knowsSpeakers,
        hasStrangers: () => this.hasStrangers,
        allDecline: () => true,
        gatewayMacOn: () => undefined,
        election: {
          holdsOn: (address) => (this.held.has(address) ? [...this.otherLinks, LINK] : []),
          heldOn: () => this.held.values(),
          heardOn: () => Array.from(this.heard, (name) => ({ node: name, linkIndex: LINK })),
          livesOn: (_, name) => this.heard.has(name),
          wasHeardOn: (_, name) => this.heard.has(name),
          mayAnswer: () => this.counted,
          mayRepeat: () => true,
          betterCandidates: () => this.candidates.slice(0, this.candidates.indexOf(node)),
          comesLate: (_, name) => this.cordoned.has(name),
          targetsOf: (address) => [this.#targets.get(address) ?? []].flat().map((name) => [LINK, name] as const),
        },
      },
      this.probes,
    )
  }

  /** Each address belongs to a Service of its own, unless one is named. */
  add(addresses: readonly Ip[], { isServing = true, service = '' } = {}): void {
    for (const address of addresses) {
      this.#table.set(address, { service: service || `web/${address}`, candidates: this.candidates, conflict: this.policy })
      this.lan.applyEntry(address, isServing, this.now)
    }
  }

  delete(address: Ip): void {
    this.#table.delete(address)
    this.lan.applyEntry(address, true, this.now)
  }

  /** Returns whether the address is answered at once. */
  take(address: Ip, { mayBeNew = true, mayHaveMissed = true } = {}): boolean {
    this.held.add(address)
    this.lan.checkTaken(
      address,
      LINK,
      { mayBeNew, needsCheck: this.lan.needsCheck(address, LINK, mayHaveMissed, this.now) },
      this.now,
    )
    if (this.stateOf(address) === 'Answers') this.#answered.add(address)
    return this.#answered.has(address)
  }

  /** Another node holds the address. */
  hearOwner(address: Ip, node: string): void {
    this.#targets.set(address, node)
    this.lan.reviewLinkOwners(address, this.now)
  }

  stateOf = (address: Ip): string => this.lan.withholdings.of(address, LINK)[0]?.why ?? 'Answers'

  /** Returns what has happened meanwhile, each with its time. */
  pass(ms: number): readonly string[] {
    for (const end = this.now + ms; ; ) {
      for (const effect of this.lan.takeEffects()) this.#perform(effect)
      const next = Math.min(this.lan.wakeAt(this.now), ...this.#awaited.map(([at]) => at))
      this.now = Math.max(this.now, Math.min(next, end))
      if (next > end) return this.#did.splice(0)
      const due = this.#awaited.filter(([at]) => at <= this.now)
      this.#awaited = this.#awaited.filter(([at]) => at > this.now)
      for (const [, hear] of due) hear()
      this.lan.tick(this.now)
    }
  }

  /** Returns the states of the first address meanwhile. */
  watch(ms: number): readonly string[] {
    const states: string[] = []
    for (let left = ms; left > 0; left -= 50) {
      this.pass(50)
      if (this.stateOf(VIP) !== states.at(-1)) states.push(this.stateOf(VIP))
    }
    return states
  }

  #perform(effect: LanEffect): void {
    if (effect.do === 'probe') this.#probe(effect.probe)
    else if (effect.do === 'repeat') this.#did.push(`${this.now} again ${effect.address}`)
    else if (effect.do !== 'review') this.reported.push(effect)
    else if (
      this.held.has(effect.address) &&
      (this.stateOf(effect.address) === 'Answers') !== this.#answered.has(effect.address)
    ) {
      const wasAnswered = this.#answered.delete(effect.address)
      if (!wasAnswered) this.#answered.add(effect.address)
      this.#did.push(`${this.now} ${wasAnswered ? 'withdraw' : 'announce'} ${effect.address}`)
    }
  }

  #probe(probe: Probe): void {
    const macsOf = (address: Ip) => this.answerers.get(address) ?? this.answerersOfAll
    const answers = new Map(probe.addresses.map((address) => [address, new Map(macsOf(address).map((mac) => [mac, LINK]))]))
    this.sent.push({ ...probe, at: this.now })
    this.#did.push(`${this.now} probe ${probe.addresses.length}`)
    this.#awaited.push([this.now + ANSWERS_AFTER_MS, () => this.lan.hearAnswers(probe, answers, this.now)])
  }
}
