/** The Secret from which speakers take their gossip key: created unless it exists. An existing one may be MetalLB's. */
import { type Cluster, type ClusterFacts, isRefusal } from '@clarion/cluster'
import type { Clock, Log } from '@clarion/program'

export interface GossipSecretOptions {
  readonly name: string
  /** The Deployment that will own it. */
  readonly deployment: string | undefined
  /** 16 random bytes. They are new each time, because an operator deletes the Secret to replace a leaked key. */
  readonly bytes: () => Uint8Array
  readonly cluster: Pick<Cluster, 'perform' | 'refusals'> & { readonly facts: Pick<ClusterFacts, 'nodesWithoutGossipSecret'> }
  readonly clock: Clock
  readonly log: Log
}

/**
 * An operator deletes the Secret to replace the key, and the garbage collector deletes it with a replaced Deployment. The controller may not
 * read it, so it looks at the speakers' reports this often. A faster repair would race with whoever deletes the Secret to put in their own.
 */
export const MAKE_AGAIN_MS = 60_000

/** Requests it at the start, and again while a speaker misses it. The cluster repeats a failed request. Returns a function that stops it. */
export function makeGossipSecret({ name, deployment, bytes, cluster, clock, log }: GossipSecretOptions): () => void {
  let cancel = () => {}
  let isStopped = false
  const awaitReport = () => {
    cancel = clock.after(MAKE_AGAIN_MS, () => (cluster.facts.nodesWithoutGossipSecret?.size ? void make() : awaitReport()))
  }
  const make = async () => {
    const secret = Buffer.from(bytes()).toString('base64').replace(/=+$/, '')
    const outcome = await cluster.perform({ do: 'make-gossip-secret', name, secret, deployment })
    if (isStopped) return
    awaitReport()
    if (outcome.done) log.info('gossip secret created', { op: 'memberDiscovery', secret: name })
    else if (outcome.why !== 'AlreadyExists' && !(cluster.refusals && isRefusal(outcome)))
      log.warn('write failed', { effect: 'make-gossip-secret', reason: outcome.why, error: outcome.message })
  }
  void make()
  return () => {
    isStopped = true
    cancel()
  }
}
