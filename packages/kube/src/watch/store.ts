import { isDeepStrictEqual } from 'node:util'
import { textAt } from '@clarion/kinds'

/** The result of parsing an object: its view, `view: undefined` if it is of no interest, or why it is invalid. */
export type Projection<V> = { readonly view: V | undefined } | { readonly invalid: string }

export interface ObjectStoreOptions<V> {
  readonly kind: string
  readonly project: (object: unknown) => Projection<V>
  /** Called when a view is added, changed or removed, but not for an update that leaves it equal. */
  readonly changed: (key: string, view: V | undefined, before: V | undefined) => void
  /** Called with the error of an unparsable object, and with undefined when the object is valid or gone. */
  readonly fault: (where: string, message: string | undefined) => void
  /** Called when a list is empty although `lost` objects were cached, and with undefined when an object appears again. */
  readonly emptied: (lost: { readonly lost: number; readonly rewound: boolean } | undefined) => void
  /** Called before an object goes back to an older version, which only a restore of etcd causes. */
  readonly restored?: (() => void) | undefined
  /** Called before a watch event or a list removes a cached object. If it returns false, the object stays. */
  readonly mayDelete?: ((key: string) => boolean) | undefined
}

interface Item<V> {
  readonly version: string
  readonly view: V
}

/** Remembers a deleted object, so that a late event or response does not bring it back. */
interface Tombstone {
  readonly key: string
  /**
   * Older versions of the object are ignored. This version is accepted, because an object that has only left the selector still
   * has it.
   */
  readonly version: string
  /** True if the watch has reported the deletion. False if we deleted the object, and the watch may still send older events. */
  readonly isReported: boolean
}

/**
 * The cache of one kind, by `namespace/name` or name. Objects arrive from lists, watches, GETs and the responses to our own
 * writes, in any order. The highest resourceVersion wins, except after a restore of etcd. An unparsable object keeps its last
 * valid view.
 */
export class ObjectStore<V> implements Sink {
  readonly #options: ObjectStoreOptions<V>
  readonly #items = new Map<string, Item<V>>()
  /** The keys of the objects whose latest version cannot be parsed. */
  readonly #unreadable = new Set<string>()
  /** The tombstones by uid. */
  readonly #tombstones = new Map<string, Tombstone>()
  /** The keys that were put since `begin`. Undefined while no list is running. */
  #listedKeys: Set<string> | undefined
  #isRewound = false
  #isEmptied = false
  #runningLookUps = 0

  constructor(options: ObjectStoreOptions<V>) {
    this.#options = options
  }

  has(key: string): boolean {
    return this.#items.has(key)
  }

  /** Returns the cached resourceVersion of an object. */
  version(key: string): string | undefined {
    return this.#items.get(key)?.version
  }

  begin(rewound: boolean): void {
    this.#listedKeys = new Set()
    this.#isRewound = rewound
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
    this.#listedKeys?.add(key)
    const uid = textAt(object, 'metadata', 'uid')
    const tombstone = uid === undefined ? undefined : this.#tombstones.get(uid)
    if (tombstone !== undefined && isNewer(tombstone.version, version) && !isRestored(version, tombstone, listedAt)) return
    const cached = this.#items.get(key)
    if (cached !== undefined) {
      // An equal version is normally skipped, because the watch echoes each of our own writes.
      const replacesCached = isNewer(version, cached.version) || this.#isRewound || isRestored(version, cached, listedAt)
      if (!replacesCached) return
      if (isNewer(cached.version, version)) this.#options.restored?.()
    }
    const projection = project(object)
    fault(`${kind} ${key}`, 'invalid' in projection ? projection.invalid : undefined)
    if ('invalid' in projection) return void this.#unreadable.add(key)
    this.#unreadable.delete(key)
    if (projection.view === undefined) this.drop(key)
    else this.#set(key, { version, view: projection.view })
  }

  /**
   * Puts an object only if it is still cached. A response may arrive after the watch or a list has removed the object, and no
   * later event would remove it again.
   */
  update(object: unknown): void {
    const key = keyOf(object)
    if (key !== undefined && this.has(key)) this.put(object)
  }

