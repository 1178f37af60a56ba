/**
 * The API server in memory answers as kube-apiserver does. A history of the simulation is recorded with all requests that reach the store,
 * and replayed one by one at the real server. Status codes, objects and the events of each watch must be the same.
 */
import assert from 'node:assert/strict'
import { after, before, describe, test } from 'node:test'
import { at, isPlainObject, type PlainObject, textAt } from '@clarion/kinds'
import { type ApiClient, connectApi } from '@clarion/kube'
import { parsePath } from '@clarion/lab/sim/api/paths'
import { type ServerRequest, SimApiServer } from '@clarion/lab/sim/api/server'
import { virtualClock } from 'memberlist-ts'
import { listAt, nameOf } from '../../outages/objects.ts'
import { playHistory, type Scenario } from '../../outages/play.ts'
import { isServed } from '../kubernetes/oldest.ts'
import { type ApiServerLane, eventually, openLane } from '../support/lane.ts'

const TIMEOUT_MS = 600_000
const SEED = 3
const MAX_SHOWN = 10 // differences
/** These faults cause the answers 404 and 409. */
const SCENARIO: Scenario = {
  rounds: [['node-death'], ['lost-answers', 'lagging-watches', 'leader-stop']],
  replicas: 2,
  hasBgp: true,
  marksPods: true,
}
const UID = /00000000-0000-4000-8000-\d{12}/g
const VERSION = /(?<="resourceVersion":")\d+/g
/** Each server chooses these values for itself. */
const OWN_CHOICES: readonly string[] = ['creationTimestamp', 'clusterIP', 'clusterIPs']
/** Clarion writes these parts, so the real server may add nothing to them. Elsewhere it adds defaults. */
const WHOLE_PARTS: readonly string[] = ['annotations', 'conditions', 'holders']

/** The events that both servers have sent for one path. */
interface Watch {
  readonly path: string
  readonly real: PlainObject[]
  readonly imitated: PlainObject[]
}

/** The real server has these namespaces and this Service before the history begins. */
const isInstalled = (object: unknown): boolean =>
  ['Namespace default', 'Namespace metallb-system', 'Service kubernetes'].includes(`${at(object, 'kind')} ${nameOf(object)}`)

async function recordHistory(): Promise<{ readonly requests: readonly ServerRequest[]; readonly watches: readonly string[] }> {
  const requests: ServerRequest[] = []
  const watches = new Set<string>()
  const breaches = await playHistory(SEED, SCENARIO, {
    // The servers end their pages at other objects, so each list is replayed in one piece.
    onAnswer: (request) =>
      parsePath(request.path).query.has('continue') || requests.push({ ...request, path: omitLimits(request.path) }),
    onRequest: (path) => parsePath(path).query.has('watch') && watches.add(omitLimits(path)),
  })
  assert.deepEqual(breaches, [])
  const canReplay = (path: string): boolean => isServed(parsePath(path).plural)
  return { requests: requests.filter(({ path }) => canReplay(path)), watches: [...watches].filter(canReplay) }
}

function omitLimits(path: string): string {
  const { query } = parsePath(path)
  for (const name of ['limit', 'timeout', 'timeoutSeconds', 'resourceVersion', 'allowWatchBookmarks']) query.delete(name)
  return `${path.split('?')[0]}?${query}`
}

/** The real server writes an unset time as null. */
const omitNulls = (value: unknown): unknown => JSON.parse(JSON.stringify(value, (_, part) => part ?? undefined))

/** Leaves out of a real value the fields that the imitated one lacks. */
function omitDefaults(real: unknown, imitated: unknown): unknown {
  if (Array.isArray(real) && Array.isArray(imitated)) return real.map((entry, i) => omitDefaults(entry, imitated[i]))
  if (!isPlainObject(real) || !isPlainObject(imitated)) return real
  const fields = Object.entries(real).flatMap(([field, value]) => {
    if (WHOLE_PARTS.includes(field)) return [[field, omitNulls(value)]]
    if (!(field in imitated)) return []
    return [[field, OWN_CHOICES.includes(field) ? imitated[field] : omitDefaults(value, imitated[field])]]
  })
  return Object.fromEntries(fields)
}

describe('a history of the simulation at a real API server', { timeout: TIMEOUT_MS }, () => {
  const imitation = new SimApiServer(virtualClock())
  /** The real uid or resourceVersion for each imitated one. */
  const realIds = new Map<string, string>()
  let lane: ApiServerLane
  let client: ApiClient
  let watches: readonly Watch[]
  let history: Awaited<ReturnType<typeof recordHistory>>

  function toReal(value: unknown): PlainObject {
    const translate = (id: string): string => realIds.get(id) ?? id
    return JSON.parse(JSON.stringify(value).replace(UID, translate).replace(VERSION, translate))
  }

  /** The real server has objects of its own, such as the namespace kube-system. */
  const isOfHistory = (object: unknown): boolean => [...realIds.values()].includes(textAt(object, 'metadata', 'uid') ?? '')

  /** A known version is never learnt again, so a write must change nothing at the real server if it changed nothing in the imitation. */
  function learnIds(imitated: unknown, real: unknown): void {
    for (const field of ['uid', 'resourceVersion']) {
      const [id, realId] = [textAt(imitated, 'metadata', field), textAt(real, 'metadata', field)]
      if (id !== undefined && realId !== undefined && !realIds.has(id)) realIds.set(id, realId)
    }
  }

  function assertSame(real: unknown, imitated: unknown, title: string): void {
    const expected = toReal(imitated)
    assert.deepEqual({ title, value: omitDefaults(real, expected) }, { title, value: expected })
  }

  /** Returns the status code. */
  async function replay(request: ServerRequest): Promise<number> {
    const { method, path, body, contentType } = request
    const title = `${method} ${path} ${JSON.stringify(body)}`
    const imitated = imitation.answer(request)
    if (method === 'POST' && isInstalled(body)) {
      learnIds(imitated.body, await lane.admin('GET', `${path.split('?')[0]}/${nameOf(body)}`))
      return imitated.status
    }
    const real = await lane.ask(method, path, body && toReal(body), contentType)
    assert.equal(real.status, imitated.status, `${title}: ${real.text}`)
    if (real.status >= 300) assert.equal(textAt(real.json, 'reason'), imitated.body.reason, title)
    else if ('items' in imitated.body) {
      // Only the items of custom resources name their kind.
      const { apiVersion, kind } = listAt(imitated.body, 'items').find(isPlainObject) ?? {}
      const items = listAt(real.json, 'items').filter(isPlainObject).filter(isOfHistory)
      assertSame(
        items.map((item) => ({ apiVersion, kind, ...item })),
        imitated.body.items,
        title,
      )
    } else if (method !== 'DELETE') {
      learnIds(imitated.body, real.json)
      assertSame(real.json, imitated.body, title)
    }
    return real.status
  }

  /** Opens a watch at both servers, each from its present version. */
  async function openWatch(path: string): Promise<Watch> {
    const watch: Watch = { path, real: [], imitated: [] }
    const version = textAt(await lane.admin('GET', path.split('?')[0] ?? ''), 'metadata', 'resourceVersion')
    const opened = Promise.withResolvers<void>()
    const line = (text: string) => void watch.real.push(JSON.parse(text))
    const request = {
      path: `${path}&resourceVersion=${version}`,
      idleTimeoutMs: TIMEOUT_MS,
      signal: new AbortController().signal,
    }
    await Promise.race([opened.promise, client.watch({ ...request, opened: opened.resolve, line })])
    imitation.watch(`${path}&resourceVersion=${imitation.version}`, (event) => watch.imitated.push(event))
    return watch
  }

  async function compareEvents({ path, real, imitated }: Watch): Promise<void> {
    const expected = imitated.filter(({ object }) => !isInstalled(object))
    const listEvents = () => real.filter(({ object }) => isOfHistory(object) && !isInstalled(object))
    await eventually(`${expected.length} events of ${path}`, () => listEvents().length >= expected.length)
    const events = listEvents()
    for (const [i, { object }] of expected.entries()) learnIds(object, at(events[i], 'object')) // A deletion has a version of its own.
    assertSame(events, expected, path)
  }

  before(async () => {
    history = await recordHistory()
    lane = await openLane()
    client = await connectApi({ kubeconfig: lane.server.kubeconfig('admin'), env: {}, userAgent: 'clarion-test/imitation' })
    watches = await Promise.all(history.watches.map(openWatch))
  })
  after(() => {
    client?.close()
    return lane?.end()
  })

  test('each request gets the same status code and the same objects', async () => {
    const codes = new Set<number>()
    const differences: string[] = []
    for (const request of history.requests)
      await replay(request).then(
        (code) => codes.add(code),
        (error) => differences.push(String(error)),
      )
    assert.equal(differences.length, 0, differences.slice(0, MAX_SHOWN).join('\n'))
    assert.deepEqual([...codes].sort(), [200, 201, 404, 409])
  })

  test('each watch gets the same events', async () => {
    for (const watch of watches) await compareEvents(watch)
    const types = new Set(watches.flatMap(({ imitated }) => imitated.map(({ type }) => type)))
    assert.deepEqual([...types].sort(), ['ADDED', 'DELETED', 'MODIFIED'])
  })
})
