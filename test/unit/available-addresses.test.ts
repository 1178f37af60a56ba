/** Every view of a pool says how many IPs it can still hand out. This compares them all with what the allocator then does. */
import { type AddressIndex, addressesOfStretch, planAddresses, poolCounters, rebuildAddressIndex } from '@clarion/core'
import { type Ip, ipFromInt, type Mac } from '@clarion/inet'
import { expect, test } from '@jest/globals'
import fc from 'fast-check'
import { listOffered, listStretches } from '../../packages/cli/src/commands/addresses.ts'
import { poolReports } from '../../packages/cli/src/commands/pools.ts'
import { countPool } from '../../packages/cli/src/commands/ui/view/address-map.ts'
import { controllerMetrics } from '../../packages/controller/src/metrics.ts'
import { decide } from '../../packages/core/src/allocate/decide.ts'
import { cidrs, claim, pool, service } from '../../packages/core/src/allocate/testing/views.ts'
import type { ClaimView } from '../../packages/core/src/facts.ts'
import { reservation } from '../../packages/core/src/reserve/testing/objects.ts'

/** Twenty-four addresses around 10.0.0.255 and 10.0.1.0. */
const ALL = Array.from({ length: 24 }, (_, n) => ipFromInt(0x0a0000f4n + BigInt(n), 'ipv4'))
const USES = ['status', 'claim', 'cooldown', 'restored', 'declined'] as const
const anyAddress = fc.constantFrom(...ALL)
const anyRange = fc.tuple(fc.nat(23), fc.nat(5)).map(([at, more]) => `${ALL[at]}-${ALL[Math.min(23, at + more)]}`)

const anyCluster = fc.record({
  ranges: fc.shuffledSubarray([`${ALL[1]}-${ALL[6]}`, `${ALL[7]}-${ALL[14]}`, `${ALL[20]}/30`], { minLength: 1 }),
  avoidBuggyIps: fc.boolean(),
  strict: fc.boolean(),
  order: fc.constantFrom('lowest' as const, 'least-recently-used' as const),
  /** The addresses that the cluster uses, and whether a node has them. */
  ofCluster: fc.uniqueArray(fc.tuple(anyAddress, fc.boolean()), { selector: ([ip]) => ip, maxLength: 6 }),
  held: fc.uniqueArray(fc.tuple(anyAddress, fc.constantFrom(...USES)), { selector: ([ip]) => ip, maxLength: 24, size: 'max' }),
  reserved: fc.array(fc.tuple(anyRange, fc.constantFrom('Static' as const, 'Exclude' as const)), { maxLength: 3 }),
  netbox: fc.constantFrom('none', 'none', 'unsynced', 'synced', 'shared'),
  keptByNetBox: fc.uniqueArray(anyAddress, { maxLength: 3 }),
  seenByNetBox: fc.array(anyRange, { maxLength: 6 }),
})
type Cluster = typeof anyCluster extends fc.Arbitrary<infer Drawn> ? Drawn : never

const holderOf = (ip: Ip) => service({ name: ip, ips: [ip] })

function claimOf(ip: Ip, use: (typeof USES)[number], since: number): readonly ClaimView[] {
  if (use === 'status') return []
  if (use === 'claim') return [claim(ip, holderOf(ip))]
  const cooldown = {
    for: use === 'declined' ? undefined : 'shop/gone',
    since,
    until: 1_000,
    ...(use === 'restored' && { isRestored: true as const }),
    ...(use === 'declined' && { declinedTo: '02:00:00:00:00:01' as Mac }),
  }
  return [claim(ip, holderOf(ip), { holders: [], phase: 'Resting', cooldown })]
}

