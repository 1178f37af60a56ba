import { DONE, Refusals } from '@clarion/cluster'
import type { Effect } from '@clarion/core'
import { expect, test } from '@jest/globals'
import { virtualClock } from 'memberlist-ts'
import { fakeCluster, service } from '../testing/fake-cluster.ts'
import { RefusedWrites } from './refused-writes.ts'

test('the event of a lasting refusal is recorded again every half hour', async () => {
  const clock = virtualClock()
  const { facts } = fakeCluster([])
  facts.services.set('shop/web', service('web'))
  const refusals = new Refusals({ clock, random: () => 0, log() {} })
  const events: Effect[] = []
  const perform = async (effect: Effect) => {
    events.push(effect)
    return DONE
  }
  new RefusedWrites({ facts, refusals, perform }, clock)
  const write = { object: 'web', effect: 'write-status', service: 'shop/web' } as const
  const refuse = () => refusals.add(write, { why: 'Forbidden', message: 'denied' }, refuse)
  refuse()
  await clock.pass(29 * 60_000)
  expect(events).toEqual([expect.objectContaining({ service: 'shop/web', reason: 'WriteRefused' })])
  await clock.pass(2 * 60_000)
  expect(events).toHaveLength(2)
})
