/** Early marking with the built programs on a LAN. There is no L2Advertisement, as in a cluster that announces only by BGP. */
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { NAMESPACE } from '@clarion/lab/cluster/manifests'
import { epoch } from '@clarion/lab/instruments/epoch'
import { getHttp } from '@clarion/lab/instruments/instruments'
import { HUNG_AFTER_MS } from '@clarion/lab/machine/hung'
import { nodeProgram, type Program, start } from '@clarion/lab/machine/processes'
import { type Faults, faultsOf } from '@clarion/lab/network/faults'
import { whyNoLan } from '@clarion/lab/network/lane'
import { buildLan, type Host, type Lan } from '@clarion/lab/network/topology'
import { readLostNodes } from '../../../packages/kinds/src/metallb/configuration-state.ts'
import { mergePatch, type PlainObject, textAt } from '../../../packages/kinds/src/plain.ts'
import { whyNoKubectl } from '../kubernetes/kubectl.ts'
import { eventually, MERGE, refusedRequests } from '../support/lane.ts'
import { makeNode } from '../support/nodes.ts'
import { makeReachable } from '../support/reach.ts'
import { openStage, STATES_AT, type Stage } from '../support/stage.ts'
import { applyObjects, listMarked, makeBackend, makeSlice, renderMarking, setReady } from './marking-stage.ts'

const CONTROLLER = join(import.meta.dirname, '..', '..', '..', 'dist', 'controller.mjs')
const READY_MS = 30_000
/** Four times the 2 s that the goal of 3 s leaves before kube-proxy. */
const MARKED_WITHIN_MS = 8_000
/** Speakers forget a node after 60 s. The random histories have that case too, on a virtual clock. */
const DEAD_FOR_MS = process.env.CLARION_LONG === undefined ? 0 : 65_000

