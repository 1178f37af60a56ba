import { FixtureApi } from '@clarion/lab/sim/api/fixture-api'
import { describe, expect, test } from '@jest/globals'
import type { SpeakerReply } from '../../../../diagnosis/src/cluster/ask-speakers.ts'
import { readServiceState } from '../../../../diagnosis/src/cluster/speaker-answers.ts'
import {
  AT,
  advertisementYaml,
  endpointsYaml,
  nodeYaml,
  poolYaml,
  resting,
  serviceYaml,
  testCluster,
} from '../../../../diagnosis/src/cluster/testing/test-cluster.ts'
import { explainService } from '../../../../diagnosis/src/explain/explain-service.ts'
import { PLAIN } from '../../output/paint.ts'
import { renderExplanation } from './render.ts'

const LAN = poolYaml('lan', '192.0.2.128/32') + advertisementYaml('lan')
const NODES = nodeYaml('n1') + nodeYaml('n2') + nodeYaml('n3', ", node.kubernetes.io/exclude-from-external-load-balancers: ''")

const WITH_ADDRESS = serviceYaml('web', { ip: '192.0.2.128' })

/** Turns a speaker's answer about the Service into its answer to `/state`, which has the addresses that it owns. */
function toStateReply(reply: SpeakerReply): SpeakerReply {
  const read = 'body' in reply.answer ? readServiceState(reply.answer.body) : reply.answer
  if ('failure' in read) return reply
  const { node, service, addresses, interfaces, candidates } = read.state
  const some = (items: readonly unknown[]) => ({ items, more: 0 })
  const missed = candidates.items.filter(({ standing }) => standing === 'NoSpeaker')
  const body = {
    ...read.state,
    kind: 'SpeakerState',
    started: AT,
    missing: [],
    members: null,
    lost: missed.map((candidate) => ({ node: candidate.node, since: AT })),
    links: some([{ name: 'eth0', carrier: true, refused: null }]),
    addresses: some(addresses.filter(({ owner }) => owner === node).map((owned) => ({ ...owned, service, interfaces }))),
  }
  return { from: node, answer: { status: 200, body } }
}

const openCluster: typeof testCluster = (manifests, more, replies = [], claims) =>
  testCluster(manifests, { ask: async (path) => (path === '/state' ? replies.map(toStateReply) : replies), ...more }, [], claims)

const explained = async (...args: Parameters<typeof testCluster>) => {
  const explanation = await explainService('shop/web', await openCluster(...args), AT)
  return { explanation, text: renderExplanation(explanation, PLAIN) }
}

/** The answer of n1. */
const said = (node: string, owner: string | null, more: object = {}) => ({
  from: node,
  answer: {
    status: 200,
    body: {
      apiVersion: 'clarion.dev/state/v1',
      kind: 'ServiceState',
      node,
      version: '9.9.9',
      at: AT,
      service: 'shop/web',
      refused: null,
      pool: 'lan',
      advertisements: ['lan'],
      candidates: { items: [{ node: 'n2', rank: 1, standing: owner === 'n2' ? 'Owner' : 'NoSpeaker' }], more: 0 },
      addresses: [{ address: '192.0.2.128', owner, since: '2026-05-01T09:58:30.000Z', because: 'MemberLost', member: 'n1' }],
      interfaces: ['eth0'],
      ...more,
    },
  },
})

