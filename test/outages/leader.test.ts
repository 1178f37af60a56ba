/** A lone leader in single faults, with its exact requests and messages, which the random histories only bound. */
import { at } from '@clarion/kinds'
import { NAMESPACE } from '@clarion/lab/cluster/manifests'
import { SimApiCluster } from '@clarion/lab/sim/api/cluster'
import { failure } from '@clarion/lab/sim/api/server'
import { expect, test } from '@jest/globals'
import { externalIpOf } from './objects.ts'

async function startLeader() {
  const seen = { lists: [] as string[], writes: [] as string[], messages: [] as string[] }
  const cluster = new SimApiCluster({
    seed: 1,
    onRequest(_, { method, path }) {
      if (method !== 'GET' && !path.includes('/leases')) seen.writes.push(path)
      if (/limit=\d\d/.test(path)) seen.lists.push(path)
    },
    onLine: ({ msg }) => seen.messages.push(msg),
  })
  const { admin, clock } = cluster
  const addService = (name: string, annotations = {}) =>
    admin.create('Service', `default/${name}`, {
      metadata: { annotations },
      spec: { type: 'LoadBalancer', ports: [{ protocol: 'TCP', port: 80 }] },
    })
  admin.create('IPAddressPool', `${NAMESPACE}/lan`, { spec: { addresses: ['10.1.0.0/24'] } })
  admin.create('L2Advertisement', `${NAMESPACE}/all`, { spec: {} })
  admin.create('AddressReservation', 'host', { spec: { mode: 'Exclude', addresses: ['10.1.0.200/32'] } })
  addService('old')
  cluster.startController()
  await clock.pass(120_000)
  for (const list of Object.values(seen)) list.length = 0
  return { cluster, admin, clock, network: cluster.network, seen, addService }
}

test('after a pause of etcd that makes its renewal late, it lists the configuration once, and writes nothing', async () => {
  const { network, clock, seen } = await startLeader()
  network.faults = { etcdPausedUntil: clock.now() + 8_000 }
  await clock.pass(60_000)
  // The client leaves a server at which its Lease stalls, and that breaks the watches.
  expect([seen.lists.length, seen.writes]).toEqual([5, []])
  expect(seen.messages).toEqual(expect.arrayContaining(['standing by', 'leading']))
})

test('it reports a fault of the configuration that it has seen while its renewal was late', async () => {
  const { admin, network, clock } = await startLeader()
  network.faults = { etcdPausedUntil: clock.now() + 9_000 }
  await clock.pass(8_000)
  admin.create('IPAddressPool', `${NAMESPACE}/twin`, { spec: { addresses: ['10.1.0.0/24'] } })
  await clock.pass(10_000)
  expect(at(admin.get('ConfigurationState', `${NAMESPACE}/controller`), 'status', 'result')).toBe('Invalid')
})

test('while it may list but not watch reservations, it serves Services, follows the edits, and stays the leader', async () => {
  const { admin, network, clock, seen, addService } = await startLeader()
  const isDenied = (path: string) => /addressreservations\?.*watch=1/.test(path)
  network.faults = { refuse: (_, { path }) => (isDenied(path) ? failure(403, 'Forbidden') : undefined) }
  for (const watch of network.watches) if (isDenied(watch.path)) watch.end('broken')
  await clock.pass(12_000)
  seen.lists.length = 0

  admin.create('AddressReservation', 'new', { spec: { mode: 'Exclude', addresses: ['10.1.0.1/32'] } })
  for (let i = 0; i < 50; i++) addService(`web-${i}`)
  await clock.pass(8_000)
  const ips = admin.all('Service').flatMap((service) => externalIpOf(service) ?? [])
  expect([ips.length, ips.includes('10.1.0.1')]).toEqual([51, false])
  await clock.pass(52_000)
  expect([seen.lists.length, seen.messages.includes('standing by')]).toEqual([30, false])
})

test('a reservation that comes during a cut chooses its IP before its Service is planned', async () => {
  const { cluster, admin, network, clock, addService } = await startLeader()
  network.restart(4_000)
  const spec = { mode: 'Static', fromPool: { pool: 'lan', ipv4: 1 }, allow: [{ namespaces: ['default'] }] }
  admin.create('AddressReservation', 'door', { spec })
  addService('web', { 'clarion.dev/reservation': 'door' })
  await clock.pass(20_000)
  expect(externalIpOf(admin.get('Service', 'default/web'))).toBe('10.1.0.1')
  expect(JSON.stringify(cluster.server.all('events'))).not.toContain('no free address')
})

test('its successor logs that it cannot take the free Lease while each write takes too long', async () => {
  const { cluster, network, clock, seen } = await startLeader()
  network.faults = { admissionMs: 8_000 }
  await clock.pass(30_000)
  cluster.startController()
  await clock.pass(60_000)
  expect(seen.messages.filter((message) => message === 'cannot take the free lease')).toHaveLength(1)
})
