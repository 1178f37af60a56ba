import { describe, expect, test } from '@jest/globals'
import fc from 'fast-check'
import { ip } from '../../../inet/src/testing/addresses.ts'
import { type Announcement, announce, interfacesOn, listWanted } from './announce.ts'
import type { AnnounceFacts } from './facts.ts'
import { tableEntry } from './table-entry.ts'
import { advertisement, cidr, endpoints, node, pool, rank, sampleFacts, selector, service } from './testing/sample-facts.ts'

const KEY = 'web/shop'
const labelled = (value: string) => ({ labels: new Map([['node.kubernetes.io/exclude-from-external-load-balancers', value]]) })
const rack = (name: string) => ({ labels: new Map([['rack', name]]) })

function announced(facts: AnnounceFacts): Announcement {
  const decision = announce(facts, KEY, rank)
  if ('why' in decision) throw new Error(`not announced: ${decision.why}`)
  return decision
}

test('the sample is announced, by the order of its address', () => {
  expect(announced(sampleFacts())).toMatchObject({
    service: KEY,
    ips: ['192.0.2.40'],
    pool: 'pool',
    candidates: ['a', 'b', 'c'].sort((x, y) => (rank(x, ip('192.0.2.40')) < rank(y, ip('192.0.2.40')) ? -1 : 1)),
    outOfTheRunning: [],
  })
})

test.each(['false', 'False', '0'])('a node whose exclude label is %s keeps its rank, but comes last beside MetalLB', (value) => {
  const { candidates } = announced(sampleFacts())
  const [first = '', second = '', third = ''] = candidates
  const nodes = [node(first, labelled(value)), node(second), node(third)]
  const entryOf = (facts: AnnounceFacts) => tableEntry(announced(facts), ip('192.0.2.40'), node('a'))
  expect(entryOf(sampleFacts({ nodes }))).toMatchObject({ preferred: candidates, candidates: [second, third, first] })
  expect(entryOf(sampleFacts({ nodes, ignoreExcludeLB: true }))).toEqual(entryOf(sampleFacts()))
})

test('a node that shuts down is avoided with any traffic policy, unless all do', () => {
  const shuttingDown = (...names: string[]) => ({
    nodes: ['a', 'b'].map((name) => node(name, names.includes(name) ? { isShuttingDown: true } : {})),
  })
  const local = {
    services: [service({ onlyLocalEndpoints: true, staysOnTermination: true })],
    slices: [endpoints(KEY, ['a', 'b'])],
  }
  expect(listWanted(announced(sampleFacts(shuttingDown('a'))))).toEqual(['b'])
  expect(listWanted(announced(sampleFacts({ ...local, ...shuttingDown('b') })))).toEqual(['a'])
  expect(announced(sampleFacts(shuttingDown('a', 'b'))).terminating).toBeUndefined()
})

test('a preference counts only on the nodes that its advertisement selects', () => {
  const preferences = [{ weight: 50, selector: selector({ disk: 'ssd' }) }]
  const advertisements = [
    advertisement({ name: 'all' }),
    advertisement({ nodeSelectors: [selector({ rack: '1' })], preferences }),
  ]
  const withLabels = (rack: string) => ({ labels: new Map(Object.entries({ disk: 'ssd', rack })) })
  const [first = '', second = '', last = ''] = announced(sampleFacts()).candidates
  const orderWithLastIn = (rack: string) =>
    announced(sampleFacts({ advertisements, nodes: [node(first), node(second), node(last, withLabels(rack))] })).candidates
  expect(orderWithLastIn('1')).toEqual([last, first, second])
  expect(orderWithLastIn('2')).toEqual([first, second, last])
})

test('an address that avoidBuggyIPs excludes is announced as long as a Service holds it', () => {
  const ips = [ip('192.0.2.255')]
  const facts = sampleFacts({ services: [service({ ips })], pools: [pool({ avoidBuggyIps: true })] })
  expect(announced(facts)).toMatchObject({ ips, pool: 'pool' })
})

