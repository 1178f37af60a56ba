/** The last release has assigned IPs that this one would not assign. Their Services keep them through the upgrade and a rollback. */
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { test } from 'node:test'
import { NAMESPACE } from '@clarion/lab/cluster/manifests'
import { earlierRelease, whyNoRelease } from '@clarion/lab/cluster/release'
import { nodeProgram, start } from '@clarion/lab/machine/processes'
import { statusAddresses } from '../allocation/assignments.ts'
import { nameOf, RESERVATIONS_AT } from '../allocation/backup.ts'
import { MERGE, serviceObject } from '../support/lane.ts'
import { ALL_SERVICES, openStage, POOLS_AT } from '../support/stage.ts'

const SHARED = { 'metallb.io/allow-shared-ip': 'true' }
const OF_LAST_RELEASE = {
  network: '192.0.2.0',
  gateway: '192.0.2.1',
  router: '192.0.2.2',
  bound: '192.0.2.3',
  host: '192.0.2.4',
  guest: '192.0.2.4',
  node: '192.0.2.5',
  unsynced: '198.51.100.8',
}

test('no Service changes its IP', { skip: whyNoRelease() ?? false, timeout: 300_000 }, async (t) => {
  const { dist } = earlierRelease(console.log)
  const stage = await openStage(['192.0.2.0-192.0.2.5'])
  t.after(() => stage.end())
  const { lane, witness } = stage
  const flags = [
    '--kubeconfig',
    lane.server.kubeconfig('controller'),
    '--port=0',
    '--health-probe-port=0',
    '--webhook-mode=disabled',
  ]
  const program = nodeProgram(join(dist, 'controller.mjs'), flags)
  const startLast = () => start({ name: 'last controller', ...program, env: { METALLB_NAMESPACE: NAMESPACE } }, stage.lifetime)
  const serve = (...how: Parameters<typeof stage.makeService>) =>
    stage.makeService(...how).then(() => stage.assigned(how[0], undefined, 60_000))

  await lane.admin('POST', '/api/v1/nodes', {
    metadata: { name: 'n1' },
    status: { addresses: [{ type: 'InternalIP', address: '192.0.2.5' }] },
  })
  await lane.admin('POST', '/api/v1/namespaces', { metadata: { name: 'guests' } })
  await lane.admin('POST', `/apis/metallb.io/v1beta2/namespaces/${NAMESPACE}/bgppeers`, {
    apiVersion: 'metallb.io/v1beta2',
    kind: 'BGPPeer',
    metadata: { name: 'tor' },
    spec: { myASN: 64_512, peerASN: 64_500, peerAddress: '192.0.2.2' },
  })
  await lane.admin('POST', RESERVATIONS_AT, {
    apiVersion: 'clarion.dev/v1alpha1',
    kind: 'AddressReservation',
    metadata: { name: 'dmz' },
    spec: { mode: 'Static', addresses: ['203.0.113.8'], autoBind: [{ namespace: 'default', name: 'bound' }] },
  })
  await stage.makePool('tagged', ['198.51.100.8/30'], { autoAssign: false })
  await stage.makePool('spare', ['198.51.100.16/30'], { autoAssign: false })
  await lane.admin('PATCH', `${POOLS_AT}/tagged`, { metadata: { annotations: { 'clarion.dev/netbox-tag': 'prod' } } }, MERGE)

  let controller = startLast()
  for (const name of ['network', 'gateway', 'router', 'bound']) await serve(name)
  await serve('host', {}, SHARED)
  const guest = { ...serviceObject('guest', { ports: [{ port: 443 }] }), metadata: { name: 'guest', annotations: SHARED } }
  await lane.admin('POST', '/api/v1/namespaces/guests/services', guest)
  await serve('node')
  await serve('unsynced', {}, { 'metallb.io/address-pool': 'tagged' })
  await witness.until('the guest to have its IP', () => stage.services().every((one) => statusAddresses(one).length > 0))

  for (const [turn, startNext] of [() => stage.programs.controller(), startLast].entries()) {
    await controller.stop()
    controller = await startNext()
    await serve(`later-${turn}`, {}, { 'metallb.io/address-pool': 'spare' })
  }
  const everShown = witness.writes.flatMap(({ path, object }) =>
    path === ALL_SERVICES && nameOf(object) in OF_LAST_RELEASE
      ? statusAddresses(object).map((ip) => `${nameOf(object)} ${ip}`)
      : [],
  )
  const expected = Object.entries(OF_LAST_RELEASE).map((entry) => entry.join(' '))
  assert.deepEqual([...new Set(everShown)].sort(), expected.toSorted())
  assert.ok(stage.services().every((one) => statusAddresses(one).length > 0))
})
