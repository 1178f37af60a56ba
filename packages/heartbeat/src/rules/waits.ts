/**
 * When a step of settle.ts is due on one link. Each wait has a name, and the latest one counts.
 *
 * timing.ts has the reasons for most of them. These are the others:
 * - `WorseLink` lasts as long as a verdict, so that a fault of all nodes reaches the taker too.
 * - `Failback` counts the time in which this node was a candidate, had its carrier, heard the holder and did not lose the address. New
 *   facts do not shorten it.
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
  /** undefined: the step has no wait. */
  readonly because: WaitReason | undefined
}

interface WaitingLink {
  readonly intervalMs: number
  readonly reception: Pick<Reception, 'carrierSince' | 'listeningUntil'>
}

export class Waits {
  readonly #link: WaitingLink
  readonly #failbacks: Failbacks
  /** Until when each new address may be corrected, in the order of time. */
  readonly #newUntil = new Map<Ip, number>()
  /** Until when each address that a member has given up waits for a successor that we may not hear. */
  readonly #successorUntil = new Map<Ip, number>()
  /** The holders from before the carrier went, mostly with its whole switch, and the time of that. */
  readonly #formerLinkOwners = new Map<Ip, NodeId>()
  #cutAt = LONG_AGO
  /** The nodes that were heard since the carrier came back, and the time at which the last port came back. */
  readonly #backAt = new Map<NodeId, number>()
  #lastBackAt = LONG_AGO

  constructor(link: WaitingLink, failbacks: Failbacks) {
    this.#link = link
    this.#failbacks = failbacks
  }

  /** `since`: the step has had its reason since then. A failback that is not due has no time, because the next round looks again. */
  earliestStep(contest: Contest, step: Step, since: number, now: number): Wait {
    const { entry, link, me } = contest
    const { address } = entry
    if (step.why === 'NoCandidate' && entry.candidates.length > 0) return { at: since + HAND_OVER_MS, because: 'Successor' }
    if (link.holds.has(address)) return { at: since, because: undefined }
    if (step.why === 'BetterCandidate' && !this.#mayFailBack(contest, step, now)) return { at: Infinity, because: 'Failback' }
    const delays = listDelays(contest, step).filter(([, ms]) => ms > 0)
    const sum = { at: delays.reduce((at, [, ms]) => at + ms, since), because: delays.at(-1)?.[0] }
    if (step.why !== 'Vacant' && step.why !== 'HolderLost') return sum
    const former = this.#formerLinkOwners.get(address)
    const waits: readonly Wait[] = [
      { at: since, because: undefined },
      ...(former === me.node ? [] : [sum]),
      { at: this.#successorUntil.get(address) ?? LONG_AGO, because: 'Successor' },
      { at: former === undefined ? LONG_AGO : this.#awaitFormer(former, me.node, since), because: 'FormerHolder' },
    ]
    return waits.reduce((latest, wait) => (wait.at > latest.at ? wait : latest))
  }

  /** The node that held the address when the carrier went, for as long as the address waits for it. */
  formerLinkOwnerOf = (address: Ip): NodeId | undefined => this.#formerLinkOwners.get(address)

  /** The addresses that may still be corrected. */
  listNew = (): Iterable<Ip> => this.#newUntil.keys()

  // Events

  /** Another speaker has just taken an address that had no holder. It may only have learnt of it earlier, and no client has a connection yet. */
  noteNew(address: Ip, now: number): void {
    this.#newUntil.delete(address)
    this.#newUntil.set(address, now + CORRECT_WITHIN_MS)
  }

  /** The winner may be the best candidate by facts that this speaker does not have. Without a new wait the two would take turns without end. */
  noteLost(address: Ip, now: number): void {
    const { candidateSince } = this.#failbacks
    if (candidateSince.has(address)) candidateSince.set(address, now)
    this.#newUntil.delete(address)
  }

  /** The sender of the heartbeat has stopped answering for the address, and we may not hear its successor. */
  noteHandOver(address: Ip, { intervalMs }: Heartbeat, at: number): void {
    this.#successorUntil.set(address, at + AWAIT_SUCCESSOR_INTERVALS * unhurried(intervalMs))
  }

  /** The address is taken, or gone. */
  noteSettled(address: Ip): void {
    this.#successorUntil.delete(address)
  }

  /** A link that flaps keeps its former holders. They are as old as the first cut, unless the link has held addresses since. */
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

  /** A member that pauses soon after its return must listen again, so it gets that time once more. */
  noteHeard({ node, arrivesSince }: LinkMember, at: number): void {
    if (this.#formerLinkOwners.size === 0) return
    const backAt = this.#backAt.get(node)
    if (backAt === undefined) this.#lastBackAt = Math.max(this.#lastBackAt, at)
    if (at < this.#lastBackAt + doubtMs(this.#link.intervalMs)) this.#backAt.set(node, Math.max(backAt ?? at, arrivesSince))
  }

  /** Forgets what no wait needs any more. Our own port may come back long after its carrier. */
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

  /** A node that was away for long may have missed a move, so it lets a holder with a newer memory go first. */
  #awaitFormer(former: NodeId, self: NodeId, since: number): number {
    const intervalMs = unhurried(this.#link.intervalMs)
    if (former === self)
      return since + (since - this.#cutAt < FORMER_HOLD_LASTS_MS ? 0 : AWAIT_NEWER_OWNER_INTERVALS * intervalMs)
    const backAt = this.#backAt.get(former)
    return backAt === undefined
      ? this.#lastBackAt + AWAIT_PORTS_INTERVALS * intervalMs
      : backAt + AWAIT_FORMER_OWNER_INTERVALS * intervalMs
  }
}

/** The waits that add up, in milliseconds. */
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
