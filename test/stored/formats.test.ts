/**
 * What users have stored opens whole. Each file of this folder is named after the release that wrote it, and must never be edited. When a
 * release stores something new, add a file that it has written. test/apiserver restores the backups, and test/lan loads the routers' files.
 */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { ClaimView } from '@clarion/core'
import { readManifests } from '@clarion/folder'
import {
  addressClaimSchema,
  addressQuotaSchema,
  addressReservationSchema,
  BACKUP,
  configurationStateSchema,
  leaseSchema,
  NETBOX_REPORT,
  readKeptConfig,
  readNetBoxReport,
  serviceSchema,
  viewClaim,
  viewLease,
  viewQuota,
  viewReservation,
  viewService,
  viewSpeakerReport,
  withBackup,
  withRestoreNotes,
} from '@clarion/kinds'
import { describe, expect, test } from '@jest/globals'
import { parse } from 'yaml'
import { unpackBgp } from '../../packages/speaker/src/main/bgp/kept-bgp.ts'
import { readFacts } from '../../packages/speaker/src/main/kept-facts.ts'

type Stored = { kind: string; metadata: object; status?: object }

const read = (name: string) => parse(readFileSync(join(import.meta.dirname, `${name}.yaml`), 'utf8'))
const itemsOf = (name: string, kind: string): readonly Stored[] => read(name).items.filter((item: Stored) => item.kind === kind)
const holdersOf = (claims: Iterable<ClaimView>) =>
  Object.fromEntries(
    Array.from(claims, ({ address, holders, cooldown }) => [
      address,
      cooldown ? `kept for ${cooldown.for}` : holders.map(({ service }) => service).join(),
    ]),
  )
const claimOf = (object: Stored) => viewClaim(addressClaimSchema.parse(object)) as ClaimView

test.each(['0.1', '0.15', '0.16', '0.17'])('a folder of %s, whose names `on` and `no` are not quoted', async (release) => {
  const facts = await readManifests(join(import.meta.dirname, `folder-${release}`), { namespace: 'metallb-system' })
  expect(facts.faults).toEqual([])
  expect(Object.fromEntries(facts.services.values().map(({ key, ips }) => [key, ips]))).toEqual({
    'on/no': ['192.0.2.129'],
    'on/web': ['192.0.2.130'],
  })
  expect(holdersOf(facts.claims.values())).toEqual({
    '192.0.2.128': 'kept for on/gone',
    '192.0.2.129': 'on/no',
    '192.0.2.130': 'on/web',
  })
  expect(facts.reservations.get('vip')?.chosen).toEqual(['192.0.2.130'])
})

test('a folder of 0.17 has a quota, and claims that record a first IP', async () => {
  const { quotas, claims } = await readManifests(join(import.meta.dirname, 'folder-0.17'), { namespace: 'metallb-system' })
  expect(quotas.get('few')?.spec).toMatchObject({ scope: 'EachNamespace', namespaces: ['on'], ipv4: 4 })
  expect([...claims.values()].flatMap(({ holders }) => holders.map(({ origin }) => origin))).toEqual(['first', 'first'])
})

test.each(['0.2', '0.15'])('a kept configuration of %s', (release) => {
  const pool = { name: 'web', labels: new Map([['zone', 'a']]), spec: { addresses: ['192.0.2.128/29'], autoAssign: true } }
  expect(readKeptConfig(read(`kept-configuration-${release}`).data['objects.json'])).toMatchObject({
    objects: { pools: [pool], l2Advertisements: [] },
  })
})

test.each(['0.16', '0.17'])('a kept configuration of %s, with an edit during a hold', (release) => {
  expect(readKeptConfig(read(`kept-configuration-${release}`).data['objects.json'])).toMatchObject({
    objects: { pools: [{ name: 'dmz', spec: { addresses: ['203.0.113.0/29'] } }] },
    earlier: [{ pools: [{ name: 'web', spec: { addresses: ['192.0.2.128/29'] } }] }],
  })
})

test('a search of 0.17 for an IP that no other machine has', () => {
  const objects = (kind: string) => itemsOf('new-ips-0.17', kind)
  const [service] = objects('Service').map((object) => viewService(serviceSchema.parse(object)))
  const [report] = objects('ConfigurationState').map((object) => viewSpeakerReport(configurationStateSchema.parse(object)))
  const at = Date.parse('2027-01-09T03:00:05Z')
  expect(service?.newIps).toEqual({ ips: ['10.0.0.129'], at, declined: [{ ip: '10.0.0.128', mac: '02:00:00:00:aa:01' }] })
  expect(objects('AddressClaim').map((object) => claimOf(object).cooldown?.declinedTo)).toEqual(['02:00:00:00:aa:01', undefined])
  expect(report?.declines).toEqual(new Map([['10.0.0.129', { macs: ['02:00:00:00:aa:02'], at }]]))
})

