/** After a restore that drops every status and gives new uids, each Service has its former address, whichever kind comes first. */
import assert from 'node:assert/strict'
import { after, before, describe, test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { isDeepStrictEqual } from 'node:util'
import { HUNG_AFTER_MS } from '@clarion/lab/machine/hung'
import { BACKUP } from '../../../packages/kinds/src/clarion/backup.ts'
import { at, textAt } from '../../../packages/kinds/src/plain.ts'
import { CLAIMS_AT, eventually, MERGE, SERVICES_AT } from '../support/lane.ts'
import type { RunningProgram } from '../support/programs.ts'
import { listOf, openStage, POOLS_AT, type Stage } from '../support/stage.ts'
import { statusAddresses } from './assignments.ts'
import {
  asRestored,
  BACKED_UP,
  type BackedUpKind,
  type Backup,
  loseEverything,
  nameOf,
  RESERVATIONS_AT,
  saveBackup,
} from './backup.ts'

const ORDERS: readonly (readonly BackedUpKind[])[] = [
  ['pools', 'services', 'reservations', 'claims'],
  ['services', 'reservations', 'pools', 'claims'],
  ['claims', 'pools', 'reservations', 'services'],
  ['reservations', 'claims', 'services', 'pools'],
]
/** Gives the controller the time to do something wrong with a part of the backup. */
const BETWEEN_OBJECTS_MS = 30
const SHARED = { 'metallb.io/allow-shared-ip': 'key' }

describe('a restored backup', { timeout: HUNG_AFTER_MS }, () => {
  let stage: Stage
  let controller: RunningProgram
  let backup: Backup
  let former: Awaited<ReturnType<typeof readOutcome>>

  const startController = async () => {
    controller = await stage.programs.controller()
    await controller.log.message('leading', { within: 30_000 })
  }
  async function readOutcome() {
    const services = stage.services().map((one) => [nameOf(one), statusAddresses(one).join()])
    const [reservation] = listOf(await stage.lane.admin('GET', RESERVATIONS_AT))
    return { addresses: Object.fromEntries(services), chosen: at(reservation, 'status', 'chosen') }
  }
  const restingClaim = () => stage.cooldowns()[0]
  async function awaitBackedUp() {
    await eventually('every object to have its annotation', async () => {
      const objects = [...stage.services(), ...listOf(await stage.lane.admin('GET', RESERVATIONS_AT)), restingClaim()]
      return objects.every((one) => at(one, 'metadata', 'annotations', BACKUP) !== undefined)
    })
  }
  async function restore(order: readonly BackedUpKind[]) {
    await controller.stop()
    await loseEverything(stage.lane)
    await startController()
    for (const path of order.map((kind) => BACKED_UP[kind])) {
      for (const one of backup.get(path) ?? []) {
        const { status, text } = await stage.lane.ask('POST', path, asRestored(one))
        assert.ok(status === 201 || (status === 409 && path === CLAIMS_AT), text)
        await sleep(BETWEEN_OBJECTS_MS)
      }
    }
    await eventually('the former addresses', async () => isDeepStrictEqual(await readOutcome(), former)).catch(() => {})
    assert.deepEqual(await readOutcome(), former)
  }

  // Both pools are full, and the names are in the opposite order of the addresses.
  before(async () => {
    stage = await openStage(['192.0.2.128/30'])
    await stage.makePool('zone', ['198.51.100.0/31'])
    const annotations = { 'clarion.dev/rest-released': '1h,strict' }
    await stage.lane.admin('PATCH', `${POOLS_AT}/zone`, { metadata: { annotations } }, MERGE)
    await startController()
    const serve = async (...how: Parameters<Stage['makeService']>) => {
      await stage.makeService(...how)
      await stage.assigned(how[0])
    }
    await serve('z')
    await serve('y', { ports: [{ port: 80 }] }, SHARED)
    await serve('x', { ports: [{ port: 443 }] }, SHARED)
    const spec = { mode: 'Static', fromPool: { pool: 'web', ipv4: 2 }, allow: [{ namespaces: ['default'] }] }
    const kind = { apiVersion: 'clarion.dev/v1alpha1', kind: 'AddressReservation' }
    await stage.lane.admin('POST', RESERVATIONS_AT, { ...kind, metadata: { name: 'vip' }, spec })
    await serve('reserved', {}, { 'clarion.dev/reservation': 'vip' })
    await serve('gone')
    await serve('b')
    await stage.remove('gone')
    await stage.witness.until('an address to rest', restingClaim)
    await stage.makeService('a-waiting')
    await stage.told('a-waiting', 'AllocationFailed')
    await awaitBackedUp()
    former = await readOutcome()
  })
  after(() => stage?.end())

  test('objects of an earlier release get their annotations', async () => {
    await controller.stop()
    for (const [path, objects] of await saveBackup(stage.lane))
      for (const one of objects)
        await stage.lane.admin('PATCH', `${path}/${nameOf(one)}`, { metadata: { annotations: { [BACKUP]: null } } }, MERGE)
    await startController()
    await awaitBackedUp()
    assert.deepEqual(await readOutcome(), former)
    backup = await saveBackup(stage.lane)
  })

  for (const order of ORDERS) {
    test(`in the order ${order.join(', ')}`, async () => {
      await restore(order)
      const rest = await stage.witness.until('the address to rest again', restingClaim)
      assert.deepEqual(rest.status, backup.get(CLAIMS_AT)?.find((one) => nameOf(one) === nameOf(rest))?.status)
    })
  }

  test('a copy of a Service under another name does not wait', async () => {
    await stage.makePool('more', ['203.0.113.0/31'])
    const saved = asRestored(backup.get(SERVICES_AT)?.find((one) => nameOf(one) === 'z') ?? {})
    await stage.makeService('copy', {}, { [BACKUP]: textAt(saved, 'metadata', 'annotations', BACKUP) ?? '' })
    assert.equal(await stage.assigned('copy'), '203.0.113.0')
  })
})
