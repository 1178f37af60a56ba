/**
 * Makes one of two rivals stop answering. A rival is a speaker that answers for our address on this link, although our election does not
 * include it (possible-rivals.ts). Both nodes then own the address, and only probes on the LAN can show that. The less patient one yields
 * (patience.ts), and withholds its answers for as long as the other answers its probes. Each of our addresses is in one of these states:
 *
 *     taken ──► BeingChecked ──────the check expires──────► answered ──┐ a rival announces it, or a sample finds one:
 *                  │      ▲                                    ▲       │
 *     a rival      │      │ it misses a probe                  └───────┤ we probe and announce until the rival stops,
 *     answers      ▼      │                                            │
 *              OtherSpeakerAnswers ◄───────────────────────────────────┘ or until our patience ends
 *
 * The two named states are stored in withholdings.ts, and expire unless a probe renews them. A sample is the periodic probe of a few
 * addresses in turn.
 */
import type { Ip, Mac } from '@clarion/inet'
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
import { countPatientSteps } from './patience.ts'
import { PossibleRivals } from './possible-rivals.ts'
import { PROBES_AT_ONCE, type Probe } from './probes.ts'
import type { Withholding } from './withholdings.ts'

/** One step of patience. A rival needs less than this to notice us and stop answering. */
const PATIENCE_STEP_MS = 700

/** A check is extended for at most this many better candidates. */
const MAX_BETTER = 3
/** Each periodic probe (a sample) covers this many of the addresses whose answers this node withholds. */
const WITHHELD_PER_SAMPLE = 2
/** A round of the periodic probes may take this many times as long as planned, if probes of kernels and the gateway fill the budget. */
const SAMPLE_SLOWDOWN = 3

export class RivalPolicy {
  readonly #link: number
  readonly #deps: LanDeps
  readonly #possible: PossibleRivals
  /** When a rival first answered for each address. The entry stays while we yield, so that our patience does not begin again. */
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
    this.#possible = new PossibleRivals(link, deps)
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
    if (node === undefined ? this.#possible.mayHaveRival(address) : kind === 'Rival') this.#probe(address, now)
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
    const isNeedless =
      withholding?.why === 'BeingChecked' && !this.#possible.mayHaveRival(address) && !this.#possible.isSpareNic(address)
    if (isNeedless) withholdings.end(address, this.#link)
    if (withholding?.why !== 'OtherSpeakerAnswers') return
    const isStillRival = this.#possible.isRival(address, answerers.identify(address, withholding.mac, this.#link, now))
    // A former rival that has stopped leaves the address to the best candidate, which need not wait at all.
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
    const held = this.#held
      .next(1)
      .filter((address) => this.#possible.mayHaveRival(address) || this.#possible.isSpareNic(address))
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
    if (speakers.length > 0) this.#extendChecks(2 * CHECK_MS) // One for that probe, and one to spare.
    if (speakers.length > 0 || this.#unidentified.length > 0) this.#unidentified.push([probe, answers])
    else this.#settleProbe(probe, answers, now)
  }

  /** Whether an address that seems vacant must be checked before we answer for it. */
  needsCheck(address: Ip): boolean {
    return this.#possible.probablyHasRival(address)
  }

  // Durations

  /**
   * Counts the better candidates that may be checking the address right now. Each gets the time of one check, so that it answers first. One
   * whose heartbeats came here lately has more likely failed, unless the link is known to have rivals.
   */
  #countBetter(address: Ip, now: number): number {
    const { election, ids } = this.#deps
    const mayBeRival = (node: string): boolean =>
      this.#possible.isAliveButUnheard(node) && (now < this.#hasRivalsUntil || !election.wasHeardOn(this.#link, ids.idOf(node)))
    return Math.min(MAX_BETTER, election.betterCandidates(address).map(ids.nameOf).filter(mayBeRival).length)
  }

  /** Returns how long we keep answering beside the rival. Each step grows by our backlog of probes, because the rival has one too. */
  #patienceMs(address: Ip, rival: Answerer): number {
    const areWeAnswering = !this.#withholdings.has(address)
    const hasOnlyRivalIpv6 = this.#possible.onlyWithIpv6(address, rival) === 'rival'
    const steps = countPatientSteps(this.#deps, { address, link: this.#link, rival, areWeAnswering, hasOnlyRivalIpv6 })
    return steps * (PATIENCE_STEP_MS + this.#backlogMs)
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

  /** Probes the address, and withholds our answers for `forMs`. If no rival answers, the withholding expires and this node answers. */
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
      const rivals = answerers.identifyAll(address, answers, now).filter((answerer) => this.#possible.isRival(address, answerer))
      if (rivals.length > 0) this.#contest(address, rivals, now)
      else this.#noteFree(address, missed, now)
    }
    if (missed.size === 0) return
    // A rival that misses one probe may be gone, so its other addresses do not wait for their turn.
    for (const [address, withholding] of this.#withholdings) {
      if (withholding.why !== 'BeingChecked' && missed.has(withholding.mac)) this.#probe(address, now)
    }
  }

  /** Handles a probe that rivals have answered. We yield to the first for which our patience has ended, and otherwise answer and announce. */
  #contest(address: Ip, rivals: readonly Answerer[], now: number): void {
    const { random, withholdings, repeats } = this.#deps
    const wasAnswering = !this.#withholdings.has(address)
    this.#noteRivals(wasAnswering, now)
    // A random head start separates two nodes that are equally patient. It is too short to change the order of others.
    const since = this.#contestedSince.get(address) ?? now - (random() * PATIENCE_STEP_MS) / 3
    const winner = rivals.find((rival) => now - since >= this.#patienceMs(address, rival))
    this.#contestedSince.set(address, since)
    if (winner !== undefined) {
      this.#yieldTo(winner, address, wasAnswering, now)
      return
    }
    withholdings.end(address, this.#link)
    repeats.correct(address, this.#link, 'one')
    const mayYieldLater = rivals.some((rival) => Number.isFinite(this.#patienceMs(address, rival)))
    if (mayYieldLater) this.#probe(address, now)
  }

  /** Withholds our answers until the address's next turn among the samples, which renews that. */
  #yieldTo(winner: Answerer, address: Ip, wasAnswering: boolean, now: number): void {
    const { withholdings, repeats, table } = this.#deps
    // Another speaker corrects the clients when it hears our announcement. Our own better link does not hear it, and must be told to.
    if (winner.kind === 'Own' && wasAnswering) {
      for (const link of this.#possible.listBetterNics(address)) repeats.correct(address, link, 'all')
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
      const turns = 1 + this.#countBetter(address, now) + this.#deps.random()
      this.#check(address, 2 * turns * CHECK_MS, now) // Each turn has time for two probes.
    }
  }
}
