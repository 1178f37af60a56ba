/**
 * A switch with ARP suppression answers a probe from its cache, also in the name of a node that is dead or has given the address up. It
 * forwards a probe that is sent to one MAC. So an answer counts only when its MAC has answered such a probe too.
 *
 * A second probe for every answer would exceed the limits of ARP inspection. One confirmation therefore vouches for all answers of its MAC
 * for a few seconds. After a MAC has missed one, each of its answers needs its own.
 */
import type { Ip, Mac } from '@clarion/inet'
import type { Clock } from '@clarion/link/net'

/** A cache answers a probe to all within this time, so that its answer is not taken for the confirmation. */
const CACHE_ANSWERS_WITHIN_MS = 20
/** A frame may be lost, so there are several tries within the wait for answers. Each is followed by one of these pauses. */
const PAUSES_MS = [60, 60, 120]
/** Addresses are probed in turn. These times differ, so that it is not always the same address that vouches for the others. */
const TRUST_MS = [2_100, 3_100, 2_600]
const DOUBT_MS = 10_000
/** Answers come from outside. Beyond this many checks they count unconfirmed, and beyond this many machines the oldest is forgotten. */
const MAX_AT_ONCE = 500

export interface HeardAnswer {
  readonly link: string
  readonly address: Ip
  readonly mac: Mac
}

interface Check {
  readonly answer: HeardAnswer
  /** The answers that count if this check succeeds, by address. */
  readonly held: Map<Ip, () => void>
  probedAllAt: number
  probedAloneAt: number
}

export class Confirmations {
  readonly #clock: Clock
  readonly #probeAlone: (answer: HeardAnswer) => void
  readonly #standings = new Map<string, { readonly is: 'trusted' | 'doubted'; readonly until: number }>()
  readonly #checks = new Map<string, Check>()
  #confirmed = 0

  constructor(clock: Clock, probeAlone: (answer: HeardAnswer) => void) {
    this.#clock = clock
    this.#probeAlone = probeAlone
  }

  /** Calls `count` as soon as the answer is known to come from the machine itself, or never. */
  hear(answer: HeardAnswer, count: () => void): void {
    const standing = this.#standingOf(answer)
    const key = standing === 'doubted' ? `${machineOf(answer)} ${answer.address}` : machineOf(answer)
    const check = standing === 'trusted' ? undefined : (this.#checks.get(key) ?? this.#beginCheck(key, answer))
    if (check === undefined) return void count()
    check.held.set(answer.address, count)
    const isConfirmation = answer.address === check.answer.address && check.probedAloneAt > check.probedAllAt
    if (!isConfirmation) return
    this.#checks.delete(key)
    if (standing === undefined) this.#setTrust(answer, 'trusted', TRUST_MS[this.#confirmed++ % TRUST_MS.length] ?? 0)
    for (const countHeld of check.held.values()) countHeld()
  }

  /** The next answers for the address may come from a cache again. */
  noteProbeToAll(link: string, address: Ip): void {
    for (const check of this.#checks.values())
      if (check.answer.address === address && check.answer.link === link) check.probedAllAt = this.#clock.now()
  }

  #beginCheck(key: string, answer: HeardAnswer): Check | undefined {
    if (this.#checks.size >= MAX_AT_ONCE) return undefined
    const check: Check = { answer, held: new Map(), probedAllAt: LONG_AGO, probedAloneAt: LONG_AGO }
    this.#checks.set(key, check)
    this.#clock.after(CACHE_ANSWERS_WITHIN_MS, () => this.#probe(key, check, PAUSES_MS))
    return check
  }

  #probe(key: string, check: Check, [pauseMs, ...later]: readonly number[]): void {
    if (this.#checks.get(key) !== check) return
    if (pauseMs === undefined) {
      this.#checks.delete(key)
      this.#setTrust(check.answer, 'doubted', DOUBT_MS)
      return
    }
    if (this.#clock.now() - check.probedAllAt >= CACHE_ANSWERS_WITHIN_MS) {
      check.probedAloneAt = this.#clock.now()
      this.#probeAlone(check.answer)
    }
    this.#clock.after(pauseMs, () => this.#probe(key, check, later))
  }

  #standingOf(answer: HeardAnswer): 'trusted' | 'doubted' | undefined {
    const standing = this.#standings.get(machineOf(answer))
    return standing !== undefined && this.#clock.now() < standing.until ? standing.is : undefined
  }

  #setTrust(answer: HeardAnswer, is: 'trusted' | 'doubted', forMs: number): void {
    this.#standings.delete(machineOf(answer))
    this.#standings.set(machineOf(answer), { is, until: this.#clock.now() + forMs })
    if (this.#standings.size > MAX_AT_ONCE) for (const oldest of this.#standings.keys().take(1)) this.#standings.delete(oldest)
  }
}

const machineOf = ({ link, mac }: HeardAnswer): string => `${link} ${mac}`

const LONG_AGO = Number.NEGATIVE_INFINITY
