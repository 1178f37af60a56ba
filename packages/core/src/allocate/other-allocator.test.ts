import { describe, expect, test } from '@jest/globals'
import { rebuildAddressIndex } from '../addresses/rebuild-index.ts'
import { afterQuiet, looksForeign, NO_OTHERS, noteForeign, type Others, othersMessage, QUIET_MS } from './other-allocator.ts'
import { claim, pool, type ServiceFields, service } from './testing/views.ts'

const facts = (...claims: readonly ReturnType<typeof claim>[]) => ({
  services: new Map(),
  claims: new Map(claims.map((c) => [c.address, c])),
  config: { pools: [pool('web', ['198.51.100.0/24'])], l2Advertisements: [], bgp: undefined },
  namespaces: new Map(),
  lbClass: undefined,
})

const one = (more: Partial<ServiceFields> = {}) => service({ name: 'a', ...more })
const given = { ips: ['198.51.100.1'], from: 'web' }

describe('a change looks foreign', () => {
  test.each<[string, Partial<ServiceFields> | undefined, Partial<ServiceFields>, boolean]>([
    ['status and annotation appear together', {}, given, true],
    ['both are there when it is first seen', undefined, given, true],
    ['both changed', { ips: ['203.0.113.1'], from: 'old' }, given, true],
    ['a person writes only a status', {}, { ips: ['198.51.100.1'] }, false],
    ['a person changes the status, and our annotation stays', { ips: ['198.51.100.9'], from: 'web' }, given, false],
    ['a person empties it', given, { from: 'web' }, false],
    ['neither changed', given, given, false],
    ['a copy has the annotation and no status', undefined, { from: 'web' }, false],
    ['it is of another class', {}, { ...given, class: 'theirs' }, false],
    ['it is no load balancer', {}, { ...given, type: 'ClusterIP' }, false],
  ])('%s: %s', (_, before, after, expected) => {
    const index = rebuildAddressIndex(facts())
    expect(looksForeign(before && one(before), one(after), index, undefined)).toBe(expected)
  })

  test('not if it has a claim, or we are about to give the address', () => {
    const after = one(given)
    expect(looksForeign(one(), after, rebuildAddressIndex(facts(claim('198.51.100.1', after))), undefined)).toBe(false)
    const index = rebuildAddressIndex(facts())
    index.notePlanned(after.key, after.ips)
    expect(looksForeign(one(), after, index, undefined)).toBe(false)
    expect(looksForeign(one(), after, rebuildAddressIndex(facts(claim('198.51.100.1', service({ name: 'b' })))), undefined)).toBe(
      true,
    )
  })
})

describe('believed', () => {
  const after = (...notes: readonly (readonly [string, number])[]): Others =>
    notes.reduce((others, [name, now]) => noteForeign(others, `shop/${name}`, now), NO_OTHERS)

  test('after three Services in ten minutes', () => {
    expect(after(['a', 0], ['b', 1]).active).toBe(false)
    expect(after(['a', 0], ['b', 1], ['a', 2], ['b', 3]).active).toBe(false)
    expect(after(['a', 0], ['b', 1], ['c', 599_999]).active).toBe(true)
    expect(after(['a', 0], ['b', 1], ['c', 600_000]).active).toBe(false)
    expect(othersMessage(after(['a', 0], ['b', 1], ['c', 2]))).toContain('shop/a, shop/b, shop/c')
  })

  test('until no such write comes for a time, and again with the next one', () => {
    const active = after(['a', 0], ['b', 0], ['c', 0])
    const quiet = afterQuiet(active)
    expect(quiet.active).toBe(false)
    expect(noteForeign(quiet, 'shop/d', QUIET_MS + 1).active).toBe(true)
  })
})