  end(version: string): void {
    const listedKeys = this.#listedKeys ?? new Set()
    const rewound = this.#isRewound
    this.#listedKeys = undefined
    this.#isRewound = false
    const countBefore = this.#items.size
    for (const key of new Set([...this.#items.keys(), ...this.#unreadable])) {
      if (listedKeys.has(key)) continue
      if (!rewound && isNewer(this.version(key) ?? '0', version)) continue // our own write, newer than the list
      this.#delete(key)
    }
    for (const [uid, { key }] of this.#tombstones) if (!listedKeys.has(key)) this.#tombstones.delete(uid)
    if (listedKeys.size === 0 && countBefore > 0) {
      this.#isEmptied = true
      this.#options.emptied({ lost: countBefore, rewound })
    }
  }

  /** Handles a DELETED event: the object is gone, or no longer matches the selector. */
  remove(object: unknown): void {
    const key = keyOf(object)
    if (key === undefined) return
    const uid = textAt(object, 'metadata', 'uid')
    const version = textAt(object, 'metadata', 'resourceVersion')
    if (uid !== undefined) {
      if (this.#runningLookUps > 0 && version !== undefined) this.#tombstones.set(uid, { key, version, isReported: true })
      else this.#tombstones.delete(uid)
    }
    const cached = this.#items.get(key)
    if (cached !== undefined && version !== undefined && isNewer(cached.version, version)) return // it was recreated
    this.#delete(key)
  }

  /** Removes an object that we have deleted at this version, and ignores the older events that the watch may still send. */
  addTombstone(key: string, uid: string, version: string): void {
    const cached = this.#items.get(key)
    if (cached === undefined || isNewer(cached.version, version)) return // the watch was faster, and it may have been recreated
    this.#tombstones.set(uid, { key, version: nextAfter(version), isReported: false })
    this.drop(key)
  }

  /** Removes the object from the cache, without asking `mayDelete`. */
  drop(key: string): void {
    const item = this.#items.get(key)
    this.#unreadable.delete(key)
    this.#options.fault(`${this.#options.kind} ${key}`, undefined)
    if (item === undefined) return
    this.#items.delete(key)
    this.#options.changed(key, undefined, item.view)
  }

  /**
   * Runs a task that puts objects from its own requests. Deletions leave tombstones meanwhile, so that a late response cannot
   * undo them.
   */
  async duringLookUp<T>(task: () => Promise<T>): Promise<T> {
    this.#runningLookUps++
    try {
      return await task()
    } finally {
      if (--this.#runningLookUps === 0) this.#dropReportedTombstones()
    }
  }

  #dropReportedTombstones(): void {
    for (const [uid, { isReported }] of this.#tombstones) if (isReported) this.#tombstones.delete(uid)
  }

  #delete(key: string): void {
    if (this.#items.has(key) && this.#options.mayDelete?.(key) === false) return
    this.drop(key)
  }

  #set(key: string, item: Item<V>): void {
    const before = this.#items.get(key)?.view
    const isUnchanged = before !== undefined && isDeepStrictEqual(before, item.view)
    this.#items.set(key, isUnchanged ? { version: item.version, view: before } : item)
    if (this.#isEmptied) {
      this.#isEmptied = false
      this.#options.emptied(undefined)
    }
    if (!isUnchanged) this.#options.changed(key, item.view, before)
  }
}

/**
 * Whether an older version of an object comes from a restored etcd, and must be accepted. Say the cache has version 90, and a
 * list at 1000 shows version 70. That list is not merely late: the restore has raised etcd's revision, as etcd recommends, while
 * the objects kept their old versions.
 */
function isRestored(version: string, cached: { readonly version: string }, listedAt: string | undefined): boolean {
  return listedAt !== undefined && version !== cached.version && !isNewer(cached.version, listedAt)
}

function keyOf(object: unknown): string | undefined {
  const name = textAt(object, 'metadata', 'name')
  const namespace = textAt(object, 'metadata', 'namespace')
  if (!name) return undefined
  return namespace ? `${namespace}/${name}` : name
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

/** Receives raw objects from a reflector: a list as `begin`, `put` and `end`, and then each watch event as `put` or `remove`. */
export interface Sink {
  /** Starts a list. `rewound` means that its resourceVersion is lower than one that the server sent earlier. */
  begin(rewound: boolean): void
  /**
   * Adds or updates an object. `listedAt` is the resourceVersion of its list, or for a GET a version that was known before the
   * request.
   */
  put(object: unknown, listedAt?: string): void
  /** Ends a list. Objects without a `put` since `begin` are gone, unless they were written after the list's `version`. */
  end(version: string): void
  remove(object: unknown): void
}
