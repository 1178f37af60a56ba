/** When a node knows that clients reach it. Only then does it delete the statuses of former owners. */
import type { Ip, Mac } from '@clarion/inet'
import { expect, test } from '@jest/globals'
import type { Heartbeat } from '../wire/heartbeat.ts'
import type { FailoverLink } from './common.ts'
import { Failover } from './failover.ts'
import { CHECK_GATEWAY_EVERY_MS } from './timing.ts'

const WAY = { index: 1, carrier: true, address: '192.0.2.11' as Ip }
const OTHER = { index: 2, carrier: true, address: '198.51.100.11' as Ip }
const BEAT: Heartbeat = {
  ...{ kind: 'beat', ready: true, leaving: false, isolated: false, cluster: '', node: 'b', linkIndex: 1, boot: 'b' },
  ...{ sequence: 0, intervalMs: 100, revision: 0n, holdCount: 0, holdDigest: 0, nonce: undefined, holds: [] },
  reports: [{ node: 'a', linkIndex: WAY.index, ageMs: 10, arrives: true, heard: true, suspect: false }],
}

/** Frames arrive on the first link all the time. The returned function passes time, and says whether that link is known to reach clients. */
function stage(nodeLink = WAY.index) {
  const heartbeat = { cluster: '', boot: 'a', intervalMs: 100 }
  const rules = new Failover({ node: 'a', electsByHeartbeat: true, heartbeat, returnAfterMs: 90_000, rank: String })
  const [address, candidates] = ['192.0.2.40' as Ip, ['a', 'b']]
  const entry = { address, candidates, wanted: candidates, rankedBy: address, links: new Set([WAY.index]) }
  rules.setSpeaker({ ready: true })
  rules.applyTable([{ do: 'set', entry }], 0)
  let now = 0
  return (ms: number, links: readonly FailoverLink[], ...heard: readonly ('b' | 'c' | 'gateway')[]) => {
    rules.setLinks(links, nodeLink, now)
    for (const until = now + ms; now < until; now += 100) {
      rules.on(WAY.index)?.reception.arrived(now, now)
      if (heard.includes('b')) rules.heartbeat(WAY.index, BEAT, '02:00:00:00:00:02' as Mac, now, now)
      if (heard.includes('c')) rules.heartbeat(WAY.index, { ...BEAT, node: 'c' }, '02:00:00:00:00:03' as Mac, now, now)
      const isProbed = rules.tick(now).some((effect) => effect.do === 'probe-gateway')
      if (isProbed && heard.includes('gateway')) rules.on(WAY.index)?.reception.gatewayAnswered(now, now)
    }
    return rules.linksReachingClients(now).includes(WAY.index)
  }
}

test('a link with a gateway reaches clients only while the last check of the gateway had an answer', () => {
  const isSureAfter = stage()
  const links = [{ ...WAY, hasGateway: true }]
  for (const _ of ['first time', 'second time']) {
    expect(isSureAfter(CHECK_GATEWAY_EVERY_MS, links, 'b', 'gateway')).toBe(true)
    expect(isSureAfter(CHECK_GATEWAY_EVERY_MS, links, 'b')).toBe(false)
  }
})

test('a node that hears nobody reaches no clients while it lacks one of its networks', () => {
  const isSureAfter = stage()
  const unplugged = { ...OTHER, carrier: false }
  expect(isSureAfter(5_000, [WAY, unplugged])).toBe(false)
  expect(isSureAfter(100, [WAY, OTHER])).toBe(true)
  expect(isSureAfter(100, [WAY, { ...unplugged, address: undefined }])).toBe(true)
  expect(isSureAfter(5_000, [WAY, unplugged], 'b')).toBe(true)
})

test.each([
  [[], false],
  [['b'], true],
  [['b', 'c'], false],
] as const)('a link that is not the node link has lost the nodes %j; it reaches clients: %s', (nodes, reachesClients) => {
  const isSureAfter = stage(OTHER.index)
  isSureAfter(5_000, [WAY, OTHER], ...nodes)
  expect(isSureAfter(5_000, [WAY, OTHER])).toBe(reachesClients)
})
