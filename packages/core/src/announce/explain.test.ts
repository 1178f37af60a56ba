import { expect, test } from '@jest/globals'
import { type Announcement, announce } from './announce.ts'
import { DEFAULT_MOVE_POLICY, expectedOwner, explain, GOSSIP_MOVE_POLICY, type MovePolicy } from './explain.ts'
import { node, rank, sampleFacts } from './testing/sample-facts.ts'

test('every node gets its standing', () => {
  const nodes = [node('a'), node('b'), node('c'), node('d', { networkUnavailable: true })]
  const decision = announce(sampleFacts({ nodes }), 'web/shop', rank)
  if ('why' in decision) throw new Error(decision.why)
  const [first = '', second = '', third = ''] = decision.candidates
  expect(explain(decision, new Set([second, third, 'd', 'stranger']))).toEqual([
    { node: first, standing: 'NoSpeaker' },
    { node: second, standing: 'Owner' },
    { node: third, standing: 'NotOwner' },
    { node: 'd', standing: 'NodeNetworkUnavailable' },
    { node: 'stranger', standing: 'NodeUnknown' },
  ])
  expect(explain(decision, new Set([first]), null)[0]).toEqual({ node: first, standing: 'NotOwner' })
  expect(explain(decision, new Set([first, second]), second)[0]).toEqual({ node: first, standing: 'NotOwner' })
  expect(explain(decision, new Set([first, second, third]), second, GOSSIP_MOVE_POLICY).slice(0, 3)).toEqual([
    { node: first, standing: 'Returning' },
    { node: second, standing: 'Owner' },
    { node: third, standing: 'NotOwner' },
  ])
})

test('a ready pod is expected to have the address, also on a cordoned node, and else a terminating one', () => {
  const decision = announce(sampleFacts(), 'web/shop', rank)
  if ('why' in decision) throw new Error(decision.why)
  const rollout = { ...decision, candidates: ['a', 'b', 'c'], lasting: ['a', 'c'], terminating: ['a'] }
  expect(['abc', 'ab', 'a'].map((alive) => expectedOwner(rollout, new Set(alive)))).toEqual(['c', 'b', 'a'])
})

test('a sick node is expected after a cordoned one, and before those that cannot serve', () => {
  const decision = announce(sampleFacts(), 'web/shop', rank)
  if ('why' in decision) throw new Error(decision.why)
  const candidates = ['isolated', 'terminating', 'unavailable', 'sick', 'cordoned']
  const lists = {
    candidates,
    lasting: ['isolated', 'terminating', 'sick'],
    terminating: ['terminating'],
    unavailable: ['unavailable'],
  }
  const health = new Map([
    ['isolated', { reason: 'Isolated', effect: 'RanksLast' } as const],
    ['sick', { reason: 'ProxyUnhealthy', effect: 'RanksLast' } as const],
  ])
  const owners = candidates.map((_, i) => expectedOwner({ ...decision, ...lists }, new Set(candidates.slice(0, i + 1)), health))
  expect(owners).toEqual(candidates)
})

test.each<[string, Partial<Announcement>, Partial<MovePolicy>, string]>([
  ['by default', {}, {}, 'b'],
  ['with failback by the hash', {}, { failback: 'ByHash' }, 'a'],
  ['beside a preferred node', { scores: [10, 0, 0] }, {}, 'a'],
  ['beside an equally preferred node', { scores: [10, 10, 0] }, {}, 'b'],
  ['beside a preferred node, without failback', { scores: [10, 0, 0] }, { failback: 'Never' }, 'b'],
  ['after a cordon', { lasting: ['a', 'c'] }, {}, 'b'],
  ['after a cordon that moves IPs', { lasting: ['a', 'c'] }, { movesOnCordon: true }, 'a'],
  ['during its shutdown', { terminating: ['b'] }, {}, 'a'],
  ['when it is no candidate any more', { candidates: ['a', 'c'] }, {}, 'a'],
])('the address of the second candidate, %s', (_, lists, settings, expected) => {
  const decision = announce(sampleFacts(), 'web/shop', rank)
  if ('why' in decision) throw new Error(decision.why)
  const present = { owner: 'b', policy: { ...DEFAULT_MOVE_POLICY, ...settings } }
  expect(expectedOwner({ ...decision, candidates: ['a', 'b', 'c'], ...lists }, new Set('abc'), undefined, present)).toBe(expected)
})
