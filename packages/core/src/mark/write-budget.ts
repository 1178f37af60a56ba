/**
 * Bounds the marks that one controller writes for one node. Each mark also makes Kubernetes rewrite EndpointSlices, so a flapping link of a
 * full node, or a webhook that refuses every mark, must not keep the API server busy. Pods beyond the budget wait for Kubernetes.
 */

/** This is enough for four deaths of a node with the kubelet's default limit of 110 pods. */
const MAX_WRITES = 500
const WINDOW_MS = 600_000

export class WriteBudget {
  /** For each node, when its present window began, and how many writes were tried since. */
  readonly #windows = new Map<string, { readonly since: number; writes: number }>()

  /** Uses up one write for the node. Returns false if none is left. */
  spend(node: string, now: number): boolean {
    for (const [other, { since }] of this.#windows) if (now - since >= WINDOW_MS) this.#windows.delete(other)
    const window = this.#windows.get(node) ?? { since: now, writes: 0 }
    this.#windows.set(node, window)
    return ++window.writes <= MAX_WRITES
  }
}
