/** The routes that the main thread wants, as each peer shall get them. */
import type { WantedRoutes } from '@clarion/bgp'
import type { AttributeSet, RouteDelta } from '../../bgp-protocol.ts'

interface Variants {
  readonly normal: AttributeSet
  readonly lowered: AttributeSet
}

const MOST_SHARED_SETS = 1_000

export class RouteTable {
  /** An unhealthy or leaving node lowers or withdraws all its routes. */
  mode: 'normal' | 'lowered' | 'withdrawn' = 'normal'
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
      get: (prefix) => (this.mode === 'withdrawn' ? undefined : this.#routes.get(prefix)?.[this.mode].get(peer)),
    }
  }

  /** Equal sets of different messages become one object, which each session encodes once. */
  #shareSet(normal: AttributeSet): Variants {
    const key = JSON.stringify([...normal])
    const known = this.#shared.get(key)
    if (known !== undefined) return known
    const variants = { normal, lowered: new Map([...normal].map(([peer, route]) => [peer, { ...route, lowered: true }])) }
    if (this.#shared.size >= MOST_SHARED_SETS) this.#shared.clear()
    this.#shared.set(key, variants)
    return variants
  }
}
