/** test/apiserver/doctor has the cases that one LAN can show. */
import { type Cidr, type Ip, parseCidr, parseIp } from '@clarion/inet'
import { expect, test } from '@jest/globals'
import { checkConnections } from '../checks/connections.ts'
import type { DialResult } from '../cluster/dial.ts'
import type { Evidence } from '../evidence/evidence.ts'
import { evaluateInstallation, listAttempts } from '../verdict.ts'
import { classifyTrial } from './classify-trial.ts'
import { countNeededDials, MAX_DIALS } from './shares.ts'
import type { Failure, Share, Trial } from './trial.ts'

const ip = (text: string) => parseIp(text) as Ip
const cidr = (text: string) => parseCidr(text) as Cidr
const at = (address: string) => ({ own: [{ ip: ip(address), subnet: cidr(`${address}/24`) }] })
const service = { key: 'shop/web', namespace: 'shop', name: 'web', onlyLocalEndpoints: false }
const ranges = (range: string) => ({ sourceRanges: [cidr(range)] })
const policy = (selectsPods: boolean) => ({ policy: { name: 'NetworkPolicy deny', selectsPods } })
const CLOSED = { policy: { name: 'NetworkPolicy deny', selectsPods: true, admitsNobody: true } }
const all = (result: DialResult): Share => ({ result, tried: 1, accepted: Number(result === 'accepted') })
const of12 = (accepted: number, result: DialResult = 'timed out'): Share => ({ result, tried: 12, accepted })
const CONFLICT = { place: 'Way', message: 'another machine answers too', remedy: 'move it' } as const
const REACHED: Trial = {
  service,
  address: ip('192.0.2.128'),
  ports: [{ port: 443, ...all('accepted') }],
  untriedPorts: 0,
  vantage: 'outside',
  node: { name: 'n1', ip: ip('192.0.2.11') },
  reachesNode: true,
  unproven: ['No data was sent.'],
  isRouted: false,
  inSubnet: true,
  failure: undefined,
  ...at('192.0.2.9'),
}
const DROPPED: Failure = {
  port: { name: '', protocol: 'TCP', port: 80, targetPort: 8080, nodePort: 30_080 },
  ...all('timed out'),
  atNodePort: all('timed out'),
  lacksPort: false,
  sourceRanges: [],
  policy: undefined,
}
const REFUSED = { result: 'refused', atNodePort: all('refused') } as const
const AWAY = at('203.0.113.9')
const OTHER_SUBNET = { address: ip('198.51.100.1') }

const sumUp = (trial: Trial) => evaluateInstallation([], [classifyTrial(REACHED), classifyTrial(trial)], ['shop/web']).verdict

