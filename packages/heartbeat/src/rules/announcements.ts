/**
 * Finds the addresses of one link for which clients may have a wrong entry: another machine has announced them, or the link was silent.
 * lan/repeats.ts decides whether they are announced again.
 */

import type { Ip, Mac } from '@clarion/inet'
import type { Common } from './common.ts'
import type { HoldSet } from './holds.ts'
import type { Members } from './members.ts'
import { standingOf } from './standing.ts'
import {
  AFTER_SILENCE_EVERY_MS,
  AFTER_SILENCE_MS_PER_ADDRESS,
  ANNOUNCE_AGAIN_AFTER_INTERVALS,
  DEFEND_AFTER_INTERVALS,
  DEFEND_AGAINST_MEMBER_EVERY_MS,
  LONG_AGO,
} from './timing.ts'

const AT_ONCE = 50

interface Announced {
  readonly by: Mac
  readonly at: number
}

interface AnnouncingLink {
  readonly index: number
  readonly intervalMs: number
  readonly holds: HoldSet
  readonly members: Members
  readonly reception: { mayBeStale(now: number): boolean }
}

export class Announcements {
  readonly #common: Common
  readonly #link: AnnouncingLink
  readonly #announced = new Map<Ip, Announced>()
  readonly #defended = new Map<Ip, number>()
  #allAt = Number.POSITIVE_INFINITY
  /** Held addresses that are announced again, a few with each tick. */
  #again: Iterator<Ip> | undefined
  /** The last frame after a silence that caused announcements. */
  #silentUntil = LONG_AGO

  constructor(common: Common, link: AnnouncingLink) {
    this.#common = common
    this.#link = link
  }

  /**
   * Another MAC claims the address. A heartbeat may still explain that, unless it is a member's that is known not to hear us. A hold that no
   * client uses always waits, because its announcement could follow that of the real holder.
   */
  heard(address: Ip, by: Mac, at: number): void {
    const { holds, members } = this.#link
    const hold = holds.get(address)
    if (hold === undefined) return
    const isDeaf = members.withMac(by)?.leftOutSince !== undefined
    const isCorrected = isDeaf && standingOf(hold.term) !== 'Unused' && this.#defend(address, { by, at }, at)
    if (!isCorrected) this.#announced.set(address, { by, at })
  }

  /** The time of the address's last announcement, as far as it is remembered. */
  heardAt = (address: Ip): number => this.#announced.get(address)?.at ?? LONG_AGO

  announce(address: Ip, now: number): void {
    if (this.#link.reception.mayBeStale(now)) this.announceAll(now)
    else this.#common.emit({ do: 'announce', link: this.#link.index, address })
  }

  /** Announces all held addresses again after two intervals. The delay lets us hear a better holder first. */
  announceAll(now: number): void {
    if (this.#link.holds.size > 0)
      this.#allAt = Math.min(this.#allAt, now + ANNOUNCE_AGAIN_AFTER_INTERVALS * this.#link.intervalMs)
  }

  /**
   * The first frame after a silence: others may have announced the addresses meanwhile. On a LAN without other speakers silence is common,
   * and announcements after it are rare.
   */
  afterSilence(at: number): void {
    const { holds, members } = this.#link
    const pauseMs = Math.max(AFTER_SILENCE_EVERY_MS, holds.size * AFTER_SILENCE_MS_PER_ADDRESS)
    if (holds.size === 0 || (members.heardAt <= this.#silentUntil && at - this.#silentUntil < pauseMs)) return
    this.#silentUntil = at
    this.announceAll(at)
  }

  /** An address was taken in a silence. Its announcements may have reached nobody, so they are repeated with the next frame. */
  takenInSilence(): void {
    this.#silentUntil = LONG_AGO
  }

  wakeAt(now: number): number {
    if (this.#again !== undefined) return now
    return this.#announced.size === 0 ? this.#allAt : Math.min(this.#allAt, now + this.#link.intervalMs / 2)
  }

  tick(now: number): void {
    const { intervalMs } = this.#link
    if (now >= this.#allAt) {
      const isKnown = !this.#link.members.mayHideHolds(now)
      this.#allAt = isKnown ? Number.POSITIVE_INFINITY : now + intervalMs / 2
      if (isKnown) this.#again = this.#link.holds.addresses()
    }
    this.#repeat(now)
    for (const [address, at] of this.#defended) if (now - at >= DEFEND_AGAINST_MEMBER_EVERY_MS) this.#defended.delete(address)
    for (const [address, announced] of this.#announced) {
      if (now - announced.at < DEFEND_AFTER_INTERVALS * intervalMs) continue
      if (!this.#link.holds.has(address) || this.#defend(address, announced, now)) this.#announced.delete(address)
    }
  }

  #repeat(now: number): void {
    for (let left = AT_ONCE; left > 0 && this.#again !== undefined; left--) {
      const next = this.#again.next()
      if (next.done) this.#again = undefined
      else this.announce(next.value, now)
    }
  }

  /** Defends the address unless a member that hears us has sent a heartbeat since its claim. False: it is too early for that. */
  #defend(address: Ip, { by, at }: Announced, now: number): boolean {
    const member = this.#link.members.withMac(by)
    if (member !== undefined && member.frameAt >= at && member.leftOutSince === undefined) return true
    if (this.#defended.has(address)) return false
    this.#defended.set(address, now)
    if (member === undefined) this.#common.emit({ do: 'defend', link: this.#link.index, address })
    else this.announce(address, now)
    return true
  }
}
