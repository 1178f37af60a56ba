/** The requests of an administrator. They reach the API server in memory at once, whatever faults the programs meet. */
import assert from 'node:assert/strict'
import { isDeepStrictEqual } from 'node:util'
import { isPlainObject, KINDS, type Kind, keyParts, mergePatch, type Plain, type PlainObject, pathOf } from '@clarion/kinds'
import type { ServerRequest, SimApiServer } from './server.ts'

const MERGE_PATCH = 'application/merge-patch+json'

/** An object's key is `namespace/name`, or only its name if its kind has no namespaces. */
export class SimAdmin {
  readonly #server: SimApiServer
  /** The last manifest of each object, by its path. */
  readonly #applied = new Map<string, PlainObject>()

  constructor(server: SimApiServer) {
    this.#server = server
  }

  all(kind: Kind): readonly PlainObject[] {
    return this.#server.all(KINDS[kind].plural)
  }

  get(kind: Kind, key: string): PlainObject | undefined {
    return this.#server.find(objectPath(kind, key))
  }

  /** Creates the object, and then writes its status if it has one. */
  create(kind: Kind, key: string, { status, ...fields }: PlainObject = {}): void {
    const { namespace, name } = splitKey(key)
    const body = mergePatch({ apiVersion: KINDS[kind].apiVersion, kind, metadata: { name } }, fields)
    this.#send({ method: 'POST', path: pathOf(kind, namespace), body, keepsIdentity: true })
    if (status !== undefined) this.patchStatus(kind, key, status)
  }

  patch(kind: Kind, key: string, body: PlainObject): void {
    this.#send({ method: 'PATCH', path: objectPath(kind, key), body, contentType: MERGE_PATCH })
  }

  patchStatus(kind: Kind, key: string, status: Plain): void {
    this.#send({ method: 'PATCH', path: `${objectPath(kind, key)}/status`, body: { status }, contentType: MERGE_PATCH })
  }

  /**
   * Like `kubectl apply`: it removes the fields that only the last manifest had, and leaves those of other writers. It also writes the
   * manifest's status if that has changed.
   */
  apply(kind: Kind, key: string, manifest: PlainObject): void {
    const path = objectPath(kind, key)
    const former = this.#applied.get(path)
    this.#applied.set(path, manifest)
    if (this.get(kind, key) === undefined) {
      this.create(kind, key, manifest)
      return
    }
    const patch = withRemovals(former, manifest)
    this.patch(kind, key, patch)
    if (patch.status && !isDeepStrictEqual(manifest.status, former?.status)) this.patchStatus(kind, key, patch.status)
  }

  delete(kind: Kind, key: string): void {
    this.#send({ method: 'DELETE', path: objectPath(kind, key) })
  }

  #send(request: ServerRequest): void {
    const { status } = this.#server.answer(request)
    assert(status < 300, `${request.method} ${request.path}: ${status}`)
  }
}

const splitKey = (key: string): { readonly namespace?: string; readonly name: string } =>
  key.includes('/') ? keyParts(key) : { name: key }

function objectPath(kind: Kind, key: string): string {
  const { namespace, name } = splitKey(key)
  return `${pathOf(kind, namespace)}/${name}`
}

/** Adds a null for each field that only the former manifest has. */
function withRemovals(former: Plain | undefined, wanted: PlainObject): PlainObject {
  if (!isPlainObject(former)) return wanted
  const removed = Object.keys(former).map((field) => [field, null])
  const kept = Object.entries(wanted).map(([field, value]) => [
    field,
    isPlainObject(value) ? withRemovals(former[field], value) : value,
  ])
  return Object.fromEntries([...removed, ...kept])
}
