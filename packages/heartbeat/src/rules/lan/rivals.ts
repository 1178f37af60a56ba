/**
 * Finds the rivals on one link, and decides who yields. A rival is a speaker of this cluster that answers on the link although it is not
 * part of our election there: its heartbeats are filtered, gossip has lost it, or it has another key. Both nodes then hold the address, and
 * only probes on the LAN can show that. One of the two withholds its answers for as long as the other answers its probes.
 *
 *     taken, and a rival is possible ──▶ BeingChecked ── no answer ──▶ answered ── a claim, or its turn ──▶ probe
 *                                          ▲      │ a rival answers                                          │ a rival answers
 *                                no answer └── OtherSpeakerAnswers ◀───────────── after the yield delay ─────┘
 *
 * A rival must be known to be a speaker: by gossip's metadata, heartbeats, a signed probe, or its node address. A printer or a proxy is no
 * rival. But while a speaker with another gossip key exists, any unknown MAC counts as one. An address is checked before we answer if it
 * seems vacant while a living candidate is not heard, or if the kernel of its previous owner still answers.
 *
 * To "hold" an address is to own it on this link. The diagram shows the two reasons for which this file withholds our answers
 * (withholdings.ts). A "claim" is another machine's announcement. A "sample" is the periodic probe of a few addresses in turn.
 */
import { familyOf, type Ip, type Mac } from '@clarion/inet'
import {
  CHECK_MS,
  LINK_CONCLUSION_LASTS_MS,
  LONG_AGO,
  PROBE_SPACING_MS,
  SAMPLE_EVERY_MS,
  WITHHOLDING_SLACK_MS,
} from '../timing.ts'
import type { Answerer } from './answerers.ts'
import type { LanDeps } from './deps.ts'
import type { ProbeAnswers } from './facts.ts'
import { InTurn } from './in-turn.ts'
import { PROBES_AT_ONCE, type Probe } from './probes.ts'
import type { Withholding } from './withholdings.ts'

/** The unit of the delays after which an owner yields to a rival. A rival needs less than this to notice us and stop answering. */
const YIELD_DELAY_STEP_MS = 700

/** A check is extended for at most this many better candidates. */
const MAX_BETTER = 3
/** Each periodic probe (a sample) covers this many of the addresses whose answers this node withholds. */
const WITHHELD_PER_SAMPLE = 2
/** A round of the periodic probes may take this many times as long as planned, if probes of kernels and the gateway fill the budget. */
const SAMPLE_SLOWDOWN = 3

/**
 * How long this node keeps answering beside a rival that is a better or a worse candidate, in steps of YIELD_DELAY_STEP_MS. The two nodes
 * must get different delays, so that only one yields. Even the better one yields in the end, because its rival may have other facts, or may
 * be MetalLB's speaker.
 */
const YIELD_DELAY_STEPS = {
  /** Gossip connects the two nodes, so the order of the candidates decides. */
  member: { besideBetter: 0, besideWorse: 4 },
  /** Gossip reaches nobody from this node. It may not reach the pods either, so it yields first. */
  alone: { besideBetter: 0, besideWorse: 1 },
  /** Gossip has lost the rival, or does not know its node. If the rival is alone, it yields first. */
  stranger: { besideBetter: 2, besideWorse: 3 },
} as const

export class RivalPolicy {
  readonly #link: number
  readonly #deps: LanDeps
  /** For each address, since when both a rival and this node have been answering. */
  readonly #contestedSince = new Map<Ip, number>()
  /** The held addresses, and below them the withheld ones, in their turns for the samples. */
  readonly #held: InTurn<Ip>
  readonly #withheld: InTurn<Ip>
  /** Probe results with unknown MACs. They wait until the probes of the speakers' node addresses have shown whose MACs these are. */
  readonly #unidentified: (readonly [Probe, ProbeAnswers])[] = []
  /** Until this time the link counts as having rivals, because one has recently answered. */
  #hasRivalsUntil = LONG_AGO
  /** Until when the probes of all held addresses, which the discovery of a rival starts, are still under way. */
  #sweptUntil = LONG_AGO

