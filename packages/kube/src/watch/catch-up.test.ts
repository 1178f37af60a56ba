/** The direct read of a reflector, with a real store, and a watch that delivers only when the test says so. */
import { textAt } from '@clarion/kinds'
import { expect, test } from '@jest/globals'
import { virtualClock } from 'memberlist-ts'
import type { ApiAnswer, ApiRequest, WatchRequest } from '../client/client.ts'
import { answered, noAnswer } from '../client/failure.ts'
import type { AnswerEnd } from '../client/reading.ts'
import { Reflector, TIMING } from './reflector.ts'
import { ObjectStore } from './store.ts'

const object = (name: string, version: number) => ({ metadata: { name, uid: name, resourceVersion: String(version) } })
const listOf = (version: number, ...items: readonly object[]): ApiAnswer => ({
  ok: true,
  body: { metadata: { resourceVersion: String(version) }, items },
})

/** The first list has the object `a`, at version 10. */
async function start() {
  const clock = virtualClock()
  const changes: string[] = []
  const watches: { readonly from: string | null; readonly line: WatchRequest['line']; end(how: AnswerEnd): void }[] = []
  const server = { answer: async (): Promise<ApiAnswer> => listOf(10, object('a', 5)), rewinds: 0, parsedItems: 0 }
  const request = async ({ shorten = (text) => text }: ApiRequest): Promise<ApiAnswer> => {
    const answer = await server.answer()
    if (!answer.ok) return answer
    const body = JSON.parse(shorten(JSON.stringify(answer.body)))
    server.parsedItems += body.items?.length ?? 0
    return { ok: true, body }
  }
  const watch = ({ path, opened, line, signal }: WatchRequest) =>
    new Promise<AnswerEnd>((end) => {
      opened()
      signal.addEventListener('abort', () => end({ ok: true }))
      watches.push({ from: new URL(path, 'http://server').searchParams.get('resourceVersion'), line, end })
    })
  const reflector = new Reflector({
    client: { request, watch },
    collection: { path: '/things', query: {} },
    sink: new ObjectStore({
      kind: 'Thing',
      project: (thing) => ({ view: textAt(thing, 'metadata', 'resourceVersion') }),
      changed: (key, view) => changes.push(`${key} ${view ?? 'deleted'}`),
      fault() {},
      emptied() {},
    }),
    clock,
    random: () => 1,
    timing: TIMING,
    onTrouble() {},
    rewound: () => server.rewinds++,
  })
  void reflector.run()
  await clock.pass(5_000)
  changes.length = 0
  const send = (type: string, thing: object) => watches.at(-1)?.line(JSON.stringify({ type, object: thing }))
  return { clock, reflector, server, changes, watches, send }
}

test('it brings what the watch has missed, and the late events do not take that back', async () => {
  const { reflector, server, changes, watches, send } = await start()
  server.answer = async () => listOf(20, object('c', 14))
  expect(await reflector.catchUp()).toBeUndefined()
  send('MODIFIED', object('a', 11))
  send('ADDED', object('b', 12))
  send('BOOKMARK', object('', 12))
  send('ADDED', object('d', 21))
  expect([changes, watches.length]).toEqual([['c 14', 'a deleted', 'd 21'], 1])
})

test('it parses the items only if they differ from the last ones', async () => {
  const { reflector, server, changes } = await start()
  const parsed: number[] = []
  for (const list of [listOf(20, object('a', 5)), listOf(21, object('a', 5)), listOf(23, object('a', 22))]) {
    server.parsedItems = 0
    server.answer = async () => list
    expect(await reflector.catchUp()).toBeUndefined()
    parsed.push(server.parsedItems)
  }
  expect([parsed, changes, reflector.newest]).toEqual([[1, 0, 1], ['a 22'], '23'])
})

test('the same items as last time still remove an object that the watch has brought meanwhile', async () => {
  const { reflector, server, changes, send } = await start()
  server.answer = async () => listOf(20, object('a', 5))
  await reflector.catchUp()
  send('ADDED', object('b', 21))
  server.answer = async () => listOf(30, object('a', 5))
  await reflector.catchUp()
  expect(changes).toEqual(['b 21', 'b deleted'])
})

test('the same items as last time do not hide a restored etcd', async () => {
  const { reflector, server } = await start()
  server.answer = async () => listOf(20, object('a', 5))
  await reflector.catchUp()
  server.answer = async () => listOf(15, object('a', 5))
  expect(await reflector.catchUp()).toMatchObject({ reason: 'Rewound' })
})

test('a list that the watch has overtaken changes nothing', async () => {
  const { reflector, server, changes, send } = await start()
  server.answer = async () => {
    send('DELETED', object('a', 30))
    return listOf(20, object('a', 5))
  }
  expect([await reflector.catchUp(), changes]).toEqual([undefined, ['a deleted']])
})

test('the next watch begins at the version of that list', async () => {
  const { clock, reflector, server, watches } = await start()
  server.answer = async () => listOf(20, object('a', 5))
  await reflector.catchUp()
  watches[0]?.end({ ok: true })
  await clock.pass(1_000)
  expect(watches.map(({ from }) => from)).toEqual(['10', '20'])
})

test.each([
  [answered(429, {}, 1_000), true],
  [noAnswer('TimedOut', 'silence'), true],
  [{ ok: true, body: {} } as const, true],
  [answered(403, {}, undefined), false],
  [answered(404, {}, undefined), false],
])('the answer %j leaves the cache and the watch as they are, and is a failure: %s', async (answer, fails) => {
  const { reflector, server, changes, send } = await start()
  server.answer = async () => answer
  expect((await reflector.catchUp()) !== undefined).toBe(fails)
  send('ADDED', object('b', 11))
  expect(changes).toEqual(['b 11'])
})

test('a list from a restored etcd fails, and starts a relist', async () => {
  const { clock, reflector, server, changes } = await start()
  server.answer = async () => listOf(4, object('a', 3))
  expect(await reflector.catchUp()).toMatchObject({ reason: 'Rewound' })
  await clock.pass(1_000)
  expect([server.rewinds, changes]).toEqual([1, ['a 3']])
})

test('it does not interfere with a relist that is under way', async () => {
  const { clock, reflector, server, changes } = await start()
  server.answer = () => new Promise(() => {})
  reflector.relist()
  await clock.pass(0)
  server.answer = async () => listOf(20)
  expect([await reflector.catchUp(), changes]).toMatchObject([{ ok: false }, []])
})
