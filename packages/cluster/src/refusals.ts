/**
 * Retries failed writes, mostly those that RBAC or admission has refused. The program has to poll, because no watch event says
 * that a role or a policy was corrected. First tries do not wait here.
 *
 * Writes with the same effect, namespace and cause form a group, because they are likely to be allowed together. A "turn" is one
 * retry, and the groups share one regular turn per second. So if a policy refuses 5,000 Services of one team for ever, another
 * team's Service still gets every second turn. Each write that ends earns a few immediate turns, so the queue empties quickly
 * when a refusal is over.
 */

import type { Effect, Outcome, ServiceKey } from '@clarion/core'
import { type Backoff, doubledMs } from '@clarion/program/backoff'
import type { Clock } from '@clarion/program/clock'

const TURN_INTERVAL_MS = 1_000
/** A write can wait longer than this backoff if more writes are queued than there are turns. */
const BACKOFF: Backoff = { first: TURN_INTERVAL_MS, longest: 15_000 }
/** A retry that reports no outcome within this time is queued again. A write itself times out after 10 s. */
const TURN_TIMEOUT_MS = 15_000
/**
 * A new group has priority over older ones for this many turns, because many refusals are brief, such as those of a starting
 * server.
 */
const EARLY_TURNS = 3
const TURNS_PER_SUCCESS = 4
/** This is half of WRITES_IN_FLIGHT in the controller's allocator.ts, so that retries leave room for first tries. */
const MAX_CONCURRENT_TURNS = 8

type Failure = Omit<Extract<Outcome, { done: false }>, 'done'>

export interface WantedWrite {
  /** Identifies the written object. A newer write of the same object replaces this one. */
  readonly object: string
  readonly effect: Effect['do']
  readonly service?: ServiceKey | undefined
}

interface RefusedWrite extends WantedWrite {
  /**
   * The server's first message for this write and cause. It is kept because later ones may differ in just a port or a request's
   * number.
   */
  readonly message: string
  /** The effect, and the webhook, policy or reason that refused it. */
  readonly cause: string
  readonly group: Group
  /** Starts the retry. */
  readonly again: () => void
  /** `#endedCount` at this write's last try. The write gets an earned turn only if another one has ended since. */
  readonly endedBefore: number
}

interface Group {
  readonly name: string
  /** The write that has waited longest comes first. */
  readonly waiting: Set<RefusedWrite>
  /** The number of the group's writes, including those that are being retried and so are not in `waiting`. */
  size: number
  failedTurns: number
  /** The earliest time of the group's next regular turn, in monotonic milliseconds. */
  dueAt: number
}

export interface RefusalsOptions {
  readonly clock: Clock
  readonly random: () => number
  readonly log: (line: { level: 'info' | 'warn'; msg: string; effect: string; reason?: string; error?: string }) => void
  /** Returns a longer interval between regular turns, for a program that runs on every node. */
  readonly gapMs?: (() => number) | undefined
}

export class Refusals {
  readonly #options: RefusalsOptions
  readonly #writes = new Map<string, RefusedWrite>()
  readonly #groups = new Map<string, Group>()
  readonly #countsByCause = new Map<string, number>()
  /** The objects whose write is being retried now, each with the function that cancels the retry's timeout. */
  readonly #runningTurns = new Map<string, () => void>()
  #endedCount = 0
  /** How many retries may start without waiting for the timer. It rises when a write leaves the queue. */
  #earnedTurns = 0
  #cancelRegularTurn: (() => void) | undefined
  #isClosed = false
  #onChange = () => {}

  constructor(options: RefusalsOptions) {
    this.#options = options
  }

  has(object: string): boolean {
    return this.#writes.has(object)
  }

  list(): Iterable<WantedWrite & { readonly message: string }> {
    return this.#writes.values()
  }

  /** Sets the one listener, which is called when the list may have changed. */
  onChange(listener: () => void): void {
    this.#onChange = listener
  }

  /**
   * Records the outcome of a try. Returns true if this queue will retry the write: it then calls `again`, which must lead to a
   * call of `note` or `end`. A refused write stays queued during an outage, which does not show that the refusal is over.
   */
  note(write: WantedWrite, outcome: Outcome, again: () => void): boolean {
    const existing = this.#writes.get(write.object)
    // Any outcome other than a refusal or an outage, such as a conflict, hands the write back to its caller.
    if (!outcome.done && isRefusal(outcome)) this.add(write, outcome, again)
    else if (!outcome.done && outcome.why === 'Unavailable' && existing !== undefined) this.#enqueue({ ...existing, again })
    else this.end(write.object)
    return this.has(write.object)
  }

