import { describe, expect, test } from '@jest/globals'
import { rebuildAddressIndex } from '../addresses/rebuild-index.ts'
import { pool, service } from '../allocate/testing/views.ts'
import type { ReservationView } from '../reserve/objects.ts'
import { reservation } from '../reserve/testing/objects.ts'
import { type PoolCounters, poolCounters } from './pool.ts'

const MOST = 9223372036854775807n

function counted(
  addresses: readonly string[],
  avoidBuggyIps: boolean,
  used: readonly string[] = [],
  reservations: readonly ReservationView[] = [],
): PoolCounters {
  const services = used.map((address) => service({ name: address, ips: [address] }))
  const [entry] = rebuildAddressIndex({
    services: new Map(services.map((view) => [view.key, view])),
    claims: new Map(),
    namespaces: new Map(),
    reservations: new Map(reservations.map((view) => [view.name, view])),
    config: { pools: [pool('p', addresses, { avoidBuggyIps })], l2Advertisements: [], bgp: undefined },
    lbClass: undefined,
  }).findAvailable()
  if (entry === undefined) throw new Error('no pool')
  return poolCounters(...entry)
}

const capacities: readonly (readonly [string, boolean, bigint, bigint])[] = [
  ['1.2.3.0/24 2.3.4.128/25', false, 384n, 0n], // as counted by MetalLB 0.16.1
  ['1.2.3.0/24 2.3.4.128/25', true, 381n, 0n], // as counted by MetalLB 0.16.1
  ['1.2.3.0/31', true, 1n, 0n], // as counted by MetalLB 0.16.1
  ['2001:db8::/64', false, 0n, MOST], // as counted by MetalLB 0.16.1
  ['2001:db8::/64 2001:db8:1::/64', true, 0n, MOST],
  ['::/0', false, 0n, MOST],
  ['2001:db8::/65', false, 0n, MOST],
  ['2001:db8::/66', false, 0n, 2n ** 62n],
  ['1.2.3.0/32', true, 0n, 0n],
  ['1.2.3.255/32', true, 0n, 0n],
  ['1.2.3.1/32', true, 1n, 0n],
  ['1.0.0.0/8', true, 2n ** 24n - 2n ** 17n, 0n],
  ['0.0.0.0/0', false, 2n ** 32n, 0n],
]

describe('capacity', () => {
  test.each(capacities)('%s, avoidBuggyIps %s', (addresses, avoid, ipv4, ipv6) => {
    expect(counted(addresses.split(' '), avoid)).toMatchObject({ availableIPv4: ipv4, availableIPv6: ipv6 })
  })
})

describe('poolCounters', () => {
  test('an address in use is not available', () => {
    const used = ['198.51.100.7', '198.51.100.9', '2001:db8::5', '2001:db8::ffff:ffff:ffff:ffff', '203.0.113.1']
    expect(counted(['198.51.100.0/28', '2001:db8::/64'], false, used)).toEqual({
      pool: 'p',
      assignedIPv4: 2n,
      assignedIPv6: 2n,
      availableIPv4: 14n,
      availableIPv6: MOST - 2n,
    })
  })

  test('a full pool has none available', () => {
    const counters = counted(['198.51.100.0/31'], true, ['198.51.100.0', '198.51.100.1'])
    expect([counters.assignedIPv4, counters.availableIPv4]).toEqual([1n, 0n])
  })
})

test('a reserved address is not available, and counts once if it is in use as well', () => {
  const addresses = ['198.51.100.0-198.51.100.9', '2001:db8::/66']
  const count = (...used: readonly string[]) =>
    counted(['198.51.100.0/28', '2001:db8::/64'], true, used, [reservation('r', { mode: 'Exclude', addresses })])
  expect(count()).toMatchObject({ assignedIPv4: 0n, availableIPv4: 6n, availableIPv6: MOST })
  expect(count('198.51.100.3', '198.51.100.12')).toMatchObject({ assignedIPv4: 2n, availableIPv4: 5n })
})
