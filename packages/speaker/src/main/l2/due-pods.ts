import type { SpeakerPodView } from '@clarion/core'

/** A pod may take this long to start, for example to pull its image. */
const STARTS_MS = 5 * 60_000

/**
 * Returns a filter for the speaker pods that should be gossip members: ready pods, and pods that have been starting for too long. A rolling
 * update always has a pod that is terminating or has just started, and such a pod must not count as a missing member. A pod's age counts
 * from the first call of the filter that saw it, so each call must pass all speaker pods.
 */
export function createDuePods(now: () => number): (pods: Iterable<SpeakerPodView>) => readonly SpeakerPodView[] {
  let since: ReadonlyMap<string, number> = new Map()
  return (pods) => {
    const all = [...pods]
    since = new Map(all.map(({ name }) => [name, since.get(name) ?? now()]))
    const startedLongAgo = (name: string) => now() - (since.get(name) ?? now()) >= STARTS_MS
    return all.filter(({ name, state }) => state === 'ready' || (state === 'starting' && startedLongAgo(name)))
  }
}
