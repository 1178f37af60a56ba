/**
 * Repeats the writes that the cluster has refused, until they are done or no longer wanted. No event reports that a role or a policy was
 * corrected, so the program must try. First tries never pass through here.
 *
 * Writes of one kind, namespace and cause form a group, because they are likely to be allowed together. The groups take turns, with one
 * write each second. So if a policy refuses 5,000 Services of one team for ever, another team's Service still gets every second turn.
 * Each write that ends earns a few turns without a wait, so the queue empties quickly when a refusal is over.
 */
import type { Effect, Outcome, ServiceKey } from '@clarion/core'
import type { Clock } from '@clarion/program/clock'

const GAP_MS = 1_000
/** The longest wait of a write, unless more writes wait than there are turns. */
const LONGEST_WAIT_MS = 15_000
/** A writer that reports no outcome in this time loses its turn. The server gives a write up after 10 s. */
const TURN_MS = 15_000
/** A group goes before older ones for so many turns, because many refusals are brief, such as those of a starting server. */
const EARLY_TURNS = 3
const TURNS_PER_SUCCESS = 4
/** It is half of the allocator's writes in flight, so first tries find room. */
const MAX_AT_ONCE = 8

type Failure = Omit<Extract<Outcome, { done: false }>, 'done'>

export interface WantedWrite {
  /** A newer write of the same object replaces this one. */
  readonly object: string
  readonly effect: Effect['do']
  readonly service?: ServiceKey | undefined
}

interface RefusedWrite extends WantedWrite {
  /** The first message of its cause, because later ones may differ in a port or a request's number. */
  readonly message: string
  readonly cause: string
  readonly group: Group
  readonly again: () => void
  /** The number of writes that had ended when this one was last tried. */
  readonly endedBefore: number
}

interface Group {
  readonly name: string
  /** The write that has waited longest comes first. */
  readonly waiting: Set<RefusedWrite>
  /** It also counts the writes whose turn is running. */
  size: number
  failedTurns: number
  dueAt: number
}

export interface RefusalsOptions {
  readonly clock: Clock
  readonly random: () => number
  readonly log: (line: { level: 'info' | 'warn'; msg: string; effect: string; reason?: string; error?: string }) => void
  /** A longer time between turns, for a program of which many copies run. */
  readonly gapMs?: (() => number) | undefined
}

export class Refusals {
  readonly #options: RefusalsOptions
  readonly #writes = new Map<string, RefusedWrite>()
  readonly #groups = new Map<string, Group>()
  readonly #countsByCause = new Map<string, number>()
  /** The objects whose turn is running, each with the function that cancels its deadline. */
  readonly #turns = new Map<string, () => void>()
  #ended = 0
  #earnedTurns = 0
  #cancelGap: (() => void) | undefined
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
   * Takes the outcome of every try. If it returns true, the write is repeated from here: `again` is called at its turn, and must lead
   * to `note` or `end`. An outage does not show that a refusal is over, so a refused write stays here during one.
   */
  note(write: WantedWrite, outcome: Outcome, again: () => void): boolean {
    const known = this.#writes.get(write.object)
    if (!outcome.done && isRefusal(outcome)) this.add(write, outcome, again)
    else if (!outcome.done && outcome.why === 'Unavailable' && known !== undefined) this.#enqueue({ ...known, again })
    else this.end(write.object)
    return this.has(write.object)
  }

