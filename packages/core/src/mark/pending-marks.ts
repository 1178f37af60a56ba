/**
 * Remembers the pods that are marked, but that EndpointSlices still show as ready. Kubernetes rewrites about 20 slices a second, so after a
 * short cut of a full node they lag for seconds. If a second node is cut off meanwhile, such a pod must not count as a remaining endpoint.
 */
import type { BackendSlice } from './facts.ts'

/** By then the kubelet of a living node has undone the mark, perhaps before any slice has shown it. */
const PENDING_FOR_MS = 30_000

export class PendingMarks {
  /** For the uid of each pod, when its mark stops counting. */
  readonly #until = new Map<string, number>()

  has(uid: string): boolean {
    return this.#until.has(uid)
  }

  add(uid: string, now: number): void {
    this.#until.set(uid, now + PENDING_FOR_MS)
  }

  /** Forgets the marks that all slices of their pod show, and those whose time is up. */
  follow(slices: Iterable<BackendSlice>, now: number): void {
    if (this.#until.size === 0) return
    const shownReady = new Set<string>()
    for (const { backends } of slices) for (const { pod, isReady } of backends) if (isReady && pod) shownReady.add(pod.uid)
    for (const [uid, until] of this.#until) if (until <= now || !shownReady.has(uid)) this.#until.delete(uid)
  }
}
