/** Which address of a pool a new Service gets, from the operator's objects as the controller reads them. */
import type { Ip } from '@clarion/inet'
import { describe, expect, test } from '@jest/globals'
import fc from 'fast-check'
import { readConfig } from '../config/read-config.ts'
import { bgpObjects, peerObject, poolObject } from '../config/testing/objects.ts'
import type { ReservationView } from '../reserve/objects.ts'
import { reservation } from '../reserve/testing/objects.ts'
import { chooseAddresses } from './chosen-addresses.ts'
import { Controller } from './testing/controller.ts'
import { Store } from './testing/store.ts'
import { cidrs, type ServiceFields, service } from './testing/views.ts'

type PoolObject = ReturnType<typeof poolObject>

interface Site {
  readonly nodes?: readonly string[]
  readonly router?: string
  readonly reservations?: readonly ReservationView[]
}

function readPools(pools: readonly PoolObject[], { nodes = [], router }: Site) {
  const bgp = bgpObjects({ peers: router === undefined ? [] : [peerObject('tor', { peerAddress: router })] })
  const views = new Map(nodes.map((address) => [address, { labels: new Map(), networks: cidrs(`${address}/32`) }]))
  const read = readConfig({ pools, l2Advertisements: [], bgp }, { nodes: views })
  if ('faults' in read) throw new Error(read.faults[0]?.message)
  return read.config.pools
}

function open(pools: readonly PoolObject[], site: Site = {}) {
  const store = new Store()
  const controller = new Controller(store, readPools(pools, site))
  controller.useReservations(site.reservations ?? [])
  const outcomeOf = (key: string) => {
    controller.settle()
    const decision = controller.decisions.get(key as `${string}/${string}`)
    return decision?.decision === 'Refused' ? decision.refusal.why : store.services.get(key as `${string}/${string}`)?.ips.join()
  }
  let created = 0
  return {
    controller,
    outcomeOf,
    /** Creates a Service, and returns its addresses or why it has none. */
    create(name: string, fields: Partial<ServiceFields> = {}) {
      const view = service({ name, uid: `uid-${++created}`, created, ...fields })
      store.put(view)
      return outcomeOf(view.key)
    },
    remove(name: string, namespace = 'shop') {
      store.now = ++controller.now
      store.remove(`${namespace}/${name}`)
      controller.settle()
    },
  }
}

const lan = (...addresses: string[]) => poolObject('lan', addresses)
const sharing = (namespace: string, port: number) => ({ namespace, share: 'true', ports: [`TCP/${port}`] }) as const

