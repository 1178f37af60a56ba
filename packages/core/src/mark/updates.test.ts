import { expect, test } from '@jest/globals'
import type { Workload } from './facts.ts'
import { spareUpdating } from './updates.ts'

const LONG = 'x'.repeat(60)
const choose = (name: string) => ({ pod: { namespace: 'shop', name, uid: name }, spared: undefined })

test.each<[Workload['kind'], string, string, boolean]>([
  ['DaemonSet', 'web', 'web-x7k2p', true],
  ['DaemonSet', 'web', 'web-5d9c7b6f4-x7k2p', false],
  ['DaemonSet', 'web', 'web-0', false],
  ['DaemonSet', LONG, `${LONG.slice(0, 58)}b7k2p`, true],
  ['StatefulSet', 'web', 'web-0', true],
  ['StatefulSet', 'web-1', 'web-1-12', true],
  ['StatefulSet', 'web', 'web-1-12', false],
  ['StatefulSet', 'web', 'web-7xk2p', false],
])('an update of %s %s spares the pod %s: %s', (kind, name, pod, isSpared) => {
  const other = { kind, name: 'other', isUpdating: true }
  expect(spareUpdating(choose(pod), [other, { kind, name, isUpdating: true }]).spared).toBe(
    isSpared ? 'WorkloadUpdating' : undefined,
  )
  expect(spareUpdating(choose(pod), [other, { kind, name, isUpdating: false }])).toEqual(choose(pod))
})

test('a pod is spared while the workloads are unknown, and an earlier reason stays', () => {
  expect(spareUpdating(choose('web-0'), undefined).spared).toBe('WorkloadsUnread')
  expect(spareUpdating({ ...choose('web-0'), spared: 'LastEndpoint' }, undefined).spared).toBe('LastEndpoint')
})