  constructor(link: number, deps: LanDeps) {
    this.#link = link
    this.#deps = deps
    this.#held = new InTurn(() => deps.election.heldOn(link))
    this.#withheld = new InTurn(() => this.#withholdings.keys())
  }

  /** Withholds the answers for a newly taken address until the LAN has been probed for rivals. */
  checkTaken(address: Ip, now: number): void {
    const backlogMs = now < this.#hasRivalsUntil ? this.#backlogMs : 0
    this.#check(address, (1 + this.#countBetter(address, now)) * CHECK_MS + backlogMs, now)
  }

  /**
   * Reviews all withholdings after the gossip members have changed. A check is no longer needed once the possible rival has joined our
   * election.
   */
  applyMembers(now: number): void {
    for (const address of this.#withholdings.keys()) this.reviewWithholding(address, now)
  }

  /**
   * Probes an address that a possible rival has announced. The announcement alone proves nothing: frames may pass in one direction only,
   * and then our clients cannot reach its sender.
   */
  checkLanClaim(address: Ip, { kind, node }: Answerer, now: number): void {
    if (node === undefined ? this.#mayHaveRival(address) : kind === 'Rival') this.#probe(address, now)
  }

  /** Restarts the contest with a rival after the address's table entry has changed, because the candidates may be different now. */
  applyEntry(address: Ip, now: number): void {
    if (this.#contestedSince.delete(address)) this.#probe(address, now)
  }

  /**
   * Ends a check that is no longer needed. An address that we leave to a rival is probed again at once if gossip has lost that rival, or if
   * it is part of our election again.
   */
  reviewWithholding(address: Ip, now: number): void {
    const { withholdings, answerers, speakers } = this.#deps
    const withholding = this.#withholdings.get(address)
    const isNeedless = withholding?.why === 'BeingChecked' && !this.#mayHaveRival(address) && !this.#isSpareNic(address)
    if (isNeedless) withholdings.end(address, this.#link)
    if (withholding?.why !== 'OtherSpeakerAnswers') return
    const isStillRival = this.#isRival(address, answerers.identify(address, withholding.mac, this.#link, now))
    if (!isStillRival) this.#check(address, this.#countBetter(address, now) * CHECK_MS, now)
    else if (withholding.node !== undefined && !speakers.isAlive(withholding.node)) this.#probe(address, now)
  }

  forget(address: Ip): void {
    this.#deps.probes.cancel(['rival', 'sample'], this.#link, address)
    this.#contestedSince.delete(address)
    this.#deps.withholdings.end(address, this.#link)
  }

  /**
   * Probes a few addresses in turn. That renews withholdings, and finds rivals that have announced nothing: two parts of a LAN may be
   * reconnected without any sign.
   */
  sample(now: number): void {
    const { probes } = this.#deps
    if (probes.backlogMs('sample', this.#link) > 0) return void this.#probeExpiring(now)
    const held = this.#held.next(1).filter((address) => this.#mayHaveRival(address) || this.#isSpareNic(address))
    for (const address of [...this.#withheld.next(WITHHELD_PER_SAMPLE), ...held]) probes.want('sample', this.#link, address, now)
  }

  hearAnswers(probe: Probe, answers: ProbeAnswers, now: number): void {
    const { answerers, probes } = this.#deps
    if (probe.purpose === 'speakers') {
      answerers.learnSpeakers(this.#link, answers)
      for (const waiting of this.#unidentified.splice(0)) this.#settleProbe(...waiting, now)
      return
    }
    const speakers = answerers.takeSpeakersToProbe(this.#link, answers, now).slice(0, PROBES_AT_ONCE.contested)
    for (const ip of speakers) probes.want('speakers', this.#link, ip, now)
    if (speakers.length > 0) this.#extendChecks(2 * CHECK_MS)
    if (speakers.length > 0 || this.#unidentified.length > 0) this.#unidentified.push([probe, answers])
    else this.#settleProbe(probe, answers, now)
  }

  // Who is a rival

  /** Whether some speaker outside our election may hold the address. One whose node name is unknown is assumed to be a candidate. */
  #mayHaveRival(address: Ip): boolean {
    const { speakers, table, answerers, hasStrangers } = this.#deps
    const candidates = table.get(address)?.candidates ?? []
    const competes = ([speakerAddress, node]: readonly [string, string]): boolean =>
      answerers.isUncounted(node, this.#link) && (node === speakerAddress || candidates.includes(node))
    return hasStrangers() || speakers.others().entries().some(competes)
  }

  /** Whether a rival may answer for an address that seems vacant. */
  needsCheck(address: Ip): boolean {
    const { speakers, table, hasStrangers } = this.#deps
    const hasUnheard = table.get(address)?.candidates.some((node) => this.#isUnheardMember(node)) === true
    return hasUnheard || hasStrangers() || (speakers.isAlone && this.#mayHaveRival(address))
  }

  /** Whether gossip says that the node sends heartbeats, although it is not part of our election on this link. */
  #isUnheardMember(node: string): boolean {
    const { speakers, answerers } = this.#deps
    return speakers.sendsHeartbeats(node) === true && answerers.isUncounted(node, this.#link)
  }

  /**
   * Returns the other links of this node that hold the address and rank before this one. A filter of heartbeats can hide that they are on
   * the same LAN.
   */
  #betterLinks(address: Ip): readonly number[] {
    const { election, links, sendsHeartbeats } = this.#deps
    const isBetter = (link: number): boolean =>
      (links.rank(link, address) - links.rank(this.#link, address) || link - this.#link) < 0
    return sendsHeartbeats ? election.holdsOn(address).filter(isBetter) : []
  }

  /**
   * Whether a better link of this node may be on the same LAN. It is ruled out only if this link hears members, and the better link hears
   * none of them.
   */
  #isSpareNic(address: Ip): boolean {
    const membersOn = (link: number): readonly string[] =>
      this.#deps.election.heardOn(link).map(({ node, linkIndex }) => `${node}/${linkIndex}`)
    return this.#betterLinks(address).some((link) => {
      const here = new Set(membersOn(this.#link))
      return here.size === 0 || membersOn(link).some((member) => here.has(member))
    })
  }

  /** Whether the answerer competes with this link. A better link of this node does. A speaker that lacks the IPv6 that we have does not. */
  #isRival(address: Ip, other: Answerer): boolean {
    if (other.kind !== 'Own') return other.kind === 'Rival' && this.#onlyWithIpv6(address, other) !== 'we'
    return this.#betterLinks(address).some((link) => this.#deps.links.at(link)?.mac === other.mac)
  }

  /** Returns which of the two can serve an IPv6 address, if only one can. Gossip's metadata says whether the rival's NIC has IPv6. */
  #onlyWithIpv6(address: Ip, { node, mac }: Answerer): 'we' | 'rival' | undefined {
    const { speakers, links } = this.#deps
    const nic = node === undefined ? undefined : speakers.nicsOf(node).find((known) => known.mac === mac)
    if (familyOf(address) !== 'ipv6' || nic === undefined || nic.lacksIpv6 === links.lacksIpv6(this.#link)) return undefined
    return nic.lacksIpv6 ? 'we' : 'rival'
  }

  /**
   * Counts the living candidates that rank before this node and may be rivals. One whose heartbeats came here recently is not counted
   * unless the link is known to have rivals, because it has more likely failed.
   */
  #countBetter(address: Ip, now: number): number {
    const { election, ids } = this.#deps
    const mayBeRival = (node: string): boolean =>
      this.#isUnheardMember(node) && (now < this.#hasRivalsUntil || !election.wasHeardOn(this.#link, ids.idOf(node)))
    return Math.min(MAX_BETTER, election.betterCandidates(address).map(ids.nameOf).filter(mayBeRival).length)
  }

  /** Returns how long this node keeps answering beside the rival before it yields. */
  #yieldDelayMs(address: Ip, rival: Answerer): number {
    const { election, links, table, ids } = this.#deps
    const { kind, mac, node } = rival
    if (kind === 'Own') return 0
    // We never yield to a node that is no candidate.
    if (node !== undefined && table.get(address)?.candidates.includes(node) !== true) return Number.POSITIVE_INFINITY
    if (this.#onlyWithIpv6(address, rival) === 'rival') return 0
    // We are not answering, so the clients use the rival.
    if (this.#withholdings.has(address) && !this.#mayServeBetter(address, rival)) return 0
    const isRivalBetter =
      node === undefined ? mac < (links.at(this.#link)?.mac ?? '') : election.betterCandidates(address).includes(ids.idOf(node))
    const { besideBetter, besideWorse } = YIELD_DELAY_STEPS[this.#gossipRelationTo(node)]
    return (isRivalBetter ? besideBetter : besideWorse) * (YIELD_DELAY_STEP_MS + this.#backlogMs)
  }

  #gossipRelationTo(node: string | undefined): keyof typeof YIELD_DELAY_STEPS {
    const { speakers } = this.#deps
    if (node !== undefined && speakers.isAlive(node)) return 'member'
    return speakers.isAlone ? 'alone' : 'stranger'
  }

  /**
   * Whether it is worth breaking the connections of clients that already use the rival. It is only if the rival ranks late, as after a
   * cordon, or may not reach the pods because gossip has lost it.
   */
  #mayServeBetter(address: Ip, { node }: Answerer): boolean {
    const { speakers, election, ids } = this.#deps
    if (node === undefined || speakers.isAlone) return false
    return !speakers.isAlive(node) || election.comesLate(address, ids.idOf(node))
  }

  // Probes

  get #withholdings(): ReadonlyMap<Ip, Withholding> {
    return this.#deps.withholdings.in(this.#link)
  }

  get #backlogMs(): number {
    return this.#deps.probes.backlogMs('rival', this.#link)
  }

  #probe(address: Ip, now: number): void {
    this.#deps.probes.want('rival', this.#link, address, now)
  }

  /**
   * Probes the addresses whose withholding is about to expire. Probes of two absent nodes can leave no room for samples, and both owners would
   * answer once a withholding expires.
   */
  #probeExpiring(now: number): void {
    for (const [address, { until }] of this.#withholdings) if (until - now < WITHHOLDING_SLACK_MS) this.#probe(address, now)
  }

  /** Withholds our answers for `forMs`, and probes it. If no rival answers, the withholding expires and this node answers. */
  #check(address: Ip, forMs: number, now: number): void {
    this.#deps.withholdings.renew(address, this.#link, { why: 'BeingChecked', until: now + forMs })
    this.#probe(address, now)
  }

  #extendChecks(ms: number): void {
    for (const [address, { why, until }] of this.#withholdings)
      if (why === 'BeingChecked') this.#deps.withholdings.renew(address, this.#link, { why, until: until + ms })
  }

  /** Evaluates the answers to a probe for rivals, for each of its addresses that we still hold. */
  #settleProbe({ addresses }: Probe, answers: ProbeAnswers, now: number): void {
    const { election, answerers } = this.#deps
    const missed = new Set<Mac>()
    for (const address of addresses.filter((probed) => election.holdsOn(probed).includes(this.#link))) {
      const rivals = answerers.identifyAll(address, answers, now).filter((answerer) => this.#isRival(address, answerer))
      if (rivals.length > 0) this.#contest(address, rivals, now)
      else this.#noteFree(address, missed, now)
    }
    if (missed.size === 0) return
    // A rival that misses one probe may be gone, so its other addresses do not wait for their turn.
    for (const [address, withholding] of this.#withholdings) {
      if (withholding.why !== 'BeingChecked' && missed.has(withholding.mac)) this.#probe(address, now)
    }
  }

  /** Handles a probe that rivals have answered. We yield to the first whose delay is over, and otherwise answer and announce. */
  #contest(address: Ip, rivals: readonly Answerer[], now: number): void {
    const { random, withholdings, repeats } = this.#deps
    const wasAnswering = !this.#withholdings.has(address)
    this.#noteRivals(wasAnswering, now)
    // A random head start separates two nodes that have got the same delay.
    const since = this.#contestedSince.get(address) ?? now - (random() * YIELD_DELAY_STEP_MS) / 3
    const winner = rivals.find((rival) => now - since >= this.#yieldDelayMs(address, rival))
    this.#contestedSince.set(address, since)
    if (winner !== undefined) {
      this.#yieldTo(winner, address, wasAnswering, now)
      return
    }
    withholdings.end(address, this.#link)
    repeats.correct(address, this.#link, 'one')
    const mayYieldLater = rivals.some((rival) => Number.isFinite(this.#yieldDelayMs(address, rival)))
    if (mayYieldLater) this.#probe(address, now)
  }

  /** Withholds our answers until its next turn among the samples can renew the withholding. */
  #yieldTo(winner: Answerer, address: Ip, wasAnswering: boolean, now: number): void {
    const { withholdings, repeats, table } = this.#deps
    // Another speaker corrects the clients when it hears our announcement. Our own better link does not hear it, and must be told to.
    if (winner.kind === 'Own' && wasAnswering) {
      for (const link of this.#betterLinks(address)) repeats.correct(address, link, 'all')
    }
    const turnMs = (table.size / WITHHELD_PER_SAMPLE) * SAMPLE_EVERY_MS
    const until = now + SAMPLE_SLOWDOWN * turnMs + WITHHOLDING_SLACK_MS
    withholdings.renew(address, this.#link, { why: 'OtherSpeakerAnswers', mac: winner.mac, node: winner.node, until })
  }

  /**
   * Records that the link has rivals. One contested address suggests more, so running checks are extended by the time to probe them all. If
   * this node was still answering for the address, it had not known of the rival, and all its other addresses are probed too.
   */
  #noteRivals(wasAnswering: boolean, now: number): void {
    if (now >= this.#hasRivalsUntil) this.#extendChecks(this.#withholdings.size * PROBE_SPACING_MS.contested)
    this.#hasRivalsUntil = now + LINK_CONCLUSION_LASTS_MS
    if (!wasAnswering || now < this.#sweptUntil) return
    for (const address of this.#deps.election.heldOn(this.#link)) if (!this.#withholdings.has(address)) this.#probe(address, now)
    this.#sweptUntil = now + this.#backlogMs + WITHHOLDING_SLACK_MS
  }

  /**
   * Handles a probe that no rival has answered. A frame may be lost, so a withholding ends only after further probes. Their duration is random,
   * which separates two nodes that have both yielded. If we had yielded the address, the rival's MAC is added to `missed`.
   */
  #noteFree(address: Ip, missed: Set<Mac>, now: number): void {
    const withholding = this.#withholdings.get(address)
    if (withholding === undefined) {
      const hasWon = this.#contestedSince.delete(address) // The last announcement may have been the rival's.
      if (hasWon) this.#deps.repeats.correct(address, this.#link, 'one')
    } else if (withholding.why === 'BeingChecked') this.#probe(address, now)
    else {
      missed.add(withholding.mac)
      this.#check(address, 2 * (1 + this.#countBetter(address, now) + this.#deps.random()) * CHECK_MS, now)
    }
  }
}
