/** Creates the Secret with the speakers' gossip key. An existing Secret, which may be MetalLB's, is left as it is. */
import { type Cluster, type ClusterFacts, isRefusal } from '@clarion/cluster'
import type { Clock, Log } from '@clarion/program'

export interface GossipSecretOptions {
  readonly name: string
  /** The Deployment that becomes the Secret's owner. */
  readonly deployment: string | undefined
  /** Returns 16 random bytes. Each Secret gets new ones, because an operator deletes the Secret to replace a leaked key. */
  readonly bytes: () => Uint8Array
  readonly cluster: Pick<Cluster, 'perform' | 'refusals'> & { readonly facts: Pick<ClusterFacts, 'nodesWithoutGossipSecret'> }
  readonly clock: Clock
  readonly log: Log
}

/**
 * The controller checks so often whether a speaker reports the Secret as missing, because it may not read the Secret itself. An operator
 * may have deleted it, or the garbage collector with a replaced Deployment. A faster repair would race with an operator who deletes the
 * Secret to create their own.
 */
export const MAKE_AGAIN_MS = 60_000

/** Creates the Secret at the start, and again while a speaker misses it. The cluster retries a failed request. Returns a stop function. */
export function makeGossipSecret({ name, deployment, bytes, cluster, clock, log }: GossipSecretOptions): () => void {
  let cancel = () => {}
  let isStopped = false
  const scheduleCheck = () => {
    cancel = clock.after(MAKE_AGAIN_MS, () => (cluster.facts.nodesWithoutGossipSecret?.size ? void make() : scheduleCheck()))
  }
  const make = async () => {
    const secret = Buffer.from(bytes()).toString('base64').replace(/=+$/, '')
    const outcome = await cluster.perform({ do: 'make-gossip-secret', name, secret, deployment })
    if (isStopped) return
    scheduleCheck()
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
