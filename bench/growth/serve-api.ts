/** Serves the API server in memory over HTTP on loopback, so that the built programs can use it. */
import { once } from 'node:events'
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'
import type { Lifetime } from '@clarion/lab/machine/lifetime'
import { failure, type ServerAnswer, type SimApiServer } from '@clarion/lab/sim/api/server'
import type { PlainObject } from '../../packages/kinds/src/plain.ts'

/** The answers to discovery, and to the reviews that let a client read /metrics. */
const FIXED_ANSWERS: readonly (readonly [path: RegExp, body: PlainObject])[] = [
  [/^\/version/, { gitVersion: 'v1.34.0' }],
  [/^\/apis(\?|$)/, { groups: [{ name: 'metallb.io' }, { name: 'clarion.dev' }] }],
  [/^\/(api\/v1|apis\/[^/]+(\/[^/]+)?)(\?|$)/, { versions: [], resources: [] }],
  [/\/tokenreviews/, { status: { authenticated: true, user: { username: 'bench' } } }],
  [/subjectaccessreviews/, { status: { allowed: true } }],
]

/** Returns the server's URL. */
export async function serveApi(api: SimApiServer, lifetime: Lifetime): Promise<string> {
  const server = createServer({ keepAliveTimeout: 0 }, async (request, response) => {
    if (request.url?.includes('watch=1')) return streamWatch(api, request.url, response)
    const body = await text(request).catch(() => undefined) // The client may be killed in the middle of a request.
    if (body !== undefined) send(response, answer(api, request, body))
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  lifetime.onEnd(() => server.close().closeAllConnections())
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`
}

function answer(api: SimApiServer, { method = 'GET', url: path = '', headers }: IncomingMessage, body: string): ServerAnswer {
  const fixed = FIXED_ANSWERS.find(([pattern]) => pattern.test(path))
  if (fixed !== undefined) return { status: 200, body: fixed[1] }
  return api.answer({ method, path, contentType: headers['content-type'], body: JSON.parse(body || '{}') })
}

function streamWatch(api: SimApiServer, path: string, response: ServerResponse): void {
  const stop = api.watch(path, (event) => response.write(`${JSON.stringify(event)}\n`))
  if (stop === undefined) send(response, failure(410, 'Expired'))
  else response.on('close', stop).flushHeaders()
}

function send(response: ServerResponse, { status, body }: ServerAnswer): void {
  response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body))
}
