/** The command line at a real API server: with its own role, and no further right. */

import assert from 'node:assert/strict'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { NAMESPACE } from '@clarion/lab/cluster/manifests'
import { HUNG_AFTER_MS } from '@clarion/lab/machine/hung'
import { serveHealth, systemClock } from '@clarion/program'
import { ip } from '../../../packages/inet/src/testing/addresses.ts'
import type { PlainObject } from '../../../packages/kinds/src/plain.ts'
import { at, textAt } from '../../../packages/kinds/src/plain.ts'
import { createObserved } from '../../../packages/speaker/src/main/l2/observed.ts'
import { speakerMetrics } from '../../../packages/speaker/src/main/metrics.ts'
import { createState } from '../../../packages/speaker/src/main/state.ts'
import { statePages } from '../../../packages/speaker/src/main/state-pages.ts'
import { openPageFolder } from '../../handbook/folder.ts'
import { statusAddresses } from '../allocation/assignments.ts'
import { readAudit, rightsOf, unauthorizedRequests, unused } from '../install/audit.ts'
import { whyNoKubectl } from '../kubernetes/kubectl.ts'
import { clarion } from '../support/clarion.ts'
import { freePorts } from '../support/free-port.ts'
import { MERGE, METALLB_AT } from '../support/lane.ts'
import { makeNode, makeServed } from '../support/nodes.ts'
import { type PortCarrier, startPortCarrier } from '../support/port-carrier.ts'
import type { RunningProgram } from '../support/programs.ts'
import { ROLES } from '../support/roles.ts'
import { openStage, type Stage } from '../support/stage.ts'

const ADDRESS = '192.0.2.128'
const NODES = ['n1', 'n2'].map((name, i) => ({ name, ns: '', mac: '', ip: `192.0.2.${i + 11}`, ip6: '', port: '' }))
const HEALTH_PORT = 17_472
const ASK = 'clarion-ask-speakers'

