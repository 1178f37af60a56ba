/** The part of the AddressIndex that knows the labels of namespaces, and which pools their Services try first. */
import type { Labels } from '../facts.ts'
import type { Pool } from '../pools/pool.ts'
import type { Pools } from '../pools/pools.ts'
import { whyNotForNamespace } from '../pools/service-allocation.ts'

/** The pools with autoAssign whose spec.serviceAllocation "pins" them to a namespace. */
export interface PinnedPools {
  /** The pools that admit the namespace, in the order in which they are tried. Their serviceSelectors are not checked yet. */
  readonly admitting: readonly Pool[]
  /** A pool that may admit the namespace too: it selects by labels, and the namespace was not read yet. */
  readonly undecided: Pool | undefined
}

export class Namespaces {
  readonly #labels = new Map<string, Labels>()
  /** Caches the results of `pinnedTo`. */
  readonly #pinned = new Map<string, PinnedPools>()
  #pools: Pools | undefined

  usePools(pools: Pools | undefined): void {
    this.#pools = pools
    this.#pinned.clear()
  }

  /** Records the labels of a namespace, or with undefined its deletion. */
  note(name: string, labels: Labels | undefined): void {
    if (labels === undefined) this.#labels.delete(name)
    else this.#labels.set(name, labels)
    this.#pinned.delete(name)
  }

  labelsOf(name: string): Labels | undefined {
    return this.#labels.get(name)
  }

  pinnedTo(name: string): PinnedPools {
    const known = this.#pinned.get(name)
    if (known !== undefined) return known
    const labels = this.labelsOf(name)
    const answers = (this.#pools?.pinned ?? []).map((pool) => ({ pool, why: whyNotForNamespace(pool.view, name, labels) }))
    const admitting = answers.flatMap(({ pool, why }) => (why === undefined ? pool : []))
    const pinned = { admitting, undecided: answers.find(({ why }) => why === 'NamespaceUnknown')?.pool }
    this.#pinned.set(name, pinned)
    return pinned
  }
}
