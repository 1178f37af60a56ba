import { DONE, Refusals, refuse } from '@clarion/cluster'
import type { Outcome } from '@clarion/core'
import { describe, expect, test } from '@jest/globals'
import { virtualClock } from 'memberlist-ts'
import { ReportQueue } from './report-queue.ts'

const AWAY = refuse('Unavailable', 'away')

const of = (object: string) => ({ object, effect: 'write-pool-status' }) as const

function latest() {
  const clock = virtualClock()
  const tried: string[] = []
  const one = new ReportQueue(clock, () => 1, new Refusals({ clock, random: () => 1, log() {} }))
  const attempt =
    (name: string, ...outcomes: (Outcome | Promise<Outcome>)[]) =>
    async () => {
      tried.push(name)
      return outcomes.length > 1 ? (outcomes.shift() ?? DONE) : (outcomes[0] ?? DONE)
    }
  return { clock, tried, one, attempt }
}

describe('writes of a state', () => {
  test('return the result of the first try, and are repeated until they are done', async () => {
    const { clock, tried, one, attempt } = latest()
    expect(await one.run(of('a'), attempt('1', AWAY, AWAY, AWAY, DONE))).toEqual(AWAY)
    await clock.pass(60_000)
    expect(tried).toEqual(['1', '1', '1', '1'])
    expect(clock.waiting()).toBe(0)
  })

  test('of 1,000 objects try a server that is away 24 times a second, hold up no other write, and are all done later', async () => {
    const { clock, one, attempt } = latest()
    const outcomes: Outcome[] = []
    const write = async () => {
      const outcome = clock.now() < backAt ? AWAY : DONE
      outcomes.push(outcome)
      return outcome
    }
    const backAt = clock.now() + 10_000
    for (let i = 0; i < 1_000; i++) void one.run(of(`status ${i}`), () => one.pace(write))
    expect(await one.run(of('lost nodes'), attempt('urgent'))).toEqual(DONE)
    await clock.pass(12_000)
    expect(outcomes.filter(({ done }) => !done)).toHaveLength(240)
    expect(outcomes.filter(({ done }) => done)).toHaveLength(1_000)
    expect(clock.waiting()).toBe(0)
  })

  test.each(['Forbidden', 'Invalid', 'NotFound', 'AlreadyExists'] as const)(
    'are repeated after %s, also across outages',
    async (why) => {
      const { clock, tried, one, attempt } = latest()
      await one.run(of('a'), attempt('old', refuse(why, 'no')))
      await one.run(of('a'), attempt('new', AWAY, refuse(why, 'no'), AWAY, DONE))
      await clock.pass(60_000)
      expect([tried, clock.waiting()]).toEqual([['old', 'new', 'new', 'new', 'new'], 0])
    },
  )

  test.each([{ endsWith: ['NotFound'] as const }, { isWanted: () => false }])('end if they are not needed: %j', async (more) => {
    const { clock, tried, one, attempt } = latest()
    await one.run({ ...of('a'), ...more }, attempt('1', refuse('NotFound', 'no')))
    await clock.pass(60_000)
    expect([tried, clock.waiting()]).toEqual([['1'], 0])
  })

  test('are replaced by newer ones, also while they wait for another try', async () => {
    const { clock, tried, one, attempt } = latest()
    await one.run(of('a'), attempt('old', AWAY))
    expect(await one.run(of('a'), attempt('new'))).toEqual(DONE)
    await clock.pass(60_000)
    expect(tried).toEqual(['old', 'new'])
  })

  test('of one object run one at a time, and only the last waiting one is done', async () => {
    const { tried, one, attempt } = latest()
    const gate = Promise.withResolvers<Outcome>()
    const outcomes = [
      one.run(of('a'), attempt('1', gate.promise)),
      one.run(of('a'), attempt('2')),
      one.run(of('a'), attempt('3')),
      one.run(of('b'), attempt('other')),
    ]
    expect(await outcomes[3]).toEqual(DONE)
    expect(tried).toEqual(['1', 'other'])
    gate.resolve(DONE)
    expect(await Promise.all(outcomes)).toMatchObject([DONE, DONE, DONE, DONE])
    expect(tried).toEqual(['1', 'other', '3'])
  })

  test('that were replaced fail if their replacement does', async () => {
    const { one, attempt } = latest()
    const outcomes = [one.run(of('a'), attempt('1')), one.run(of('a'), attempt('2')), one.run(of('a'), attempt('3', AWAY))]
    expect(await Promise.all(outcomes)).toEqual([DONE, AWAY, AWAY])
  })

  test('that come during another try are next', async () => {
    const { clock, tried, one, attempt } = latest()
    const gate = Promise.withResolvers<Outcome>()
    await one.run(of('a'), attempt('old', AWAY, gate.promise))
    await clock.pass(1_500)
    const newer = one.run(of('a'), attempt('new'))
    expect(tried).toEqual(['old', 'old'])
    gate.resolve(AWAY)
    expect(await newer).toEqual(DONE)
    await clock.pass(60_000)
    expect(tried).toEqual(['old', 'old', 'new'])
  })

  test('end when the writer is closed', async () => {
    const { clock, tried, one, attempt } = latest()
    await one.run(of('a'), attempt('1', AWAY))
    one.close()
    expect(await one.run(of('b'), attempt('2'))).toMatchObject({ why: 'Unavailable' })
    await clock.pass(60_000)
    expect(tried).toEqual(['1'])
  })
})
