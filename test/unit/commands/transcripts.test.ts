/** Every command, from its arguments to its output, its exit code and its writes. test/README.md says how to update the transcripts. */
import { statSync, utimesSync } from 'node:fs'
import { join } from 'node:path'
import { gunzipSync } from 'node:zlib'
import { parseCidr } from '@clarion/inet'
import { at, mergePatch, type PlainObject } from '@clarion/kinds'
import { FixtureApi } from '@clarion/lab/sim/api/fixture-api'
import { afterAll, beforeAll, beforeEach, describe, expect, jest, test } from '@jest/globals'
import { CONFIGURATION, CRDS, formerWorkload } from '../../apiserver/migration/former-objects.ts'
import { FakeNetBox, TOKEN } from '../../netbox/fake.ts'
import { listenerOf, serveHttps } from '../../netbox/serve.ts'
import {
  announced,
  BGP,
  CLASS,
  claim,
  endpoints,
  KUBERNETES,
  LAN,
  LONG_AGO,
  lease,
  object,
  PROGRAMS,
  program,
  readiness,
  service,
} from './objects.ts'

/** The user's machine is imitated too, so no packet leaves it. It has these addresses, and connections to `dead` IPs end so. */
let laptop: { own: readonly string[]; dead: Readonly<Record<string, string>> }
const DIAGNOSIS = '../../../packages/diagnosis/src'
jest.unstable_mockModule(`${DIAGNOSIS}/cluster/dial.ts`, () => ({
  DIAL_WITHIN_MS: 0,
  listOwnAddresses: () => laptop.own.map((cidr) => ({ ip: cidr.split('/')[0], subnet: parseCidr(cidr) })),
  dial: async (ip: string) => laptop.dead[ip] ?? 'accepted',
  dialNode: async () => 'accepted',
  sendDatagram: async () => 'timed out',
}))
const machine = await import(`${DIAGNOSIS}/evidence/machine.ts`)
jest.unstable_mockModule(`${DIAGNOSIS}/evidence/machine.ts`, () => ({
  ...machine,
  askLocalSpeaker: async () => ({ states: [], silent: [] }),
  probeMachine: async () => ({ failure: 'this machine is imitated' }),
}))
// The build defines the page's files, and the plan must not find a release that was built in this checkout.
Object.assign(globalThis, { PAGE_SCRIPT: '', PAGE_STYLE: '' })
const RELEASE_FILES = '../../../packages/cli/src/commands/plan/migration/release-files.ts'
const releaseFiles = await import(RELEASE_FILES)
jest.unstable_mockModule(RELEASE_FILES, () => ({
  ...releaseFiles,
  findReleaseFiles: () => releaseFiles.findReleaseFiles(terminal.folder),
}))
const { expectNoSecret, expectSafe, Terminal } = await import('./terminal.ts')

const terminal = new Terminal()
beforeAll(() => terminal.open())
afterAll(() => terminal.close())
beforeEach(() => {
  laptop = { own: ['192.0.2.9/24'], dead: {} }
  process.env.KUBERNETES_SERVICE_HOST = ''
  terminal.setContextNamespace(undefined)
})

function install(objects: readonly PlainObject[], isForbidden?: (path: string) => boolean): void {
  terminal.api = new FixtureApi([...KUBERNETES, ...objects], isForbidden)
}

async function transcribe(...lines: readonly string[]): Promise<void> {
  const parts = []
  for (const line of lines) parts.push(await terminal.run(line))
  expect(`\n${parts.join('\n\n')}\n`).toMatchSnapshot()
}

const modeOf = (name: string) => statSync(join(terminal.folder, name)).mode & 0o777

