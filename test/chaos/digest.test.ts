import { expect, test } from '@jest/globals'
import { digestHistory } from './digest.ts'

const digest = async (wait: string) =>
  (await digestHistory(['node n1', 'node n2', `after ${wait}`, 'service s1 ipv4', 'after 1s'])).split(', ')

test('a history has the same digest each time, and a millisecond changes each of its parts', async () => {
  const first = await digest('1s')
  expect(await digest('1s')).toEqual(first)
  expect((await digest('1.001s')).map((part) => first.includes(part))).toEqual([false, false, false])
})
