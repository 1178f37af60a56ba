/** test/lan/pool-rules.test.ts loads the table into a kernel. */
import { expect, test } from '@jest/globals'
import { poolYaml, reservationYaml, serviceYaml, testCluster } from '../../../diagnosis/src/cluster/testing/test-cluster.ts'
import { surveyPools } from '../../../diagnosis/src/reports/survey-pools.ts'
import { parseInterface, renderNftables } from './pools-nftables.ts'

test('the sets join neighbouring pools, and leave out excluded addresses and those of nodes', async () => {
  const manifests = [
    poolYaml('low', '192.0.2.0/25'),
    poolYaml('high', '192.0.2.128-192.0.2.200'),
    poolYaml('six', '2001:db8::/64'),
    reservationYaml('printers', 'mode: Exclude, addresses: [192.0.2.192/29]'),
    reservationYaml('vip', 'mode: Static, addresses: [192.0.2.50]'),
    serviceYaml('web', { ip: '192.0.2.60' }),
    '---\n{apiVersion: v1, kind: Node, metadata: {name: n1}, status: {addresses: [{type: InternalIP, address: 192.0.2.8}]}}\n',
  ]
  const table = renderNftables(surveyPools(await testCluster(manifests.join(''))).plan, [])
  expect(table.match(/\S+(?=,$)/gm)).toEqual(['192.0.2.2-192.0.2.7', '192.0.2.9-192.0.2.191', '192.0.2.200', '2001:db8::/64'])
})

test.each(['', 'eth*', 'eth0" }', 'eth0\n', '$lan', 'sixteen-letters-'])('%j is no name of an interface', (name) => {
  expect(() => parseInterface(name)).toThrow('exact name')
})
