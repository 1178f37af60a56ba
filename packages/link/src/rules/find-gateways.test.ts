import { expect, test } from '@jest/globals'
import { ip } from '../../../inet/src/testing/addresses.ts'
import { aLink } from '../testing/links.ts'
import { findGateways } from './find-gateways.ts'

const via = (text: string, metric: number, table = 254) => ({ ip: ip(text), table, metric })
const LINKS = [
  aLink({ defaultRoutes: [via('192.0.2.1', 100), via('fe80::1', 1_024), via('192.0.2.9', 0, 7)] }),
  aLink({ name: 'eth1', defaultRoutes: [via('198.51.100.1', 100), via('198.51.100.2', 200), via('198.51.100.3', 500, 1_000)] }),
  aLink({ name: 'red', kind: 'vrf', vrfTable: 1_000 }),
]

test.each([
  ['ipv4', '', ['192.0.2.1 eth0', '198.51.100.1 eth1']],
  ['ipv6', '', ['fe80::1 eth0']],
  ['ipv4', 'red', ['198.51.100.3 eth1']],
  ['ipv6', 'red', []],
  ['ipv4', 'eth1', undefined],
] as const)('the %s gateways in the VRF "%s" are %j', (family, vrf, expected) => {
  expect(findGateways(LINKS, family, vrf)?.map(({ ip, link }) => `${ip} ${link}`)).toEqual(expected)
})
