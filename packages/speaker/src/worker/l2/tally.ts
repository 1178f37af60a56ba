/** The counts of the fast worker, with limits: drops by reason, frames by address. A report has the counts since the last one. */
import type { Ip } from '@clarion/inet'
import type { Counters } from '../../protocol.ts'

/** Reasons come from our own code, so this limit is never reached; it protects against a reason that is made of input by mistake. */
const MAX_WORDS = 200

export interface Tally {
  drop(word: string, count: number): void
  answered(address: Ip): void
  /** A gratuitous frame was sent. */
  announced(address: Ip): void
  /** The address does not belong to the cluster any more: its series end. */
  forget(address: Ip): void
  /** The total. */
  drops(): ReadonlyMap<string, number>
  /** The counts since the last reading. */
  read(gossipHealth: number): Counters
}

export function createTally(): Tally {
  const drops = new Map<string, number>()
  let counted = NOTHING()
  return {
    drop(word, count) {
      const known = drops.size < MAX_WORDS || drops.has(word) ? word : 'other'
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
      counted = NOTHING()
      return counts
    },
  }
}

const NOTHING = () => ({
  drops: new Map<string, number>(),
  answered: new Map<Ip, number>(),
  gratuitous: new Map<Ip, number>(),
  gone: new Set<Ip>(),
})

function add<K>(counts: Map<K, number>, key: K, count: number): void {
  counts.set(key, (counts.get(key) ?? 0) + count)
}
