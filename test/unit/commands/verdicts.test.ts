/** The commands believe what the cluster reports, take nothing unread for an excuse, and give no advice that harms. */
import { readFileSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { gunzipSync } from 'node:zlib'
import { overwrittenMessage } from '@clarion/core'
import { parseCidr } from '@clarion/inet'
import { mergePatch, type PlainObject } from '@clarion/kinds'
import { FixtureApi } from '@clarion/lab/sim/api/fixture-api'
import { afterAll, beforeAll, describe, expect, jest, test } from '@jest/globals'
import { announced, claim, endpoints, KUBERNETES, LAN, object, PROGRAMS, program, readiness, service } from './objects.ts'

// The user's machine is imitated, so no packet leaves it. Connections to Services time out.
const DIAGNOSIS = '../../../packages/diagnosis/src'
jest.unstable_mockModule(`${DIAGNOSIS}/cluster/dial.ts`, () => ({
  DIAL_WITHIN_MS: 0,
  listOwnAddresses: () => [{ ip: '192.0.2.9', subnet: parseCidr('192.0.2.9/24') }],
  dial: async () => 'timed out',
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

function install(objects: readonly (PlainObject | readonly PlainObject[])[], forbidden = /^$/): void {
  terminal.api = new FixtureApi([...KUBERNETES, ...PROGRAMS, ...objects.flat()], (path) => forbidden.test(path))
}

const served = (name: string, ip: string) => [service(name, [ip]), claim(ip, name), ...announced(name)]
const unreadyNode = (name: string) => object('Node', name, { spec: {}, status: readiness('Unknown') })

describe('during a release hold', () => {
  const HELD = [1, 2, 3, 4, 5].flatMap((n) => served(`web${n}`, `203.0.113.${n}`))

  test('a Service that a status reports is not called down', async () => {
    install([LAN, HELD])
    expect(await terminal.run('explain shop/web1')).toMatch(/^shop\/web1 is announced at 203\.0\.113\.1 by n1/m)
    const plan = await terminal.run('plan --node-failure --strict')
    expect(plan).toMatch(/shop\/web1 .*reported as announced.*\[exit 1\]/s)
    expect(plan).not.toContain('down already')
  })

  test('the status of a node that is not ready proves nothing', async () => {
    install([
      LAN,
      HELD.map((one) => (one.kind === 'ServiceL2Status' ? mergePatch(one, { status: { node: 'n3' } }) : one)),
      unreadyNode('n3'),
    ])
    expect(await terminal.run('explain shop/web1')).toContain('but is not announced')
  })

  test('addresses names the cluster in the command that confirms', async () => {
    install([LAN, HELD])
    expect(await terminal.run('addresses')).toMatch(/kubectl \S+ --context=prod annotate namespace edge/)
  })
})

test('explain believes a status although the advertisements are deleted, because speakers keep the last ones', async () => {
  install([LAN.filter(({ kind }) => kind !== 'L2Advertisement'), served('web', '192.0.2.128')])
  expect(await terminal.run('explain shop/web')).toMatch(/^shop\/web is announced at 192\.0\.2\.128 by n1/m)
})

describe('crashing pods are a problem', () => {
  const stopped = (app: string) =>
    object('Deployment', `shop/${app}`, {
      apiVersion: 'apps/v1',
      spec: { replicas: 0, template: { metadata: { labels: { app } } } },
    })
  const crashing = [
    service('web', ['192.0.2.128']),
    mergePatch(endpoints('web'), { endpoints: [{ addresses: ['10.1.0.2'], conditions: { ready: false, serving: false } }] }),
  ]
  const IS_DOWN = /PROBLEM .*shop\/web: no ready pod.*app=web is ready.*\[exit 1\]/s

  test('beside a Deployment that is scaled to zero', async () => {
    install([LAN, crashing, stopped('web')])
    expect(await terminal.run('doctor --no-connect')).toMatch(IS_DOWN)
  })

  test('behind 200 stopped Services, which cost no request each', async () => {
    const pool = object('IPAddressPool', 'edge/dev', { spec: { addresses: ['198.51.100.0/24'] } })
    const spec = { selector: { app: 'dev' } }
    const many = Array.from({ length: 200 }, (_, i) => service(`dev${i}`, [`198.51.100.${i + 1}`], { spec }))
    install([LAN, pool, many, stopped('dev'), crashing])
    const answer = jest.spyOn(terminal.api, 'answer')
    expect(await terminal.run('doctor --no-connect')).toMatch(IS_DOWN)
    expect(answer.mock.calls.filter(([{ path }]) => !path.includes('continue=')).length).toBeLessThan(60)
  })
})

test('a dead node without a speaker’s pod is lost, and its taints are not to be tolerated', async () => {
  const labels = { app: 'lb', component: 'speaker' }
  const template = { metadata: { labels }, spec: { containers: [{ image: 'clarion' }] } }
  const daemonSet = object('DaemonSet', 'edge/speaker', { apiVersion: 'apps/v1', metadata: { labels }, spec: { template } })
  install([LAN, served('web', '192.0.2.128'), daemonSet, unreadyNode('n3')])
  const said = await terminal.run('doctor --no-connect -o wide')
  expect(said).toMatch(/PROBLEM +speakers +n3: lost: .*\n +Fix: check the node/)
  expect(said).not.toContain('tolerations')
})

describe('connections time out, and', () => {
  const OFFICE = [{ from: [{ ipBlock: { cidr: '192.0.2.0/30' } }] }]
  const policy = (podSelector: PlainObject) =>
    object('NetworkPolicy', 'shop/office', {
      apiVersion: 'networking.k8s.io/v1',
      spec: { podSelector, policyTypes: ['Ingress'], ingress: OFFICE },
    })
  const cilium = (spec: PlainObject) => object('CiliumClusterwideNetworkPolicy', 'all', { apiVersion: 'cilium.io/v2', spec })

  test.each<[string, PlainObject, RegExp | undefined, RegExp]>([
    ['a policy was read', policy({}), /shop\/pods/, /NetworkPolicy office may block this machine.*\[exit 0\]/s],
    ['policies cannot be listed', policy({}), /networkpolicies/, /NetworkPolicies could not be listed.*\[exit 1\]/s],
    [
      'only the unread pods could show that a policy is for them',
      policy({ matchLabels: { name: 'redis' } }),
      /shop\/pods/,
      /whether NetworkPolicy office selects them.*\[exit 1\]/s,
    ],
    ['Cilium restricts ingress', cilium({ ingress: [{}] }), undefined, /Cilium or Calico may block.*\[exit 0\]/s],
    ['Cilium’s policies cannot be listed', cilium({}), /cilium/, /the policies of Cilium could not be listed.*\[exit 1\]/s],
    ['Cilium restricts only egress', cilium({ egress: [{}] }), undefined, /^(?!.*may block).*\[exit 1\]/s],
  ])('%s', async (_, object, forbidden, expected) => {
    install([LAN, served('web', '192.0.2.128'), object], forbidden)
    expect(await terminal.run('doctor')).toMatch(expected)
  })

  test('a policy that selects only the finished pod of a Job excuses nothing', async () => {
    const pod = (name: string, phase: string) =>
      object('Pod', `shop/${name}`, { metadata: { labels: { app: 'web', role: name } }, spec: {}, status: { phase } })
    const pods = [pod('server', 'Running'), pod('job', 'Succeeded')]
    install([LAN, served('web', '192.0.2.128'), pods, policy({ matchLabels: { role: 'job' } })])
    expect(await terminal.run('doctor')).toMatch(/^(?!.*NetworkPolicy).*\[exit 1\]/s)
  })
})

describe('kube-vip serves an IP outside the pools', () => {
  const IP = '192.0.2.100'
  const spec = { loadBalancerIP: IP }
  const managedFields = [{ manager: 'kube-vip', subresource: 'status', time: '2026-01-01T00:00:00Z' }]
  // The Service is new, because the controller would hold the IP of an established one.
  const written = service('console', [IP], { spec, metadata: { managedFields, creationTimestamp: new Date().toISOString() } })
  const event = (uid: string) =>
    object('Event', 'shop/fight', {
      reason: 'StatusOverwritten',
      involvedObject: { kind: 'Service', name: 'console', uid },
      message: overwrittenMessage('kube-vip', 'the addresses'),
    })

  test.each([
    ['the controller has just cleared the status', service('console', [], { spec })],
    ['has just written it again', written],
  ])('and %s', async (_, console) => {
    install([LAN, console, event('uid-console'), endpoints('console')])
    for (const line of ['doctor --no-connect', 'explain shop/console']) {
      const said = await terminal.run(line)
      expect(said).toMatch(/if kube-vip should serve the Service, recreate/)
      expect(said).not.toMatch(/OutsideEveryPool: .*OutsideEveryPool: /s)
      expect(said).not.toMatch(/add 192\.0\.2\.100\/32|put its addresses into/)
    }
  })

  test('without an event, the last writers of its fields are not blamed', async () => {
    const byHelm = { manager: 'helm', operation: 'Update', time: '2026-01-02T00:00:00Z' }
    install([LAN, mergePatch(written, { metadata: { managedFields: [...managedFields, byHelm] } }), endpoints('console')])
    for (const line of ['doctor --no-connect', 'explain shop/console'])
      expect(await terminal.run(line)).not.toMatch(/helm|kube-vip|recreate/)
  })

  test('the event of a former Service of that name does not count', async () => {
    install([LAN, service('console', [], { spec }), event('former'), endpoints('console')])
    expect(await terminal.run('doctor --no-connect')).toContain('add 192.0.2.100/32 to an IPAddressPool if nothing else uses it')
  })
})

test('a Service without a selector is not told to check its selector', async () => {
  install([LAN, service('vm', ['192.0.2.128'], { spec: { selector: null } }), claim('192.0.2.128', 'vm')])
  for (const line of ['doctor --no-connect', 'explain shop/vm']) {
    const said = await terminal.run(line)
    expect(said).toMatch(/it has no selector.*get endpointslices -l kubernetes.io\/service-name=vm/s)
    expect(said).not.toContain('check the selector')
  }
})

test('the check after an upgrade passes although a tenant has mistyped a pool, and fails if a node is lost', async () => {
  const [, check = ''] = /clarion (doctor .*--wait) /.exec(readFileSync('docs/upgrade.md', 'utf8')) ?? []
  const line = `${check.replace('ingress-nginx', 'shop')} 0s --no-connect`
  const typo = service('blog', [], { metadata: { namespace: 'tenant', annotations: { 'metallb.io/address-pool': 'lna' } } })
  const cluster = [LAN, served('web', '192.0.2.128'), object('Namespace', 'tenant', {}), typo]
  install(cluster)
  expect(await terminal.run('doctor --no-connect')).toMatch(/tenant\/blog.*\[exit 1\]/s)
  expect(await terminal.run(line)).toContain('[exit 0]')
  install([...cluster, program('edge/speaker-n3', 3), unreadyNode('n3')])
  expect(await terminal.run(line)).toMatch(/n3: lost.*\[exit 1\]/s)
})

test('diagnose keeps Clarion’s own reports, and closes an existing archive to others', async () => {
  const annotations = { 'clarion.dev/unanswered': 'NoLinks: none may announce', 'example.com/copy': 'of a stranger' }
  install([LAN, service('web', ['192.0.2.128']), announced('web').map((one) => mergePatch(one, { metadata: { annotations } }))])
  const archive = join(terminal.folder, 'help.tgz')
  writeFileSync(archive, '', { mode: 0o644 })
  await terminal.run('diagnose --archive ~/help.tgz')
  const all = gunzipSync(terminal.read('help.tgz')).toString()
  expect([all.includes('NoLinks: none may announce'), all.includes('of a stranger')]).toEqual([true, false])
  expect(statSync(archive).mode & 0o777).toBe(0o600)
})
