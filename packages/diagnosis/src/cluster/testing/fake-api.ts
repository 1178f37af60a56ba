/** The imitated API server of all quick tests of commands. It selects, pages and writes objects, but validates and defaults nothing. */
import { matches } from '@clarion/core'
import { at, mergePatch, type PlainObject, textAt } from '@clarion/kinds'
import type { ApiClient, ApiRequest } from '@clarion/kube'
import { parseAllDocuments } from 'yaml'
import { parseSelectorText } from '../../../../folder/src/manifests/selector-text.ts'

const PATH = /^\/(?:api\/v1|apis\/([^/]+)\/[^/]+)(?:\/namespaces\/([^/]+)(?=\/))?(?:\/([^/]+))?(?:\/([^/]+))?(?:\/(\w+))?$/
/** A server may send fewer objects than the limit. So a command that reads only one page fails its test. */
const PAGE_SIZE = 3
const REASONS = { 403: 'Forbidden', 404: 'NotFound', 409: 'AlreadyExists' }

type Reply = readonly [status: number, body: unknown]

export const parseObjects = (yaml: string): PlainObject[] => parseAllDocuments(yaml).map((one) => one.toJS())

const refuse = (code: keyof typeof REASONS): Reply => [
  code,
  { kind: 'Status', code, reason: REASONS[code], message: REASONS[code].toLowerCase() },
]
const nameOf = (object: unknown) => textAt(object, 'metadata', 'name')
const pluralOf = ({ kind }: PlainObject) => `${String(kind).toLowerCase().replace(/y$/, 'ie').replace(/s$/, 'se')}s`
const groupOf = ({ apiVersion }: PlainObject) => String(apiVersion).split('/')[0]
const isInGroup = (object: PlainObject, group = 'v1') => object.apiVersion === undefined || groupOf(object) === group

function isSelected(object: PlainObject, query: URLSearchParams): boolean {
  const labels = new Map(Object.entries(at(object, 'metadata', 'labels') ?? {}))
  const fields = [...(query.get('fieldSelector') ?? '').matchAll(/([\w.]+)(!?)=([^,]*)/g)]
  return (
    matches(parseSelectorText(query.get('labelSelector') ?? '') as never, labels) &&
    fields.every(([, path = '', not, value]) => (at(object, ...path.split('.')) === value) === (not === ''))
  )
}

export class FakeApi {
  /** The writes that have changed something, such as `DELETE addressclaims/v4-192-0-2-1`. */
  readonly writes: string[] = []
  readonly client = {
    request: async (request: ApiRequest) => {
      const [status, body] = this.answer(request)
      return status === 200 ? { ok: true, body } : { ok: false, status, ...(body as object) }
    },
  } as ApiClient
  readonly #objects = new Set<PlainObject>()
  readonly #isForbidden: (path: string) => boolean
  #version = 0

  constructor(objects: readonly object[], isForbidden = (_path: string) => false) {
    this.#isForbidden = isForbidden
    for (const object of objects) this.#objects.add(this.#stamp(object as PlainObject))
  }

  answer({ method, path, body = {} }: ApiRequest): Reply {
    const { pathname, searchParams: query } = new URL(path, 'http://server')
    if (pathname === '/version') return [200, { gitVersion: 'v1.34.0' }]
    if (pathname === '/apis') return [200, { groups: [...this.#objects].map((one) => ({ name: groupOf(one) })) }]
    const [, group, namespace, plural, name, part] = PATH.exec(pathname) ?? []
    const ofGroup = [...this.#objects].filter((one) => isInGroup(one, group))
    if (plural === undefined) return [200, { versions: [], resources: ofGroup.map(({ kind }) => ({ kind })) }]
    if (this.#isForbidden(pathname)) return refuse(403)
    const all = ofGroup.filter(
      (one) => pluralOf(one) === plural && (!namespace || at(one, 'metadata', 'namespace') === namespace),
    )
    if (method === 'GET' && name === undefined) return this.#list(all, query)
    const found = all.find((one) => nameOf(one) === (name ?? nameOf(body)))
    if (method === 'POST' && found !== undefined) return refuse(409)
    if (method !== 'POST' && found === undefined && !query.has('fieldManager')) return refuse(404)
    if (method === 'GET') return [200, part === 'log' ? found?.log : this.#read(found ?? {})]
    if (query.has('dryRun')) return [200, body]
    this.writes.push(`${method} ${plural}/${name ?? nameOf(body)}`)
    // Only `leave` sends a strategic patch, and it deletes all conditions that these tests write.
    const patch = JSON.parse(JSON.stringify(body, (_, value) => (value?.[0]?.$patch === 'delete' ? [] : value)))
    const written = this.#stamp(mergePatch(found ?? {}, patch))
    this.#objects.delete(found ?? {})
    if (method !== 'DELETE') this.#objects.add(written)
    return [200, written]
  }

  #list(all: readonly PlainObject[], query: URLSearchParams): Reply {
    const selected = all.filter((one) => isSelected(one, query))
    const start = Number(query.get('continue'))
    const end = query.has('limit') ? start + Math.min(PAGE_SIZE, Number(query.get('limit'))) : Infinity
    const items = selected.slice(start, end).map((one) => this.#read(one))
    return [200, { metadata: { resourceVersion: `${this.#version}`, continue: end < selected.length ? `${end}` : '' }, items }]
  }

  /** Two fields are ours: a pod has its `log`, and a Lease that `isRenewed` has a new version at each read. */
  #read({ log: _, isRenewed, ...object }: PlainObject): PlainObject {
    return isRenewed ? this.#stamp(object) : object
  }

  #stamp(object: PlainObject): PlainObject {
    return mergePatch(object, { metadata: { uid: `uid-${nameOf(object)}`, resourceVersion: `${++this.#version}` } })
  }
}
