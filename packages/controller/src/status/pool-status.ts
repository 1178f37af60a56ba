/** Writes the counters of assigned and available addresses into the status of each IPAddressPool, when they have changed. */
import { type AddressIndex, type Effect, type Pool, type PoolCounters, poolCounters } from '@clarion/core'
import type { Clock } from '@clarion/program'

/** The counters are written so long after a change, to cover a burst of assignments with one write. */
const BATCH_MS = 500

export interface PoolStatus {
  changed(index: AddressIndex): void
  /** Forgets what was written. A new leader must call it, because another controller may have written since. */
  forget(): void
  stop(): void
}

export function createPoolStatus(clock: Clock, leads: () => boolean, perform: (effect: Effect) => void): PoolStatus {
  let written = new WeakMap<Pool, PoolCounters>() // A recreated pool is a new key, so its empty status is written again.
  let cancel: (() => void) | undefined

  const write = (index: AddressIndex) => {
    cancel = undefined
    if (!leads()) return // Only the leader writes, and the lead may have been lost during the wait.
    for (const [pool, available] of index.findAvailable()) {
      const counters = poolCounters(pool, available)
      const before = written.get(pool)
      if (before !== undefined && areEqual(before, counters)) continue
      written.set(pool, counters)
      perform({ do: 'write-pool-status', ...counters })
    }
  }

  return {
    changed(index) {
      cancel ??= clock.after(BATCH_MS, () => write(index))
    },
    forget() {
      written = new WeakMap()
    },
    stop: () => cancel?.(),
  }
}

const areEqual = (a: PoolCounters, b: PoolCounters): boolean =>
  a.assignedIPv4 === b.assignedIPv4 &&
  a.assignedIPv6 === b.assignedIPv6 &&
  a.availableIPv4 === b.availableIPv4 &&
  a.availableIPv6 === b.availableIPv6
