import { expect, test } from '@jest/globals'
import { announce } from './announce.ts'
import { expectedOwner, explain } from './explain.ts'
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
  expect(explain(decision, new Set([first, second, third]), second).slice(0, 3)).toEqual([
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
