import { rebuildAddressIndex } from '@clarion/core'
import { parseIp } from '@clarion/inet'
import { expect, test } from '@jest/globals'
import { pool } from '../../core/src/allocate/testing/views.ts'
import { reservation } from '../../core/src/reserve/testing/objects.ts'
import { controllerMetrics, pendingByReason } from './metrics.ts'

test('the end of the webhooks’ certificate is absent until one is served', async () => {
  const metrics = controllerMetrics('1')
  const read = async () =>
    /^clarion_webhook_certificate_expiration_timestamp_seconds (.*)/m.exec(await metrics.registry.metrics())?.[1]
  expect(await read()).toBeUndefined()
  metrics.webhookCertificate(Date.UTC(2030, 0, 1))
  expect(await read()).toBe('1893456000')
})

test('Services without an address are counted by reason; one that keeps an address while it waits for another is not pending', () => {
  const refused = { decision: 'Refused', pool: undefined, lost: undefined } as const
  const ip = parseIp('192.0.2.1')
  const count = pendingByReason([
    { ...refused, refusal: { why: 'NoPools' }, ips: [] },
    { ...refused, refusal: { why: 'NoAddress' }, ips: [] },
    { ...refused, refusal: { why: 'NoPools' }, ips: [] },
    { ...refused, refusal: { why: 'NoAddress' }, ips: ip === undefined ? [] : [ip] },
    { decision: 'NotOurs', why: 'OtherClass' },
  ])
  expect(count).toEqual(
    new Map([
      ['NoPools', 2],
      ['NoAddress', 1],
    ]),
  )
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