describe('addresses that are probably taken', () => {
  test('come last, and a node’s own never', () => {
    const site = open([lan('192.0.2.0-192.0.2.5', '192.0.2.255/32')], { nodes: ['192.0.2.3'], router: '192.0.2.2' })
    const lastBytes = ['a', 'b', 'c', 'd', 'e', 'f', 'g'].map((name) => site.create(name)?.replace('192.0.2', ''))
    expect(lastBytes).toEqual(['.4', '.5', '.0', '.1', '.2', '.255', 'PoolsExhausted'])
  })

  test.each([
    ['a wide range', ['192.0.2.3-192.0.2.7'], 'AddressTaken'],
    ['a range that is half nodes', ['192.0.2.3-192.0.2.6', '192.0.2.16/28'], '192.0.2.3'],
    ['an entry of its own', ['192.0.2.3/32', '192.0.2.16/28'], '192.0.2.3'],
    ['a range beside another node’s entry', ['192.0.2.1-192.0.2.3', '192.0.2.4/32'], 'AddressTaken'],
  ])('a request for a node’s address in %s', (_, entries, outcome) =>
    expect(open([lan(...entries)], { nodes: ['192.0.2.3', '192.0.2.4'] }).create('git', { ask: ['192.0.2.3'] })).toBe(outcome),
  )

  test('a node’s address in a wide range is granted by a reservation, and stays with a Service that has it', () => {
    const reservations = [reservation('server', { addresses: ['192.0.2.3'], allow: [{ namespaces: ['shop'] }] })]
    const site = open([lan('192.0.2.0/28')], { nodes: ['192.0.2.3', '192.0.2.4'], reservations })
    expect(site.create('git', { ask: ['192.0.2.3'] })).toBe('192.0.2.3')
    expect(site.create('old', { ask: ['192.0.2.4'], ips: ['192.0.2.4'] })).toBe('192.0.2.4')
  })

  test('a Service keeps none of the nodes’ addresses that K3s has listed in its status', () => {
    const nodes = ['192.0.2.3', '192.0.2.4']
    expect(open([lan('192.0.2.2-192.0.2.9')], { nodes }).create('traefik', { ips: nodes })).toBe('192.0.2.2')
    expect(open([lan('192.0.2.3-192.0.2.4')], { nodes }).create('traefik', { ips: nodes })).toBe('192.0.2.3')
  })

  test('come after the addresses of the next pool', () => {
    const site = open([lan('192.0.2.1/32'), poolObject('other', ['198.51.100.1/32'])], { nodes: ['192.0.2.3'] })
    expect([site.create('a'), site.create('b')]).toEqual(['198.51.100.1', '192.0.2.1'])
  })

  test('a pool of nothing but node addresses assigns them', () =>
    expect(open([lan('192.0.2.3/32')], { nodes: ['192.0.2.3'] }).create('a')).toBe('192.0.2.3'))

  test.each([
    ['.0 and a node', '192.0.2.0-192.0.2.1', ['192.0.2.1'], ['192.0.2.1', 'PoolsExhausted']],
    [
      'a node at .255, another node and a free address',
      '192.0.2.255-192.0.3.2',
      ['192.0.2.255', '192.0.3.1'],
      ['192.0.3.2', 'PoolsExhausted'],
    ],
  ])('avoidBuggyIPs in a pool of %s', (_, range, nodes, outcomes) => {
    const pool = lan(range)
    const site = open([{ ...pool, spec: { ...pool.spec, avoidBuggyIPs: true } }], { nodes })
    expect([site.create('a'), site.create('b')]).toEqual(outcomes)
  })

  test('a free IPv6 address does not keep the IPv4 address of a node back', () =>
    expect(open([lan('192.0.2.3/32', '2001:db8::8/128')], { nodes: ['192.0.2.3'] }).create('a')).toBe('192.0.2.3'))

  test('a recreated Service does not return to one', () => {
    const site = open([lan('192.0.2.1-192.0.2.2')], { router: '192.0.2.1' })
    expect(site.create('a', { ips: ['192.0.2.1'], from: 'lan' })).toBe('192.0.2.1')
    site.remove('a')
    expect(site.create('a')).toBe('192.0.2.2')
  })

  test('no history gives a node’s address to a Service that has not requested it', () => {
    const NODE = '192.0.2.11'
    const step = fc.record({
      name: fc.constantFrom('a', 'b', 'c', 'd'),
      requests: fc.boolean(),
      port: fc.option(fc.integer({ min: 1, max: 3 }), { nil: undefined }),
    })
    fc.assert(
      fc.property(fc.constantFrom('1h', '1h,strict', undefined), fc.array(step, { maxLength: 20 }), (cooldown, steps) => {
        const annotations = cooldown === undefined ? {} : { 'clarion.dev/rest-released': cooldown }
        const site = open([{ ...lan('192.0.2.10-192.0.2.11'), annotations }], { nodes: [NODE] })
        const hasRequested = new Map<string, boolean>()
        for (const { name, requests, port } of steps) {
          if (hasRequested.delete(name)) site.remove(name)
          else {
            site.create(name, { ...(port && sharing('shop', port)), ...(requests && { ask: [NODE] }) })
            hasRequested.set(name, requests)
          }
          for (const [other, isExempt] of hasRequested) if (!isExempt) expect(site.outcomeOf(`shop/${other}`)).not.toBe(NODE)
        }
      }),
    )
  })
})

describe('a released address', () => {
  test('goes back to its Service, and to another only when the pool has no free one, the oldest first', () => {
    const site = open([lan('192.0.2.8/30'), poolObject('other', ['198.51.100.8/30'])])
    for (const name of ['a', 'b', 'c']) site.create(name)
    for (const name of ['c', 'a', 'b']) site.remove(name)
    const given = ['b', 'x', 'y', 'z', 'w'].map((name) => site.create(name))
    expect(given).toEqual(['192.0.2.9', '192.0.2.11', '192.0.2.10', '192.0.2.8', '198.51.100.8'])
  })

  test('is chosen by a reservation of a pool that has no other', () => {
    const site = open([lan('192.0.2.8/31')])
    for (const name of ['a', 'b']) site.create(name)
    for (const name of ['b', 'a']) site.remove(name)
    site.controller.index.useReservations([reservation('vip', { fromPool: { pool: 'lan', ipv4: 2 } })])
    expect([...chooseAddresses(site.controller.index).values()]).toEqual([
      { chosen: ['192.0.2.9', '192.0.2.8'], missing: undefined },
    ])
  })

  test('is chosen only by the reservation that has dropped it', () => {
    const site = open([lan('192.0.2.8/32')])
    site.create('a')
    site.remove('a')
    const { index } = site.controller
    const spec = { fromPool: { pool: 'lan', ipv4: 1 } }
    const both = [reservation('older', spec), reservation('younger', spec, { created: 1 })]
    index.useReservations(both)
    for (const dropping of both) {
      const choices = [...chooseAddresses(index, new Map([['192.0.2.8' as Ip, dropping]]))]
      expect(choices.flatMap(([reserving, { chosen }]) => chosen.map(() => reserving.name))).toEqual([dropping.name])
    }
  })

  test('is not chosen while a free address is only withheld', () => {
    const site = open([lan('192.0.2.8/31')])
    site.create('a')
    site.remove('a')
    const spec = { fromPool: { pool: 'lan', ipv4: 1 } }
    site.controller.index.useReservations([reservation('vip', spec)])
    const dropped = new Map([['192.0.2.9' as Ip, reservation('other', spec)]])
    expect([...chooseAddresses(site.controller.index, dropped).values()]).toEqual([{ chosen: [], missing: 'PoolExhausted' }])
  })

  test('is chosen again by a reservation that binds its Service', () => {
    const site = open([lan('192.0.2.8/30')])
    for (const name of ['a', 'b']) site.create(name)
    for (const name of ['a', 'b']) site.remove(name)
    const autoBind = [{ namespace: 'shop', name: 'b' }]
    site.controller.index.useReservations([reservation('vip', { fromPool: { pool: 'lan', ipv4: 1 }, autoBind })])
    expect([...chooseAddresses(site.controller.index).values()]).toEqual([{ chosen: ['192.0.2.9'], missing: undefined }])
  })

  test('goes to a Service with its sharing key only within its namespace', () => {
    const site = open([lan('192.0.2.8/30')])
    site.create('a', sharing('shop', 80))
    site.remove('a')
    expect([site.create('b', sharing('guests', 80)), site.create('c', sharing('shop', 80))]).toEqual(['192.0.2.9', '192.0.2.8'])
  })
})

