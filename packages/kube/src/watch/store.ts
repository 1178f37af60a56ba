import { isDeepStrictEqual } from 'node:util'
import { textAt } from '@clarion/kinds'

/** The result for an object: a view, nothing of interest, or its faults. */
export type Projection<V> = { readonly view: V | undefined } | { readonly invalid: string }

export interface ObjectStoreOptions<V> {
  readonly kind: string
  readonly project: (object: unknown) => Projection<V>
  /** A view is new, changed or gone; never called for an equal one. */
  readonly changed: (key: string, view: V | undefined, before: V | undefined) => void
  /** The faults of an object, or undefined when it is valid again or gone. */
  readonly fault: (where: string, message: string | undefined) => void
  /** The list is empty and was not before, or there are objects again. */
  readonly emptied: (lost: { readonly lost: number; readonly rewound: boolean } | undefined) => void
  /** Called before an object goes back to an older version, which only a restore of etcd causes. */
  readonly restored?: (() => void) | undefined
  /** Called before an object counts as deleted; if it returns false, the object stays until `drop`. */
  readonly mayGo?: ((key: string) => boolean) | undefined
}

interface Item<V> {
  readonly version: string
  readonly view: V
}

interface Tombstone {
  readonly key: string
  /** Older ones of the object are ignored. An object that is only selected no more has this version itself, and exists. */
  readonly version: string
  /** By the watch. If not, we deleted it ourselves, and older events may still come. */
  readonly isReported: boolean
}

/**
 * The views of one kind, by `namespace/name` or name. Versions come from lists, watches, look-ups and the answers to our own writes, in any
 * order: the newest stays. An unreadable object keeps its last valid view.
 */
export class ObjectStore<V> implements Sink {
  readonly #options: ObjectStoreOptions<V>
  readonly #items = new Map<string, Item<V>>()
  /** Their last version is unreadable. */
  readonly #unreadable = new Set<string>()
  /** Deleted ones by uid: older events of them may still come. */
  readonly #tombstones = new Map<string, Tombstone>()
  #seen: Set<string> | undefined
  #rewound = false
  #empty = false
  #lookUps = 0

  constructor(options: ObjectStoreOptions<V>) {
    this.#options = options
  }

  has(key: string): boolean {
    return this.#items.has(key)
  }

  /** The known version of an object. */
  version(key: string): string | undefined {
    return this.#items.get(key)?.version
  }

  begin(rewound: boolean): void {
    this.#seen = new Set()
    this.#rewound = rewound
    if (rewound) this.#tombstones.clear()
  }

