import { type Ip, type Mac, parseIp, parseMac } from '@clarion/inet'
import { ARP_REPLY, encodeArpFrame } from '@clarion/l2'
import { describe, expect, test } from '@jest/globals'
import type { Finding } from '../../../../diagnosis/src/checks/finding.ts'
import { isProblem, problem } from '../../../../diagnosis/src/checks/finding.ts'
import {
  checkCpu,
  checkIpv6,
  checkNetlink,
  checkPacketSocket,
  checkStrictArp,
} from '../../../../diagnosis/src/checks/machine/kernel.ts'
import { checkArp, findSilent } from '../../../../diagnosis/src/checks/machine/lan.ts'
import { type CheckFinding, type FindingLine, runChecks, writeLines } from '../../../../diagnosis/src/checks/run-checks.ts'
import { CHECKS } from '../../../../diagnosis/src/checks/table.ts'
import { readStates } from '../../../../diagnosis/src/cluster/speaker-answers.ts'
import {
  AT,
  advertisementYaml,
  endpointsYaml,
  nodeYaml,
  poolYaml,
  serviceYaml,
  testCluster,
} from '../../../../diagnosis/src/cluster/testing/test-cluster.ts'
import { askArp, type askOnLinks } from '../../../../diagnosis/src/evidence/ask-lan.ts'
import { type Evidence, gatherEvidence, NOT_INSPECTED } from '../../../../diagnosis/src/evidence/evidence.ts'
import type { Machine } from '../../../../diagnosis/src/evidence/machine.ts'
import { findAbsences } from '../../../../diagnosis/src/ownership/absences.ts'
import type { OwnerReport } from '../../../../diagnosis/src/ownership/owners.ts'
import { testimonyOf } from '../../../../diagnosis/src/ownership/testimony.ts'
import { evaluateInstallation } from '../../../../diagnosis/src/verdict.ts'
import { PLAIN } from '../../output/paint.ts'
import { renderFindings } from './render.ts'

const problems = (findings: readonly Finding[]) =>
  findings.filter(({ level }) => level === 'problem').map(({ message }) => message)
const levels = (findings: readonly Finding[]) => findings.map(({ level }) => level)
const of = (findings: readonly FindingLine[], check: string) =>
  findings.filter((one) => one.check === check).map(({ level }) => level)

const state = (name: string, members: readonly string[], held: readonly string[], more: object = {}) => ({
  apiVersion: 'clarion.dev/state/v1',
  kind: 'SpeakerState',
  node: name,
  version: '0.1.0',
  at: AT,
  started: '2026-05-01T09:59:00.000Z',
  missing: [],
  members: { items: members, more: 0 },
  links: { items: [{ name: 'eth0', carrier: true, refused: null }], more: 0 },
  addresses: {
    items: held.map((address) => {
      const owner = { owner: name, since: AT, because: 'Started', member: null }
      return { address, service: 'shop/web', interfaces: ['eth0'], ...owner }
    }),
    more: 0,
  },
  ...more,
})
const answers = (...states: readonly object[]) =>
  readStates(states.map((body, i) => ({ from: `n${i + 1}`, answer: { status: 200, body } })))

