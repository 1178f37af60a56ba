/** Remembers which other nodes have fallen silent without a goodbye, as a whole and on each link. */
import type { Counters, FromWorker } from '../../protocol.ts'

/** Limits the memory, because the names of nodes come from the network. */
const MAX_KEPT = 1_000

export interface SilenceOnLink {
  readonly node: string
  readonly link: string
  /** This node's own link seemed to be cut off at that moment, so the other node may be well. */
  readonly isDoubtful: boolean
}

export class SilentNodes {
  readonly #wallNow: () => number
  readonly #lost = new Map<string, number>()
  readonly #onLinks = new Map<string, SilenceOnLink>()
  #heardOn: Counters['heardOn']
  #members: readonly string[] | undefined

  constructor(wallNow: () => number) {
    this.#wallNow = wallNow
  }

  /** Returns the nodes that are heard on no link, each with the time at which it was declared lost. */
  lost = (): ReadonlyMap<string, number> => this.#lost
  onLinks = (): readonly SilenceOnLink[] => [...this.#onLinks.values()]
  /** Whether the node has failed on the link while our own link worked. */
  hasFailedOn = (node: string, link: string): boolean => this.#onLinks.get(keyOf(node, link))?.isDoubtful === false
  /** Returns the other nodes that are heard on the link. */
  heardOn = (link: string): readonly string[] =>
    this.#heardOn?.get(link)?.filter((node) => !this.#onLinks.has(keyOf(node, link))) ?? []

  take(message: FromWorker): void {
    if (message.type === 'member') {
      this.#members = message.members
      // Gossip also loses a node whose heartbeats still arrive on another network.
      const isHeard = this.#heardOn?.keys().some((link) => this.heardOn(link).includes(message.name))
      this.#setLost(message.name, message.change === 'lost' && !isHeard)
    } else if (message.type === 'verdict') this.#noteVerdict(message)
    else if (message.type === 'counters') this.#noteHeard(message.counters)
  }

  /** The failover rules forget a node after a minute of silence, so its return can come without a verdict. */
  #noteHeard({ heardNodes = [], heardOn }: Counters): void {
    this.#heardOn = heardOn
    for (const node of heardNodes) this.#setLost(node, false)
    for (const [link, nodes] of heardOn ?? []) for (const node of nodes) this.#onLinks.delete(keyOf(node, link))
  }

  #noteVerdict({ node, link, verdict, isFailure, heardNodes }: Extract<FromWorker, { type: 'verdict' }>): void {
    this.#onLinks.delete(keyOf(node, link))
    if (verdict === 'lost') setBounded(this.#onLinks, keyOf(node, link), { node, link, isDoubtful: isFailure === false })
    // Once gossip no longer has the node, its message has settled whether the node left or was lost.
    const hasLeft = this.#members?.includes(node) === false
    if (!hasLeft) this.#setLost(node, verdict === 'lost' && !heardNodes?.includes(node))
  }

  #setLost(node: string, isLost: boolean): void {
    if (!isLost) this.#lost.delete(node)
    else if (!this.#lost.has(node)) setBounded(this.#lost, node, this.#wallNow())
  }
}

const keyOf = (node: string, link: string): string => `${node} ${link}`

function setBounded<T>(map: Map<string, T>, key: string, value: T): void {
  map.set(key, value)
  const [oldest = ''] = map.keys()
  if (map.size > MAX_KEPT) map.delete(oldest)
}