describe('the address of another namespace', () => {
  test('is shared after the next pool, and before an address that is probably taken', () => {
    const site = open([lan('192.0.2.8-192.0.2.9'), poolObject('other', ['198.51.100.8/32'])], { router: '192.0.2.9' })
    const given = ['one', 'two', 'three'].map((namespace, i) => site.create('web', sharing(namespace, 80 + i)))
    expect(given).toEqual(['192.0.2.8', '198.51.100.8', '192.0.2.8'])
  })

  test('comes last in a reservation too', () => {
    const reservations = [reservation('both', { addresses: ['192.0.2.8/31'], autoBindNamespaces: ['one', 'two', 'three'] })]
    const site = open([lan('192.0.2.8/29')], { reservations })
    const given = ['one', 'two', 'three'].map((namespace, i) => site.create('web', sharing(namespace, 80 + i)))
    expect(given).toEqual(['192.0.2.8', '192.0.2.9', '192.0.2.8'])
  })
})

describe('a bound Service', () => {
  const autoBind = [{ namespace: 'shop', name: 'ingress' }]
  const DMZ = poolObject('dmz', ['203.0.113.8/29'])

  test('waits for the pool of its reservation', () => {
    const site = open([lan('192.0.2.8/30')], { reservations: [reservation('vip', { addresses: ['203.0.113.9'], autoBind })] })
    expect(site.create('ingress')).toBe('ReservationAwaitsPool')
    site.controller.usePools(readPools([lan('192.0.2.8/30'), DMZ], {}))
    expect(site.outcomeOf('shop/ingress')).toBe('203.0.113.9')
  })

  test.each([
    ['it requests a pool', { askPool: 'lan' }, '203.0.113.9'],
    ['it is losing its address', { ips: ['198.51.100.1'], from: 'gone' }, '203.0.113.9'],
    ['the reservation is for another family', {}, '2001:db8::9'],
  ])('does not wait if %s', (_, fields, address) => {
    const site = open([lan('192.0.2.8/30')], { reservations: [reservation('vip', { addresses: [address], autoBind })] })
    expect(site.create('ingress', fields)).toBe('192.0.2.8')
  })
})

test('until its first sync with NetBox, a pool assigns only requested addresses', () => {
  const tagged = { ...lan('192.0.2.8/30'), annotations: { 'clarion.dev/netbox-tag': 'prod' } }
  const site = open([tagged, poolObject('other', ['198.51.100.8/32'])])
  expect([site.create('a'), site.create('netbox', { ask: ['192.0.2.11'] })]).toEqual(['NetBoxAwaited', '192.0.2.11'])
  const netbox = { pool: 'lan', lastPass: 1, conflictCount: 0, conflicts: [], closed: {} }
  site.controller.useReservations([{ ...reservation('netbox-lan', { mode: 'Exclude', addresses: ['192.0.2.8'] }), netbox }])
  expect(site.outcomeOf('shop/a')).toBe('192.0.2.9')
})

test.each([3, 4, 9])('%i adjacent /80s that are excluded leave the rest of a /64', (count) => {
  const reservations = Array.from({ length: count }, (_, i) =>
    reservation(`part-${i}`, { mode: 'Exclude', addresses: [`2001:db8:0:1:${i}::/80`] }),
  )
  const site = open([lan('2001:db8:0:1::/64')], { reservations })
  expect(site.create('a', { families: ['ipv6'] })).toBe(`2001:db8:0:1:${count}::`)
})
