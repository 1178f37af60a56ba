import { AddressIndex, type Decision, type Effect } from '@clarion/core'
import { expect, test } from '@jest/globals'
import { virtualClock } from 'memberlist-ts'
import { pool, service } from '../../../core/src/allocate/testing/views.ts'
import { createForeignWrites } from './other-allocator.ts'

const KEPT = { decision: 'Kept' } as Decision

test.each([
  ['creates a claim', [{ do: 'claim-address' }], true],
  ['wakes a claim from its cooldown', [{ do: 'join-claim', wakes: true }], true],
  ['joins a claim that is in use', [{ do: 'join-claim' }, { do: 'write-status' }], false],
  ['has nothing to write', [], false],
])('for Services that got an IP from elsewhere, the controller %s', (_, effects, isDetected) => {
  const index = new AddressIndex(undefined)
  index.usePools({ pools: [pool('lan', ['192.0.2.0/24'])], l2Advertisements: [], bgp: undefined })
  const report = { others() {} }
  const watch = createForeignWrites({ index, lbClass: undefined, clock: virtualClock(), report, changed() {} })
  for (let n = 1; n <= 5; n++) {
    const assigned = service({ name: `web${n}`, ips: [`192.0.2.${n}`], from: 'lan' })
    watch.note(assigned.key, service({ name: assigned.name }), true)
    watch.note(assigned.key, assigned, true)
    watch.planned(assigned.key, KEPT, effects as Effect[])
    watch.done(assigned.key)
  }
  expect(watch.active).toBe(isDetected)
})
