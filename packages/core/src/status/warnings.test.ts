import { describe, expect, test } from '@jest/globals'
import fc from 'fast-check'
import { rebuildAddressIndex } from '../addresses/rebuild-index.ts'
import { claim, pool, service } from '../allocate/testing/views.ts'
import type { AddressReservationSpec, ReservationView } from '../reserve/objects.ts'
import { quotaStatus } from '../reserve/quotas.ts'
import { quota, reservation } from '../reserve/testing/objects.ts'
import { reservationStatusIn } from './reservation-status.ts'
import { quotaWarnings, releaseWarnings, reservationWarnings, type StoredObjects } from './warnings.ts'

const ADDRESSES = ['192.0.2.0/28']
const POOLS = [
  {
    name: 'lan',
    labels: new Map(),
    spec: { addresses: ADDRESSES, autoAssign: true, avoidBuggyIPs: false, serviceAllocation: undefined },
  },
]
const NOW = 100
const web = service({ name: 'web' })
const blog = service({ name: 'blog' })
const mail = service({ name: 'mail', namespace: 'office' })

const context = (stored: readonly ReservationView[], more: Partial<StoredObjects> = {}): StoredObjects => ({
  pools: POOLS,
  reservations: new Map(stored.map((one) => [one.name, one])),
  namespaces: new Map(['shop', 'office'].map((name) => [name, new Map()])),
  claims: [],
  now: NOW,
  ...more,
})
const older = reservation('older', { addresses: ['192.0.2.4', '192.0.2.6-192.0.2.7'] }, { created: 1 })
const said = (spec: Partial<AddressReservationSpec>, stored: readonly ReservationView[] = [older], created = 2) =>
  reservationWarnings(reservation('vip', spec, { created }), context(stored))

describe('a reservation', () => {
  test('a reservation that is in force as written causes no warning', () => {
    expect(said({ addresses: ['192.0.2.5', '192.0.2.8/30'], expires: NOW + 1 })).toEqual([])
    expect(said({ fromPool: { pool: 'lan', ipv4: 1 } })).toEqual([])
  })

  test('names its addresses that an older one has, and none if it is the older one itself', () => {
    const clash = { addresses: ['192.0.2.4/30'] }
    expect(said(clash)).toEqual([
      'AddressReservation/vip: 192.0.2.4 belongs to the older reservation older',
      'AddressReservation/vip: 192.0.2.6/31 belongs to the older reservation older',
    ])
    expect(said(clash, [older], 0.5)).toEqual([])
  })

  test('a reservation that has no age yet is the youngest, and its own edits do not conflict with it', () => {
    expect(said({ addresses: ['192.0.2.4'] }, [older], 0)).toHaveLength(1)
    expect(said({ addresses: ['192.0.2.5'] }, [reservation('vip', { addresses: ['192.0.2.5'] }, { created: 1 })])).toEqual([])
  })

  test('names its addresses that are in no pool, only the first of many', () => {
    expect(said({ addresses: ['192.0.2.5', '198.51.100.1'] })).toEqual([
      'AddressReservation/vip: 198.51.100.1: in no IPAddressPool yet',
    ])
    expect(said({ addresses: [1, 2, 3, 4, 5].map((n) => `198.51.100.${n}`) })).toEqual([
      'AddressReservation/vip: 198.51.100.1, 198.51.100.2, 198.51.100.3, and 2 more: in no IPAddressPool yet',
    ])
    expect(said({ fromPool: { pool: 'later', ipv4: 1 } })).toEqual(['AddressReservation/vip: there is no pool later yet'])
  })

  test('causes a warning if it has expired', () => {
    const over = 'AddressReservation/vip: it has expired already: no Service gets its addresses'
    expect(said({ addresses: ['192.0.2.5'], expires: NOW })).toEqual([over])
  })

  test('causes a warning for faults that the CRD accepts', () => {
    expect(said({ addresses: ['192.0.2.9-192.0.2.8'] })).toEqual([
      expect.stringMatching(/^AddressReservation\/vip, spec\.addresses\[0\]: /),
    ])
  })
})

