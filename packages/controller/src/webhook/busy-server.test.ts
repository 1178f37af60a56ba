/** The API server answers the webhook's lists with 429, so the webhook judges by its watch cache. */
import {
  type AdmissionVerdict,
  type ApiFailure,
  type ConfigItem,
  configObjectsOf,
  NO_LISTS,
  readConfigItem,
  withItems,
} from '@clarion/kube'
import { expect, test } from '@jest/globals'
import { virtualClock } from 'memberlist-ts'
import { REMEMBERED_MS } from './admitted.ts'
import { createReviewer } from './review.ts'

const namespace = 'edge'
const BUSY = { status: 429, message: 'too many requests' }
const OVERLAP = { code: 403, message: expect.stringContaining('overlaps') }
const TRY_AGAIN = { code: 500, message: expect.stringContaining('try again') }

const pool = (name: string, range: string): object => ({
  metadata: { name, namespace, resourceVersion: '7' },
  spec: { addresses: [range] },
})

/** `cached` has the range of each pool in the watch cache. */
function openWebhook(cached: Map<string, string>, failure: Partial<ApiFailure> = BUSY, isComplete = true) {
  const clock = virtualClock()
  const readItem = ([name, range]: readonly [string, string]) =>
    [name, readConfigItem('IPAddressPool', pool(name, range)) as ConfigItem<'IPAddressPool'>] as const
  const readCache = () => configObjectsOf(withItems(NO_LISTS, 'IPAddressPool', Array.from(cached, readItem)))
  const review = createReviewer({
    namespace,
    list: async () => ({ ok: false, ...failure }) as ApiFailure,
    known: () => ({ config: readCache(), claims: [], reservations: new Map(), namespaces: new Map() }),
    isCacheComplete: () => isComplete,
    clock,
  })
  /** Creates or edits a pool, and resolves with the refusal. */
  async function apply(name: string, range: string): Promise<AdmissionVerdict['refused']> {
    const oldRange = cached.get(name)
    const oldObject = oldRange === undefined ? undefined : pool(name, oldRange)
    const operation = oldObject === undefined ? 'CREATE' : 'UPDATE'
    const request = { uid: 'u', kind: 'IPAddressPool', operation, namespace, name, dryRun: false } as const
    return (await review('IPAddressPool', { ...request, object: pool(name, range), oldObject })).refused
  }
  return { clock, apply }
}

test('a valid pool is admitted, and one that overlaps a cached pool is refused', async () => {
  const { apply } = openWebhook(new Map([['lan', '192.0.2.0/28']]))
  const refusals = await Promise.all([apply('dmz', '198.51.100.0/28'), apply('wide', '192.0.2.0/27')])
  expect(refusals).toEqual([undefined, OVERLAP])
})

test.each([
  ['new pools', {}],
  ['edits', { a: '198.51.100.0/28', b: '203.0.113.0/28' }],
])('of two overlapping %s that arrive together, only the first is admitted', async (_, ranges) => {
  const cached = new Map<string, string>(Object.entries(ranges))
  const { clock, apply } = openWebhook(cached)
  const refusals = Promise.all([apply('a', '192.0.2.0/28'), apply('b', '192.0.2.0/27')])
  await clock.pass(100)
  cached.set('a', '192.0.2.0/28')
  await clock.pass(REMEMBERED_MS)
  expect(await refusals).toEqual([undefined, OVERLAP])
})

test.each([
  ['a list without an answer', { message: 'timed out' }, true],
  ['status 503', { status: 503, message: 'unavailable' }, true],
  ['status 504', { status: 504, message: 'the cache lags' }, true],
  ['status 429 while the watch cache is incomplete', BUSY, false],
])('after %s, a valid pool must be sent again', async (_, failure, isComplete) => {
  const { apply } = openWebhook(new Map(), failure, isComplete)
  expect(await apply('lan', '192.0.2.0/28')).toEqual(TRY_AGAIN)
})
