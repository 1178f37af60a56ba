/** The routes that the main thread wants, as each peer shall get them. */
import type { RouteAttributes, WantedRoutes } from '@clarion/bgp'
import type { AttributeSet, RouteDelta } from '../../bgp-protocol.ts'

/** A set as it is wanted, lowered once, and lowered twice. */
type Variants = readonly AttributeSet[]

const MAX_SHARED_SETS = 1_000

export class RouteTable {
  /** All routes are lowered this many times: once on an unhealthy node, and once more before it leaves. */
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

  /** Equal sets of different messages become one object, which each session encodes once. */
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

/** A route that is lowered already loses one step more, so that traffic still leaves a cordoned node while all its rivals are unhealthy too. */
const lowerRoute = (route: RouteAttributes): RouteAttributes =>
  route.lowered ? { ...route, prepend: route.prepend + 1, med: route.med + 1 } : { ...route, lowered: true }

const lower = (set: AttributeSet): AttributeSet => new Map(Array.from(set, ([peer, route]) => [peer, lowerRoute(route)]))
