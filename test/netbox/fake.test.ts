/** The fake gives the answers that NetBox 4.6.8 gave. exchanges.jsonl has the plan, and then the exchanges in their order. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from '@jest/globals'
import { FakeNetBox } from './fake.ts'

const readExchanges = (file: string) =>
  readFileSync(join(import.meta.dirname, file), 'utf8')
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line))
const [about, ...exchanges] = readExchanges('exchanges.jsonl')

/** The fake's clock reads the times of the recording. */
const times: string[] = []
const netbox = new FakeNetBox(about.plan, () => times.shift() ?? '')
const named = (name: string) => exchanges.find((one) => one.name === name)
// The plan does not list descriptions and times.
for (const { id, description, last_updated } of named('addresses').response.body.results)
  Object.assign(netbox.lists['ip-addresses'][id - 1] ?? {}, { description, last_updated })

/** People made these edits between the exchanges, as their notes and the counts tell. */
const BEFORE: Readonly<Record<string, () => unknown>> = {
  'create-duplicate-in-vrf-without-enforce-unique': () => netbox.add('ip-addresses', { address: '203.0.113.9/24', vrf: 2 }),
  'page-2-by-offset-after-a-deletion': () => [2, 9, 11].map((id) => netbox.remove('ip-addresses', id)),
}
const TROUBLES: Readonly<Record<string, string>> = {
  'create-without-view-on-tags': 'tags-hidden',
  'redis-down': 'redis-down',
  'database-down': 'database-down',
}
const SHORTENED = 'limit-above-maximum'

const requestOf = ({ headers, ...request }: { method: string; path: string; headers: Record<string, string> }) => ({
  ...request,
  headers: Object.fromEntries(Object.entries(headers).map(([name, value]) => [name.toLowerCase(), value])),
})

test('the recording is whole', () => expect([about.netbox, exchanges.length]).toEqual(['4.6.8', 55]))

test.each(exchanges.filter(({ name }) => name !== SHORTENED))('$name', ({ name, request, response }) => {
  BEFORE[name]?.()
  netbox.trouble = request.token ?? TROUBLES[name]
  const written = request.method === 'GET' ? [] : [response.body ?? []].flat()
  times.splice(
    0,
    times.length,
    ...written.flatMap((one) => [...(request.method === 'POST' ? [one.created] : []), one.last_updated]),
  )
  expect(netbox.answer(requestOf(request))).toEqual(response)
})

test(`${SHORTENED}, of which the recording has only the first results`, () => {
  const { request, response } = named(SHORTENED)
  const records = Array.from({ length: 1_200 }, (_, n) => ({ address: `198.18.${n >> 8}.${n & 255}/20` }))
  const answer = new FakeNetBox({ tags: ['clarion-prod'], 'ip-addresses': records }).answer(requestOf(request))
  expect(answer).toEqual({ ...response, body: { ...response.body, results: expect.arrayContaining(response.body.results) } })
  expect(answer).toHaveProperty('body.results.length', 1_000)
})

test.each(readExchanges('refused-deletions.jsonl'))('$name', ({ name, request, response }) => {
  const refusing = new FakeNetBox({ tags: ['clarion-prod'] }, () => '2026-12-26T08:09:43.381915Z')
  refusing.add('ip-addresses', { address: '192.0.2.134/24', tags: [1], dependent: 'office: Termination 1 (1)' }).id = 8
  refusing.trouble = name === 'delete-without-permission' ? 'no-delete' : undefined
  expect(refusing.answer(requestOf({ ...request, path: request.path.replace('/netbox', '') }))).toEqual(response)
})