/** test/apiserver/doctor has the faults that real programs can show. */
describe('findings about the cluster', () => {
  const LIVE =
    poolYaml('lan', '192.0.2.128/30') +
    advertisementYaml('all') +
    nodeYaml('n1') +
    nodeYaml('n2') +
    serviceYaml('web', { ip: '192.0.2.128' }) +
    endpointsYaml('web', 'n1')

  /** n1 answers for the address. `more` changes the states of n1 and n2. */
  async function examine(more: readonly object[] = [{}, {}], manifests = LIVE): Promise<readonly FindingLine[]> {
    const said = answers(...more.map((one, i) => state(`n${i + 1}`, ['n1', 'n2'], i === 0 ? ['192.0.2.128'] : [], one)))
    const evidence = await gatherEvidence(await testCluster(manifests), said)
    return writeLines(runChecks(evidence))
  }
  test('says that only some speakers were asked', async () => {
    const cluster = await testCluster(LIVE, { speakers: () => Array(503) })
    const evidence = await gatherEvidence(cluster, answers(state('n1', ['n1'], [])))
    const findings = runChecks({ ...evidence, silent: [{ from: 'n2', failure: 'late' }] })
    expect(findings.map(({ message }) => message)).toContain('only 2 of 503 speakers were asked')
  })

  const some = (...items: readonly unknown[]) => ({ items, more: 0 })
  const { addresses: HELD } = state('n2', [], ['192.0.2.128'])
  const link = (name: string, carrier: boolean) => ({ name, carrier, refused: null })
  const holders = ['n2', 'n1'].map((node, i) => ({ interface: `eth${i}`, node }))
  const deaf = { heartbeatsFrom: some() }
  const SPARE_NIC = { links: some(link('eth0', true), link('eth1', false)) }

  test.each<[string, readonly object[], readonly RegExp[]]>([
    ['nothing in a healthy cluster', [{}, {}], []],
    ['a gossip port that is taken', [{}, { missing: ['NotJoined'] }], [/^n2: .*another program probably holds port 7946/]],
    ['two owners', [{}, { addresses: HELD }], [/^192\.0\.2\.128: several owners: n1 and n2 answer/]],
    ['nothing in two owners on different links', [{}, { addresses: some({ ...HELD.items[0], holders }) }], []],
    [
      'divided gossip, and not its consequences',
      [
        { members: some('n1'), ...deaf },
        { addresses: HELD, ...deaf },
      ],
      [/^n1, n2: outside gossip/],
    ],
    [
      'a speaker that hears nobody, as the cause of two owners',
      [deaf, { addresses: HELD, heartbeatsFrom: some('n1') }],
      [/^n1: no heartbeats/],
    ],
    ['nothing if the other speaker sends none', [deaf, {}], []],
    [
      'members that one speaker does not hear on a link',
      [{ unheard: some({ node: 'n2', interface: 'eth1' }) }],
      [/^n1: .* of n2 on eth1/],
    ],
    [
      'filtered heartbeats beside a spare NIC',
      [{ unheard: some({ node: 'n2', interface: 'eth0' }) }, SPARE_NIC],
      [/^n1: .* of n2 on eth0/],
    ],
    [
      'filtered heartbeats on a NIC that has the name of the other node’s spare one',
      [{ unheard: some({ node: 'n2', interface: 'eth1' }) }, SPARE_NIC],
      [/^n1: .* of n2 on eth1/],
    ],
    [
      'only the cable if a second NIC that clients need has no carrier',
      [
        { unheard: some({ node: 'n2', interface: 'eth1' }) },
        { links: some(link('eth0', true), { ...link('eth1', false), isNeeded: true }) },
      ],
      [/^n2: link down: .* eth1$/],
    ],
    [
      'a speaker that is not ready beside a spare NIC',
      [{}, { ...SPARE_NIC, missing: ['Service: Forbidden'] }],
      [/^n2: speaker not ready/],
    ],
    ['a node without any carrier', [{}, { links: some(link('eth0', false)) }], [/^n2: link down: .* eth0$/]],
    [
      'a node that is lost again and again',
      [{ losses: [{ node: 'n2', count: 3 }] }, {}],
      [/^n2: lost again and again: .* 3 times/],
    ],
    ['an address that no speaker holds', [{ addresses: some() }, {}], [/^shop\/web: not announced/]],
  ])('finds %s', async (_, more, expected) => {
    expect(problems(await examine(more))).toEqual(expected.map((words) => expect.stringMatching(words)))
  })

  test.each<[string, readonly object[], RegExp]>([
    ['a speaker that may be alone on its LAN', [deaf, { heartbeatsFrom: some('n1') }], /^n1: no heartbeats/],
    [
      'a former gossip key',
      [{ onFormerKey: ['192.0.2.13'] }, { onFormerKey: ['192.0.2.13'] }],
      /^192\.0\.2\.13: former gossip key/,
    ],
    [
      'a further link without a carrier',
      [{ links: some(link('eth0', true), link('eth1', false)) }, {}],
      /^n1: link down: .* eth1$/,
    ],
  ])('only warns of %s', async (_, more, expected) => {
    const faults = (await examine(more)).filter(({ remedy }) => remedy !== null)
    expect(faults).toMatchObject([{ level: 'warning', message: expect.stringMatching(expected) }])
  })

  test.each([
    [
      'is a problem if it came from a pool',
      '{metallb.io/ip-allocated-from-pool: lan}',
      [expect.stringMatching(/^shop\/web: not announced/)],
    ],
    [
      'is a problem if it came from a pool of an older MetalLB',
      '{metallb.universe.tf/ip-allocated-from-pool: lan}',
      [expect.stringMatching(/^shop\/web: not announced/)],
    ],
    ['is none if another load balancer gave it', '{}', []],
  ])('without pools and claims, an IP that nobody announces %s', async (_, annotations, expected) => {
    const web = `---
apiVersion: v1
kind: Service
metadata: {name: web, namespace: shop, annotations: ${annotations}}
spec: {type: LoadBalancer, ports: [{port: 80}]}
status: {loadBalancer: {ingress: [{ip: 192.0.2.128}]}}
`
    const findings = await examine(
      [{ addresses: some() }, {}],
      nodeYaml('n1') + nodeYaml('n2') + web + endpointsYaml('web', 'n1'),
    )
    expect(problems(findings)).toEqual(expected)
    expect(JSON.stringify(findings)).not.toContain('confirm-release')
  })

  const bgp = (kind: string, spec: string) =>
    `---\n{apiVersion: metallb.io/v1beta1, kind: ${kind}, metadata: {name: one, namespace: metallb-system}, spec: {${spec}}}\n`

  test.each([
    ['only BGP announces', bgp('BGPAdvertisement', '')],
    ['no L2Advertisement selects the node', bgp('L2Advertisement', 'nodeSelectors: [{matchLabels: {rack: none}}]')],
  ])('heartbeats are not checked if %s', async (_, advertisement) => {
    const findings = await examine([deaf, deaf], LIVE.replace(advertisementYaml('all'), advertisement))
    expect(of(findings, 'heartbeats')).toEqual(['skipped'])
  })

  test('a stopped Service that shares an announced IP has no ready pod', async () => {
    const findings = await examine([{}, {}], LIVE + serviceYaml('stopped', { ip: '192.0.2.128' }))
    expect(problems(findings)).toContainEqual(expect.stringMatching(/^shop\/stopped: no ready pod/))
  })

  test.each<[readonly object[], string]>([
    [[{ ...deaf, started: AT }, { heartbeatsFrom: some('n1') }], 'note'],
    [[deaf, { heartbeatsFrom: some('n1'), started: AT }], 'note'],
    [[{ heartbeatsFrom: some('n2') }, { heartbeatsFrom: some('n1'), started: AT }], 'ok'],
  ])('a speaker that has just started is no problem of heartbeats: %j', async (more, level) =>
    expect(of(await examine(more), 'heartbeats')).toEqual([level]),
  )

  test.each([
    ['192.0.2.129', ['warning']],
    ['198.51.100.7', []],
    ['', ['warning']],
  ])('a Service of another class with the IP "%s" gives %j', async (ip, expected) => {
    const cluster = await testCluster(LIVE + serviceYaml('gateway', { ip, spec: ', loadBalancerClass: example.com/other' }))
    const evidence = { ...(await gatherEvidence(cluster, answers())), connection: { ...cluster, client: {} as never } }
    expect(levels(runChecks(evidence).filter(({ name }) => name === 'shop/gateway'))).toEqual(expected)
  })

  test('an IP that one of MetalLB’s speakers may announce is not called down', async () => {
    const cluster = await testCluster(LIVE)
    Object.assign([...cluster.facts.speakers.values()][1] ?? {}, { isMetalLB: true, state: 'ready' })
    const found = runChecks(await gatherEvidence(cluster, answers(state('n1', ['n1', 'n2'], []))))
    expect(evaluateInstallation(found, [], [])).toMatchObject({
      down: [],
      verdict: { message: expect.stringContaining('former load balancer announces shop/web') },
    })
  })

  test('a check that cannot succeed is skipped, and names the check before it', async () => {
    const findings = await examine([{ missing: ['OtherGossipKey: 192.0.2.13'] }, {}])
    const skipped = { level: 'skipped', message: 'solve the problem of the check "speakers" first' }
    expect(findings.filter(({ check }) => check === 'ring' || check === 'heartbeats')).toMatchObject([skipped, skipped])
  })

  test.each([
    [10, []],
    [60, ['n1, n2: speaker not ready: its pod is not ready']],
  ])('pods that are not ready for %i s', async (seconds, expected) => {
    const since = new Date(Date.now() - seconds * 1_000).toISOString()
    const unready = `phase: Running, conditions: [{type: Ready, status: 'False', lastTransitionTime: '${since}'}]`
    expect(problems(await examine([], LIVE.replaceAll('phase: Running', unready)))).toEqual(expected)
  })

  test('without any report of a speaker, the condition says whether a Service is announced', async () => {
    const connection = await testCluster(LIVE)
    const announcedCondition = { status: 'False', reason: 'NoSpeakerAnnounces', message: '' } as const
    Object.assign(connection.facts.services.get('shop/web') ?? {}, { announcedCondition })
    const evidence = await gatherEvidence(connection, answers())
    expect(runChecks(evidence).filter(isProblem)).toMatchObject([{ name: 'shop/web', state: 'not announced' }])
    expect(of(await examine([]), 'owners')).toEqual(['skipped'])
  })

  test('a node whose heartbeats are lost is missed before gossip misses it', () => {
    const findLost = (...lost: readonly string[]) => {
      const { states } = answers(state('n1', ['n1', 'n2'], [], { lost: lost.map((node) => ({ node, since: AT })) }))
      return [...findAbsences(['n2'], states.map(testimonyOf)).gone]
    }
    expect([findLost('n2'), findLost()]).toEqual([['n2'], []])
  })

  test('longer intervals of heartbeats are one note', async () => {
    const slow = { slowInterfaces: [{ interface: 'bond0', intervalMs: 150, why: 'BondDelay' }] }
    const note = { level: 'ok', message: expect.stringMatching(/^n1, n2: heartbeats only every 150 ms on bond0 \(BondDelay\)/) }
    expect(await examine([slow, slow])).toContainEqual(expect.objectContaining(note))
  })

  test('a held release is one problem, with the command that confirms it', async () => {
    const services = [1, 2, 3, 4, 5].map((n) => serviceYaml(`s${n}`, { ip: `192.0.2.${n}` }) + endpointsYaml(`s${n}`, 'n1'))
    const findings = await examine([], poolYaml('lan', '198.51.100.0/24') + advertisementYaml('all') + services.join(''))
    expect(findings.filter(({ level }) => level === 'problem')).toMatchObject([
      { check: 'configuration', remedy: expect.stringContaining('confirm-release=') },
    ])
  })

  test('an installation without pools has a problem only if a Service waits', async () => {
    expect(problems(await examine([], nodeYaml('n1')))).toEqual([])
    expect(problems(await examine([], nodeYaml('n1') + serviceYaml('web')))).toEqual([
      expect.stringMatching(/^there is no IPAddressPool/),
    ])
  })

  test('no remedy puts the IP of a node into a pool', async () => {
    const node = `---\n{apiVersion: v1, kind: Node, metadata: {name: n3}, status: {addresses: [{type: InternalIP, address: 192.0.2.13}]}}\n`
    const findings = await examine([{}, {}], LIVE + node + serviceYaml('k3s', { ip: '192.0.2.13' }) + endpointsYaml('k3s', 'n1'))
    expect(findings.flatMap(({ remedy }) => remedy ?? [])).toEqual([expect.stringContaining('--disable=servicelb')])
  })

  test('in the table, each cause stands before what it explains', () => {
    const kinds = Object.keys(CHECKS)
    const late = Object.values(CHECKS).flatMap(({ causes = {}, needs = [] }, i) =>
      [...Object.keys(causes), ...needs].filter((kind) => kinds.indexOf(kind) >= i),
    )
    expect(late).toEqual([])
  })

  test('each of many reasons is listed', async () => {
    const waiting = Array.from({ length: 30 }, (_, i) => serviceYaml(`s${i}`, { annotations: `metallb.io/address-pool: p${i}` }))
    const findings = (await examine([{}, {}], LIVE + waiting.join(''))).filter(({ check }) => check === 'services')
    expect(problems(findings)).toHaveLength(30)
  })
})

