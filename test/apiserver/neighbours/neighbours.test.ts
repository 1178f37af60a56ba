/** The controller beside programs that own Services, change its writes or refuse them. */
import assert from 'node:assert/strict'
import { after, before, describe, test } from 'node:test'
import { NAMESPACE } from '@clarion/lab/cluster/manifests'
import { HUNG_AFTER_MS } from '@clarion/lab/machine/hung'
import { BACKUP } from '../../../packages/kinds/src/clarion/backup.ts'
import { at, textAt } from '../../../packages/kinds/src/plain.ts'
import { RESERVATIONS_AT } from '../allocation/backup.ts'
import { bareClient } from '../support/bare-client.ts'
import { clarion } from '../support/clarion.ts'
import { eventually, MERGE } from '../support/lane.ts'
import type { RunningProgram } from '../support/programs.ts'
import { auditedWrites, listOf, openStage, type Stage } from '../support/stage.ts'
import { ADDED, type Mutator, startMutator } from './mutator.ts'
import { Resetter } from './owners.ts'

describe('the controller and its neighbours', { timeout: HUNG_AFTER_MS }, () => {
  let stage: Stage
  let mutator: Mutator
  let controller: RunningProgram
  const backupOf = (name: string) => textAt(stage.service(name), 'metadata', 'annotations', BACKUP)
  const ask = (...words: string[]) => clarion([...words, '--kubeconfig', stage.lane.server.kubeconfig('admin')])

  before(async () => {
    stage = await openStage(['192.0.2.128/28'])
    mutator = await startMutator(stage)
    controller = await stage.programs.controller()
  })
  after(() => stage?.end())

  test('what a mutating webhook adds refuses nothing, and the annotation has nothing that a new Service would change', async () => {
    await stage.makeService('web')
    await stage.assigned('web')
    assert.equal(at(stage.service('web'), 'metadata', 'labels', ADDED), 'platform')
    assert.equal(backupOf('web'), '{"service":"default/web","ips":["192.0.2.128"]}')
  })

  test('the controller gives in to an operator that resets annotations', async () => {
    new Resetter(stage).own('owned')
    await stage.makeService('owned')
    await stage.told('owned', 'AnnotationOverwritten', 'the last other writer is ')
    assert.deepEqual([stage.address('owned'), backupOf('owned')], ['192.0.2.129', undefined])
    assert.ok(auditedWrites(stage, 'owned').length <= 10, auditedWrites(stage, 'owned').join('\n'))
  })

  test('the annotation of a reservation is repaired, and a program that keeps removing it is named', async () => {
    const spec = { mode: 'Static', fromPool: { pool: 'web', ipv4: 1 } }
    await stage.lane.admin('POST', RESERVATIONS_AT, {
      apiVersion: 'clarion.dev/v1alpha1',
      kind: 'AddressReservation',
      metadata: { name: 'vip' },
      spec,
    })
    const path = `${RESERVATIONS_AT}/vip`
    for (let pass = 0; pass < 6; pass++) {
      await eventually('the annotation', async () => JSON.stringify(await stage.lane.admin('GET', path)).includes('\\"chosen\\"'))
      await stage.lane.admin(
        'PATCH',
        `${path}?fieldManager=tidy`,
        { metadata: { annotations: { [BACKUP]: null, pass: `${pass}` } } },
        MERGE,
      )
    }
    const events = async () =>
      listOf(await stage.lane.admin('GET', `/api/v1/namespaces/${NAMESPACE}/events?fieldSelector=reason=ObjectOverwritten`))
    await eventually('the event', async () => (await events()).length > 0)
    assert.deepEqual(
      (await events()).map(({ count, message }) => [count, /writer is tidy.*AddressReservation vip/.test(String(message))]),
      [[1, true]],
    )
  })

  test('a refused write shows at the Service, in explain and in doctor, until the cause is gone', async () => {
    mutator.refusal = 'ask the platform team'
    await stage.makeService('refused')
    await stage.told('refused', 'WriteRefused', mutator.refusal)
    const isExplained = async () => /WriteRefused.*ask the platform team/.test((await ask('explain', 'refused')).printed)
    await eventually('explain to have the reason', isExplained)
    assert.match((await ask('doctor')).printed, /PROBLEM +controller .*default\/refused.*WriteRefused.*ask the platform team/)
    mutator.refusal = undefined
    await stage.assigned('refused', () => true, 40_000)
    await eventually('explain to forget the reason', async () => !(await isExplained()))
  })

  test('the installer is not taken for the controller', async () => {
    const installer = bareClient({ ...stage.lane.server, token: () => stage.lane.server.token('installer') })
    const release = { metadata: { name: 'sh.helm.release.v1.clarion.v2' }, type: 'helm.sh/release.v1' }
    const crd = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions/bgppeers.metallb.io?dryRun=All'
    const answers = [
      await installer('POST', `/api/v1/namespaces/${NAMESPACE}/secrets`, release),
      await installer('PATCH', crd, { spec: { names: { shortNames: ['peer'] } } }, MERGE),
    ]
    installer.close()
    assert.deepEqual(
      answers.map(({ status }) => status),
      [201, 200],
    )
  })

  test('with --backup-annotation=false the annotation is neither read nor written, and leave removes it', async () => {
    await controller.stop()
    controller = await stage.programs.controller({ args: ['--backup-annotation=false'] })
    const wish = '{"service":"default/wish","ips":["192.0.2.140"]}'
    await stage.makeService('wish', {}, { [BACKUP]: wish })
    assert.notEqual(await stage.assigned('wish'), '192.0.2.140')
    assert.equal(backupOf('wish'), wish)
    await controller.stop()
    assert.equal((await ask('leave', '--yes', '--force')).code, 0)
    await stage.witness.until('the annotations to go', () => ['web', 'wish'].every((name) => backupOf(name) === undefined))
  })
})
