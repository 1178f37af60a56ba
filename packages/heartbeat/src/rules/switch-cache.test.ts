import type { Ip, Mac } from '@clarion/inet'
import { expect, test } from '@jest/globals'
import type { Heartbeat } from '../wire/index.ts'
import type { Common } from './common.ts'
import type { HeartbeatEffect } from './effects.ts'
import { ArpBudget } from './lan/arp-budget.ts'
import { Members } from './members.ts'
import { SwitchCache } from './switch-cache.ts'

/** Node a beside b and c. A node's name is its MAC too. */
function begin(address = '192.0.2.11') {
  const link = {
    index: 1,
    facts: { index: 1, carrier: true, hasGateway: true, address: address as Ip },
    members: new Members({ node: 'a', linkIndex: 1 }),
  }
  const lan = { nodes: ['b', 'c'], greeting: ['b', 'c'], answers: (_test: string, _node: string) => false }
  const sent: string[] = []
  let now = 0
  const emit = (effect: HeartbeatEffect) => {
    if (effect.do !== 'test-switch') return void sent.push(effect.do)
    sent.push(`${effect.test} ${effect.mac}`)
    if (lan.answers(effect.test, effect.mac)) cache.hear(effect.test, effect.mac, now)
  }
  const cache = new SwitchCache({ self: { node: 'a' }, budget: new ArpBudget(), emit } as Common, link)
  const reports = [{ node: 'a', linkIndex: 1, arrives: true }]
  const pass = (ms: number) => {
    for (const end = now + ms; now < end; now += 100) {
      for (const node of lan.nodes) {
        const beat = { kind: 'beat', node, linkIndex: 1, intervalMs: 100, reports, address: '192.0.2.12' }
        const member = link.members.admit(beat as unknown as Heartbeat, node as Mac)
        if (member !== undefined) link.members.noteHeartbeat(member, member.beat, node as Mac, now)
      }
      for (const node of lan.greeting) cache.hear('greeting', node as Mac, now)
      cache.tick(now)
    }
    return `${cache.kindAt(now)}${cache.needsAnonymousProbes ? ', from 0.0.0.0' : ''}`
  }
  return { cache, link, lan, pass, sent, count: (word: string) => sent.filter((frame) => frame.startsWith(word)).length }
}

test('a plain link gets three decoys, a greeting each minute, and nothing from 0.0.0.0', () => {
  const { pass, count, cache } = begin()
  expect([pass(300_000), count('greet'), count('decoy'), count('anonymous')]).toEqual(['Plain', 8, 3, 0])
  cache.noteNewMember()
  expect([pass(3_000), count('greet')]).toEqual(['Plain', 10])
})

test('a cache is found within a second, although one member is behind the same leaf', () => {
  const { pass, lan, sent } = begin()
  Object.assign(lan, { greeting: ['b'], answers: (_: string, node: string) => node === 'c' })
  expect([pass(1_000), pass(300_000)]).toEqual(Array(2).fill('Caching, from 0.0.0.0'))
  expect(sent.filter((frame) => frame !== 'greet')).toEqual(['decoy c', 'decoy c', 'decoy c', 'anonymous c'])
})

test('a filter against 0.0.0.0 gets five tests, and no probe', () => {
  const { pass, lan, count } = begin()
  lan.answers = (test) => test === 'decoy'
  expect([pass(600_000), count('anonymous')]).toEqual(['Caching', 5])
})

test('single answers to decoys prove no cache, however many there are', () => {
  const { pass, lan, count } = begin()
  Object.assign(lan, { greeting: [], answers: () => count('decoy') % 2 === 1 })
  expect([pass(300_000), count('decoy'), count('anonymous')]).toEqual(['Unknown', 16, 0])
})

test('a member that moves behind another leaf is noticed', () => {
  const { pass, lan } = begin()
  pass(60_000)
  lan.greeting = ['b']
  expect([pass(140_000), pass(20_000)]).toEqual(['Plain', 'Unknown'])
  lan.answers = () => true
  expect(pass(61_000)).toBe('Caching, from 0.0.0.0')
})

test('a silent member gets no test', () => {
  const { pass, lan, sent } = begin()
  lan.greeting = []
  pass(100)
  lan.nodes = ['b']
  pass(60_000)
  expect(new Set(sent)).toEqual(new Set(['greet', 'decoy b']))
})

test.each([
  [['b', 'c'], 'Plain'],
  [['b'], 'Unknown'],
])('the last survivor keeps what the greetings of %j have shown', (greeting, kind) => {
  const { pass, lan, link } = begin()
  lan.greeting = greeting
  pass(3_000)
  lan.nodes = []
  link.members = new Members({ node: 'a', linkIndex: 1 })
  expect(pass(300_000)).toBe(kind)
})

test('a link without IPv4 sends no test', () => {
  const { pass, lan, sent } = begin('fe80::11')
  lan.greeting = []
  expect([pass(60_000), sent]).toEqual(['Unknown', []])
})

test('without a gateway nobody can greet, so the decoys end until a new member comes', () => {
  const { pass, lan, link, count, cache } = begin()
  lan.greeting = []
  link.facts.hasGateway = false
  expect([pass(300_000), count('decoy')]).toEqual(['Unknown', 3])
  lan.answers = () => true
  cache.noteNewMember()
  expect(pass(2_000)).toBe('Caching, from 0.0.0.0')
})

test('rounds in which every member is silent use up no decoy', () => {
  const { pass, lan, link } = begin()
  lan.greeting = []
  link.facts.hasGateway = false
  pass(100)
  lan.nodes = []
  pass(60_000)
  Object.assign(lan, { nodes: ['b', 'c'], answers: () => true })
  expect(pass(61_000)).toBe('Caching, from 0.0.0.0')
})
