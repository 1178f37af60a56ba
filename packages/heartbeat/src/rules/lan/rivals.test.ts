import { describe, expect, test } from '@jest/globals'
import { IP_OF_B, LanStage, LINK, NODE_B, OWN, OWN_IP, PRINTER, VIP, vip } from '../../testing/lan-stage.ts'
import { PROBES_AT_ONCE } from './probes.ts'

/** Node a holds so many addresses, and hears no heartbeats. `b` says what gossip knows of the other node. */
function stage(b: 'member' | 'listed' | 'other key', { count = 1, candidates = ['b', 'a'] } = {}) {
  const on = Object.assign(new LanStage(), { candidates, knowsSpeakers: false, hasStrangers: b === 'other key' })
  if (b !== 'listed') on.members.set(b === 'member' ? 'b' : 'c', b === 'member')
  if (b !== 'other key') on.pods.set(IP_OF_B, 'b')
  if (b === 'member') on.nodes.set(NODE_B, 'b')
  on.add(Array.from({ length: count }, (_, n) => vip(n)))
  const answerForAll = () => {
    for (let n = 0; n < count; n++) on.take(vip(n), { mayHaveMissed: false })
  }
  const bAnswers = () => on.answerers.set(VIP, [NODE_B]).set(IP_OF_B, [NODE_B])
  return { on, answerForAll, bAnswers }
}

describe.each(['member', 'listed', 'other key'] as const)('beside a speaker that is not heard (%s)', (b) => {
  test('a free address is answered after a check of the LAN', () => {
    const { on } = stage(b)
    on.take(VIP)
    expect(on.watch(700)).toEqual(['BeingChecked', 'Answers'])
  })
  test('an address that it answers for is left to it until it stops, and one lost frame changes nothing', () => {
    const { on, bAnswers } = stage(b)
    bAnswers()
    on.take(VIP)
    expect(on.watch(30_400)).toEqual(['BeingChecked', 'OtherSpeakerAnswers'])
    on.answerers.delete(VIP)
    on.pass(200)
    bAnswers()
    expect(on.watch(3_000)).not.toContain('Answers')
    on.answerers.clear()
    expect(on.watch(4_000)).toEqual(['OtherSpeakerAnswers', 'BeingChecked', 'Answers'])
  })
  test('it is found although it announces nothing', () => {
    const { on, answerForAll, bAnswers } = stage(b)
    bAnswers()
    answerForAll()
    expect(on.watch(b === 'other key' ? 3_000 : 1_500)).toEqual(['Answers', 'OtherSpeakerAnswers'])
  })
})

test.each([
  ['a printer', [VIP]],
  ['a proxy', [VIP, IP_OF_B, OWN_IP]],
])('%s is not taken for the speaker that is missing', (_, addresses) => {
  const { on } = stage('listed')
  for (const address of addresses) on.answerers.set(address, [PRINTER])
  on.take(VIP)
  expect(on.watch(30_000)).toEqual(['BeingChecked', 'Answers'])
})

describe('the better candidate', () => {
  const better = () => {
    const made = stage('member', { candidates: ['a', 'b'] })
    made.bAnswers()
    return made
  }
  test('keeps answering, unless the other does not give way', () => {
    const { on, answerForAll } = better()
    answerForAll()
    expect([on.watch(2_500), on.watch(2_000)]).toEqual([['Answers'], ['Answers', 'OtherSpeakerAnswers']])
  })
  test('leaves an address that it has not announced yet to the rival, until that one is cordoned', () => {
    const { on } = better()
    on.take(VIP)
    on.add([VIP])
    expect(on.watch(10_000)).toEqual(['BeingChecked', 'OtherSpeakerAnswers'])
    on.cordoned.add('b')
    on.add([VIP])
    expect(on.watch(1_000)).toEqual(['OtherSpeakerAnswers', 'Answers'])
  })
})

