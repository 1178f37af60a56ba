import type { Ip } from '@clarion/inet'
import { describe, expect, test } from '@jest/globals'
import { aLink } from '../../../../link/src/testing/links.ts'
import type { Because, FromWorker, OwnerChange } from '../../protocol.ts'
import { createObserved } from '../l2/observed.ts'
import { History } from './history.ts'

const WEB = { address: '192.0.2.1' as Ip, service: 'shop/web', member: 'n1', link: 'eth0' }
const LAN = aLink({ name: 'eth0', addresses: [{ ip: '192.0.2.12' as Ip, prefixLength: 24 }], gateways: [] })
const NO_COUNTS = { drops: new Map(), answered: new Map(), gratuitous: new Map(), gone: new Set<Ip>(), gossipHealth: 0 }

/** The history of n2. `sent` has what a client of the stream was told. */
function openHistory(links = [LAN]) {
  let second = 0
  const wallNow = () => second * 1_000
  const observed = createObserved(wallNow)
  const history = new History({ node: 'n2', wallNow, observed, speakerNodes: () => ['n1', 'n2', 'n3'], isStarting: () => false })
  const sent: string[] = []
  const report = (message: FromWorker): void => {
    observed.take(message)
    for (const { from, to, at, doubt = '' } of history.take(message)) sent.push(`${from}→${to} ${at / 1_000} ${doubt}`.trim())
  }
  report({ type: 'links', counting: links, ignored: [] })
  return {
    sent,
    report,
    kept: () => history.moves().map(({ from, to, at }) => `${from}→${to} ${at / 1_000}`),
    sees: (owner: string | undefined, because: Because, more: Partial<OwnerChange> = {}) =>
      report({ type: 'owners', changes: [{ ...WEB, before: observed.owner(WEB.address)?.owner, owner, because, ...more }] }),
    waitUntil(end: number, interfacesReachingClients = ['eth0'], heard: readonly string[] = []): void {
      const heardOn = new Map([['eth0', heard]])
      while (second < end) {
        second++
        report({ type: 'counters', counters: { ...NO_COUNTS, interfacesReachingClients, heardOn } })
      }
    },
  }
}

test.each<[number, number, Because, number]>([
  [60, 61, 'BetterCandidate', 0],
  [60, 150, 'BetterCandidate', 1],
  [60, 61, 'MemberLost', 1],
  [1, 3, 'BetterCandidate', 1],
  [1, 1, 'BetterCandidate', 0],
])('an address that appears after %i s, and is taken after %i s for %s, makes %i moves', (seen, taken, because, moves) => {
  const { sees, waitUntil, kept } = openHistory()
  waitUntil(seen)
  sees('n1', 'AnotherHolds')
  waitUntil(taken)
  sees('n2', because)
  waitUntil(taken + 1)
  expect(kept()).toHaveLength(moves)
})

test('a quick failback after a long time without a carrier is a move', () => {
  const { sees, waitUntil, report, kept } = openHistory()
  sees('n2', 'Vacant', { member: undefined })
  report({ type: 'links', counting: [{ ...LAN, carrier: false }], ignored: [] })
  sees(undefined, 'LinksCut')
  waitUntil(120)
  report({ type: 'links', counting: [LAN], ignored: [] })
  sees('n1', 'AnotherHolds')
  waitUntil(123)
  sees('n2', 'BetterCandidate')
  expect(kept()).toEqual(['n1→n2 123'])
})

test('an address that comes back after a loss of the carrier has not moved, although a lost node seemed to have it', () => {
  const { sees, waitUntil, report, kept } = openHistory()
  report({ type: 'verdict', verdict: 'lost', node: 'n1', link: 'eth0', silentMs: 350, isFailure: true })
  sees('n2', 'Vacant', { member: undefined })
  waitUntil(20)
  sees(undefined, 'LinksCut')
  sees('n1', 'AnotherHolds')
  sees('n2', 'MemberLost')
  waitUntil(30)
  sees(undefined, 'LinksCut')
  sees('n2', 'MemberLost', { before: 'n1' })
  sees(undefined, 'LinksCut')
  waitUntil(90)
  sees('n2', 'MemberLost', { before: 'n1' })
  expect(kept()).toEqual([])
})

