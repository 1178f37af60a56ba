/** Addresses bound to Services that do not request them. */
import { reservation } from '../../../reserve/testing/objects.ts'
import { assigned, failed, forA, inP4AndHold4, RESERVED_VIP } from '../set-apart.ts'
import { hold4, ns, p4, type Scenario } from './scenario.ts'

export const BOUND = inP4AndHold4([
  {
    given: 'a bound address goes to its Service without a request, even if another Service is older',
    reservations: [reservation('vip', forA)],
    services: [
      { name: 'b', created: 1 },
      { name: 'a', created: 2 },
    ],
    expect: { a: '198.51.100.0 from p4', b: '198.51.100.1 from p4' },
    events: [assigned('b', '198.51.100.1'), assigned('a', RESERVED_VIP)],
  },
  {
    given: 'another Service has the bound address: the Service waits until it is free',
    services: [{ name: 'b' }],
    reservationsLater: [reservation('vip', forA)],
    later: (store) =>
      store.put({ ...storedAs(store, 'shop/b'), key: 'shop/a', name: 'a', uid: 'uid-a', ips: [], allocatedFromPool: undefined }),
    expect: { a: 'ReservationExhausted', b: '198.51.100.0 from p4' },
    events: [assigned('b', RESERVED_VIP), failed('a', 'no free address in reservation "vip": its address is in use by shop/b')],
  },
  {
    given: 'a range is bound to a namespace: a reservation that names the Service comes first, and the last Service waits',
    reservations: [
      reservation('team', { addresses: ['198.51.100.9'], autoBindNamespaces: ['shop'] }),
      reservation('vip', forA, { created: 1 }),
    ],
    services: [
      { name: 'a', created: 1 },
      { name: 'b', created: 2 },
      { name: 'c', created: 3 },
    ],
    expect: { a: '198.51.100.0 from p4', b: '198.51.100.9 from hold4', c: 'ReservationExhausted' },
    events: [
      assigned('a', RESERVED_VIP),
      assigned('b', '198.51.100.9'),
      failed('c', 'no free address in reservation "team": its address is in use by shop/b'),
    ],
  },
  {
    given: 'the bound address is in a pool with autoAssign off',
    reservations: [reservation('vip', { addresses: ['198.51.100.9'], autoBind: [{ namespace: 'shop', name: 'a' }] })],
    services: [{ name: 'a' }],
    expect: { a: '198.51.100.9 from hold4' },
    events: [assigned('a', '198.51.100.9')],
  },
  {
    given: 'the bound address is in a pool for other namespaces: the pool decides',
    pools: [ns, p4],
    reservations: [reservation('vip', { addresses: ['198.51.100.32'], autoBind: [{ namespace: 'shop', name: 'a' }] })],
    services: [{ name: 'a' }],
    expect: { a: 'NotForNamespace' },
    events: [failed('a', 'pool ns not compatible for ip assignment: it is not for this namespace')],
  },
  {
    given: 'two addresses are bound, one in a pool for other namespaces: the Service gets the other one when it is released',
    pools: [ns, hold4],
    reservations: [
      reservation('closed', { addresses: ['198.51.100.32'], autoBind: [{ namespace: 'shop', name: 'a' }] }),
      reservation('vip', { addresses: ['198.51.100.9'], autoBind: ['a', 'b'].map((name) => ({ namespace: 'shop', name })) }),
    ],
    services: [{ name: 'b' }, { name: 'a', created: 1 }],
    later: (store) => store.remove('shop/b'),
    expect: { a: '198.51.100.9 from hold4' },
    events: [
      assigned('b', '198.51.100.9'),
      failed('a', 'pool ns not compatible for ip assignment: it is not for this namespace'),
      assigned('a', '198.51.100.9'),
    ],
  },
  {
    given: 'the bound address is in no pool: a new Service waits for that pool',
    reservations: [reservation('vip', { addresses: ['203.0.113.1'], autoBind: [{ namespace: 'shop', name: 'a' }] })],
    services: [{ name: 'a' }],
    expect: { a: 'ReservationAwaitsPool' },
    events: [failed('a', 'reservation "vip" binds this service, and waits for a pool that contains its addresses')],
  },
  {
    given: 'a Service that has an address does not move to a bound one',
    services: [{ name: 'a' }],
    reservationsLater: [reservation('vip', { addresses: ['198.51.100.1'], autoBind: [{ namespace: 'shop', name: 'a' }] })],
    expect: { a: '198.51.100.0 from p4' },
    events: [assigned('a', RESERVED_VIP)],
  },
  {
    given: 'a recreated Service is bound, and an older reservation has its former address: it gets a bound one',
    services: [{ name: 'a' }],
    reservationsLater: [
      reservation('router', { addresses: [RESERVED_VIP], allow: [{ namespaces: ['shop'] }] }),
      reservation('vip', { addresses: [RESERVED_VIP, '198.51.100.1'], autoBindNamespaces: ['shop'] }, { created: 1 }),
    ],
    later: (store) => store.edit('shop/a', { uid: 'another', ips: [], allocatedFromPool: undefined }),
    expect: { a: '198.51.100.1 from p4' },
    events: [assigned('a', RESERVED_VIP), assigned('a', '198.51.100.1')],
  },
])

function storedAs(store: Parameters<NonNullable<Scenario['later']>>[0], key: string) {
  const view = store.services.get(key)
  if (view === undefined) throw new Error(`no Service ${key}`)
  return view
}