describe('findings about a node', () => {
  const conf = (name: string) => `/proc/sys/net/ipv4/conf/${name}`
  const WELL = new Map([
    ['/sys/class/net/kube-ipvs0/ifindex', '9\n'],
    [conf('all/arp_ignore'), '1\n'],
    [conf('all/arp_announce'), '2\n'],
    ['/sys/fs/cgroup/cpu.stat', 'usage_usec 1\nnr_throttled 0\n'],
  ])
  const findings = (...more: readonly (readonly [string, string])[]) => {
    const files = new Map([...WELL, ...more])
    return [checkStrictArp, checkCpu].map((check) => check({ read: (path) => files.get(path) }))
  }

  test('finds no problem in a healthy node', () => expect(problems(findings())).toEqual([]))

  test('ipvs without strictARP, a throttled container', () => {
    expect(problems(findings([conf('all/arp_ignore'), '0\n']))).toEqual([expect.stringContaining('arp_ignore 0')])
    expect(problems(findings(['/sys/fs/cgroup/cpu.stat', 'nr_throttled 7\n']))).toEqual([expect.stringContaining('7 times')])
  })

  test('an unreadable setting is skipped, and reported', () => {
    expect(levels([checkStrictArp, checkCpu].map((check) => check({ read: () => undefined })))).toEqual(['ok', 'skipped'])
  })
})

