/** test/apiserver/doctor has the cases that one LAN can show. */
import { type Cidr, type Ip, parseCidr, parseIp } from '@clarion/inet'
import { expect, test } from '@jest/globals'
import { type Failure, findCause, findExcuse } from './judge-failure.ts'

const ip = (text: string) => parseIp(text) as Ip
const cidr = (text: string) => parseCidr(text) as Cidr
const at = (address: string) => ({ own: [{ ip: ip(address), subnet: cidr(`${address}/24`) }] })
const service = { key: 'shop/web', namespace: 'shop', name: 'web', onlyLocalEndpoints: false }
const port = { name: '', protocol: 'TCP', port: 80, targetPort: 8080, nodePort: 30_080, selector: {}, sourceRanges: [] }
const ranges = (range: string) => ({ port: { ...port, sourceRanges: [cidr(range)] } })
const DROPPED: Failure = {
  service,
  address: ip('192.0.2.128'),
  port,
  result: 'timed out',
  node: { name: 'n1', ip: ip('192.0.2.11') },
  isRouted: false,
  inSubnet: true,
  atNodePort: 'timed out',
  atNode: ['accepted'],
  lacksPort: false,
  policy: undefined,
  isOnNode: false,
  ...at('192.0.2.9'),
}
const REFUSED = { result: 'refused', atNodePort: 'refused', atNode: ['refused'] } as const
const AWAY = at('203.0.113.9')
const OTHER_SUBNET = { address: ip('198.51.100.1') }

test.each<[string, Partial<Failure>, RegExp]>([
  ['a routed client that reaches the node', AWAY, /^Node/],
  ['a laptop at home, in a subnet like that of the nodes', { atNode: ['timed out'] }, /does not reach the nodes/],
  ['a laptop behind a firewall that refuses everything', { ...AWAY, ...REFUSED }, /does not reach the nodes/],
  ['a refusal on the LAN, by a node without gossip', REFUSED, /^Pod/],
  ['a node without a proxy', { atNodePort: 'refused' }, /^Node/],
  ['another machine refuses', { result: 'refused', atNodePort: 'accepted' }, /^Way.*arping/],
  [
    'a router without the route',
    { ...OTHER_SUBNET, isRouted: true, inSubnet: undefined, atNodePort: 'accepted' },
    /^Way.*traceroute/,
  ],
  ['a pool off the LAN, and no speaker to ask', { ...OTHER_SUBNET, inSubnet: undefined }, /^Way.*subnet/],
  ['a pool on a second VLAN of the nodes', { ...OTHER_SUBNET, atNodePort: 'accepted' }, /another network/],
  ['a machine without IPv6', { address: ip('2001:db8::1'), result: 'unreachable' }, /its family/],
  ['source ranges with this machine', ranges('192.0.2.0/24'), /^Node/],
  ['source ranges with everybody', { ...AWAY, ...ranges('0.0.0.0/0') }, /^Node/],
  ['source ranges, and perhaps NAT on the way', { ...AWAY, ...ranges('203.0.113.0/24') }, /SourceRanges/],
  ['a policy', { policy: 'NetworkPolicy deny' }, /deny may exclude/],
  ['a policy that lets the node port pass', { policy: 'NetworkPolicy deny', atNodePort: 'accepted' }, /^Way/],
  ['the dummy endpoints of a Gateway, from afar', { ...AWAY, atNode: ['timed out'], lacksPort: true }, /does not reach/],
  ['a node whose proxy ignores the IP', { isOnNode: true, atNodePort: 'accepted' }, /^Node.*this node/],
  ['a node, and the policy Local', { isOnNode: true, service: { ...service, onlyLocalEndpoints: true } }, /Local/],
])('%s', (_, more, expected) => {
  const failure = { ...DROPPED, ...more }
  const { place, remedy } = findCause(failure)
  expect(findExcuse(failure) ?? `${place}: ${remedy}`).toMatch(expected)
})
