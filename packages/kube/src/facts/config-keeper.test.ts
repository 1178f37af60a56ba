import type { Cluster } from '@clarion/cluster'
import { expect, test } from '@jest/globals'
import { virtualClock } from 'memberlist-ts'
import { createConfigKeeper } from './config-keeper.ts'

test('changes of nodes and Services do not make the keeper read the configuration', () => {
  const pools = [{ name: 'lan', labels: new Map(), spec: { addresses: ['192.0.2.0/24'] } }]
  const cluster = { facts: { config: { pools, l2Advertisements: [] }, services: new Map() } } as unknown as Cluster
  const keeper = createConfigKeeper(cluster, undefined, virtualClock(), () => {})
  expect(keeper.update([{ kind: 'node', name: 'n1' }])).toBe(false)
  expect(keeper.update([{ kind: 'service', key: 'shop/web' }])).toBe(false)
  expect(keeper.inForce.objects.pools).toEqual([])
  expect(keeper.update([{ kind: 'config' }])).toBe(true)
  expect(keeper.inForce.objects.pools).toEqual(pools)
})