describe('a reservation that goes', () => {
  const gone = reservation('vip', { addresses: ['192.0.2.4/31', '192.0.2.8'] }, { created: 2 })
  const counted = (...claims: Parameters<typeof claim>[]) =>
    releaseWarnings(gone, context([older, gone], { claims: claims.map((one) => claim(...one)) }))

  test('causes a warning with the number of its holders, without their names', () => {
    expect(counted(['192.0.2.8', web])).toEqual([
      'AddressReservation/vip: 1 address of it is held by 1 Service, which keeps it; released addresses are free for all Services',
    ])
    expect(counted(['192.0.2.8', web], ['192.0.2.5', mail], ['192.0.2.1', blog])).toEqual([
      'AddressReservation/vip: 2 addresses of it are held by 2 Services, which keep them; released addresses are free for all Services',
    ])
  })

  test('does not count addresses of an older one, nor claims without a holder', () => {
    expect(counted(['192.0.2.4', web], ['192.0.2.8', web, { holders: [] }])).toEqual([])
  })

  test('causes no warning before its holders are known', () => {
    expect(releaseWarnings(gone, context([gone], { claims: undefined }))).toEqual([expect.stringMatching(/not known yet/)])
  })
})

test('an exceeded quota causes a warning with the namespaces, and a reached one causes none', () => {
  const claims = [claim('192.0.2.1', web), claim('192.0.2.2', blog), claim('198.51.100.9', web)]
  const limit = (ipv4: number) => quotaWarnings(quota('team', { namespaces: ['shop'], ipv4 }), context([], { claims }))
  expect(limit(1)).toEqual([
    'AddressQuota/team: shop: more addresses in use than allowed; Services keep theirs, and no more are assigned',
  ])
  expect(limit(2)).toEqual([])
  const early = quotaWarnings(quota('team', { namespaces: ['shop'], ipv4: 1 }), context([], { claims: undefined }))
  expect(early).toEqual(['AddressQuota/team: how many addresses are in use is not known yet'])
})

test('the warnings equal the later conditions', () => {
  const at = fc.nat(19).map((n) => `192.0.2.${n}`)
  const reservations = fc.array(
    fc.record({
      addresses: fc.uniqueArray(at, { minLength: 1, maxLength: 4 }),
      created: fc.integer({ min: 1, max: 3 }),
      bound: fc.boolean(),
    }),
    { minLength: 1, maxLength: 4 },
  )
  const holders = fc.uniqueArray(fc.tuple(at, fc.constantFrom(web, blog, mail)), { selector: ([address]) => address })
  const limit = fc.record({
    scope: fc.constantFrom('EachNamespace' as const, 'Together' as const),
    namespaces: fc.constantFrom(['shop'], ['shop', 'office']),
    ipv4: fc.nat(4),
  })
  const seen = { conflicts: 0, outside: 0, exceeded: 0 }
  fc.assert(
    fc.property(reservations, holders, limit, (written, held, spec) => {
      const objects = written.map(({ addresses, created, bound }, i) =>
        reservation(`r${i}`, { addresses, autoBind: bound ? [{ namespace: 'office', name: 'new' }] : [] }, { created }),
      )
      const claims = held.map(([address, by]) => claim(address, by))
      const team = quota('team', spec)
      const facts = context(objects, { claims })
      const index = rebuildAddressIndex({
        services: new Map(),
        claims: new Map(claims.map((one) => [one.address, one])),
        namespaces: facts.namespaces,
        reservations: facts.reservations,
        quotas: new Map([['team', team]]),
        config: { pools: [pool('lan', ADDRESSES)], l2Advertisements: [], bgp: undefined },
        lbClass: undefined,
      })
      for (const one of index.constraints.reserved.all()) {
        const status = reservationStatusIn(index, one, { held: [], services: new Map(), unchosen: undefined, now: NOW })
        const [conflict] = status.conditions.flatMap(({ type, message }) =>
          type === 'Conflict' && message !== '' ? message : [],
        )
        const outside = status.addresses.filter(({ state }) => state === 'OutsidePools')
        const lines = reservationWarnings(one.object, facts)
        expect(lines.filter((line) => line.includes('older')).length).toBe(conflict?.split('\n').length ?? 0)
        expect(lines.some((line) => line.includes('in no IPAddressPool'))).toBe(outside.length > 0)
        seen.conflicts += conflict === undefined ? 0 : 1
        seen.outside += outside.length
      }
      const [counted] = index.constraints.quotas
      if (counted === undefined) throw new Error('no quota was read')
      const exceeded = quotaStatus(counted, index.constraints.counts.usedOf(counted)).conditions[1]
      const expected = exceeded?.status === 'True' ? [`AddressQuota/team: ${exceeded.message}`] : []
      expect(quotaWarnings(team, facts)).toEqual(expected)
      seen.exceeded += expected.length
    }),
  )
  expect(Object.values(seen).every((count) => count > 0)).toBe(true)
})