describe('no node announces', () => {
  const refusals: readonly (readonly [why: object, facts: AnnounceFacts])[] = [
    [{ why: 'ServiceDeleted' }, sampleFacts({ services: [] })],
    [{ why: 'NotLoadBalancer' }, sampleFacts({ services: [service({ isLoadBalancer: false })] })],
    [{ why: 'OtherClass', class: 'x' }, sampleFacts({ services: [service({ loadBalancerClass: 'x' })] })],
    [{ why: 'OtherClass', class: undefined }, sampleFacts({ lbClass: 'x' })],
    [{ why: 'NoIPAllocated' }, sampleFacts({ services: [service({ ips: [] })] })],
    [{ why: 'InvalidIP', unreadable: ['1.2.3'] }, sampleFacts({ services: [service({ ips: [], unreadableIps: ['1.2.3'] })] })],
    [{ why: 'InvalidIP', unreadable: ['1.2.3'] }, sampleFacts({ services: [service({ unreadableIps: ['1.2.3'] })] })],
    [{ why: 'IPNotAllowed', ips: ['203.0.113.1'] }, sampleFacts({ services: [service({ ips: [ip('203.0.113.1')] })] })],
    [{ why: 'IPNotAllowed' }, sampleFacts({ pools: [] })],
    [{ why: 'NoEndpoints' }, sampleFacts({ slices: [] })],
    [{ why: 'NoEndpoints' }, sampleFacts({ slices: [endpoints(KEY, [])] })],
    [{ why: 'NoMatchingAdvertisement', pool: 'pool' }, sampleFacts({ advertisements: [] })],
    [{ why: 'NoMatchingAdvertisement' }, sampleFacts({ advertisements: [advertisement({ pools: new Set(['other']) })] })],
    [
      { why: 'NoMatchingAdvertisement' },
      sampleFacts({ advertisements: [advertisement({ serviceSelectors: [selector({ app: 'x' })] })] }),
    ],
  ]
  test('there are refusals', () => expect(refusals).not.toHaveLength(0))
  test.each(refusals)('%j', (why, facts) => expect(announce(facts, KEY, rank)).toMatchObject({ service: KEY, ...why }))

  test('a Service whose two addresses are in two pools', () => {
    const ips = [ip('192.0.2.40'), ip('2001:db8::40')]
    const pools = [pool({ name: 'four', cidrs: [cidr('192.0.2.0/24')] }), pool({ name: 'six', cidrs: [cidr('2001:db8::/64')] })]
    expect(announce(sampleFacts({ services: [service({ ips })], pools }), KEY, rank)).toMatchObject({ why: 'IPNotAllowed', ips })
  })
})

test('a node with the condition NetworkUnavailable comes after all others, also after a cordoned one', () => {
  const [first = '', second = ''] = announced(sampleFacts({ nodes: [node('a'), node('b')] })).candidates
  const nodes = [node(first, { networkUnavailable: true }), node(second, { unschedulable: true })]
  expect(announced(sampleFacts({ nodes }))).toMatchObject({
    candidates: [second, first],
    lasting: [second],
    unavailable: [first],
  })
})

describe('a node cannot announce', () => {
  const out = (facts: AnnounceFacts) => announced(facts).outOfTheRunning
  test('with the taint out-of-service, if no gossip knows who is alive', () => {
    const facts = sampleFacts({ nodes: [node('a'), node('b', { outOfService: true })] })
    expect(out(facts)).toEqual([])
    expect(out({ ...facts, withoutGossip: true })).toEqual([{ node: 'b', why: 'NodeOutOfService' }])
  })
  test('but a cordoned node can: it comes last, unless all are cordoned', () => {
    const facts = (...cordoned: readonly string[]) =>
      announced(sampleFacts({ nodes: ['a', 'b'].map((name) => node(name, { unschedulable: cordoned.includes(name) })) }))
    expect(facts()).toMatchObject({ outOfTheRunning: [] })
    expect([facts('a').lasting, facts('b').lasting]).toEqual([['b'], ['a']])
    expect([facts().lasting, facts('a', 'b').lasting]).toEqual([undefined, undefined])
  })
  test.each(['', 'true', 'no'])('with the exclude label set to %j, unless that label is ignored', (value) => {
    const nodes = [node('a'), node('b', labelled(value))]
    expect(out(sampleFacts({ nodes }))).toEqual([{ node: 'b', why: 'NodeLabeledExcludeBalancers' }])
    expect(out(sampleFacts({ nodes, ignoreExcludeLB: true }))).toEqual([])
  })
  test('if no advertisement selects it; any selector of any advertisement is enough', () => {
    const nodes = [node('a', rack('1')), node('b', rack('2')), node('c', rack('3')), node('d')]
    const advertisements = [
      advertisement({ nodeSelectors: [selector({ rack: '1' }), selector({ rack: '2' })] }),
      advertisement({ nodeSelectors: [selector({ rack: '3' })], pools: new Set(['other']) }),
    ]
    expect(out(sampleFacts({ nodes, advertisements }))).toEqual([
      { node: 'c', why: 'NoMatchingAdvertisement' },
      { node: 'd', why: 'NoMatchingAdvertisement' },
    ])
  })
  test('with policy Local and no endpoint of its own', () => {
    const services = [service({ onlyLocalEndpoints: true })]
    const slices = [endpoints(KEY, ['a']), endpoints(KEY, ['c'], true)]
    expect(out(sampleFacts({ services, slices }))).toEqual([{ node: 'b', why: 'NoLocalEndpoints' }])
  })
  test('but with policy Cluster any endpoint is enough', () => {
    expect(announced(sampleFacts({ slices: [endpoints(KEY, [], true)] })).candidates).toHaveLength(3)
  })
  test('all nodes: no node announces, and each reason is given', () => {
    const facts = sampleFacts({ services: [service({ onlyLocalEndpoints: true })], slices: [endpoints(KEY, [], true)] })
    expect(announced(facts)).toMatchObject({ candidates: [], outOfTheRunning: [{ node: 'a' }, { node: 'b' }, { node: 'c' }] })
  })
})