test('the facts that a speaker of 0.16 keeps for its restart', async () => {
  const facts = await readFacts(join(import.meta.dirname, 'speaker-0.16'), 'n1', Date.parse('2027-01-09T03:01:00Z'))
  expect(facts).toMatchObject({ entries: [{ address: '192.0.2.128', candidates: ['n2', 'n1'], scores: [100, 0] }] })
})

test('the facts of a speaker of 0.17 whose router has a password, and refuses the default hold time', async () => {
  const facts = await readFacts(join(import.meta.dirname, 'speaker-0.17'), 'n1', Date.parse('2027-01-09T03:01:00Z'))
  if (facts === undefined || 'refused' in facts || facts.bgp === undefined) throw new Error(`read ${JSON.stringify(facts)}`)
  const gossipKey = new Uint8Array(32)
  const { peers, routes } = unpackBgp(facts.bgp, gossipKey)
  expect(peers).toMatchObject([{ name: 'router', password: 'example', refusesDefaultHold: true }])
  expect([...routes.keys()]).toEqual(['198.51.100.128/32'])
})

describe.each([
  ['as they are in etcd', (object: Stored) => object],
  [
    'as a backup tool restores them',
    ({ status, metadata, ...object }: Stored) => ({ ...object, metadata: { ...metadata, uid: 'new' } }),
  ],
])('objects %s', (_, store) => {
  test.each(['0.4', '0.15', '0.16', '0.17'])('of %s', (release) => {
    const stored = (kind: string) => itemsOf(`objects-${release}`, kind).map(store)
    const services = stored('Service')
      .map((object) => serviceSchema.parse(object))
      .map((service) => withBackup(viewService(service), service.metadata.annotations[BACKUP]))
    expect(Object.fromEntries(services.map(({ name, ips, formerIps }) => [name, (formerIps ?? ips).join()]))).toEqual({
      web: '192.0.2.128',
      http: '192.0.2.129',
      https: '192.0.2.129',
      reserved: '192.0.2.131',
    })
    expect(holdersOf(stored('AddressClaim').map(claimOf))).toEqual({
      '192.0.2.128': 'default/web',
      '192.0.2.129': 'default/http,default/https',
      '192.0.2.130': 'kept for default/gone',
      '192.0.2.131': 'default/reserved',
    })
    const [vip] = stored('AddressReservation').map((object) => viewReservation(addressReservationSchema.parse(object)))
    expect(vip?.chosen).toEqual(['192.0.2.131', '192.0.2.132'])
  })
})

test.each(['objects-0.17', 'backup-0.17'])('the quota in %s', (file) => {
  const quotas = itemsOf(file, 'AddressQuota').map((object) => viewQuota(addressQuotaSchema.parse(object)))
  expect(quotas).toMatchObject([{ name: 'few', spec: { scope: 'EachNamespace', namespaces: ['default'], ipv4: 4 } }])
})

test('a claim of 0.15 records the request of its holder', () => {
  const claims = itemsOf('objects-0.15', 'AddressClaim').map(claimOf)
  expect(claims.at(-1)?.holders).toMatchObject([{ met: { reservation: 'vip' } }])
})

test('claims of 0.17 record how their holders came by the IP', () => {
  const stored = itemsOf('claim-origins-0.17', 'AddressClaim')
  const created = Date.parse('2027-01-09T03:00:00Z')
  expect(stored.map(claimOf)).toMatchObject([{ created, holders: [{ origin: 'first' }] }, { holders: [{ origin: 'backup' }] }])
  // A backup tool drops the status. The claim then counts as restored, which outweighs the mark `first`.
  expect(stored.map(({ status, ...object }) => claimOf(object).restoredAt)).toEqual([created, created])
})

test('the notes of a restore and of a move, of 0.15', () => {
  const [claim] = itemsOf('objects-0.15', 'AddressClaim').map(claimOf) as [ClaimView]
  expect(withRestoreNotes({ ...claim, uid: 'uid-of-claim' }, read('restore-notes-0.15'))).toMatchObject({
    awaited: ['uid-in-backup'],
    overrides: ['vip', '(NetBox)', '(Node)'],
    move: { to: new Map([['default/web', ['192.0.2.128']]]), evicts: ['default/http'], overrides: ['vip'] },
  })
})

test.each(['0.5', '0.15'])('a report on NetBox of %s', (release) => {
  const text = read(`netbox-report-${release}`)[NETBOX_REPORT]
  expect(readNetBoxReport(text)).toEqual({ ...JSON.parse(text), lastPass: Date.parse('2027-01-05T10:00:00Z') })
})

test('the Lease of a lone controller of 0.15', () => {
  expect(viewLease(leaseSchema.parse(read('lease-0.15')))).toMatchObject({ alone: true })
})

test('the reports of speakers of 0.15', () => {
  const reports = itemsOf('speaker-reports-0.15', 'ConfigurationState').map((object) =>
    viewSpeakerReport(configurationStateSchema.parse(object)),
  )
  expect(reports).toMatchObject([
    { node: 'n1', wait: 'WaitsForCNIAgent' },
    { node: 'n2', health: { reason: 'ForwardingOff', effect: 'RanksLast' } },
  ])
})
