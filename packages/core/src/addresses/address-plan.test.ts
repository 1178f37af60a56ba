import { type Ip, ipFromInt } from '@clarion/inet'
import { expect, test } from '@jest/globals'
import fc from 'fast-check'
import { ip } from '../../../inet/src/testing/addresses.ts'
import { decide } from '../allocate/decide.ts'
import { cidrs, claim, pool, service } from '../allocate/testing/views.ts'
import type { ClaimView, PoolView, ServiceView } from '../facts.ts'
import { poolCounters } from '../pools/pool.ts'
import type { ReservationView } from '../reserve/objects.ts'
import { reservation } from '../reserve/testing/objects.ts'
import { spanText } from '../span.ts'
import type { AddressIndex } from './address-index.ts'
import { addressesOfStretch, lookUpAddress, planAddresses } from './address-plan.ts'
import { rebuildAddressIndex } from './rebuild-index.ts'

function indexOf(
  pools: readonly PoolView[],
  services: readonly ServiceView[],
  reservations: readonly ReservationView[] = [],
  claims: readonly ClaimView[] = [],
): AddressIndex {
  return rebuildAddressIndex({
    services: new Map(services.map((one) => [one.key, one])),
    claims: new Map(claims.map((one) => [one.address, one])),
    namespaces: new Map([['shop', new Map()]]),
    reservations: new Map(reservations.map((one) => [one.name, one])),
    config: { pools, l2Advertisements: [], bgp: undefined },
    lbClass: undefined,
  })
}

/** Forty addresses around 10.0.0.255 and 10.0.1.0. */
const ALL = Array.from({ length: 40 }, (_, n) => ipFromInt(0x0a0000ecn + BigInt(n), 'ipv4'))
const anyAddress = fc.constantFrom(...ALL)
const anyRange = fc.tuple(fc.nat(39), fc.nat(8)).map(([at, more]) => `${ALL[at]}-${ALL[Math.min(39, at + more)]}`)

const anyCluster = fc.record({
  ranges: fc.shuffledSubarray([`${ALL[2]}-${ALL[12]}`, `${ALL[13]}-${ALL[24]}`, `${ALL[28]}/29`], { minLength: 1 }),
  avoidBuggyIps: fc.boolean(),
  strict: fc.boolean(),
  ofCluster: fc.subarray([`${ALL[4]}/30`, `${ALL[20]}/31`]),
  held: fc.uniqueArray(fc.tuple(anyAddress, fc.constantFrom('status', 'claim', 'rest')), { selector: ([address]) => address }),
  reserved: fc.array(fc.tuple(anyRange, fc.constantFrom('Static' as const, 'Exclude' as const)), { maxLength: 3 }),
})

test('the allocator agrees: a Service gets each free address before any other, and by request no address that is kept', () => {
  fc.assert(
    fc.property(anyCluster, ({ ranges, avoidBuggyIps, strict, ofCluster, held, reserved }) => {
      const lan = pool('lan', ranges, { avoidBuggyIps, cooldown: { ms: 1_000, strict }, usedByCluster: cidrs(...ofCluster) })
      const holder = (address: Ip) => service({ name: address, ips: [address] })
      const rests = { holders: [], phase: 'Resting', cooldown: { for: 'shop/gone', since: 0, until: 1_000 } } as const
      const index = indexOf(
        [lan],
        held.flatMap(([address, how]) => (how === 'rest' ? [] : holder(address))),
        reserved.map(([range, mode], i) => reservation(`r${i}`, { mode, addresses: [range] })),
        held.flatMap(([address, how]) => (how === 'status' ? [] : claim(address, holder(address), how === 'rest' ? rests : {}))),
      )
      const plan = planAddresses(index)

      for (const address of ALL) {
        const { state, reservation } = lookUpAddress(plan, address)?.stretch ?? {}
        const isOpen = state === 'free' || state === 'cluster' || (state === 'cool-down' && !strict && reservation === undefined)
        const { decision } = decide(service({ name: 'asks', ask: [address] }), index, 0)
        expect([address, state, decision]).toEqual([address, state, isOpen ? 'Granted' : 'Refused'])
      }

      const counts = plan.pools[0]?.counts.get('ipv4') ?? { used: 0n, free: 0n, cluster: 0n, 'cool-down': 0n }
      expect(Array.from(index.findAvailable(), (entry) => poolCounters(...entry))).toMatchObject([
        { assignedIPv4: counts.used, availableIPv4: counts.free + counts.cluster + (strict ? 0n : counts['cool-down']) },
      ])

      const stretches = plan.pools.flatMap((one) => one.ranges.flatMap((range) => range.stretches))
      const free = stretches.flatMap((one) => (one.state === 'free' ? [...addressesOfStretch(one, lan)] : []))
      const given = free.map((_, i) => {
        const { ips } = decide(service({ name: `new-${i}` }), index, 0)
        index.notePlanned(`shop/new-${i}`, ips)
        return ips[0]
      })
      expect(given).toEqual(free)
      expect(index.pools?.get('lan')?.lowestFree('ipv4')).toBeUndefined()
    }),
    { numRuns: 300 },
  )
})

test('a /64 with 10,000 Services is a list of stretches, and an address without a pool is not lost', () => {
  const many = Array.from({ length: 10_000 }, (_, n) =>
    service({ name: `s${n}`, families: ['ipv6'], ips: [`2001:db8::${n.toString(16)}`] }),
  )
  const team = reservation('team', { addresses: ['2001:db8:0:0:8000::/65'] })
  const plan = planAddresses(
    indexOf([pool('six', ['2001:db8::/64'])], [...many, service({ name: 'old', ips: ['192.0.2.1'] })], [team]),
  )
  const stretches = plan.pools[0]?.ranges[0]?.stretches ?? []
  expect(stretches.slice(9_999).map((one) => `${spanText(one)} ${one.state}`)).toEqual([
    '2001:db8::270f used',
    '2001:db8::2710-2001:db8::7fff:ffff:ffff:ffff free',
    '2001:db8:0:0:8000::/65 reserved',
  ])
  expect(plan.pools[0]?.counts.get('ipv6')).toMatchObject({ used: 10_000n, reserved: 2n ** 63n, free: 2n ** 63n - 10_000n })
  expect(lookUpAddress(plan, ip('192.0.2.1'))).toMatchObject({ pool: undefined, stretch: { services: ['shop/old'] } })
})
