/**
 * The controller killed with SIGKILL again and again while it gives Services their addresses: no address is lost or given twice. While
 * it is dead some Services are deleted, and others request their addresses: an address that was half given or half taken back gets another
 * owner.
 */

import assert from 'node:assert/strict'
import { after, before, describe, test } from 'node:test'
import { HUNG_AFTER_MS } from '@clarion/lab/machine/hung'
import { dice } from '@clarion/lab/sim/dice'
import type { PlainObject } from '../../../packages/kinds/src/plain.ts'
import { at } from '../../../packages/kinds/src/plain.ts'
import { CLAIMS_AT, MERGE } from '../support/lane.ts'
import { ALL_SERVICES, LEASE_AT, listOf, numberedNames, openStage, type Stage } from '../support/stage.ts'
import { addressOfClaim, faults, holdsClaim, statusAddresses, unfinished, upheavals } from './assignments.ts'

const KILLS = process.env.CLARION_LONG === undefined ? 6 : 20
const SERVICES = 25 * KILLS
const SEED = 4
/** Addresses whose holders change while it is dead, each time. */
const CHANGED = 3
const WITHIN = 60_000 // ms

/** The numbers of assignments after which it is killed: one in each equal part, at a random place. */
const points = (): readonly number[] => {
  const chance = dice(SEED)
  return Array.from({ length: KILLS }, (_, i) => Math.floor((SERVICES * 0.9 * (i + chance())) / KILLS) + 1)
}

describe('a killed controller', { timeout: HUNG_AFTER_MS }, () => {
  let stage: Stage
  let heirs = 0
  before(async () => {
    stage = await openStage(['10.1.0.0/22'])
    await stage.makeServices(numberedNames('one', SERVICES))
  })
  after(() => stage?.end())

  const assigned = (services = stage.services()) => services.filter((one) => statusAddresses(one).length > 0).length

  /** As if the dead one had released the Lease, so that the test does not wait for its end. */
  const release = () => stage.lane.admin('PATCH', LEASE_AT, { spec: { holderIdentity: '' } }, MERGE)

  /** The holder of the address is deleted, and another Service requests it. */
  const pass = async (address: string, claims: readonly PlainObject[]) => {
    const claim = claims.find((one) => addressOfClaim(one) === address)
    const holder = stage.services().find((one) => claim !== undefined && holdsClaim(claim, one))
    assert.ok(holder !== undefined, `${address} has no holder`)
    await stage.remove(String(at(holder, 'metadata', 'name')))
    await stage.makeService(`heir-${heirs++}`, {}, { 'metallb.io/loadBalancerIPs': address })
  }

  test(`at ${KILLS} points of ${SERVICES} assignments loses none and gives none twice`, async () => {
    let halfDone = 0
    for (const point of points()) {
      const more = Math.max(point, assigned() + 1)
      const controller = await stage.programs.controller()
      await stage.witness.until(`${more} to be assigned`, () => assigned() >= more, WITHIN)
      assert.equal(await controller.kill(), 'was killed by SIGKILL')
      await release() // its successor leads while the server may still work on its requests
      const services = listOf(await stage.lane.admin('GET', `${ALL_SERVICES}?fieldSelector=spec.type%3DLoadBalancer`))
      const claims = listOf(await stage.lane.admin('GET', CLAIMS_AT))
      assert.equal(services.length, SERVICES)
      assert.ok(assigned(services) < SERVICES, 'some must not be assigned yet')
      assert.deepEqual(faults(services, claims), [], `after ${assigned(services)} assignments`)
      const given = services.filter((one) => statusAddresses(one).length > 0)
      const torn = claims.filter((claim) => services.some((one) => holdsClaim(claim, one) && statusAddresses(one).length === 0))
      if (torn.length > 0) halfDone++
      for (const address of [...torn.map(addressOfClaim), ...given.flatMap(statusAddresses)].slice(0, CHANGED))
        await pass(address, claims)
    }
    assert.ok(halfDone > 0, 'it was never killed between a claim and its status')
    await stage.programs.controller()
    await stage.witness.until('all to be assigned', () => assigned() === SERVICES, WITHIN)
    assert.deepEqual(unfinished(stage.services(), stage.claims()), [])
    const writes = stage.witness.writes.filter(({ path }) => path === ALL_SERVICES)
    assert.deepEqual(upheavals(writes), [])
    console.log(`  killed ${KILLS} times (seed ${SEED}), ${halfDone} times between a claim and its status`)
  })
})
