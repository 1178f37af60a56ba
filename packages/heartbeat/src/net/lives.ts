import type { Heartbeat } from '../wire/heartbeat.ts'

/** The received frames of one life of a speaker on one of its links. */
interface Life {
  /** The highest sequence, and which of the WINDOW before it came: bit 0 is the highest itself. */
  highest: number
  seen: number
  heardAt: number
}

/** The nonce that an unknown boot id must return. */
interface Challenge {
  readonly nonce: string
  askedAt: number
}

export interface Classification {
  /** Missing: the frame counts. */
  readonly drop?: 'heartbeat-replayed' | 'heartbeat-crowded' | 'heartbeat-unproven'
  /** The sender must be asked for this nonce. */
  readonly challenge?: string | undefined
}

const COUNTS: Classification = {}

/** Frames overtake each other by a few at most: those to the group and those to one member take different paths through a switch. */
const WINDOW = 32
const MAX_LIVES = 1_024
const MAX_CHALLENGES = 256
/** A challenge is repeated after this time, because it may be lost. */
const ASK_AGAIN_MS = 40
/** A life that sends only old frames for so long may be a VM that returned to a snapshot, so it is challenged again. */
const REPLAYED_MS = 200
/** One that was silent for so long can be replaced by another. */
const SILENT_MS = 10_000

/**
 * Separates live frames from recorded ones. A boot id counts after it has returned a nonce, and each of its frames once. Only authentic
 * frames come here, so strangers without the key fill no table.
 */
export class Lives {
  readonly #lives = new Map<string, Life>()
  readonly #challenges = new Map<string, Challenge>()
  readonly #nonce: () => string

  constructor(nonce: () => string) {
    this.#nonce = nonce
  }

  classify({ kind, node, linkIndex, boot, sequence, nonce }: Heartbeat, now: number): Classification {
    const key = `${node}/${linkIndex}/${boot}`
    const life = this.#lives.get(key)
    if (life !== undefined && isNew(life, sequence)) {
      life.heardAt = now
      this.#challenges.delete(key) // its recorded echo must not turn the window back
      return COUNTS
    }
    if (life !== undefined && now - life.heardAt < REPLAYED_MS) return { drop: 'heartbeat-replayed' }
    const challenge = this.#challenges.get(key)
    if (kind === 'echo' && challenge !== undefined && nonce === challenge.nonce) {
      if (!this.#hasRoom(now)) return { drop: 'heartbeat-crowded' }
      this.#challenges.delete(key)
      this.#lives.set(key, { highest: sequence, seen: 1, heardAt: now })
      return COUNTS
    }
    return {
      drop: life === undefined ? 'heartbeat-unproven' : 'heartbeat-replayed',
      challenge: this.#challenge(key, challenge, now),
    }
  }

  /** The nonce to request, unless it was requested a moment ago. */
  #challenge(key: string, known: Challenge | undefined, now: number): string | undefined {
    if (known !== undefined && now - known.askedAt < ASK_AGAIN_MS) return undefined
    const challenge = { nonce: known?.nonce ?? this.#nonce(), askedAt: now }
    this.#challenges.delete(key) // to the end: the first is the one with the oldest request
    const [oldest] = this.#challenges.keys()
    if (this.#challenges.size >= MAX_CHALLENGES && oldest !== undefined) this.#challenges.delete(oldest)
    this.#challenges.set(key, challenge)
    return challenge.nonce
  }

  #hasRoom(now: number): boolean {
    if (this.#lives.size < MAX_LIVES) return true
    for (const [key, { heardAt }] of this.#lives) if (now - heardAt > SILENT_MS) this.#lives.delete(key)
    return this.#lives.size < MAX_LIVES
  }
}

/** A sliding window as in IPsec (RFC 4303 §3.4.3). */
function isNew(life: Life, sequence: number): boolean {
  const ahead = sequence - life.highest
  if (ahead > 0) {
    life.seen = ahead < WINDOW ? (life.seen << ahead) | 1 : 1
    life.highest = sequence
    return true
  }
  const bit = 1 << -ahead
  if (-ahead >= WINDOW || (life.seen & bit) !== 0) return false
  life.seen |= bit
  return true
}
