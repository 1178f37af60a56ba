import type { Heartbeat } from '../wire/heartbeat.ts'

/** The replay window of one life of a speaker (one run of its process, identified by a boot id) on one of its links. */
interface Life {
  /** The highest sequence number received. */
  highest: number
  /** A bit mask of the last WINDOW sequence numbers that were received. Bit 0 stands for `highest`. */
  seen: number
  /** When the last frame of this life was accepted. */
  heardAt: number
}

/** The nonce that a sender with an unknown boot id must echo, to prove that its frames are no recording. */
interface Challenge {
  readonly nonce: string
  askedAt: number
}

export interface Classification {
  /** Why the frame must be dropped. It is undefined if the frame is accepted. */
  readonly drop?: 'heartbeat-replayed' | 'heartbeat-crowded' | 'heartbeat-unproven'
  /** The caller must ask the sender to echo this nonce. */
  readonly challenge?: string | undefined
}

const ACCEPTED: Classification = {}

/** The size of the replay window. Multicast and unicast frames take different paths through a switch, so a few may be reordered. */
const WINDOW = 32
const MAX_LIVES = 1_024
const MAX_CHALLENGES = 256
/** A challenge is repeated after this time, because it may be lost. */
const ASK_AGAIN_MS = 40
/** A sender that sends only old sequence numbers for this long is challenged again: it may be a VM that was reset to a snapshot. */
const REPLAYED_MS = 200
/** When the table of lives is full, those that have been silent for this long are evicted. */
const SILENT_MS = 10_000

/**
 * Protects against replayed heartbeats. A boot id is accepted only after its sender has echoed a nonce, and then each sequence number is
 * accepted once. The caller passes only authenticated frames, so a sender without the key cannot fill these tables.
 */
export class Lives {
  readonly #lives = new Map<string, Life>()
  readonly #challenges = new Map<string, Challenge>()
  readonly #nonce: () => string

  constructor(nonce: () => string) {
    this.#nonce = nonce
  }

  /** Decides whether to accept the frame. It also records an accepted frame, so a second call takes the same frame for a replay. */
  classify({ kind, node, linkIndex, boot, sequence, nonce }: Heartbeat, now: number): Classification {
    const key = `${node}/${linkIndex}/${boot}`
    const life = this.#lives.get(key)
    if (life !== undefined && acceptSequence(life, sequence)) {
      life.heardAt = now
      this.#challenges.delete(key) // Otherwise a replayed echo could move the window back.
      return ACCEPTED
    }
    if (life !== undefined && now - life.heardAt < REPLAYED_MS) return { drop: 'heartbeat-replayed' }
    const challenge = this.#challenges.get(key)
    if (kind === 'echo' && challenge !== undefined && nonce === challenge.nonce) {
      if (!this.#hasRoom(now)) return { drop: 'heartbeat-crowded' }
      this.#challenges.delete(key)
      this.#lives.set(key, { highest: sequence, seen: 1, heardAt: now })
      return ACCEPTED
    }
    return {
      drop: life === undefined ? 'heartbeat-unproven' : 'heartbeat-replayed',
      challenge: this.#challenge(key, challenge, now),
    }
  }

  /** Records a challenge and returns its nonce. Returns undefined if the sender was challenged a moment ago. */
  #challenge(key: string, known: Challenge | undefined, now: number): string | undefined {
    if (known !== undefined && now - known.askedAt < ASK_AGAIN_MS) return undefined
    const challenge = { nonce: known?.nonce ?? this.#nonce(), askedAt: now }
    this.#challenges.delete(key) // Inserting it again keeps the map ordered by `askedAt`.
    const [oldest] = this.#challenges.keys()
    if (this.#challenges.size >= MAX_CHALLENGES && oldest !== undefined) this.#challenges.delete(oldest)
    this.#challenges.set(key, challenge)
    return challenge.nonce
  }

  /** Whether another life fits into the table. A full table first evicts its silent lives. */
  #hasRoom(now: number): boolean {
    if (this.#lives.size < MAX_LIVES) return true
    for (const [key, { heardAt }] of this.#lives) if (now - heardAt > SILENT_MS) this.#lives.delete(key)
    return this.#lives.size < MAX_LIVES
  }
}

/** Marks the sequence number as received, and returns whether it was new. This is IPsec's sliding window (RFC 4303 §3.4.3). */
function acceptSequence(life: Life, sequence: number): boolean {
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
