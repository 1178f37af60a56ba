/** Hides a new condition NetworkUnavailable of this node for NETWORK_RESTART_MS, so that a restart of the pod network withdraws no route. */
import { applyWait, NETWORK_RESTART_MS, type NodeView, type SpeakerWait } from '@clarion/core'
import type { Clock, Log } from '@clarion/program'

export class NetworkRestart {
  readonly #clock: Clock
  readonly #log: Log
  readonly #onOver: () => void
  /** The Node as it was last passed to `show`, and below it the version that `show` returned. */
  #node: NodeView | undefined
  #shown: NodeView | undefined
  /** Cancels the timer. It is set exactly while the condition is hidden. */
  #cancel: (() => void) | undefined

  constructor(clock: Clock, log: Log, onOver: () => void) {
    this.#clock = clock
    this.#log = log
    this.#onOver = onOver
  }

  get wait(): SpeakerWait | undefined {
    return this.#cancel === undefined ? undefined : 'WaitsForPodNetwork'
  }

  /**
   * Returns the Node as routing shall see it, and the same object for as long as nothing changes. The condition is hidden only if it
   * appears while the speaker runs: a speaker that starts with it has no routes to keep. This call also starts and ends the wait, so it
   * must see each new version of the Node.
   */
  show(node: NodeView): NodeView {
    if (node === this.#node) return this.#shown ?? node
    if (!node.networkUnavailable) this.stop()
    else if (this.#node?.networkUnavailable === false) this.#begin()
    this.#node = node
    this.#shown = applyWait(node, this.wait)
    return this.#shown
  }

  stop(): void {
    this.#cancel?.()
    this.#cancel = undefined
    this.#shown = undefined
  }

  #begin(): void {
    this.#log.info('routes kept while the pod network restarts', {
      protocol: 'bgp',
      reason: 'NodeNetworkUnavailable',
      forMs: NETWORK_RESTART_MS,
    })
    this.#cancel = this.#clock.after(NETWORK_RESTART_MS, () => {
      this.stop()
      this.#onOver()
    })
  }
}