describe('findings about the kernel', () => {
  const SIX = parseIp('2001:db8::1') as Ip
  const fault = (errno?: string) => ({ message: `refused: ${errno}`, errno })
  const off = '/proc/sys/net/ipv6/conf/eth0.7/disable_ipv6'
  const findings = (
    sockets: { packet?: object; netlink?: object },
    files: Readonly<Record<string, string>> = { '/proc/net/if_inet6': '' },
    ips: readonly Ip[] = [],
  ) => {
    const links = { counting: [{ name: 'eth0' }, { name: 'eth0.7' }] }
    const machine = {
      packetFault: sockets.packet,
      netlinkFault: sockets.netlink,
      links,
      read: (path: string) => files[path],
    } as never
    return [
      checkPacketSocket(machine),
      checkNetlink(machine),
      ...checkIpv6(machine, { allocation: { services: [{ ips }] } } as never),
    ]
  }
  const told = (...args: Parameters<typeof findings>) => levels(findings(...args))

  test('finds no problem in a complete kernel', () => {
    expect(told({})).toEqual(['ok', 'ok', 'ok'])
  })

  test('a kernel without packet sockets is a problem, a process without the right to them is not', () => {
    expect(told({ packet: fault('EAFNOSUPPORT') })[0]).toBe('problem')
    expect(told({ packet: fault('EPERM') })[0]).toBe('skipped')
    expect(findings({ packet: fault() })[0]).toMatchObject({ level: 'skipped', message: 'refused: undefined' })
  })

  test('without netlink no speaker finds its links', () => {
    expect(problems(findings({ netlink: fault('EPERM') }))).toEqual(['refused: EPERM'])
    expect(told({ netlink: fault() })[1]).toBe('skipped')
  })

  test('missing IPv6 is a problem if a Service has such an address', () => {
    expect(told({}, {})[2]).toBe('ok')
    expect(problems(findings({}, {}, [SIX]))).toEqual(['Services have IPv6 addresses, and this kernel has no IPv6'])
    const dark = findings({}, { '/proc/net/if_inet6': '', [off]: '1\n' }, [SIX]).at(-1)
    expect(dark).toMatchObject({
      message: 'Services have IPv6 addresses, and IPv6 is off on eth0.7',
      remedy: 'sysctl net.ipv6.conf.eth0/7.disable_ipv6=0',
    })
  })
})

