/**
 * Runs a command again and again, each time with another of its requests refused. Its result must be the same as before, or say what could
 * not be read or written. It must never be cleaner. `npm test` runs the first cases, and the lane `unit` all.
 */
import { parseCidr } from '@clarion/inet'
import { mergePatch, type PlainObject } from '@clarion/kinds'
import { FixtureApi } from '@clarion/lab/sim/api/fixture-api'
import { afterAll, beforeAll, expect, jest, test } from '@jest/globals'
import { CONFIGURATION, CRDS, formerWorkload } from '../../apiserver/migration/former-objects.ts'
import { announced, BGP, CLASS, claim, endpoints, KUBERNETES, LAN, lease, object, PROGRAMS, program, service } from './objects.ts'

// The user's machine is imitated, so no packet leaves it. Connections to one IP time out.
const DIAGNOSIS = '../../../packages/diagnosis/src'
jest.unstable_mockModule(`${DIAGNOSIS}/cluster/dial.ts`, () => ({
  DIAL_WITHIN_MS: 0,
  listOwnAddresses: () => [{ ip: '192.0.2.9', subnet: parseCidr('192.0.2.9/24') }],
  dial: async (ip: string) => (ip === '192.0.2.129' ? 'timed out' : 'accepted'),
  dialNode: async () => 'accepted',
  sendDatagram: async () => 'timed out',
}))
const machine = await import(`${DIAGNOSIS}/evidence/machine.ts`)
jest.unstable_mockModule(`${DIAGNOSIS}/evidence/machine.ts`, () => ({
  ...machine,
  askLocalSpeaker: async () => ({ states: [], silent: [] }),
  probeMachine: async () => ({ failure: 'this machine is imitated' }),
}))
const { Terminal } = await import('./terminal.ts')

const terminal = new Terminal()
beforeAll(() => terminal.open())
afterAll(() => terminal.close())

const REFUSAL = 'the test refuses this'
const ADMISSION = new RegExp(`${REFUSAL}|^Not checked: |(may not|could not|cannot) (be read|be listed|list)|not (read|checked)`)
const FINDING = /^(PROBLEM|WARNING|skipped| {2}hence) +(\S+)/

const daemonSet = (key: string, labels: PlainObject, image = ''): PlainObject =>
  object('DaemonSet', key, {
    apiVersion: 'apps/v1',
    metadata: { labels },
    spec: { template: { metadata: { labels }, spec: { containers: [{ image }] } } },
  })

const WEB = [service('web', ['192.0.2.128']), claim('192.0.2.128', 'web'), ...announced('web')]
const HEALTHY = [...PROGRAMS, ...LAN, ...WEB]
const STOPPED = {
  selector: { matchLabels: { app: 'stopped' } },
  replicas: 0,
  template: { metadata: { labels: { app: 'stopped' } } },
}
/** One Service is unreachable, one has no pods, one is scaled to zero, one is not advertised, and one waits. */
const TROUBLED = [
  ...[HEALTHY, BGP, announced('mail'), endpoints('unlabelled')].flat(),
  service('mail', ['192.0.2.129']),
  service('podless', ['2001:db8::100'], { spec: { clusterIP: 'fd00::9', clusterIPs: ['fd00::9'], ipFamilies: ['IPv6'] } }),
  service('stopped', ['2001:db8::101'], { spec: { clusterIP: 'fd00::9', clusterIPs: ['fd00::9'], ipFamilies: ['IPv6'] } }),
  object('Deployment', 'shop/stopped', { apiVersion: 'apps/v1', spec: STOPPED }),
  service('unlabelled', ['198.51.100.1']),
  service('waiting', []),
]
/** Cilium assigns IPs too, Calico and kube-router name our router, a node lacks its speaker, and the role for marking is left over. */
const CROWDED = [
  ...[program('edge/controller-a', 1, {}, ''), program('edge/speaker-n1', 1, {}, ''), program('edge/speaker-n2', 2, {}, '')],
  ...[lease('edge', '', true), ...LAN, ...BGP],
  object('Node', 'n3', { metadata: { annotations: { 'kube-router.io/peer.ips': '192.0.2.1' } }, spec: {} }),
  daemonSet('edge/speaker', { app: 'lb', component: 'speaker' }),
  daemonSet('kube-system/cilium', { 'k8s-app': 'cilium' }),
  daemonSet('kube-system/kube-router', {}, 'kube-router:v2.5.0'),
  object('ConfigMap', 'kube-system/cilium-config', { data: { 'enable-l2-announcements': 'true' } }),
  object('CiliumLoadBalancerIPPool', 'team', { apiVersion: 'cilium.io/v2' }),
  object('BGPPeer', 'rack', { apiVersion: 'crd.projectcalico.org/v1', spec: { peerIP: '192.0.2.1' } }),
  object('ClusterRole', 'clarion-mark-pods', { apiVersion: 'rbac.authorization.k8s.io/v1' }),
]
const WORKLOADS = [formerWorkload('controller', 'chart'), formerWorkload('speaker', 'chart')]
const METALLB = [
  ...[CRDS, CONFIGURATION, WORKLOADS].flat(),
  ...WORKLOADS.map((one, i) => object('Pod', `edge/pod-${i}`, (one.spec as PlainObject).template as PlainObject)),
  object('NetworkPolicy', 'edge/deny', { spec: { podSelector: {}, policyTypes: ['Ingress'] } }),
]
const LEFT = [...LAN, ...WEB, object('ConfigMap', 'edge/clarion-kept-configuration')]
const RELEASED = mergePatch(lease('edge', CLASS, false), { spec: { holderIdentity: '' } })
const LEAVE = `leave -n edge --lb-class ${CLASS} --yes`

