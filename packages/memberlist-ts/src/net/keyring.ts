/**
 * Rotates gossip keys while the cluster runs. A message is accepted with any known key. A peer is sent the key that it used last,
 * because it may have no other, and now and then a copy with the newest. Once no peer uses a former key, that key is forgotten.
 *
 * A key can have aliases: the keys that other programs derive from the same secret. They are accepted and replaced together with it. A
 * member that has both changes to the key itself, in the same way as from a former key.
 *
 *     keyring.add(key, aliases)       the Secret was replaced: `key` is the newest now
 *     keyring.to('10.0.0.2')          how to seal a packet to there: one copy for each element
 *     keyring.heard('10.0.0.2', key)  that address has sealed with this key
 */
import type { Sealing } from '../wire/index.ts'
import type { Clock } from './clock.ts'

/** A peer that uses another key also gets a copy with the newest key this often. If it lacks that key, it logs an error. */
const OFFER_MS = 10_000
/** An unused key expires this long after it was replaced. The delay is for members that have sent nothing since. */
const KEEP_MS = 600_000
/** A replaced key is also kept this long after a peer last used it, because that peer may return from a long partition. */
const KEEP_FOR_ADDRESS_MS = 86_400_000
/** An alias counts as in use this long after a member used it. Peers that we have not heard yet then get a copy with it. */
const ALIAS_IN_USE_MS = 60_000
const FORGET_EVERY_MS = 10_000
/** The limit on stored keys, without their aliases. */
const MAX_KEYS = 8
/** The limit on remembered peers. Only holders of a key can seal a packet, but anybody can replay one from any address. */
const MAX_ADDRESSES = 10_000

interface Key {
  readonly bytes: Uint8Array
  isAlias: boolean
  /** When a newer key replaced this one. It is undefined for the newest key and its aliases. */
  replacedAt: number | undefined
  /** When any peer last sent a message with this key. */
  heardAt: number
}

/** The key that one peer used last, and when that peer is next offered the newest key. */
interface Use {
  readonly key: Key
  readonly heardAt: number
  offerAt: number
}

export class Keyring {
  /** Seals with the newest key, opens with all. */
  readonly sealing: Sealing
  readonly #clock: Clock
  readonly #uses = new Map<string, Use>()
  #keys: readonly Key[] // the newest first
  #forgetAt = 0

  constructor(sealing: Sealing, clock: Clock) {
    this.#clock = clock
    this.#keys = sealing.keys.map((bytes, i) => ({ ...createKey(bytes), replacedAt: i === 0 ? undefined : clock.now() }))
    const keys = () => this.#keys.map(({ bytes }) => bytes)
    this.sealing = {
      ...sealing,
      get keys() {
        return keys()
      },
    }
  }

  /** Makes this key the newest. It does nothing on a node that started without encryption. */
  add(bytes: Uint8Array, aliases: readonly Uint8Array[] = []): void {
    if (this.#keys.length === 0) return
    for (const key of this.#keys) key.replacedAt ??= this.#clock.now()
    const added = [bytes, ...aliases].map(
      (keyBytes) => this.#keys.find((key) => isSame(key.bytes, keyBytes)) ?? createKey(keyBytes),
    )
    for (const key of added) {
      key.replacedAt = undefined
      key.isAlias = key !== added[0]
    }
    // The limit assumes that each older key has as many aliases as the new one.
    this.#keys = [...new Set([...added, ...this.#keys])].slice(0, MAX_KEYS * added.length)
  }

  /** The newest key cannot be removed. */
  remove(bytes: Uint8Array): void {
    this.#keepOnly((key) => key === this.#keys[0] || !isSame(key.bytes, bytes))
  }

  /** Records that a message from this address was sealed with this key. */
  heard(address: string, bytes: Uint8Array): void {
    // Comparing by identity is enough, because `Sealing.opened` reports one of this keyring's own arrays.
    const key = this.#keys.find((installed) => installed.bytes === bytes)
    if (key === undefined) return
    key.heardAt = this.#clock.now()
    const { offerAt = 0 } = this.#uses.get(address) ?? {}
    this.#uses.delete(address) // moves the entry to the end, so that the longest silent peer is evicted first
    this.#uses.set(address, { key, heardAt: key.heardAt, offerAt })
    const [oldest] = this.#uses.keys()
    if (this.#uses.size > MAX_ADDRESSES && oldest !== undefined) this.#uses.delete(oldest)
  }

  /**
   * Returns one sealing for each copy of a packet to this address. A peer that we have not heard yet gets a copy with each key,
   * and with each alias that is in use.
   */
  to(address: string): readonly Sealing[] {
    const now = this.#clock.now()
    this.#forgetUnusedKeys(now)
    const [newest] = this.#keys
    const use = this.#uses.get(address)
    if (newest === undefined || use?.key === newest || this.#keys.length === 1) return [this.sealing]
    if (use === undefined) {
      const likely = this.#keys.filter(({ isAlias, heardAt }) => !isAlias || now - heardAt < ALIAS_IN_USE_MS)
      return likely.map((key) => this.#sealingWith(key))
    }
    if (now < use.offerAt) return [this.#sealingWith(use.key)]
    use.offerAt = now + OFFER_MS
    return [this.#sealingWith(use.key), this.#sealingWith(newest)]
  }

  /** Returns the sealings to try for a TCP request, beginning with the key that the peer used last. */
  toDial(address: string): readonly Sealing[] {
    const last = this.#uses.get(address)?.key
    const keys = last === undefined ? this.#keys : [last, ...this.#keys.filter((key) => key !== last)]
    return keys.length < 2 ? [this.sealing] : keys.map((key) => this.#sealingWith(key))
  }

  /** Addresses that last used a former key, or an alias of one. */
  behind(): readonly string[] {
    return Array.from(this.#uses).flatMap(([address, { key }]) => (key.replacedAt === undefined ? [] : [address]))
  }

  #sealingWith(key: Key): Sealing {
    return { ...this.sealing, keys: [key, ...this.#keys.filter((installed) => installed !== key)].map(({ bytes }) => bytes) }
  }

  #forgetUnusedKeys(now: number): void {
    // Replaced keys are at the end of the list. If the last key is current, there is nothing to forget.
    if (this.#keys.at(-1)?.replacedAt === undefined || now < this.#forgetAt) return
    this.#forgetAt = now + FORGET_EVERY_MS
    const inUse = new Set<Key>()
    for (const { key, heardAt } of this.#uses.values()) if (now - heardAt < KEEP_FOR_ADDRESS_MS) inUse.add(key)
    this.#keepOnly((key) => now - (key.replacedAt ?? now) < KEEP_MS || inUse.has(key))
  }

  #keepOnly(stays: (key: Key) => boolean): void {
    this.#keys = this.#keys.filter(stays)
    for (const [address, { key }] of this.#uses) if (!this.#keys.includes(key)) this.#uses.delete(address)
  }
}

const createKey = (bytes: Uint8Array): Key => ({
  bytes,
  isAlias: false,
  replacedAt: undefined,
  heardAt: Number.NEGATIVE_INFINITY,
})

const isSame = (a: Uint8Array, b: Uint8Array): boolean => a.length === b.length && a.every((byte, i) => byte === b[i])