test.each<[string, Partial<Trial & Failure>, RegExp]>([
  ['a routed client that reaches the node', AWAY, /^Node: from n1, connect to port 8080 of each pod/],
  ['a laptop at home, where a device refuses', { ...REFUSED, reachesNode: false }, /^CannotTell.*does not reach the node/],
  ['the broadcast address', { address: ip('192.0.2.255'), ...policy(true) }, /^Way: take the IP out.*avoidBuggyIPs/],
  ['the network address', { address: ip('192.0.2.0'), atNodePort: all('accepted') }, /^Way: take the IP out/],
  ['the network address, and pods that refuse', { address: ip('192.0.2.0'), ...REFUSED }, /^Pod/],
  [
    '.255 inside a larger subnet',
    { address: ip('192.0.2.255'), own: [{ ip: ip('192.0.2.9'), subnet: cidr('192.0.2.0/23') }], atNodePort: all('accepted') },
    /^Way: connect again/,
  ],
  [
    '.255 from another subnet',
    { ...AWAY, address: ip('192.0.2.255'), atNodePort: all('accepted') },
    /^Way: if it is the first or last/,
  ],
  [
    'a node that refuses while another serves',
    { ...REFUSED, comparison: { failing: ['n2'], serving: ['n1'], firstAid: 'cordon n2' } },
    /^Node: cordon n2.*from n2/,
  ],
  ['a refusal', REFUSED, /^Pod/],
  ['a refusal on a node without gossip', { ...REFUSED, vantage: 'node', reachesNode: false }, /^Pod/],
  ['a node without a proxy', { atNodePort: all('refused') }, /^Node/],
  ['another machine refuses', { result: 'refused', atNodePort: all('accepted') }, /^Way.*arping/],
  [
    'a router without the route',
    { ...OTHER_SUBNET, isRouted: true, atNodePort: all('accepted'), inSubnet: undefined },
    /^Way.*traceroute/,
  ],
  ['a pool off the LAN, and no speaker to ask', { ...OTHER_SUBNET, inSubnet: undefined }, /^Way.*subnet/],
  [
    'a pool off the LAN, on a node without a route',
    { ...OTHER_SUBNET, inSubnet: false, vantage: 'node', result: 'unreachable' },
    /^Way.*subnet/,
  ],
  ['a pool on a second VLAN of the nodes', { ...OTHER_SUBNET, atNodePort: all('accepted') }, /^CannotTell.*another network/],
  ['a machine without IPv6', { address: ip('2001:db8::1'), result: 'unreachable' }, /^CannotTell.*IP family/],
  ['source ranges with this machine', ranges('192.0.2.0/24'), /^Node/],
  ['source ranges with everybody', { ...AWAY, ...ranges('0.0.0.0/0') }, /^Node/],
  ['source ranges, and perhaps NAT on the way', { ...AWAY, ...ranges('203.0.113.0/24') }, /^Fails.*SourceRanges/],
  ['a policy that selects the pods', { ...policy(true), ...REFUSED }, /^Fails.*deny may block/],
  ['a policy that admits nobody', CLOSED, /^Pod: if targetPort 8080 is right, add a NetworkPolicy.*each pod/],
  ['a policy that admits nobody, and is not enforced', { ...CLOSED, atNodePort: all('accepted') }, /^Way/],
  ['a routed IP in this subnet', { isRouted: true, result: 'unreachable', atNodePort: all('accepted') }, /^Way: create an L2Adv/],
  ['a routed IP in this subnet, and no node port', { isRouted: true, atNodePort: undefined }, /^Way: create an L2Adv/],
  ['a routed IP in this subnet that is refused', { isRouted: true, ...REFUSED }, /^Pod/],
  ['a routed IP in the subnet of this node', { isRouted: true, vantage: 'node' }, /^Node/],
  ['a policy of the CNI and a time-out', policy(false), /^Fails.*deny may block/],
  ['a policy of the CNI and a refusal', { ...policy(false), ...REFUSED }, /^Pod/],
  ['a policy that lets the node port pass', { ...policy(true), atNodePort: all('accepted') }, /^Way/],
  ['the dummy endpoints of a Gateway, from afar', { ...AWAY, reachesNode: false, lacksPort: true }, /^CannotTell/],
  ['a node whose proxy ignores the IP', { vantage: 'node', atNodePort: all('accepted') }, /^Node.*this node/],
  ['a pod, and the policy Local', { vantage: 'pod', service: { ...service, onlyLocalEndpoints: true } }, /^CannotTell.*Local/],
  ['a user who may not list Nodes', { node: undefined, reachesNode: false }, /^CannotTell.*cannot be read/],
])('a failure stays one: %s', (_, more, expected) => {
  const failure = { ...DROPPED, ...more }
  const trial = { ...REACHED, ...more, failure, ports: [{ port: 80, ...all(failure.result) }] }
  const { result, verdict, caveat, place, remedy } = classifyTrial(trial)
  expect(caveat === null ? `${place}: ${remedy}` : `${verdict.outcome}: ${caveat}`).toMatch(expected)
  expect([result, sumUp(trial).message]).toEqual(['Failed', expect.stringContaining('accepts no connection to port 80')])
})

test.each<[string, Partial<Trial>, RegExp]>([
  ['from a client', {}, /^Works/],
  ['with too many ports', { untriedPorts: 4 }, /^Works.*1 of 5 ports/],
  ['from a pod', { vantage: 'pod' }, /^CannotTell.*proves nothing about clients$/],
  ['from a node, with the pool off the LAN', { vantage: 'node', ...OTHER_SUBNET, inSubnet: false }, /^CannotTell.*no subnet/],
  ['without a way to the node', { reachesNode: false }, /^CannotTell.*another device/],
  [
    'on one of two ports',
    { ports: [{ port: 80, ...all('timed out') }, ...REACHED.ports], failure: DROPPED },
    /^CannotTell.*port 80 times out/,
  ],
])('a success %s', (_, more, expected) => {
  const trial = { ...REACHED, ...more }
  const { result, message } = classifyTrial(trial)
  expect([result, `${sumUp(trial).outcome}: ${message}`]).toEqual(['Reached', expect.stringMatching(expected)])
})

