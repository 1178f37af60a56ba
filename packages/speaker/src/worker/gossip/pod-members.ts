/**
 * Tells from the speaker pods which nodes are alive, for clusters without gossip. MetalLB then counts every candidate as alive. Clarion
 * leaves out a node whose speaker pod is terminating or gone. Where heartbeats do not decide, the others then take over its addresses, and
 * give them back when the new speaker announces one of them, or when its pod is ready.
 */
export interface PodMembers {
  /** Takes the nodes that have a speaker pod which is not terminating, each with whether that pod is ready. */
  update(pods: ReadonlyMap<string, boolean>): void
  /** Until the first usable list of pods has arrived, all nodes count as alive. This node always does. */
  isAlive(node: string): boolean
  /** Whether this speaker's own pod is terminating. The others see that too, and may take over before this speaker gets SIGTERM. */
  isReplaced(): boolean
  /**
   * Called when another machine announces or answers for an address of ours, with the candidates that rank above this node. If none of them
   * is alive and exactly one is starting, the claim must be from that node: it counts as alive from now on, and the result is true.
   */
  markClaimantAlive(better: readonly string[]): boolean
}

export function createPodMembers(self: string): PodMembers {
  // The last list that `update` has accepted.
  let known: ReadonlyMap<string, boolean> | undefined
  /**
   * The nodes whose pod appeared after the first list, and has been neither ready nor heard yet.
   * A pod that turns unready later is not added, because its node may be alive or
   * dead.
   */
  const starting = new Set<string>()
  const isAlive = (node: string) => known === undefined || (known.has(node) && !starting.has(node))
  return {
    update(pods) {
      // A first list without our own pod comes from a selector that matches other pods, and is ignored.
      if (known === undefined && !pods.has(self)) return
      for (const [node, isReady] of pods) {
        if (isReady) starting.delete(node)
        else if (known?.has(node) === false && node !== self) starting.add(node)
      }
      for (const node of starting) if (!pods.has(node)) starting.delete(node)
      known = pods
    },
    isAlive: (node) => node === self || isAlive(node),
    isReplaced: () => known?.has(self) === false,
    markClaimantAlive(better) {
      const [node, ...others] = better.filter((name) => known?.has(name) && starting.has(name))
      if (node === undefined || others.length > 0 || better.some(isAlive)) return false
      return starting.delete(node)
    },
  }
}
