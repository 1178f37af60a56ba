import type { ConfigObjects, KeptCopy } from '@clarion/core'
import { expect, test } from '@jest/globals'
import { bgpObjects, peerObject } from '../../../core/src/config/testing/objects.ts'
import { textAt } from '../plain.ts'
import { KEPT_CONFIG_NAME, keptConfigObject, readKeptConfig, whyNotKeptWhole } from './kept-configuration.ts'

const CONFIG: ConfigObjects = {
  pools: [
    {
      name: 'web',
      labels: new Map([['zone', 'a']]),
      spec: {
        addresses: ['192.0.2.0/24', '2001:db8::/64'],
        autoAssign: false,
        avoidBuggyIPs: true,
        serviceAllocation: { priority: 3, namespaceSelectors: [{ matchLabels: { team: 'shop' } }] },
      },
    },
  ],
  bgp: undefined,
  l2Advertisements: [
    {
      name: 'rack-1',
      labels: new Map(),
      spec: {
        ipAddressPools: ['web'],
        ipAddressPoolSelectors: [{ matchLabels: { zone: 'a' } }],
        nodeSelectors: [{ matchExpressions: [{ key: 'rack', operator: 'In', values: ['1'] }] }],
        serviceSelectors: [],
        interfaces: ['eth1'],
      },
    },
  ],
}

test('a written configuration is read again', () => {
  const object = keptConfigObject(CONFIG, 'metallb-system')
  if ('tooLong' in object) throw new Error('too long')
  expect(object.metadata).toMatchObject({ name: KEPT_CONFIG_NAME, namespace: 'metallb-system' })
  const [text] = Object.values(object.data ?? {})
  expect(readKeptConfig(text)).toEqual({ objects: CONFIG })
})

test('a configuration that is too long for an API server is not written', () => {
  const [pool] = CONFIG.pools
  if (pool === undefined) throw new Error('none')
  const addresses = Array.from({ length: 60_000 }, () => '192.0.2.0/24')
  const long = { ...CONFIG, pools: [{ ...pool, spec: { ...pool.spec, addresses } }] }
  expect(keptConfigObject(long, 'metallb-system')).toEqual({ tooLong: expect.any(Number) })
})

test.each([undefined, '', 'null', '[]', '{"pools":[]}', '{"pools":[{"spec":{}}],"l2Advertisements":[]}'])(
  '%j is refused, with a reason',
  (text) => expect(readKeptConfig(text)).toEqual({ invalid: expect.stringMatching(/./) }),
)

test('a peer is kept without its password, and is never taken for an unsigned one', () => {
  const keep = (objects: ConfigObjects) => textAt(keptConfigObject(objects, 'x'), 'data', 'objects.json')
  const withPeer = (spec: object) => ({ ...CONFIG, bgp: bgpObjects({ peers: [peerObject('tor', spec)] }) })
  const text = keep(withPeer({ password: 'hunter2' }))
  expect(text).not.toContain('hunter2')
  expect(readKeptConfig(text)).toEqual({ objects: withPeer({ passwordNotKept: true }) })
  expect(keep(withPeer({ passwordNotKept: true }))).toBe(text)
})

const named = (name: string, padding = 0): ConfigObjects => ({
  ...CONFIG,
  pools: CONFIG.pools.map((pool) => ({ ...pool, name, labels: new Map([['padding', 'x'.repeat(padding)]]) })),
})
const store = ({ objects, earlier }: KeptCopy) => textAt(keptConfigObject(objects, 'x', earlier), 'data', 'objects.json')

test('earlier configurations are read again in their order, and the oldest stands at the top', () => {
  const copy = { objects: named('third'), earlier: [named('first'), named('second')] }
  expect([readKeptConfig(store(copy)), whyNotKeptWhole(copy)]).toEqual([copy, undefined])
  expect(JSON.parse(store(copy) ?? '').pools).toMatchObject([{ metadata: { name: 'first' } }])
})

test('a copy that is too long loses its later configurations first, and then its BGP objects', () => {
  const held = { objects: named('second', 500_000), earlier: [named('first', 500_000)] }
  expect(readKeptConfig(store(held))).toEqual({ objects: held.earlier[0] })
  expect(whyNotKeptWhole(held)).toContain('lacks the edits since the oldest held release.')
  const peers = [{ ...peerObject('tor'), labels: new Map([['padding', 'x'.repeat(900_000)]]) }]
  const routed = { objects: { ...CONFIG, bgp: bgpObjects({ peers }) } }
  expect(readKeptConfig(store(routed))).toEqual({ objects: CONFIG })
  expect(whyNotKeptWhole(routed)).toContain('lacks the BGP objects.')
})
