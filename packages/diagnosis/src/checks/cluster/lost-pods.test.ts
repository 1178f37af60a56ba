/** The first minute after a node has died. test/apiserver/doctor has it with real speakers. */
import { expect, test } from '@jest/globals'
import type { ControllerState } from '../../cluster/ask-controllers.ts'
import type { DialResult } from '../../cluster/dial.ts'
import {
  advertisementYaml,
  endpointsYaml,
  nodeYaml,
  poolYaml,
  serviceYaml,
  testCluster,
} from '../../cluster/testing/test-cluster.ts'
import { findDeadNodes, findLifeless } from '../../evidence/dead-nodes.ts'
import { gatherEvidence } from '../../evidence/evidence.ts'
import { assumeBackends, type Backends, ENDPOINT_SLICE_CONTROLLER } from '../../prediction/read-backends.ts'
import { runChecks, writeLines } from '../run-checks.ts'
import { findLostPods } from './lost-pods.ts'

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
  expect([...(await findLifeless(facts, ['n2'], async () => result))]).toEqual(dead)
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
  ['', ['n1', 'n2'], /^n2 is lost, and .* 50% fail for about 50 s/],
  ['', ['n1', 'n2'], /does not work in folder mode/],
  ['', ['n2'], /^n2 is lost, .* until a pod is replaced/],
  ['', ['n1'], /^$/],
  [LOCAL, ['n1', 'n2'], /^$/],
  [LOCAL, ['n2'], /all its pods run there/],
])('a Service%s with pods on %j', async (spec, nodes, expected) => {
  const [first] = runChecks(await gatherAfterDeath(spec, ...nodes))
  expect(first?.kind === 'lost-pods' ? first.message : '').toMatch(expected)
})

test('a controller on a dead node is reported as that, unless its replacement cannot start', async () => {
  const evidence = await gatherAfterDeath('', 'n1')
  const dead = { pod: 'old', node: 'n2', healthPort: 0, stoppedBy: undefined, missing: undefined }
  const describe = (...controllers: readonly ControllerState[]) =>
    runChecks({ ...evidence, controllers, connection: { ...evidence.connection, lease: 'absent' } })[0]?.message
  expect(describe({ ...dead, pod: 'standby', node: 'n1', missing: [] }, dead)).toContain('Pod old: its node n2 is lost')
  expect(describe(dead, { ...dead, pod: 'new', node: '' })).toContain('Pod new: it is not scheduled')
  expect(describe({ ...dead, node: 'n1' })).toContain('does not renew the Lease')
  expect(describe({ ...dead, node: 'n1', missing: [] })).toContain('it is ready, but cannot take the free Lease')
})

test.each([
  ['the speakers miss it', true, { since: null }, ['n2']],
  ['no speaker can be asked', false, null, ['n2']],
  ['the speakers still hear it', true, null, []],
])('a node is not ready, and %s', async (_, isLive, lost, dead) => {
  const survey = await gatherAfterDeath('')
  Object.assign(survey.connection.facts.nodes.get('n2') ?? {}, { notReady: true })
  const nodes = survey.speakers.nodes.map((node) => ({ ...node, lost }))
  expect([...findDeadNodes({ ...survey, speakers: { ...survey.speakers, isLive, nodes } }, new Set())]).toEqual(dead)
})

test('it promises no end where the prediction sees none, and spares a Service that prefers the same node', async () => {
  const evidence = await gatherAfterDeath('', 'n1', 'n2')
  const find = (more: Partial<Backends>) =>
    findLostPods({ ...evidence, backends: { ...assumeBackends(evidence.connection.facts), ...more } })
  expect(find({ neverUnready: new Set(['shop/web']) })[0]?.message).toMatch(/until the node is back .publishNotReady/)
  const hinted = ['n1', 'n2'].map((name) => ({
    nodeName: name,
    manager: ENDPOINT_SLICE_CONTROLLER,
    hints: { forNodes: [{ name }] },
  }))
  expect(find({ ready: new Map([['shop/web', hinted]]) })).toEqual([])
})

test.each([
  ['n2', 'timeout', { cause: 'speakers', remedy: null }],
  ['n1', 'timeout', { level: 'problem', remedy: expect.stringContaining('firewalls') }],
  ['n1', 'x509: unknown authority', { level: 'problem', remedy: expect.stringContaining('earlier installation') }],
])('the webhook of a controller on %s fails with %s', async (node, error, expected) => {
  const evidence = await gatherAfterDeath('', 'n1')
  Object.assign(evidence.speakers.nodes[1] ?? {}, { lost: { since: null } })
  const webhook = { answer: { ok: false, status: 500, message: `failed calling webhook "a.metallb.io": ${error}` } } as never
  const lines = writeLines(runChecks({ ...evidence, webhook, controllers: [{ node } as ControllerState] }))
  expect(lines.filter(({ check }) => check === 'webhook')).toMatchObject([expected])
})
