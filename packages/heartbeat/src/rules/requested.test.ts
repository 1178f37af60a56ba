import { expect, test } from '@jest/globals'
import { ip } from '../../../inet/src/testing/addresses.ts'
import { Requested } from './requested.ts'

const at = (n: number) => ip(`2001:db8::${n}`)

test('the latest request comes first, also if it is a repeated one', () => {
  const requested = new Requested()
  for (const n of [2, 3, 9, 2]) requested.add(at(n))
  expect([...requested.first([1, 2, 3].map(at))]).toEqual([2, 3, 1].map(at))
})

test('only the latest thousand addresses are kept', () => {
  const requested = new Requested()
  for (let n = 1; n <= 1_001; n++) requested.add(at(n))
  expect([1, 2, 1_001].map(at).map(requested.has)).toEqual([false, true, true])
})
