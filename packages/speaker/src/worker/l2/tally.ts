/**
 * Counts the fast worker's drops by reason, and its frames by address. Each report to the main thread has the counts since the last one.
 */
import type { Ip } from '@clarion/inet'
import type { Counters } from '../../protocol.ts'

/**
 * Limits the distinct reasons for drops. They come from our own code, so this only guards against one that is built from input by mistake.
 */
const MAX_REASONS = 200

export interface Tally {
  drop(reason: string, count: number): void
  answered(address: Ip): void
  /** Counts an ARP or NDP frame that was sent unasked for the address: a gratuitous one, or one for a router. */
  announced(address: Ip): void
  /** Records that the address has left the table, so that the main thread removes its metric series. */
  forget(address: Ip): void
  /** Returns the drops since the start, by reason. `read` does not reset them. */
  drops(): ReadonlyMap<string, number>
  /** Returns the counts since the last call, and resets them. */
  read(gossipHealth: number): Counters
}

export function createTally(): Tally {
  const drops = new Map<string, number>()
  let counted = emptyCounts()
  return {
    drop(reason, count) {
      const known = drops.size < MAX_REASONS || drops.has(reason) ? reason : 'other'
      add(drops, known, count)
      add(counted.drops, known, count)
    },
    answered: (address) => add(counted.answered, address, 1),
    announced: (address) => add(counted.gratuitous, address, 1),
    forget(address) {
      counted.answered.delete(address)
      counted.gratuitous.delete(address)
      counted.gone.add(address)
    },
    drops: () => drops,
    read(gossipHealth) {
      const counts = { ...counted, gossipHealth }
      counted = emptyCounts()
      return counts
    },
  }
}

const emptyCounts = () => ({
  drops: new Map<string, number>(),
  answered: new Map<Ip, number>(),
  gratuitous: new Map<Ip, number>(),
  gone: new Set<Ip>(),
})

function add<K>(counts: Map<K, number>, key: K, count: number): void {
  counts.set(key, (counts.get(key) ?? 0) + count)
}