describe('explain', () => {
  test('of nodes in two routed subnets, the one in the subnet of the address answers, and nobody disagrees', async () => {
    const from = (node: string, owner: string, inSubnet: boolean) =>
      said(node, owner, { addresses: [{ address: '192.0.2.128', owner, since: AT, because: 'Vacant', member: null, inSubnet }] })
    const replies = [from('n1', 'n1', false), from('n2', 'n2', true), from('n3', 'n1', false)]
    const { explanation } = await explained(LAN + serviceYaml('web', { ip: '192.0.2.128' }), {}, replies)
    expect(explanation.announcement).toMatchObject({ owners: [{ node: 'n2' }], notes: [] })
  })

  test('a Service with a resting address, whether it exists or not', async () => {
    const kept = resting(128, 'web')
    const { text, explanation } = await explained(LAN + serviceYaml('web', { spec: ', loadBalancerClass: none' }), {}, [], kept)
    expect(explanation.rests).toEqual([{ address: '192.0.2.128', pool: 'lan', until: '2026-05-02T10:00:00Z' }])
    expect(text).toContain('  Cool-down     192.0.2.128 of pool lan, kept for it until 2026-05-02T10:00:00Z\n')
    await expect(explained(LAN, {}, [], kept)).rejects.toThrow(
      'There is no Service shop/web of type LoadBalancer in the test. 192.0.2.128 is kept for it until 2026-05-02T10:00:00Z.',
    )
  })

  test('a Service that has its address: its owner, computed', async () => {
    const { text } = await explained(LAN + NODES + serviceYaml('web', { ip: '192.0.2.128' }) + endpointsYaml('web', 'n1'))
    expect(
      text,
    ).toBe(`shop/web should be announced at 192.0.2.128 by n2, but no speaker confirms it; to test a connection, run clarion explain shop/web --connect.

Service shop/web
  External IP   192.0.2.128
  Ports         80/TCP
  Ready pods    1 on n1

Allocation
  keeps 192.0.2.128 of pool lan

Announcement, computed at 2026-05-01T10:00:00.000Z: no speaker answered
  n2 should announce 192.0.2.128 with ARP
  advertised by L2Advertisement lan
  RANK   NODE   STATE                         FIX
  1      n2     first choice                  -
  2      n1     standby                       -
  -      n3     NodeLabeledExcludeBalancers   -
`)
  })

  test('without a standby, a node that is left out gets its fix', async () => {
    const { text } = await explained(LAN + NODES.replace(nodeYaml('n1'), '') + WITH_ADDRESS + endpointsYaml('web', 'n2'))
    expect(text).toMatch(/n3 +NodeLabeledExcludeBalancers +remove the label/)
  })

  test('manifests without the pods of speakers: the node that answers if they run, as plan says it', async () => {
    const node = '---\n{apiVersion: v1, kind: Node, metadata: {name: n1}}\n'
    const manifests = LAN + node + WITH_ADDRESS + endpointsYaml('web', 'n1')
    const { text } = await explained(manifests)
    expect(text).toContain('\n  n1 should announce 192.0.2.128 with ARP\n')
    expect(text).toMatch(/\n {2}no pod of a speaker is in the test: .* as if each node had one\n$/)
    const { explanation } = await explained(manifests, {
      client: new FixtureApi([], () => true).client,
    })
    expect(explanation.announcement.no?.why).toBe('NoSpeaker')
    expect(explanation.announcement.notes).toEqual(['no pod of a speaker was found: check --speaker-labels'])
  })

  test('an IPv6 address is answered with NDP', async () => {
    const six = poolYaml('six', '2001:db8::/120') + advertisementYaml('six')
    const web = serviceYaml('web', { spec: ', ipFamilies: [IPv6]', ip: '2001:db8::5' })
    const { text } = await explained(six + NODES + web + endpointsYaml('web', 'n1'))
    expect(text).toMatch(/\n {2}n\d should announce 2001:db8::5 with NDP\n/)
  })

  test('a waiting Service: every pool that was tried, in order, and the remedies', async () => {
    const others = poolYaml('manual', '192.0.2.140/30', ', autoAssign: false') + poolYaml('six', '2001:db8::/120')
    const taken = serviceYaml('old', { ip: '192.0.2.128' }) + serviceYaml('web', { day: '02' })
    const { text } = await explained(LAN + others + NODES + taken)
    expect(text).toContain(`Allocation
  gets no address
  PoolsExhausted: no available IPs
  Fix: add IPv4 addresses to a pool that assigns automatically, or release some: \`clarion pools -o wide\` lists their Services
  POOL     ANSWER          FAMILY   FIX
  lan      Full            ipv4     add addresses
  six      NoSuchFamily    ipv4     add addresses of this family
  manual   NotAutoAssign   -        request it: metallb.io/address-pool: manual
`)
    expect(text).toMatch(/ {2}NoIPAllocated: the Service has no address\n$/) // not: "clarion explain shows why"
  })

  test('a Service that requests a full pool is not told to request it', async () => {
    const manual = poolYaml('manual', '192.0.2.140/32', ', autoAssign: false') + serviceYaml('old', { ip: '192.0.2.140' })
    const { text } = await explained(manual + serviceYaml('web', { day: '02', annotations: 'metallb.io/address-pool: manual' }))
    expect(text).toMatch(/manual +Full +ipv4 +add addresses\n/)
  })

  test.each([
    [
      'whose IP is held',
      'MassReleaseHeld',
      serviceYaml('web', { ip: '192.0.2.77', annotations: 'metallb.io/ip-allocated-from-pool: lan' }),
    ],
    ['that requests an IP', 'OutsideEveryPool', serviceYaml('web', { spec: ', loadBalancerIP: 192.0.2.77' })],
  ])('a Service %s is not told to request another pool', async (_, why, web) => {
    const { explanation, text } = await explained(LAN + poolYaml('manual', '192.0.2.140/30', ', autoAssign: false') + web)
    expect(explanation.decision.no?.why).toBe(why)
    expect(text).toMatch(/manual +NotAutoAssign +- +-\n/)
  })

  test('a stand-in is named with the node that keeps the traffic', async () => {
    const held = { address: '192.0.2.128', owner: 'n2', since: AT, because: 'StandsIn', member: 'n1', standsInFor: 'n1' }
    const candidates = { items: [{ node: 'n1', rank: 1, standing: 'NoSpeaker' }], more: 0 }
    const { text } = await explained(LAN + WITH_ADDRESS, {}, [said('n2', 'n2', { addresses: [held], candidates })])
    expect(text).toContain('traffic stays on n1: n2 answers ARP for it while its speaker restarts')
    expect(text).toMatch(/n1 +NoSpeaker +wait: its speaker restarts\n/)
  })

  test('a stand-in is named too if only its ServiceL2Status can be read', async () => {
    const connection = await testCluster(LAN + NODES + WITH_ADDRESS + endpointsYaml('web', 'n2'))
    const announced = new Map([['shop/web', [{ node: 'n1', interfaces: ['eth0'], lastMove: 'StandsIn n2', standsInFor: 'n2' }]]])
    Object.defineProperty(connection.facts, 'announced', { value: announced })
    const text = renderExplanation(await explainService('shop/web', connection, AT), PLAIN)
    expect(text).toContain('traffic stays on n2: n1 answers ARP for it while its speaker restarts')
    expect(text).toMatch(/n2 +NoSpeaker +wait: its speaker restarts\n/)
  })

  test('the candidates stand in the order of a takeover, and a lost node is none although gossip still has it', async () => {
    const standings = ['Returning', 'Cordoned', 'Owner', 'NotOwner']
    const candidates = { items: standings.map((standing, i) => ({ node: `n${i + 1}`, rank: i + 1, standing })), more: 0 }
    const [reply, lost] = [said('n3', 'n3', { candidates }), [{ node: 'n1', since: AT }]]
    const { answer } = toStateReply(reply)
    const state = { from: 'n3', answer: { status: 200, body: { ...('body' in answer ? Object(answer.body) : {}), lost } } }
    const ask = async (path: string) => [path === '/state' ? state : reply]
    const { explanation } = await explained(LAN + NODES + nodeYaml('n4') + WITH_ADDRESS, { ask })
    expect(explanation.announcement.candidates.map(({ node, standing }) => `${node} ${standing}`)).toEqual([
      'n3 Owner',
      'n4 NotOwner',
      'n2 Cordoned',
      'n1 NoSpeaker',
    ])
  })

  test('kinds and fields of a folder that no program reads are among the notes', async () => {
    const unknownNames = ['IpAddressPool/lan: metallb.io has no kind IpAddressPool']
    expect((await explained(serviceYaml('web'), { unknownNames })).explanation.notes).toEqual(unknownNames)
  })

  test('a PreferDualStack Service whose pool has one family: the reason is about its second address', async () => {
    const web = serviceYaml('web', { spec: ', ipFamilyPolicy: PreferDualStack', ip: '192.0.2.128' })
    expect((await explained(poolYaml('lan', '192.0.2.128/30') + web)).text).toContain(`
  keeps 192.0.2.128 of pool lan
  no second address, PoolLacksFamily: no available IPs in pool lan: it has no IPv6 addresses
  Fix: add IPv6 addresses to pool lan, or request another pool
`)
  })

  test('a Service that no pool is for is not advised to add addresses', async () => {
    const excluded = [', autoAssign: false', ', serviceAllocation: {namespaces: [prod]}']
    for (const more of excluded) {
      const { explanation } = await explained(poolYaml('lan', '192.0.2.128/30', more) + serviceYaml('web'))
      expect(explanation.decision.no).toMatchObject({
        why: 'PoolsExhausted',
        message: 'no pool assigns IPs to it automatically',
        remedy: expect.stringMatching(/let a pool assign to it: .*autoAssign.*serviceAllocation/),
      })
      expect(explanation.decision.no?.remedy.startsWith('request pool lan ')).toBe(more.includes('autoAssign'))
    }
  })

  test('a Service that waits behind an older one gets that reason: the rules see all waiting ones', async () => {
    const { explanation } = await explained(LAN + serviceYaml('old') + serviceYaml('web', { day: '02' }))
    expect(explanation.decision.no?.why).toBe('PoolsExhausted')
  })

  test('a Service that waits only because no controller runs', async () => {
    const { explanation } = await explained(LAN + serviceYaml('web'), { lease: 'absent' })
    expect(explanation.decision).toMatchObject({ decision: 'Granted', addresses: ['192.0.2.128'], how: 'Automatic' })
    expect(explanation.notes).toEqual([expect.stringMatching(/no controller has led here yet/)])
    const { explanation: inFolder } = await explained(LAN + serviceYaml('web'))
    expect(inFolder.notes).toEqual([expect.stringMatching(/no controller has written it yet\. Is one running\?$/)])
  })

  test('a Service with externalIPs, which request nothing', async () => {
    const notes = async (more: string) => {
      const web = serviceYaml('web', { spec: `, externalIPs: [192.0.2.128]${more}`, ip: '192.0.2.128' })
      return (await explained(LAN + web)).explanation.notes
    }
    expect(await notes('')).toEqual([expect.stringMatching(/^field spec\.externalIPs requests no address/)])
    expect(await notes(', loadBalancerIP: 192.0.2.128')).toEqual([])
  })

  test('from the speakers: the holder’s answer counts, with its time and reason', async () => {
    const replies = [said('n1', null), said('n2', 'n2'), { from: 'n3', answer: { failure: 'no answer within 5 s' } }]
    const { text } = await explained(LAN + serviceYaml('web', { ip: '192.0.2.128' }) + endpointsYaml('web', 'n1'), {}, replies)
    expect(text).toContain(`Announcement, as the speakers reported at 2026-05-01T10:00:00.000Z
  n2 has announced 192.0.2.128 on eth0 with ARP for 90s, since n1 was lost
  advertised by L2Advertisement lan
  RANK   NODE   STATE          FIX
  1      n2     announces it   -
  n1 and n2 disagree
  n3 did not answer: no answer within 5 s
`)
  })

  test('the holder on each link, if they differ', async () => {
    const at = { address: '192.0.2.128', since: '2026-05-01T09:58:30.000Z' }
    const holders = [
      { interface: 'eth0', node: 'n2' },
      { interface: 'eth1', node: 'n1' },
    ]
    const onLan = said('n2', 'n2', { addresses: [{ ...at, owner: 'n2', because: 'MemberLost', member: 'n1', holders }] })
    const elsewhere = { addresses: [{ ...at, owner: 'n1', because: 'Vacant', member: null }], interfaces: ['eth1'] }
    const both = await explained(LAN + NODES + WITH_ADDRESS, {}, [onLan, said('n1', 'n1', elsewhere)])
    expect(both.text).toContain(`
  n1 has announced 192.0.2.128 on eth1 with ARP for 90s
  n2 has announced 192.0.2.128 on eth0 with ARP for 90s, since n1 was lost
`)
    expect(both.text).not.toContain('sees it otherwise')
    const connection = await openCluster(LAN + NODES + WITH_ADDRESS, {}, [onLan])
    Object.defineProperty(connection.facts, 'announced', {
      value: new Map([['shop/web', [{ node: 'n1', interfaces: ['eth1'] }]]]),
    })
    expect(renderExplanation(await explainService('shop/web', connection, AT), PLAIN)).toContain(
      '  n1 announces 192.0.2.128 on eth1 with ARP\n',
    )
  })

  test.each([
    [{}, 'another machine (02:00:00:00:00:99)', 'give that machine another address'],
    [{ node: 'n1' }, 'node n1 (02:00:00:00:00:99)', 'on n1, run: ip address show to 192.0.2.128.'],
  ])('another machine that answers as well: %j', async (of, who, remedy) => {
    const conflict = { mac: '02:00:00:00:00:99', interface: 'eth0', ...of }
    const at = {
      address: '192.0.2.128',
      owner: 'n2',
      since: '2026-05-01T09:58:30.000Z',
      because: 'Vacant',
      member: null,
      conflict,
    }
    const { text } = await explained(LAN + NODES + WITH_ADDRESS, {}, [said('n2', 'n2', { addresses: [at] })])
    expect(text).toContain(`${who} answers for 192.0.2.128 too, on eth0 of n2: ${remedy}`)
  })

  test('an owner that cannot be reached, from its ServiceL2Status', async () => {
    const reports = [
      { node: 'n2', interfaces: ['eth0'], lastMove: 'MemberLost n1' },
      { node: 'n9', interfaces: ['eth0'] },
    ]
    const ask = async (owner: string | null) => {
      const candidates = { items: [{ node: 'n9', rank: 1, standing: 'NoSpeaker' }], more: 0 }
      const connection = await openCluster(LAN + NODES + WITH_ADDRESS, {}, [said('n3', owner, { candidates })])
      const facts = { ...connection.facts, services: connection.facts.services, announced: new Map([['shop/web', reports]]) }
      return renderExplanation(await explainService('shop/web', { ...connection, facts }, AT), PLAIN)
    }
    expect(await ask('n2')).toContain('\n  n2 announces 192.0.2.128 on eth0 with ARP, since n1 was lost\n')
    expect(await ask('n2')).not.toContain('n9 announces')
    expect(await ask(null)).toContain('\n  n2 announces 192.0.2.128 on eth0 with ARP, since n1 was lost\n')
  })

  test('after a power loss it names the owner that `owners` names, and not the dead node with its status', async () => {
    const announced = new Map([['shop/web', ['n1', 'n2'].map((node) => ({ node, interfaces: ['eth0'] }))]])
    const connection = await openCluster(LAN + NODES + WITH_ADDRESS, {}, [said('n2', 'n2')])
    const facts = { ...connection.facts, services: connection.facts.services, announced }
    const { announcement } = await explainService('shop/web', { ...connection, facts }, AT)
    expect(announcement).toMatchObject({ owners: [{ node: 'n2' }], notes: [] })
  })

  test('two nodes that answer and do not know of each other', async () => {
    const { text } = await explained(LAN + NODES + WITH_ADDRESS, {}, [said('n1', 'n1'), said('n2', 'n2')])
    expect(text).toContain('n1 has announced 192.0.2.128 on eth0 with ARP')
    expect(text).toContain('n2 has announced 192.0.2.128 on eth0 with ARP')
    expect(text).toContain('n2 and n1 disagree')
  })

  test('a speaker of another version is understood as far as possible, or named', async () => {
    const later = said('n2', 'n2', { refused: 'SunSpots', weather: 'fine' })
    const { explanation } = await explained(LAN + serviceYaml('web'), {}, [later])
    expect(explanation.announcement.no).toMatchObject({ why: 'SunSpots', remedy: expect.stringContaining('version') })
    const broken = said('n2', 'n2', { addresses: 'many' })
    const { explanation: computed } = await explained(LAN + serviceYaml('web'), {}, [broken])
    expect(computed.announcement).toMatchObject({
      from: 'computed',
      notes: [expect.stringContaining('does not fit this version')],
    })
  })

  test('faults of the configuration come first, because nothing else is known then', async () => {
    const { text } = await explained(poolYaml('lan', '192.0.2.300/32') + serviceYaml('web'))
    expect(text).toContain('Notes\n  the configuration is refused, and the last valid one stays in force: IPAddressPool/lan')
    expect(text).toContain('PoolsUnknown')
  })

  test('BGP faults are reported', async () => {
    const wrong = `---\n{apiVersion: metallb.io/v1beta1, kind: BGPAdvertisement, metadata: {name: tor, namespace: metallb-system}, spec: {peers: [a, a]}}\n`
    const { explanation } = await explained(LAN + NODES + wrong + serviceYaml('web', { ip: '192.0.2.128' }))
    expect(explanation.notes).toEqual([
      expect.stringMatching(/^the BGP objects are refused, and the last valid ones stay in force: BGPAdvertisement\/tor/),
    ])
    const unread = new Map([['BGPPeer', { unread: 'BGPPeer', why: 'Forbidden', message: 'no' } as const]])
    const { explanation: blind } = await explained(LAN + NODES + wrong + serviceYaml('web', { ip: '192.0.2.128' }), { unread })
    expect(blind.notes).toEqual(['the BGP objects are not checked: BGPPeer may not be listed'])
    const { explanation: idle } = await explained(LAN + NODES + serviceYaml('web', { ip: '192.0.2.128' }), { unread })
    expect(idle.notes).toEqual([])
  })

  test('kinds that may not be listed are not guessed', async () => {
    const unread = new Map([['Node', { unread: 'Node', why: 'Forbidden', message: 'no' } as const]])
    const { explanation } = await explained(LAN + serviceYaml('web', { ip: '192.0.2.128' }), { unread })
    expect(explanation.announcement).toMatchObject({
      from: 'unknown',
      notes: [expect.stringContaining('Node may not be listed')],
    })
    expect(explanation.notes).toEqual([expect.stringMatching(/^You may not list Node objects: .*clarion-view/)])
  })

  test('in the controller’s pod: the statuses show the announcing node, and a note names the account that may read no more', async () => {
    const message = 'endpointslices is forbidden: User "system:serviceaccount:metallb-system:controller" cannot list resource'
    const unread = new Map([['EndpointSlice', { unread: 'EndpointSlice', why: 'Forbidden', message } as const]])
    const connection = await testCluster(LAN + NODES + serviceYaml('web', { ip: '192.0.2.128' }))
    const announced = new Map([['shop/web', [{ node: 'n2', interfaces: ['eth0'] }]]])
    const explanation = await explainService('shop/web', { ...connection, facts: { ...connection.facts, announced }, unread }, AT)
    expect(renderExplanation(explanation, PLAIN)).toContain(`Announcement, as ServiceL2Status objects reported at ${AT}
  n2 announces 192.0.2.128 on eth0 with ARP
  the nodes that may announce it cannot be computed: EndpointSlice may not be listed
`)
    expect(explanation.notes).toEqual([
      `The account metallb-system:controller may not list EndpointSlice objects; run clarion with your own kubeconfig, or bind a role to it: the role clarion-view (docs/command-line.md#rights) allows it (${message}).`,
    ])
  })

  test('a missing Service gives one sentence, with the one that is probably meant', async () => {
    const missing = (key: string, manifests: string) => testCluster(manifests).then((there) => explainService(key, there, AT))
    await expect(missing('shop/web', LAN)).rejects.toThrow(/^There is no Service shop\/web of type LoadBalancer in the test\.$/)
    const there = LAN + serviceYaml('web')
    for (const key of ['default/web', 'svc/web', 'shop/wbe'])
      await expect(missing(key, there)).rejects.toThrow('in the test: did you mean shop/web?')
  })

  test('a Service that cannot be read is not called missing', async () => {
    const explaining = async (manifests: string) => explainService('shop/web', await testCluster(manifests), AT)
    const mistyped = serviceYaml('web').replace('type: LoadBalancer', 'type: Loadbalancer')
    await expect(explaining(LAN + mistyped + serviceYaml('wbe'))).rejects.toThrow(
      /^The Service shop\/web cannot be read: .*all\.yaml:\d+: Service shop\/web: spec\.type: /,
    )
    const twice = serviceYaml('web', { spec: ', type: LoadBalancer' }) // its fault does not have its name
    await expect(explaining(LAN + twice)).rejects.toThrow(
      /^There is no Service shop\/web .* in the test\. It may be among the objects that cannot be read: .*: the key type twice\.$/,
    )
    const elsewhere = poolYaml('lan', '192.0.2.128/32').replace('namespace: metallb-system', 'namespace: default')
    await expect(explaining(elsewhere)).rejects.toThrow(/ in the test\.$/)
  })

  test('an address of a node in the status is the work of another load balancer', async () => {
    const node = `---\n{apiVersion: v1, kind: Node, metadata: {name: n1}, status: {addresses: [{type: InternalIP, address: 192.0.2.11}]}}\n`
    const notes = async (ip: string) => (await explained(LAN + node + serviceYaml('web', { ip }))).explanation.notes
    const foreign = expect.stringMatching(/^192\.0\.2\.11 belongs to node n1: another load balancer has written it/)
    expect(await notes('192.0.2.11')).toContainEqual(foreign)
    expect(await notes('192.0.2.128')).toEqual([])
  })

  test('no remedy adds an address of a node to a pool', async () => {
    const node = (n: number) =>
      `---\n{apiVersion: v1, kind: Node, metadata: {name: n${n}}, status: {addresses: [{type: InternalIP, address: 192.0.2.1${n}}]}}\n`
    const nodes = LAN + node(1) + node(2)
    const stop = 'stop the other load balancer that writes the Service’s external IPs (ServiceLB of K3s: --disable=servicelb)'
    for (const ip of ['192.0.2.11', '192.0.2.11}, {ip: 192.0.2.12']) {
      const { decision, announcement } = (await explained(nodes + serviceYaml('web', { ip }))).explanation
      expect([decision.lost?.remedy, announcement.no?.remedy]).toEqual([stop, stop])
    }
    const asks = serviceYaml('web', { spec: ', loadBalancerIP: 192.0.2.12' })
    const { decision } = (await explained(nodes + asks)).explanation
    expect(decision.no?.remedy).toBe('request an address that is in an IPAddressPool: 192.0.2.12 belongs to node n2')
  })

  test('an address that no L2Advertisement covers: the advertisement with a wrong name', async () => {
    const typo = poolYaml('lan', '192.0.2.128/32') + advertisementYaml('lan', 'ipAddressPools: [lam]')
    const { explanation } = await explained(typo + NODES + WITH_ADDRESS + endpointsYaml('web', 'n1'))
    expect(explanation.announcement.no?.why).toBe('NoMatchingAdvertisement')
    expect(explanation.notes).toEqual([
      expect.stringMatching(/^IPAddressPool\/lan, .* no valid advertisement covers it/),
      expect.stringMatching(/^L2Advertisement\/lan, .* there is no IPAddressPool "lam"$/),
    ])
    const ofOthers =
      poolYaml('lan', '192.0.2.128/32') + advertisementYaml('lan', 'serviceSelectors: [{matchLabels: {tier: gold}}]')
    const { explanation: unselected } = await explained(ofOthers + NODES + WITH_ADDRESS + endpointsYaml('web', 'n1'))
    expect(unselected.notes).toEqual([
      expect.stringMatching(/^L2Advertisement\/lan covers the pool, but its spec\.serviceSelectors/),
    ])
    const ofNoNode = poolYaml('lan', '192.0.2.128/32') + advertisementYaml('lan', 'nodeSelectors: [{matchLabels: {rack: a}}]')
    const { explanation: nowhere } = await explained(ofNoNode + nodeYaml('n1') + WITH_ADDRESS + endpointsYaml('web', 'n1'))
    expect([nowhere.announcement.no?.why, nowhere.notes]).toEqual(['NoMatchingAdvertisement', []])
  })
})