const SHARING = { metadata: { annotations: { 'metallb.io/allow-shared-ip': 'shop' } } }
const WEB = [service('web', ['192.0.2.128']), claim('192.0.2.128', 'web'), ...announced('web')]
const HEALTHY = [...PROGRAMS, ...LAN, ...WEB]
/** The pools are full, an IP is shared, a Service has no pods, and no advertisement selects another one. */
const TROUBLED = [
  ...[PROGRAMS, LAN, BGP, announced('web'), announced('mail')].flat(),
  service('web', ['192.0.2.128'], SHARING),
  service('mail', ['192.0.2.128'], SHARING, 25),
  service('podless', ['192.0.2.129'], {}, 81),
  service('unlabelled', ['198.51.100.1'], {}, 82),
  endpoints('unlabelled'),
  service('waiting', [], {}, 83),
  service('classless', ['203.0.113.1'], { spec: { loadBalancerClass: null } }, 84),
]

test('an IP that another machine has, until it is excluded', async () => {
  const declined = object('AddressClaim', 'v4-192-0-2-129', {
    metadata: { annotations: { 'status.clarion.dev/declined-to': '02:00:00:00:00:99' } },
    spec: { address: '192.0.2.129', pool: 'lan', holders: [] },
    status: { phase: 'Resting', since: LONG_AGO, restsUntil: '2100-01-01T00:00:00Z' },
  })
  install([...HEALTHY, declined])
  await transcribe('addresses', 'explain 192.0.2.129', 'doctor --no-connect')
  install([...HEALTHY, declined, object('AddressReservation', 'nas', { spec: { mode: 'Exclude', addresses: ['192.0.2.129'] } })])
  for (const line of ['addresses', 'doctor --no-connect']) expect(await terminal.run(line)).not.toContain('02:00:00:00:00:99')
})

test('plan says that it cannot know the LAN, unless the new Service requests its IP', async () => {
  install(HEALTHY)
  const plan = (loadBalancerIP?: string) => {
    const spec = {
      type: 'LoadBalancer',
      loadBalancerClass: CLASS,
      ports: [{ port: 80 }],
      ...(loadBalancerIP && { loadBalancerIP }),
    }
    terminal.write('new.yaml', object('Service', 'shop/new', { spec }))
    return terminal.run('plan -f ~/new.yaml')
  }
  expect(await plan()).toContain('Not checked: what the LAN will answer')
  expect(await plan('192.0.2.129')).not.toContain('LAN')
})

