/**
 * Verifies that one link's LAN has learnt of a takeover. An announcement may be lost, and a switch may keep answering for the previous
 * owner. So one of the other speakers probes the address as a client would. If a wrong MAC answers, that speaker's heartbeats report it,
 * the owner announces again, and the check is repeated.
 *
 * Each speaker plays both roles:
 * - As the checker: `noteLinkOwner` queues a takeover, `tick` queues its probe, `hearAnswers` evaluates it, and `addTo` sends the report.
 * - As the owner: `hearResult` receives that report.
 */
import type { Ip } from '@clarion/inet'
import type { Heartbeat, IgnoredAnnouncement, NodeId } from '../../wire/heartbeat.ts'
import { MAX_IN_PART } from '../../wire/parts.ts'
import type { LanDeps } from './deps.ts'
import type { ProbeAnswers } from './facts.ts'
import type { Probe } from './probes.ts'

/** A takeover is verified when its second announcement is out, because the first one is lost at times. */
const VERIFY_AFTER_MS = 1_500
/** A takeover that could not be verified is checked again after this time. */
const VERIFY_AGAIN_MS = 2_000

/** A takeover is checked at most this many times. If a wrong MAC has answered every time, the owner reports its announcement as ignored. */
const MAX_CHECKS = 3
/** One tick looks at up to this many takeovers. That is cheap, because most of them are for other speakers to check. */
const MAX_PER_TICK = 500
/** At most this many reports of ignored announcements wait for a heartbeat to carry them. */
const MAX_UNSENT_REPORTS = 200

interface Takeover {
  /** The node that has taken the address on this link. */
  readonly linkOwner: NodeId
  /** When the next check is due. */
  readonly at: number
  /** How many checks have been evaluated. */
  readonly checks: number
  /** How many of the checks a wrong MAC has answered. */
  readonly ignored: number
}

export class TakeoverCheck {
  readonly #link: number
  readonly #deps: LanDeps
  readonly #self: NodeId
  /** The last known owner of each address, by which a takeover is noticed. */
  readonly #linkOwners = new Map<Ip, NodeId>()
  /**
   * The takeovers that wait for their next check, in the order in which they were queued. Only the first one's time is watched, so a first
   * check that is queued behind a repeated one may be up to 0.5 s late.
   */
  readonly #waiting = new Map<Ip, Takeover>()
  /** The takeovers whose probe is queued or waits for its answers. */
  readonly #probed = new Map<Ip, Takeover>()
  readonly #unsentReports: IgnoredAnnouncement[] = []

  constructor(link: number, deps: LanDeps) {
    this.#link = link
    this.#deps = deps
    this.#self = deps.ids.idOf(deps.node)
  }

