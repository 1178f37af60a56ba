import { describe, expect, test } from '@jest/globals'
import fc from 'fast-check'
import { ip } from '../../../inet/src/testing/addresses.ts'
import { DELIBERATE_MS, type Signs } from './deletion.ts'
import { type KeptConfig, keepConfig, keptMessage, NOTHING_KEPT } from './keep-config.ts'
import type { ConfigObjects } from './objects.ts'
import {
  advertisementObject as advertisement,
  bgpAdvertisementObject,
  bgpObjects,
  poolObject as pool,
} from './testing/objects.ts'

const web = pool('web', ['192.0.2.0/24'])
const all = advertisement('all')
const other = advertisement('other')
const config = (pools: ConfigObjects['pools'], l2Advertisements: ConfigObjects['l2Advertisements']) => ({
  pools,
  l2Advertisements,
  bgp: undefined,
})
const WHOLE = config([web], [all])
const EMPTY = config([], [])

const signs = (
  now: number,
  { gone = [], stale = [], ips = ['192.0.2.1'] }: { gone?: string[]; stale?: string[]; ips?: string[] } = {},
): Signs => ({
  services: new Map(ips.map((text) => [text, { ips: [ip(text)], allocatedFromPool: 'web' }])),
  gone: new Set(gone),
  stale: new Set([...stale, ...gone]),
  now,
})
const MISSING = { gone: ['L2Advertisement'] }

/** The configuration in force after each of these. */
const after = (...steps: readonly (readonly [ConfigObjects, Signs])[]): KeptConfig =>
  steps.reduce((before, [read, now]) => keepConfig(before, read, now), NOTHING_KEPT)

describe('pools', () => {
  test('the last ones stay, without a limit of time', () => {
    const kept = after([WHOLE, signs(0)], [config([], [all]), signs(1)], [config([], [all]), signs(1e9)])
    expect(kept).toEqual({ objects: WHOLE, kept: ['IPAddressPool'], openUntil: undefined })
    expect(keptMessage(kept)).toBe(
      'there is no IPAddressPool any more; the last ones (1 of kind IPAddressPool) stay in force until there are new ones',
    )
  })
  test('one of several is gone when it is deleted', () => {
    const two = config([web, pool('other', ['198.51.100.0/24'])], [all])
    expect(after([two, signs(0)], [WHOLE, signs(1)])).toMatchObject({ objects: WHOLE, kept: [] })
  })
  test('new objects are in force alone', () => {
    const next = config([pool('other', ['198.51.100.0/24'])], [all])
    expect(after([WHOLE, signs(0)], [config([], [all]), signs(1)], [next, signs(2)])).toMatchObject({ objects: next, kept: [] })
  })
})

describe('advertisements', () => {
  const both = config([web], [all, other])
  test('one of several stays for a second, in which its pool may follow', () => {
    expect(after([both, signs(0)], [WHOLE, signs(1)], [WHOLE, signs(1_000)])).toMatchObject({ objects: both, kept: [] })
    expect(after([both, signs(0)], [WHOLE, signs(1)], [WHOLE, signs(1_001)])).toEqual({ objects: WHOLE, kept: [] })
  })
  test('one of several stays while all pools are gone', () => {
    const steps = [
      [both, signs(0)],
      [WHOLE, signs(1)],
      [config([], [all]), signs(2)],
      [config([], [all]), signs(1e6)],
    ] as const
    expect(after(...steps).objects).toEqual(both)
    expect(after(...steps, [WHOLE, signs(2e6)]).objects).toEqual(WHOLE)
  })
  test('the last deleted one goes a moment later, if its kind still exists', () => {
    const last = config([web], [])
    expect(after([WHOLE, signs(0)], [last, signs(5)])).toMatchObject({ objects: WHOLE, kept: [], openUntil: 5 + DELIBERATE_MS })
    expect(after([WHOLE, signs(0)], [last, signs(5)], [last, signs(4 + DELIBERATE_MS)])).toMatchObject({ objects: WHOLE })
    const gone = after([WHOLE, signs(0)], [last, signs(5)], [last, signs(5 + DELIBERATE_MS)])
    expect(gone).toEqual({ objects: last, kept: [], openUntil: undefined })
  })
  test('it does not count as gone while its return cannot be noticed', () => {
    const last = config([web], [])
    const away = signs(1e6, { stale: ['L2Advertisement'] })
    expect(after([WHOLE, signs(0)], [last, signs(5)], [last, away])).toMatchObject({ objects: WHOLE, kept: [] })
    expect(after([WHOLE, signs(0)], [last, signs(5)], [last, away], [last, signs(2e6)])).toMatchObject({ objects: last })
  })
  test.each([
    ['its kind goes within that moment', config([web], []), MISSING],
    ['the pools go within that moment', EMPTY, {}],
  ])('%s: it stays, also afterwards', (_, read, more) => {
    const last = config([web], [])
    const kept = after([WHOLE, signs(0)], [last, signs(1)], [read, signs(DELIBERATE_MS, more)], [last, signs(1e9)])
    expect(kept).toMatchObject({ objects: WHOLE, kept: ['L2Advertisement'], openUntil: undefined })
  })
  test('missing from the beginning: they stay', () => {
    expect(after([WHOLE, signs(0)], [config([web], []), signs(1, MISSING)])).toMatchObject({ kept: ['L2Advertisement'] })
  })
  test('its kind goes after that moment: the deleted one stays deleted', () => {
    const last = config([web], [])
    const late = after([WHOLE, signs(0)], [last, signs(0)], [last, signs(DELIBERATE_MS)], [last, signs(1e5, MISSING)])
    expect(late).toMatchObject({ objects: last, kept: [] })
  })
  test('both kinds gone: both stay, and the message names both', () => {
    const kept = after([WHOLE, signs(0)], [EMPTY, signs(1)])
    expect(kept).toMatchObject({ objects: WHOLE, kept: ['IPAddressPool', 'L2Advertisement'], openUntil: undefined })
    expect(keptMessage(kept)).toMatch(/no IPAddressPool and no L2Advertisement any more/)
  })
})