describe('a troubled cluster:', () => {
  beforeEach(() => install(TROUBLED))

  test.each([
    ...['pools -o wide', 'pools lan -o nftables', 'addresses', 'addresses --free 3', 'owners', 'owners -n edge'],
    ...['peers', 'peers --router-config frr', 'plan --node-failure --strict', 'names services', 'version'],
    ...['doctor', 'doctor -n shop --no-connect', 'explain shop/podless', 'explain unlabelled -n shop'],
    ...['explain shop/waiting --connect', 'explain 192.0.2.128:25', 'explain shop/wep'],
  ])('%s', (line) => transcribe(line))

  test.each(['192.0.2.128:80', '192.0.2.128:8', '192.0.2.128:30025', '192.0.2.128:30081', '192.0.2.11:30080'])(
    'the verdict of explain %s --connect',
    async (target) => {
      const lines = (await terminal.run(`explain ${target} --connect`)).split('\n')
      expect(`${lines[1]} ${lines.at(-1)}`).toMatchSnapshot()
    },
  )

  test.each(['doctor', 'explain shop/podless'])('%s -o json has the same commands', async (line) => {
    expect(await terminal.run(`${line} -o json`)).toMatch(
      /"remedy": ".*kubectl --kubeconfig=~\/config --context=prod -n shop get pods/,
    )
  })

  test('plan of a smaller pool', async () => {
    terminal.write('pool.yaml', object('IPAddressPool', 'edge/lan', { spec: { addresses: ['192.0.2.128/32'] } }))
    await transcribe('plan -f ~/pool.yaml')
  })

  test('an account of one namespace', async () => {
    install(TROUBLED, (path) => !path.includes('/namespaces/shop/'))
    await transcribe('explain shop/waiting', 'pools')
  })

  test('an account of one namespace tries only the port that it names', async () => {
    install(TROUBLED, (path) => !path.includes('/namespaces/shop/'))
    const tryPort = async (port: number) => await terminal.run(`explain 192.0.2.128:${port} -n shop --connect -o json`)
    expect(await tryPort(80)).toContain('"result": "Reached"')
    expect(await tryPort(8)).toMatch(/"result": "Untried".*\[exit 1\]/s)
  })

  test('an account that may not list BGPPeers', async () => {
    install(TROUBLED, (path) => path.endsWith('/bgppeers'))
    await transcribe('explain shop/unlabelled', 'backup ~/refused.yaml')
  })

  test('ui', async () => {
    const printed = Promise.withResolvers<string>()
    const ended = terminal.run('ui --no-open', printed.resolve)
    const address = /http\S+/.exec(await Promise.race([printed.promise, ended]))?.[0]
    let events = ''
    for await (const piece of (await fetch(`${address}events`)).body?.pipeThrough(new TextDecoderStream()) ?? []) {
      events += piece
      if (events.includes('--show-labels') && events.endsWith('\n\n')) break
    }
    const { cluster, verdict, needs } = Object.assign(
      {},
      ...Array.from(events.matchAll(/^data: (.*)/gm), ([, data = '']) => JSON.parse(data)),
    )
    const details = JSON.parse(await (await fetch(`${address}details?service=shop/podless`)).text())
    process.emit('SIGINT')
    const fixes = [...needs, ...details.needs].map(({ why, helps }) => `${why}. Fix: ${helps}`)
    const page = [`${cluster}: ${verdict.title} ${verdict.more}`, ...fixes, details.command].join('\n')
    expectSafe(page)
    expect(`\n${await ended}\n${terminal.stabilize(page)}\n`).toMatchSnapshot()
  })

  test('owners --watch tells when the login has expired', async () => {
    let said = ''
    const closed = new Error('the terminal is closed')
    const ended = terminal.run('owners --watch', (more) => {
      said += more
      terminal.api.answer = () => [401, { message: 'Unauthorized' }]
      if (more.includes('Unauthorized')) throw closed
    })
    await expect(ended).rejects.toBe(closed)
    expectSafe(said)
    expect(`\n${terminal.stabilize(said)}`).toMatchSnapshot()
  })
})

