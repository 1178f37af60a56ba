/** A real Prometheus scrapes both programs as in docs/reference/prometheus.md, and every query of dashboard and alerts has a result. */
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { isDeepStrictEqual } from 'node:util'
import { whyNoRouter } from '@clarion/lab/bgp/routers'
import { epoch } from '@clarion/lab/instruments/epoch'
import { getHttp, watchArp } from '@clarion/lab/instruments/instruments'
import { HUNG_AFTER_MS } from '@clarion/lab/machine/hung'
import { nodeProgram, type Program, start } from '@clarion/lab/machine/processes'
import { whyNoLan } from '@clarion/lab/network/lane'
import { buildLan, type Host, type Lan } from '@clarion/lab/network/topology'
import { textAt } from '../../../packages/kinds/src/plain.ts'
import { alertRules } from '../../../scripts/generate/chart/alerts.ts'
import { dashboardPanels } from '../../../scripts/generate/dashboard/panels.ts'
import { CASES, fillIn } from '../../unit/alert-cases.ts'
import { toolPath } from '../kubernetes/kubectl.ts'
import { findInPrometheus, NO_PROMETHEUS } from '../kubernetes/prometheus.ts'
import { CLARION } from '../support/clarion.ts'
import { eventually, METALLB_AT } from '../support/lane.ts'
import { collectionAt } from '../support/manifest.ts'
import { CONTROLLER, makePod, runPod, runSpeakerPod, SPEAKER } from '../support/manifest-pods.ts'
import { makeServed } from '../support/nodes.ts'
import { makeReachable } from '../support/reach.ts'
import { addRouter } from '../support/router.ts'
import { openStage, type Stage } from '../support/stage.ts'
import { type Prometheus, startPrometheus } from './monitoring-prometheus.ts'
import { playStory, RECORDS, writeRecording } from './record-dashboard.ts'

const program = findInPrometheus('prometheus')
const MANUAL = join(import.meta.dirname, '..', '..', '..', 'docs', 'reference', 'troubleshooting.md')
const READY_MS = 30_000
/** Seconds between two scrapes: rates need several. */
const EVERY = 1
const PANELS = dashboardPanels({ namespace: 'metallb-system', job: 'clarion', __rate_interval: `${8 * EVERY}s` })
const QUERIES = PANELS.flatMap(({ queries }) => queries)
/** Only a fault makes these series appear. */
const OF_TROUBLE = ['clarion_config_kept', 'clarion_kube_stale', 'clarion_bgp_session_down']
const ofTrouble = QUERIES.filter(({ expr }) => OF_TROUBLE.some((metric) => expr.includes(metric))).map(({ name }) => name)
const ADVERTISEMENTS_AT = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions/l2advertisements.metallb.io'

