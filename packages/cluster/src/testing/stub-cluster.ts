import { type Change, type Cluster, DONE } from '../cluster.ts'

export interface StubCluster extends Cluster {
  /** Reports changes to the listeners at once. */
  tell(...changes: readonly Change[]): void
}

/** A synced cluster with these facts and members. By default each effect is done, and changes nothing. */
export function stubCluster(members: Partial<Cluster> & Pick<Cluster, 'facts'>): StubCluster {
  const listeners = new Set<(changes: readonly Change[]) => void>()
  return {
    synced: Promise.resolve(),
    onChange(listener) {
      listeners.add(listener)
      return () => void listeners.delete(listener)
    },
    tell(...changes) {
      for (const listener of [...listeners]) listener(changes)
    },
    perform: async () => DONE,
    async close() {},
    ...members,
  }
}