describe('a context with a namespace:', () => {
  const inDefault = (name: string, ip: string) => service(name, [ip], { metadata: { namespace: 'default' } })
  beforeEach(() => terminal.setContextNamespace('shop'))

  test('plan places manifests without a namespace there', async () => {
    install(TROUBLED)
    terminal.write('mail.yaml', service('mail', [], mergePatch(SHARING, { metadata: { namespace: null } }), 80))
    terminal.write('pool.yaml', object('IPAddressPool', 'more', { spec: { addresses: ['192.0.2.200/32'] } }))
    await transcribe('plan --strict -f ~/mail.yaml', 'plan -f ~/pool.yaml')
  })

  test.each([
    ['explain web', 'shop/web'],
    ['explain svc/web -n edge', 'shop/web'],
    ['explain web -n default', 'default/web'],
    ['explain blog', 'default/blog'],
  ])('%s means %s, also for an account that may read only namespaces', async (line, key) => {
    const objects = [...HEALTHY, inDefault('web', '192.0.2.129'), inDefault('blog', '192.0.2.130')]
    install(objects)
    expect(await terminal.run(`${line} -o json`)).toContain(`"service": "${key}"`)
    install(objects, (path) => !/\/namespaces\/(shop|default)\//.test(path))
    expect(await terminal.run(`${line.replace(' -n edge', '')} -o json`)).toContain(`"service": "${key}"`)
  })
})

test('plan looks for leftovers only on the Services of Clarion’s class', async () => {
  const metadata = { finalizers: ['finalizer.lb.kubesphere.io/v1alpha1'] }
  const theirs = service('theirs', ['203.0.113.1'], { metadata, spec: { loadBalancerClass: null } })
  install([...HEALTHY, service('ours', ['192.0.2.129'], { metadata }), theirs])
  expect((await terminal.run('plan')).match(/Service \S+(?=: OpenELB)/g)).toEqual(['Service shop/ours'])
})

describe('doctor:', () => {
  test('a healthy cluster', async () => {
    install(HEALTHY)
    await transcribe('doctor -o wide')
  })

  test('no controller', async () => {
    install([program('edge/speaker-n1'), program('edge/speaker-n2', 2), ...LAN, ...WEB])
    await transcribe('doctor --no-connect')
  })

  test('a finalizer of a former load balancer', async () => {
    const metadata = { deletionTimestamp: LONG_AGO, finalizers: ['finalizer.lb.kubesphere.io/v1alpha1'] }
    install([...HEALTHY, service('old', ['192.0.2.129'], { metadata }), ...announced('old')])
    await transcribe('doctor', 'explain shop/old')
  })

  test('requests that Clarion ignores', async () => {
    const annotations = { 'metallb.io/loadBalancerIP': '192.0.2.130', 'kube-vip.io/loadbalancerIPs': '192.0.2.130' }
    install([...PROGRAMS, ...LAN, service('web', ['192.0.2.128'], { metadata: { annotations } }), ...announced('web')])
    await transcribe('doctor')
  })

  test('doctor and explain both fail for a Service that works only sometimes', async () => {
    const pods = ['n1', 'n2'].map((nodeName) => ({ addresses: ['10.244.0.9'], nodeName }))
    install([...HEALTHY, mergePatch(endpoints('web'), { metadata: { name: 'web-2' }, endpoints: pods })])
    let dials = 0
    Object.defineProperty(laptop.dead, '192.0.2.128', { get: () => (dials++ % 2 === 0 ? 'accepted' : 'timed out') })
    expect(await terminal.run('doctor')).toMatch(/sometimes times out.*\[exit 1\]/s)
    expect(await terminal.run('explain shop/web --connect')).toMatch(/works only sometimes.*\[exit 1\]/s)
  })

  test('the policy Local, and endpoints that name no node', async () => {
    const nodeless = mergePatch(endpoints('web'), { endpoints: [{ addresses: ['192.0.2.11'] }] })
    install([...PROGRAMS, ...LAN, service('web', ['192.0.2.128'], { spec: { externalTrafficPolicy: 'Local' } }), nodeless])
    expect(await terminal.run('doctor')).toMatch(/endpoints name no node\s+Fix: set externalTrafficPolicy: Cluster/)
  })

  test('a migration has installed Clarion, and no pool yet', async () => {
    install([...PROGRAMS, service('web', ['192.0.2.128']), endpoints('web'), service('mail', ['192.0.2.129']), endpoints('mail')])
    await transcribe('doctor', 'explain shop/web', 'pools')
  })

  const [FOUR, SIX] = ['192.0.2.128', '2001:db8::100']
  test('the pods of a dual-stack Service have one family', async () => {
    const empty = mergePatch(endpoints('web'), { metadata: { name: 'web-6' }, addressType: 'IPv6', endpoints: [] })
    laptop = { own: [...laptop.own, '2001:db8::9/64'], dead: { [SIX]: 'refused' } }
    install([...PROGRAMS, ...LAN, service('web', [FOUR, SIX]), ...announced('web'), empty])
    await transcribe('doctor', 'explain shop/web')
  })

  test.each([
    ['both families work', ['2001:db8::9/64'], {}],
    ['IPv6 is dead', ['2001:db8::9/64'], { [SIX]: 'timed out' }],
    ['IPv4 is dead', ['2001:db8::9/64'], { [FOUR]: 'timed out' }],
    ['both are dead', ['2001:db8::9/64'], { [FOUR]: 'timed out', [SIX]: 'timed out' }],
    ['the laptop has no IPv6', [], { [SIX]: 'timed out' }],
    ['the laptop has no route to the IPv6 pool', ['fd00:1::9/64'], { [SIX]: 'unreachable' }],
    ['the default route of the laptop leads elsewhere', ['2001:db8:1::9/64'], { [SIX]: 'timed out' }],
  ])('dual stack, and %s', async (_, own, dead) => {
    laptop = { own: [...laptop.own, ...own], dead }
    install([...PROGRAMS, ...LAN, service('web', [FOUR, SIX]), ...announced('web')])
    const ofDoctor = (await terminal.run('doctor')).replace(/^(ok|skipped) +(?! |connect).*\n/gm, '')
    const ofExplain = (await terminal.run('explain shop/web --connect')).replace(/\n\n.*\n/s, '\n')
    expect(`\n${ofDoctor}\n${ofExplain}\n`).toMatchSnapshot()
  })
})

describe('diagnose', () => {
  const unpack = (name: string) => gunzipSync(terminal.read(name)).toString()

  test('takes only what is Clarion’s, for its owner alone', async () => {
    install([...TROUBLED, program('edge/netbox-1', 1, { status: { phase: 'Failed' } })])
    await transcribe('diagnose --archive ~/help.tgz')
    const all = unpack('help.tgz')
    expectNoSecret(all)
    expect(all).not.toMatch(/stranger|classless/)
    for (const part of [
      'controller-a has started',
      'speaker-n2 has started',
      'netbox-1 has started',
      'of-speaker',
      '"waiting"',
      'left out:',
    ])
      expect(all).toContain(part)
    expect(modeOf('help.tgz')).toBe(0o600)
  })

  test('prefers the controller and pods in trouble, and names the others', async () => {
    install([
      program('edge/controller-evicted', 1, { status: { phase: 'Failed', reason: 'Evicted' } }),
      ...Array.from({ length: 20 }, (_, i) => program(`edge/speaker-${i}`)),
      program('edge/speaker-unready', 1, { status: readiness('False') }),
      program('edge/speaker-restarted', 1, { status: { containerStatuses: [{ name: 'speaker', restartCount: 1 }] } }),
      program('edge/controller-z'),
    ])
    expect(await terminal.run('diagnose --archive ~/many.tgz')).toContain(
      'left out: the logs and states of speaker-7, speaker-8, speaker-9, controller-evicted\n',
    )
    expect(unpack('many.tgz')).toContain('speaker-restarted.speaker.previous.log')
  })
})

describe('backup and restore:', () => {
  const LAST_NIGHT = new Date('2027-01-04T02:00:00Z')
  const KEPT_BACKUP = 'nightly.yaml.2027-01-04T020000.000Z'

  test('a backup on standard output', async () => {
    install([...HEALTHY, ...BGP])
    await transcribe('backup -')
    expect(await terminal.run('backup - -o yaml')).toContain('public: "yes"')
  })

  test('a backup without claims keeps the former one, night after night', async () => {
    install(HEALTHY)
    await transcribe('backup ~/nightly.yaml', 'backup ~/nightly.yaml')
    const good = terminal.read('nightly.yaml')
    utimesSync(join(terminal.folder, 'nightly.yaml'), LAST_NIGHT, LAST_NIGHT)
    install([...PROGRAMS, ...LAN])
    await transcribe('backup ~/nightly.yaml', 'backup ~/nightly.yaml')
    expect(terminal.read(KEPT_BACKUP)).toEqual(good)
    expect(['nightly.yaml', KEPT_BACKUP].map(modeOf)).toEqual([0o600, 0o600])
  })

  test('a rebuilt cluster in which the Service has another IP', async () => {
    install([...HEALTHY, ...BGP])
    await transcribe('backup ~/all.yaml --secrets')
    install([...PROGRAMS, ...LAN, service('web', ['192.0.2.129']), claim('192.0.2.129', 'web')])
    await transcribe('restore ~/all.yaml --dry-run', `restore ~/all.yaml -n edge --lb-class ${CLASS}`)
  })

  test('an export with the Secrets of others', async () => {
    install(PROGRAMS)
    terminal.write('wide.yaml', object('Secret', 'shop/tor'), object('Secret', 'edge/database'), ...BGP)
    await transcribe('restore ~/wide.yaml')
  })
})

describe('leave:', () => {
  const LEFT = [...LAN, ...WEB, claim('192.0.2.129'), object('ConfigMap', 'edge/clarion-kept-configuration')]
  const OF_OTHER = [service('blog', ['203.0.113.1'], { spec: { loadBalancerClass: null } }), claim('203.0.113.1', 'blog')]
  const RELEASED = mergePatch(lease('edge', CLASS, false), { spec: { holderIdentity: '' } })
  const WITH_CLASS = `leave -n edge --lb-class ${CLASS} --yes`

  test.each([
    ['the controller leads', PROGRAMS, ['leave --yes', 'leave --yes --force']],
    ['the controller has died', [program('edge/speaker-n1'), lease('edge', CLASS, false)], ['leave --yes']],
    ['the pods are gone, and it runs twice', [RELEASED], ['leave -n edge', 'leave -n edge --yes', 'leave -n edge --yes']],
    ['the namespace is gone', [], ['leave -n gone --yes', `leave -n gone --lb-class ${CLASS} --yes`, 'leave -n gone --yes']],
    ['the namespace is wrong', [...OF_OTHER, lease('main', '', true)], ['leave -n mian --yes --force']],
    ['a controller of that class restarts elsewhere', [program('main/controller-b')], [WITH_CLASS]],
    ['another class lives elsewhere', [...OF_OTHER, RELEASED, program('main/controller-b', 1, {}, '')], ['leave -n edge --yes']],
    ['another class lives in the namespace', [...OF_OTHER, program('edge/controller-b', 1, {}, '')], [WITH_CLASS]],
  ])('%s', async (_, objects, lines) => {
    install([...LEFT, ...objects])
    await transcribe(...lines)
  })

  test('permissions are missing', async () => {
    install(LEFT, (path) => /leases|addressclaims\//.test(path))
    await transcribe(WITH_CLASS, `${WITH_CLASS} --force`)
  })
})

test('netbox', async () => {
  const tagged = {
    metadata: { annotations: { 'clarion.dev/netbox-tag': 'clarion-prod' } },
    spec: { addresses: ['192.0.2.128/30'] },
  }
  install([...PROGRAMS, ...WEB, object('IPAddressPool', 'edge/lan', tagged)])
  const netbox = new FakeNetBox({ tags: ['clarion-prod'], prefixes: [{ prefix: '192.0.2.128/29', tags: [1] }] })
  const { url, close } = await serveHttps(listenerOf(netbox), terminal.folder)
  process.env.NETBOX_TOKEN = TOKEN
  await transcribe(`netbox --url ${url} --ca-file ~/netbox.crt`).finally(close)
})

test('convert', async () => {
  terminal.write(
    'old.yaml',
    object('ConfigMap', 'kube-system/kubevip', { apiVersion: 'v1', data: { 'cidr-shop': '192.0.2.200/29' } }),
  )
  await transcribe('convert -f ~/old.yaml -n edge')
})

test.each(['manifest', 'chart'] as const)('plan in place of MetalLB from its %s, behind a NetworkPolicy', async (from) => {
  const both = [formerWorkload('controller', from), formerWorkload('speaker', from)]
  const workloads: PlainObject[] = JSON.parse(JSON.stringify(both).replace('mode=disabled', 'mode=enabled'))
  const pods = workloads.map((one, i) => object('Pod', `edge/pod-${i}`, at(one, 'spec', 'template') as PlainObject))
  const policy = object('NetworkPolicy', 'edge/deny', { spec: { podSelector: {}, policyTypes: ['Ingress'] } })
  install([...CRDS, ...CONFIGURATION, ...workloads, ...pods, policy])
  await transcribe('plan')
})
