/**
 * An API server in memory, with resource versions, preconditions, selectors, pages and watches. It answers at once and never fails:
 * network.ts adds delays and faults. It has no validation, admission, RBAC, managedFields or garbage collection.
 *
 * test/apiserver/client/imitation.test.ts replays a history at kube-apiserver, and compares the answers.
 */
import { isDeepStrictEqual } from 'node:util'
import { mergePatch, type PlainObject, textAt, toMetaTime } from '@clarion/kinds'
import type { Clock } from '@clarion/program'
import { parsePath, type Selector, selectorOf, type Target } from './paths.ts'
import { applyPatch, prepareForCreate } from './strategy.ts'

/** A restore raises the revision by this much, as `etcdutl snapshot restore --bump-revision` does. */
const REVISION_BUMP = 1_000_000

export interface ServerRequest {
  readonly method: string
  readonly path: string
  readonly body?: PlainObject | undefined
  readonly contentType?: string | undefined
  /** A new object keeps the uid and creationTimestamp of the body, so that a test can make an old one. No client can ask for this. */
  readonly keepsIdentity?: boolean
}

export interface ServerAnswer {
  readonly status: number
  readonly body: PlainObject
}

/** One change of the store. A new object has no `before`, and a deleted one no `after`. */
export interface StoredWrite {
  readonly plural: string
  readonly version: number
  readonly before: PlainObject | undefined
  readonly after: PlainObject | undefined
}

export interface ServerOptions {
  /** A page has at most so many objects, whatever limit the client sets. So a small cluster has lists of several pages. */
  readonly maxPageSize?: number | undefined
  readonly onAnswer?: ((request: ServerRequest, answer: ServerAnswer) => void) | undefined
}

interface Listing {
  readonly version: number
  readonly items: readonly PlainObject[]
}

export const failure = (status: number, reason: string, message = reason): ServerAnswer => ({
  status,
  body: { kind: 'Status', code: status, reason, message },
})

/**
 * The answer to a patch with another uid. kube-apiserver takes that for a change of an immutable field, and not for a conflict.
 */
const UID_IS_IMMUTABLE: ServerAnswer = {
  status: 422,
  body: { ...failure(422, 'Invalid').body, details: { causes: [{ field: 'metadata.uid' }] } },
}

export class SimApiServer {
  readonly #clock: Clock
  readonly #options: ServerOptions
  /** The objects of each plural, by `namespace/name`. */
  #collections = new Map<string, Map<string, PlainObject>>()
  /** The writes since the last compaction. */
  #history: StoredWrite[] = []
  #version = 100
  #compactedAt = 0
  #created = 0
  /** The remaining items of each paged list. A `continue` token is an index into this array. */
  readonly #continuations: Listing[] = []
  readonly #listeners = new Set<(write: StoredWrite) => void>()

  constructor(clock: Clock, options: ServerOptions = {}) {
    this.#clock = clock
    this.#options = options
  }

  get version(): number {
    return this.#version
  }

