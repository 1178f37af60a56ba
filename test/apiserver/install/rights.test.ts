/** The programs need all rights of the manifest's roles, and no others: many events, then a check of the audit log. */

import assert from 'node:assert/strict'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { isDeepStrictEqual } from 'node:util'
import { electionOrder } from '@clarion/lab/cluster/election'
import { NAMESPACE } from '@clarion/lab/cluster/manifests'
import { getHttp } from '@clarion/lab/instruments/instruments'
import { HUNG_AFTER_MS } from '@clarion/lab/machine/hung'
import type { Program } from '@clarion/lab/machine/processes'
import { whyNoLan } from '@clarion/lab/network/lane'
import { buildLan, type Host, type Lan } from '@clarion/lab/network/topology'
import type { PlainObject } from '../../../packages/kinds/src/plain.ts'
import { at, textAt } from '../../../packages/kinds/src/plain.ts'
import { statusAddresses, upheavals } from '../allocation/assignments.ts'
import { bareClient } from '../support/bare-client.ts'
import { freePorts } from '../support/free-port.ts'
import { type ApiServerLane, eventually, MERGE, METALLB_AT, SERVICES_AT } from '../support/lane.ts'
import { collectionAt, inManifest } from '../support/manifest.ts'
import { CONTROLLER, makePod, runPod, runSpeakerPod, SPEAKER } from '../support/manifest-pods.ts'
import { makeReachable } from '../support/reach.ts'
import { ROLES } from '../support/roles.ts'
import { ALL_SERVICES, listOf, openStage, type Stage } from '../support/stage.ts'
import { asking, openWebhooks } from '../webhooks/webhook-stage.ts'
import { type Right, readAudit, rightsOf, unauthorizedRequests, unused } from './audit.ts'

const READY_MS = 30_000
/** A repeated event is written ten seconds later. */
const TOLD_AGAIN_MS = 30_000
const ADDRESS = '192.0.2.128'
const SECRET_AT = `/api/v1/namespaces/${NAMESPACE}/secrets/memberlist`
const ROLES_OF = [
  ['controller', 'metallb-system:controller', 'controller'],
  ['speaker', 'metallb-system:speaker', 'pod-lister'],
] as const

/** test/kubernetes/from-metallb.test.ts starts MetalLB's speakers with these rights. */
const isForMetalLB = ({ resource, verb }: Right): boolean =>
  ['namespaces', 'endpoints', 'configmaps', 'addresspools'].includes(resource) && ['list', 'watch'].includes(verb)

