import type { Ip } from '@clarion/inet'
import { expect, test } from '@jest/globals'
import { nodeYaml, testCluster } from '../cluster/testing/test-cluster.ts'
import { findVantage } from './vantage.ts'

const IN_POD = { KUBERNETES_SERVICE_HOST: '10.96.0.1' }

test.each([
  ['192.0.2.11', {}, 'node'],
  ['192.0.2.11', IN_POD, 'node'],
  ['10.244.0.2', IN_POD, 'pod'],
  ['192.0.2.99', {}, 'outside'],
])('a machine with %s and %j', async (ip, env, expected) => {
  expect(findVantage((await testCluster(nodeYaml('n1'))).facts, [{ ip: ip as Ip }], env)).toBe(expected)
})
