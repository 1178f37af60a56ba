import type { SpeakerWait } from '@clarion/core'
import { expect, test } from '@jest/globals'
import {
  AT,
  advertisementYaml,
  endpointsYaml,
  nodeYaml,
  poolYaml,
  serviceYaml,
  testCluster,
} from '../../cluster/testing/test-cluster.ts'
import { gatherEvidence, NOT_INSPECTED } from '../../evidence/evidence.ts'
import { explainService } from '../../explain/explain-service.ts'
import { runChecks } from '../run-checks.ts'

const NODES = ['n1', 'n2']
const BGP = `---
{apiVersion: metallb.io/v1beta2, kind: BGPPeer, metadata: {name: tor, namespace: metallb-system}, spec: {myASN: 1, peerASN: 2, peerAddress: 192.0.2.1}}
---
{apiVersion: metallb.io/v1beta1, kind: BGPAdvertisement, metadata: {name: all, namespace: metallb-system}}
`
const SESSION = { peer: 'tor', established: true, reason: 'Established', families: ['ipv4'], detail: '' }

async function open(waits: Readonly<Record<string, SpeakerWait>>) {
  const web = serviceYaml('web', { ip: '192.0.2.130' }) + endpointsYaml('web', ...NODES)
  const cluster = await testCluster(
    poolYaml('lan', '192.0.2.128/25') + advertisementYaml('all') + BGP + web + nodeYaml('n1') + nodeYaml('n2'),
  )
  Object.assign(cluster.facts, {
    waits: new Map(Object.entries(waits)),
    sessions: new Map(NODES.map((node) => [node, [SESSION]])),
  })
  return cluster
}

test.each([
  ['WaitsForCNIAgent', 'warning', 'SentLowered', /Cilium’s agent/],
  ['WaitsForProxy', 'note', 'SentLowered', /service proxy/],
  ['WaitsForPodNetwork', 'note', 'Sent', /pod network/],
] as const)('%s is a %s of doctor, and explain shows the route as %s', async (wait, level, standing, remedy) => {
  const cluster = await open({ n2: wait })
  const found = runChecks(await gatherEvidence(cluster, NOT_INSPECTED))
  expect(found.filter(({ why }) => why === wait)).toMatchObject([{ level, name: 'n2' }])
  expect((await explainService('shop/web', cluster, AT)).bgp?.routes).toMatchObject([
    { node: 'n1', standing: 'Sent', remedy: '' },
    { node: 'n2', standing, remedy: expect.stringMatching(remedy) },
  ])
})

test('in layer 2 a waiting standby has the wait as its standing, and a waiting owner gets its fix', async () => {
  const { announcement } = await explainService('shop/web', await open({ n1: 'WaitsForCNIAgent', n2: 'WaitsForCNIAgent' }), AT)
  const remedy = expect.stringContaining('Cilium’s agent')
  expect(announcement?.candidates).toMatchObject([
    { standing: 'Owner', remedy },
    { standing: 'WaitsForCNIAgent', remedy },
  ])
})
