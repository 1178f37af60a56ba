import type { Workload } from '@clarion/core'
import { expect, test } from '@jest/globals'
import { readWorkload } from './workload.ts'

const metadata = { name: 'web', generation: 2 }

test.each<[Workload['kind'], object, boolean]>([
  ['DaemonSet', { currentNumberScheduled: 3, updatedNumberScheduled: 3 }, false],
  ['DaemonSet', { desiredNumberScheduled: 4, currentNumberScheduled: 3, updatedNumberScheduled: 3 }, false],
  ['DaemonSet', { currentNumberScheduled: 3, updatedNumberScheduled: 1 }, true],
  ['DaemonSet', { currentNumberScheduled: 2 }, true],
  ['DaemonSet', { currentNumberScheduled: 3, updatedNumberScheduled: 3, observedGeneration: 1 }, true],
  ['StatefulSet', { replicas: 3, updatedReplicas: 3 }, false],
  ['StatefulSet', { replicas: 3, updatedReplicas: 2 }, true],
])('a %s with the status %j is being updated: %s', (kind, counts, isUpdating) => {
  const status = { observedGeneration: 2, ...counts }
  expect(readWorkload(kind, { metadata, spec: {}, status })).toEqual({ kind, name: 'web', isUpdating })
  expect(readWorkload(kind, { metadata, spec: { updateStrategy: { type: 'OnDelete' } }, status })?.isUpdating).toBe(false)
})

test('an object without a name is no workload', () =>
  expect(readWorkload('DaemonSet', { metadata: {}, spec: {} })).toBeUndefined())