  /** Repeats the write, whatever its failure is. Only the first write of each kind and cause is logged. */
  add(write: WantedWrite, { why, message }: Failure, again: () => void): void {
    const { object, effect, service } = write
    const cause = `${effect} ${ADMISSION.exec(message)?.[0] ?? why}`
    if (!this.#countsByCause.has(cause))
      this.#options.log({ level: 'warn', msg: 'write refused, will retry', effect, reason: why, error: message })
    const name = `${cause} ${service?.split('/')[0] ?? ''}`
    const group = this.#groups.get(name) ?? { name, waiting: new Set(), size: 0, failedTurns: 0, dueAt: 0 }
    this.#groups.set(name, group)
    const known = this.#writes.get(object)
    this.#enqueue({ ...write, message: known?.cause === cause ? known.message : message, cause, group, again })
  }

  /** The write is done, or no longer wanted. */
  end(object: string): void {
    const write = this.#writes.get(object)
    if (write === undefined) return
    write.group.failedTurns = 0
    write.group.dueAt = 0
    this.#ended++
    this.#earnedTurns = Math.min(this.#earnedTurns + TURNS_PER_SUCCESS, 2 * MAX_AT_ONCE)
    this.#remove(object)
    this.#schedule()
  }

  close(): void {
    this.#isClosed = true
    this.#cancelGap?.()
    for (const cancel of this.#turns.values()) cancel()
  }

  /** Puts the write at the end of its group. It is counted before its former entry goes, so that its group and cause live on. */
  #enqueue(refused: Omit<RefusedWrite, 'endedBefore'>): void {
    const { clock, random } = this.#options
    const { object, cause, group } = refused
    const hadTurn = this.#turns.has(object)
    group.size++
    this.#countsByCause.set(cause, (this.#countsByCause.get(cause) ?? 0) + 1)
    this.#remove(object)
    const write = { ...refused, endedBefore: this.#ended }
    this.#writes.set(object, write)
    group.waiting.add(write)
    if (hadTurn) {
      const waitMs = Math.min(LONGEST_WAIT_MS, GAP_MS * 2 ** ++group.failedTurns)
      group.dueAt = clock.now() + (waitMs * (1 - random() / 4)) / group.size
    }
    this.#schedule()
  }

  #remove(object: string): void {
    const write = this.#writes.get(object)
    if (write === undefined) return
    const { group, cause, effect } = write
    this.#turns.get(object)?.()
    this.#turns.delete(object)
    this.#writes.delete(object)
    group.waiting.delete(write)
    if (--group.size === 0) this.#groups.delete(group.name)
    const left = (this.#countsByCause.get(cause) ?? 0) - 1
    this.#countsByCause.set(cause, left)
    if (left > 0) return
    this.#countsByCause.delete(cause)
    this.#options.log({ level: 'info', msg: 'refused writes are done or dropped', effect })
  }

  #schedule(): void {
    this.#onChange()
    if (this.#earnedTurns > 0) queueMicrotask(() => this.#spendEarnedTurns())
    this.#awaitGap()
  }

  /** A regular turn begins only when none runs, so that a webhook that hangs blocks one request at most. */
  #awaitGap(): void {
    if (this.#isClosed || this.#writes.size === 0) return
    const { clock, gapMs } = this.#options
    this.#cancelGap ??= clock.after(Math.max(GAP_MS, gapMs?.() ?? 0), () => {
      this.#cancelGap = undefined
      const now = clock.now()
      if (this.#turns.size === 0) this.#beginTurn(({ group }) => group.dueAt <= now)
      this.#awaitGap()
    })
  }

  #spendEarnedTurns(): void {
    while (!this.#isClosed && this.#earnedTurns > 0 && this.#turns.size < MAX_AT_ONCE) {
      this.#earnedTurns--
      if (!this.#beginTurn(({ endedBefore }) => endedBefore < this.#ended)) this.#earnedTurns = 0
    }
  }

  /** Returns false if no write is due. */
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
    const cancelDeadline = this.#options.clock.after(TURN_MS, () => this.#enqueue(write))
    this.#turns.set(write.object, cancelDeadline)
    write.again()
    return true
  }
}

function goesBefore(a: Group, b: Group): boolean {
  const lead = Math.min(b.failedTurns, EARLY_TURNS) - Math.min(a.failedTurns, EARLY_TURNS)
  return lead === 0 ? a.dueAt < b.dueAt : lead > 0
}

/** The server's words for a webhook or a policy, and its name. No field of the answer has them. */
const ADMISSION = /(?:admission webhook|failed calling webhook|ValidatingAdmissionPolicy)(?: \S+)?/

/** Whether the message is the server's report that a webhook or a policy refused the write or failed. The server itself works then. */
export function isFromAdmission(message: string): boolean {
  return ADMISSION.test(message)
}

/** Whether RBAC, admission or a schema refused the write. `Refusals` logs such a failure, so the writer does not. */
export function isRefusal({ why, message }: { readonly why: string; readonly message: string }): boolean {
  return why === 'Forbidden' || why === 'Invalid' || isFromAdmission(message)
}
