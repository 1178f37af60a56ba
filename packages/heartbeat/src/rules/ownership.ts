/**
 * Takes and gives up addresses on one link. This class is the only writer of our *holds*: the entries in our heartbeats that say "we answer
 * for this address". reconciler.ts decides whether and when. Here each takeover gets three further decisions:
 *
 * 1. Do we answer with our own MAC, or stand in with that of the previous owner (stand-ins.ts)?
 * 2. Must we first probe the LAN for a rival, which is a speaker that answers although we do not hear it (lan/rivals.ts)?
 * 3. Which term does the hold get? If two owners meet, the higher term wins, and that should be the one that clients use (standing.ts).
 */
import type { Ip } from '@clarion/inet'
import type { NodeId } from '../wire/heartbeat.ts'
import type { Announcements } from './announcements.ts'
import type { Common } from './common.ts'
import type { Contest, StopCause, TakeCause } from './contest.ts'
import type { FormerOwners } from './former-owners.ts'
import type { HoldState, OwnHolds } from './holds.ts'
import type { Withholding } from './lan/withholdings.ts'
import type { LinkOwners } from './link-owners.ts'
import type { LinkMember } from './member.ts'
import type { Members } from './members.ts'
import { declines } from './planned-moves.ts'
import type { LinkState, Reception } from './reception.ts'
import { mayStandIn } from './settle.ts'
import { type HoldEvent, standingOf } from './standing.ts'
import { GRACE_MS, LONG_AGO, SILENT_AFTER_INTERVALS } from './timing.ts'
import { mayHideHolds } from './unknown-holds.ts'
import type { WaitReason } from './waits.ts'

/** After a lost carrier has interrupted a check for rivals, checks are skipped for this long. Otherwise none would end on a flapping link. */
const SKIP_CHECKS_MS = 10_000
/** `mayBeMistaken` ends when the other owner has been silent for this long, because ten seconds after a fault no client may have to wait. */
const MAY_BE_MISTAKEN_MS = 9_000

export interface Takeover {
  readonly cause: TakeCause
  /** The owner from which we take the address. */
  readonly previous: LinkMember | undefined
  /** The wait that has delayed the takeover, for the log. */
  readonly waitedFor: WaitReason | undefined
  /** The address may have an owner of which we have not heard. */
  readonly mayHaveMissedOwner: boolean
}

interface OwningLink {
  readonly index: number
  readonly intervalMs: number
  /** The state of the link at the last tick. */
  readonly lastState: LinkState | undefined
  readonly holds: OwnHolds
  readonly members: Members
  readonly linkOwners: LinkOwners
  readonly formerOwners: FormerOwners
  readonly reception: Reception
  readonly announcements: Announcements
}

export class Ownership {
  readonly #common: Common
  readonly #link: OwningLink
  #checkInterruptedAt = LONG_AGO

  constructor(common: Common, link: OwningLink) {
    this.#common = common
    this.#link = link
  }

  // Queries

  /** Whether we may have taken the address only because we were cut off: no client uses us, and its owner is not certainly lost. */
  mayBeMistaken(address: Ip, now: number): boolean {
    const hold = this.#link.holds.get(address)
    if (hold === undefined || standingOf(hold.term) !== 'Unused' || hold.standsInFor !== undefined) return false
    const wasPresumedLost = ({ isCertainlyLost, lostSince = LONG_AGO }: LinkMember): boolean =>
      !isCertainlyLost && now - lostSince < MAY_BE_MISTAKEN_MS
    return [...this.#link.linkOwners.of(address)].some(wasPresumedLost)
  }

  // Taking an address

  take(contest: Contest, takeover: Takeover, now: number): void {
    const { cause, previous, waitedFor } = takeover
    const { address } = contest.entry
    const { index: link, reception, announcements } = this.#link
    const { standIns } = this.#common
    const { from, silentMs } = this.#describeLastOwner(address, takeover, now)

    standIns.release(link, address) // This forgets the absent node, so its description comes first.
    const standsIn = previous !== undefined && mayStandIn(contest, previous)
    if (standsIn) standIns.begin(link, address, previous, now)

    const needsCheck = this.#needsRivalCheck(address, takeover, silentMs ?? 0, now)
    const flags = { declined: declines(contest), standsInFor: standsIn ? from : undefined }
    this.#write(address, this.#classifyTakeover(address, previous, needsCheck, now), flags)
    if (reception.traffic.lacksFrames(now)) announcements.noteTakenWithoutFrames()
    this.#common.emit({ do: 'take', link, address, why: standsIn ? 'StandsIn' : cause, from, silentMs, waitedFor, needsCheck })
    this.#common.reportOwners(address)
  }

  /** Returns the node from which the address comes, and how long a lost one was silent. If we end our own stand-in, that is the absent node. */
  #describeLastOwner(
    address: Ip,
    { cause, previous }: Takeover,
    now: number,
  ): { from: NodeId | undefined; silentMs: number | undefined } {
    const from = previous?.node ?? this.#link.holds.get(address)?.standsInFor
    const lastSignAt = previous?.lostSince ?? this.#common.standIns.answeredAt(this.#link.index, address)
    return { from, silentMs: cause === 'HolderLost' && lastSignAt !== undefined ? now - lastSignAt : undefined }
  }

