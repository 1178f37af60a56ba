/** The first minute after a node has died. test/apiserver/doctor has it with real speakers. */
import { expect, test } from '@jest/globals'
import { findDeadNodes } from '../cluster/dead-nodes.ts'
import type { DialResult } from '../cluster/dial.ts'
import {
  advertisementYaml,
  endpointsYaml,
  nodeYaml,
  poolYaml,
  serviceYaml,
  testCluster,
} from '../cluster/testing/test-cluster.ts'
import { gatherEvidence } from '../evidence/evidence.ts'
import { findTroubles } from './find-troubles.ts'

const N2 = nodeYaml('n2')
const withPod = (status: string) => N2.replace('phase: Running', `phase: Running, ${status}`)
const NOT_READY = `conditions: [{type: Ready, status: 'False'}]`

test.each<[string, string, DialResult, readonly string[]]>([
  ['it is silent', N2, 'timed out', ['n2']],
  ['no machine has its address', N2, 'unreachable', ['n2']],
  ['its kernel refuses, because the speaker has crashed', N2, 'refused', []],
  ['its kernel accepts for a frozen speaker', N2, 'accepted', []],
  ['its kubelet reports the speaker as not ready', withPod(NOT_READY), 'timed out', []],
])('a node whose speaker is lost, and %s', async (_, node, result, dead) => {
  const { facts } = await testCluster(nodeYaml('n1') + node)
  expect([...(await findDeadNodes(facts, ['n2'], async () => result))]).toEqual(dead)
})

async function gatherAfterDeath(spec: string, ...podNodes: readonly string[]) {
  const web = serviceYaml('web', { ip: '192.0.2.128', spec }) + endpointsYaml('web', ...podNodes)
  const cluster = await testCluster(poolYaml('lan', '192.0.2.128/30') + advertisementYaml('all') + nodeYaml('n1') + N2 + web)
  return {
    ...(await gatherEvidence(cluster, { states: [], silent: [] })),
    deadNodes: new Set(['n2']),
  }
}

const LOCAL = ', externalTrafficPolicy: Local'

test.each([
  ['', ['n1', 'n2'], /^n2 is lost, and .* about 50 s$/],
  ['', ['n2'], /^n2 is lost with all pods .* 6 minutes$/],
  ['', ['n1'], /^$/],
  [LOCAL, ['n1', 'n2'], /^$/],
  [LOCAL, ['n2'], /with all pods/],
])('a Service%s with pods on %j', async (spec, nodes, expected) => {
  const [first] = findTroubles(await gatherAfterDeath(spec, ...nodes))
  expect(first?.kind === 'lost-pods' ? first.message : '').toMatch(expected)
})

test('a controller on a dead node is reported as that, unless its replacement cannot start', async () => {
  const evidence = await gatherAfterDeath('', 'n1')
  const dead = { pod: 'old', node: 'n2', healthPort: 0, stoppedBy: undefined, missing: undefined }
  const describe = (...controllers: NonNullable<typeof evidence.controllers>) =>
    findTroubles({ ...evidence, controllers, connection: { ...evidence.connection, lease: 'absent' } })[0]?.message
  expect(describe({ ...dead, pod: 'standby', node: 'n1', missing: [] }, dead)).toContain('Pod old: its node n2 is lost')
  expect(describe(dead, { ...dead, pod: 'new', node: '' })).toContain('Pod new: it is not scheduled')
  expect(describe({ ...dead, node: 'n1' })).toContain('does not renew the Lease')
})