  /**
   * Records the node to which clients should send, and schedules a check if another node has taken the address. The first owner that we
   * learn of is no takeover.
   */
  noteLinkOwner(address: Ip, linkOwner: NodeId, now: number): void {
    const before = this.#linkOwners.get(address)
    if (before === linkOwner) return
    this.forget(address)
    this.#linkOwners.set(address, linkOwner)
    if (before === undefined || linkOwner === this.#self) return
    this.#waiting.set(address, { linkOwner, at: now + VERIFY_AFTER_MS, checks: 0, ignored: 0 })
  }

  forget(address: Ip): void {
    for (const known of [this.#linkOwners, this.#waiting, this.#probed]) known.delete(address)
    this.#deps.probes.cancel(['verification'], this.#link, address)
  }

  get wakeAt(): number {
    return this.#waiting.values().next().value?.at ?? Number.POSITIVE_INFINITY
  }

  /** Queues the due probes. Each address is checked by one speaker, which its hash picks among those heard here, except for the owner. */
  tick(now: number): void {
    if (now < this.wakeAt) return
    const { election, probes, left } = this.#deps
    const nodes = [...new Set([this.#self, ...election.heardOn(this.#link).map(({ node }) => node)])].sort()
    for (const [address, takeover] of this.#waiting.entries().take(MAX_PER_TICK)) {
      if (takeover.at > now) return
      this.#waiting.delete(address)
      const others = nodes.filter((node) => node !== takeover.linkOwner)
      if (others[hashOf(address) % others.length] !== this.#self) continue
      if (left.machineOf(address, this.#link, now) !== undefined) continue // The owner has yielded the address, and announces nothing.
      this.#probed.set(address, takeover)
      probes.want('verification', this.#link, address, now)
    }
  }

  /** Evaluates a probe. A takeover whose owner is no longer heard is dropped. */
  hearAnswers({ addresses }: Probe, answers: ProbeAnswers, now: number): void {
    const heard = new Set(this.#deps.election.heardOn(this.#link).map(({ node }) => node))
    for (const address of addresses) {
      const takeover = this.#probed.get(address)
      this.#probed.delete(address)
      if (takeover !== undefined && heard.has(takeover.linkOwner)) this.#evaluate(address, takeover, answers, now)
    }
  }

  /**
   * A takeover is verified if the owner has answered, and nobody else. Otherwise it is checked again, up to MAX_CHECKS, and a wrong answer
   * is reported.
   */
  #evaluate(address: Ip, takeover: Takeover, answers: ProbeAnswers, now: number): void {
    const { answerers, left, ids } = this.#deps
    const linkOwner = ids.nameOf(takeover.linkOwner)
    const all = answerers.identifyAll(address, answers, now)
    const wrong = all.find(({ node }) => node !== linkOwner)
    const checks = takeover.checks + 1
    const ignored = takeover.ignored + (wrong === undefined ? 0 : 1)
    const isVerified = all.length > 0 && wrong === undefined
    if (!isVerified && checks < MAX_CHECKS)
      this.#waiting.set(address, { ...takeover, at: now + VERIFY_AGAIN_MS, checks, ignored })
    // If the owner deliberately leaves the address to another machine, that machine's answer is no fault.
    const isLeft = left.machineOf(address, this.#link, now) !== undefined
    if (wrong !== undefined && !isLeft) this.#report({ address, mac: wrong.mac, times: ignored }, linkOwner)
  }

  /** Adds the waiting reports of ignored announcements to an outgoing multicast heartbeat. */
  addTo(heartbeat: Heartbeat): Heartbeat {
    const ignored = this.#unsentReports.splice(0, MAX_IN_PART)
    return ignored.length === 0 ? heartbeat : { ...heartbeat, ignored }
  }

  /**
   * Announces an address again because another speaker reports that a wrong MAC answers for it. Our own MACs are ignored: a bond answers
   * with the MACs of its ports, which that speaker does not know.
   */
  hearResult({ address, mac, times }: IgnoredAnnouncement, now: number): void {
    const { node, election, withholdings, answerers, repeats, emit } = this.#deps
    const link = this.#link
    const isAnswered = election.holdsOn(address).includes(link) && withholdings.of(address, link).length === 0
    if (!isAnswered || answerers.identify(address, mac, link, now).kind === 'Own') return
    repeats.correct(address, link, 'all')
    if (times >= MAX_CHECKS) emit({ do: 'report-ignored', address, linkOwner: node, mac, link, times })
  }

  #report(ignored: IgnoredAnnouncement, linkOwner: string): void {
    if (this.#unsentReports.length < MAX_UNSENT_REPORTS) this.#unsentReports.push(ignored)
    this.#deps.emit({ do: 'report-ignored', ...ignored, linkOwner, link: this.#link })
  }
}

/** Hashes an address. All speakers compute the same value, which spreads the checks over them. */
function hashOf(address: Ip): number {
  let hash = 0
  for (let i = 0; i < address.length; i++) hash = (Math.imul(hash, 31) + address.charCodeAt(i)) >>> 0
  return hash
}
