/** Sends the worker what it must know about the other speakers: the gossip keys, the speaker pods, and the addresses of the gossip peers. */
import { type Change, staleKinds } from '@clarion/cluster'
import { type AnnouncerOptions, hasChangeOf } from '../announcer.ts'
import { GossipKeys } from '../gossip-key.ts'
import { peersOf } from './peers.ts'

export interface SpeakerFeedOptions extends Pick<AnnouncerOptions, 'node' | 'cluster' | 'send'> {
  /** The addresses to which this speaker's gossip is bound, or undefined if gossip is off. */
  readonly ownAddresses: readonly string[] | undefined
  /** The addresses of other speakers that `--join` lists. */
  readonly join: readonly string[]
}

export class SpeakerFeed {
  readonly keys: GossipKeys
  readonly #options: SpeakerFeedOptions
  readonly #onPeers: () => void
  #peers: readonly string[] = []
  #hasOwnPod = false

  /** `onPeers` is called whenever `peers` has been computed anew. */
  constructor(options: SpeakerFeedOptions, onPeers: () => void) {
    this.#options = options
    this.#onPeers = onPeers
    this.keys = new GossipKeys(options.send)
  }

  /** The addresses of the gossip peers, as they were last sent. */
  get peers(): readonly string[] {
    return this.#peers
  }

  /** Whether the pods that were last sent include one on this node. Terminating pods are not sent. */
  get hasOwnPod(): boolean {
    return this.#hasOwnPod
  }

  sendAll(): void {
    this.sendChanged(undefined)
  }

  /** Sends what the changes affect. If they are undefined, anything may have changed. */
  sendChanged(changes: readonly Change[] | undefined): void {
    const { gossipSecret } = this.#options.cluster.facts
    const havePodsChanged = hasChangeOf(changes, 'speakers')
    const hasWatchHealthChanged = hasChangeOf(changes, 'health')
    if (hasChangeOf(changes, 'gossip-secret') && gossipSecret !== undefined) this.keys.setSecret(gossipSecret)
    if (havePodsChanged || hasWatchHealthChanged) this.keys.setMetalLB(this.#mayHaveMetalLB())
    if (!havePodsChanged) return
    this.#sendPods()
    this.#sendPeers()
  }

  #sendPods(): void {
    const { node, cluster, send } = this.#options
    const pods = [...cluster.facts.speakers.values()].filter(({ state }) => state !== 'terminating')
    this.#hasOwnPod = pods.some((pod) => pod.node === node)
    send({ type: 'pods', nodes: new Map(pods.map((pod) => [pod.node, pod.state === 'ready'])) })
  }

  #sendPeers(): void {
    const { node, ownAddresses, join, cluster, send } = this.#options
    if (ownAddresses === undefined) return
    const { addresses, nodes, own } = peersOf(cluster.facts.speakers.values(), join, { node, ownAddresses })
    this.#peers = addresses
    this.#onPeers()
    send({ type: 'peers', addresses, nodes, own })
  }

  /**
   * Whether a MetalLB speaker may be running. A forbidden watch of pods counts too: during a rollback to MetalLB 0.13, whose RBAC role
   * does not allow that watch, the refusal may be the only sign.
   */
  #mayHaveMetalLB(): boolean {
    const { cluster } = this.#options
    return (
      cluster.facts.speakers.values().some(({ isMetalLB }) => isMetalLB) ||
      staleKinds(cluster).some(({ kind, why }) => kind === 'Pod' && why === 'Forbidden')
    )
  }
}
