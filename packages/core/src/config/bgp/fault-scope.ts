/**
 * Limits an error in the BGP objects to the nodes that use the faulty object.
 *
 *     BGPPeer "tor-b" selects n3, and names a missing BFDProfile
 *     n3 keeps its last valid BGP configuration, and reports the fault
 *     n1 and n2 use the present objects without "tor-b", and report nothing
 *
 * A node is "affected" if a fault concerns it, and an object is "suspect" if it has a fault or uses an object that has one. `placement`
 * resolves node selectors, and `nodesOf([])` gives all nodes. A speaker passes only its own node, so it is affected wholly or not at all.
 */
import { byText, type ConfigFault } from '../fault.ts'
import type { BgpObjects } from '../objects.ts'
import { type BgpAdvertisementView, type BgpConfig, type BgpPeerView, NO_BGP } from './bgp-config.ts'
import type { Placement } from './local-pref.ts'

/** The objects that select nodes. A BFDProfile or a Community applies to a node only through such a "user". */
type User = BgpPeerView | BgpAdvertisementView

export class FaultScope {
  readonly #objects: BgpObjects
  readonly #bgp: BgpConfig
  readonly #placement: Placement
  readonly #faults: readonly ConfigFault[]
  readonly #peers: ReadonlyMap<string, readonly BgpPeerView[]>
  /** The users with an invalid node selector. It may have been meant for any node, so they count as applying to all. */
  readonly #withInvalidSelector: ReadonlySet<User>

  constructor(objects: BgpObjects, bgp: BgpConfig, faults: readonly ConfigFault[], placement: Placement) {
    this.#objects = objects
    this.#bgp = bgp
    this.#placement = placement
    this.#faults = faults
    this.#peers = Map.groupBy(bgp.peers, ({ name }) => name)
    const ofSelectors = faults.filter(({ fault, field }) => fault !== 'SelectorTwice' && field.startsWith('spec.nodeSelectors'))
    this.#withInvalidSelector = new Set(ofSelectors.flatMap((fault) => this.#findUsers(fault)))
  }

  /**
   * Sets the `nodes` of a fault, unless it affects all nodes. A conflict of two objects already has the nodes that both select, and keeps
   * them.
   */
  locate({ nodes: commonNodes, ...fault }: ConfigFault): ConfigFault {
    const nodes = new Set(commonNodes ?? this.#findUsers(fault).flatMap((user) => this.#nodesOf(user)))
    return nodes.size === this.#placement.nodesOf([]).size ? fault : { ...fault, nodes: [...nodes].sort(byText) }
  }

  /**
   * Returns the BGP configuration to use. A suspect object that applies only to affected nodes is replaced by its version in `before`, or
   * dropped. If there are faults and all nodes are affected, or no node is known, the result is `before`, the last valid configuration.
   */
  configInForce(before: BgpConfig = NO_BGP): BgpConfig {
    if (this.#faults.length === 0) return this.#bgp
    const all = this.#placement.nodesOf([])
    const affected = new Set(this.#faults.flatMap((fault) => this.locate(fault).nodes ?? [...all]))
    if (affected.size === all.size) return before
    const suspects = new Set(this.#faults.flatMap((fault) => this.#findUsers(fault)))
    const isAffected = (node: string) => affected.has(node)
    const inForce = <T extends User>(present: readonly T[], last: readonly T[]) =>
      present.flatMap((user) => {
        const isUsable = !suspects.has(user) || !this.#nodesOf(user).every(isAffected)
        // The old version is used only if it applies to an affected node, because the other nodes do not go back to it.
        return isUsable ? user : last.filter((old) => old.name === user.name && this.#nodesOf(old).some(isAffected))
      })
    const { advertisements, peers, bfdProfiles } = this.#bgp
    return { advertisements: inForce(advertisements, before.advertisements), peers: inForce(peers, before.peers), bfdProfiles }
  }

  /** Returns the peers and advertisements that a fault concerns. */
  #findUsers({ fault, object, entry }: ConfigFault): readonly User[] {
    const { advertisements, peers } = this.#bgp
    const [kind, name = ''] = object.split(/\/(.*)/)
    if (kind === 'BGPPeer') return this.#peers.get(name) ?? []
    if (kind === 'BGPAdvertisement') return advertisements.filter((advertisement) => advertisement.name === name)
    if (kind === 'BFDProfile') return peers.filter(({ bfdProfile }) => bfdProfile === name)
    // The fault is in a Community, so it concerns the advertisements that use the faulty alias.
    const defined = this.#objects.communities.flatMap(({ spec }) => spec.communities)
    // The fault's `entry` is the alias if that is defined twice, and otherwise the invalid value.
    const aliases = fault === 'AliasTwice' ? [entry] : defined.filter(({ value = '' }) => value === entry).map(({ name }) => name)
    const using = this.#objects.advertisements.filter(({ spec }) => spec.communities.some((alias) => aliases.includes(alias)))
    return advertisements.filter((advertisement) => using.some((user) => user.name === advertisement.name))
  }

  /**
   * Returns the nodes that a peer or an advertisement applies to. An advertisement for certain peers applies only where one of them does,
   * unless one is unknown, because that one may later select any node.
   */
  #nodesOf(user: User): readonly string[] {
    const selected = [...this.#placement.nodesOf(this.#withInvalidSelector.has(user) ? [] : user.nodeSelectors)]
    if (!('peers' in user) || user.peers.length === 0 || !user.peers.every((name) => this.#peers.has(name))) return selected
    const peered = new Set(user.peers.flatMap((name) => this.#peers.get(name) ?? []).flatMap((peer) => this.#nodesOf(peer)))
    return selected.filter((node) => peered.has(node))
  }
}