describe('findings about the LAN', () => {
  const VIP = parseIp('192.0.2.128') as Ip
  const [ONE, TWO] = ['02:00:00:00:00:01', '02:00:00:00:00:02'].map((text) => parseMac(text) as Mac)
  const asked = (...macs: readonly (Mac | undefined)[]) => [
    { address: VIP, link: 'eth0', macs: new Set(macs.flatMap((mac) => mac ?? [])) },
  ]
  const OWNED_BY_N1 = { address: VIP, node: 'n1' } as Partial<OwnerReport> as OwnerReport
  const arpFindings = (arp: Machine['arp'], here: Machine['here'], states: Evidence['states'] = []) => [
    ...checkArp({ arp, here, far: [] }, { ...NOT_INSPECTED, states, speakers: { owners: [OWNED_BY_N1] } }),
    ...findSilent({ arp, here }),
  ]
  const here = answers(state('n1', ['n1'], ['192.0.2.128'])).states[0]

  test('one answer is fine, none and two are not', () => {
    expect(levels(arpFindings(asked(ONE), undefined))).toEqual(['ok'])
    expect(problems(arpFindings(asked(), undefined))).toEqual(['no machine answers ARP for 192.0.2.128 on eth0'])
    expect(problems(arpFindings(asked(ONE, TWO), undefined))).toEqual([expect.stringContaining(`${ONE} and ${TWO}`)])
  })

  test('the owner does not hear itself: any other answer there is one too many', () => {
    expect(levels(arpFindings(asked(), here))).toEqual(['ok'])
    expect(problems(arpFindings(asked(TWO), here))).toEqual([expect.stringContaining(`this node and ${TWO}`)])
  })

  test('another node may answer on another LAN, but not on a LAN that hears this node too', () => {
    const onSecondLink = (...macs: readonly (Mac | undefined)[]) => [
      ...asked(),
      ...asked(...macs).map((one) => ({ ...one, link: 'eth1' })),
    ]
    expect(levels(arpFindings(onSecondLink(TWO), here))).toEqual(['ok', 'ok'])
    expect(levels(arpFindings(onSecondLink(ONE, TWO), here))).toEqual(['ok', 'problem'])
    expect(levels(arpFindings(onSecondLink(TWO), undefined))).toEqual(['ok'])
  })

  test.each([
    [1, false, 1, 'ok'],
    [3, false, 3, 'ok'],
    [9, false, 4, 'problem'],
    [9, true, 1, 'ok'],
  ])('an answer in round %i, for an own address: %s', async (late, isOwn, expected, level) => {
    const [link, senderMac] = [
      { name: 'eth0', carrier: true, addresses: [{ ip: '192.0.2.9', prefixLength: 24 }] } as never,
      ONE as Mac,
    ]
    const reply = encodeArpFrame({
      destination: senderMac,
      arp: { op: ARP_REPLY, senderMac, senderIp: VIP, targetMac: senderMac, targetIp: VIP },
    })
    let rounds = 0
    const ask: typeof askOnLinks = async (_, { onFrame }) => {
      if (++rounds === late) onFrame(reply, link)
      return []
    }
    const arp = await askArp([VIP], [link], { isOwn: () => isOwn, ofNodes: [], ofServices: new Set() }, ask)
    expect([rounds, ...levels(arpFindings(arp, isOwn ? here : undefined))]).toEqual([expected, level])
  })

  test('two links of one node on this LAN count as one', () => {
    const items = [ONE, TWO].map((mac, i) => ({ name: `eth${i}`, carrier: true, refused: null, mac }))
    const two = state('n1', ['n1', 'n2'], ['192.0.2.128'], { links: { items, more: 0 } })
    const { states } = answers(two, state('n2', ['n1', 'n2'], []))
    const finding = { level: 'ok', message: expect.stringMatching(/node n1 alone; .* \(eth0 and eth1\)$/) }
    expect(arpFindings(asked(ONE, TWO), undefined, states)).toMatchObject([finding])
    expect(arpFindings(asked(TWO), states[0], states)).toMatchObject([{ level: 'ok' }])
    const stranger = parseMac('02:00:00:00:00:03') as Mac
    expect(problems(arpFindings(asked(ONE, stranger), undefined, states))).toHaveLength(1)
  })

  test('nodes that answer are named', () => {
    const node = (name: string, mac: Mac | undefined, held: readonly string[]) =>
      state(name, ['n1', 'n2'], held, { links: { items: [{ name: 'eth0', carrier: true, refused: null, mac }], more: 0 } })
    const { states } = answers(node('n1', ONE, [VIP]), node('n2', TWO, []))
    const message = expect.stringContaining(`node n1 (${ONE}) and node n2 (${TWO})`)
    expect(arpFindings(asked(ONE, TWO), undefined, states)).toMatchObject([
      { message, remedy: expect.stringMatching(/^on n2, /) },
    ])
  })

  test('an impossible check is skipped, and the others come with their remedies and consequences', () => {
    const findings = [...arpFindings({ failure: 'no NET_RAW' }, undefined), ...arpFindings(asked(), undefined)]
    const found = findings.map((one): CheckFinding => ({ ...one, kind: 'arp', causes: [] }))
    const down: CheckFinding = {
      ...problem('a guess', 'a fix'),
      kind: 'unanswered',
      name: 'shop/web',
      state: 'not announced',
      causes: found.slice(1),
    }
    expect(renderFindings(evaluateInstallation([down, ...found], [], []), true, PLAIN)).toBe(`\
skipped  arp           ARP cannot be checked from here: no NET_RAW
PROBLEM  arp           no machine answers ARP for 192.0.2.128 on eth0
                       Fix: if clarion owners names a node, and this machine is on its LAN, let ARP pass in the switch, hypervisor or Wi-Fi access point (docs/network.md)
  hence  owners        shop/web: not announced

1 Service is down: shop/web. 1 problem was found. Not checked, or only in part: arp, owners.
`)
  })
})