const CASES: readonly (readonly [line: string, cluster: string, objects: readonly PlainObject[]])[] = [
  [LEAVE, 'a controller elsewhere', [...LEFT, program('main/controller-b')]],
  ['backup - --secrets', 'BGP', [...HEALTHY, ...BGP.filter(({ kind }) => kind !== 'Secret'), object('Secret', 'edge/tor')]],
  ['doctor -o wide --no-connect', 'other programs', CROWDED],
  ['doctor -o wide', 'troubles', TROUBLED],
  ['explain shop/mail --connect', 'troubles', TROUBLED],
  ['explain shop/podless', 'troubles', TROUBLED],
  ['explain shop/unlabelled', 'troubles', TROUBLED],
  ['plan -f ~/pool.yaml --strict', 'troubles', TROUBLED],
  ['plan --node-failure --strict', 'troubles', TROUBLED],
  ['plan', 'MetalLB', METALLB],
  [LEAVE, 'a stopped controller', [...LEFT, RELEASED]],
  [LEAVE, 'a running controller', [...LEFT, ...PROGRAMS]],
]

/** Requests run side by side, so each is known by its method, its path, and the number of equal ones before it. */
async function run(line: string, objects: readonly PlainObject[], refused = '', code = 0) {
  const api = new FixtureApi([...KUBERNETES, ...objects])
  const answer = api.answer.bind(api)
  const requests: string[] = []
  api.answer = (request) => {
    if (request.path.includes('/cilium.io/v2alpha1/')) return [404, {}] // The fake ignores versions, so a second try would succeed.
    const name = `${request.method} ${decodeURIComponent(request.path).replace(/[?&]timeout=\w+/g, '')}`
    requests.push(`${name} #${requests.filter((one) => one.startsWith(`${name} #`)).length + 1}`)
    const reason = code === 403 ? 'Forbidden' : 'InternalError'
    return requests.at(-1) === refused ? [code, { kind: 'Status', code, reason, message: REFUSAL }] : answer(request)
  }
  terminal.api = api
  return { lines: (await terminal.run(line)).split('\n'), requests }
}

/** Returns why the result is wrong. */
function judge(before: readonly string[], now: readonly string[]): string | undefined {
  const [added, gone] = [now.filter((line) => !before.includes(line)), before.filter((line) => !now.includes(line))]
  const difference = [...gone.map((line) => `- ${line}`), ...added.map((line) => `+ ${line}`)].join('\n')
  if (difference === '') return undefined
  if (!added.some((line) => ADMISSION.test(line))) return `it does not say what it could not read:\n${difference}`
  return isCleaner(added, gone) ? `it is cleaner:\n${difference}` : undefined
}

/** `doctor` passes if it may not read something. But a check that loses a fault must say so, unless the whole cluster is in doubt. */
function isCleaner(added: readonly string[], gone: readonly string[]): boolean {
  if (added.some((line) => /No problem was found|^\[(DELETE|PATCH|POST) /.test(line))) return true
  const listChecks = (lines: readonly string[]) => lines.flatMap((line) => FINDING.exec(line)?.[2] ?? [])
  const [told, lost] = [listChecks(added), listChecks(gone.filter((line) => /^(PROBLEM|WARNING)/.test(line)))]
  if (lost.length === 0) return added.includes('[exit 0]')
  return !added.includes('[exit 2]') && !told.includes('cluster') && lost.some((check) => !told.includes(check))
}

test.each(CASES.slice(0, process.env.CLARION_QUICK ? 2 : undefined))('%s, with %s', async (line, _, objects) => {
  terminal.write('pool.yaml', object('IPAddressPool', 'edge/lan', { spec: { addresses: ['192.0.2.128/32'] } }))
  const { lines, requests } = await run(line, objects)
  const faults: string[] = []
  for (const request of requests)
    for (const code of [403, 500]) {
      const fault = judge(lines, (await run(line, objects, request, code)).lines)
      if (fault !== undefined) faults.push(`${code} for ${request}: ${fault}`)
    }
  expect(requests.length).toBeGreaterThan(3)
  expect(faults).toEqual([])
})
