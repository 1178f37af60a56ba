import { expect, test } from '@jest/globals'
import { Meter, NO_OUTAGE } from './score.ts'
import { Scoreboard, THIS_CODE } from './scoreboard.ts'

/** Each word is a second: the nodes that could serve, those of them that answer, and what the client is told. */
function score(seconds: string) {
  const meter = new Meter()
  for (const [i, word] of seconds.split(' ').entries()) {
    const [serving = '', answering = '', told = ''] = word.split('/')
    for (const mac of told) meter.learn('c1', 'ip', { at: 1_000 * i, mac })
    const sample = {
      serving: new Map([...serving].map((mac) => [mac, mac])),
      isServable: serving !== '',
      answering: [...answering],
    }
    meter.sample('c1', 'ip', { at: 1_000 * i + 500, ms: 1_000, ...sample })
  }
  const { unservedS, moves, longest } = meter.score
  return [unservedS, longest.ms / 1_000, moves]
}

test.each([
  ['a calm address', 'ab/a/a ab/a ab/a', [0, 0, 0]],
  ['an address without an answer', 'ab/a/a ab/ ab/ ab/a ab/', [3, 2, 0]],
  ['a client that keeps the MAC of a dead node', 'ab/a/a b/b b/b b/b/b', [2, 2, 1]],
  ['a time in which no node could serve, which ends no outage', 'ab/a/a b/ / / b/ b/b/b', [2, 2, 1]],
  ['a wrong announcement of a node that cannot serve', 'a/a/a a/a/b a/a/a', [1, 1, 0]],
  ['a wrong announcement of one that can, however short', 'ab/a/a ab/a/ba', [0, 0, 2]],
])('the unserved seconds, longest outage and moves of %s', (_, seconds, expected) => expect(score(seconds)).toEqual(expected))

test('the scoreboard adds up more cases than the whole search has', () => {
  const board = new Scoreboard()
  for (let ms = 1; ms <= 200_000; ms++)
    board.add('case', new Map([[THIS_CODE, { unservedS: 1, moves: 2, longest: { ...NO_OUTAGE, ms } }]]), [])
  expect([...board.lines()][1]).toMatch(/1\.000 s +2\.000 +200\.00 s/)
})