describe('clarion at an API server', { timeout: HUNG_AFTER_MS }, () => {
  let stage: Stage
  let carrier: PortCarrier
  let controller: RunningProgram
  let kubeconfig: string
  let speakerPort: number
  const asViewer = (...words: readonly string[]) => clarion(words, { KUBECONFIG: kubeconfig })
  const bind = (kind: 'Role' | 'ClusterRole', name: string) => {
    const inside = kind === 'Role' ? `/namespaces/${NAMESPACE}/rolebindings` : '/clusterrolebindings'
    return stage.lane.admin('POST', `/apis/rbac.authorization.k8s.io/v1${inside}`, {
      metadata: { name: `${name}-viewer` },
      roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind, name },
      subjects: [{ apiGroup: 'rbac.authorization.k8s.io', kind: 'User', name: 'viewer' }],
    })
  }

  before(async () => {
    stage = await openStage([`${ADDRESS}/31`])
    const { lane, lifetime, programs } = stage
    kubeconfig = lane.server.kubeconfig('viewer')
    await lane.admin('POST', `${METALLB_AT}/l2advertisements`, {
      apiVersion: 'metallb.io/v1beta1',
      kind: 'L2Advertisement',
      metadata: { name: 'all' },
    })
    const observed = createObserved(Date.now)
    const announced = { service: 'default/web', ips: [ip(ADDRESS)], pool: 'web', advertisements: [], outOfTheRunning: [] }
    const decisions = new Map([['default/web', { ...announced, candidates: ['n1', 'n2'] }]])
    const state = createState({
      node: 'n1',
      version: '0.1.0',
      gossip: true,
      observed,
      missing: () => [],
      decisions: () => decisions,
      unanswered: () => undefined,
      wallNow: Date.now,
    })
    observed.take({ type: 'joined', members: ['n1', 'n2'], contacted: 1 })
    const owner = { owner: 'n1', before: undefined, because: 'Started', member: undefined } as const
    observed.take({ type: 'owners', changes: [{ address: ip(ADDRESS), service: 'default/web', ...owner }] })
    observed.take({ type: 'answering', addresses: new Map([[ip(ADDRESS), ['eth0']]]) })
    const health = serveHealth(
      '127.0.0.1',
      0,
      () => [],
      systemClock,
      assert.fail,
      statePages(state, speakerMetrics('0.1.0', 'n1').registry),
    )
    lifetime.onEnd(() => void health.close())
    speakerPort = await health.listening
    const portOf = (pod: string, wanted: number) =>
      pod === `${NAMESPACE}/speaker-n1` && wanted === HEALTH_PORT ? speakerPort : undefined
    carrier = await startPortCarrier(lane.server, portOf, lifetime)
    for (const node of NODES) {
      await makeNode(lane, node)
      const status = {
        addresses: [{ type: 'InternalIP', address: '127.0.0.1' }],
        daemonEndpoints: { kubeletEndpoint: { Port: carrier.port } },
      }
      await lane.admin('PATCH', `/api/v1/nodes/${node.name}/status`, { status }, MERGE)
    }
    controller = await programs.controller()
    await makeServed(stage, 'web', NODES)
    await stage.assigned('web')
    await stage.makeService('second')
    await stage.assigned('second')
    await stage.makeService('third')
    await stage.told('third', 'AllocationFailed')
  })
  after(() => stage?.end())

  test('a user without a right gets the name of the role that has it', async () => {
    const { code, printed, complained } = await asViewer('pools')
    assert.deepEqual([code, printed], [2, ''])
    assert.match(complained, /^clarion: You may not list \w+ objects: the role clarion-view \(docs\/\S+\) allows it .*\n$/)
  })

  test('with the role: explain computes the parts that it may not read', async () => {
    await bind('ClusterRole', 'clarion-view')
    await bind('Role', 'clarion-view')
    const { code, printed, complained } = await asViewer('explain', 'service', 'default/web')
    assert.deepEqual([code, complained], [0, ''], printed)
    assert.match(printed, new RegExp(`keeps ${ADDRESS} of pool web\\n`))
    assert.match(printed, /computed at .*: no speaker answered/)
    assert.match(printed, /n1, n2 did not answer: forbidden/)
  })

  test('with the controller’s rights, as in its pod: the reason for the address, and the names of the missing parts', async () => {
    const asController = { KUBECONFIG: stage.lane.server.kubeconfig('controller') }
    const { code, printed } = await clarion(['explain', 'service', 'default/web'], asController)
    assert.equal(code, 0, printed)
    assert.match(printed, new RegExp(`keeps ${ADDRESS} of pool web\\n`))
    assert.match(printed, /^Announcement, computed at .*: no speaker answered$/m)
    assert.match(printed, /n1, n2 did not answer: .*metallb-system:controller" cannot get resource "pods\/portforward"/)
  })

  test('with the right to reach speakers: their answers, through the API server', async () => {
    await bind('Role', ASK)
    const { code, printed } = await asViewer('explain', 'service', 'default/web')
    assert.equal(code, 0)
    assert.match(
      printed,
      new RegExp(`as the speakers reported at .*\\n {2}n1 has announced ${ADDRESS} on eth0 with ARP for \\d+s\\n`),
    )
    assert.match(printed, new RegExp(`n2 did not answer: nothing listens on port ${HEALTH_PORT}`))
    assert.deepEqual([...new Set(carrier.asked)].sort(), [`${NAMESPACE}/speaker-n1`, `${NAMESPACE}/speaker-n2`])
  })

  test('owners and pools, as values', async () => {
    const { owners } = JSON.parse((await asViewer('owners', '-o', 'json')).printed)
    const who = owners.map(({ service, node, from }: Record<string, unknown>) => [service, node, from])
    assert.deepEqual(who, [
      ['default/second', null, 'nobody'],
      ['default/web', 'n1', 'speaker'],
    ])
    const { pools } = JSON.parse((await asViewer('pools', '-o', 'json')).printed)
    assert.deepEqual(pools[0].families, [{ family: 'ipv4', size: 2, used: 2, releasing: 0, resting: 0, reserved: 0, free: 0 }])
    assert.deepEqual(
      pools[0].holders.map(({ services, state }: Record<string, unknown>) => [services, state]),
      [
        [['default/web'], 'Claimed'],
        [['default/second'], 'Claimed'],
      ],
    )
  })

  test('a waiting Service gets the same reason as from the controller', async () => {
    const { printed } = await asViewer('explain', 'service', 'third', '-o', 'json')
    const { decision, notes } = JSON.parse(printed)
    assert.deepEqual(
      [decision.no.why, decision.pools],
      ['PoolsExhausted', [{ pool: 'web', says: 'Full', family: 'ipv4', remedy: 'add addresses' }]],
    )
    // No pod runs in Clarion's namespace here, and the role may not look in others.
    assert.deepEqual(notes, [
      'the pods of the installation cannot be listed, so name its namespace and class with --namespace and --lb-class',
    ])
  })

  test('plan: 1 for a negative effect, 0 for none, 2 without a result', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'clarion-plan-'))
    stage.lifetime.onEnd(() => rmSync(folder, { recursive: true }))
    const pool = (addresses: string) =>
      `{apiVersion: metallb.io/v1beta1, kind: IPAddressPool, metadata: {name: web, namespace: ${NAMESPACE}}, spec: {addresses: [${addresses}]}}`
    writeFileSync(join(folder, 'pool.yaml'), pool('192.0.2.129/32'))
    const worse = await asViewer('plan', '-f', folder)
    assert.deepEqual([worse.code, worse.complained], [1, ''])
    assert.match(worse.printed, /default\/web +Lost +192\.0\.2\.128 +- +- +PoolsExhausted\n/)
    writeFileSync(join(folder, 'pool.yaml'), pool(`${ADDRESS}/29`))
    const better = await asViewer('plan', '-f', folder)
    assert.deepEqual([better.code, better.complained], [0, ''])
    assert.match(better.printed, /default\/third +Given +- +192\.0\.2\.130 +n\d +-\n/)
    assert.match(better.printed, /1 of 3 Services affected, 0 negatively\./)
    const onlyCluster = await asViewer('plan')
    assert.deepEqual([onlyCluster.code, onlyCluster.complained], [0, ''])
    assert.match(
      onlyCluster.printed,
      /^Not checked: whether Clarion's CRDs have all fields .* is forbidden: .*\nNot checked: the flags of the installation, .*\n0 of 3 Services affected, .*\.\n$/,
    )
    const nowhere = await asViewer('plan', '-f', join(folder, 'none'))
    assert.deepEqual([nowhere.code, nowhere.printed], [2, ''])
    assert.match(nowhere.complained, /^clarion: .* cannot be read: .*\n$/)
  })

  test('a server that does not answer gives one sentence', async () => {
    const nowhere = stage.lane.server.kubeconfig('viewer', 'https://127.0.0.1:9')
    const { code, complained } = await clarion(['pools', '--kubeconfig', nowhere])
    assert.equal(code, 2)
    assert.match(complained, /^clarion: The API server cannot be reached: .*\n$/)
  })

  test('nothing was written, and every right of the role was used', () => {
    const asked = readAudit(stage.lane.server).filter(({ user }) => user === 'viewer')
    const rights = rightsOf(ROLES.filter(({ metadata }) => ['clarion-view', ASK].includes(textAt(metadata, 'name') ?? '')))
    assert.ok(asked.length > 0 && rights.length > 0)
    const written = asked.filter(({ verb }) => verb !== 'get' && verb !== 'list')
    // `create` is checked together with `get`, without a request of its own. ui/ui.test.ts uses every `watch`, and
    // doctor/connection-rows.ts lists NetworkPolicies.
    const leftOver = unused(rights, asked).filter(
      (line) => !/to (create pods\/portforward$|watch |list \S*networkpolicies)/.test(line),
    )
    assert.deepEqual([written, leftOver], [[], []])
    const early = unauthorizedRequests(asked).filter((line) => !line.includes('portforward'))
    assert.ok(early.length > 0 && early.every((line) => /^403 for viewer: (list|get)/.test(line)), early.join('\n'))
  })

  test('leave: not while a controller leads, not without --yes; then only addresses stay', async () => {
    const asAdmin = (...words: readonly string[]) => clarion(words, { KUBECONFIG: stage.lane.server.kubeconfig('admin') })
    const led = await asAdmin('leave', '--yes')
    assert.deepEqual([led.code, led.printed], [2, ''])
    assert.match(led.complained, /^clarion: The controller \S+ leads, and would write everything again\. Scale it to 0 first/)
    const conditionOf = (one: PlainObject | undefined) => at(one, 'status', 'conditions') ?? []
    await stage.witness.until('our condition', () => JSON.stringify(conditionOf(stage.service('web'))).includes('Announced'))
    await controller.stop()
    const asked = await asAdmin('leave')
    assert.match(
      asked.complained,
      /^clarion: This would remove .* from 3 Services, and 2 AddressClaims\. Addresses stay\. Repeat the command with --yes\.\n$/,
    )
    assert.equal(stage.claims().length, 2)
    const left = await asAdmin('leave', '--yes')
    assert.deepEqual([left.code, left.complained], [0, ''], left.printed)
    await stage.witness.until('all claims to go', () => stage.claims().length === 0)
    const web = await stage.lane.admin('GET', '/api/v1/namespaces/default/services/web')
    assert.deepEqual([statusAddresses(web), conditionOf(web)], [[ADDRESS], []])
    const kept = `/api/v1/namespaces/${NAMESPACE}/configmaps/clarion-kept-configuration`
    assert.equal((await stage.lane.ask('GET', kept)).status, 404)
  })

  test('with the account of a speaker, doctor checks the node if that speaker runs there', {
    skip: whyNoKubectl() ?? false,
  }, async () => {
    const { admin, server } = stage.lane
    // Doctor would connect to the addresses of these pods, and they are not on this machine.
    await admin('DELETE', `/api/v1/namespaces/${NAMESPACE}/pods?gracePeriodSeconds=0`)
    const shell = openPageFolder(server.kubeconfig('speaker'), stage.lifetime)
    const inPod = await shell.run(`clarion doctor -o wide --health-port ${speakerPort}`)
    assert.match(inPod.printed, /^skipped +cluster +this account may not list AddressClaim objects/m)
    assert.match(inPod.printed, /^\w+ +strict-arp /m)
    const [closed = 0] = await freePorts(1)
    const elsewhere = await shell.run(`clarion doctor --health-port ${closed}`)
    assert.equal(elsewhere.code, 2, elsewhere.printed)
    assert.match(elsewhere.printed, /may not list AddressClaim objects/)
  })
})
