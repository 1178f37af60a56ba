/** One address for several Services. */

import { pool, service } from '../views.ts'
import { BOTH, hold4, p4, type Scenario } from './scenario.ts'

const HTTPS = ['TCP/443']
const k = (name: string, created: number, ports = ['TCP/80']) => ({ name, created, share: 'k', ports })
const given = (name: string, ip: string) => `${name} IPAllocated: Assigned IP ["${ip}"]`
const lost = (name: string, why: string) =>
  `${name} ClearAssignment: current IP for "shop/${name}" not allowed by config, will attempt for new IP assignment: ${why}`
const failed = (name: string, why: string) => `${name} AllocationFailed: Failed to allocate IP for "shop/${name}": ${why}`
const differs = (name: string, by: string) =>
  `can't change sharing key for "shop/${name}", address also in use by ${by}, which has another sharing key or none`

export const SHARING: readonly Scenario[] = [
  {
    given: 'Services with one key and different ports share an address, but that of another namespace only if no other is free',
    pools: [p4],
    services: [
      k('a', 0),
      k('b', 1, HTTPS),
      { ...k('c', 2, ['UDP/80']), namespace: 't1' },
      { ...k('d', 3, ['UDP/53']), namespace: 't2' },
    ],
    expect: {
      a: '198.51.100.0 from p4',
      b: '198.51.100.0 from p4',
      't1/c': '198.51.100.1 from p4',
      't2/d': '198.51.100.0 from p4',
    },
    events: [
      given('a', '198.51.100.0'),
      given('b', '198.51.100.0'),
      given('t1/c', '198.51.100.1'),
      given('t2/d', '198.51.100.0'),
    ],
  },
  {
    given: 'Services with one key and the same port get different addresses, and none when the port is taken on all of them',
    pools: [p4],
    services: [k('a', 0), k('b', 1), k('c', 2)],
    expect: { a: '198.51.100.0 from p4', b: '198.51.100.1 from p4', c: 'PoolsExhausted' },
    events: [given('a', '198.51.100.0'), given('b', '198.51.100.1'), failed('c', 'no available IPs')],
  },
  {
    given: 'an address that can be shared is preferred to a lower free one',
    pools: [p4],
    services: [{ ...k('a', 0), ask: ['198.51.100.1'] }, k('b', 1, HTTPS)],
    expect: { a: '198.51.100.1 from p4', b: '198.51.100.1 from p4' },
    events: [given('a', '198.51.100.1'), given('b', '198.51.100.1')],
  },
  {
    given: 'the lowest address that can be shared is assigned',
    pools: [p4],
    services: [k('a', 0), k('b', 1), k('c', 2, HTTPS), k('d', 3, HTTPS)],
    expect: { c: '198.51.100.0 from p4', d: '198.51.100.1 from p4' },
    events: [given('a', '198.51.100.0'), given('b', '198.51.100.1'), given('c', '198.51.100.0'), given('d', '198.51.100.1')],
  },
  {
    given: 'Services with different keys, or without a key, do not share',
    pools: [hold4],
    services: [
      { ...k('a', 0), ask: ['198.51.100.9'] },
      { ...k('b', 1, HTTPS), share: 'l', ask: ['198.51.100.9'] },
      { name: 'c', created: 2, ports: HTTPS, ask: ['198.51.100.9'] },
    ],
    expect: { a: '198.51.100.9 from hold4', b: 'SharingDiffers', c: 'SharingDiffers' },
    events: [given('a', '198.51.100.9'), failed('b', differs('b', 'shop/a')), failed('c', differs('c', 'shop/a'))],
  },
  {
    given: 'Services with policy Local share only with those that have the same endpoints and the same policy',
    pools: [p4],
    services: [
      { ...k('a', 0), backend: 'app=x' },
      { ...k('b', 1, HTTPS), backend: 'app=x' },
      { ...k('c', 2, ['TCP/22']), backend: 'app=y' },
      k('d', 3, ['TCP/25']),
    ],
    expect: {
      a: '198.51.100.0 from p4',
      b: '198.51.100.0 from p4',
      c: '198.51.100.1 from p4',
      d: 'PoolsExhausted',
    },
    events: [given('a', '198.51.100.0'), given('b', '198.51.100.0'), given('c', '198.51.100.1'), failed('d', 'no available IPs')],
  },
  {
    given: 'the Service requests a shared address on which its port is taken',
    pools: [p4],
    services: [
      { ...k('a', 0), ask: ['198.51.100.0'] },
      { ...k('b', 1), ask: ['198.51.100.0'] },
    ],
    expect: { a: '198.51.100.0 from p4', b: 'PortInUse' },
    events: [given('a', '198.51.100.0'), failed('b', 'port TCP/80 is already in use on "198.51.100.0" by shop/a')],
  },
  {
    given: 'a Service that requests an address comes before those that take any',
    pools: [p4],
    services: [k('a', 0), { ...k('b', 1), ask: ['198.51.100.0'] }],
    expect: { a: '198.51.100.1 from p4', b: '198.51.100.0 from p4' },
    events: [given('b', '198.51.100.0'), given('a', '198.51.100.1')],
  },
  {
    given: 'one holder leaves: a waiting Service gets its port, and the others keep the address',
    pools: [hold4],
    services: [
      { ...k('a', 0), askPool: 'hold4' },
      { ...k('b', 1, HTTPS), askPool: 'hold4' },
      { ...k('c', 2), askPool: 'hold4' },
    ],
    later: (store) => store.remove('shop/a'),
    expect: { b: '198.51.100.9 from hold4', c: '198.51.100.9 from hold4' },
    events: [
      given('a', '198.51.100.9'),
      given('b', '198.51.100.9'),
      failed('c', 'no available IPs in pool hold4'),
      given('c', '198.51.100.9'),
    ],
  },
  {
    given: 'the last holder leaves: the address is free',
    pools: [hold4],
    services: [
      { ...k('a', 0), askPool: 'hold4' },
      { name: 'b', created: 1, askPool: 'hold4' },
    ],
    later: (store) => store.edit('shop/a', { isLoadBalancer: false, ips: [] }),
    expect: { a: 'NotOurs', b: '198.51.100.9 from hold4' },
    events: [given('a', '198.51.100.9'), failed('b', 'no available IPs in pool hold4'), given('b', '198.51.100.9')],
  },
  {
    given: 'a single holder changes key, ports and backends, and keeps its address',
    pools: [p4],
    services: [k('a', 0)],
    later: (store) => store.edit('shop/a', { sharingKey: 'l', ports: HTTPS, backendKey: 'app=x', onlyLocalEndpoints: true }),
    expect: { a: '198.51.100.0 from p4' },
    events: [given('a', '198.51.100.0')],
  },
  {
    given: 'a single holder removes its key: no other Service joins any more',
    pools: [hold4],
    services: [{ ...k('a', 0), askPool: 'hold4' }],
    later: (store) => {
      store.edit('shop/a', { sharingKey: '' })
      store.put(service({ ...k('b', 1, HTTPS), askPool: 'hold4' }))
    },
    expect: { a: '198.51.100.9 from hold4', b: 'PoolExhausted' },
    events: [given('a', '198.51.100.9'), failed('b', 'no available IPs in pool hold4')],
  },
  {
    given: 'a single holder gets a key: a waiting Service with this key joins',
    pools: [hold4],
    services: [
      { name: 'a', askPool: 'hold4' },
      { ...k('b', 1, HTTPS), askPool: 'hold4' },
    ],
    later: (store) => store.edit('shop/a', { sharingKey: 'k' }),
    expect: { a: '198.51.100.9 from hold4', b: '198.51.100.9 from hold4' },
    events: [given('a', '198.51.100.9'), failed('b', 'no available IPs in pool hold4'), given('b', '198.51.100.9')],
  },
  {
    given: 'one of two holders changes its key: it moves, and the other stays',
    pools: [p4],
    services: [k('a', 0), k('b', 1, HTTPS)],
    later: (store) => store.edit('shop/a', { sharingKey: 'l' }),
    expect: { a: '198.51.100.1 from p4', b: '198.51.100.0 from p4' },
    events: [
      given('a', '198.51.100.0'),
      given('b', '198.51.100.0'),
      lost('a', differs('a', 'shop/b')),
      given('a', '198.51.100.1'),
    ],
  },
  {
    given: 'a holder adds a free port: it stays, and the port is taken from now on',
    pools: [p4],
    services: [k('a', 0), k('b', 1, HTTPS)],
    later: (store) => {
      store.edit('shop/a', { ports: ['TCP/8080'] })
      store.put(service(k('c', 2, ['TCP/8080'])))
    },
    expect: { a: '198.51.100.0 from p4', b: '198.51.100.0 from p4', c: '198.51.100.1 from p4' },
    events: [given('a', '198.51.100.0'), given('b', '198.51.100.0'), given('c', '198.51.100.1')],
  },
  {
    given: 'a holder adds a port of the other holder: it moves, and the other stays',
    pools: [p4],
    services: [k('a', 0), k('b', 1, HTTPS)],
    later: (store) => store.edit('shop/a', { ports: ['TCP/443', 'TCP/80'] }),
    expect: { a: '198.51.100.1 from p4', b: '198.51.100.0 from p4' },
    events: [
      given('a', '198.51.100.0'),
      given('b', '198.51.100.0'),
      lost('a', 'port TCP/443 is already in use on "198.51.100.0" by shop/b'),
      given('a', '198.51.100.1'),
    ],
  },
  {
    given: 'dual-stack Services share both addresses',
    pools: [pool('dual', ['198.51.100.16/32', '2001:db8:b::/128'])],
    services: [
      { ...k('a', 0), families: BOTH, policy: 'RequireDualStack' },
      { ...k('b', 1, HTTPS), families: BOTH, policy: 'RequireDualStack' },
    ],
    expect: { a: '198.51.100.16 2001:db8:b:: from dual', b: '198.51.100.16 2001:db8:b:: from dual' },
    events: ['a', 'b'].map((name) => `${name} IPAllocated: Assigned IP ["198.51.100.16" "2001:db8:b::"]`),
  },
  {
    given: 'statuses without claims, as after MetalLB: one claim gets all holders that fit, the older ones first',
    pools: [p4],
    services: [
      { ...k('a', 3), ips: ['198.51.100.0'], from: 'p4' },
      { ...k('b', 1), ips: ['198.51.100.0'], from: 'p4' },
      { ...k('c', 2, HTTPS), ips: ['198.51.100.0'], from: 'p4' },
    ],
    expect: { a: '198.51.100.1 from p4', b: '198.51.100.0 from p4', c: '198.51.100.0 from p4' },
    events: [lost('a', 'port TCP/80 is already in use on "198.51.100.0" by shop/b'), given('a', '198.51.100.1')],
  },
]
