/**
 * The API server in memory for the quick tests of commands. It holds the test's objects of any kind as they are, and adds what only
 * commands ask for: discovery, the logs of pods, and a refusal by RBAC.
 */
import { mergePatch, type PlainObject, textAt } from '@clarion/kinds'
import { virtualClock } from 'memberlist-ts'
import { parseAllDocuments } from 'yaml'
import type { ApiClient, ApiRequest } from '../../../../kube/src/client/client.ts'
import { parsePath } from './paths.ts'
import { failure, type ServerAnswer, SimApiServer } from './server.ts'

/** A server may send fewer objects than the limit. So a command that reads only one page fails its test. */
const PAGE_SIZE = 3
/** Matches the path of a whole API group, or of one version, which lists its kinds. */
const GROUP_PATH = /^\/(?:api\/v1|apis\/[^/]+(?:\/[^/]+)?)$/

export const parseObjects = (yaml: string): PlainObject[] => parseAllDocuments(yaml).map((one) => one.toJS())

const pluralOf = ({ kind }: PlainObject) => `${String(kind).toLowerCase().replace(/y$/, 'ie').replace(/s$/, 'se')}s`
const groupOf = ({ apiVersion }: PlainObject) => String(apiVersion).split('/')[0]

/** A fixture may have two fields of ours: a pod has its `log`, and a Lease that `isRenewed` has a new version at each read. */
export class FixtureApi {
  /** The writes that were accepted, such as `DELETE addressclaims/v4-192-0-2-1`. */
  readonly writes: string[] = []
  readonly client = {
    request: async (request: ApiRequest) => {
      const [status, body] = this.answer(request)
      return status < 300 ? { ok: true, body } : { ok: false, status, ...(body as object) }
    },
  } as ApiClient
  readonly #fixtures: readonly PlainObject[]
  readonly #isForbidden: (path: string) => boolean
  /** Each API group has a server, because two groups may have a kind of the same name. */
  readonly #servers = new Map<string, SimApiServer>()

  constructor(fixtures: readonly object[], isForbidden = (_path: string) => false) {
    this.#fixtures = fixtures as readonly PlainObject[]
    this.#isForbidden = isForbidden
  }

  answer(request: ApiRequest): readonly [status: number, body: unknown] {
    const [location = ''] = request.path.split('?')
    if (location === '/version') return [200, { gitVersion: 'v1.34.0' }]
    if (location === '/apis') return [200, { groups: this.#fixtures.map((fixture) => ({ name: groupOf(fixture) })) }]
    const group = location.split('/')[2] ?? ''
    const fixtures = this.#fixtures.filter((fixture) => fixture.apiVersion === undefined || groupOf(fixture) === group)
    if (GROUP_PATH.test(location)) return [200, { versions: [], resources: fixtures.map(({ kind }) => ({ kind })) }]
    if (this.#isForbidden(location)) return [403, failure(403, 'Forbidden', 'forbidden').body]

    const server = this.#servers.get(group) ?? openServer(fixtures)
    this.#servers.set(group, server)
    const { plural, name, subresource } = parsePath(request.path)
    const named = fixtures.find((fixture) => pluralOf(fixture) === plural && textAt(fixture, 'metadata', 'name') === name)
    if (subresource === 'log' && named !== undefined) return [200, named.log]
    for (const lease of fixtures) if (lease.isRenewed) load(server, lease)
    const { status, body } = this.#send(server, request)
    return [status, body]
  }

  #send(server: SimApiServer, request: ApiRequest): ServerAnswer {
    const { plural, query, name = textAt(request.body, 'metadata', 'name') } = parsePath(request.path)
    const answer = server.answer({ ...request, contentType: request.patch })
    const isWritten = request.method !== 'GET' && answer.status < 300 && !query.has('dryRun')
    if (isWritten) this.writes.push(`${request.method} ${plural}/${name}`)
    return answer
  }
}

function openServer(fixtures: readonly PlainObject[]): SimApiServer {
  const server = new SimApiServer(virtualClock(Date.now()), { maxPageSize: PAGE_SIZE })
  for (const fixture of fixtures) load(server, fixture)
  return server
}

function load(server: SimApiServer, { log: _log, isRenewed: _isRenewed, ...object }: PlainObject): void {
  server.load(pluralOf(object), mergePatch(object, { metadata: { uid: `uid-${textAt(object, 'metadata', 'name')}` } }))
}
