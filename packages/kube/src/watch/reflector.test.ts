import { beforeEach, describe, expect, test } from '@jest/globals'
import { type VirtualClock, virtualClock } from 'memberlist-ts'
import type { ApiAnswer, ApiRequest, WatchRequest } from '../client/client.ts'
import { answered, noAnswer } from '../client/failure.ts'
import type { AnswerEnd } from '../client/reading.ts'
import { Reflector, TIMING } from './reflector.ts'

const SILENT = noAnswer('TimedOut', 'nothing was heard for too long')

/** A server with one version of an empty collection. */
class Server {
  version = 7
  reachable = true
  returned = new AbortController().signal
  /** Called before each page of a list; true: more pages follow. */
  hasMore = () => false
  readonly lists: string[] = []
  readonly watches: {
    readonly from: string | null
    readonly line: (text: string) => void
    readonly end: (end: AnswerEnd) => void
  }[] = []

  request = async ({ path }: ApiRequest): Promise<ApiAnswer> => {
    this.lists.push(path)
    if (!this.reachable) return noAnswer('Unreachable', 'connect ECONNREFUSED')
    const more = this.hasMore() ? { continue: 'there' } : {}
    return { ok: true as const, body: { metadata: { resourceVersion: String(this.version), ...more }, items: [] } }
  }

  watch = async ({ path, opened, line, signal }: WatchRequest): Promise<AnswerEnd> => {
    if (!this.reachable) return noAnswer('Unreachable', 'connect ECONNREFUSED')
    opened()
    line(JSON.stringify({ type: 'BOOKMARK', object: { metadata: { resourceVersion: String(++this.version) } } }))
    return new Promise((end) => {
      signal.addEventListener('abort', () => end(noAnswer('Unreachable', 'aborted')))
      this.watches.push({ from: new URL(path, 'http://server').searchParams.get('resourceVersion'), line, end })
    })
  }
}

let clock: VirtualClock
let server: Server
let troubles: (string | undefined)[]
let reflector: Reflector

beforeEach(async () => {
  clock = virtualClock()
  server = new Server()
  troubles = []
  reflector = new Reflector({
    client: server,
    collection: { path: '/api/v1/nodes', query: {} },
    sink: { begin() {}, put() {}, end() {}, remove() {} },
    clock,
    random: () => 1,
    timing: TIMING,
    onTrouble: (trouble) => void troubles.push(trouble?.why),
  })
  void reflector.run()
  await clock.pass(0)
  expect(server.watches).toHaveLength(1)
})

describe('a watch that was open', () => {
  test.each([SILENT, noAnswer('Unreachable', 'read ETIMEDOUT')])(
    'and is given up continues from its last version: %j',
    async (end) => {
      await clock.pass(TIMING.idleTimeoutMs)
      server.watches[0]?.end(end)
      await clock.pass(10_000)
      expect(server.watches.map(({ from }) => from)).toEqual(['7', '8'])
      expect(troubles.filter(Boolean)).toEqual([])
    },
  )

  test('causes a report if it cannot be opened again, until it can', async () => {
    await clock.pass(TIMING.idleTimeoutMs)
    server.reachable = false
    server.watches[0]?.end(SILENT)
    await clock.pass(10_000)
    expect(troubles.at(-1)).toBe('Unavailable')
    server.reachable = true
    await clock.pass(60_000)
    expect(server.watches.map(({ from }) => from)).toEqual(['7', '8'])
    expect(troubles.at(-1)).toBeUndefined()
  })

  test('and breaks at once causes a report', async () => {
    await clock.pass(100)
    server.watches[0]?.end(noAnswer('Unreachable', 'read ECONNRESET'))
    await clock.pass(0)
    expect(troubles.at(-1)).toBe('Unavailable')
  })
})

describe('an error among the events', () => {
  const error = (code: number, details: object = {}) =>
    JSON.stringify({ type: 'ERROR', object: { kind: 'Status', code, details } })

  test('that pushes back is waited for, and the watch continues from its last version', async () => {
    await clock.pass(10_000)
    server.version = 20
    server.watches[0]?.line(error(429, { retryAfterSeconds: 5 }))
    await clock.pass(4_999)
    expect([server.watches.length, server.lists.length]).toEqual([1, 1])
    await clock.pass(1_000)
    expect(server.watches.map(({ from }) => from)).toEqual(['7', '8'])
  })

  test.each([410, 500])('with code %i means a new list', async (code) => {
    await clock.pass(10_000)
    server.version = 20
    server.watches[0]?.line(error(code))
    await clock.pass(1_000)
    expect(server.watches.map(({ from }) => from)).toEqual(['7', '20'])
  })
})

test('a list that is requested during a list comes after it, because the first pages may be too old', async () => {
  let pages = 0
  server.hasMore = () => {
    pages++
    if (pages === 2) reflector.relist()
    return pages === 1
  }
  reflector.relist()
  await clock.pass(1_000)
  expect(server.lists).toEqual([1, 2, 3, 4].map((n) => expect.stringMatching(n === 3 ? 'continue=there' : /limit=500$/)))
  expect(server.watches).toHaveLength(2)
})

test('a list whose next page expires comes in one piece, without a report', async () => {
  const { request } = server
  server.hasMore = () => server.lists.at(-1)?.includes('limit=') === true
  server.request = async (asked) =>
    asked.path.includes('continue=') ? answered(410, { reason: 'Expired' }, undefined) : request(asked)
  reflector.relist()
  await clock.pass(1_000)
  expect(troubles.filter(Boolean)).toEqual([])
  expect(server.lists.slice(1)).toEqual([expect.stringMatching(/limit=500$/), '/api/v1/nodes'])
  expect(server.watches).toHaveLength(2)
})

test('the server ends a quiet watch regularly before the client gives it up', () => {
  expect(TIMING.watchSeconds * 1.1 * 1_000).toBeLessThan(TIMING.idleTimeoutMs)
  expect(TIMING.idleTimeoutMs).toBe(300_000)
})

test.each([
  [12_000, 50],
  [6_000, 100],
  [500, 500],
  [1_000_000, 25],
])('objects of %i characters come in pages of %i', async (each, limit) => {
  server.request = async ({ path, onLength }) => {
    server.lists.push(path)
    onLength?.(2 * each)
    return {
      ok: true,
      body: { metadata: { resourceVersion: '9', continue: path.includes('continue') ? '' : 'there' }, items: [{}, {}] },
    }
  }
  reflector.relist()
  await clock.pass(1_000)
  expect(server.lists.at(-1)).toBe(`/api/v1/nodes?limit=${limit}&continue=there`)
})

describe('after a long outage', () => {
  let returning: AbortController
  beforeEach(async () => {
    returning = new AbortController()
    server.returned = returning.signal
    server.reachable = false
    server.watches[0]?.end(SILENT)
    await clock.pass(63_000)
    server.reachable = true
  })

  /** Returns the number of refused requests. */
  async function refuseFor(ms: number): Promise<number> {
    const { request } = server
    let refused = 0
    server.request = async () => {
      refused++
      return answered(403, { reason: 'Forbidden' }, undefined)
    }
    returning.abort()
    await clock.pass(ms)
    server.request = request
    return refused
  }

  test.each([0, 1_500, 9_000])('the watch is back a second after a starting server has refused for %i ms', async (ms) => {
    await refuseFor(ms)
    await clock.pass(1_000)
    expect(server.watches).toHaveLength(2)
  })

  test('a refusal that lasts is seldom tried again', async () => {
    await refuseFor(60_000)
    expect(await refuseFor(300_000)).toBe(10)
  })
})
