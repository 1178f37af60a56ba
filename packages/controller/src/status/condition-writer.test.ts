import type { Cluster } from '@clarion/cluster'
import type { Outcome, ServiceKey } from '@clarion/core'
import { expect, test } from '@jest/globals'
import { virtualClock } from 'memberlist-ts'
import { type ConditionStep, ConditionWriter } from './condition-writer.ts'

test('a write that succeeds beside a failed one does not keep the pause from ending', async () => {
  const clock = virtualClock()
  const missing = new Set<ServiceKey>(['shop/failing', 'shop/slow'])
  const perform = async ({ service }: ConditionStep): Promise<Outcome> => {
    if (service === 'shop/failing' && clock.now() < 1_500) return { done: false, why: 'Unavailable', message: 'no answer' }
    await new Promise<void>((resolve) => clock.after(1, resolve))
    return { done: true }
  }
  const cluster = { facts: { services: new Map() }, perform } as unknown as Cluster
  const writer = new ConditionWriter(
    { cluster, clock, random: () => 0.5, leads: () => true, isIdle: () => true, writeFailed() {} },
    {
      findSteps: (service) =>
        missing.has(service) ? [{ do: 'remove-condition', service, uid: 'uid', type: 'clarion.dev/AddressAssigned' }] : [],
      noteWritten: ({ service }) => missing.delete(service),
      reportUnannounced: async () => {},
    },
  )
  for (const key of missing) writer.mark(key)
  await clock.pass(1_100)
  expect([...missing]).toEqual(['shop/failing'])
  await clock.pass(10_000)
  expect([...missing]).toEqual([])
})
