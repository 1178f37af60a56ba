/** Resting addresses on a real API server: their claims, their next Services, and the end of the rest. */

import assert from 'node:assert/strict'
import { after, before, describe, test } from 'node:test'
import { HUNG_AFTER_MS } from '@clarion/lab/machine/hung'
import { at, textAt } from '../../../packages/kinds/src/plain.ts'
import { MERGE } from '../support/lane.ts'
import type { RunningProgram } from '../support/programs.ts'
import { openStage, POOLS_AT, type Stage } from '../support/stage.ts'

const READY_MS = 30_000

describe('resting addresses on an API server', { timeout: HUNG_AFTER_MS }, () => {
  let stage: Stage
  let controller: RunningProgram

  const start = async () => {
    controller = await stage.programs.controller({ args: ['--ml-secret-name', 'memberlist'] })
    await controller.log.message('config loaded', { within: READY_MS })
  }
  const annotate = async (rests: string) => {
    const annotations = { 'clarion.dev/rest-released': rests }
    await stage.lane.admin('PATCH', `${POOLS_AT}/web`, { metadata: { annotations } }, MERGE)
  }
  /** From `kubectl get addressclaims`. */
  const phaseOf = (address: string) => {
    const claim = [...stage.claims(), ...stage.cooldowns()].find((one) => textAt(one, 'spec', 'address') === address)
    return claim && at(claim, 'status')
  }
  const phase = (address: string, wanted: string | undefined) =>
    stage.witness.until(`${address} to be ${wanted}`, () => (textAt(phaseOf(address), 'phase') === wanted ? 'so' : undefined))

  before(async () => {
    stage = await openStage(['192.0.2.0/31'])
    await annotate('1h')
    await start()
  })
  after(() => stage?.end())

  test('one rests for its former Service, returns to it after a restart, and is free for all in the end', async () => {
    await stage.makeService('web')
    assert.equal(await stage.assigned('web'), '192.0.2.0')
    await stage.remove('web')
    await phase('192.0.2.0', 'Resting')
    const { since, restsUntil, ...rest } = Object(phaseOf('192.0.2.0'))
    assert.deepEqual(rest, { phase: 'Resting', restingFor: { namespace: 'default', name: 'web' } })
    const lasts = (Date.parse(restsUntil) - Date.parse(since)) / 1_000
    assert.ok(Math.abs(lasts - 3_600) <= 2, `${lasts} s`)
    await controller.stop()
    await stage.makeService('other')
    await start()
    assert.equal(await stage.assigned('other'), '192.0.2.1')
    await stage.makeService('web')
    assert.equal(await stage.assigned('web'), '192.0.2.0')
    await phase('192.0.2.0', 'Assigned')
    await stage.remove('web')
    await phase('192.0.2.0', 'Resting')
    await stage.makeService('third') // no other address is free
    assert.equal(await stage.assigned('third'), '192.0.2.0')
    await stage.remove('third')
    await phase('192.0.2.0', 'Resting')
    await annotate('1s')
    await phase('192.0.2.0', undefined)
  })

  test('strict: refused with its reason, until the rest is over', async () => {
    await annotate('5s,strict')
    await stage.makeService('a')
    assert.equal(await stage.assigned('a'), '192.0.2.0')
    await stage.remove('a')
    await phase('192.0.2.0', 'Resting')
    await stage.makeService('b', {}, { 'metallb.io/loadBalancerIPs': '192.0.2.0' })
    const told = await stage.told('b', 'AllocationFailed', 'address 192.0.2.0 is kept for the service that had it, until ')
    assert.equal(textAt(told, 'message')?.includes('default/a'), false)
    assert.equal(await stage.assigned('b'), '192.0.2.0')
  })
})
