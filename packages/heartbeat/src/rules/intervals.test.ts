import { expect, test } from '@jest/globals'
import { chooseIntervals, type LinkLoad, paced } from './intervals.ts'

const link = (of: Partial<LinkLoad> = {}): LinkLoad => ({ members: 2, hasCarrier: true, hasClients: true, gapMs: 0, ...of })

test('speakers that hear many others send less often', () => {
  const at = (intervalMs: number) => [4, 75, 99, 300].map((members) => paced(intervalMs, members))
  expect([at(100), at(200)]).toEqual([
    [100, 100, 140, 400],
    [200, 200, 200, 400],
  ])
})

test('links with clients get the budget first, and thirty others share the rest', () => {
  const [lan, vlan] = [link(), link({ hasClients: false })]
  const intervalOf = chooseIntervals(100, [lan, ...Array(30).fill(vlan)])
  expect([intervalOf(lan), intervalOf(vlan)]).toMatchObject([
    { ms: 100, why: 'Profile' },
    { ms: 220, why: 'ManyMembers' },
  ])
})

test.each([
  [100, 100, 100, 'Profile'],
  [100, 300, 200, 'BondDelay'],
  [25, 100, 67, 'BondDelay'],
  [100, 30_000, 1_000, 'BondDelay'],
])('with a profile of %i ms, a bond that needs %i ms sends every %i ms', (profileMs, gapMs, ms, why) => {
  const bond = link({ gapMs })
  expect(chooseIntervals(profileMs, [bond])(bond)).toEqual({ ms, why, sendsEveryMs: ms })
})

test.each([
  [1, 76, [350, 490, 1_190]],
  [2, 37, [490, 980, 2_380]],
  [4, 17, [980, 1_890, 4_690]],
])('with %i interfaces, verdicts slow down above %i nodes, as docs/design/guarantees.md says', (interfaces, most, times) => {
  const verdictMs = (nodes: number) => {
    const lan = link({ members: nodes - 1 })
    return 3.5 * chooseIntervals(100, Array(interfaces).fill(lan))(lan).ms
  }
  expect([most, most + 1].map(verdictMs)).toEqual([350, 420])
  expect([50, 100, 250].map(verdictMs)).toEqual(times)
})
