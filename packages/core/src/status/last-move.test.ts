/** Never change a text here: released speakers write them. */
import { expect, test } from '@jest/globals'
import { readLastMove, writeLastMove } from './last-move.ts'

test.each([
  ['MemberLost n2', { because: 'MemberLost', member: 'n2' }],
  ['HandedOver 10-0-0-7.eu-west.lan', { because: 'HandedOver', member: '10-0-0-7.eu-west.lan' }],
])('writes and reads: %s', (text, move) => {
  expect(writeLastMove(move)).toBe(text)
  expect(readLastMove(text)).toEqual(move)
})

test.each([undefined, '', 'MemberLost'])('reads no move from %j', (text) => {
  expect(readLastMove(text)).toBeUndefined()
})
