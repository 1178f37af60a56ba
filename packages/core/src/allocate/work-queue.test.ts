import { describe, expect, test } from '@jest/globals'
import fc from 'fast-check'
import { SortedKeys, WorkQueue } from './work-queue.ts'

function whileWriting(...keys: string[]) {
  const queue = new WorkQueue(byText)
  for (const key of keys) queue.beginWrites(key, [])
  return { queue, end: (key: string) => [queue.endWrites(key), queue.take(9)] }
}

test('events of a Service wait until its effects are done, events of others do not', () => {
  const { queue, end } = whileWriting('a')
  queue.mark(['a', 'b'])
  expect(queue.take(9)).toEqual(['b'])
  expect(end('a')).toEqual([false, ['a']])
})

test('a Service that is marked during its own plan waits for the writes of that plan', () => {
  const { queue, end } = whileWriting()
  queue.mark(['a', 'b'])
  queue.beginWrites('a', [])
  expect(queue.take(9)).toEqual(['b'])
  expect(end('a')).toEqual([false, ['a']])
})

test('Services with open effects at a new configuration are judged when the last of them is done, and not planned before', () => {
  const { queue, end } = whileWriting('a', 'b')
  queue.deferUntilWritesEnd()
  queue.beginWrites('later', [])
  expect(end('a')).toEqual([false, []])
  queue.mark(['a'])
  expect(queue.take(9)).toEqual([])
  expect(end('b')).toEqual([true, ['a', 'b']])
  expect([end('later'), queue.size, queue.writing.size]).toEqual([[false, []], 0, 0])
})

test('two configurations in a row: all their open Services are judged at once, at the end', () => {
  const { queue, end } = whileWriting('a', 'b')
  queue.deferUntilWritesEnd()
  end('a')
  queue.beginWrites('c', [])
  queue.deferUntilWritesEnd()
  expect(end('b')).toEqual([false, []])
  expect(end('c')).toEqual([true, ['a', 'b', 'c']])
})

const byText = (a: string, b: string) => (a < b ? -1 : Number(a > b))

describe('SortedKeys', () => {
  test('is a sorted set that gives its first items, whatever is added in between', () => {
    const step = fc.oneof(
      fc.record({ add: fc.array(fc.string({ maxLength: 2 }), { maxLength: 20 }) }),
      fc.record({ take: fc.nat(8) }),
    )
    let taken = 0
    fc.assert(
      fc.property(fc.array(step), (steps) => {
        const queue = new SortedKeys(byText)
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