describe.each(['L2Advertisement', 'BGPAdvertisement'])('a kept %s protects only addresses that were in use', (kind) => {
  const later = pool('later', ['198.51.100.0/24'])
  const written = (pools: ConfigObjects['pools'], isAdvertised = false): ConfigObjects =>
    kind === 'L2Advertisement'
      ? config(pools, isAdvertised ? [all] : [])
      : { ...config(pools, []), bgp: bgpObjects({ advertisements: isAdvertised ? [bgpAdvertisementObject('all')] : [] }) }
  const uninstalled = (...ips: string[]) =>
    [
      [written([web], true), signs(0, { ips })],
      [written([]), signs(1, { ips, gone: [kind] })],
    ] as const
  const covered = ({ objects }: KeptConfig) =>
    [...objects.l2Advertisements, ...(objects.bgp?.advertisements ?? [])].map(({ spec }) => spec.ipAddressPools.join() || 'all')
  const BOTH = { ips: ['192.0.2.1', '198.51.100.1'] }

  test('without an address nothing is kept', () => {
    expect(after(...uninstalled())).toMatchObject({ objects: written([]), kept: [] })
  })
  test('it never covers a new pool', () => {
    const kept = after(...uninstalled('192.0.2.1'), [written([web, later]), signs(2)], [written([web, later]), signs(3, BOTH)])
    expect([kept.kept, covered(kept)]).toEqual([[kind], ['web']])
  })
  test('it covers a pool again that returns after another', () => {
    const half = [...uninstalled('192.0.2.1'), [written([later]), signs(2, BOTH)]] as const
    expect(covered(after(...half))).toEqual([])
    expect(covered(after(...half, [written([web, later]), signs(3, BOTH)]))).toEqual(['web'])
  })
  test('it ends with the last of those addresses, for good', () => {
    const released = [written([web]), signs(2, { ips: ['192.0.2.2'] })] as const
    const kept = after(...uninstalled('192.0.2.1'), released, [written([web]), signs(3, { gone: [kind] })])
    expect([kept.kept, covered(kept)]).toEqual([[], []])
  })
})

test('without former objects nothing is kept', () => {
  expect(after([EMPTY, signs(0, MISSING)])).toEqual({ objects: EMPTY, kept: [], openUntil: undefined })
})

test('after any events, every object is in force, and all that is in force existed', () => {
  const lists = fc.record({
    pools: fc.subarray([web, pool('other', ['198.51.100.0/24'])]),
    l2Advertisements: fc.subarray([all, other]),
    bgp: fc.constant(undefined),
  })
  const step = fc.tuple(lists, fc.nat(20_000), fc.subarray(['L2Advertisement', 'IPAddressPool']))
  fc.assert(
    fc.property(fc.array(step, { minLength: 1, maxLength: 12 }), (steps) => {
      let [kept, now] = [NOTHING_KEPT, 0]
      const seen = { pools: new Set<string>(), l2Advertisements: new Set<string>() }
      for (const [read, later, gone] of steps) {
        now += later
        kept = keepConfig(kept, read, signs(now, { gone }))
        for (const list of ['pools', 'l2Advertisements'] as const) {
          for (const one of read[list]) seen[list].add(one.name)
          const hasGrace = list === 'l2Advertisements' && (read.pools.length === 0 || now < (kept.graceUntil ?? 0))
          if (read[list].length > 0)
            expect(kept.objects[list]).toEqual(hasGrace ? expect.arrayContaining([...read[list]]) : read[list])
          for (const one of kept.objects[list]) expect(seen[list]).toContain(one.name)
        }
        if (seen.pools.size > 0) expect(kept.objects.pools).not.toHaveLength(0)
      }
    }),
  )
})
