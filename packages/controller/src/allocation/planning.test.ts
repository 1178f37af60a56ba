import { describe, expect, test } from '@jest/globals'
import fc from 'fast-check'
import { virtualClock } from 'memberlist-ts'
import { Planning, WorkQueue } from './planning.ts'

function whileWriting(...keys: string[]) {
  const planned: string[] = []
  const planning = new Planning({
    clock: virtualClock(),
    order: byText,
    mayPlan: () => true,
    plan: (some) => planned.push(...some),
    onPassDone() {},
  })
  for (const key of keys) planning.beginWrites(key)
  const pass = async () => {
    planning.schedulePass()
    await Promise.resolve()
    return planned.splice(0)
  }
  return { planning, pass, end: async (key: string) => [planning.endWrites(key), await pass()] }
}

test('events of a Service wait until its effects are done, events of others do not', async () => {
  const { planning, pass, end } = whileWriting('a')
  planning.mark(['a', 'b'])
  expect(await pass()).toEqual(['b'])
  expect(await end('a')).toEqual([false, ['a']])
})

test('Services with open effects at a new configuration are judged when the last of them is done, and not planned before', async () => {
  const { planning, pass, end } = whileWriting('a', 'b')
  planning.deferUntilWritesEnd()
  planning.beginWrites('later')
  expect(await end('a')).toEqual([false, []])
  planning.mark(['a'])
  expect(await pass()).toEqual([])
  expect(await end('b')).toEqual([true, ['a', 'b']])
  expect([await end('later'), planning.idle]).toEqual([[false, []], true])
})

test('two configurations in a row: all their open Services are judged at once, at the end', async () => {
  const { planning, end } = whileWriting('a', 'b')
  planning.deferUntilWritesEnd()
  await end('a')
  planning.beginWrites('c')
  planning.deferUntilWritesEnd()
  expect(await end('b')).toEqual([false, []])
  expect(await end('c')).toEqual([true, ['a', 'b', 'c']])
})

const byText = (a: string, b: string) => (a < b ? -1 : Number(a > b))

describe('WorkQueue', () => {
  test('is a sorted set that gives its first items, whatever is added in between', () => {
    const step = fc.oneof(
      fc.record({ add: fc.array(fc.string({ maxLength: 2 }), { maxLength: 20 }) }),
      fc.record({ take: fc.nat(8) }),
    )
    let taken = 0
    fc.assert(
      fc.property(fc.array(step), (steps) => {
        const queue = new WorkQueue(byText)
        const duplicate = new Set<string>()
        for (const one of steps) {
          if ('add' in one) {
            for (const key of one.add) {
              queue.add(key)
              duplicate.add(key)
            }
          } else {
            const first = [...duplicate].sort(byText).slice(0, one.take)
            expect(queue.take(one.take)).toEqual(first)
            for (const key of first) duplicate.delete(key)
            taken += first.length
          }
          expect(queue.size).toBe(duplicate.size)
        }
      }),
    )
    expect(taken).toBeGreaterThan(100)
  })
})
