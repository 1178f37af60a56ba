/** What people write into Clarion's records is theirs. */

import { netBoxReportText } from '@clarion/kinds'
import { beforeEach, expect, test } from '@jest/globals'
import { FakeNetBox, type FakeObject, stampsOf } from './fake.ts'
import { openSite, type Site, writesOf } from './site.ts'

const DAYS = 2 * 86_400_000
const [FIRST, SECOND] = ['192.0.2.128', '192.0.2.129']
/** The short cool-down leaves only NetBox to keep a released address. */
const TAGGED = { 'clarion.dev/netbox-tag': 'clarion-prod', 'clarion.dev/rest-released': '1s' }
const FIXED = { annotations: { 'metallb.io/loadBalancerIPs': FIRST } }
const DNS = { dns_name: 'pay.example' }
const NOTES: Partial<FakeObject>[] = [
  DNS,
  { status: 'reserved' },
  { description: 'printer' },
  { description: 'clarion/1a2b3c4d: released, but ask first' },
  { comments: 'Do not reuse.' },
  { nat_outside: [{ id: 9 }] },
  { custom_fields: { zone: 'dmz' } },
  { tenant: 2 },
  { owner: { id: 3 } },
]

let now = Date.parse('2026-05-01T10:00:00Z')
let netbox: FakeNetBox
let site: Site

const edit = (note: Partial<FakeObject>) => netbox.edit(netbox.recordsOf(FIRST)[0] ?? { id: 0 }, note)
const release = (name = 'pay') => site.remove(name).then(() => site.pass())
const passDaysLater = () => {
  now += DAYS
  return site.pass()
}
const sharing = (port: number) => ({ annotations: { 'metallb.io/allow-shared-ip': 'key' }, spec: { ports: [{ port }] } })

beforeEach(async () => {
  const prefixes = [{ prefix: '192.0.2.128/28', is_pool: true, tags: [1], tenant: 1 }]
  netbox = new FakeNetBox(
    { tags: ['clarion-prod'], tenants: ['platform', 'finance'], prefixes, customFields: { zone: 'lan', ticket: null } },
    stampsOf(() => now),
  )
  site = openSite(netbox, { now: () => now })
  site.pool('lan', ['192.0.2.128/28'], TAGGED)
  await site.pass()
  await site.create('pay', sharing(80))
  await site.pass()
})

test.each(NOTES)('%j in a released record stays, and only a request gets its address', async (note) => {
  await release()
  edit(note)
  await site.pass()
  await passDaysLater()
  expect([await site.create('debug'), await site.create('meant', FIXED)]).toEqual([[SECOND], [FIRST]])
  await site.pass()
  expect(netbox.recordsOf(FIRST)).toMatchObject([note])
})

test.each(NOTES)('%j in the record of a Service keeps the address for it, also before the next pass', async (note) => {
  edit(note)
  await site.pass()
  await site.remove('pay')
  expect(await site.create('debug')).toEqual([SECOND])
  await site.pass()
  await passDaysLater()
  expect([await site.create('pay'), netbox.recordsOf(FIRST)]).toMatchObject([[FIRST], [note]])
})

test('a Service does not get its address back after a person has described it anew', async () => {
  edit(DNS)
  await release()
  edit({ description: 'printer' })
  await site.pass()
  expect(await site.create('pay')).toEqual([SECOND])
})

test.each([
  ['a default', {}, undefined],
  ['a default with its label', { zone: { value: 'lan', label: 'LAN' } }, undefined],
  ['what an untouched form stores', { ticket: '' }, undefined],
  ['a default that the token cannot see', {}, 'fields-hidden'],
])('%s in a custom field is no person’s data', async (_, custom_fields, trouble) => {
  netbox.trouble = trouble
  edit({ custom_fields })
  await release()
  expect([(await passDaysLater()).failures, netbox.recordsOf(FIRST), await site.create('next')]).toEqual([[], [], [FIRST]])
})

test('an address with a DNS name can be shared, and a list of Services that is cut off is no edit', async () => {
  edit(DNS)
  await site.pass()
  const names = [1, 2, 3, 4].map((n) => `${'s'.repeat(48)}${n}`)
  for (const [i, name] of names.entries()) expect(await site.create(name, sharing(81 + i))).toEqual([FIRST])
  await site.pass()
  for (const name of names) await site.remove(name)
  await site.pass()
  expect(netbox.recordsOf(FIRST)[0]?.description).toBe('clarion/1a2b3c4d: shop/pay')
})

test('a full pool does not give such an address away from its cool-down', async () => {
  site.pool('lan', [`${FIRST}/32`], { ...TAGGED, 'clarion.dev/rest-released': '1h' })
  edit(DNS)
  await release()
  expect([await site.create('debug'), await site.create('pay')]).toEqual([[], [FIRST]])
})

test.each([
  [FIRST, FIRST],
  [`${FIRST}/31`, SECOND],
])('a reservation of %s gives its Service %s', async (entry, ip) => {
  edit(DNS)
  await release()
  site.reserve('team', { mode: 'Static', addresses: [entry], autoBind: [{ namespace: 'shop', name: 'web' }] })
  expect(await site.create('web')).toEqual([ip])
})

test('thousands of such records fit into the annotation', async () => {
  netbox.add('prefixes', { prefix: '198.18.0.0/19', is_pool: true, tags: [1] })
  for (let n = 0; n < 5_000; n++) netbox.add('ip-addresses', { address: `198.18.${n >> 8}.${n & 255}/19`, tags: [1] })
  site.pool('big', ['198.18.0.0/19'])
  await site.pass()
  const report = site.sim.facts.reservations.get('netbox-big')?.netbox
  expect(report && netBoxReportText(report).length).toBeLessThan(128 * 1_024)
  expect(await site.create('web')).toEqual(['198.18.19.136'])
})

test.each([403, 409])('a deletion that is refused with %d concerns one record', async (status) => {
  await site.create('web')
  if (status === 403) netbox.trouble = 'no-delete'
  else edit({ dependent: 'a tunnel' })
  await release()
  await site.remove('web')
  expect(await passDaysLater()).toMatchObject({ failures: [], conflicts: [{ address: FIRST, reason: 'WriteRefused' }] })
  expect(writesOf(site).map((one) => one.split(' ')[0])).toEqual(['PATCH', 'DELETE', 'APPLY'])
})

test('a scanner that marks silent addresses as deprecated uses none up, and starts no fight', async () => {
  site.pool('lan', ['192.0.2.128/28'], { ...TAGGED, 'clarion.dev/netbox-spare': '1' })
  await site.pass()
  for (const record of netbox.lists['ip-addresses']) netbox.edit(record, { status: 'deprecated' })
  await site.pass()
  expect([writesOf(site), await site.create('new')]).toEqual([[], [SECOND]])
  await release()
  expect([netbox.recordsOf(SECOND)[0]?.status, await site.create('next')]).toEqual(['active', [FIRST]])
})

test('a refused write is a conflict of its own pool only', async () => {
  site.pool('lan', ['192.0.2.128/29'], TAGGED)
  site.pool('other', ['192.0.2.136/29'], TAGGED)
  netbox.trouble = 'no-delete'
  await release()
  await passDaysLater()
  const { reservations } = site.sim.facts
  expect(['lan', 'other'].map((pool) => reservations.get(`netbox-${pool}`)?.netbox?.conflictCount)).toEqual([1, 0])
})
