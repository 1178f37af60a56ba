import { describe, expect, test } from '@jest/globals'
import { ip } from '../../../inet/src/testing/addresses.ts'
import { announce } from './announce.ts'
import { advertisement, endpoints, node, rank, type SampleFacts, sampleFacts, selector, service } from './testing/sample-facts.ts'
import {
  type OwnFault,
  readUnanswered,
  standingRemedy,
  type Unanswered,
  unanswered,
  unansweredBecause,
  unansweredText,
} from './unanswered.ts'

const KEY = 'web/shop'
const EXCLUDED = { labels: new Map([['node.kubernetes.io/exclude-from-external-load-balancers', '']]) }
const SIX = ip('2001:db8::5')

interface Case extends SampleFacts {
  /** Nodes whose speakers are heard, if not all of a, b and c. */
  readonly alive?: readonly string[]
  /** From the point of view of node a, the only candidate then. */
  readonly fault?: OwnFault
  readonly message: string
}

/** Every reason why no node answers. */
const CASES: { readonly [W in Unanswered['why']]: Case } = {
  ServiceDeleted: { services: [], message: 'the Service is gone' },
  NotLoadBalancer: { services: [service({ isLoadBalancer: false })], message: 'the type of the Service is not LoadBalancer' },
  OtherClass: { lbClass: 'x', message: 'the loadBalancerClass of the Service belongs to another controller' },
  NoIPAllocated: { services: [service({ ips: [] })], message: 'the Service has no address' },
  InvalidIP: {
    services: [service({ unreadableIps: ['1.2.3'] })],
    message: 'the status of the Service shows an entry that is not an IP address',
  },
  IPNotAllowed: { pools: [], message: 'no IPAddressPool holds all addresses of the Service' },
  NoEndpoints: { slices: [], message: 'no endpoint of the Service is ready' },
  NoMatchingAdvertisement: {
    advertisements: [],
    message: 'no advertisement applies to the Service',
  },
  NodeOutOfService: {
    nodes: [node('a', { outOfService: true })],
    withoutGossip: true,
    message: 'no node answers (a: a taint says that it is out of service)',
  },
  NodeLabeledExcludeBalancers: {
    nodes: [node('a', EXCLUDED), node('b', EXCLUDED)],
    message: 'no node answers (a, b: a label excludes it from load balancers)',
  },
  NoLocalEndpoints: {
    services: [service({ onlyLocalEndpoints: true })],
    slices: [endpoints(KEY, [], true)],
    nodes: [node('a')],
    message: 'no node answers (a: externalTrafficPolicy is Local, and no endpoint on the node is ready)',
  },
  NoCandidate: { nodes: [], message: 'the cluster has no Node' },
  NoSpeaker: { nodes: [node('a')], alive: ['b'], message: 'no node answers (a: its speaker is not in the gossip cluster)' },
  ConfigNotLoaded: { fault: 'ConfigNotLoaded', message: 'no node answers (a: its speaker has no valid configuration)' },
  NoLinks: { fault: 'NoLinks', message: 'no node answers (a: none of its interfaces may announce)' },
  LinksCut: { fault: 'LinksCut', message: 'no node answers (a: none of its interfaces has a carrier)' },
  InterfaceMissing: {
    fault: 'InterfaceMissing',
    message: 'no node answers (a: it has none of the interfaces that the L2Advertisement names)',
  },
  AddressConflict: {
    fault: 'AddressConflict',
    message:
      'no node answers (a: another machine answers for the address, and keeps it because it is the default gateway or the pool says so)',
  },
  SocketClosed: { fault: 'SocketClosed', message: 'no node answers (a: its speaker cannot open a packet socket)' },
}

const judged = ({
  alive = ['a', 'b', 'c'],
  fault,
  message: _,
  ...sample
}: Omit<Case, 'message'> & { readonly message?: string }) => {
  const facts = sampleFacts(fault === undefined ? sample : { nodes: [node('a')], ...sample })
  return unanswered(announce(facts, KEY, rank), new Set(alive), fault && { node: 'a', why: fault })
}

describe('no node answers', () => {
  test.each(Object.entries(CASES))('%s', (why, given) => {
    const reason = judged(given)
    expect(reason).toEqual({ why, message: given.message, remedy: expect.stringMatching(/^[a-z].{8,}[^.]$/) })
    if (reason !== undefined) expect(readUnanswered(unansweredText(reason))).toEqual(reason)
    expect(reason?.remedy).not.toContain('metallb-system') // Clarion may run in another namespace
  })

  test('if each family has its own reason, all of them are said', () => {
    const far = advertisement({ nodeSelectors: [selector({ rack: 'r1' })] })
    const nodes = [node('a', EXCLUDED), node('c')]
    expect(judged({ nodes, advertisements: [far] })).toEqual({
      why: 'NoCandidate',
      message:
        'no node answers (a: a label excludes it from load balancers; c: no L2Advertisement of the Service selects the node)',
      remedy: ['NodeLabeledExcludeBalancers', 'NoMatchingAdvertisement'].map(standingRemedy).join('; or '),
    })
  })
})

test('if a node answers, no reason is said, in either family', () => {
  expect(judged({})).toBeUndefined()
  expect(judged({ services: [service({ ips: [ip('192.0.2.40'), SIX] })] })).toBeUndefined()
})

test('alone, it is a message with its reason; a reason of a later version has one as well', () => {
  const { message, remedy } = unansweredBecause('NoEndpoints')
  expect(unansweredText({ why: 'NoEndpoints', message, remedy })).toBe(
    'NoEndpoints: no endpoint of the Service is ready. Check the selector of the Service and the readiness of its pods.',
  )
  for (const word of ['SunSpots', 'constructor'])
    expect([standingRemedy(word), unansweredBecause(word).remedy]).toEqual(Array(2).fill(expect.stringContaining('version')))
})
