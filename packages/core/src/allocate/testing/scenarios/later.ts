/** Changes under Services that have addresses or wait for them. */

import { pool, service } from '../views.ts'
import { BOTH, hold4, p4, type Scenario } from './scenario.ts'

export const LATER: readonly Scenario[] = [
  {
    given: 'a Service becomes ClusterIP: a waiting one gets its address',
    pools: [hold4],
    services: [
      { name: 'a', ask: ['198.51.100.9'] },
      { name: 'b', ask: ['198.51.100.9'], created: 1 },
    ],
    later: (store) => store.edit('shop/a', { isLoadBalancer: false, ips: [] }),
    expect: { a: 'NotOurs', b: '198.51.100.9 from hold4' },
    events: [
      'a IPAllocated: Assigned IP ["198.51.100.9"]',
      'b AllocationFailed: Failed to allocate IP for "shop/b": address 198.51.100.9 is already in use by shop/a',
      'b IPAllocated: Assigned IP ["198.51.100.9"]',
    ],
  },
  {
    given: 'the first Service is deleted: the third one gets its address without an edit',
    services: ['a', 'b', 'c'].map((name, created) => ({ name, created, askPool: 'p4' })),
    later: (store) => store.remove('shop/a'),
    expect: { b: '198.51.100.1 from p4', c: '198.51.100.0 from p4' },
    events: [
      'a IPAllocated: Assigned IP ["198.51.100.0"]',
      'b IPAllocated: Assigned IP ["198.51.100.1"]',
      'c AllocationFailed: Failed to allocate IP for "shop/c": no available IPs in pool p4',
      'c IPAllocated: Assigned IP ["198.51.100.0"]',
    ],
  },
  {
    given: 'a mistyped annotation on a Service that has its address: an event at once, and only one',
    services: [{ name: 'a', ips: ['198.51.100.0'], from: 'p4' }],
    later: (store) => store.edit('shop/a', { unknownAnnotations: ['annotation metallb.io/adress-pool is unknown'] }),
    expect: { a: '198.51.100.0 from p4' },
    events: ['a unknownAnnotation: Service: annotation metallb.io/adress-pool is unknown'],
  },
  {
    given: 'a Service requests both addresses, IPv6 first: they are written in this order, and stay so',
    services: [{ name: 'a', families: BOTH, policy: 'RequireDualStack', ask: ['2001:db8:b::1', '198.51.100.17'] }],
    later: (store) => store.edit('shop/a', { labels: new Map([['x', 'y']]) }),
    expect: { a: '2001:db8:b::1 198.51.100.17 from dual' },
    events: ['a IPAllocated: Assigned IP ["2001:db8:b::1" "198.51.100.17"]'],
  },
  {
    given: 'the requested pool changes from p4 to dual',
    services: [{ name: 'a', askPool: 'p4' }],
    later: (store) => store.edit('shop/a', { request: { ips: [], fault: undefined, pool: 'dual', reservation: undefined } }),
    expect: { a: '198.51.100.16 from dual' },
    events: ['a IPAllocated: Assigned IP ["198.51.100.0"]', 'a IPAllocated: Assigned IP ["198.51.100.16"]'],
  },
  {
    given: 'the requested pool gains IPv6 later',
    pools: [p4],
    services: [{ name: 'a', families: BOTH, policy: 'PreferDualStack' }],
    poolsLater: [pool('p4', ['198.51.100.0/31', '2001:db8:c::/127'])],
    expect: { a: '198.51.100.0 2001:db8:c:: from p4' },
    events: [
      'a IPAllocated: Assigned IP ["198.51.100.0"]',
      'a AdditionalAssignFailed: cannot assign additional IP in PreferDualStack: no available IPs in pool p4: it has no IPv6 addresses',
      'a IPAllocated: Assigned additional IP "2001:db8:c::"',
    ],
  },
  {
    given: 'a Service with PreferDualStack on a single-stack cluster gets one address of a dual-stack pool, and keeps it',
    services: [{ name: 'a', policy: 'PreferDualStack' }],
    later: (store) => store.edit('shop/a', { labels: new Map([['x', 'y']]) }),
    expect: { a: '198.51.100.16 from dual' },
    events: ['a IPAllocated: Assigned IP ["198.51.100.16"]'],
  },
  {
    given: 'a pool is renamed and split: addresses stay, and the annotation follows',
    pools: [p4],
    services: [{ name: 'a' }, { name: 'b', created: 1 }],
    poolsLater: [pool('left', ['198.51.100.0/32']), pool('right', ['198.51.100.1/32'])],
    expect: { a: '198.51.100.0 from left', b: '198.51.100.1 from right' },
    events: ['a IPAllocated: Assigned IP ["198.51.100.0"]', 'b IPAllocated: Assigned IP ["198.51.100.1"]'],
  },
  {
    given: 'a pool loses addresses: their Services move, and the others stay',
    pools: [p4],
    services: [{ name: 'a' }, { name: 'b', created: 1 }],
    poolsLater: [pool('p4', ['198.51.100.1/32', '198.51.100.20/32'])],
    expect: { a: '198.51.100.20 from p4', b: '198.51.100.1 from p4' },
    events: [
      'a IPAllocated: Assigned IP ["198.51.100.0"]',
      'b IPAllocated: Assigned IP ["198.51.100.1"]',
      'a ClearAssignment: current IP for "shop/a" not allowed by config, will attempt for new IP assignment: ["198.51.100.0"] is not allowed in config: no pool offers it',
      'a IPAllocated: Assigned IP ["198.51.100.20"]',
    ],
  },
  {
    given: 'avoidBuggyIPs is turned on while .0 is in use',
    pools: [p4],
    services: [{ name: 'a' }],
    poolsLater: [{ ...p4, avoidBuggyIps: true }],
    expect: { a: '198.51.100.1 from p4' },
    events: [
      'a IPAllocated: Assigned IP ["198.51.100.0"]',
      'a ClearAssignment: current IP for "shop/a" not allowed by config, will attempt for new IP assignment: ["198.51.100.0"] is not allowed in config: no pool offers it',
      'a IPAllocated: Assigned IP ["198.51.100.1"]',
    ],
  },
  {
    given: 'autoAssign is turned off: assigned addresses stay',
    pools: [p4],
    services: [{ name: 'a' }],
    poolsLater: [{ ...p4, autoAssign: false }],
    expect: { a: '198.51.100.0 from p4' },
    events: ['a IPAllocated: Assigned IP ["198.51.100.0"]'],
  },
  {
    given: 'the requested pool is renamed: the Service keeps its address, with a warning',
    pools: [p4],
    services: [{ name: 'a', askPool: 'p4' }],
    poolsLater: [{ ...p4, name: 'office' }],
    expect: { a: 'UnknownPool, keeps 198.51.100.0' },
    events: [
      'a IPAllocated: Assigned IP ["198.51.100.0"]',
      'a LoadBalancerFailed: invalid requested loadbalancer IPs: unknown pool "p4"',
    ],
  },
  {
    given: 'all pools are removed: the Service loses its address, and an event has the reason',
    pools: [p4],
    services: [{ name: 'a' }],
    poolsLater: [],
    expect: { a: 'NoPools' },
    events: [
      'a IPAllocated: Assigned IP ["198.51.100.0"]',
      'a AllocationFailed: Failed to allocate IP for "shop/a": there are no address pools',
    ],
  },
  {
    given: 'a user writes another free address to the status: the Service moves there',
    services: [{ name: 'a', askPool: 'p4' }],
    later: (store) => store.edit('shop/a', { ips: service({ name: 'x', ips: ['198.51.100.1'] }).ips }),
    expect: { a: '198.51.100.1 from p4' },
    events: ['a IPAllocated: Assigned IP ["198.51.100.0"]'],
  },
  {
    given: 'a user writes the address of another Service to the status: the edit is undone, and an event names the holder',
    services: [
      { name: 'a', askPool: 'p4' },
      { name: 'b', askPool: 'p4', created: 1 },
    ],
    later: (store) => store.edit('shop/b', { ips: service({ name: 'x', ips: ['198.51.100.0'] }).ips }),
    expect: { a: '198.51.100.0 from p4', b: '198.51.100.1 from p4' },
    events: [
      'a IPAllocated: Assigned IP ["198.51.100.0"]',
      'b IPAllocated: Assigned IP ["198.51.100.1"]',
      'b ClearAssignment: current IP for "shop/b" not allowed by config, will attempt for new IP assignment: address 198.51.100.0 is already in use by shop/a',
      'b IPAllocated: Assigned IP ["198.51.100.1"]',
    ],
  },
  {
    given: 'a user empties the status: it is written again from the claim',
    services: [{ name: 'a', askPool: 'hold4' }],
    later: (store) => store.edit('shop/a', { ips: [] }),
    expect: { a: '198.51.100.9 from hold4' },
    events: ['a IPAllocated: Assigned IP ["198.51.100.9"]', 'a IPAllocated: Assigned IP ["198.51.100.9"]'],
  },
  {
    given: 'a Service is recreated before the controller notices: the new one gets the address',
    pools: [p4],
    services: [{ name: 'a' }],
    later: (store) => {
      store.remove('shop/a')
      store.put(service({ name: 'a', uid: 'second-life' }))
    },
    expect: { a: '198.51.100.0 from p4' },
    events: ['a IPAllocated: Assigned IP ["198.51.100.0"]', 'a IPAllocated: Assigned IP ["198.51.100.0"]'],
  },
  {
    given: 'a Service is recreated with another class before the controller notices: a waiting one gets its address',
    pools: [hold4],
    services: [
      { name: 'a', ask: ['198.51.100.9'] },
      { name: 'b', ask: ['198.51.100.9'], created: 1 },
    ],
    later: (store) => {
      store.remove('shop/a')
      store.put(service({ name: 'a', uid: 'second-life', class: 'other' }))
    },
    expect: { a: 'NotOurs', b: '198.51.100.9 from hold4' },
    events: [
      'a IPAllocated: Assigned IP ["198.51.100.9"]',
      'b AllocationFailed: Failed to allocate IP for "shop/b": address 198.51.100.9 is already in use by shop/a',
      'b IPAllocated: Assigned IP ["198.51.100.9"]',
    ],
  },
  {
    given: 'a Service loses one of two families: the address of the other one stays',
    services: [{ name: 'a', families: BOTH, policy: 'RequireDualStack' }],
    later: (store) => store.edit('shop/a', { clusterFamilies: ['ipv6'], familyPolicy: 'SingleStack', primaryFamily: 'ipv6' }),
    expect: { a: '2001:db8:b:: from dual' },
    events: ['a IPAllocated: Assigned IP ["198.51.100.16" "2001:db8:b::"]', 'a IPAllocated: Assigned IP ["2001:db8:b::"]'],
  },
  {
    given: 'deprecated annotations are reported with the write, not afterwards',
    pools: [p4],
    services: [{ name: 'a', deprecated: ['metallb.universe.tf/address-pool'] }],
    later: (store) => store.edit('shop/a', { labels: new Map([['x', 'y']]) }),
    expect: { a: '198.51.100.0 from p4' },
    events: [
      'a deprecatedAnnotation: Service uses deprecated annotation metallb.universe.tf/address-pool',
      'a IPAllocated: Assigned IP ["198.51.100.0"]',
    ],
  },
]
