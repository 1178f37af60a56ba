/**
 * Tells which BGPPeers are dormant, which means that speakers must not dial them. An upgrade must not begin to peer unasked, so BGPPeers
 * that an earlier Clarion ignored stay dormant until they are annotated. The controller lists them under `dormant-peers` in the ConfigMap
 * `clarion-kept-configuration`.
 */
import type { Cluster, DormantPeers } from '@clarion/cluster'
import type { Clock } from '@clarion/program'

const READ_AGAIN_MS = 3_000

export interface Dormancy {
  /**
   * For a peer without the take-over annotation, returns why it must not be dialled, or undefined. The first call starts reading the list.
   */
  of(peer: string): 'PeerDormant' | 'DormantPeersUnknown' | undefined
  stop(): void
}

/**
 * Polls the list of dormant peers until it exists, and calls `changed` when the answer changes. The controller writes the list only once.
 */
export function createDormancy(cluster: Pick<Cluster, 'dormantPeers'>, clock: Clock, changed: () => void): Dormancy {
  // `unread`: no read has succeeded yet. `unlisted`: the controller has yet to write the list, so all peers count as dormant.
  let dormant: DormantPeers = cluster.dormantPeers === undefined ? [] : 'unread'
  let phase: 'idle' | 'reading' | 'stopped' = 'idle'
  let cancel = () => {}

  const readList = async () => {
    const answer = await cluster.dormantPeers?.()
    if (answer === undefined || phase === 'stopped') return
    if (typeof answer === 'string') cancel = clock.after(READ_AGAIN_MS, readList)
    if (answer === dormant || answer === 'unread') return
    dormant = answer
    changed()
  }

  return {
    of(peer) {
      if (phase === 'idle') {
        phase = 'reading'
        void readList()
      }
      if (dormant === 'unread') return 'DormantPeersUnknown'
      return dormant === 'unlisted' || dormant.includes(peer) ? 'PeerDormant' : undefined
    },
    stop() {
      phase = 'stopped'
      cancel()
    },
  }
}
