import { describe, expect, test } from '@jest/globals'
import fc from 'fast-check'
import { type Answered, FIRST_WINDOW, MAX_IN_FLIGHT, resizeWindow, Slots, type Window } from './window.ts'

const well = (window: Window): Window => resizeWindow(window, { inFlight: window.size, pushedBack: false })
const refused = (window: Window): Window => resizeWindow(window, { inFlight: window.size, pushedBack: true })
const times = (count: number, step: (window: Window) => Window, from: Window): Window =>
  Array.from({ length: count }).reduce<Window>(step, from)

describe('the window', () => {
  test('is as wide as allowed if the server accepts it', () => {
    expect(times(1_000, well, FIRST_WINDOW).size).toBe(MAX_IN_FLIGHT)
  })

  test('a refusal by the server halves it, but two always remain', () => {
    expect(refused(FIRST_WINDOW).size).toBe(MAX_IN_FLIGHT / 2)
    expect(times(10, refused, FIRST_WINDOW).size).toBe(2)
  })

  test('a successful round widens it by one, an incomplete round does not', () => {
    const narrow = { size: 4, successes: 0 }
    expect(times(3, well, narrow).size).toBe(4)
    expect(times(4, well, narrow)).toEqual({ size: 5, successes: 0 })
    expect(times(4 + 5, well, narrow)).toEqual({ size: 6, successes: 0 })
  })

  test('a refusal begins a new round', () => {
    expect(refused(times(7, well, { size: 8, successes: 0 }))).toEqual({ size: 4, successes: 0 })
  })

  test('few writes do not widen it', () => {
    const narrow = { size: 4, successes: 0 }
    expect(times(100, (window) => resizeWindow(window, { inFlight: 3, pushedBack: false }), narrow)).toEqual(narrow)
  })

  test('stays within its bounds after any answers', () => {
    const answer: fc.Arbitrary<Answered> = fc.record({ inFlight: fc.nat(40), pushedBack: fc.boolean() })
    fc.assert(
      fc.property(fc.array(answer, { maxLength: 400 }), (answers) => {
        const { size } = answers.reduce(resizeWindow, FIRST_WINDOW)
        expect(Number.isInteger(size) && size >= 2 && size <= MAX_IN_FLIGHT).toBe(true)
      }),
    )
  })
})

/** Tasks that run until they are ended by name. */
function stage(count: number) {
  const slots = new Slots(() => count)
  const running = new Map<string, () => void>()
  const begun: string[] = []
  return {
    begun,
    begin(name: string, unhurried = false) {
      const task = () => {
        begun.push(name)
        return new Promise<void>((resolve) => running.set(name, resolve))
      }
      void slots.run(task, unhurried ? 'low' : 'normal')
      return turn()
    },
    end(name: string) {
      running.get(name)?.()
      return turn()
    },
  }
}

const turn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve))

test('so many run at a time, in the order of arrival', async () => {
  const { begin, end, begun } = stage(2)
  for (const name of ['a', 'b', 'c', 'd']) await begin(name)
  expect(begun).toEqual(['a', 'b'])
  await end('b')
  await end('a')
  expect(begun).toEqual(['a', 'b', 'c', 'd'])
})

test('a task that fails frees its place, and passes its failure on', async () => {
  const slots = new Slots(() => 1)
  await expect(slots.run(() => Promise.reject(new Error('no')))).rejects.toThrow('no')
  expect(await slots.run(async () => 1)).toBe(1)
})

test('a low-priority task begins while fewer than half of the places are busy', async () => {
  const { begin, end, begun } = stage(4)
  for (const name of ['e1', 'e2', 'e3']) await begin(name, true)
  expect(begun).toEqual(['e1', 'e2'])
  for (const name of ['a', 'b']) await begin(name)
  expect(begun).toEqual(['e1', 'e2', 'a', 'b'])
  for (const name of ['e1', 'e2']) await end(name)
  expect(begun).not.toContain('e3') // a and b are half
  await end('a')
  expect(begun).toEqual(['e1', 'e2', 'a', 'b', 'e3'])
})

test('a low-priority task waits while conditions are written, although most places are free', async () => {
  const { begin, end, begun } = stage(24)
  for (const name of ['a', 'b', 'c', 'd']) await begin(name)
  await begin('event', true)
  await end('a')
  expect(begun).not.toContain('event')
  await end('b')
  expect(begun).toContain('event')
})

test('between two writes in a row no low-priority task begins', async () => {
  const { begin, end, begun } = stage(4)
  for (const name of ['a', 'b', 'c', 'd']) await begin(name)
  await begin('event', true)
  await end('a')
  await begin('a, second write')
  expect(begun).toEqual(['a', 'b', 'c', 'd', 'a, second write'])
  for (const name of ['a, second write', 'b', 'c']) await end(name)
  expect(begun.at(-1)).toBe('event')
})

test('if the limit shrinks, no task begins until there is room', async () => {
  let count = 3
  const slots = new Slots(() => count)
  const ends: (() => void)[] = []
  const begin = () => void slots.run(() => new Promise<void>((resolve) => ends.push(resolve)))
  for (let i = 0; i < 6; i++) begin()
  await turn()
  expect(slots.busy).toBe(3)
  count = 1
  for (const busy of [2, 1, 1]) {
    ends.shift()?.()
    await turn()
    expect(slots.busy).toBe(busy)
  }
})

test('an urgent task begins before those that wait', async () => {
  const slots = new Slots(() => 1)
  const begun: string[] = []
  await Promise.all(
    ['a', 'b', 'urgent'].map((name) => slots.run(async () => begun.push(name), name === 'urgent' ? 'high' : 'normal')),
  )
  expect(begun).toEqual(['a', 'urgent', 'b'])
})