function indexOf({
  ranges,
  strict,
  ofCluster,
  held,
  reserved,
  netbox,
  keptByNetBox,
  seenByNetBox,
  ...rest
}: Cluster): AddressIndex {
  const lan = pool('lan', ranges, {
    ...rest,
    cooldown: { ms: 1_000, strict },
    usedByCluster: cidrs(...ALL.filter((ip) => ofCluster.some(([used]) => used === ip)).map((ip) => `${ip}/32`)),
    nodeIps: new Map(ofCluster.flatMap(([ip, isOfNode]) => (isOfNode ? [[ip, 'n1']] : []))),
    ...(netbox !== 'none' && { netbox: { tag: 'lan', spares: netbox === 'shared' ? 1 : 0 } }),
    ...(netbox === 'shared' && { isShared: true }),
  })
  const kept = Object.fromEntries(keptByNetBox.map((ip) => [ip, { why: 'it has a DNS name', for: [] }]))
  const report = {
    pool: 'metallb-system/lan',
    lastPass: 0,
    conflictCount: 0,
    conflicts: [],
    closed: {},
    kept,
    seen: seenByNetBox,
  }
  const exclusion = { ...reservation('netbox-lan', { mode: 'Exclude', addresses: [] }), netbox: report }
  const reservations = [
    ...reserved.map(([range, mode], i) => reservation(`r${i}`, { mode, addresses: [range] })),
    ...(netbox === 'synced' || netbox === 'shared' ? [exclusion] : []),
  ]
  const services = held.flatMap(([ip, use]) => (use === 'status' || use === 'claim' ? holderOf(ip) : []))
  return rebuildAddressIndex({
    services: new Map(services.map((view) => [view.key, view])),
    claims: new Map(held.flatMap(([ip, use], i) => claimOf(ip, use, i)).map((view) => [view.address, view])),
    namespaces: new Map([['shop', new Map()]]),
    reservations: new Map(reservations.map((view) => [view.name, view])),
    config: { pools: [lan], l2Advertisements: [], bgp: undefined },
    lbClass: undefined,
  })
}

async function readViews(index: AddressIndex) {
  const plan = planAddresses(index)
  const metrics = controllerMetrics('1')
  metrics.count(index)
  const text = await metrics.registry.metrics()
  const readMetric = (name: string): number => Number(new RegExp(`^${name}\\{.*\\} (.*)`, 'm').exec(text)?.[1])
  const offered = listOffered(listStretches({ plan }), { index, plan }, { pools: ['lan'] }, new Map())
  return {
    pools: poolReports({ plan, index, held: null, notes: [] }).pools[0]?.families[0]?.free,
    page: plan.pools.flatMap(countPool)[0]?.available,
    status: Array.from(index.findAvailable(), (entry) => Number(poolCounters(...entry).availableIPv4))[0],
    metric: readMetric('clarion_pool_addresses_available'),
    addresses: offered.flatMap(({ pool: view, stretch }) => (view ? [...addressesOfStretch(stretch, view)] : [])).sort(),
    useRatio: readMetric('clarion_pool_use_ratio'),
  }
}

/** Creates Services until one gets no IP, and returns the IPs of the others. */
function fillPool(index: AddressIndex): readonly Ip[] {
  const given: Ip[] = []
  while (given.length <= ALL.length) {
    const view = service({ name: `new-${given.length}` })
    index.noteService(view.key, view)
    const { ips } = decide(view, index, 100)
    if (ips.length === 0) break
    index.notePlanned(view.key, ips)
    given.push(...ips)
  }
  return given
}

test('each view counts as many free IPs as new Services get, and the pool is exhausted exactly when they wait', async () => {
  await fc.assert(
    fc.asyncProperty(anyCluster, async (cluster) => {
      const index = indexOf(cluster)
      const { useRatio, ...views } = await readViews(index)
      const given = fillPool(index)
      const count = given.length
      expect(views).toEqual({ pools: count, page: count, status: count, metric: count, addresses: given.toSorted() })
      if (count === 0) return
      expect(useRatio).toBeLessThan(1)
      expect(await readViews(index)).toEqual({ pools: 0, page: 0, status: 0, metric: 0, addresses: [], useRatio: 1 })
    }),
    { numRuns: 300 },
  )
})
