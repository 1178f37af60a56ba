import { readConfig } from '@clarion/core'
import { type ConfigItem, configObjectsOf, NO_LISTS, readConfigItem, withItem } from '@clarion/kube'
import { systemClock } from '@clarion/program'
import { describe, expect, test } from '@jest/globals'
import fc from 'fast-check'
import { virtualClock } from 'memberlist-ts'
import { batched, createReviewer } from './review.ts'

test('every request gets a list that began after it, and few lists serve many requests', async () => {
  const command = fc.constantFrom('ask', 'change', 'finish')
  await fc.assert(
    fc.asyncProperty(fc.array(command, { maxLength: 40 }), async (commands) => {
      let world = 0
      let begun = 0
      const clock = virtualClock()
      const running: (() => void)[] = []
      const read = batched(() => {
        begun++
        expect(running).toEqual([])
        const seen = world
        return new Promise<number>((resolve) => running.push(() => resolve(seen)))
      }, clock)
      const answers: Promise<void>[] = []
      for (const each of [...commands, 'finish', 'finish'] as const) {
        const now = world
        if (each === 'change') world++
        if (each === 'ask') answers.push(read().then((seen) => expect(seen).toBeGreaterThanOrEqual(now)))
        if (each === 'finish') running.shift()?.()
        await clock.pass(0)
      }
      await Promise.all(answers)
      expect(begun).toBeLessThanOrEqual(commands.filter((each) => each === 'finish').length + 2)
    }),
  )
})

test('a list that fails fails only the requests that waited for it', async () => {
  const results = [Promise.reject(new Error('no')), Promise.resolve('yes')]
  for (const result of results) result.catch(() => {})
  const read = batched(() => results.shift() ?? Promise.resolve('more'), systemClock)
  await expect(Promise.all([read(), read()])).rejects.toThrow('no')
  expect(await read()).toBe('yes')
})

test('the next list begins after the reviews of the last one, so that they do not use up its timeout', async () => {
  const order: string[] = []
  const lists = [Promise.withResolvers<void>(), Promise.withResolvers<void>()]
  const hasBegun = Promise.withResolvers<void>()
  const pending = lists.values()
  const read = batched(async () => {
    order.push('list')
    hasBegun.resolve()
    await pending.next().value?.promise
  }, systemClock)
  const review = async (name: string) => {
    await Promise.all([read()].map(async (list) => [await list])) // The reviewer awaits its lists in this way.
    order.push(name)
  }
  const first = review('first')
  await hasBegun.promise
  const second = review('second')
  for (const { resolve } of lists) resolve()
  await Promise.all([first, second])
  expect(order).toEqual(['list', 'first', 'list', 'second'])
})

test('a stored object that cannot be read may lose its finalizers, but not get another spec', async () => {
  const config = { pools: [], l2Advertisements: [], bgp: undefined }
  const review = createReviewer({
    namespace: 'metallb-system',
    list: async () => ({ lists: NO_LISTS, unreadable: [] }),
    known: () => ({ config, claims: [], networks: undefined, reservations: new Map(), namespaces: new Map() }),
    clock: virtualClock(),
  })
  const profile = (echoInterval: number, finalizers: readonly string[]) => ({
    metadata: { name: 'slow', namespace: 'metallb-system', finalizers },
    spec: { echoInterval },
  })
  const update = (object: object) =>
    review('BFDProfile', {
      uid: 'u',
      kind: 'BFDProfile',
      operation: 'UPDATE',
      namespace: 'metallb-system',
      name: 'slow',
      object,
      oldObject: profile(5, ['example.com/wait']),
      dryRun: false,
    })
  const message = expect.stringMatching(/^BFDProfile\/slow: BFDProfile spec.echoInterval: /)
  expect(await update(profile(5, []))).toEqual({ warnings: [message] })
  expect(await update(profile(6, []))).toEqual({ refused: { code: 403, message }, warnings: [] })
})

