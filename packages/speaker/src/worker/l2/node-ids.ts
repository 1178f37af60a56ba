import { createHash } from 'node:crypto'
import type { NodeId } from '@clarion/heartbeat'

/** Heartbeats name nodes by a hash of eight bytes, everything else by their names: converts both ways, for the nodes that were named here. */
export class NodeIds {
  readonly #ids = new Map<string, NodeId>()
  readonly #names = new Map<NodeId, string>()

  idOf(name: string): NodeId {
    const known = this.#ids.get(name)
    if (known !== undefined) return known
    const id = createHash('sha256').update(name).digest().toString('hex', 0, 8) // A slice of a string compares slowly.
    this.#ids.set(name, id)
    this.#names.set(id, name)
    return id
  }

  /** Looks ids up in a list of names, which is too long to convert at each change. */
  among(names: readonly string[]): { includes(id: NodeId): boolean } {
    return { includes: (id) => names.includes(this.nameOf(id)) }
  }

  /** The id itself stands for a name that is not known here. */
  nameOf = (id: NodeId): string => {
    const name = this.#names.get(id)
    if (name === undefined) this.#ids.set(id, id)
    return name ?? id
  }
}