  /** Queues the write for a retry, whatever its failure is. Only the first write of each effect and cause is logged. */
  add(write: WantedWrite, { why, message }: Failure, again: () => void): void {
    const { object, effect, service } = write
    const cause = `${effect} ${ADMISSION_MESSAGE.exec(message)?.[0] ?? why}`
    if (!this.#countsByCause.has(cause))
      this.#options.log({ level: 'warn', msg: 'write refused, will retry', effect, reason: why, error: message })
    const name = `${cause} ${service?.split('/')[0] ?? ''}`
    const group = this.#groups.get(name) ?? { name, waiting: new Set(), size: 0, failedTurns: 0, dueAt: 0 }
    this.#groups.set(name, group)
    const existing = this.#writes.get(object)
    this.#enqueue({ ...write, message: existing?.cause === cause ? existing.message : message, cause, group, again })
  }

  /** Removes a write that has succeeded or is no longer wanted, and resets the backoff of its group. */
  end(object: string): void {
    const write = this.#writes.get(object)
    if (write === undefined) return
    write.group.failedTurns = 0
    write.group.dueAt = 0
    this.#endedCount++
    this.#earnedTurns = Math.min(this.#earnedTurns + TURNS_PER_SUCCESS, 2 * MAX_CONCURRENT_TURNS)
    this.#remove(object)
    this.#schedule()
  }

  close(): void {
    this.#isClosed = true
    this.#cancelRegularTurn?.()
    for (const cancel of this.#runningTurns.values()) cancel()
  }

  /**
   * Puts the write at the end of its group. The counts rise before its old entry is removed, which would otherwise delete an
   * emptied group.
   */
  #enqueue(refused: Omit<RefusedWrite, 'endedBefore'>): void {
    const { clock, random } = this.#options
    const { object, cause, group } = refused
    const hadTurn = this.#runningTurns.has(object)
    group.size++
    this.#countsByCause.set(cause, (this.#countsByCause.get(cause) ?? 0) + 1)
    this.#remove(object)
    const write = { ...refused, endedBefore: this.#endedCount }
    this.#writes.set(object, write)
    group.waiting.add(write)
    if (hadTurn) {
      const waitMs = doubledMs(++group.failedTurns, BACKOFF)
      // The jittered wait is divided by the group's size, so that each of its writes is due about once per wait.
      group.dueAt = clock.now() + (waitMs * (1 - random() / 4)) / group.size
    }
    this.#schedule()
  }

  #remove(object: string): void {
    const write = this.#writes.get(object)
    if (write === undefined) return
    const { group, cause, effect } = write
    this.#runningTurns.get(object)?.()
    this.#runningTurns.delete(object)
    this.#writes.delete(object)
    group.waiting.delete(write)
    if (--group.size === 0) this.#groups.delete(group.name)
    const remaining = (this.#countsByCause.get(cause) ?? 0) - 1
    this.#countsByCause.set(cause, remaining)
    if (remaining > 0) return
    this.#countsByCause.delete(cause)
    this.#options.log({ level: 'info', msg: 'refused writes are done or dropped', effect })
  }

  #schedule(): void {
    this.#onChange()
    if (this.#earnedTurns > 0) queueMicrotask(() => this.#spendEarnedTurns())
    this.#scheduleRegularTurn()
  }

  /** A regular turn begins only when no turn runs, so that regular turns do not pile up behind a webhook that hangs. */
  #scheduleRegularTurn(): void {
    if (this.#isClosed || this.#writes.size === 0) return
    const { clock, gapMs } = this.#options
    this.#cancelRegularTurn ??= clock.after(Math.max(TURN_INTERVAL_MS, gapMs?.() ?? 0), () => {
      this.#cancelRegularTurn = undefined
      const now = clock.now()
      if (this.#runningTurns.size === 0) this.#beginTurn(({ group }) => group.dueAt <= now)
      this.#scheduleRegularTurn()
    })
  }

  #spendEarnedTurns(): void {
    while (!this.#isClosed && this.#earnedTurns > 0 && this.#runningTurns.size < MAX_CONCURRENT_TURNS) {
      this.#earnedTurns--
      if (!this.#beginTurn(({ endedBefore }) => endedBefore < this.#endedCount)) this.#earnedTurns = 0
    }
  }

  /** Retries the first write of the most urgent group that is due. Returns false if there is none. */
  #beginTurn(isDue: (write: RefusedWrite) => boolean): boolean {
    let next: RefusedWrite | undefined
    for (const group of this.#groups.values()) {
      if (next !== undefined && !goesBefore(group, next.group)) continue
      const [first] = group.waiting
      if (first !== undefined && isDue(first)) next = first
    }
    if (next === undefined) return false
    const write = next
    write.group.waiting.delete(write)
    const cancelDeadline = this.#options.clock.after(TURN_TIMEOUT_MS, () => this.#enqueue(write))
    this.#runningTurns.set(write.object, cancelDeadline)
    write.again()
    return true
  }
}

/** The group with fewer failed turns goes first, counting up to EARLY_TURNS. Among equals, the one that is due earlier does. */
function goesBefore(a: Group, b: Group): boolean {
  const advantage = Math.min(b.failedTurns, EARLY_TURNS) - Math.min(a.failedTurns, EARLY_TURNS)
  return advantage === 0 ? a.dueAt < b.dueAt : advantage > 0
}

/** Matches the API server's phrase for a webhook or a policy, with its name. The response has no structured field for that. */
const ADMISSION_MESSAGE = /(?:admission webhook|failed calling webhook|ValidatingAdmissionPolicy)(?: \S+)?/

/** Whether the message is the server's report that a webhook or a policy refused the write or failed. The server itself works then. */
export function isFromAdmission(message: string): boolean {
  return ADMISSION_MESSAGE.test(message)
}

/** Whether RBAC, admission or a schema refused the write. */
export function isRefusal({ why, message }: { readonly why: string; readonly message: string }): boolean {
  return why === 'Forbidden' || why === 'Invalid' || isFromAdmission(message)
}
