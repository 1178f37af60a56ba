import { describe, expect, test } from '@jest/globals'
import { parseCooldown } from './pools.ts'
import { readConfig } from './read-config.ts'
import { poolObject } from './testing/objects.ts'

const HOUR = 3_600_000

describe('clarion.dev/rest-released', () => {
  test.each([
    ['24h', { ms: 24 * HOUR, strict: false }],
    ['1h30m', { ms: 1.5 * HOUR, strict: false }],
    ['30m,strict', { ms: HOUR / 2, strict: true }],
    [' 90s , strict ', { ms: 90_000, strict: true }],
    ['1s', { ms: 1_000, strict: false }],
    ['8784h', { ms: 8_784 * HOUR, strict: false }],
  ])('%j', (text, rule) => expect(parseCooldown(text)).toEqual(rule))

  test.each(['', '24', '1d', '-1h', '0', '999ms', '8784h1s', '99999999h', 'strict', '24h,', '24h,lax', '24h,strict,strict', 'h'])(
    '%j is not valid',
    (text) => expect(parseCooldown(text)).toBeUndefined(),
  )
})

describe('annotations of a pool', () => {
  const read = (annotations: Readonly<Record<string, string>>) => {
    const pools = [poolObject('web', ['192.0.2.0/24'], { annotations })]
    const result = readConfig({ pools, l2Advertisements: [], bgp: undefined })
    if ('faults' in result) throw new Error('refused')
    const [pool] = result.config.pools
    return {
      cooldown: pool?.cooldown,
      order: pool?.order,
      conflict: pool?.conflict,
      words: result.warnings.map(({ fault }) => fault),
    }
  }

  const A_DAY = { ms: 86_400_000, strict: false }

  test('a pool that is shared through NetBox has no cool-down by default', () =>
    expect(read({ 'clarion.dev/netbox-tag': 'prod', 'clarion.dev/netbox-spare': '2' }).cooldown).toBe(undefined))
  test('without any', () => expect(read({})).toEqual({ cooldown: A_DAY, order: 'lowest', conflict: undefined, words: [] }))
  test('with valid values', () => {
    const of = { cooldown: '1h,strict', order: 'least-recently-used', conflict: 'yield' }
    const annotations = {
      'clarion.dev/rest-released': of.cooldown,
      'clarion.dev/order': of.order,
      'clarion.dev/conflict': of.conflict,
    }
    expect(read(annotations)).toEqual({ ...of, cooldown: { ms: HOUR, strict: true }, words: [] })
  })
  test('an annotation that cannot be read warns, and the pool serves without it', () => {
    const annotations = { 'clarion.dev/rest-released': 'soon', 'clarion.dev/order': 'newest', 'clarion.dev/conflict': 'fight' }
    const words = ['ConflictInvalid', 'OrderInvalid', 'RestInvalid']
    expect(read(annotations)).toEqual({ cooldown: A_DAY, order: 'lowest', conflict: undefined, words })
  })
})
