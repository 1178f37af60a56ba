import type { Cluster, StaleKind } from '@clarion/cluster'
import { expect, test } from '@jest/globals'
import { virtualClock } from 'memberlist-ts'
import { ip } from '../../../../inet/src/testing/addresses.ts'
import { clusterFacts, servedService } from '../testing/sample-facts.ts'
import { watchNode } from './checks.ts'

function begin(address = '192.0.2.40', family: 'ipv4' | 'ipv6' = 'ipv4', isDualStack = false) {
  const self = { labels: new Map(), networks: [{ family }, ...(isDualStack ? [{ family: 'ipv6' }] : [])] }
  const clock = virtualClock()
  const node = { ipv4: true, ipv6: true, proxy: Promise.resolve(true), stale: [] as readonly Partial<StaleKind>[] }
  const service = servedService('web', ip(address))
  const cluster = {
    facts: clusterFacts({ services: new Map([[service.key, service]]), nodes: new Map([['n1', self as never]]) }),
    health: () => node,
  } as unknown as Cluster
  const sent: string[] = []
  const stop = watchNode(
    { family, forwards: (one) => node[one], isProxyHealthy: () => node.proxy },
    {
      node: 'n1',
      ignoreExcludeLB: false,
      cluster,
      clock,
      send: (message) => message.type === 'checks' && sent.push(String(message.failed)),
    },
  )
  const play = async (change: Partial<typeof node>, ms = 5_000) => {
    Object.assign(node, change)
    await clock.pass(ms)
    return sent.splice(0)
  }
  return { play, stop }
}

test('the worker hears the first result and each change, until the end', async () => {
  const { play, stop } = begin()
  expect([await play({}), await play({})]).toEqual([[''], []])
  for (const _ of [1, 2]) {
    expect([await play({ ipv4: false }, 2_000), await play({ ipv4: true }, 2_000)]).toEqual([['ForwardingOff'], ['']])
    expect([await play({ proxy: Promise.resolve(false) }), await play({ proxy: Promise.resolve(true) })]).toEqual([
      ['ProxyUnhealthy'],
      [''],
    ])
  }
  stop()
  expect(await play({ ipv4: false })).toEqual([])
})

test('there is no result before the proxy was asked', async () =>
  expect(await begin().play({ proxy: new Promise(() => {}) })).toEqual([]))

test.each([
  ['ipv4', '2001:db8::40', true, 'OtherFamilyOff'],
  ['ipv4', '2001:db8::40', false, ''],
  ['ipv4', '192.0.2.40', true, ''],
  ['ipv6', '192.0.2.40', false, 'ForwardingOff'],
] as const)(
  'on a node of %s with the Service %s, IPv6 is not forwarded, and the Node is dual-stack: %s',
  async (family, address, isDualStack, failed) => {
    expect(await begin(address, family, isDualStack).play({ ipv6: false })).toEqual([failed])
  },
)

test.each([
  ['Service', 'Unavailable', 'ClusterViewStale'],
  ['EndpointSlice', 'Unavailable', 'ClusterViewStale'],
  ['Service', 'Forbidden', ''],
  ['BGPPeer', 'Unavailable', ''],
] as const)('%s is %s: "%s"', async (kind, why, failed) =>
  expect(await begin().play({ stale: [{ kind, why }] })).toEqual([failed]),
)