describe('a real Prometheus', {
  skip: program === undefined ? NO_PROMETHEUS : (whyNoLan() ?? whyNoRouter('bird') ?? false),
  timeout: HUNG_AFTER_MS,
}, () => {
  let stage: Stage
  let lan: Lan
  let prometheus: Prometheus
  let controller: Program
  const speakers: Program[] = []
  let router: Program
  let begun: number

  /** Queries of the dashboard without a result. */
  const unanswered = async () => {
    const shown = new Set((await prometheus.query('{__name__=~"panel:.+"}')).map(({ metric }) => metric.__name__))
    return QUERIES.map(({ name }) => name).filter((name) => !shown.has(name))
  }
  /** Without the one that a busy machine may cause. */
  const alerts = async () =>
    (await prometheus.rules()).flatMap(({ name, state = '' }) =>
      ['pending', 'firing'].includes(state) && name !== 'ClarionHeartbeatsLate' ? `${name} ${state}` : [],
    )
  const soon = async <T>(what: string, look: () => Promise<T>, wanted: T) => {
    let last: T | undefined
    await eventually(what, async () => {
      last = await look()
      return isDeepStrictEqual(last, wanted)
    }).catch(() => assert.deepEqual(last, wanted, what))
  }

  before(async () => {
    assert.ok(program !== undefined)
    stage = await openStage(['192.0.2.128/25'])
    const { lane, lifetime } = stage
    for (const workload of [SPEAKER, CONTROLLER]) await lane.admin('POST', collectionAt(workload), workload)
    await lane.admin('POST', `${METALLB_AT}/l2advertisements`, {
      apiVersion: 'metallb.io/v1beta1',
      kind: 'L2Advertisement',
      metadata: { name: 'web' },
      spec: { ipAddressPools: ['web'] },
    })
    await stage.makePool('unseen', ['198.51.100.0/24'], { autoAssign: false })
    lan = buildLan({ prefix: 'clarion-prm', nodes: 2, others: ['ctl', 'prm'], lifetime })
    const [home, monitor] = lan.others
    assert.ok(home !== undefined && monitor !== undefined)
    for (const { name, ip } of lan.nodes) {
      await lane.admin('POST', '/api/v1/nodes', { metadata: { name } })
      await makePod(lane, SPEAKER, `speaker-${name}`, name, ip)
    }
    await makePod(lane, CONTROLLER, 'controller-0', 'n1', home.ip)
    const everybody = [...lan.nodes, home, monitor]
    await makeReachable(lane.server.port, everybody, join(lane.server.folder, 'reach'), lifetime)
    router = await addRouter(stage, monitor, lan.nodes, 'web')

    const args = ['--kubeconfig', lane.server.kubeconfig('controller'), '--webhook-mode', 'disabled']
    controller = runPod(CONTROLLER, { fields: { 'metadata.name': 'controller-0' }, args, host: home }, lifetime)
    for (const node of lan.nodes) speakers.push(runSpeakerPod(node, lane.server.kubeconfig('speaker'), lifetime))
    const records = QUERIES.map(({ name, expr }) => ({ record: name, expr }))
    const rules = [...alertRules(), ...records]
    prometheus = await startPrometheus(lane, { program, host: monitor, rules, every: EVERY }, lifetime)
    await Promise.all(speakers.map(({ log }) => log.message('joined', { within: READY_MS })))

    begun = epoch()
    await makeServed(stage, 'web', lan.nodes)
    const address = await stage.assigned('web')
    await stage.makeService('out-of-reach', { loadBalancerIP: '10.9.9.9' })
    await stage.makeService('unseen', {}, { 'metallb.io/address-pool': 'unseen' })
    await watchArp(lan.watcher, [address, '192.0.2.250'], 20, lifetime) // the second has no owner
    await Promise.all([home, lan.node('n1')].map((host: Host) => getHttp(host, 'https://127.0.0.1:9120/metrics', lifetime)))
  })
  after(() => stage?.end())

  test('scrapes both programs over HTTPS, with the token of its ServiceAccount', () =>
    soon(
      'three targets up',
      async () => (await prometheus.query('up')).map(({ metric, value }) => `${metric.pod} ${value?.[1]}`).sort(),
      ['controller-0 1', 'speaker-n1 1', 'speaker-n2 1'],
    ))

  test('evaluates every alert and every query of the dashboard', async () => {
    assert.ok(QUERIES.length > 20 && ofTrouble.length > 0)
    const evaluated = async () =>
      (await prometheus.rules()).map(({ name, health, lastError = '' }) => `${name} ${health} ${lastError}`.trim())
    const all = [...alertRules().map(({ alert }) => String(alert)), ...QUERIES.map(({ name }) => name)]
    await soon(
      'all to be evaluated',
      evaluated,
      all.map((name) => `${name} ok`),
    )
  })

  test('has data in every panel, except for faults that did not happen', () =>
    soon('series of every query', unanswered, ofTrouble))

  test('has correct values', async () => {
    const read = async () => {
      const [inUse] = await prometheus.query('metallb_allocator_addresses_in_use_total{pool="web"}')
      const announced = await prometheus.query('metallb_speaker_announced{protocol="layer2"}')
      return [inUse?.value?.[1], announced.map(({ metric, value }) => [metric.service, value?.[1]])]
    }
    await soon('the values', read, ['1', [['default/web', '1']]])
  })

  test('alerts about the two Services without an announcement, and about nothing else', () =>
    soon('alerts', alerts, ['ClarionServicePending pending', 'ClarionServiceNotAdvertised pending']))

  test('the alerts name the namespace and the node', async () => {
    const read = async (expr: string, label: string) => (await prometheus.query(expr)).map(({ metric }) => metric[label]).sort()
    await soon('namespaces', () => read('ALERTS{alertname=~"ClarionService.*"}', 'service_namespace'), ['default', 'default'])
    await soon('nodes', () => read('clarion_build_info', 'node'), ['n1', 'n2', undefined])
  })

  test('each command in the text of an alert runs as printed', async () => {
    const here = { service_namespace: 'default', pool: 'web', name: 'tor', node: 'n1' }
    const commands = alertRules().flatMap((rule) => {
      const labels = Object.keys(CASES.find(({ alert }) => alert === rule.alert)?.labels ?? {})
      const own = Object.fromEntries(Object.entries(here).filter(([label]) => labels.includes(label)))
      const text = `${textAt(rule, 'annotations', 'description')}`
      const texts = [fillIn(text, own), ...(text.includes('{{ with') ? [fillIn(text, {})] : [])]
      return texts.flatMap((one) => Array.from(one.matchAll(/`(.+?)`/g), ([, command = '']) => command))
    })
    const [home] = lan.others
    assert.ok(home !== undefined && commands.length > 12)
    const env = { KUBECONFIG: stage.lane.server.kubeconfig('admin'), KUBECACHEDIR: stage.lane.server.folder }
    for (const command of new Set(commands)) {
      const [name, ...words] = command.split(' ')
      const run = name === 'clarion' ? nodeProgram(CLARION, words) : { command: toolPath('kubectl'), args: words }
      const { ended, log, complaints } = start({ name: command, host: home, env, ...run }, stage.lifetime)
      const how = await ended
      const output = [...log.lines, ...complaints.lines].map(({ text }) => text).join('\n')
      // doctor exits with 1, because two Services here have a problem.
      assert.equal(how, `ended with code ${words[0] === 'doctor' ? 1 : 0}`, `${command}: ${output}`)
      if (words[0] === 'doctor') assert.match(output, /out-of-reach[\s\S]*unseen|unseen[\s\S]*out-of-reach/)
    }
  })

  if (RECORDS)
    test('events for the picture', async () => {
      const [, second] = speakers
      const node = lan.node('n2')
      assert.ok(second !== undefined)
      speakers[1] = await playStory(stage, lan.nodes, second, () =>
        runSpeakerPod(node, stage.lane.server.kubeconfig('speaker'), stage.lifetime),
      )
    })

  test('shows the sessions of both speakers, and alerts when the router is gone', async () => {
    const sessions = async () => (await prometheus.query('{__name__=~"metallb_(bgp|bfd)_session_up"} == 1')).length
    await soon('BGP and BFD to be up', sessions, 4)
    await router.kill()
    const named = async () =>
      (await prometheus.query('ALERTS{alertname="MetalLBBGPSessionDown"}'))
        .map(({ metric }) => `${metric.node} ${metric.name}`)
        .sort()
    await soon('the alerts', named, ['n1 tor', 'n2 tor'])
  })

  test('when advertisements are gone with their CRD, panels and alerts show it', async () => {
    await stage.lane.admin('DELETE', ADVERTISEMENTS_AT)
    await soon('series of every query', unanswered, [])
    await eventually('the alert', async () => (await alerts()).includes('ClarionClusterNotRead pending'))
  })

  if (RECORDS) test('recorded for the picture', () => writeRecording(prometheus, begun))

  test('the manual’s query for auditors names both nodes that have had an IP', async () => {
    const query = /```promql\n(.*max_over_time\(metallb_speaker_announced.*)\n/.exec(readFileSync(MANUAL, 'utf8'))?.[1]
    assert.ok(query !== undefined)
    const [announced] = await prometheus.query('metallb_speaker_announced{protocol="layer2", service="default/web"}')
    const { ip = '', node } = announced?.metric ?? {}
    await speakers[lan.nodes.findIndex(({ name }) => name === node)]?.stop()
    const read = async (expr: string) =>
      (await prometheus.query(expr)).map(({ metric }) => `${metric.service} ${metric.node}`).sort()
    const heir = node === 'n1' ? 'n2' : 'n1'
    await soon('the IP to move', () => read(`metallb_speaker_announced{protocol="layer2", ip="${ip}"}`), [`default/web ${heir}`])
    assert.deepEqual(await read(query.replace('192.0.2.129', ip)), ['default/web n1', 'default/web n2'])
  })

  test('they end well', async () => {
    for (const one of [controller, ...speakers]) assert.equal(await one.stop(), 'ended with code 0', one.name)
  })
})
