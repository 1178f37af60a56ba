import { describe, expect, test } from '@jest/globals'
import { ip } from '../../../inet/src/testing/addresses.ts'
import { plan } from '../allocate/plan.ts'
import { claim, pool, service } from '../allocate/testing/views.ts'
import type { ServiceView } from '../facts.ts'
import { AddressIndex } from './address-index.ts'
import { addressesFor } from './own-addresses.ts'

const FIRST = ip('198.51.100.0')
const SECOND = ip('198.51.100.1')
const config = { pools: [pool('p', ['198.51.100.0/31'])], l2Advertisements: [], bgp: undefined }

function indexWith(...views: readonly ServiceView[]): AddressIndex {
  const index = new AddressIndex(undefined)
  index.usePools(config)
  for (const view of views) index.noteService(view.key, view)
  return index
}

const lowest = (index: AddressIndex) => index.pools?.get('p')?.lowestFree('ipv4')
const a = service({ name: 'a' })
const b = service({ name: 'b', created: 1 })

describe('Book', () => {
  test('a planned address is in use, until the plan changes or the Service goes', () => {
    const index = indexWith(a, b)
    index.notePlanned(a.key, [FIRST])
    expect([lowest(index), index.whyNotHold(FIRST, b)?.why, index.whyNotHold(FIRST, a)]).toEqual([
      SECOND,
      'AddressTaken',
      undefined,
    ])
    expect([index.notePlanned(a.key, [SECOND]), lowest(index)]).toEqual([true, FIRST])
    expect([index.noteService(a.key, undefined), lowest(index)]).toEqual([true, FIRST])
    expect([...index.holdings()]).toEqual([])
  })

  test('a plan is confirmed by the claim it led to, and then goes with it', () => {
    const index = indexWith(a)
    index.notePlanned(a.key, [FIRST])
    index.noteClaim(FIRST, claim(FIRST, a))
    expect([index.noteClaim(FIRST, undefined), lowest(index)]).toEqual([true, FIRST])
  })

  test('a plan gives way to the claim of another Service', () => {
    const index = indexWith(a, b)
    index.notePlanned(a.key, [FIRST])
    index.noteClaim(FIRST, claim(FIRST, b))
    expect([index.whyNotHold(FIRST, a), addressesFor(index, a, 0).own]).toEqual([
      { why: 'AddressTaken', ip: FIRST, by: 'shop/b' },
      [],
    ])
  })

  test('a Service that waits for the end of a release may join the next holder, although that shares like the former one', () => {
    const [tcp, udp] = [
      service({ name: 'tcp', share: 'dns', ports: ['TCP/53'] }),
      service({ name: 'udp', share: 'dns', ports: ['UDP/53'] }),
    ]
    const index = indexWith(tcp, udp)
    const holders = [{ service: tcp.key, uid: 'former', ports: tcp.ports }]
    index.noteClaim(FIRST, claim(FIRST, tcp, { holders, sharing: { key: 'dns', backend: '' }, phase: 'Releasing' }))
    expect(index.whyNotHold(FIRST, udp)?.why).toBe('AddressReleasing')
    index.noteDecided(udp.key, 'AddressReleasing', 'Address')
    index.notePlanned(tcp.key, [FIRST])
    expect([index.noteClaim(FIRST, undefined), index.whyNotHold(FIRST, udp)]).toEqual([true, undefined])
  })

  test('a plan outlives the claim of the former Service of this name, which its own effects delete', () => {
    const index = indexWith(a)
    const left = claim(FIRST, service({ name: 'a', uid: 'former' }))
    index.noteClaim(FIRST, left)
    index.notePlanned(a.key, [FIRST])
    index.noteClaim(FIRST, { ...left, phase: 'Releasing' })
    expect([index.noteClaim(FIRST, undefined), lowest(index), addressesFor(index, a, 0).own]).toEqual([false, SECOND, [FIRST]])
  })

  test('a new Service of the same name takes over neither the plan nor the place in the queue', () => {
    const index = indexWith(a)
    index.notePlanned(a.key, [FIRST])
    index.noteDecided(a.key, 'no room', 'Address')
    expect(index.noteService(a.key, { ...a, uid: 'second' })).toBe(true)
    expect([lowest(index), index.waiting.size, index.noteDecided(a.key, 'no room', 'Address')]).toEqual([FIRST, 0, true])
  })

  test('an address with an unseen claim is left alone until the claim or the configuration is noted', () => {
    for (const noted of [
      (index: AddressIndex) => index.noteClaim(FIRST, undefined),
      (index: AddressIndex) => index.usePools(config),
    ]) {
      const index = indexWith(a)
      index.notePlanned(a.key, [FIRST])
      index.noteUndone(a.key, FIRST)
      expect([lowest(index), addressesFor(index, a, 0).own, index.whyNotHold(FIRST, a)?.why]).toEqual([
        SECOND,
        [],
        'AddressTaken',
      ])
      noted(index)
      expect([lowest(index), index.whyNotHold(FIRST, a)]).toEqual([FIRST, undefined])
    }
  })

  test('a hidden claim that becomes visible belongs to its holder', () => {
    const index = indexWith(a, b)
    index.noteUndone(a.key, FIRST)
    index.noteClaim(FIRST, claim(FIRST, b))
    expect(index.whyNotHold(FIRST, a)).toEqual({ why: 'AddressTaken', ip: FIRST, by: 'shop/b' })
    expect([index.noteClaim(FIRST, undefined), lowest(index)]).toEqual([true, FIRST])
  })

  test('after refused effects the Service hears its refusal again, and its planned addresses stay', () => {
    const index = indexWith(a)
    index.notePlanned(a.key, [FIRST])
    expect([1, 2].map(() => index.noteDecided(a.key, 'no room', 'Nothing'))).toEqual([true, false])
    index.noteUndone(a.key)
    expect([index.noteDecided(a.key, 'no room', 'Nothing'), addressesFor(index, a, 0).own]).toEqual([true, [FIRST]])
  })

  test('own addresses: claimed, planned, shown; none that is being released or belongs to another Service', () => {
    const shows = service({ name: 'a', ips: ['198.51.100.7', '198.51.100.6', '198.51.100.5'] })
    const index = indexWith(shows, b)
    index.noteClaim(ip('198.51.100.9'), claim('198.51.100.9', shows))
    index.noteClaim(ip('198.51.100.8'), claim('198.51.100.8', shows, { phase: 'Releasing' }))
    index.noteClaim(ip('198.51.100.5'), claim('198.51.100.5', b))
    index.notePlanned(shows.key, [ip('198.51.100.10')])
    expect(addressesFor(index, shows, 0).own).toEqual(['198.51.100.9', '198.51.100.10', '198.51.100.6', '198.51.100.7'])
  })

  test('the Services that an address concerns', () => {
    const index = indexWith({ ...a, ips: [FIRST] }, { ...b, ips: [FIRST] })
    index.noteClaim(FIRST, claim(FIRST, service({ name: 'c' })))
    index.notePlanned('shop/d', [SECOND])
    expect([[...index.concerned(FIRST)], [...index.concerned(SECOND)]]).toEqual([['shop/a', 'shop/b', 'shop/c'], ['shop/d']])
  })

  test('statuses of another class hold no address', () => {
    expect(lowest(indexWith(service({ name: 'a', class: 'other', ips: ['198.51.100.0'] })))).toBe(FIRST)
  })
})

