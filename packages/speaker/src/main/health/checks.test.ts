import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import type { Cluster, StaleKind } from '@clarion/cluster'
import { expect, test } from '@jest/globals'
import { virtualClock } from 'memberlist-ts'
import { ip } from '../../../../inet/src/testing/addresses.ts'
import { clusterFacts, servedService } from '../testing/sample-facts.ts'
import { type NodeChecks, readForwarding, watchNode } from './checks.ts'

function begin(address = '192.0.2.40', family: 'ipv4' | 'ipv6' = 'ipv4', isDualStack = false, checks: Partial<NodeChecks> = {}) {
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
    { family, uptimeMs: 300_000, forwards: (one) => node[one], isProxyHealthy: () => node.proxy, ...checks },
    {
      node: 'n1',
      ignoreExcludeLB: false,
      cluster,
      clock,
      send: (message) =>
        message.type === 'checks' &&
        sent.push(`${message.results?.failed}${message.results?.lacksRules ? ' without rules' : ''}`),
      ownAddresses: ['198.51.100.1'],
      interfaceOf: (own) => ({ '198.51.100.1': 'eth1', '192.0.2.11': 'br-ex' })[own],
    },
  )
  const play = async (change: Partial<typeof node>, ms = 5_000) => {
    Object.assign(node, change)
    await clock.pass(ms)
    return sent.splice(0)
  }
  return { play, stop, cluster }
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

test.each([false, true])('an excluded node reports no results, with NetworkUnavailable %s', async (networkUnavailable) => {
  const { play, cluster } = begin()
  const labels = new Map([['node.kubernetes.io/exclude-from-external-load-balancers', '']])
  await play({})
  Object.assign(cluster.facts.nodes.get('n1') ?? {}, { labels, networkUnavailable })
  expect(await play({})).toEqual(['undefined'])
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

test.each([
  [299_000, 'ProxyUnhealthy without rules'],
  [300_000, 'ProxyUnhealthy'],
])(
  'a speaker that starts without a proxy %i ms after the boot says "%s", until the proxy has answered',
  async (uptimeMs, first) => {
    const { play } = begin(undefined, 'ipv4', false, { uptimeMs })
    const sent: string[] = []
    for (const answers of [false, true, false]) sent.push(...(await play({ proxy: Promise.resolve(answers) })))
    expect(sent).toEqual([first, '', 'ProxyUnhealthy'])
  },
)

test.each([
  ['192.0.2.40', ''],
  ['2001:db8::40', 'ProxyUnhealthy'],
])('a proxy that fails only for IPv6, beside the Service %s: "%s"', async (address, failed) => {
  const { play } = begin(address, 'ipv4', true, { isProxyHealthy: async (families) => families.join() === 'ipv4' })
  expect(await play({})).toEqual([failed])
})

test('forwarding is read on the interface with the address of the pod, and without a pod on that of gossip', async () => {
  const { play, cluster } = begin(undefined, 'ipv4', false, { forwards: (_, name) => name === 'eth1' })
  const pods = new Map([['b', { node: 'n2', ip: '192.0.2.12' }]])
  Object.assign(cluster.facts, { speakers: pods })
  expect(await play({})).toEqual([''])
  pods.set('a', { node: 'n1', ip: '192.0.2.11' })
  expect(await play({})).toEqual(['ForwardingOff'])
})

test.each([
  ['ipv4', {}, true],
  ['ipv4', { ip_forward: 1, 'conf/eth0/forwarding': 0 }, true],
  ['ipv4', { ip_forward: 0, 'conf/eth0/forwarding': 1 }, true],
  ['ipv4', { ip_forward: 0, 'conf/eth0/forwarding': 0, 'conf/veth0/forwarding': 1 }, false],
  ['ipv6', { 'conf/all/forwarding': 0, 'conf/eth0/forwarding': 1 }, false],
  ['ipv6', { 'conf/all/forwarding': 0, 'conf/eth0/force_forwarding': 1 }, true],
] as const)('%s with the settings %j is forwarded: %s', (family, settings, isOn) => {
  const root = mkdtempSync(join(tmpdir(), 'sysctl-'))
  for (const [name, value] of Object.entries(settings)) {
    mkdirSync(dirname(join(root, family, name)), { recursive: true })
    writeFileSync(join(root, family, name), `${value}\n`)
  }
  const result = readForwarding(family, 'eth0', root)
  rmSync(root, { recursive: true })
  expect(result).toBe(isOn)
})