test('the first address decides the order for all', () => {
  const [four, six] = [ip('192.0.2.40'), ip('2001:db8::40')]
  const nodes = Array.from({ length: 9 }, (_, i) => node(`n${i}`))
  const order = (ips: readonly (typeof four)[]) => announced(sampleFacts({ services: [service({ ips })], nodes })).candidates
  expect(order([four, six])).toEqual(order([four]))
  expect(order([six, four])).toEqual(order([six]))
  expect(order([six, four])).not.toEqual(order([four, six]))
})

describe('interfaces', () => {
  const on = (name: string, ...advertisements: ReturnType<typeof advertisement>[]) => {
    const self = node('a', rack(name))
    return interfacesOn(announced(sampleFacts({ nodes: [self], advertisements })), self)
  }
  const eth1 = advertisement({ name: 'x', interfaces: ['eth1', 'eth0'] })
  const rack2 = advertisement({ name: 'y', nodeSelectors: [selector({ rack: '2' })], interfaces: ['bond0'] })
  const all = advertisement({ name: 'z', nodeSelectors: [selector({ rack: '3' })] })

  test('are the union over the advertisements that select the node', () => {
    expect(on('1', eth1, rack2, all)).toEqual(['eth0', 'eth1'])
    expect(on('2', eth1, rack2, all)).toEqual(['bond0', 'eth0', 'eth1'])
  })
  test('are all if one advertisement names none', () => expect(on('3', eth1, rack2, all)).toBe('all'))
  test('advertisements of other Services and pools do not count', () => {
    expect(on('1', eth1, advertisement({ pools: new Set(['other']) }))).toEqual(['eth0', 'eth1'])
    expect(on('1', eth1, advertisement({ serviceSelectors: [selector({ app: 'x' })] }))).toEqual(['eth0', 'eth1'])
  })
  test('are none on a node that no advertisement selects', () => {
    const nodes = [node('a', rack('2')), node('b')]
    expect(interfacesOn(announced(sampleFacts({ nodes, advertisements: [rack2] })), node('b'))).toEqual([])
  })
})

test('the order of the facts does not change the result', () =>
  fc.assert(
    fc.property(fc.uniqueArray(fc.constantFrom('a', 'b', 'c', 'd', 'e'), { minLength: 1 }), fc.boolean(), (names, local) => {
      const sample = (order: readonly string[]) =>
        sampleFacts({
          services: [service({ onlyLocalEndpoints: local })],
          nodes: order.map((name) => node(name, { networkUnavailable: name === 'b' })),
          slices: order.map((name) => endpoints(KEY, name === 'c' ? [] : [name])),
        })
      expect(announce(sample(names), KEY, rank)).toEqual(announce(sample(names.toReversed()), KEY, rank))
    }),
  ))

test.each([
  [['d'], ['a']],
  [['a', 'd'], ['b']],
  [['a', 'b', 'd'], ['c']],
])(
  'with the pods on %j terminating, %j is wanted: a ready pod counts more than a cordon or a missing network',
  (terminating, wanted) => {
    // b is cordoned, and c has the condition NetworkUnavailable.
    const lists = { candidates: ['a', 'b', 'd', 'c'], lasting: ['a', 'd'], unavailable: ['c'], terminating }
    expect(listWanted(lists)).toEqual(wanted)
  },
)
