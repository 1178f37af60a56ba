import { ipFromInt } from '@clarion/inet'
import { expect, test } from '@jest/globals'
import { AnsweredBefore } from './answered-before.ts'

const addressOf = (n: number) => ipFromInt(0xc6120000n + BigInt(n), 'ipv4')

test('of the addresses that are no longer announced, only the last 10,000 are remembered', () => {
  const answered = new AnsweredBefore()
  for (let n = 0; n <= 10_000; n++) {
    answered.noteAnnounced(addressOf(n), `shop/web-${n}`, true)
    answered.noteGone(addressOf(n))
  }
  expect([0, 1, 10_000].map((n) => answered.has(addressOf(n), 0))).toEqual([false, true, true])
})
