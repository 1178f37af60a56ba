/** The wiring of `doctor`. The checks find nothing, and the parts that would send packets are replaced. */

import { FixtureApi } from '@clarion/lab/sim/api/fixture-api'
import { expect, jest, test } from '@jest/globals'
import { advertisementYaml, endpointsYaml, nodeYaml, poolYaml, serviceYaml, testCluster } from './cluster/testing/test-cluster.ts'

const connecting = await import('./connect/try-services.ts')
const network = { exchange: async () => ({ result: 'accepted', reply: 'replied' }) as const, reachNode: async () => true }
const spec = { ports: [{ port: 80, targetPort: 80 }] }
const { client } = new FixtureApi([{ kind: 'Service', metadata: { namespace: 'shop', name: 's0' }, spec }])
const tryServices = jest.fn<typeof connecting.tryServices>(async (views, cluster, knowledge) => {
  const [first] = await connecting.tryServices(views.slice(0, 1), { ...cluster, client }, knowledge, network)
  return views.map((service) => ({ ...first, service, vantage: 'outside' }) as never)
})
jest.unstable_mockModule('./connect/try-services.ts', () => ({ ...connecting, tryServices }))
jest.unstable_mockModule('./checks/table.ts', () => ({ CHECKS: {} }))
jest.unstable_mockModule('./evidence/machine.ts', () => ({
  askLocalSpeaker: async () => ({ states: [], silent: [] }),
  probeMachine: async () => ({ failure: 'this is a test' }),
}))
const { examineInstallation } = await import('./examine.ts')

async function examine(count: number, connects: 'always' | 'if healthy') {
  const services = Array.from(
    { length: count },
    (_, i) => serviceYaml(`s${i}`, { ip: `198.18.${i >> 8}.${i & 255}` }) + endpointsYaml(`s${i}`, 'n1'),
  )
  const cluster = await testCluster(
    poolYaml('lan', '198.18.0.0/23') + advertisementYaml('all') + nodeYaml('n1') + services.join(''),
  )
  const announced = new Map(cluster.facts.services.keys().map((key) => [key, [{ node: 'n1', interfaces: ['eth0'] }] as never]))
  return examineInstallation({ ...cluster, facts: { ...cluster.facts, announced } }, { named: [], connects })
}

test.each([
  [2, 'Works', 0],
  [501, 'CannotTell', 1],
])('with %i working Services the outcome is %s, and %i are untested', async (count, outcome, untested) => {
  const { verdict } = await examine(count, 'always')
  expect([verdict.outcome, verdict.untested.services.length]).toEqual([outcome, untested])
})

test.each([
  ['if healthy', false],
  ['always', true],
] as const)('a round that connects %s may compare nodes: %s', async (connects, compares) => {
  tryServices.mockClear()
  await examine(1, connects)
  expect(tryServices.mock.calls.map(([, , { site }]) => site !== undefined)).toEqual([compares])
})
