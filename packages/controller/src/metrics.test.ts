import { type Decision, rebuildAddressIndex, type ServiceKey } from '@clarion/core'
import { parseIp } from '@clarion/inet'
import { expect, test } from '@jest/globals'
import { cidrs, claim, pool, service } from '../../core/src/allocate/testing/views.ts'
import { quota, reservation } from '../../core/src/reserve/testing/objects.ts'
import { type ControllerMetrics, controllerMetrics } from './metrics.ts'

test('the end of the webhooks’ certificate is absent until one is served', async () => {
  const metrics = controllerMetrics('1')
  const read = async () =>
    /^clarion_webhook_certificate_expiration_timestamp_seconds (.*)/m.exec(await metrics.registry.metrics())?.[1]
  expect(await read()).toBeUndefined()
  metrics.webhookCertificate(Date.UTC(2030, 0, 1))
  expect(await read()).toBe('1893456000')
})

const seriesOf = async (metrics: ControllerMetrics, name: string) =>
  (await metrics.registry.getSingleMetricAsString(name))
    .split('\n')
    .flatMap((line) => (line.startsWith(name) ? line.slice(name.length) : []))
const refused = (why: 'NoPools' | 'NoAddress', ...ips: string[]): Decision => ({
  decision: 'Refused',
  refusal: { why },
  ips: ips.flatMap((ip) => parseIp(ip) ?? []),
  pool: undefined,
  lost: undefined,
})

test('Services without an address are counted by reason and namespace; one that keeps an address while it waits is not pending', async () => {
  const metrics = controllerMetrics('1')
  const decisions = new Map<ServiceKey, Decision>([
    ['shop/a', refused('NoPools')],
    ['blog/a', refused('NoPools')],
    ['shop/b', refused('NoAddress', '192.0.2.1')],
    ['shop/c', { decision: 'NotOurs', why: 'OtherClass' }],
    ['shop/d', refused('NoAddress')],
  ])
  metrics.decisions(decisions, new Set(['shop/d']))
  expect(await seriesOf(metrics, 'clarion_services_pending')).toEqual(['{reason="WriteRefused"} 1', '{reason="NoPools"} 2'])
  expect(await seriesOf(metrics, 'clarion_namespace_services_pending')).toEqual([
    '{service_namespace="shop",reason="WriteRefused"} 1',
    '{service_namespace="shop",reason="NoPools"} 1',
    '{service_namespace="blog",reason="NoPools"} 1',
  ])
})

test('the pending Services of too many namespaces share one series', async () => {
  const metrics = controllerMetrics('1')
  metrics.decisions(new Map(Array.from({ length: 500 }, (_, i) => [`team-${i}/web`, refused('NoPools')])), new Set())
  const series = await seriesOf(metrics, 'clarion_namespace_services_pending')
  expect([series.length, series.at(-1)]).toEqual([201, '{service_namespace="",reason="NoPools"} 300'])
})

test('quotas and the ranges of teams show how full they are, and only the fullest do if there are many', async () => {
  const use = async (teams: number) => {
    const services = Array.from({ length: teams + 1 }, (_, i) =>
      service({ name: `s${i}`, namespace: `t${i % teams}`, ips: [`10.0.${i >> 8}.${i & 255}`] }),
    )
    const reservations = [
      reservation('range', { addresses: ['10.0.0.0/29', '2001:db8::/64'], autoBindNamespaces: ['t0'] }),
      reservation('vip', { addresses: ['10.0.3.1'], autoBind: [{ namespace: 't0', name: 'ingress' }] }),
    ]
    const quotas = [quota('each', { scope: 'EachNamespace', namespaceSelectors: [{}], ipv4: 4, ipv6: 0 })]
    const metrics = controllerMetrics('1')
    metrics.count(
      rebuildAddressIndex({
        services: new Map(services.map((one) => [one.key, one])),
        claims: new Map(services.map((one) => claim(one.ips[0] ?? '', one, { pool: 'lan' })).map((one) => [one.address, one])),
        namespaces: new Map(services.map(({ namespace }) => [namespace, new Map()])),
        reservations: new Map(reservations.map((one) => [one.name, one])),
        quotas: new Map(quotas.map((one) => [one.name, one])),
        config: { pools: [pool('lan', ['10.0.0.0/22', '2001:db8::/64'])], l2Advertisements: [], bgp: undefined },
        lbClass: undefined,
      }),
    )
    return seriesOf(metrics, 'clarion_limit_use_ratio')
  }
  expect(await use(2)).toEqual([
    '{kind="AddressQuota",name="each",service_namespace="t0",family="ipv4"} 0.75',
    '{kind="AddressReservation",name="range",service_namespace="t0",family="ipv4"} 0.375',
    '{kind="AddressQuota",name="each",service_namespace="t1",family="ipv4"} 0.25',
    '{kind="AddressReservation",name="range",service_namespace="t0",family="ipv6"} 0',
  ])
  const many = await use(300)
  expect([many.length, many[0]]).toEqual([200, '{kind="AddressReservation",name="range",service_namespace="t0",family="ipv4"} 1'])
})

