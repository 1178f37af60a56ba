/**
 * The worker's copy of the routes that the main thread wants announced. It gives each peer its own view, lowered or withdrawn by `mode`.
 */
import type { RouteAttributes, WantedRoutes } from '@clarion/bgp'
import type { AttributeSet, RouteDelta } from '../../bgp-protocol.ts'

/** Three versions of a set of attributes, indexed by `RouteTable.mode`: unchanged, lowered once, and lowered twice. */
type Variants = readonly AttributeSet[]

const MAX_SHARED_SETS = 1_000

export class RouteTable {
  /** How many steps all routes are lowered (made less preferred): one while the node is unhealthy, and one more while the speaker stops. */
  mode: 0 | 1 | 2 | 'withdrawn' = 0
  readonly #routes = new Map<string, Variants>()
  readonly #shared = new Map<string, Variants>()

  apply(sets: readonly AttributeSet[], deltas: readonly RouteDelta[]): void {
    const shared = sets.map((set) => this.#shareSet(set))
    for (const { prefix, set } of deltas) {
      const variants = set === undefined ? undefined : shared[set]
      if (variants === undefined) this.#routes.delete(prefix)
      else this.#routes.set(prefix, variants)
    }
  }

  routesFor(peer: string): WantedRoutes {
    return {
      keys: () => this.#routes.keys(),
      get: (prefix) => (this.mode === 'withdrawn' ? undefined : this.#routes.get(prefix)?.[this.mode]?.get(peer)),
    }
  }

  /** Returns the variants of a set. Equal sets from different messages share one object, so that each session encodes them only once. */
  #shareSet(normal: AttributeSet): Variants {
    const key = JSON.stringify([...normal])
    const known = this.#shared.get(key)
    if (known !== undefined) return known
    const variants = [normal, lower(normal), lower(lower(normal))]
    if (this.#shared.size >= MAX_SHARED_SETS) this.#shared.clear()
    this.#shared.set(key, variants)
    return variants
  }
}

/**
 * Makes a route one step less preferred. An already lowered route gets a longer AS path and a higher MED, so that traffic still leaves a
 * cordoned node while all other nodes are lowered for being unhealthy.
 */
const lowerRoute = (route: RouteAttributes): RouteAttributes =>
  route.lowered ? { ...route, prepend: route.prepend + 1, med: route.med + 1 } : { ...route, lowered: true }

const lower = (set: AttributeSet): AttributeSet => new Map(Array.from(set, ([peer, route]) => [peer, lowerRoute(route)]))
