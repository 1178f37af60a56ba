import type { NodeName } from '../wire/message.ts'

/** An encoded message for all members. */
export interface Broadcast {
  readonly about: NodeName
  readonly bytes: Uint8Array
  readonly id: number // later ones are greater
  readonly ticket: number | undefined // a caller waits until it has been sent often enough
  sent: number // the number of transmissions so far
}

/** The messages for one packet, and the tickets of those that are now sent for the last time. */
export interface Filling {
  readonly parts: Uint8Array[]
  readonly finished: number[]
}

/** A tier is the broadcasts with equal `sent`. No message is this long, so a search for this length finds a tier's start. */
const FIRST_OF_TIER = 65_536

/**
 * The messages to send, in order of service: fewest transmissions, then longest, then newest. At most one message about each node, so the
 * table's limit applies here too. Kept sorted: filling a packet takes a few binary searches, also with thousands waiting.
 */
export class BroadcastQueue {
  readonly #sorted: Broadcast[] = []
  readonly #byNode = new Map<NodeName, Broadcast>()
  #nextId = 1

  get size(): number {
    return this.#sorted.length
  }

  /**
   * Queues a message in place of any other about the same node. Returns the replaced message's ticket, for the caller to finish.
   */
  add(about: NodeName, bytes: Uint8Array, ticket?: number): number | undefined {
    const replaced = this.#byNode.get(about)
    if (replaced !== undefined) this.#remove(replaced)
    const broadcast = { about, bytes, id: this.#nextId++, ticket, sent: 0 }
    this.#byNode.set(about, broadcast)
    this.#insert(broadcast)
    return replaced?.ticket
  }

  /**
   * Takes up to `maxParts` messages that fit into `room` bytes, where each costs its length plus `overhead`. A message leaves the
   * queue once it has been taken `limit` times.
   */
  fill(room: number, overhead: number, maxParts: number, limit: number): Filling {
    const taken: Broadcast[] = []
    let free = room
    let at = 0
    while (at < this.#sorted.length && taken.length < maxParts && free > overhead) {
      const tier = this.#sorted[at]?.sent ?? 0
      const fits = this.#indexFor(tier, free - overhead, Number.POSITIVE_INFINITY)
      const next = this.#sorted[fits]
      if (next === undefined) break
      if (next.sent !== tier) {
        at = fits // nothing more of this tier fits
        continue
      }
      this.#sorted.splice(fits, 1)
      taken.push(next)
      free -= next.bytes.length + overhead
      at = this.#indexFor(tier, FIRST_OF_TIER, Number.POSITIVE_INFINITY)
    }
    return { parts: taken.map((broadcast) => broadcast.bytes), finished: this.#putBack(taken, limit) }
  }

  /**
   * Counts a transmission of each message, and requeues those below the limit. Returns the tickets of the others. It runs after
   * the packet is full, so that no message is taken twice.
   */
  #putBack(taken: readonly Broadcast[], limit: number): number[] {
    const finished: number[] = []
    for (const broadcast of taken) {
      broadcast.sent++
      if (broadcast.sent < limit) {
        this.#insert(broadcast)
        continue
      }
      this.#byNode.delete(broadcast.about)
      if (broadcast.ticket !== undefined) finished.push(broadcast.ticket)
    }
    return finished
  }

  #insert(broadcast: Broadcast): void {
    this.#sorted.splice(this.#indexFor(broadcast.sent, broadcast.bytes.length, broadcast.id), 0, broadcast)
  }

  #remove(broadcast: Broadcast): void {
    this.#sorted.splice(this.#indexFor(broadcast.sent, broadcast.bytes.length, broadcast.id), 1)
    this.#byNode.delete(broadcast.about)
  }

  /** Returns the index at which a broadcast with these sort keys is, or would be inserted. */
  #indexFor(sent: number, length: number, id: number): number {
    let low = 0
    let high = this.#sorted.length
    while (low < high) {
      const middle = (low + high) >> 1
      const entry = this.#sorted[middle]
      if (entry !== undefined && isBefore(entry, sent, length, id)) low = middle + 1
      else high = middle
    }
    return low
  }
}

function isBefore(entry: Broadcast, sent: number, length: number, id: number): boolean {
  if (entry.sent !== sent) return entry.sent < sent
  if (entry.bytes.length !== length) return entry.bytes.length > length
  return entry.id > id
}
