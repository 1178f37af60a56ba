import { createHash } from 'node:crypto'
import { rankBy, type ServiceKey } from '@clarion/core'
import { expect, test } from '@jest/globals'
import { virtualClock } from 'memberlist-ts'
import { clusterFacts, ETH0, quietLog, servedService } from '../testing/sample-facts.ts'
import type { AnnouncementDecision } from './decider.ts'
import { createUnanswered } from './unanswered.ts'

const VIP = '192.0.2.40'
const VIEW = servedService('web', VIP)
const NODES = ['a', 'b', 'c']
const rank = rankBy((text) => createHash('sha256').update(text).digest('hex'))
const NOT_READY: AnnouncementDecision = { service: VIEW.key, why: 'NoEndpoints' }
const by = (...candidates: readonly string[]): AnnouncementDecision => ({
  service: VIEW.key,
  ips: VIEW.ips,
  pool: 'web',
  advertisements: [],
  candidates,
  outOfTheRunning: [],
})

/** Speakers of some nodes with the same facts, and their log lines: `node reason`. */
function speakers(...nodes: readonly string[]) {
  const clock = virtualClock()
  const world = { decision: NOT_READY, members: nodes, answers: false, carrier: true, withVip: '' }
  const lines: string[] = []
  const changed: string[] = []
  const all = nodes.map((node) =>
    createUnanswered({
      node,
      rank,
      clock,
      log: { ...quietLog(), info: (msg, fields) => lines.push(`${node} ${fields?.reason ?? msg}`) },
      facts: clusterFacts({ services: new Map([[VIEW.key, VIEW]]) }),
      decisions: () => new Map<ServiceKey, AnnouncementDecision>([[VIEW.key, world.decision]]),
      configLoaded: () => true,
      observed: {
        members: () => world.members,
        links: () => ({
          counting: [
            {
              ...ETH0,
              carrier: world.carrier,
              addresses: node === world.withVip ? VIEW.ips.map((ip) => ({ ip, prefixLength: 24 })) : [],
            },
          ],
          ignored: [],
        }),
        heardNodes: () => undefined,
        owner: () => undefined,
        interfaces: () => (world.answers ? ['eth0'] : []),
        conflict: () => undefined,
      },
      gossip: true,
    }),
  )
  for (const one of all) one.onChange((service) => changed.push(service))
  return {
    lines: () => lines.splice(0),
    changed: () => changed.splice(0).length,
    texts: () => all.flatMap((one) => one.text(VIEW.key)?.split(':')[0] ?? []),
    is(now: Partial<typeof world>, ms = 10_000) {
      Object.assign(world, now)
      for (const one of all) one.markDirty()
      clock.advance(ms)
    },
  }
}

test('one speaker reports why no node answers, once, and withdraws it', () => {
  const { is, lines, texts, changed } = speakers(...NODES)
  is({})
  const [line = '', ...more] = lines()
  expect([line.slice(2), more, texts(), changed()]).toEqual(['NoEndpoints', [], ['NoEndpoints'], 1])
  is({})
  is({ members: NODES.filter((name) => name !== line[0]) })
  expect([lines().length, texts().length]).toEqual([1, 1]) // its successor
  is({ decision: by('a', 'b'), answers: true })
  expect([lines(), texts()]).toEqual([[expect.stringContaining('a node answers again')], []])
})

test('the owner reports itself why it is silent', () => {
  const { is, lines } = speakers(...NODES)
  is({ decision: by('b', 'a'), carrier: false })
  expect(lines()).toEqual(['b LinksCut'])
  is({ decision: by('d') })
  expect(lines()).toEqual([expect.stringMatching(/^[abc] NoSpeaker$/)])
})

test('a moment without an answer causes no line', () => {
  const { is, lines } = speakers('a')
  is({}, 2_600)
  is({ decision: by('a'), answers: true })
  expect(lines()).toEqual([])
})

test('a reason ends as soon as a node answers', () => {
  const { is, texts } = speakers('a')
  is({})
  is({ decision: by('a'), answers: true }, 0)
  expect(texts()).toEqual([])
})

test('a node that has the address on an interface says so, although it is no candidate', () => {
  const { is, lines, texts } = speakers('b')
  is({ decision: by('a'), members: ['a', 'b'], withVip: 'b' })
  expect([lines(), texts()]).toEqual([['b AddressConflict'], ['AddressConflict']])
  is({ withVip: '' })
  expect(texts()).toEqual([])
})
