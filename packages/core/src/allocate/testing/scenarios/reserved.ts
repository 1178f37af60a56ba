/** Reserved addresses. */
import { reservation } from '../../../reserve/testing/objects.ts'
import { assigned, failed, forA, forShop, inP4AndHold4, RESERVED_VIP } from '../set-apart.ts'
import { BOTH, dual, hold4, ns, p4, type Scenario } from './scenario.ts'

export const RESERVED = inP4AndHold4([
  {
    given: 'a Static address goes to no Service without a request',
    reservations: [reservation('vip', forShop)],
    services: [{ name: 'a' }],
    expect: { a: '198.51.100.1 from p4' },
    events: [assigned('a', '198.51.100.1')],
  },
  {
    given: 'a permitted Service requests a Static address',
    reservations: [reservation('vip', forShop)],
    services: [{ name: 'a', ask: [RESERVED_VIP] }],
    expect: { a: '198.51.100.0 from p4' },
    events: [assigned('a', RESERVED_VIP)],
  },
  {
    given: 'a permitted Service requests a Static reservation by name',
    reservations: [reservation('vip', forShop)],
    services: [{ name: 'a', askReservation: 'vip' }],
    expect: { a: '198.51.100.0 from p4' },
    events: [assigned('a', RESERVED_VIP)],
  },
  {
    given: 'another Service requests a Static address: the event names no Service',
    reservations: [reservation('secret', { addresses: [RESERVED_VIP], allow: [{ namespaces: ['blog'] }] })],
    services: [{ name: 'a', ask: [RESERVED_VIP] }],
    expect: { a: 'AddressReserved' },
    events: [failed('a', 'address 198.51.100.0 is reserved for others')],
  },
  {
    given: 'another Service requests a Static reservation by name',
    reservations: [reservation('vip', { addresses: [RESERVED_VIP], allow: [{ namespaces: ['blog'] }] })],
    services: [{ name: 'a', askReservation: 'vip' }],
    expect: { a: 'ReservationDenied' },
    events: [failed('a', 'reservation "vip" is not for this service')],
  },
  {
    given: 'a Service with an address requests a reservation that does not exist',
    services: [{ name: 'a', ips: ['198.51.100.1'], from: 'p4', askReservation: 'vip' }],
    expect: { a: 'ReservationUnknown, keeps 198.51.100.1' },
    events: ['a LoadBalancerFailed: invalid requested loadbalancer IPs: there is no reservation "vip"'],
  },
  {
    given: 'the requested reservation is created later',
    services: [{ name: 'a', askReservation: 'vip' }],
    reservationsLater: [reservation('vip', forShop)],
    expect: { a: '198.51.100.0 from p4' },
    events: [failed('a', 'there is no reservation "vip"'), assigned('a', RESERVED_VIP)],
  },
  {
    given: 'a Service requests an excluded address',
    reservations: [reservation('router', { mode: 'Exclude', addresses: ['198.51.0.0/16'] })],
    services: [{ name: 'a', ask: [RESERVED_VIP] }, { name: 'b' }],
    expect: { a: 'AddressExcluded', b: 'PoolsExhausted' },
    events: [failed('a', 'address 198.51.100.0 is excluded: no service gets it'), failed('b', 'no available IPs')],
  },
  {
    given: 'a younger exclusion has the address of a reservation: no Service gets it',
    reservations: [
      reservation('vip', forShop, { created: 1 }),
      reservation('router', { mode: 'Exclude', addresses: [RESERVED_VIP] }, { created: 2 }),
    ],
    services: [
      { name: 'a', ask: [RESERVED_VIP] },
      { name: 'b', askReservation: 'vip' },
    ],
    expect: { a: 'AddressExcluded', b: 'ReservationExhausted' },
    events: [
      failed('a', 'address 198.51.100.0 is excluded: no service gets it'),
      failed('b', 'no free address in reservation "vip": an exclusion or an older reservation has its addresses'),
    ],
  },
  {
    given: 'a holder keeps the address of its reservation that is excluded later, although the reservation has another',
    reservations: [reservation('vip', { ...forShop, addresses: [RESERVED_VIP, '198.51.100.1'] }, { created: 1 })],
    services: [{ name: 'a', askReservation: 'vip' }],
    reservationsLater: [
      reservation('vip', { ...forShop, addresses: [RESERVED_VIP, '198.51.100.1'] }, { created: 1 }),
      reservation('router', { mode: 'Exclude', addresses: [RESERVED_VIP] }, { created: 2 }),
    ],
    expect: { a: '198.51.100.0 from p4' },
    events: [assigned('a', RESERVED_VIP)],
  },
  {
    given: 'a holder keeps an address that is excluded later',
    services: [{ name: 'a' }],
    reservationsLater: [reservation('router', { mode: 'Exclude', addresses: ['198.51.0.0/16'] })],
    expect: { a: '198.51.100.0 from p4' },
    events: [assigned('a', RESERVED_VIP)],
  },
  {
    given: 'a recreated Service does not get its address again if that was reserved meanwhile',
    services: [{ name: 'a' }],
    reservationsLater: [reservation('vip', { addresses: [RESERVED_VIP], allow: [{ namespaces: ['blog'] }] })],
    later: (store) => store.edit('shop/a', { uid: 'another', ips: [], allocatedFromPool: undefined }),
    expect: { a: '198.51.100.1 from p4' },
    events: [assigned('a', RESERVED_VIP), assigned('a', '198.51.100.1')],
  },
  {
    given: 'a Service that requests a reservation by name moves to it',
    reservations: [reservation('vip', { addresses: ['198.51.100.1'], allow: [{ namespaces: ['shop'] }] })],
    services: [{ name: 'a' }],
    later: (store) => store.edit('shop/a', { request: { ips: [], fault: undefined, pool: undefined, reservation: 'vip' } }),
    expect: { a: '198.51.100.1 from p4' },
    events: [assigned('a', RESERVED_VIP), assigned('a', '198.51.100.1')],
  },
  {
    given: 'a Service that requests a full reservation keeps its address',
    reservations: [reservation('vip', { addresses: ['198.51.100.1'], allow: [{ namespaces: ['shop'] }] })],
    services: [{ name: 'a' }, { name: 'b', created: 1, askReservation: 'vip' }],
    later: (store) => store.edit('shop/a', { request: { ips: [], fault: undefined, pool: undefined, reservation: 'vip' } }),
    expect: { a: 'ReservationExhausted, keeps 198.51.100.0', b: '198.51.100.1 from p4' },
    events: [
      assigned('a', RESERVED_VIP),
      assigned('b', '198.51.100.1'),
      'a LoadBalancerFailed: invalid requested loadbalancer IPs: no free address in reservation "vip": its address is in use by shop/b',
    ],
  },
  {
    given: 'a Service requests a reservation and an address of it',
    reservations: [reservation('vip', { addresses: [RESERVED_VIP, '198.51.100.1'], allow: [{ namespaces: ['shop'] }] })],
    services: [{ name: 'a', ask: ['198.51.100.1'], askReservation: 'vip' }],
    expect: { a: '198.51.100.1 from p4' },
    events: [assigned('a', '198.51.100.1')],
  },
  {
    given: 'a Service requests a reservation and an address outside it',
    reservations: [reservation('vip', forShop)],
    services: [{ name: 'a', ask: ['198.51.100.1'], askReservation: 'vip' }],
    expect: { a: 'RequestContradicts' },
    events: [failed('a', 'the service requests 198.51.100.1 and for reservation "vip", which has none of it')],
  },
  {
    given: 'a Service requests a reservation and a pool without addresses of it',
    pools: [p4, dual],
    reservations: [reservation('vip', forShop)],
    services: [{ name: 'a', askPool: 'dual', askReservation: 'vip' }],
    expect: { a: 'RequestContradicts' },
    events: [failed('a', 'the service requests pool dual and for reservation "vip", which has none of it')],
  },
  {
    given: 'an expired reservation: holders keep their addresses, and no other Service gets one',
    reservations: [
      reservation('vip', { addresses: [RESERVED_VIP, '198.51.100.1'], allow: [{ namespaces: ['shop'] }], expires: 1_000 }),
    ],
    services: [{ name: 'a', askReservation: 'vip' }],
    now: 999,
    nowLater: 1_000,
    later: (store) =>
      store.put({ ...storedAs(store, 'shop/a'), key: 'shop/b', name: 'b', uid: 'uid-b', ips: [], allocatedFromPool: undefined }),
    expect: { a: '198.51.100.0 from p4', b: 'ReservationExpired' },
    events: [assigned('a', RESERVED_VIP), failed('b', 'reservation "vip" has expired')],
  },
  {
    given: 'a Service requests an address of an expired reservation',
    reservations: [reservation('vip', { ...forShop, expires: 1_000 })],
    services: [{ name: 'a', ask: [RESERVED_VIP] }],
    now: 1_000,
    expect: { a: 'ReservationExpired' },
    events: [failed('a', 'reservation "vip" has expired')],
  },
  {
    given: 'an expired reservation binds no Service, and its addresses stay reserved',
    reservations: [reservation('vip', { ...forA, expires: 1_000 })],
    services: [{ name: 'a' }],
    now: 1_000,
    expect: { a: '198.51.100.1 from p4' },
    events: [assigned('a', '198.51.100.1')],
  },
  {
    given: 'two reservations have one address: the older one counts',
    reservations: [
      reservation('younger', forShop, { created: 2 }),
      reservation('older', { addresses: [RESERVED_VIP], allow: [{ namespaces: ['blog'] }] }, { created: 1 }),
    ],
    services: [
      { name: 'a', ask: [RESERVED_VIP] },
      { name: 'b', askReservation: 'younger' },
    ],
    expect: { a: 'AddressReserved', b: 'ReservationExhausted' },
    events: [
      failed('a', 'address 198.51.100.0 is reserved for others'),
      failed('b', 'no free address in reservation "younger": an exclusion or an older reservation has its addresses'),
    ],
  },
  {
    given: 'a reservation in two pools, one not for the Service: it waits for the address of the other',
    pools: [ns, hold4],
    reservations: [reservation('vip', { addresses: ['198.51.100.9', '198.51.100.32'], allow: [{ namespaces: ['shop'] }] })],
    services: [
      { name: 'a', askReservation: 'vip' },
      { name: 'b', created: 1, askReservation: 'vip' },
    ],
    later: (store) => store.remove('shop/a'),
    expect: { b: '198.51.100.9 from hold4' },
    events: [
      assigned('a', '198.51.100.9'),
      failed('b', 'no free address in reservation "vip": its address is in use by shop/a'),
      assigned('b', '198.51.100.9'),
    ],
  },
  {
    given: 'a dual-stack Service requests a reservation with both families',
    pools: [dual],
    reservations: [reservation('vip', { addresses: ['198.51.100.17', '2001:db8:b::1'], allow: [{ namespaces: ['shop'] }] })],
    services: [{ name: 'a', families: BOTH, policy: 'RequireDualStack', askReservation: 'vip' }],
    expect: { a: '198.51.100.17 2001:db8:b::1 from dual' },
    events: [assigned('a', '198.51.100.17', '2001:db8:b::1')],
  },
  {
    given: 'a Service with PreferDualStack requests a reservation with one family, and gets one address',
    pools: [dual],
    reservations: [reservation('vip', { addresses: ['198.51.100.17'], allow: [{ namespaces: ['shop'] }] })],
    services: [{ name: 'a', families: BOTH, policy: 'PreferDualStack', askReservation: 'vip' }],
    expect: { a: '198.51.100.17 from dual' },
    events: [
      assigned('a', '198.51.100.17'),
      'a AdditionalAssignFailed: cannot assign additional IP in PreferDualStack: no available IPs in pool dual',
    ],
  },
  {
    given: 'a Service with RequireDualStack requests a reservation with one family, and gets no address',
    pools: [dual],
    reservations: [reservation('vip', { addresses: ['198.51.100.17'], allow: [{ namespaces: ['shop'] }] })],
    services: [{ name: 'a', families: BOTH, policy: 'RequireDualStack', askReservation: 'vip' }],
    expect: { a: 'ReservationExhausted' },
    events: [failed('a', 'no free address in reservation "vip" for dual IPFamily: it has no IPv6 addresses of a pool')],
  },
  {
    given: 'permitted Services share a reserved address, and others with the same key do not',
    pools: [p4, hold4],
    reservations: [reservation('vip', forShop)],
    services: [
      { name: 'a', ask: [RESERVED_VIP], share: 'k', ports: ['TCP/80'] },
      { name: 'b', created: 1, askReservation: 'vip', share: 'k', ports: ['TCP/81'] },
      { name: 'c', created: 2, share: 'k', ports: ['TCP/82'] },
      { name: 'd', created: 3, namespace: 'blog', ask: [RESERVED_VIP], share: 'k', ports: ['TCP/83'] },
    ],
    namespaces: { blog: {} },
    expect: {
      a: '198.51.100.0 from p4',
      b: '198.51.100.0 from p4',
      c: '198.51.100.1 from p4',
      'blog/d': 'AddressReserved',
    },
    events: [
      assigned('a', RESERVED_VIP),
      'blog/d AllocationFailed: Failed to allocate IP for "blog/d": address 198.51.100.0 is reserved for others',
      assigned('b', RESERVED_VIP),
      assigned('c', '198.51.100.1'),
    ],
  },
])

function storedAs(store: Parameters<NonNullable<Scenario['later']>>[0], key: string) {
  const view = store.services.get(key)
  if (view === undefined) throw new Error(`no Service ${key}`)
  return view
}