test('when the rival leaves, the address is answered at once, although the rival still does', () => {
  const { on, answerForAll, bAnswers } = stage('member')
  bAnswers()
  answerForAll()
  expect(on.watch(2_000).at(-1)).toBe('OtherSpeakerAnswers')
  on.leaving.add('b')
  on.members.clear()
  on.lan.reviewLinkOwners(VIP, on.now)
  expect(on.watch(1_000)).toEqual(['Answers'])
})

test('a check ends when gossip meets the missing member, which lets go at that moment', () => {
  const { on } = stage('listed')
  expect(on.take(VIP)).toBe(false)
  on.members.set('b', false)
  on.lan.applyMembers(on.now)
  expect(on.watch(500)).toEqual(['Answers'])
})

test('when the last speaker with another key has gone, everything is answered, and the probes end', () => {
  const { on, answerForAll, bAnswers } = stage('other key')
  bAnswers()
  answerForAll()
  on.pass(2_000)
  on.hasStrangers = false
  expect(on.watch(4_000).at(-1)).toBe('Answers')
  expect(on.pass(10_000)).toEqual([])
})

test('thousands of addresses are settled in seconds, and then cost a few probes a second', () => {
  const { on, answerForAll } = stage('member', { count: 2_000 })
  const silent = () => on.lan.withholdings.in(2).size
  for (let n = 0; n < 600; n++) on.answerers.set(vip(n), [NODE_B])
  answerForAll()
  on.pass(6_000)
  expect([silent(), Math.max(...on.sent.map(({ addresses }) => addresses.length))]).toEqual([600, PROBES_AT_ONCE.contested])
  on.pass(60_000)
  on.sent.length = 0
  on.pass(20_000)
  expect(silent()).toBe(600)
  expect(on.sent.flatMap(({ addresses }) => addresses).length / 20).toBeLessThan(7)
  on.answerers.clear()
  on.pass(5_000)
  expect(silent()).toBe(0)
})

test('a NIC yields to a better NIC of its own node that answers too, and has the address announced there', () => {
  const on = Object.assign(new LanStage(), { otherLinks: [LINK - 1], knowsSpeakers: false, answerersOfAll: [OWN] })
  on.add([VIP])
  on.take(VIP, { mayHaveMissed: false })
  expect(on.pass(1_500).filter((event) => event.endsWith(`again ${VIP}`))).toHaveLength(1)
  expect(on.stateOf(VIP)).toBe('OtherSpeakerAnswers')
})

test('a check is extended for three better candidates that are not heard, and no further', () => {
  const answeredAfterMs = (count: number) => {
    const better = Array.from({ length: count }, (_, i) => `b${i}`)
    const { on } = stage('member', { candidates: [...better, 'a'] })
    for (const node of better) on.members.set(node, true)
    on.take(VIP)
    return Number.parseInt(on.pass(3_000).find((line) => line.includes('announce')) ?? '', 10)
  }
  expect([2, 3, 4].map(answeredAfterMs)).toEqual([900, 1_200, 1_200])
})

test.each([
  [100, 'OtherSpeakerAnswers'],
  [101, 'Answers'],
])('a speaker without metadata that is number %i in the list of pods leaves this node with: %s', (position, state) => {
  const { on, bAnswers } = stage('listed')
  on.pods.clear()
  for (let i = 2; i < position; i++) on.pods.set(`198.51.100.${i}`, `n${i}`) // This node's own address is probed first.
  on.pods.set(IP_OF_B, 'b')
  bAnswers()
  on.take(VIP)
  expect(on.watch(5_000).at(-1)).toBe(state)
})

test.each([
  [true, 1],
  [false, 2],
])('the MACs of the listed speakers are asked for anew only if the link was gone (stays: %s)', (stays, rounds) => {
  const { on } = stage('listed')
  on.answerersOfAll = [PRINTER]
  on.take(VIP)
  on.pass(1_000)
  on.hasLinks = stays
  on.pass(1_000)
  on.hasLinks = true
  on.add([vip(1)])
  on.take(vip(1))
  on.pass(1_000)
  expect(on.sent.filter(({ addresses }) => addresses.includes(IP_OF_B))).toHaveLength(rounds)
})