describe('early marking', { skip: whyNoLan() ?? whyNoKubectl() ?? false, timeout: HUNG_AFTER_MS }, () => {
  let stage: Stage
  let lan: Lan
  let faults: Faults
  let n3: Host
  let controller: Program
  const speakers = new Map<string, Program>()

  const awaitLog = (fields: Readonly<Record<string, string>>, since = controller.log.mark()) =>
    controller.log.waitFor((line) => Object.entries(fields).every(([key, value]) => line.fields[key] === value), {
      what: JSON.stringify(fields),
      within: READY_MS,
      since,
    })
  const awaitMark = () => awaitLog({ msg: 'pod marked as not ready', pod: 'default/web-n3' })
  const readState = (node: string) =>
    stage.witness.now(STATES_AT).find((one) => textAt(one, 'metadata', 'name') === `speaker-${node}`)
  const forgeReport = (node: string, message: string) => {
    const report = {
      type: 'clarion.dev/NodesLost',
      status: 'True',
      reason: 'NotHeard',
      message,
      lastTransitionTime: '2026-01-01T00:00:00Z',
    }
    return stage.lane.admin('PATCH', `${STATES_AT}/speaker-${node}/status`, { status: { conditions: [report] } }, MERGE)
  }

  /** Makes a ClusterIP Service with the pod NAME-1 on n1, and NAME-3 on n3. */
  async function makeApplication(namespace: string, name: string, spec: PlainObject = {}): Promise<void> {
    const { lane } = stage
    await lane.admin('POST', `/api/v1/namespaces/${namespace}/services`, {
      metadata: { name },
      spec: { ports: [{ port: 80 }], ...spec },
    })
    const pods = await Promise.all([1, 3].map((n) => makeBackend(lane, `${name}-${n}`, `n${n}`, namespace)))
    await makeSlice(lane, name, pods, {}, namespace)
  }

  async function awaitCalm(): Promise<void> {
    for (const node of lan.nodes) {
      await eventually(`${node.name} hears both others`, async () => {
        const { body } = await getHttp(node, 'http://127.0.0.1:17472/state', stage.lifetime)
        return JSON.parse(body).heartbeatsFrom?.items.length === 2
      })
    }
    await stage.witness.until('no report to stand', () => !stage.witness.now(STATES_AT).some(readLostNodes))
  }

  async function reviveNode(): Promise<void> {
    faults.plugCable(n3)
    faults.forgetNeighbours(lan.client)
    await awaitCalm()
    await setReady(stage.lane, 'web-n3')
  }

  before(async () => {
    stage = await openStage(['192.0.2.128/25'])
    const { lane, lifetime, programs } = stage
    const { server } = lane
    for (const name of ['shop', 'blog']) await lane.admin('POST', '/api/v1/namespaces', { metadata: { name } })
    applyObjects(lane, await renderMarking(stage, ['default', 'shop']))
    lan = buildLan({ prefix: 'clarion-mark', nodes: 3, lifetime })
    faults = faultsOf(lan)
    n3 = lan.node('n3')
    for (const node of lan.nodes) await makeNode(lane, node)
    const web = await Promise.all(lan.nodes.map(({ name }) => makeBackend(lane, `web-${name}`, name)))
    const primary = await makeBackend(lane, 'primary', 'n3')
    const replaced = mergePatch(await makeBackend(lane, 'replaced', 'n1'), { nodeName: 'n3', targetRef: { uid: 'former' } })
    await stage.makeService('web')
    await makeSlice(lane, 'web', [...web, primary, replaced])
    await makeSlice(lane, 'writes', [primary], { 'service.kubernetes.io/headless': '' })
    await makeApplication('shop', 'plain')
    await makeApplication('shop', 'headless', { clusterIP: 'None' })
    await makeApplication('shop', 'published', { publishNotReadyAddresses: true })
    await makeApplication('shop', 'node-local', { internalTrafficPolicy: 'Local' })
    await makeApplication('shop', 'updating')
    await makeApplication('blog', 'unlisted')
    const template = { metadata: { labels: { app: 'updating' } }, spec: { containers: [{ name: 'app', image: 'none' }] } }
    const spec = { podManagementPolicy: 'Parallel', selector: { matchLabels: template.metadata.labels }, template }
    const updating = { metadata: { name: 'updating' }, spec }
    await lane.admin('POST', '/apis/apps/v1/namespaces/shop/statefulsets', updating)

    await makeReachable(Number(new URL(server.url).port), [...lan.nodes, lan.client], join(server.folder, 'reach'), lifetime)
    const args = [
      '--kubeconfig',
      server.kubeconfig('controller'),
      '--namespace',
      NAMESPACE,
      '--webhook-mode=disabled',
      '--mark-pods-of-lost-nodes',
      '--mark-cluster-ip-pods-in=shop',
    ]
    controller = start(
      { name: 'controller', host: lan.client, ...nodeProgram(CONTROLLER, [...args, '--ml-secret-name=memberlist']) },
      lifetime,
    )
    await controller.log.message('leading', { within: READY_MS })
    for (const node of lan.nodes)
      speakers.set(node.name, programs.speaker(node, server.kubeconfig('speaker'), ['--report-lost-nodes']))
    for (const speaker of speakers.values()) await speaker.log.message('joined', { within: READY_MS })
    await awaitCalm()
  })
  after(() => stage?.end())

  test('marks the pod of a dead node, but neither the last endpoint of a headless Service nor a successor of the same name', async (t) => {
    const [marked, diedAt] = [awaitMark(), epoch()]
    faults.pullCable(n3)
    const tookMs = (await marked).at - diedAt
    t.diagnostic(`marked after ${Math.round(tookMs)} ms`)
    assert.ok(tookMs < MARKED_WITHIN_MS)
    await awaitLog({ pod: 'default/primary', reason: 'LastEndpoint' }, 0)
    await awaitLog({ pod: 'default/replaced', reason: 'WriteFailed' }, 0)
    await stage.told('web-n3', 'ClarionNodeLost', 'The speakers of n1, n2 do not hear node n3')
    await stage.stateSays('speaker-n1', 'Valid', /^$/)
    assert.deepEqual(await listMarked(stage.lane), ['web-n3'])
  })

  test('marks the pod of a plain ClusterIP Service too, but only in the listed namespace, and not during an update', async () => {
    await awaitLog({ msg: 'pod marked as not ready', pod: 'shop/plain-3' }, 0)
    for (const name of ['headless', 'published', 'node-local'])
      await awaitLog({ pod: `shop/${name}-3`, reason: 'UnsuitableService' }, 0)
    await awaitLog({ pod: 'shop/updating-3', reason: 'WorkloadUpdating' }, 0)
    assert.deepEqual(await listMarked(stage.lane, 'shop'), ['plain-3'])
    assert.ok(!controller.log.lines.some(({ text }) => text.includes('blog')))
  })

  test('marks again at the second death, although the ConfigurationStates of the reporters are missing', async () => {
    await sleep(DEAD_FOR_MS)
    await reviveNode()
    await stage.lane.admin('DELETE', STATES_AT)
    const marked = awaitMark()
    faults.pullCable(n3)
    await marked
    assert.deepEqual(await listMarked(stage.lane), ['web-n3'])
    await reviveNode()
  })

  test('spares the node of a killed speaker', async () => {
    await stage.witness.until('the ConfigurationState of n3 to be restored', () => readState('n3'))
    const spared = awaitLog({ node: 'n3', reason: 'NodeAnswers' })
    await speakers.get('n3')?.kill()
    await spared
    assert.deepEqual(await listMarked(stage.lane), [])
  })

  test('spares it also while the controller reaches only one reporter', async () => {
    const spared = awaitLog({ node: 'n3', reason: 'ReportersUnreachable' })
    faults.partition([lan.client], [lan.node('n2'), n3])
    await spared
    assert.deepEqual(await listMarked(stage.lane), [])
  })

  test('marks nothing while more than a third of the nodes are reported', async () => {
    const spared = awaitLog({ node: 'n3', reason: 'TooManyLost' })
    await forgeReport('n1', 'n2, n3')
    await spared
    faults.pullCable(n3)
    faults.mendAll()
    assert.deepEqual(await listMarked(stage.lane), [])
  })

  test('does not count the report that a dead node has left behind', async () => {
    await forgeReport('n3', 'n2')
    const marked = awaitMark()
    await forgeReport('n1', 'n3')
    await marked
    assert.deepEqual(await listMarked(stage.lane), ['web-n3'])
  })

  test('needs no right beyond those of the chart', () => assert.deepEqual(refusedRequests(stage.lane.server), []))
})