test.each<[string, Share, Share, RegExp]>([
  ['both ways lose some', of12(5), of12(7), /^Node: .*7 of 12 connections work.*each pod/],
  ['the IP loses all by chance, and the node port some', of12(0), of12(7), /^Node: .*each pod/],
  ['only the IP loses some', of12(5), of12(12, 'accepted'), /^Way: .*arping/],
  ['only the IP loses all', of12(0), of12(12, 'accepted'), /^Way: .*tcpdump/],
  ['one pod refuses', of12(5, 'refused'), of12(7, 'refused'), /^Pod: .*all pods listen/],
])('shares are compared: %s', (_, share, atNodePort, expected) => {
  const failure = { ...DROPPED, ...share, atNodePort }
  const { verdict, caveat, place, message, remedy } = classifyTrial({ ...REACHED, failure, ports: [{ port: 80, ...share }] })
  expect(`${place}: ${message} ${remedy}`).toMatch(expected)
  expect([verdict.outcome, caveat]).toEqual(['Fails', null])
  expect(verdict.message).toContain(share.accepted === 0 ? 'accepts no connection' : '5 of 12 connections to port 80 work')
})

test.each([
  ['some connections', of12(5), false, true],
  ['all connections', of12(0), false, true],
  ['some connections of a Local Service', of12(5), true, false],
])('a NetworkPolicy may drop %s', (_, share, onlyLocalEndpoints, hidesClient) => {
  const failure = { ...DROPPED, ...share, ...policy(true), atNodePort: share }
  const trial = { ...REACHED, service: { ...service, onlyLocalEndpoints }, failure, ports: [{ port: 80, ...share }] }
  const { message, remedy } = classifyTrial(trial)
  const isNamed = [/NetworkPolicy deny/.test(message), /NetworkPolicy deny admit the nodes.*hides the client/.test(remedy ?? '')]
  expect(isNamed).toEqual([hidesClient, hidesClient])
})

test('only Services with the same symptom share a line', () => {
  const trials = (['refused', 'timed out', 'timed out'] as const).map((result) => {
    const failure = { ...DROPPED, result, atNodePort: all('accepted') }
    return { ...REACHED, failure, ports: [{ port: 80, ...all(result) }] }
  })
  const [refused, first, second] = checkConnections({ sample: { trials, others: [] } } as unknown as Evidence)
  expect([refused?.groupKey === first?.groupKey, first?.groupKey === second?.groupKey]).toEqual([false, true])
})

test('a known fault is the headline, and a success says what it did not prove', () => {
  const failed = classifyTrial({ ...REACHED, failure: DROPPED, ports: [{ port: 80, ...all('timed out') }] }, CONFLICT)
  expect(classifyTrial(REACHED, CONFLICT).verdict.outcome).toBe('CannotTell')
  expect(failed).toMatchObject({ remedy: 'move it', verdict: { message: expect.stringMatching(/^shop\/web: another machine/) } })
  expect(sumUp(REACHED)).toMatchObject({ outcome: 'Works', unproven: ['No data was sent.'] })
})

test.each([[[1, 1]], [[1, 1, 1]], [[5, 1]], [Array(11).fill(2)]])(
  'one node of %j is missed less than once in twenty runs',
  (pods) => {
    const dials = countNeededDials(pods)
    const missedOnce = 1 - Math.min(...pods) / pods.reduce((sum, count) => sum + count)
    expect([missedOnce ** dials < 0.05, missedOnce ** (dials - 1) < 0.05, dials <= MAX_DIALS]).toEqual([true, false, true])
  },
)

test.each([
  [{ kind: 'lost-pods' }, 'Node'],
  [{ kind: 'unserved', why: 'NoEndpoints' }, 'Pod'],
  [{ kind: 'conflict' }, 'Way'],
] as const)('a failure that %j explains has the place %s, and the fix of that cause', (cause, place) => {
  const finding = { level: 'problem', name: service.key, is: 'service', message: '', remedy: null, causes: [] } as const
  const trial = { ...REACHED, ports: [{ port: 80, ...all('timed out') }], failure: DROPPED }
  const causes = [{ ...finding, ...cause, remedy: 'repair the cause' }]
  const attempts = listAttempts({ sample: { trials: [trial], others: [] } }, [{ ...finding, kind: 'connect', causes }])
  expect(attempts).toMatchObject([{ place, remedy: 'repair the cause', verdict: { outcome: 'Fails' } }])
})

test.each<[string, Share, Trial['ports'], RegExp]>([
  ['no port works', all('timed out'), [], /ask an administrator/],
  ['another port works', all('timed out'), REACHED.ports, /from a node, connect/],
  ['the port works sometimes', of12(5), [], /from a node, connect/],
])('the advice names no node if its address is unknown, and %s', (_, share, otherPorts, expected) => {
  const failure = { ...DROPPED, ...share, atNodePort: undefined }
  const ports = [{ port: 80, ...share }, ...otherPorts]
  const trial = { ...REACHED, ...OTHER_SUBNET, inSubnet: false, node: undefined, reachesNode: false, failure, ports }
  const { message, remedy } = classifyTrial(trial)
  expect(`${message} ${remedy}`).not.toContain('undefined')
  expect(remedy).toMatch(expected)
})
