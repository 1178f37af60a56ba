import { expect, test } from '@jest/globals'
import { nodeYaml, testCluster } from '../../cluster/testing/test-cluster.ts'
import { isOutsideCluster } from './doctor.ts'

test('a machine is outside the cluster only if the nodes’ addresses are known, and it has none of them', async () => {
  const having = (address: string) => ({ eth0: [{ address }] })
  const [known, unknown] = [await testCluster(nodeYaml('n1')), await testCluster('')]
  expect(isOutsideCluster(known.facts, having('192.0.2.11'))).toBe(false)
  expect(isOutsideCluster(known.facts, having('192.0.2.99'))).toBe(true)
  expect(isOutsideCluster(unknown.facts, having('192.0.2.99'))).toBe(false)
})
