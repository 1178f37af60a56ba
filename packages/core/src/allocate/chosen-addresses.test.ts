import { describe, expect, test } from '@jest/globals'
import { rebuildAddressIndex } from '../addresses/rebuild-index.ts'
import { reservation } from '../reserve/testing/objects.ts'
import { ChosenAddresses } from './chosen-addresses.ts'
import { plan } from './plan.ts'
import { pool, service } from './testing/views.ts'

const POOLS = [pool('web', ['198.51.100.0/30'])]
const vip = reservation('vip', { fromPool: { pool: 'web', ipv4: 2 }, allow: [{ namespaces: ['shop'] }] })
const asks = service({ name: 'a', askReservation: 'vip' })
const other = service({ name: 'b' })

function stage(views = [asks, other], pools = POOLS) {
  const services = new Map(views.map((view) => [view.key, view]))
  const config = { pools, l2Advertisements: [], bgp: undefined }
  const index = rebuildAddressIndex({ services, claims: new Map(), namespaces: new Map(), config, lbClass: undefined })
  const choices = new ChosenAddresses()
  const decided = (key: string) => {
    const decision = plan({ services, lbClass: undefined, index, now: 0 }, [key]).decisions.get(key)
    return decision?.decision === 'Refused' ? decision.refusal.why : decision && 'ips' in decision && decision.ips.join()
  }
  const tell = (...chosen: readonly string[]) => choices.useReservations(index, [{ ...vip, chosen }])
  const chosen = () => index.constraints.reserved.get('vip')?.chosen
  return { index, choices, decided, tell, chosen }
}

describe('chosen addresses', () => {
  test('goes to no Service before the status has it, not even to a permitted one', () => {
    const { index, choices, decided, tell } = stage()
    tell()
    expect([choices.choose(index), choices.choose(index)]).toEqual([true, true]) // not told yet
    tell()
    expect(choices.choose(index)).toBe(false)
    expect([decided('shop/a'), decided('shop/b')]).toEqual(['ReservationChoosing', '198.51.100.2'])
    tell('198.51.100.0')
    expect(decided('shop/a')).toBe('198.51.100.0')
  })

  test('are first those that its own Services have', () => {
    const stranger = service({ name: 'c', namespace: 'other', askReservation: 'vip', ips: ['198.51.100.2'] })
    const { index, choices, tell, chosen } = stage([
      service({ name: 'a', askReservation: 'vip', ips: ['198.51.100.3'] }),
      stranger,
    ])
    tell()
    choices.choose(index)
    tell()
    expect(chosen()).toEqual(['198.51.100.3', '198.51.100.0'])
  })

  test('is replaced by the one in the status', () => {
    const { index, choices, tell, chosen } = stage()
    tell()
    choices.choose(index)
    tell('198.51.100.3')
    expect(chosen()).toEqual(['198.51.100.3'])
  })

  test('is free for other reservations once the status has replaced it', () => {
    const { index, choices, tell } = stage([])
    tell()
    choices.choose(index)
    tell()
    const later = reservation('later', { fromPool: { pool: 'web', ipv4: 1 } }, { created: 1 })
    choices.useReservations(index, [{ ...vip, chosen: ['198.51.100.3'] }, later])
    const chosen = [...choices.findOpen(index).values()].flatMap((choice) => choice.chosen)
    expect(chosen.sort()).toEqual(['198.51.100.0', '198.51.100.1', '198.51.100.3'])
  })

  test('is forgotten with its reservation', () => {
    const { index, choices, tell, chosen } = stage()
    tell()
    choices.choose(index)
    choices.useReservations(index, [])
    tell()
    expect(chosen()).toEqual([])
  })
})

