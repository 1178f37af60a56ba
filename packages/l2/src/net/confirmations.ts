/**
 * Confirms that an answer to our probe comes from the machine itself. A switch with ARP suppression answers broadcast probes from its
 * cache, even for a node that is dead or has given the address up. But it forwards a unicast probe. So an answer counts only once its MAC
 * has answered a unicast probe too.
 *
 * A second probe for every answer would exceed the limits of ARP inspection. So after one confirmation, all answers of that MAC are trusted
 * for a few seconds. After a MAC has failed a confirmation it is doubted, and each of its answers needs its own.
 *
 * questions.ts passes the answers in. A "check" is one attempt at a confirmation, with up to three unicast probes.
 */
import type { Ip, Mac } from '@clarion/inet'
import type { Clock } from '@clarion/link/net'

/** A cache answers a broadcast within this time. The unicast probe waits that long, so that the cache's answer cannot confirm it. */
const CACHE_ANSWERS_WITHIN_MS = 20
/** The pause after each unicast probe. There are several tries, because a frame may be lost. */
const PAUSES_MS = [60, 60, 120]
/**
 * How long a confirmed MAC is trusted. The times vary, because addresses are probed in turn, and a fixed time could always pick the same
 * address for the confirmation.
 */
const TRUST_MS = [2_100, 3_100, 2_600]
const DOUBT_MS = 10_000
/**
 * Bounds the memory, because any machine can send answers. While this many checks are running, an answer that would need a new one is
 * accepted without confirmation. The same number limits the remembered MACs, of which the oldest is forgotten.
 */
const MAX_AT_ONCE = 500

export interface HeardAnswer {
  readonly link: string
  readonly address: Ip
  readonly mac: Mac
}

interface Check {
  /** The answer that began the check. The unicast probes ask its MAC for its address. */
  readonly answer: HeardAnswer
  /** The callbacks of the answers that count if this check succeeds, by address. */
  readonly waiting: Map<Ip, () => void>
  /** When that address was last probed by broadcast. An answer confirms the check only if a unicast probe was sent later. */
  broadcastAt: number
  unicastAt: number
}

export class Confirmations {
  readonly #clock: Clock
  readonly #probeByUnicast: (answer: HeardAnswer) => void
  /** Whether each machine (link and MAC) is trusted or doubted. The oldest entry is first. */
  readonly #standings = new Map<string, { readonly is: 'trusted' | 'doubted'; readonly until: number }>()
  /** The running checks: one for each machine or, if the machine is doubted, one for each of its addresses. */
  readonly #checks = new Map<string, Check>()
  /** Counts the confirmations, to pick the times of TRUST_MS in turn. */
  #confirmed = 0

  constructor(clock: Clock, probeByUnicast: (answer: HeardAnswer) => void) {
    this.#clock = clock
    this.#probeByUnicast = probeByUnicast
  }

  /**
   * Calls `count` as soon as the answer is known to come from the machine itself. If that is never shown, it is never called. Answers to
   * the unicast probes arrive here too, and complete their check.
   */
  hear(answer: HeardAnswer, count: () => void): void {
    const standing = this.#standingOf(answer)
    const key = standing === 'doubted' ? `${machineOf(answer)} ${answer.address}` : machineOf(answer)
    const check = standing === 'trusted' ? undefined : (this.#checks.get(key) ?? this.#beginCheck(key, answer))
    if (check === undefined) return void count()
    check.waiting.set(answer.address, count)
    const isConfirmation = answer.address === check.answer.address && check.unicastAt > check.broadcastAt
    if (!isConfirmation) return
    this.#checks.delete(key)
    if (standing === undefined) this.#setTrust(answer, 'trusted', TRUST_MS[this.#confirmed++ % TRUST_MS.length] ?? 0)
    for (const countAnswer of check.waiting.values()) countAnswer()
  }

  /** Records a broadcast probe for the address, because the next answers may then come from a cache again. */
  noteProbeToAll(link: string, address: Ip): void {
    for (const check of this.#checks.values())
      if (check.answer.address === address && check.answer.link === link) check.broadcastAt = this.#clock.now()
  }

  #beginCheck(key: string, answer: HeardAnswer): Check | undefined {
    if (this.#checks.size >= MAX_AT_ONCE) return undefined
    const check: Check = { answer, waiting: new Map(), broadcastAt: LONG_AGO, unicastAt: LONG_AGO }
    this.#checks.set(key, check)
    this.#clock.after(CACHE_ANSWERS_WITHIN_MS, () => this.#probe(key, check, PAUSES_MS))
    return check
  }

  /** Sends the next unicast probe of a check that is still running. When no pause is left, the check has failed. */
  #probe(key: string, check: Check, [pauseMs, ...later]: readonly number[]): void {
    if (this.#checks.get(key) !== check) return
    if (pauseMs === undefined) {
      this.#checks.delete(key)
      this.#setTrust(check.answer, 'doubted', DOUBT_MS)
      return
    }
    if (this.#clock.now() - check.broadcastAt >= CACHE_ANSWERS_WITHIN_MS) {
      check.unicastAt = this.#clock.now()
      this.#probeByUnicast(check.answer)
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