test('a controller that does not lead any more counts no Services', async () => {
  const { decisions, registry } = controllerMetrics('test')
  const ip = parseIp('192.0.2.1')
  const counted = async () => /^metallb_allocator_services_allocated_total (\d+)$/m.exec(await registry.metrics())?.[1]
  decisions(
    new Map([['shop/web', { decision: 'Kept', ips: ip === undefined ? [] : [ip], pool: 'lan', additional: undefined }]]),
    new Set(),
  )
  expect(await counted()).toBe('1')
  decisions(new Map(), new Set())
  expect(await counted()).toBe('0')
})

test('only pools that follow NetBox have its series, and each stale one names its reason', async () => {
  const { count, registry } = controllerMetrics('test')
  const reports = { good: { lastPass: Date.now() }, old: { lastPass: 0 }, failing: { lastPass: Date.now(), failure: 'down' } }
  const netbox = { tag: 'prod', spares: 0 }
  const pools = [...Object.keys(reports), 'new'].map((name, i) => pool(name, [`10.0.${i}.0/24`], { netbox }))
  const reservations = Object.entries(reports).map(([name, report]) => {
    const exclusion = reservation(`netbox-${name}`, { mode: 'Exclude', addresses: ['10.0.0.1'] })
    return [
      exclusion.name,
      { ...exclusion, netbox: { pool: name, conflictCount: 0, conflicts: [], closed: {}, ...report } },
    ] as const
  })
  const config = { pools: [...pools, pool('plain', ['10.1.0.0/24'])], l2Advertisements: [], bgp: undefined }
  const none = new Map()
  const facts = { services: none, claims: none, namespaces: none, quotas: none, reservations: new Map(reservations) }
  count(rebuildAddressIndex({ ...facts, config, lbClass: undefined }))
  expect((await registry.metrics()).match(/(?<=^clarion_netbox_stale).*(?= 1$)/gm)?.sort()).toEqual([
    '{pool="failing",reason="PassFailed"}',
    '{pool="new",reason="NoPassYet"}',
    '{pool="old",reason="PassOverdue"}',
  ])
})

test('a Service whose writes are refused is pending, and only for that reason', async () => {
  const { decisions, registry } = controllerMetrics('test')
  const before = { decision: 'Refused', pool: undefined, lost: undefined, refusal: { why: 'NoPools' }, ips: [] } as const
  decisions(new Map([['shop/old', before]]), new Set(['shop/old', 'shop/new']))
  expect((await registry.metrics()).match(/(?<=^clarion_services_pending).*/gm)).toEqual(['{reason="WriteRefused"} 2'])
})

test.each([
  ['all of its IPv4 addresses', '10.0.0.0/30', [], { cluster: 0, free: 3 }],
  ['some of them', '10.0.0.0/31', [], { cluster: 1, free: 2 }],
  ['all, and some are assigned only on request', '10.0.0.0/30', ['10.0.0.2', '10.0.0.3'], { cluster: 2, free: 1 }],
  ['all, and the rest is assigned only on request', '10.0.0.0/30', ['10.0.0.1', '10.0.0.2', '10.0.0.3'], { cluster: 3, free: 0 }],
  ['all, and an IPv6 address is assigned only on request', '10.0.0.0/30', ['2001:db8::1'], { cluster: 0, free: 3 }],
])('the free addresses of a pool in which the cluster uses %s', async (_, used, onRequest, { cluster, free }) => {
  const web = service({ name: 'web', ips: ['10.0.0.0'] })
  const nodeIps = new Map(onRequest.flatMap((text) => parseIp(text) ?? []).map((ip) => [ip, 'n1']))
  const lan = pool('lan', ['10.0.0.0/30', '2001:db8::/126'], { usedByCluster: cidrs(used), nodeIps })
  const metrics = controllerMetrics('1')
  metrics.count(
    rebuildAddressIndex({
      services: new Map([[web.key, web]]),
      claims: new Map(),
      namespaces: new Map(),
      config: { pools: [lan], l2Advertisements: [], bgp: undefined },
      lbClass: undefined,
    }),
  )
  expect(await seriesOf(metrics, 'clarion_pool_addresses')).toEqual(
    expect.arrayContaining([
      '{pool="lan",family="ipv4",state="used"} 1',
      `{pool="lan",family="ipv4",state="cluster"} ${cluster}`,
      `{pool="lan",family="ipv4",state="free"} ${free}`,
      '{pool="lan",family="ipv6",state="free"} 4',
    ]),
  )
})

test('an address that avoidBuggyIPs leaves out does not make a pool of node IPs look full', async () => {
  const lan = pool('lan', ['10.0.0.252/30', '10.0.1.0/32'], { avoidBuggyIps: true, usedByCluster: cidrs('10.0.0.252/30') })
  const metrics = controllerMetrics('1')
  metrics.count(
    rebuildAddressIndex({
      services: new Map(),
      claims: new Map(),
      namespaces: new Map(),
      config: { pools: [lan], l2Advertisements: [], bgp: undefined },
      lbClass: undefined,
    }),
  )
  expect(await seriesOf(metrics, 'clarion_pool_addresses')).toContain('{pool="lan",family="ipv4",state="free"} 3')
})