  all(plural: string): readonly PlainObject[] {
    return [...this.#collection(plural).values()]
  }

  find(path: string): PlainObject | undefined {
    const target = parsePath(path)
    return this.#collection(target.plural).get(keyOf(target))
  }

  answer(request: ServerRequest): ServerAnswer {
    const answer = this.#route(request)
    this.#options.onAnswer?.(request, answer)
    return answer
  }

  /** Stores an object as it is, without defaults. */
  load(plural: string, object: PlainObject): void {
    const [namespace, name] = ['namespace', 'name'].map((field) => textAt(object, 'metadata', field))
    const target = { ...parsePath(''), plural, namespace, name }
    this.#store(target, this.#collection(plural).get(keyOf(target)), object)
  }

  /** Returns the function that removes the listener. */
  onWrite(listener: (write: StoredWrite) => void): () => void {
    this.#listeners.add(listener)
    return () => void this.#listeners.delete(listener)
  }

  /** Sends the events after the path's resourceVersion. Returns the function that stops it, or undefined if that version is compacted. */
  watch(path: string, send: (event: PlainObject) => void): (() => void) | undefined {
    const target = parsePath(path)
    const from = Number(target.query.get('resourceVersion'))
    if (from < this.#compactedAt) return undefined
    const selects = selectorOf(target)
    const report = (write: StoredWrite): void => {
      const event = write.plural === target.plural && write.version > from ? eventOf(write, selects) : undefined
      if (event !== undefined) send(event)
    }
    this.#history.forEach(report)
    return this.onWrite(report)
  }

  /** Drops the history, as etcd's compaction does. A watch from an earlier version is then refused. */
  compact(): void {
    this.#compactedAt = this.#version
    this.#history = []
  }

  /** Returns a function that restores the present objects as etcd recommends: with a higher revision, and old versions compacted. */
  snapshot(): () => void {
    const saved = new Map(Array.from(this.#collections, ([plural, objects]) => [plural, new Map(objects)]))
    return () => {
      this.#collections = saved
      this.#version += REVISION_BUMP
      this.compact()
    }
  }

  #route({ method, path, body = {}, contentType = '', keepsIdentity = false }: ServerRequest): ServerAnswer {
    const target = parsePath(path)
    if (method === 'POST') return this.#create(target, body, keepsIdentity)
    if (target.name === undefined) return this.#list(target)
    const old = this.#collection(target.plural).get(keyOf(target))
    const isApply = contentType.includes('apply') && target.subresource === undefined
    if (old === undefined && isApply) return this.#create(target, body, false)
    if (old === undefined) return failure(404, 'NotFound')
    if (method === 'GET') return { status: 200, body: old }
    const preconditions = method === 'DELETE' ? body.preconditions : body.metadata
    // A precondition is unmet if the request names a value, and the stored object has another.
    const isUnmet = (field: string) => ![undefined, textAt(old, 'metadata', field)].includes(textAt(preconditions, field))
    if (isUnmet('resourceVersion')) return failure(409, 'Conflict')
    if (isUnmet('uid')) return method === 'DELETE' ? failure(409, 'Conflict') : UID_IS_IMMUTABLE
    if (target.query.has('dryRun')) return { status: 200, body: old }
    if (method === 'DELETE') return this.#delete(target, old)
    const patched = applyPatch(target, old, body, contentType.includes('strategic'))
    return { status: 200, body: isDeepStrictEqual(patched, old) ? old : this.#store(target, old, patched) }
  }

  #create(collection: Target, sent: PlainObject, keepsIdentity: boolean): ServerAnswer {
    const { plural, namespace = null } = collection
    const target = { ...collection, name: textAt(sent, 'metadata', 'name') }
    if (this.#collection(plural).has(keyOf(target))) return failure(409, 'AlreadyExists')
    if (target.query.has('dryRun')) return { status: 201, body: sent }
    if (target.name === undefined) return failure(422, 'Invalid')
    const given = keepsIdentity ? sent.metadata : undefined
    const uid = textAt(given, 'uid') ?? `00000000-0000-4000-8000-${String(++this.#created).padStart(12, '0')}`
    const metadata = { namespace, uid, creationTimestamp: textAt(given, 'creationTimestamp') ?? toMetaTime(this.#clock.now()) }
    return { status: 201, body: this.#store(target, undefined, mergePatch(prepareForCreate(target, sent), { metadata })) }
  }

  #list(target: Target): ServerAnswer {
    const { query } = target
    const token = query.get('continue')
    const listing = token === null ? this.#select(target) : this.#continuations[Number(token)]
    if (listing === undefined || listing.version < this.#compactedAt) return failure(410, 'Expired')
    const { version, items } = listing
    const { maxPageSize = items.length } = this.#options
    const size = query.has('limit') ? Math.min(maxPageSize, Number(query.get('limit'))) : items.length
    const metadata: Record<string, string> = { resourceVersion: String(version) }
    if (items.length > size) metadata.continue = String(this.#continuations.push({ version, items: items.slice(size) }) - 1)
    return { status: 200, body: { metadata, items: items.slice(0, size) } }
  }

  /** A list is in the order of etcd's keys. */
  #select(target: Target): Listing {
    const sorted = [...this.#collection(target.plural)].sort(([a], [b]) => (a < b ? -1 : 1))
    return { version: this.#version, items: sorted.map(([, object]) => object).filter(selectorOf(target)) }
  }

  #store(target: Target, before: PlainObject | undefined, wanted: PlainObject): PlainObject {
    const after = atVersion(wanted, ++this.#version)
    this.#collection(target.plural).set(keyOf(target), after)
    this.#publish({ plural: target.plural, version: this.#version, before, after })
    return after
  }

  #delete(target: Target, before: PlainObject): ServerAnswer {
    this.#collection(target.plural).delete(keyOf(target))
    this.#publish({ plural: target.plural, version: ++this.#version, before, after: undefined })
    return { status: 200, body: { kind: 'Status', status: 'Success' } }
  }

  #publish(write: StoredWrite): void {
    this.#history.push(write)
    for (const listener of this.#listeners) listener(write)
  }

  #collection(plural: string): Map<string, PlainObject> {
    const objects = this.#collections.get(plural) ?? new Map()
    this.#collections.set(plural, objects)
    return objects
  }
}

const keyOf = ({ namespace = '', name }: Target): string => `${namespace}/${name}`

const atVersion = (object: PlainObject, version: number): PlainObject =>
  mergePatch(object, { metadata: { resourceVersion: String(version) } })

/** Turns a write into a watch event. An object that leaves the selector is DELETED, with its former state and the new version. */
function eventOf({ version, before, after }: StoredWrite, selects: Selector): PlainObject | undefined {
  const wasSelected = before !== undefined && selects(before)
  if (after !== undefined && selects(after)) return { type: wasSelected ? 'MODIFIED' : 'ADDED', object: after }
  return wasSelected ? { type: 'DELETED', object: atVersion(before, version) } : undefined
}
