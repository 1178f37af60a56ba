/**
 * Says when a step that settle.ts has decided is due on one link. All candidates see a vacant address at the same moment, so each waits for
 * those that should go first. Every wait has a name, which the log shows.
 *
 * timing.ts has the reasons for most waits. These are the others:
 * - `WorseLink` lasts as long as a verdict takes, so that a fault of all nodes has time to reach this node too.
 * - `Failback` counts the time in which this node was a candidate, had its carrier, heard the owner and did not lose the address. New facts
 *   do not shorten it.
 *
 * A step is the decision to take an address or to stop answering for it. A failback returns an address to a better candidate. A member is
 * another interface that sends heartbeats on this link. The "former owner" had the address before this link lost its carrier, and may take
 * it back first.
 */

import type { Ip } from '@clarion/inet'
import type { Heartbeat, NodeId } from '../wire/heartbeat.ts'
import type { Contest, Step, WaitReason } from './contest.ts'
import type { Failbacks } from './failbacks.ts'
import type { LinkMember } from './member.ts'
import { betterCandidatesMs, lacksRoute } from './ranking.ts'
import type { Reception } from './reception.ts'
import {
  AWAIT_FORMER_OWNER_INTERVALS,
  AWAIT_NEWER_OWNER_INTERVALS,
  AWAIT_PORTS_INTERVALS,
  AWAIT_PROXY_MS,
  AWAIT_ROUTE_MS,
  AWAIT_SUCCESSOR_INTERVALS,
  CORRECT_WITHIN_MS,
  doubtMs,
  FORMER_HOLD_LASTS_MS,
  HAND_OVER_MS,
  LONG_AGO,
  SILENT_AFTER_INTERVALS,
  STAND_IN_AFTER_MS,
  unhurried,
} from './timing.ts'

export interface Wait {
  readonly at: number
  /** The wait that determines `at`, or undefined if the step need not wait. */
  readonly because: WaitReason | undefined
}

interface WaitingLink {
  readonly intervalMs: number
  readonly reception: Pick<Reception, 'carrierSince' | 'listeningUntil'>
}

export class Waits {
  readonly #link: WaitingLink
  readonly #failbacks: Failbacks
  /**
   * Until when a better candidate may take each newly assigned address without a failback delay. `tick` relies on the order of insertion
   * being that of expiry, so `noteNew` deletes before it sets.
   */
  readonly #newUntil = new Map<Ip, number>()
  /** For each address that a member has given up, until when we leave it to a successor that we may not hear. */
  readonly #successorUntil = new Map<Ip, number>()
  /** The owner of each address before our carrier was lost, which mostly happens when the whole switch goes down. */
  readonly #formerLinkOwners = new Map<Ip, NodeId>()
  /** When the carrier was lost. */
  #cutAt = LONG_AGO
  /** When each node was heard again after the carrier came back. */
  readonly #backAt = new Map<NodeId, number>()
  /** When the latest switch port came back: our own, or that of any member. */
  #lastBackAt = LONG_AGO

  constructor(link: WaitingLink, failbacks: Failbacks) {
    this.#link = link
    this.#failbacks = failbacks
  }