test('an address moves from a node that took it before its return was known', () => {
  const { sees, waitUntil, report, kept } = openHistory()
  const judge = (verdict: 'lost' | 'back') =>
    report({ type: 'verdict', verdict, node: 'n1', link: 'eth0', silentMs: 350, isFailure: true })
  judge('lost')
  sees('n2', 'Vacant', { member: undefined })
  waitUntil(20)
  sees('n1', 'AnotherHolds')
  judge('back')
  waitUntil(30)
  judge('lost')
  sees('n2', 'MemberLost')
  expect(kept()).toEqual(['n1→n2 30'])
})

describe('with a management network', () => {
  const onLan = (owner: string | undefined, standsInFor?: string) => ({ clientLinks: [{ name: 'eth0', owner, standsInFor }] })

  test('only the owner on the clients’ LAN counts', () => {
    const { sees, waitUntil, kept } = openHistory()
    sees('n1', 'AnotherHolds', onLan('n1'))
    waitUntil(20)
    sees('n2', 'MemberLost', onLan('n1'))
    waitUntil(30)
    sees('n2', 'MemberLost', onLan('n2'))
    waitUntil(31)
    expect(kept()).toEqual(['n1→n2 30'])
  })

  test.each([
    ['takes a vacant address', onLan('n2')],
    ['learns of its own stand-in', onLan('n1', 'n2')],
  ])('the owner that a new speaker hears there first is no former owner, if the speaker then %s', (_, later) => {
    const { sees, waitUntil, kept } = openHistory()
    sees('n1', 'AnotherHolds', onLan(undefined))
    sees('n2', 'Vacant', later)
    waitUntil(10)
    expect(kept()).toEqual([])
  })
})

test.each([
  [['eth0'], ['n1→n2 20']],
  [[], ['n1→n2 20 Unconfirmed']],
])('a stand-in that loses its node waits for news of its own link: clients reach %j', (reached, expected) => {
  const { sees, waitUntil, sent } = openHistory()
  sees('n2', 'StandsIn', { standsInFor: 'n1' })
  waitUntil(20)
  sees('n2', 'MemberLost')
  expect(sent).toEqual([])
  waitUntil(30, reached)
  expect(sent).toEqual(expected)
})

test.each([
  [['n1', 'n3'], ['n1→n2 20']],
  [['n1'], ['n1→n2 20 Unconfirmed']],
])('without answers of the gateway, a failback is certain only if all speakers are heard: %j', (heard, expected) => {
  const { sees, waitUntil, sent } = openHistory()
  sees('n1', 'AnotherHolds')
  waitUntil(20, [], heard)
  sees('n2', 'BetterCandidate')
  waitUntil(30, [], heard)
  expect(sent).toEqual(expected)
})

describe('a takeover on a link that seems to be cut off', () => {
  function takeBlindly(links = [LAN]) {
    const history = openHistory(links)
    history.sees('n1', 'AnotherHolds')
    history.waitUntil(20)
    history.report({ type: 'verdict', verdict: 'lost', node: 'n1', link: 'eth0', silentMs: 1_700, isFailure: false })
    history.sees('n2', 'MemberLost', { silentMs: 1_700 })
    history.report({ type: 'outages', outagesMs: new Map([[WEB.address, 1_720]]) })
    return history
  }

  test.each([
    [22, []],
    [32, ['n1→n2 20 Unconfirmed', 'n1→n2 20 Withdrawn']],
  ])('is no move if the former owner wins it back after %i s', (end, expected) => {
    const { sees, waitUntil, kept, sent } = takeBlindly()
    waitUntil(end, [])
    sees('n1', 'AnotherHolds')
    waitUntil(60)
    expect([sent, kept()]).toEqual([expected, []])
  })

  test('is a move if clients reach the link at once', () => {
    const { waitUntil, sent } = takeBlindly()
    waitUntil(21)
    expect(sent).toEqual(['n1→n2 20'])
  })

  test.each([
    [['n1', 'n3'], 'n1→n2 20'],
    [['n1'], 'n1→n2 20 Unconfirmed'],
  ])('that this node keeps when it hears %j again is reported as %s', (heard, move) => {
    const { waitUntil, sent } = takeBlindly()
    waitUntil(30, [], heard)
    expect(sent).toEqual([move])
  })

  test.each([
    [['192.0.2.254' as Ip], []],
    [[], ['n1→n2 20']],
  ])('that outlasts the doubt is withdrawn, if a gateway %j shows that the link was cut off', (gateways, moves) => {
    const { waitUntil, kept } = takeBlindly([{ ...LAN, gateways }])
    waitUntil(50, [])
    waitUntil(60)
    expect(kept()).toEqual(moves)
  })
})
