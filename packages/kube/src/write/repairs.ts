/**
 * Backs off from writes that repair what somebody else has changed. A person's edit is corrected at once. If a program undoes
 * each repair (a "fight"), the repairs come at growing intervals, and the fight is reported once. The annotations of a Service
 * are given up instead, because the Service belongs to that program, and keeps its address without them.
 */

import { crc32 } from 'node:zlib'
import type { RecordOperatorEvent } from '@clarion/core'
import { type Backoff, doubledMs } from '@clarion/program/backoff'
import type { Clock } from '@clarion/program/clock'

const WRITES_BEFORE_BACKOFF = 4
const BACKOFF: Backoff = { first: 1_000, longest: 60_000 }
/** A fight is forgotten this long after its last write. */
const FORGET_AFTER_MS = 180_000

/** A write counts as a repair if the last write of its object had the same content. */
export interface Write {
  readonly object: string
  readonly content: string
}

export interface Repair extends Write {
  /** Called when the backoff has ended. Without this function, the repair is given up until the fight is forgotten. */
  readonly again?: (() => void) | undefined
  /** Called once in a fight, when the first repair is held back. */
  readonly report: () => void
}

interface WriteHistory {
  /** There is an entry for each of thousands of objects, so it has only a checksum of the content. */
  readonly checksum: number
  /** How many writes in a row had this content. */
  readonly writes: number
  /** The time of the last write, in monotonic milliseconds. */
  readonly at: number
  isReported: boolean
}

export class Repairs {
  readonly #clock: Clock
  /** The recent writes by object, with the least recently written object first. */
  readonly #histories = new Map<string, WriteHistory>()
  readonly #cancelWaits = new Map<string, () => void>()

  constructor(clock: Clock) {
    this.#clock = clock
  }

  /**
   * Returns true if the repair must not be written now. It then reports the fight once, and schedules `again`. A repair without
   * `again` is given up.
   */
  holdsBack(repair: Repair): boolean {
    const { object, again, report } = repair
    const history = this.#findEarlier(repair)
    if (history === undefined || history.writes < WRITES_BEFORE_BACKOFF) return false
    const waitMs = history.at + doubledMs(history.writes - WRITES_BEFORE_BACKOFF, BACKOFF) - this.#clock.now()
    if (again !== undefined && waitMs <= 0) return false
    if (!history.isReported) report()
    history.isReported = true
    if (again === undefined || this.#cancelWaits.has(object)) return true
    const cancel = this.#clock.after(waitMs, () => {
      this.#cancelWaits.delete(object)
      again()
    })
    this.#cancelWaits.set(object, cancel)
    return true
  }

  /** Records a successful write. Do not call it for a failed one, whose retry is no sign of a fight. */
  done(write: Write): void {
    const { writes = 0, isReported = false } = this.#findEarlier(write) ?? {}
    const now = this.#clock.now()
    this.#histories.delete(write.object)
    this.#histories.set(write.object, { checksum: crc32(write.content), writes: writes + 1, at: now, isReported })
    for (const [oldest, { at }] of this.#histories) {
      if (now - at < FORGET_AFTER_MS) break
      this.#histories.delete(oldest)
    }
  }

  stop(): void {
    for (const cancel of this.#cancelWaits.values()) cancel()
    this.#cancelWaits.clear()
  }

  #findEarlier({ object, content }: Write): WriteHistory | undefined {
    const entry = this.#histories.get(object)
    return entry?.checksum === crc32(content) && this.#clock.now() - entry.at < FORGET_AFTER_MS ? entry : undefined
  }
}

/**
 * Builds the event about a program that keeps overwriting one of Clarion's objects. `what` reads like `the status of
 * IPAddressPool lan`.
 */
export function overwrittenEvent(what: string, writer: string | undefined): RecordOperatorEvent {
  const message = `${nameWriter(writer)} undoes each write of ${what}. Clarion repairs it less and less often: make that program leave it alone`
  return { do: 'record-operator-event', type: 'Warning', reason: 'ObjectOverwritten', message }
}

/** Names the suspect for a message. It is only a guess, because managedFields record who sets a field, but not who removes one. */
export function nameWriter(writer: string | undefined): string {
  return writer === undefined ? 'another program' : `another program (the last other writer is ${writer})`
}
