import { expect, test } from '@jest/globals'
import { readWorkload } from './workload.ts'

const metadata = { name: 'web', generation: 2 }

test.each<[object, boolean]>([
  [{ currentNumberScheduled: 3, updatedNumberScheduled: 3 }, false],
  [{ desiredNumberScheduled: 4, currentNumberScheduled: 3, updatedNumberScheduled: 3 }, false],
  [{ currentNumberScheduled: 3, updatedNumberScheduled: 1 }, true],
  [{ currentNumberScheduled: 2 }, true],
  [{ currentNumberScheduled: 3, updatedNumberScheduled: 3, observedGeneration: 1 }, true],
])('a DaemonSet with the status %j is being updated: %s', (counts, isUpdating) => {
  const kind = 'DaemonSet'
  const status = { observedGeneration: 2, ...counts }
  expect(readWorkload(kind, { metadata, spec: {}, status })).toEqual({ kind, name: 'web', isUpdating })
  expect(readWorkload(kind, { metadata, spec: { updateStrategy: { type: 'OnDelete' } }, status })?.isUpdating).toBe(false)
})

test.each<[string, number, object, boolean]>([
  ['Parallel', 0, { replicas: 3, updatedReplicas: 3 }, false],
  ['Parallel', 0, { replicas: 3, updatedReplicas: 2 }, true],
  ['Parallel', 0, { replicas: 2, updatedReplicas: 2 }, false],
  ['Parallel', 0, { replicas: 4, updatedReplicas: 3 }, true],
  ['Parallel', 2, { replicas: 3, updatedReplicas: 1 }, false],
  ['Parallel', 1, { replicas: 3, updatedReplicas: 1 }, true],
  ['Parallel', 1, { replicas: 2, updatedReplicas: 1 }, true],
  ['Parallel', 2, { replicas: 3, updatedReplicas: 1, observedGeneration: 1 }, true],
  ['OrderedReady', 0, { replicas: 3, updatedReplicas: 1 }, false],
])(
  'a StatefulSet of three pods (%s, partition %d) with the status %j needs care: %s',
  (policy, partition, counts, isUpdating) => {
    const spec = { replicas: 3, podManagementPolicy: policy, updateStrategy: { rollingUpdate: { partition } } }
    const status = { observedGeneration: 2, ...counts }
    expect(readWorkload('StatefulSet', { metadata, spec, status })).toEqual({ kind: 'StatefulSet', name: 'web', isUpdating })
  },
)

test('an object without a name is no workload', () =>
  expect(readWorkload('DaemonSet', { metadata: {}, spec: {} })).toBeUndefined())
