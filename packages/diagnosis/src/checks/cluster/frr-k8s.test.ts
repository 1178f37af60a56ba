import { expect, test } from '@jest/globals'
import { endpointsYaml, nodeYaml, poolYaml, serviceYaml, testCluster } from '../../cluster/testing/test-cluster.ts'
import { type Evidence, gatherEvidence, NOT_INSPECTED } from '../../evidence/evidence.ts'
import { evaluateInstallation } from '../../verdict.ts'
import { runChecks } from '../run-checks.ts'

const BGP = `---
{apiVersion: metallb.io/v1beta1, kind: BGPAdvertisement, metadata: {name: all, namespace: metallb-system}}
---
{apiVersion: metallb.io/v1beta2, kind: BGPPeer, metadata: {name: tor, namespace: metallb-system}, spec: {myASN: 1, peerASN: 2, peerAddress: 192.0.2.1}}
`
const SERVICES = ['old', 'new'].map((name, i) => serviceYaml(name, { ip: `203.0.113.${i + 1}` }) + endpointsYaml(name, 'n1'))
const OF_METALLB = {
  name: 'metallb-n1',
  namespace: 'metallb-system',
  node: 'n1',
  routers: ['192.0.2.1'],
  prefixes: ['203.0.113.1/32'],
}

async function examine(frrConfigurations: Evidence['frrConfigurations'], reason = 'SessionHeldByAnother') {
  const cluster = await testCluster(poolYaml('routed', '203.0.113.0/28') + BGP + nodeYaml('n1') + SERVICES.join(''))
  // A folder without any report says nothing about owners.
  Object.defineProperty(cluster.facts, 'announced', { value: new Map([['shop/other', []]]) })
  Object.assign(cluster.facts, {
    sessions: new Map([['n1', [{ peer: 'tor', established: false, reason, families: [], detail: '' }]]]),
  })
  const { down, findings } = evaluateInstallation(
    runChecks({ ...(await gatherEvidence(cluster, NOT_INSPECTED)), frrConfigurations }),
    [],
    [],
  )
  return { down, text: JSON.stringify(findings) }
}

test('before the hand-over, only a Service without a frozen route is down', async () => {
  const { down, text } = await examine([OF_METALLB])
  expect(down).toEqual(['shop/new'])
  expect(text).toMatch(/hand-over from frr-k8s is unfinished on n1\. Its routes are frozen.*shop\/old: only the frozen routes/)
  expect(text).not.toContain('calico')
})

test.each([
  ['a handwritten FRRConfiguration', [{ ...OF_METALLB, node: undefined }], undefined],
  ['one without sessions', [{ ...OF_METALLB, routers: [] }], undefined],
  ['one whose session has ended', [OF_METALLB], 'NoAnswer'],
  ['a refused list', { failure: 'forbidden' }, undefined],
])('%s excuses no Service', async (_, configurations, reason) => {
  const { down, text } = await examine(configurations, reason)
  expect(down).toHaveLength(2)
  expect(text).not.toContain('unfinished')
})
