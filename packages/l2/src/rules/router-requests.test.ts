/** net/responder-router.test.ts has the order and the times of the requests. */
import { expect, test } from '@jest/globals'
import fc from 'fast-check'
import { ip } from '../../../inet/src/testing/addresses.ts'
import { aLink } from '../../../link/src/testing/links.ts'
import { findRouter, MAX_ROUTER_ENTRIES, RouterRequests, shareRouterEntries } from './router-requests.ts'

const inSubnet = (text: string, prefixLength: number) => ({ ip: ip(text), prefixLength })

test.each([
  ['192.0.2.40', ['fe80::1', '198.51.100.1', '192.0.2.1'], '192.0.2.1'],
  ['198.51.100.40', ['192.0.2.1', 'fe80::1'], undefined],
  ['203.0.113.40', ['192.0.2.1'], undefined],
  ['192.0.2.1', ['192.0.2.1'], undefined],
  ['2001:db8::40', ['192.0.2.1', 'fe80::1'], 'fe80::1'],
  ['2001:db8::40', ['2001:db8:5::1', '2001:db8::1'], '2001:db8::1'],
  ['2001:db8:5::40', ['fe80::1'], undefined],
])('the router of %s among %j is %s', (address, gateways, router) => {
  const link = aLink({
    addresses: [
      inSubnet('192.0.2.11', 24),
      inSubnet('198.51.100.11', 24),
      inSubnet('2001:db8::11', 128),
      inSubnet('fe80::11', 64),
    ],
    routed: [inSubnet('2001:db8::', 64)], // DHCPv6 gives an address without its subnet.
    gateways: gateways.map(ip),
  })
  expect(findRouter(link, ip(address))).toBe(router)
})

test('all speakers together stay within the bound for unused addresses', () =>
  fc.assert(
    fc.property(fc.integer({ min: 1, max: 2_000 }), fc.integer({ min: 1, max: 600 }), (addresses, speakers) => {
      const entries = Math.min(addresses, speakers * shareRouterEntries({ addresses, speakers }, false))
      expect(entries).toBeLessThanOrEqual(MAX_ROUTER_ENTRIES)
    }),
  ))

test.each([
  [512, false, 512],
  [513, false, 128],
  [513, true, 384],
])('one of four speakers with %i addresses, requested: %s, may use %i entries', (addresses, isRequested, share) => {
  expect(shareRouterEntries({ addresses, speakers: 4 }, isRequested)).toBe(share)
})

test('an entry counts for a minute after its last announcement, also if the address has left', () => {
  const [requests, first, second] = [new RouterRequests(ip('192.0.2.1')), ip('192.0.2.40'), ip('192.0.2.41')]
  expect([requests.begin(first, 1, 0), requests.begin(second, 1, 0), requests.begin(first, 1, 1_000)]).toEqual([
    true,
    false,
    true,
  ])
  requests.stop(first)
  expect([requests.isIdle(60_999), requests.begin(second, 1, 60_999)]).toEqual([false, false])
  expect([requests.begin(second, 1, 61_000), requests.isIdle(200_000)]).toEqual([true, false])
  expect([requests.acknowledge(first, 200_000), requests.acknowledge(second, 200_000)]).toEqual([false, true])
  expect(requests.isIdle(200_000)).toBe(true)
})

test('a request that has expired is not repeated along with a new one', () => {
  const requests = new RouterRequests(ip('192.0.2.1'))
  for (const [address, now] of [
    [ip('192.0.2.40'), 0],
    [ip('192.0.2.41'), 60_000],
  ] as const) {
    requests.begin(address, 10, now)
    requests.noteRequest(address, true, now)
  }
  requests.hearProbeAnswer(60_500)
  expect(requests.next()?.address).toBe('192.0.2.41')
})
