/** A speaker with a BGPPeer in a cluster that withholds a Secret, has Calico's objects, and falls silent. No router listens. */
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { NAMESPACE } from '@clarion/lab/cluster/manifests'
import { DIST } from '@clarion/lab/cluster/programs'
import { HUNG_AFTER_MS } from '@clarion/lab/machine/hung'
import { nodeProgram, type Program, start } from '@clarion/lab/machine/processes'
import { clarion } from '../support/clarion.ts'
import { eventually, MERGE } from '../support/lane.ts'
import { openStage, STATES_AT, type Stage } from '../support/stage.ts'

const ROUTER = '127.0.0.179'
const PEERS_AT = `/apis/metallb.io/v1beta2/namespaces/${NAMESPACE}/bgppeers`
const ROLE_AT = `/apis/rbac.authorization.k8s.io/v1/namespaces/${NAMESPACE}/roles/clarion-bgp-passwords`
const CALICO = 'crd.projectcalico.org'

describe('troubles of BGP in a cluster', { timeout: HUNG_AFTER_MS }, () => {
  let stage: Stage
  let speaker: Program

  const run = async (word: string) => (await clarion([word], { KUBECONFIG: stage.lane.server.kubeconfig('admin') })).printed
  const stateHas = (reason: RegExp) =>
    stage.witness.until(`the state to say ${reason}`, () => reason.test(JSON.stringify(stage.witness.now(STATES_AT))), 90_000)
  const allowSecret = (name: string) => {
    const rules = [{ apiGroups: [''], resources: ['secrets'], verbs: ['list', 'watch'], resourceNames: [name] }]
    return stage.lane.admin('PATCH', ROLE_AT, { rules }, MERGE)
  }

  before(async () => {
    stage = await openStage(['203.0.113.0/28'])
    const { admin, server, proxy } = stage.lane
    await allowSecret('other')
    await admin('POST', '/api/v1/nodes', { metadata: { name: 'n1' } })
    await admin('POST', `/api/v1/namespaces/${NAMESPACE}/secrets`, {
      metadata: { name: 'md5' },
      type: 'kubernetes.io/basic-auth',
      stringData: { password: 'x' },
    })
    await admin('POST', PEERS_AT, {
      apiVersion: 'metallb.io/v1beta2',
      kind: 'BGPPeer',
      metadata: { name: 'tor' },
      spec: { myASN: 64_512, peerASN: 64_500, peerAddress: ROUTER, passwordSecret: { name: 'md5' } },
    })
    const args = ['--node-name=n1', '--port=0', '--health-probe-port=0', '--wait-for-proxy=false']
    const program = nodeProgram(join(DIST, 'speaker.mjs'), [...args, '--kubeconfig', server.kubeconfig('speaker', proxy.url)])
    speaker = start({ name: 'speaker', ...program, env: { METALLB_NAMESPACE: NAMESPACE } }, stage.lifetime)
  })
  after(() => stage?.end())

  test('a peer waits for the right to read its Secret', async () => {
    await stateHas(/SecretForbidden/)
    assert.match(await run('peers'), /SecretForbidden: the speaker may not read/)
    await allowSecret('md5')
    await stateHas(/Connecting|NoAnswer|ConnectionRefused/)
  })

  test('doctor reports a router that Calico names too, until the speakers have their own source address', async () => {
    const { admin, ask } = stage.lane
    assert.doesNotMatch(await run('doctor'), /Calico/)
    const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } }
    const versions = [{ name: 'v1', served: true, storage: true, schema }]
    await admin('POST', '/apis/apiextensions.k8s.io/v1/customresourcedefinitions', {
      metadata: { name: `bgppeers.${CALICO}` },
      spec: { group: CALICO, scope: 'Cluster', names: { kind: 'BGPPeer', plural: 'bgppeers' }, versions },
    })
    await eventually('the kind is served', async () => (await ask('GET', `/apis/${CALICO}/v1`)).status === 200)
    for (const [name, peerIP] of Object.entries({ other: '127.0.0.17', rack: `${ROUTER}:179` }))
      await admin('POST', `/apis/${CALICO}/v1/bgppeers`, {
        apiVersion: `${CALICO}/v1`,
        kind: 'BGPPeer',
        metadata: { name },
        spec: { peerIP },
      })
    assert.match(await run('doctor'), /WARNING +bgp +BGPPeer tor and Calico's BGPPeer rack both name 127\.0\.0\.179/)
    await admin('PATCH', `${PEERS_AT}/tor`, { spec: { sourceAddress: '127.0.0.2' } }, MERGE)
    assert.doesNotMatch(await run('doctor'), /Calico/)
  })

  test('the speaker stops within its grace period although its last writes get no answer', async () => {
    stage.lane.proxy.inject('hang', () => true)
    assert.equal(await speaker.stop(), 'ended with code 0')
    assert.ok(speaker.log.lines.some(({ text }) => text.includes('out of time')))
  })
})
