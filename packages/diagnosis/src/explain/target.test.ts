import { expect, test } from '@jest/globals'
import { ip } from '../../../inet/src/testing/addresses.ts'
import type { ClusterConnection } from '../cluster/connection.ts'
import { testCluster } from '../cluster/testing/test-cluster.ts'
import type { Explanation } from '../reports/explanation.ts'
import { judgeTarget, parseTarget } from './target.ts'

test.each([
  ['192.0.2.1:1', { ip: '192.0.2.1', port: 1 }],
  ['[2001:db8::1]:65535', { ip: '2001:db8::1', port: 65_535 }],
  ['2001:db8::1:80', undefined],
  ['x192.0.2.1:80', undefined],
  ['192.0.2.1:80x', undefined],
  ['300.0.2.1:0', undefined],
])('%s is the target %j', (text, target) => expect(parseTarget(text)).toEqual(target))

test.each([0, 65_536])('%i is not a port', (port) => {
  expect(() => parseTarget(`192.0.2.1:${port}`)).toThrow(`${port} is not a port`)
})

const service = (name: string, nodePort: number) => ({
  metadata: { namespace: 'shop', name },
  spec: { ports: [{ port: 443 }, { port: 80, nodePort }] },
})

test.each([
  ['192.0.2.130', 80, 'Works', /^healthy$/],
  ['192.0.2.130', 8, 'Fails', /has no port 8\./],
  ['192.0.2.130', 30_080, 'Fails', /is a node port .* use port 80\./],
  ['192.0.2.130', 30_081, 'Fails', /has no port/],
  ['192.0.2.11', 30_080, 'CannotTell', /is a node port/],
])('%s:%i of a healthy Service: %s', async (address, port, outcome, message) => {
  const items = [service('blog', 30_081), service('web', 30_080)]
  const client = { request: async () => ({ ok: true, body: { metadata: {}, items } }) } as unknown as ClusterConnection['client']
  const healthy = {
    service: 'shop/web',
    ports: ['443/TCP', '80/TCP'],
    addresses: ['192.0.2.130'],
    verdict: { outcome: 'Works', message: 'healthy' },
  } as unknown as Explanation
  const { verdict } = await judgeTarget(healthy, { ip: ip(address), port }, await testCluster('', { client }))
  expect(verdict).toEqual({ outcome, message: expect.stringMatching(message) })
})