  #needsRivalCheck(address: Ip, { cause, previous, mayHaveMissedOwner }: Takeover, silentMs: number, now: number): boolean {
    if (now - this.#checkInterruptedAt < SKIP_CHECKS_MS) return false
    // The owner's kernel answers, so its speaker may be alive behind a filter that drops heartbeats.
    if (cause === 'StandsIn') return true
    // So may an owner that is lost only because its grace has run out, unless our probes have found its kernel dead.
    if (previous !== undefined && silentMs >= GRACE_MS && !previous.kernel.wasProbedInVain) return true
    return this.#common.options.needsCheck?.(this.#link.index, address, mayHaveMissedOwner) === true
  }

  /** A takeover is blind if we do not know that clients can follow it: we do not answer yet, or we may be cut off. */
  #classifyTakeover(address: Ip, previous: LinkMember | undefined, needsCheck: boolean, now: number): HoldEvent {
    if (previous?.lives(now)) return 'Taken' // Only a higher term makes a living owner stop.
    const withholdsAnswers = needsCheck || this.#whyWithheld(address) !== undefined
    if (!withholdsAnswers && !this.#link.reception.reach.mayBeCutOff(now)) return 'Taken'
    return this.#link.formerOwners.of(address) === this.#common.self.node ? 'RetakenBlind' : 'TakenBlind'
  }

  // Keeping it

  /** Updates the term and the flags of a hold. `isStaying` is false if we are about to stop, or to end a stand-in. */
  review(contest: Contest, hold: HoldState, isStaying: boolean, now: number): void {
    const { address } = contest.entry
    const event = isStaying ? this.#findEvent(address, hold, now) : undefined
    this.#write(address, event, { declined: declines(contest) })
  }

  #findEvent(address: Ip, { term, standsInFor }: HoldState, now: number): HoldEvent | undefined {
    const whyWithheld = this.#whyWithheld(address)
    if (whyWithheld === 'OtherSpeakerAnswers') return 'RivalAnswers'
    if (whyWithheld !== undefined) return undefined // We do not answer yet, so no client can use us.
    if (standsInFor !== undefined) return undefined // A stand-in must lose against the returning speaker.
    if (this.#link.holds.isUnsent(address)) return undefined // The other speakers must hear the present term first.
    if (standingOf(term) === 'Confirmed') return this.#isOnlyOwnerWhileAway(address, now) ? 'LinkAway' : undefined
    return this.#wouldKnowBetterOwner(now) ? 'LinkConfirmed' : undefined
  }

  /**
   * Take two nodes that are cut off together, and move an address between them. The new owner needs a high term until the old one has
   * stopped. If it kept that term, it would win when the cut ends, against the owner that the clients have used meanwhile. The state is that of
   * the last tick, because a pause of this process looks like `Away` until the next one.
   */
  #isOnlyOwnerWhileAway(address: Ip, now: number): boolean {
    const { lastState, linkOwners } = this.#link
    return lastState?.reach === 'Away' && ![...linkOwners.of(address)].some((member) => member.lives(now))
  }

  #wouldKnowBetterOwner(now: number): boolean {
    const { reception, members } = this.#link
    return reception.reach.stateAt(now) === 'Confirmed' && !members.all().some((member) => mayHideHolds(member, now))
  }

  noteClientAnswered(address: Ip): void {
    this.#write(address, 'ClientAnswered')
  }

  /** Lowers the terms of all our holds, because other nodes have probably taken the addresses. */
  demoteAll(event: 'LinkAway' | 'LongPause'): void {
    for (const address of this.#link.holds.addresses()) this.#write(address, event)
  }

  // Giving it up

  /** Ends our hold. Heartbeats list it as stopped for as long as a verdict takes, so that no member misses that. */
  stop(address: Ip, why: StopCause, to: NodeId | undefined, now: number): void {
    const { index: link, holds, intervalMs } = this.#link
    if (why === 'CarrierLost' && this.#whyWithheld(address) === 'BeingChecked') this.#checkInterruptedAt = now
    holds.stop(address, now + SILENT_AFTER_INTERVALS * intervalMs)
    this.#common.standIns.release(link, address)
    this.#common.emit({ do: 'stop', link, address, why, to })
    this.#common.reportOwners(address)
  }

  /** Applies an event and new flags to our hold of the address. Only the events of a takeover create one. */
  #write(address: Ip, event: HoldEvent | undefined, flags?: Omit<HoldState, 'term'>): void {
    const { holds, linkOwners } = this.#link
    const hold = holds.get(address)
    const term = event === undefined ? hold?.term : linkOwners.terms.after(event, address, hold?.term)
    if (term === undefined) return
    if (term !== hold?.term && standingOf(term) === 'Confirmed') linkOwners.terms.raise(address, term)
    holds.set(address, { declined: false, ...hold, ...flags, term })
  }

  /** Returns why the rules in lan/ keep us from answering for an address that we hold. */
  #whyWithheld(address: Ip): Withholding['why'] | undefined {
    return this.#common.options.withholdingOn?.(this.#link.index, address)?.why
  }
}
