/** The last release has assigned IPs that this one would not assign. Their Services keep them through the upgrade and a rollback. */
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { test } from 'node:test'
import { NAMESPACE } from '@clarion/lab/cluster/manifests'
import { earlierRelease, whyNoRelease } from '@clarion/lab/cluster/release'
import { nodeProgram, type Program, start } from '@clarion/lab/machine/processes'
import { textAt } from '../../../packages/kinds/src/plain.ts'
import { statusAddresses } from '../allocation/assignments.ts'
import { nameOf, RESERVATIONS_AT } from '../allocation/backup.ts'
import { MERGE, METALLB_AT } from '../support/lane.ts'
import { ALL_SERVICES, openStage, STATES_AT } from '../support/stage.ts'

const MARK = 'status.clarion.dev/new-ips'
const OF_LAST_RELEASE = {
  doubled: '192.0.2.16', // A Service of another class shows it too.
  declined: '192.0.2.17', // A speaker reports another machine.
  node: '192.0.2.21',
  team: '192.0.2.24',
}
const OF_THIS_RELEASE = { marked: '192.0.2.18' } // Its mark outlives the rollback.

test('no Service changes its IP', { skip: whyNoRelease() ?? false, timeout: 300_000 }, async (t) => {
  const { dist } = earlierRelease(console.log)
  const stage = await openStage(['192.0.2.16/28'])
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
    status: { addresses: [{ type: 'InternalIP', address: OF_LAST_RELEASE.node }] },
  })
  await lane.admin('POST', RESERVATIONS_AT, {
    apiVersion: 'clarion.dev/v1alpha1',
    kind: 'AddressReservation',
    metadata: { name: 'team' },
    spec: { mode: 'Static', addresses: ['192.0.2.24/30'], autoBind: [{ namespace: 'default', name: 'team' }] },
  })
  await lane.admin('POST', `${METALLB_AT}/l2advertisements`, {
    apiVersion: 'metallb.io/v1beta1',
    kind: 'L2Advertisement',
    metadata: { name: 'all' },
  })
  await stage.makePool('spare', ['198.51.100.16/30'], { autoAssign: false })
  await stage.makeService('foreign', { loadBalancerClass: 'example.org/old' })
  await stage.setStatus('foreign', [OF_LAST_RELEASE.doubled])
  await lane.admin('POST', STATES_AT, {
    apiVersion: 'metallb.io/v1beta1',
    kind: 'ConfigurationState',
    metadata: { name: 'speaker-n1' },
  })
  const decline = (ip: string, at: number) => {
    const type = `declined.clarion.dev/v4-${ip.replaceAll('.', '-')}`
    const condition = { type, status: 'True', reason: 'AnsweredBy:02:00:00:00:00:99', message: '' }
    const conditions = [{ ...condition, lastTransitionTime: new Date(at).toISOString() }]
    return lane.admin('PATCH', `${STATES_AT}/speaker-n1/status`, { status: { conditions } }, MERGE)
  }

  let controller: Pick<Program, 'stop'> = startLast()
  let turns = 0
  const switchTo = async (startNext: () => typeof controller | Promise<typeof controller>) => {
    await controller.stop()
    controller = await startNext()
    await serve(`later-${turns++}`, {}, { 'metallb.io/address-pool': 'spare' })
  }
  for (const name of ['doubled', 'declined', 'team']) await serve(name)
  await serve('node', {}, { 'metallb.io/loadBalancerIPs': OF_LAST_RELEASE.node })
  await decline(OF_LAST_RELEASE.declined, Date.now())

  await switchTo(() => stage.programs.controller())
  await serve('marked')
  await switchTo(startLast)
  // The mark is aged by an edit, so that the test need not wait for its end.
  const mark = JSON.parse(textAt(stage.service('marked'), 'metadata', 'annotations', MARK) ?? '')
  await stage.edit('marked', {
    metadata: { annotations: { [MARK]: JSON.stringify({ ...mark, at: new Date(Date.now() - 60_000) }) } },
  })
  await decline(OF_THIS_RELEASE.marked, Date.now())
  await switchTo(() => stage.programs.controller())

  const expectedIps = { ...OF_LAST_RELEASE, ...OF_THIS_RELEASE }
  const everShown = witness.writes.flatMap(({ path, object }) =>
    path === ALL_SERVICES && nameOf(object) in expectedIps ? statusAddresses(object).map((ip) => `${nameOf(object)} ${ip}`) : [],
  )
  const expected = Object.entries(expectedIps).map((entry) => entry.join(' '))
  assert.deepEqual([...new Set(everShown)].sort(), expected.toSorted())
  assert.ok(stage.services().every((one) => statusAddresses(one).length > 0))
})