  /**
   * Returns when the step is due. `since` is when it was first decided. A failback that is not due yet gets the time Infinity, because the
   * periodic resync looks at it again.
   */
  earliestStep(contest: Contest, step: Step, since: number, now: number): Wait {
    const { entry, link } = contest
    const { address } = entry
    if (step.why === 'NoCandidate' && entry.candidates.length > 0) return { at: since + HAND_OVER_MS, because: 'Successor' }
    // Any other step for an address that we own is due at once: a stop, or the end of a stand-in.
    if (link.holds.has(address)) return { at: since, because: undefined }
    if (step.why === 'BetterCandidate' && !this.#mayFailBack(contest, step, now)) return { at: Infinity, because: 'Failback' }
    const delays = listDelays(contest, step).filter(([, ms]) => ms > 0)
    const afterDelays = { at: delays.reduce((at, [, ms]) => at + ms, since), because: delays.at(-1)?.[0] }
    const isVacant = step.why === 'Vacant' || step.why === 'HolderLost'
    return isVacant ? this.#waitForVacant(contest, afterDelays, since) : afterDelays
  }

  /** A vacant address also waits for a successor that we may not hear, and for its former owner. The latest of the waits counts. */
  #waitForVacant({ entry: { address }, me }: Contest, afterDelays: Wait, since: number): Wait {
    const former = this.#formerLinkOwners.get(address)
    const waits: readonly Wait[] = [
      { at: since, because: undefined },
      ...(former === me.node ? [] : [afterDelays]), // The former owner skips the delays for better candidates, its CNI agent and its route.
      { at: this.#successorUntil.get(address) ?? LONG_AGO, because: 'Successor' },
      { at: former === undefined ? LONG_AGO : this.#awaitFormer(former, me.node, since), because: 'FormerHolder' },
    ]
    return waits.reduce((latest, wait) => (wait.at > latest.at ? wait : latest))
  }

  /** Returns the node that held the address when the carrier was lost, for as long as the address waits for that node. */
  formerLinkOwnerOf = (address: Ip): NodeId | undefined => this.#formerLinkOwners.get(address)

  /** Returns the newly assigned addresses, which a better candidate may still take without a failback delay. */
  listNew = (): Iterable<Ip> => this.#newUntil.keys()

  // Events

  /**
   * Records that another speaker has just taken an address that had no owner. It may only have learnt of the address before a better
   * candidate did. Clients hardly have connections yet, so the address may move without a failback delay.
   */
  noteNew(address: Ip, now: number): void {
    this.#newUntil.delete(address)
    this.#newUntil.set(address, now + CORRECT_WITHIN_MS)
  }

  /**
   * Restarts the failback delay after we have lost the address to another owner. That owner may be the best candidate by facts that we do
   * not have, and without a new delay the two would take turns without end.
   */
  noteLost(address: Ip, now: number): void {
    const { candidateSince } = this.#failbacks
    if (candidateSince.has(address)) candidateSince.set(address, now)
    this.#newUntil.delete(address)
  }

  /** Records that the heartbeat's sender has given the address up to a successor that we may not hear. */
  noteHandOver(address: Ip, { intervalMs }: Heartbeat, at: number): void {
    this.#successorUntil.set(address, at + AWAIT_SUCCESSOR_INTERVALS * unhurried(intervalMs))
  }

  /** Ends the wait for a successor, because we have taken the address or it is no longer announced here. */
  noteSettled(address: Ip): void {
    this.#successorUntil.delete(address)
  }

  /**
   * Remembers the owner of each address when the carrier is lost. On a flapping link this memory dates from the first loss, unless the link
   * has held addresses since.
   */
  noteCarrierLost(
    addresses: Iterable<Ip>,
    linkOwnerOf: (address: Ip) => NodeId | undefined,
    hasHolds: boolean,
    now: number,
  ): void {
    if (hasHolds || this.#formerLinkOwners.size === 0) this.#cutAt = now
    this.#backAt.clear()
    for (const address of addresses) {
      const linkOwner = linkOwnerOf(address)
      if (linkOwner === undefined) this.#formerLinkOwners.delete(address)
      else this.#formerLinkOwners.set(address, linkOwner)
    }
  }

  /**
   * Records when a member is heard again after the carrier came back. One that pauses soon after its return must listen again, so its wait
   * restarts.
   */
  noteHeard({ node, arrivesSince }: LinkMember, at: number): void {
    if (this.#formerLinkOwners.size === 0) return
    const backAt = this.#backAt.get(node)
    if (backAt === undefined) this.#lastBackAt = Math.max(this.#lastBackAt, at)
    if (at < this.#lastBackAt + doubtMs(this.#link.intervalMs)) this.#backAt.set(node, Math.max(backAt ?? at, arrivesSince))
  }

  /**
   * Forgets expired waits. The wait for other ports counts from when we began to listen (reception.ts), because our own port may open long
   * after its carrier.
   */
  tick(now: number): void {
    const { intervalMs, reception } = this.#link
    const ownPortAt = Math.min(reception.listeningUntil - SILENT_AFTER_INTERVALS * intervalMs, now)
    this.#lastBackAt = Math.max(this.#lastBackAt, reception.carrierSince, ownPortAt)
    const isOver = (backAt: number) => now > backAt + AWAIT_FORMER_OWNER_INTERVALS * unhurried(intervalMs)
    if (this.#formerLinkOwners.size > 0 && [this.#lastBackAt, ...this.#backAt.values()].every(isOver))
      this.#formerLinkOwners.clear()
    for (const [address, until] of this.#newUntil) {
      if (until > now) return
      this.#newUntil.delete(address)
    }
  }

  /**
   * Whether a failback is due: the address is still new, or this node has been stable for the failback delay and the batch has room. In the
   * second case, this call uses up a place in the batch.
   */
  #mayFailBack({ entry: { address }, options }: Contest, { other }: Step, now: number): boolean {
    if (now < (this.#newUntil.get(address) ?? LONG_AGO)) return true
    const { candidateSince, unhealthyAt } = this.#failbacks
    const steadySince = Math.max(
      other?.heardSince ?? now,
      this.#link.reception.carrierSince,
      candidateSince.get(address) ?? now,
      unhealthyAt,
    )
    return now - steadySince >= options.returnAfterMs && this.#failbacks.takeTurn(now)
  }

  /**
   * Returns until when the address waits for its former owner. If that is this node and it was away for long, it may have missed a move, so
   * it lets a more recent owner go first.
   */
  #awaitFormer(former: NodeId, self: NodeId, since: number): number {
    const intervalMs = unhurried(this.#link.intervalMs)
    if (former === self) {
      const mayHaveMissedMove = since - this.#cutAt >= FORMER_HOLD_LASTS_MS
      return mayHaveMissedMove ? since + AWAIT_NEWER_OWNER_INTERVALS * intervalMs : since
    }
    const backAt = this.#backAt.get(former)
    if (backAt === undefined) return this.#lastBackAt + AWAIT_PORTS_INTERVALS * intervalMs
    return backAt + AWAIT_FORMER_OWNER_INTERVALS * intervalMs
  }
}

/** Returns the delays of a takeover that add up, each with its name and its milliseconds. */
function listDelays(contest: Contest, { why, other }: Step): readonly (readonly [WaitReason, number])[] {
  const { me, entry, options } = contest
  const verdictMs = SILENT_AFTER_INTERVALS * (other?.intervalMs ?? 0)
  const lacksProxy = options.lacksCniAgent?.() || (why === 'HolderLeaving' && options.awaitsProxy?.(entry.address))
  return [
    ['BetterCandidates', betterCandidatesMs(contest, why === 'SpeakerBack' ? [me.node] : entry.candidates)],
    ['WorseLink', why === 'WorseLink' ? verdictMs : 0],
    ['Proxy', lacksProxy ? AWAIT_PROXY_MS : 0],
    ['Route', lacksRoute(contest) ? AWAIT_ROUTE_MS : 0],
    ['ShortPause', why === 'StandsIn' ? STAND_IN_AFTER_MS : 0],
  ]
}