test.each([
  ['is stored meanwhile refuses', true],
  ['was deleted does not refuse', false],
])('an accepted pool that %s a second one that overlaps it', async (_, isStored) => {
  const clock = virtualClock()
  let lists = NO_LISTS
  const review = createReviewer({
    namespace: 'x',
    list: async () => ({ lists, unreadable: [] }),
    known: () => ({ config: configObjectsOf(NO_LISTS), claims: [], reservations: new Map(), namespaces: new Map() }),
    clock,
  })
  const pool = (name: string, range: string) => ({
    metadata: { name, namespace: 'x', resourceVersion: '1' },
    spec: { addresses: [range] },
  })
  const create = (object: ReturnType<typeof pool>) =>
    review('IPAddressPool', {
      uid: 'u',
      kind: 'IPAddressPool',
      operation: 'CREATE',
      namespace: 'x',
      name: object.metadata.name,
      object,
      oldObject: undefined,
      dryRun: false,
    })
  const first = pool('first', '192.0.2.0/28')
  expect((await create(first)).refused).toBeUndefined()
  const second = create(pool('second', '192.0.2.0/27'))
  await clock.pass(100)
  if (isStored)
    lists = withItem(lists, 'IPAddressPool', 'first', readConfigItem('IPAddressPool', first) as ConfigItem<'IPAddressPool'>)
  await clock.pass(1_900)
  expect((await second).refused?.code).toBe(isStored ? 403 : undefined)
})

describe('an unchanged object', () => {
  const pool = (name: string, range: string, labels = {}) => ({
    metadata: { name, namespace: 'x', resourceVersion: '1', labels },
    spec: { addresses: [range] },
  })
  type Pool = ReturnType<typeof pool>
  const [lan, overlapping, other] = [pool('lan', '192.0.2.0/28'), pool('wide', '192.0.2.0/27'), pool('other', '198.51.100.0/28')]
  const listsWith = (pools: readonly Pool[]) =>
    pools.reduce(
      (lists, one) =>
        withItem(lists, 'IPAddressPool', one.metadata.name, readConfigItem('IPAddressPool', one) as ConfigItem<'IPAddressPool'>),
      NO_LISTS,
    )

  /** The API server has the pools `listed`, and the watch cache has `cached`, if it is complete. */
  async function update(object: Pool, oldObject: Pool, listed: readonly Pool[], cached: readonly Pool[] | undefined) {
    const objects = configObjectsOf(listsWith(cached ?? []))
    let hasListed = false
    const review = createReviewer({
      namespace: 'x',
      async list() {
        hasListed = true
        return { lists: listsWith(listed), unreadable: [] }
      },
      known: () => ({ config: objects, claims: [], reservations: new Map(), namespaces: new Map() }),
      stored: () => cached && { objects, read: readConfig(objects) },
      clock: virtualClock(),
    })
    const request = { uid: 'u', kind: 'IPAddressPool', operation: 'UPDATE', namespace: 'x', name: object.metadata.name } as const
    const verdict = await review('IPAddressPool', { ...request, object, oldObject, dryRun: true })
    return { ...verdict, hasListed }
  }

  test.each([
    ['that is valid', lan, [lan, other], []],
    ['that is invalid', overlapping, [lan, overlapping], [expect.stringContaining('overlaps with')]],
    ['beside an invalid one', other, [lan, overlapping, other], [expect.stringContaining('has no effect until')]],
  ])('%s gets the usual warnings without a list', async (_, object, pools, warnings) => {
    expect(await update(object, object, pools, pools)).toEqual({ warnings, hasListed: false })
    expect(await update(object, object, pools, undefined)).toEqual({ warnings, hasListed: true })
  })

  test('is validated against a list if the watch cache has another version of it', async () => {
    const verdict = await update(overlapping, overlapping, [lan, overlapping], [lan, pool('wide', '203.0.113.0/27')])
    expect(verdict).toEqual({ warnings: [expect.stringContaining('overlaps with')], hasListed: true })
  })

  test('is refused as soon as a label changes, if it is invalid', async () => {
    const pools = [lan, overlapping]
    const verdict = await update(pool('wide', '192.0.2.0/27', { team: 'a' }), overlapping, pools, pools)
    expect(verdict).toMatchObject({ refused: { code: 403 }, hasListed: true })
  })
})
