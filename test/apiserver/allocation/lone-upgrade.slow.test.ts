/** The long Lease of a lone controller through an update, a crash, scaling by hand and a roll-back. */
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { NAMESPACE } from '@clarion/lab/cluster/manifests'
import { earlierRelease, whyNoRelease } from '@clarion/lab/cluster/release'
import { eventually } from '@clarion/lab/machine/eventually'
import { freeze, nodeProgram, type Program, start } from '@clarion/lab/machine/processes'
import { inside } from '../support/lane.ts'
import { ALL_SERVICES, LEASE_AT, openStage, type Stage } from '../support/stage.ts'
import { unfinished, upheavals } from './assignments.ts'

/** A stall of a busy machine lengthens the Lease for a minute. */
const WITHIN_MS = 150_000

describe('a lone controller', { skip: whyNoRelease() ?? false, timeout: 600_000 }, () => {
  let stage: Stage
  let leader: Program
  before(async () => {
    stage = await openStage(['192.0.2.0/24'])
    leader = await stage.programs.controller()
    await leader.log.message('leading', { within: WITHIN_MS })
  })
  after(() => stage?.end())

  const readLease = async (field: string) => inside(await stage.lane.admin('GET', LEASE_AT), 'spec', field)
  const awaitDuration = (seconds: number) =>
    eventually(`a Lease of ${seconds} s`, async () => (await readLease('leaseDurationSeconds')) === seconds, WITHIN_MS)
  const serve = async (name: string, since: number): Promise<number> => {
    await stage.makeService(name)
    await stage.assigned(name, () => true, WITHIN_MS)
    const ms = performance.now() - since
    console.log(`  figures: ${name}: next assignment after ${Math.round(ms)} ms`)
    return ms
  }

  test('is updated without a wait for its Lease', async () => {
    await awaitDuration(10)
    const next = await stage.programs.controller()
    await next.log.message('config loaded', { within: WITHIN_MS })
    const [since, began] = [next.log.mark(), performance.now()]
    await leader.stop()
    leader = next
    await serve('update', began)
    assert.equal((await next.log.message('lease seen', { within: WITHIN_MS, since })).fields.holder, '')
  })

  test('assigns again after a crash', async () => {
    await awaitDuration(10)
    const began = performance.now()
    await leader.kill()
    leader = await stage.programs.controller()
    assert.ok((await serve('crash', began)) < 60_000)
  })

  test('shortens its Lease for a second controller', async () => {
    await awaitDuration(10)
    const next = await stage.programs.controller()
    await awaitDuration(3)
    const began = performance.now()
    await leader.kill()
    leader = next
    await serve('takeover', began)
  })

  test('is waited for by the last release, and stands by when it wakes', async () => {
    await awaitDuration(10)
    const flags = [
      '--kubeconfig',
      stage.lane.server.kubeconfig('controller'),
      '--port=0',
      '--health-probe-port=0',
      '--webhook-mode=disabled',
    ]
    const program = nodeProgram(join(earlierRelease(console.log).dist, 'controller.mjs'), flags)
    const wake = freeze(leader)
    const [since, began] = [leader.log.mark(), performance.now()]
    const older = start({ name: 'released controller', ...program, env: { METALLB_NAMESPACE: NAMESPACE } }, stage.lifetime)
    assert.ok((await serve('older', began)) > 10_000)
    wake()
    await leader.log.message('standing by', { within: WITHIN_MS, since })
    await older.stop()
    await serve('newer', performance.now())
    assert.deepEqual(upheavals(stage.witness.writes.filter(({ path }) => path === ALL_SERVICES)), [])
    assert.deepEqual(unfinished(stage.services(), stage.claims()), [])
  })
})
