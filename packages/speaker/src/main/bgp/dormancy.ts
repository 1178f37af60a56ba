/**
 * An upgrade must not begin to peer unasked: BGPPeers that an earlier Clarion ignored stay dormant until they are annotated. The
 * controller lists them under `dormant-peers` in the ConfigMap `clarion-kept-configuration`.
 */
import type { Cluster, DormantPeers } from '@clarion/cluster'
import type { Clock } from '@clarion/program'

const READ_AGAIN_MS = 3_000

export interface Dormancy {
  /** Why a peer without the annotation must not be dialled; undefined if it may. The first call begins to read the list. */
  of(peer: string): 'PeerDormant' | 'DormantPeersUnknown' | undefined
  stop(): void
}

/** The controller writes the list once, so the speaker reads it only until it exists. */
export function createDormancy(cluster: Pick<Cluster, 'dormantPeers'>, clock: Clock, changed: () => void): Dormancy {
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