test.each([
  ['does not exist', { name: 'other' }, 'PoolUnknown'],
  ['has had no sync with NetBox', { netbox: { tag: 'prod', spares: 0 } }, 'NetBoxAwaited'],
  ['is shared, and no sync has covered it', { isShared: true } as const, 'NetBoxAwaited'],
])('a reservation chooses nothing if its pool %s', (_, fields, missing) => {
  const { index, choices, tell } = stage([], [pool('web', ['198.51.100.0/30'], fields)])
  tell()
  expect([...choices.findOpen(index).values()]).toEqual([{ chosen: [], missing }])
})

test('a reservation does not wait for NetBox if its Services have all the addresses that it needs', () => {
  const ips = ['198.51.100.2', '198.51.100.3']
  const services = ips.map((ip, i) => service({ name: `s${i}`, askReservation: 'vip', ips: [ip] }))
  const { index, choices, tell } = stage(services, [pool('web', ['198.51.100.0/30'], { netbox: { tag: 'prod', spares: 0 } })])
  tell()
  expect([...choices.findOpen(index).values()]).toEqual([{ chosen: ips, missing: undefined }])
})

describe('an address that was dropped for an exclusion', () => {
  const [A, B, C] = ['198.51.100.0', '198.51.100.1', '198.51.100.2']
  const ONE = { pool: 'web', ipv4: 1 }
  const first = reservation('first', { fromPool: ONE })
  const second = reservation('second', { fromPool: ONE }, { created: 1 })
  const exclusionOf = (...addresses: string[]) => reservation('router', { mode: 'Exclude', addresses }, { created: 2 })

  /** The reservation chooses A, and drops it. The result lets the controller choose for other objects, and returns their choices. */
  function drop(dropping = first, exclusion = exclusionOf(A)) {
    const { index, choices } = stage([])
    const chooseFor = (...objects: (typeof first)[]) => {
      choices.useReservations(index, objects)
      choices.choose(index)
      choices.useReservations(index, objects)
      return objects.map(({ name }) => index.constraints.reserved.get(name)?.chosen.join())
    }
    expect(chooseFor(dropping)[0]).toContain(A)
    expect(chooseFor(dropping, exclusion)[0]).not.toContain(A)
    return { index, choices, chooseFor }
  }

  test('goes to no other reservation while its write may be under way', () => {
    expect(drop().chooseFor(first, second)).toEqual([B, C])
  })

  test('goes back to its own reservation if that has found no other', () => {
    expect(drop(first, exclusionOf('198.51.100.0/30')).chooseFor(first, second)).toEqual([A, B])
  })

  test('is free when the status has another, even if the other family is still missing', () => {
    const dual = reservation('dual', { fromPool: { ...ONE, ipv6: 1 } })
    expect(drop(dual).chooseFor({ ...dual, chosen: [B] }, second)).toEqual([B, A])
  })

  test('is not free when the status has only the other family', () => {
    const dual = reservation('dual', { fromPool: { ...ONE, ipv6: 1 } }, { chosen: ['2001:db8::1'] })
    expect(drop(dual).chooseFor(dual, second)).toEqual([`2001:db8::1,${B}`, C])
  })

  test('is free when its reservation is deleted', () => {
    expect(drop().chooseFor(second)).toEqual([A])
  })

  test('is free when its reservation lists addresses instead', () => {
    expect(drop().chooseFor({ ...first, spec: { mode: 'Static', addresses: [C] } }, second)).toEqual(['', A])
  })

  test('is free in a pool of another name, where its reservation cannot choose it again', () => {
    const { index, chooseFor } = drop(first, exclusionOf('198.51.100.0/30'))
    index.usePools({ pools: [pool('renamed', ['198.51.100.0/30'])], l2Advertisements: [], bgp: undefined })
    expect(chooseFor(first, reservation('second', { fromPool: { ...ONE, pool: 'renamed' } }))).toEqual(['', A])
  })

  test('is free for a new leader', () => {
    const { choices, chooseFor } = drop()
    choices.forget()
    expect(chooseFor(first, second)).toEqual([B, A])
  })
})
