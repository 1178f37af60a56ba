/**
 * Remembers which routers refuse the default hold time. Such a refusal ends a graceful restart, and many routers then pause for a minute,
 * so a new speaker must not repeat it. Its predecessor's files are gone with the pod, but the speakers' reports have the refusal as a
 * reason. So the first dial waits for one read of those reports, and at most for READ_WITHIN_MS.
 */
import type { Cluster } from '@clarion/cluster'
import { type BgpPeerView, routerOf, type SessionReport } from '@clarion/core'
import type { Clock } from '@clarion/program'

const READ_WITHIN_MS = 2_000

type Peer = Pick<BgpPeerView, 'name' | 'at' | 'port' | 'vrf' | 'timers'>

export class RefusedHoldTimes {
  readonly #cluster: Pick<Cluster, 'readSessions'>
  readonly #clock: Clock
  readonly #onRead: () => void
  /** The routers, by `routerOf`. */
  readonly #refusing = new Set<string>()
  #phase: 'unread' | 'reading' | 'read' = 'unread'

  constructor(cluster: Pick<Cluster, 'readSessions'>, clock: Clock, onRead: () => void) {
    this.#cluster = cluster
    this.#clock = clock
    this.#onRead = onRead
  }

  get isReading(): boolean {
    return this.#phase === 'reading'
  }

  has(peer: Peer): boolean {
    return peer.timers.hold === undefined && this.#refusing.has(routerOf(peer))
  }

  add(peer: Peer): void {
    this.#refusing.add(routerOf(peer))
  }

  /** Starts the read when this node has its first peer without a hold time. */
  readOnce(peers: readonly Peer[]): void {
    if (this.#phase !== 'unread' || peers.every(({ timers }) => timers.hold !== undefined)) return
    const reading = this.#cluster.readSessions?.()
    if (reading === undefined) return
    this.#phase = 'reading'
    const end = (): void => {
      this.#phase = 'read'
      this.#onRead()
    }
    const cancelDeadline = this.#clock.after(READ_WITHIN_MS, end)
    void reading.then((reports) => {
      cancelDeadline()
      for (const peer of peers) if (isReportedAsRefusing(peer, reports)) this.add(peer)
      end()
    })
  }
}

/**
 * A peer at an interface or at the default gateway is another router in each rack. If some of those accept the default, ours may too, and
 * a longer offer would triple the time for which it sends traffic to a dead node.
 */
function isReportedAsRefusing({ name, at }: Peer, reports: readonly SessionReport[]): boolean {
  const reasons = new Set(reports.flatMap(({ peer, reason }) => (peer === name ? reason : [])))
  const isOneRouter = 'address' in at
  return reasons.has('DefaultHoldTimeRefused') && (isOneRouter || !reasons.has('Established'))
}