  put(object: unknown, listedAt?: string): void {
    const key = keyOf(object)
    const version = textAt(object, 'metadata', 'resourceVersion') ?? '0'
    const { kind, project, fault } = this.#options
    if (key === undefined) {
      fault(kind, 'an object without a name')
      return
    }
    this.#seen?.add(key)
    const uid = textAt(object, 'metadata', 'uid')
    const tombstone = uid === undefined ? undefined : this.#tombstones.get(uid)
    if (tombstone !== undefined && isNewer(tombstone.version, version) && !isRestored(version, tombstone, listedAt)) return
    const known = this.#items.get(key)
    // The same version is the same object: the watch repeats each of our own writes.
    if (known !== undefined && !isNewer(version, known.version) && !this.#rewound && !isRestored(version, known, listedAt)) return
    if (known !== undefined && isNewer(known.version, version)) this.#options.restored?.()
    const projection = project(object)
    fault(`${kind} ${key}`, 'invalid' in projection ? projection.invalid : undefined)
    if ('invalid' in projection) return void this.#unreadable.add(key)
    this.#unreadable.delete(key)
    if (projection.view === undefined) this.drop(key)
    else this.#set(key, { version, view: projection.view })
  }

  end(version: string): void {
    const seen = this.#seen ?? new Set()
    const rewound = this.#rewound
    this.#seen = undefined
    this.#rewound = false
    const before = this.#items.size
    for (const key of new Set([...this.#items.keys(), ...this.#unreadable])) {
      if (seen.has(key)) continue
      if (!rewound && isNewer(this.version(key) ?? '0', version)) continue // our own write, newer than the list
      this.#delete(key)
    }
    for (const [uid, { key }] of this.#tombstones) if (!seen.has(key)) this.#tombstones.delete(uid)
    if (seen.size === 0 && before > 0) {
      this.#empty = true
      this.#options.emptied({ lost: before, rewound })
    }
  }

  /** The server reports that it is deleted, or no longer selected. */
  remove(object: unknown): void {
    const key = keyOf(object)
    if (key === undefined) return
    const uid = textAt(object, 'metadata', 'uid')
    const version = textAt(object, 'metadata', 'resourceVersion')
    if (uid !== undefined) {
      if (this.#lookUps > 0 && version !== undefined) this.#tombstones.set(uid, { key, version, isReported: true })
      else this.#tombstones.delete(uid)
    }
    const known = this.#items.get(key)
    if (known !== undefined && version !== undefined && isNewer(known.version, version)) return // it was recreated
    this.#delete(key)
  }

  /** We deleted this version ourselves: later events of watches about it are old. */
  addTombstone(key: string, uid: string, version: string): void {
    const known = this.#items.get(key)
    if (known === undefined || isNewer(known.version, version)) return // the watch was faster, and it may have been recreated
    this.#tombstones.set(uid, { key, version: nextAfter(version), isReported: false })
    this.drop(key)
  }

  /** It is gone. */
  drop(key: string): void {
    const item = this.#items.get(key)
    this.#unreadable.delete(key)
    this.#options.fault(`${this.#options.kind} ${key}`, undefined)
    if (item === undefined) return
    this.#items.delete(key)
    this.#options.changed(key, undefined, item.view)
  }

  /** While `look` reads objects beside the watch and puts them, objects that the watch deletes stay deleted. */
  async duringLookUp<T>(look: () => Promise<T>): Promise<T> {
    this.#lookUps++
    try {
      return await look()
    } finally {
      if (--this.#lookUps === 0) this.#forgetReported()
    }
  }

  #forgetReported(): void {
    for (const [uid, { isReported }] of this.#tombstones) if (isReported) this.#tombstones.delete(uid)
  }

  #delete(key: string): void {
    if (this.#items.has(key) && this.#options.mayGo?.(key) === false) return
    this.drop(key)
  }

  #set(key: string, item: Item<V>): void {
    const before = this.#items.get(key)?.view
    const same = before !== undefined && isDeepStrictEqual(before, item.view)
    this.#items.set(key, same ? { version: item.version, view: before } : item)
    if (this.#empty) {
      this.#empty = false
      this.#options.emptied(undefined)
    }
    if (!same) this.#options.changed(key, item.view, before)
  }
}

/**
 * A list that is as new as the known object and has an older one comes from a restored etcd: its revision was raised, as etcd recommends, and
 * its objects kept their versions.
 */
function isRestored(version: string, known: { readonly version: string }, listedAt: string | undefined): boolean {
  return listedAt !== undefined && version !== known.version && !isNewer(known.version, listedAt)
}

function keyOf(object: unknown): string | undefined {
  const name = textAt(object, 'metadata', 'name')
  const namespace = textAt(object, 'metadata', 'namespace')
  return name === undefined || name === '' ? undefined : namespace ? `${namespace}/${name}` : name
}

/**
 * Resource versions are whole numbers that grow (Kubernetes 1.35 guarantees it for all its kinds; etcd's revisions always did). They may
 * exceed 2^53, so they are compared as text.
 */
export function isNewer(version: string, than: string): boolean {
  return version.length === than.length ? version > than : version.length > than.length
}

function nextAfter(version: string): string {
  return /^\d+$/.test(version) ? String(BigInt(version) + 1n) : version
}

/** The receiver of a reflector: all of a list, then each change. Objects are unchanged. */
export interface Sink {
  /** `rewound`: the server's versions are older than earlier ones. */
  begin(rewound: boolean): void
  /** `listedAt`: the version of the list that has it, or one that was known before it was read. */
  put(object: unknown, listedAt?: string): void
  /** Objects without a `put` since `begin` are gone. */
  end(version: string): void
  remove(object: unknown): void
}
