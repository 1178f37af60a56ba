/**
 * The back-off of every write that repairs what somebody else has changed. A person's edit is corrected at once. A program that undoes
 * each repair gets them at longer and longer intervals, and is reported once. The annotations of a Service are given up instead, because the
 * Service belongs to that program, and keeps its address without them.
 */
import { crc32 } from 'node:zlib'
import type { RecordOperatorEvent } from '@clarion/core'
import type { Clock } from '@clarion/program/clock'

const AT_ONCE = 4 // writes of the same content
const FIRST_MS = 1_000
const LONGEST_MS = 60_000
const OVER_MS = 180_000 // without such a write

/** A write counts as a repair if the last write of its object had the same content. */
export interface Write {
  readonly object: string
  readonly content: string
}

export interface Repair extends Write {
  /** The wait is over. Without this function the repair is given up until the fight is forgotten. */
  readonly again?: (() => void) | undefined
  /** Called once in a fight, when the first repair is held back. */
  readonly report: () => void
}

interface Repeated {
  /** There is an entry for each of thousands of objects, so it has only a checksum of the content. */
  readonly checksum: number
  readonly writes: number
  readonly at: number
  isReported: boolean
}

export class Repairs {
  readonly #clock: Clock
  /** The longest unwritten comes first. */
  readonly #repeated = new Map<string, Repeated>()
  readonly #cancelWaits = new Map<string, () => void>()

  constructor(clock: Clock) {
    this.#clock = clock
  }

  /** Whether the write must not be done now. */
  holdsBack(repair: Repair): boolean {
    const { object, again, report } = repair
    const before = this.#findEarlier(repair)
    if (before === undefined || before.writes < AT_ONCE) return false
    const ms = before.at + Math.min(LONGEST_MS, FIRST_MS * 2 ** (before.writes - AT_ONCE)) - this.#clock.now()
    if (again !== undefined && ms <= 0) return false
    if (!before.isReported) report()
    before.isReported = true
    if (again === undefined || this.#cancelWaits.has(object)) return true
    const cancel = this.#clock.after(ms, () => {
      this.#cancelWaits.delete(object)
      again()
    })
    this.#cancelWaits.set(object, cancel)
    return true
  }

  /** Only writes that succeeded count: what could not be written was not undone. */
  done(write: Write): void {
    const { writes = 0, isReported = false } = this.#findEarlier(write) ?? {}
    const now = this.#clock.now()
    this.#repeated.delete(write.object)
    this.#repeated.set(write.object, { checksum: crc32(write.content), writes: writes + 1, at: now, isReported })
    for (const [oldest, { at }] of this.#repeated) {
      if (now - at < OVER_MS) break
      this.#repeated.delete(oldest)
    }
  }

  stop(): void {
    for (const cancel of this.#cancelWaits.values()) cancel()
    this.#cancelWaits.clear()
  }

  #findEarlier({ object, content }: Write): Repeated | undefined {
    const entry = this.#repeated.get(object)
    return entry?.checksum === crc32(content) && this.#clock.now() - entry.at < OVER_MS ? entry : undefined
  }
}

/** The event about a fight for one of Clarion's own objects. `what`: such as `the status of IPAddressPool lan`. */
export function overwrittenEvent(what: string, writer: string | undefined): RecordOperatorEvent {
  const message = `${nameWriter(writer)} undoes each write of ${what}. Clarion repairs it less and less often: make that program leave it alone`
  return { do: 'record-operator-event', type: 'Warning', reason: 'ObjectOverwritten', message }
}

/** Kubernetes records who sets a field, and not who removes one. So the last writer is only the likely one. */
export function nameWriter(writer: string | undefined): string {
  return writer === undefined ? 'another program' : `another program (the last other writer is ${writer})`
}
