import type { ServiceView } from '@clarion/core'
import { expect, test } from '@jest/globals'
import { type Depth, sweepServices } from './sweep.ts'
import type { Trial } from './trial.ts'

/** `works` gets the number of the Service, and the number of trials before this one. */
async function sweep(works: (service: number, before: number) => boolean) {
  const views = Array.from({ length: 200 }, (_, i) => ({ key: `${i}` }) as ServiceView)
  const depths = views.map((): Depth[] => [])
  const progress: number[] = []
  let before = 0
  const tryService = async (service: ServiceView, depth: Depth) => {
    depths[Number(service.key)]?.push(depth)
    const accepted = Number(works(Number(service.key), before++))
    return { service, ports: [{ accepted }], failure: accepted ? undefined : {} } as unknown as Trial
  }
  const pace = { headStartMs: 1_000, inSampleMs: 0, betweenServicesMs: 0 }
  const trials = (await sweepServices(views, tryService, (done) => progress.push(done), pace)) as readonly Trial[]
  expect(progress).toEqual(views.map((_, i) => i + 1))
  const blamed = trials.filter(({ failure, whyInconclusive }) => failure && !whyInconclusive).length
  return { depths, blamed, doubted: trials.filter(({ whyInconclusive }) => whyInconclusive).length }
}

test('beyond the sample, a healthy Service gets one connection', async () => {
  expect((await sweep(() => true)).depths).toEqual([...Array(16).fill(['each node']), ...Array(184).fill(['one connection'])])
})

test('each failure is tried again, and only the first ones in depth', async () => {
  const { depths } = await sweep((service) => service < 160)
  expect([159, 175, 176].map((i) => depths[i]?.slice(1))).toEqual([[], ['each node'], ['each port']])
})

test.each<[string, Parameters<typeof sweep>[0], number, number]>([
  ['every fifth is broken', (service) => service % 5 > 0, 40, 0],
  ['the last ones are broken', (service) => service < 160, 40, 0],
  ['all are broken', () => false, 200, 0],
  ['a ban begins within the sample', (_, before) => before < 5, 0, 195],
  ['a limit passes every fourth connection', (_, before) => before < 40 || before % 4 === 0, 0, 120],
  ['a limit does not excuse the sample', (service, before) => service > 0 && (before < 40 || before % 4 === 0), 1, 120],
  ['one lost control excuses nothing', (service, before) => service < 160 && (service > 0 || before === 0), 40, 0],
  ['one connection is lost', (_, before) => before !== 99, 0, 1],
])('%s', async (_, works, blamed, doubted) => expect(await sweep(works)).toMatchObject({ blamed, doubted }))