describe('the programs with the roles, environment and pods of the manifest', {
  skip: whyNoLan() ?? false,
  timeout: HUNG_AFTER_MS,
}, () => {
  let stage: Stage
  let lane: ApiServerLane
  let lan: Lan
  let kubeconfig: string
  let controller: Program
  let metricsPort = 0
  let webhookPort: number
  const speakers = new Map<string, Program>()

  const startSpeaker = (node: Host) => {
    const program = runSpeakerPod(node, kubeconfig, stage.lifetime, ['--failover-return-after=1'])
    speakers.set(node.name, program)
    return program
  }
  const runController = async () => {
    const [health, port = 0] = await freePorts(2)
    metricsPort = port
    const ports = ['--port', String(port), '--health-probe-port', String(health)]
    const args = ['--kubeconfig', lane.server.kubeconfig('controller'), ...ports]
    args.push('--webhook-port', String(webhookPort), '--webhook-extra-names', 'localhost', '--shutdown-delay-seconds', '0')
    controller = runPod(CONTROLLER, { fields: { 'metadata.name': 'controller-0' }, args }, stage.lifetime)
    await controller.log.message('config loaded', { within: READY_MS })
  }
  const l2Statuses = async () => listOf(await lane.admin('GET', `${METALLB_AT}/servicel2statuses`))
  /** Only this node has a status, which it has written itself. The status that a stand-in writes names the same node. */
  const answeredBy = (node: Host) =>
    eventually(`${node.name} to be said to answer`, async () => {
      const named = (await l2Statuses()).map((one) => [
        textAt(one, 'status', 'node'),
        textAt(one, 'metadata', 'labels', 'metallb.io/node'),
      ])
      return isDeepStrictEqual(named, [[node.name, node.name]])
    })
  const owner = (): Host => electionOrder(lan, ADDRESS)[0] ?? lan.node('n1')
  const heir = (): Host => electionOrder(lan, ADDRESS)[1] ?? lan.node('n2')
  const speaker = (node: Host): Program => {
    const found = speakers.get(node.name)
    assert.ok(found !== undefined)
    return found
  }
  const toldAgain = (reason: string) =>
    stage.witness.until(
      `${reason} to be told again`,
      () =>
        stage.witness
          .now('/api/v1/namespaces/default/events')
          .some((event) => textAt(event, 'reason') === reason && Number(at(event, 'count')) > 1),
      TOLD_AGAIN_MS,
    )

  before(async () => {
    stage = await openStage([`${ADDRESS}/25`])
    lane = stage.lane
    for (const workload of [SPEAKER, CONTROLLER]) await lane.admin('POST', collectionAt(workload), workload)
    await lane.admin('POST', `${METALLB_AT}/l2advertisements`, {
      apiVersion: 'metallb.io/v1beta1',
      kind: 'L2Advertisement',
      metadata: { name: 'all' },
    })
    const secret = inManifest('Secret', 'metallb-webhook-cert')
    await lane.admin('POST', collectionAt(secret), secret)
    ;({ port: webhookPort } = await openWebhooks(lane, stage.programs))
    lan = buildLan({ prefix: 'clarion-mft', nodes: 2, lifetime: stage.lifetime })
    for (const { name, ip } of lan.nodes) {
      await lane.admin('POST', '/api/v1/nodes', { metadata: { name } })
      await makePod(lane, SPEAKER, `speaker-${name}`, name, ip)
    }
    await makePod(lane, CONTROLLER, 'controller-0', 'n1', '198.51.100.1')
    const ownerReferences = [{ apiVersion: 'v1', kind: 'Pod', name: 'former', uid: 'of-a-former-pod' }]
    for (const name of ['controller', `speaker-${owner().name}`]) {
      const state = { apiVersion: 'metallb.io/v1beta1', kind: 'ConfigurationState', metadata: { name, ownerReferences } }
      await lane.admin('POST', `${METALLB_AT}/configurationstates`, state)
    }
    await makeReachable(lane.server.port, lan.nodes, join(lane.server.folder, 'reach'), stage.lifetime)
    kubeconfig = lane.server.kubeconfig('speaker')
  })
  after(() => stage?.end())

  test('speakers that start first wait for the gossip Secret; the controller creates it, for its Deployment', async () => {
    await Promise.all(
      lan.nodes.map((node) => startSpeaker(node).log.message('waiting for the gossip secret', { within: READY_MS })),
    )
    const countReports = async () =>
      listOf(await lane.admin('GET', `${METALLB_AT}/configurationstates`)).filter((state) =>
        JSON.stringify(at(state, 'status') ?? '').includes('clarion.dev/GossipSecretMissing'),
      ).length
    await eventually('each speaker to report the missing Secret', async () => (await countReports()) === lan.nodes.length)
    await runController()
    for (const { log } of speakers.values()) await log.message('joined', { within: READY_MS })
    await eventually('the reports to end', async () => (await countReports()) === 0)
    const deployment = await lane.admin('GET', `${collectionAt(CONTROLLER)}/controller`)
    assert.deepEqual(ownersOf(await lane.admin('GET', SECRET_AT)), [
      `Deployment controller ${textAt(deployment, 'metadata', 'uid')}`,
    ])
    const open = [...speakers.values()].flatMap(({ log }) => log.lines.filter(({ text }) => text.includes('not encrypted')))
    assert.deepEqual(open, [])
  })

  test('a peer is accepted, after a comparison with all existing objects', async () => {
    const nodeSelectors = [{ matchLabels: { rack: 'a' } }]
    const spec = { myASN: 64_512, peerASN: 64_513, nodeSelectors }
    for (const peerAddress of ['192.0.2.251', '192.0.2.252']) {
      const name = `tor-${peerAddress.at(-1)}`
      await eventually(
        `${name} to be admitted`,
        async () => (await asking(lane).peer(name, { ...spec, peerAddress })).status === 201,
      )
    }
  })

  test('a Service gets an address, and a node that answers and reports it', async () => {
    await stage.makeService('web')
    await lane.admin('POST', '/apis/discovery.k8s.io/v1/namespaces/default/endpointslices', {
      metadata: { name: 'web-1', labels: { 'kubernetes.io/service-name': 'web' } },
      addressType: 'IPv4',
      ports: [{ port: 80 }],
      endpoints: lan.nodes.map(({ name, ip }) => ({ addresses: [ip], nodeName: name, conditions: { ready: true } })),
    })
    assert.equal(await stage.assigned('web'), ADDRESS)
    await stage.told('web', 'IPAllocated')
    await stage.told('web', 'nodeAssigned', owner().name)
    await answeredBy(owner())
    const states = `${METALLB_AT}/configurationstates`
    const written = [...(await l2Statuses()), await lane.admin('GET', `${states}/speaker-${owner().name}`)]
    written.push(await lane.admin('GET', `${states}/controller`))
    const pods = [`speaker-${owner().name}`, `speaker-${owner().name}`, 'controller-0']
    assert.deepEqual(
      written.flatMap((one) => ownersOf(one).map((text) => text.split(' ')[1])),
      pods,
    )
  })

  test('the programs restore their reports when somebody deletes them', async () => {
    for (const plural of ['configurationstates', 'servicel2statuses']) await lane.admin('DELETE', `${METALLB_AT}/${plural}`)
    await answeredBy(owner())
    await eventually('the states to be back', async () => {
      const states = listOf(await lane.admin('GET', `${METALLB_AT}/configurationstates`))
      return states.map((state) => textAt(state, 'status', 'result')).join() === 'Valid,Valid,Valid'
    })
  })

  test('a reservation and a quota have their statuses', async () => {
    for (const [plural, spec] of [
      ['addressreservations', { mode: 'Exclude', fromPool: { pool: 'web', ipv4: 1 } }],
      ['addressquotas', { scope: 'Together', namespaces: ['default'], ipv4: 9 }],
    ] as const) {
      const path = `/apis/clarion.dev/v1alpha1/${plural}`
      const kind = plural === 'addressquotas' ? 'AddressQuota' : 'AddressReservation'
      await lane.admin('POST', path, { apiVersion: 'clarion.dev/v1alpha1', kind, metadata: { name: 'one' }, spec })
      await eventually(`${kind} to have a status`, async () => at(await lane.admin('GET', `${path}/one`), 'status') !== undefined)
    }
  })

  test('its address moves when the owner is killed, and back when it returns and deletes its old status', async () => {
    await speaker(owner()).kill()
    await stage.told('web', 'nodeAssigned', heir().name)
    await startSpeaker(owner()).log.message('joined', { within: READY_MS })
    await answeredBy(owner())
  })

  test('the programs correct statuses that somebody has overwritten', async () => {
    const [l2Status] = await l2Statuses()
    for (const [path, status] of [
      [`servicel2statuses/${textAt(l2Status, 'metadata', 'name')}`, { interfaces: [{ name: 'other' }] }],
      ['ipaddresspools/web', { assignedIPv4: 13 }],
      ['configurationstates/controller', { result: 'Invalid' }],
    ] as const) {
      const read = async () => at(await lane.admin('GET', `${METALLB_AT}/${path}`), 'status')
      const before = await read()
      await lane.admin('PATCH', `${METALLB_AT}/${path}/status`, { status }, MERGE)
      await eventually(`${path} to be corrected`, async () => isDeepStrictEqual(await read(), before))
    }
  })

  test('released and given again, it causes another event', async () => {
    await stage.edit('web', { spec: { type: 'ClusterIP' } })
    await stage.witness.until('the claim to go', () => stage.claims().length === 0)
    await eventually('nobody to be said to answer', async () => (await l2Statuses()).length === 0)
    await stage.edit('web', { spec: { type: 'LoadBalancer' } })
    assert.equal(await stage.assigned('web'), ADDRESS)
    await Promise.all([toldAgain('IPAllocated'), toldAgain('nodeAssigned')])
  })

  test('an address removed from the status by hand is restored from its claim', async () => {
    await stage.setStatus('web', [])
    assert.equal(await stage.assigned('web'), ADDRESS)
  })

  test('a restarted controller changes nothing', async () => {
    const from = stage.witness.writes.length
    assert.equal(await controller.stop(), 'ended with code 0')
    await runController()
    await stage.makeService('second')
    await stage.assigned('second')
    assert.deepEqual(upheavals(stage.witness.writes.slice(from).filter(({ path }) => path === ALL_SERVICES)), [])
    await stage.remove('second')
    await stage.witness.until('its claim to go', () => stage.claims().length === 1)
    assert.deepEqual(statusAddresses(stage.service('web') ?? {}), [ADDRESS])
  })

  test('the end of a cool-down deletes its claim', async () => {
    assert.equal(stage.cooldowns().length, 1)
    const annotations = { 'clarion.dev/rest-released': '1s' }
    await lane.admin('PATCH', `${METALLB_AT}/ipaddresspools/web`, { metadata: { annotations } }, MERGE)
    await stage.witness.until('the cool-down to end', () => stage.cooldowns().length === 0)
  })

  test('their metrics need a token with the right, and have the right values', async () => {
    const token = lane.server.token('admin')
    const { status, body } = await getHttp(owner(), 'https://127.0.0.1:9120/metrics', stage.lifetime, token)
    assert.deepEqual([status, /^metallb_speaker_announced\{.*\} 1$/m.test(body)], [200, true], body)
    const url = `https://127.0.0.1:${metricsPort}/metrics`
    const asked = [token, lane.server.token('stranger'), 'made-up', undefined].map((one) =>
      getHttp(undefined, url, stage.lifetime, one),
    )
    const answers = await Promise.all(asked)
    assert.deepEqual(
      answers.map((one) => one.status),
      [200, 403, 401, 401],
    )
    assert.match(answers[0]?.body ?? '', /^clarion_leader 1$/m)
  })

  test('the admission policy refuses the controller what its role would permit beyond its work', async () => {
    const ask = bareClient({ ...lane.server, token: () => lane.server.token('controller') })
    const hooks = '/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations/metallb-webhook-configuration'
    const crd = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions/bgppeers.metallb.io'
    const [status, reservation] = [`${SERVICES_AT}/web/status`, '/apis/clarion.dev/v1alpha1/addressreservations/one']
    for (const [target, op, path, value] of [
      [hooks, 'replace', '/webhooks/0/clientConfig', { url: 'https://127.0.0.1/' }],
      [hooks, 'replace', '/webhooks/0/rules/0/resources', ['*']],
      [hooks, 'add', '/webhooks/0/matchConditions', [{ name: 'never', expression: 'false' }]],
      [hooks, 'remove', '/webhooks/0'],
      [crd, 'replace', '/spec/conversion/webhook/clientConfig', { url: 'https://127.0.0.1/' }],
      [crd, 'add', '/spec/names/shortNames', ['peer']],
      [status, 'add', '/metadata/ownerReferences', [{ apiVersion: 'v1', kind: 'Pod', name: 'gone', uid: 'gone' }]],
      [reservation, 'replace', '/spec/mode', 'Static'],
    ] as const) {
      const { text } = await ask('PATCH', `${target}?dryRun=All`, [{ op, path, value }], 'application/json-patch+json')
      assert.match(text, /denied request: Clarion may/, path)
    }
    const metadata = { name: 'x', annotations: { 'kubernetes.io/service-account.name': 'speaker' } }
    const secret = { metadata, type: 'kubernetes.io/service-account-token' }
    assert.match(
      (await ask('POST', `/api/v1/namespaces/${NAMESPACE}/secrets?dryRun=All`, secret)).text,
      /denied request: Clarion may/,
    )
    ask.close()
  })

  test('they end with code 0; no request was refused, and every right of the roles was used', async () => {
    const ended = []
    for (const program of [controller, ...speakers.values()]) ended.push(`${program.name} ${await program.stop()}`)
    const asked = readAudit(lane.server)
    const leftOver = ROLES_OF.flatMap(([program, ...names]) => {
      const own = asked.filter(({ user }) => user === `system:serviceaccount:${NAMESPACE}:${program}`)
      const rights = rightsOf(ROLES.filter(({ metadata }) => names.some((name) => name === textAt(metadata, 'name'))))
      assert.ok(own.length > 0 && rights.length > 0, program)
      return unused(
        rights.filter(
          (right) => right.resource !== 'addressclaims/controller' && !(program === 'speaker' && isForMetalLB(right)),
        ),
        own,
      )
    })
    assert.deepEqual([unauthorizedRequests(asked), leftOver], [[], []])
    assert.deepEqual(
      ended.filter((how) => !how.endsWith('ended with code 0')),
      [],
    )
  })
})

/** Kind, name and uid of each. */
function ownersOf(object: PlainObject): readonly string[] {
  const owners = at(object, 'metadata', 'ownerReferences')
  return Array.isArray(owners) ? owners.map((one) => `${textAt(one, 'kind')} ${textAt(one, 'name')} ${textAt(one, 'uid')}`) : []
}
