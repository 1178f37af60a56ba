import { createHash } from 'node:crypto'
import type { NodeId } from '@clarion/heartbeat'

/** Unused names are forgotten each time that this many new names have been added. */
const SPARE_NAMES = 128

/** The nodes that the caller still refers to. */
export interface UsedNodes {
  readonly names: ReadonlySet<string>
  readonly ids: ReadonlySet<NodeId>
}

/**
 * Converts between node names and the eight-byte hashes (ids) by which heartbeats name nodes. An id can be converted back only after
 * `idOf` has seen its name. Nodes that are no longer used are forgotten. An id depends only on the name, so it never passes to another
 * node, and a node that returns has its former id.
 */
export class NodeIds {
  /** Maps names to ids. An id whose name is unknown is stored as its own name, so that it counts towards `#limit`. */
  readonly #ids = new Map<string, NodeId>()
  readonly #names = new Map<NodeId, string>()
  readonly #listUsed: () => UsedNodes
  #limit = SPARE_NAMES

  constructor(listUsed: () => UsedNodes) {
    this.#listUsed = listUsed
  }

  idOf(name: string): NodeId {
    const known = this.#ids.get(name)
    if (known !== undefined) return known
    const id = createHash('sha256').update(name).digest().toString('hex', 0, 8) // A slice of a string compares slowly.
    this.#add(name, id)
    this.#names.set(id, name)
    return id
  }

  /** Wraps a list of names so that it can be searched by id. The list is too long to convert to ids at each change. */
  among(names: readonly string[]): { includes(id: NodeId): boolean } {
    return { includes: (id) => names.includes(this.nameOf(id)) }
  }

  /**
   * Returns the node's name, or the id itself if the name is not known. An unknown id is remembered, which may cause unused names to be
   * forgotten.
   */
  nameOf = (id: NodeId): string => {
    const name = this.#names.get(id)
    if (name === undefined && !this.#ids.has(id)) this.#add(id, id)
    return name ?? id
  }

  #add(name: string, id: NodeId): void {
    if (this.#ids.size >= this.#limit) this.#forgetUnused()
    this.#ids.set(name, id)
  }

  #forgetUnused(): void {
    const used = this.#listUsed()
    for (const [name, id] of this.#ids) {
      if (used.names.has(name) || used.ids.has(id)) continue
      this.#ids.delete(name)
      if (name !== id) this.#names.delete(id)
    }
    this.#limit = this.#ids.size + SPARE_NAMES
  }
}
