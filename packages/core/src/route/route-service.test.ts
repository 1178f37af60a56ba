import { expect, test } from '@jest/globals'
import { ip } from '../../../inet/src/testing/addresses.ts'
import { endpoints, node, type SampleFacts, service } from '../announce/testing/sample-facts.ts'
import type { BgpObjects } from '../config/objects.ts'
import { bgpAdvertisementObject as advertise, inRack, peerObject } from '../config/testing/objects.ts'
import { routeService } from './route-service.ts'
import { routedFacts } from './testing/routed-facts.ts'

const KEY = 'web/shop'
const HOST = '192.0.2.40/32 to tor'
const LOCAL = { services: [service({ onlyLocalEndpoints: true })] }
const DUAL = { services: [service({ ips: [ip('192.0.2.40'), ip('2001:db8::40')] })] }
const CORDONED = { nodes: [node('a', { unschedulable: true })] }
const UNAVAILABLE = { nodes: [node('a', { networkUnavailable: true }), node('b')] }
const EXCLUDED = { nodes: [node('a', { labels: new Map([['node.kubernetes.io/exclude-from-external-load-balancers', '']]) })] }
const ready = (...counts: number[]) => ({
  slices: counts.map((count) => ({ ...endpoints(KEY, ['b', 'a']), readyCounts: [9, count] })),
})
const only = (spec: Parameters<typeof advertise>[1], annotations = {}) => ({
  advertisements: [{ ...advertise('x', spec), annotations }],
})
const WITH_HOSTS = only({ aggregationLength: 24 }, { 'clarion.dev/host-routes': 'true' })
const IGNORING = only({}, { 'clarion.dev/ignore-cordon': 'true' })
const WEIGHED = only({}, { 'clarion.dev/bandwidth-per-endpoint': '100' })
const prefer = (localPref: number, peers: string[]) => advertise(`p${localPref}`, { localPref, peers, serviceSelectors: [{}] })
const TWO = [peerObject('tor'), peerObject('spine')]

function describeRoutes(written: Partial<BgpObjects>, over: SampleFacts): string {
  const routed = routeService(routedFacts(written, over), KEY, over.nodes?.[0] ?? node('a'))
  if ('why' in routed) return routed.why
  const texts = routed.offers.map(({ prefix, peers, lowered, bandwidthMbps }) =>
    [prefix, 'to', ...peers, ['', 'lowered', 'lowered twice'][lowered], bandwidthMbps].filter(Boolean).join(' '),
  )
  return texts.join(', ')
}

test.each<[string, Partial<BgpObjects>, SampleFacts, string]>([
  ['every peer gets a host route', { peers: TWO }, {}, '192.0.2.40/32 to spine tor'],
  ['an advertisement names its peers', { peers: TWO, ...only({ peers: ['tor'] }) }, {}, HOST],
  ['an advertisement selects Services', only({ serviceSelectors: [inRack('r1')] }), {}, 'NoBGPAdvertisement'],
  ['an advertisement names its pools', only({ ipAddressPools: ['other'] }), {}, 'NoBGPAdvertisement'],
  ['an advertisement selects nodes', only({ nodeSelectors: [inRack('r1')] }), {}, 'NodeNotSelected'],
  ['a peer selects nodes', { peers: [peerObject('tor', { nodeSelectors: [inRack('r1')] })] }, {}, 'NoPeer'],
  ['a session carries its own family', {}, DUAL, HOST],
  [
    'an unnumbered session carries both',
    { peers: [peerObject('tor', { peerAddress: '', interface: 'eth0' })] },
    DUAL,
    `${HOST}, 2001:db8::40/128 to tor`,
  ],
  [
    'each family has its aggregation length',
    { peers: [peerObject('tor', { dualStackAddressFamily: true })], ...only({ aggregationLength: 27, aggregationLengthV6: 64 }) },
    DUAL,
    '192.0.2.32/27 to tor, 2001:db8::/64 to tor',
  ],
  ['a Service needs an endpoint', {}, { slices: [] }, 'NoEndpoints'],
  ['policy Cluster takes an endpoint elsewhere', {}, { slices: [endpoints(KEY, ['b'])] }, HOST],
  ['policy Local needs one here', {}, { ...LOCAL, slices: [endpoints(KEY, ['b'])] }, 'NoLocalEndpoints'],
  ['the exclude label withdraws', {}, EXCLUDED, 'NodeLabeledExcludeBalancers'],
  ['the exclude label can be ignored', {}, { ...EXCLUDED, ignoreExcludeLB: true }, HOST],
  ['a node without a pod network withdraws', {}, UNAVAILABLE, 'NodeNetworkUnavailable'],
  ['it stays if no other node has an endpoint', {}, { ...UNAVAILABLE, ...LOCAL, slices: [endpoints(KEY, ['a'])] }, HOST],
  [
    'it stays if no node has a pod network',
    {},
    { nodes: ['a', 'b'].map((name) => node(name, { networkUnavailable: true })) },
    HOST,
  ],
  [
    'a cordon and ill health add up',
    {},
    { nodes: [node('a', { unschedulable: true, mayNotForward: true })] },
    `${HOST} lowered twice`,
  ],
  [
    'the exclude label with the value false does not withdraw',
    {},
    { nodes: [node('a', { labels: new Map([['node.kubernetes.io/exclude-from-external-load-balancers', 'false']]) })] },
    HOST,
  ],
  [
    'a shutdown lowers policy Local too',
    {},
    { ...LOCAL, ...ready(1), nodes: [node('a', { isShuttingDown: true })] },
    `${HOST} lowered`,
  ],
  ['a cordon lowers policy Cluster', {}, CORDONED, `${HOST} lowered`],
  ['an advertisement can ignore a cordon', IGNORING, CORDONED, HOST],
  [
    'it does not ignore a shutdown',
    IGNORING,
    { nodes: [node('a', { unschedulable: true, isShuttingDown: true })] },
    `${HOST} lowered`,
  ],
  ['it does not ignore terminating endpoints', IGNORING, { ...LOCAL, ...ready(0, 0) }, `${HOST} lowered`],
  ['a cordon leaves policy Local alone', {}, { ...LOCAL, ...CORDONED }, HOST],
  ['terminating endpoints lower policy Local', {}, { ...LOCAL, ...ready(0, 0) }, `${HOST} lowered`],
  ['one ready endpoint is enough', {}, { ...LOCAL, ...ready(0, 1) }, HOST],
  ['an aggregate goes alone by default', only({ aggregationLength: 24 }), LOCAL, '192.0.2.0/24 to tor'],
  ['policy Local gets host routes on request', WITH_HOSTS, LOCAL, `192.0.2.0/24 to tor, ${HOST}`],
  ['policy Cluster needs no host routes', WITH_HOSTS, {}, '192.0.2.0/24 to tor'],
  ['the bandwidth follows the ready endpoints', WEIGHED, { ...LOCAL, ...ready(2, 1) }, `${HOST} 300`],
  ['policy Cluster has no bandwidth', WEIGHED, ready(2), HOST],
  [
    'two preferences for one peer conflict',
    { advertisements: [prefer(1, []), prefer(2, ['tor'])] },
    {},
    'ConflictingAdvertisements',
  ],
  [
    'two peers may have two preferences',
    { peers: TWO, advertisements: [prefer(1, ['tor']), prefer(2, ['spine'])] },
    {},
    `${HOST}, 192.0.2.40/32 to spine`,
  ],
])('%s', (_, written, over, expected) => expect(describeRoutes(written, over)).toBe(expected))
