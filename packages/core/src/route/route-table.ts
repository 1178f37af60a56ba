/**
 * Merges the "offers" of all Services into the BGP routes of one node. An offer is the route that one advertisement asks for because of one
 * address (route-service.ts). The speaker sends the resulting changes to its sessions.
 */
import { byText } from '../config/fault.ts'
import type { Offer } from './route-service.ts'

/** The attributes of a route for one peer. */
export interface PeerRoute {
  readonly peer: string
  readonly communities: readonly string[]
  /** 0 means that no advertisement sets it. The same holds for `med`. */
  readonly localPref: number
  readonly med: number
  /** How many extra times the node's AS number is prepended to the path. */
  readonly prepend: number
  readonly bandwidthMbps: number | undefined
  /** Routers should use this route only if no other node has it, because this node is unhealthy or is being drained. */
  readonly lowered: boolean
}

/** The attributes of one prefix for each peer that gets it, in order of the peers' names. Equal routes of one change share one object. */
export type Route = readonly PeerRoute[]

export interface RouteChange {
  readonly prefix: string
  /** The new route, or undefined if the prefix is withdrawn. */
  readonly route: Route | undefined
}

/**
 * The routes of one node. A prefix can have several offers, through shared addresses, aggregates or several advertisements, and it is
 * announced while it has any. A change costs time only for the prefixes that it concerns.
 */
export class RouteTable {
  readonly #offers = new Map<string, readonly Offer[]>()
  readonly #routes: Map<string, Route>
  /** The prefixes that the speaker announced before its restart. The first change withdraws those that have no offer. */
  #inherited: readonly string[]

  constructor(inherited: ReadonlyMap<string, Route> = new Map()) {
    this.#routes = new Map(inherited)
    this.#inherited = [...inherited.keys()]
  }

  /** The current route of each prefix. */
  get now(): ReadonlyMap<string, Route> {
    return this.#routes
  }

  /**
   * Removes and adds offers, and returns the routes that have changed as a result. `removed` must have the very objects that were added
   * earlier.
   */
  change(removed: ReadonlySet<Offer>, added: readonly Offer[]): readonly RouteChange[] {
    const addedAt = Map.groupBy(added, ({ prefix }) => prefix)
    const dirty = new Set([...addedAt.keys(), ...Array.from(removed, ({ prefix }) => prefix), ...this.#inherited])
    this.#inherited = []
    const shared = new Map<string, Route>()
    return [...dirty].flatMap((prefix) => {
      const staying = (this.#offers.get(prefix) ?? []).filter((offer) => !removed.has(offer))
      return this.#setOffers(prefix, staying.concat(addedAt.get(prefix) ?? []), shared) ?? []
    })
  }

  /** Stores the offers of a prefix, and returns a change if its route differs now. `shared` has this change's routes by their JSON. */
  #setOffers(prefix: string, offers: readonly Offer[], shared: Map<string, Route>): RouteChange | undefined {
    if (offers.length === 0) {
      this.#offers.delete(prefix)
      return this.#routes.delete(prefix) ? { prefix, route: undefined } : undefined
    }
    this.#offers.set(prefix, offers)
    const peers = [...new Set(offers.flatMap((offer) => offer.peers))].sort(byText)
    const merged = peers.map((peer) => mergeOffers(peer, offers))
    const text = JSON.stringify(merged)
    if (text === JSON.stringify(this.#routes.get(prefix))) return undefined
    const route = shared.get(text) ?? merged
    shared.set(text, route)
    this.#routes.set(prefix, route)
    return { prefix, route }
  }
}

/**
 * Merges the offers of a prefix for one peer. It unites their communities, and takes the highest value of each number. The route is
 * lowered only if all offers are.
 */
function mergeOffers(peer: string, all: readonly Offer[]): PeerRoute {
  const offers = all.filter(({ peers }) => peers.includes(peer))
  const highest = (read: (offer: Offer) => number | undefined) =>
    offers.reduce((max, offer) => Math.max(max, read(offer) ?? 0), 0)
  return {
    peer,
    communities: [...new Set(offers.flatMap(({ advertisement }) => advertisement.communities))].sort(byText),
    localPref: highest(({ advertisement }) => advertisement.localPref),
    med: highest(({ advertisement }) => advertisement.med),
    prepend: highest(({ advertisement }) => advertisement.prepend),
    bandwidthMbps: highest(({ bandwidthMbps }) => bandwidthMbps) || undefined,
    lowered: offers.every(({ lowered }) => lowered > 0),
  }
}
