/** The state that an allocator finds when it starts, and its repairs. */
import { cidrs, pool } from '../views.ts'
import { p4, type Scenario } from './scenario.ts'

export const FOUND: readonly Scenario[] = [
  {
    given: 'a Service became ClusterIP, and the API server has emptied its status',
    services: [{ name: 'a', type: 'ClusterIP', from: 'p4' }],
    expect: { a: 'NotOurs' },
    events: [],
  },
  {
    given: 'the status has an address outside the pools',
    services: [{ name: 'a', ips: ['203.0.113.1'], from: 'old' }],
    expect: { a: '198.51.100.16 from dual' },
    events: [
      'a ClearAssignment: current IP for "shop/a" not allowed by config, will attempt for new IP assignment: ["203.0.113.1"] is not allowed in config: no pool offers it',
      'a IPAllocated: Assigned IP ["198.51.100.16"]',
    ],
  },
  {
    given: 'the status has the requested addresses in another order: it stays so',
    services: [
      {
        name: 'a',
        families: ['ipv4', 'ipv6'],
        policy: 'RequireDualStack',
        ips: ['198.51.100.16', '2001:db8:b::'],
        from: 'dual',
        ask: ['2001:db8:b::', '198.51.100.16'],
      },
    ],
    expect: { a: '198.51.100.16 2001:db8:b:: from dual' },
    events: [],
  },
  {
    given: 'the status has three addresses',
    services: [{ name: 'a', ips: ['203.0.113.1', '203.0.113.2', '203.0.113.3'] }],
    expect: { a: '198.51.100.16 from dual' },
    events: [
      'a nolbIPsIPFamily: cannot tell the IP family of the service\'s load balancer IPs: more than two addresses ["203.0.113.1" "203.0.113.2" "203.0.113.3"]',
      'a IPAllocated: Assigned IP ["198.51.100.16"]',
    ],
  },
  {
    given: 'the status has two addresses of one family',
    services: [{ name: 'a', ips: ['203.0.113.1', '203.0.113.2'] }],
    expect: { a: '198.51.100.16 from dual' },
    events: [
      'a nolbIPsIPFamily: cannot tell the IP family of the service\'s load balancer IPs: ["203.0.113.1" "203.0.113.2"] has the same family',
      'a IPAllocated: Assigned IP ["198.51.100.16"]',
    ],
  },
  {
    given: 'the status has text that is no address',
    services: [{ name: 'a', unreadable: ['nonsense'] }],
    expect: { a: '198.51.100.16 from dual' },
    events: [
      'a nolbIPsIPFamily: cannot tell the IP family of the service\'s load balancer IPs: not an address ["nonsense"]',
      'a IPAllocated: Assigned IP ["198.51.100.16"]',
    ],
  },
  {
    given: 'the controller restarts with a full pool: Services keep their addresses, even if a waiting one is older',
    pools: [p4],
    services: [
      { name: 'a', created: 1 },
      { name: 'b', created: 2, ips: ['198.51.100.0'], from: 'p4' },
      { name: 'c', created: 3, ips: ['198.51.100.1'], from: 'p4' },
    ],
    expect: { a: 'PoolsExhausted', b: '198.51.100.0 from p4', c: '198.51.100.1 from p4' },
    events: ['a AllocationFailed: Failed to allocate IP for "shop/a": no available IPs'],
  },
  {
    given: 'a pool contains addresses of nodes: they are assigned last, kept by their holders, and assigned on request',
    pools: [pool('lan', ['198.51.100.0/29'], { usedByCluster: cidrs('198.51.100.0/30') })],
    services: [
      { name: 'a', created: 1 },
      { name: 'b', created: 2, ips: ['198.51.100.1'], from: 'lan' },
      { name: 'c', created: 3, ask: ['198.51.100.2'] },
      ...['d', 'e', 'f', 'g'].map((name, i) => ({ name, created: 4 + i })),
    ],
    expect: {
      a: '198.51.100.4 from lan',
      b: '198.51.100.1 from lan',
      c: '198.51.100.2 from lan',
      d: '198.51.100.5 from lan',
      e: '198.51.100.6 from lan',
      f: '198.51.100.7 from lan',
      g: '198.51.100.0 from lan',
    },
    events: [
      'c IPAllocated: Assigned IP ["198.51.100.2"]',
      ...['a 4', 'd 5', 'e 6', 'f 7', 'g 0'].map((one) => `${one[0]} IPAllocated: Assigned IP ["198.51.100.${one[2]}"]`),
    ],
  },
  {
    given: 'the first pool has only the address of a node: the Service gets a free address of the next pool',
    pools: [pool('a', ['198.51.100.8/32'], { usedByCluster: cidrs('198.51.100.8/32') }), p4],
    services: [{ name: 'a' }],
    expect: { a: '198.51.100.0 from p4' },
    events: ['a IPAllocated: Assigned IP ["198.51.100.0"]'],
  },
  {
    given: 'one pool has only the address of a node, and the other is full: the Service gets that address as a last resort',
    pools: [pool('a', ['198.51.100.8/32'], { usedByCluster: cidrs('198.51.100.8/32') }), pool('b', ['198.51.100.0/32'])],
    services: [
      { name: 'a', created: 1, ips: ['198.51.100.0'], from: 'b' },
      { name: 'b', created: 2 },
    ],
    expect: { a: '198.51.100.0 from b', b: '198.51.100.8 from a' },
    events: ['b IPAllocated: Assigned IP ["198.51.100.8"]'],
  },
  {
    given: 'the Service has a class and the controller has none: its status stays as it is',
    services: [{ name: 'a', class: 'other', ips: ['203.0.113.1'] }],
    expect: { a: 'NotOurs, shows 203.0.113.1' },
    events: [],
  },
  {
    given: 'two statuses without claims have one address: the older Service keeps it',
    pools: [p4],
    services: [
      { name: 'a', created: 2, ips: ['198.51.100.0'], from: 'p4' },
      { name: 'b', created: 1, ips: ['198.51.100.0'], from: 'p4' },
    ],
    expect: { a: '198.51.100.1 from p4', b: '198.51.100.0 from p4' },
    events: [
      'a ClearAssignment: current IP for "shop/a" not allowed by config, will attempt for new IP assignment: address 198.51.100.0 is already in use by shop/b',
      'a IPAllocated: Assigned IP ["198.51.100.1"]',
    ],
  },
]