describe('a plan reports that addresses become free', () => {
  const cases = {
    'a status without a claim is cleared': { views: [service({ name: 'a', ips: ['203.0.113.1'] })], claims: [] },
    'a claim without use is deleted': {
      views: [{ ...a, ips: [FIRST], allocatedFromPool: 'p' }],
      claims: [claim(FIRST, a), claim(SECOND, a)],
    },
    'the holder is gone': { views: [], claims: [claim(FIRST, a)] },
  }
  test.each(Object.entries(cases))('%s', (_, { views, claims }) => {
    const index = indexWith(...views)
    for (const one of claims) index.noteClaim(one.address, one)
    const facts = {
      services: new Map(views.map((view) => [view.key, view])),
      claims: new Map(),
      config,
      lbClass: undefined,
      index,
      now: 0,
    }
    expect(plan(facts, [a.key]).freesByWrites).toBe(true)
  })

  test('a plan that frees nothing reports nothing', () => {
    const index = indexWith(a)
    const facts = { services: new Map([[a.key, a]]), claims: new Map(), config, lbClass: undefined, index, now: 0 }
    expect(plan(facts, [a.key]).freesByWrites).toBe(false)
  })

  test('without a configuration nothing is decided, and nothing written', () => {
    const shows = service({ name: 'a', ips: ['203.0.113.1'] })
    const index = new AddressIndex(undefined)
    index.noteService(shows.key, shows)
    const facts = {
      services: new Map([[a.key, shows]]),
      claims: new Map(),
      config: undefined,
      lbClass: undefined,
      index,
      now: 0,
    }
    const { decisions, effects: steps, freesByWrites } = plan(facts, [a.key])
    expect([decisions.get(a.key), steps.size, freesByWrites]).toMatchObject([{ refusal: { why: 'PoolsUnknown' } }, 0, false])
  })

  test('with a class of our own, Services without a class are not ours', () => {
    const views = [a, service({ name: 'b', class: 'ours' })]
    const index = new AddressIndex('ours')
    index.usePools(config)
    const facts = {
      services: new Map(views.map((view) => [view.key, view])),
      claims: new Map(),
      config,
      lbClass: 'ours',
      index,
      now: 0,
    }
    expect([...plan(facts, ['shop/a', 'shop/b']).decisions.values()]).toMatchObject([
      { decision: 'NotOurs', why: 'OtherClass' },
      { decision: 'Granted', ips: [FIRST] },
    ])
  })
})

test.each([
  ['requests nothing', [a], true],
  ['requests that address', [service({ name: 'a', ask: [FIRST] })], true],
  ['requests another address', [service({ name: 'a', ask: [SECOND] })], false],
  ['does not exist', [], false],
])('whether a move keeps an address from others, if its Service %s', (_, named, isKept) => {
  const index = indexWith(b, ...named)
  const move = { at: 0, to: new Map([[a.key, [FIRST]]]), evicts: [], overrides: [] }
  index.noteClaim(FIRST, claim(FIRST, service({ name: 'holder' }), { move }))
  const kept = { row: 'Restored', refusal: { why: 'AddressTaken', ip: FIRST, by: a.key } }
  expect(index.precedenceAt(FIRST, b, 0)).toEqual(isKept ? kept : { row: 'Ordinary' })
})
