import { describe, expect, test } from '@jest/globals'
import { rebuildAddressIndex } from '../addresses/rebuild-index.ts'
import type { PoolView, ServiceView } from '../facts.ts'
import {
  evaluateLosses,
  type GuardState,
  INITIAL_GUARD_STATE,
  type LossContext,
  releaseHoldMessage,
  whyKept,
} from './evaluate-losses.ts'
import { findLosses, type Losses } from './losses.ts'
import { claim, pinned, pool, type ServiceFields, service } from './testing/views.ts'

const web = pool('web', ['198.51.100.0/24'])
const other = pool('other', ['203.0.113.0/24'])

/** Services of pool web on .1, .2, …, with claims. */
const many = (count: number, more: Partial<ServiceFields> = {}) =>
  Array.from({ length: count }, (_, i) => service({ name: `s${i}`, ips: [`198.51.100.${i + 1}`], from: 'web', ...more }))

function losses(services: readonly ServiceView[], pools: readonly PoolView[], claimed = true) {
  const claims = new Map(
    services.flatMap((s) => s.ips.map((ip) => [ip, claim(ip, s, { pool: s.allocatedFromPool ?? '' })] as const)),
  )
  const facts = {
    services: new Map(services.map((s) => [s.key, s])),
    claims: claimed ? claims : new Map(),
    config: { pools, l2Advertisements: [], bgp: undefined },
    namespaces: new Map(),
    lbClass: undefined,
  }
  return findLosses(services, { index: rebuildAddressIndex(facts), lbClass: undefined }, 0)
}

const lossOf = (view: ServiceView) => ({ service: view, ips: view.ips, claims: [], because: 'so' })

const at = (now: number, more: Partial<LossContext> = {}): LossContext => ({
  noPools: false,
  confirmedToken: undefined,
  now,
  hash: (text) =>
    [...text]
      .reduce((sum, c) => (sum * 31 + c.charCodeAt(0)) >>> 0, 7)
      .toString(16)
      .padStart(8, '0'),
  ...more,
})

describe('a configuration that takes addresses', () => {
  test.each([true, false])('takes nothing if the pools have everything (claims: %s)', (claimed) => {
    expect(losses(many(3), [web], claimed)).toMatchObject({ assigned: 3, lost: [] })
  })
  test.each([true, false])('takes addresses that no pool has any more (claims: %s)', (claimed) => {
    const { assigned, lost } = losses(many(3), [pool('web', ['198.51.100.2/32'])], claimed)
    expect([assigned, lost.map(({ service, ips }) => [service.name, ...ips])]).toEqual([
      3,
      [
        ['s0', '198.51.100.1'],
        ['s2', '198.51.100.3'],
      ],
    ])
  })
  test('takes an address even if another pool could give one instead', () => {
    expect(losses(many(6), [other]).lost).toHaveLength(6)
  })
  test('takes no address from Services whose pool is renamed, even if they request it', () => {
    expect(losses(many(2, { askPool: 'web' }), [{ ...web, name: 'www' }]).lost).toHaveLength(0)
    expect(losses(many(2), [{ ...web, name: 'www' }]).lost).toHaveLength(0)
  })
  test('takes the addresses of Services that a pool is not for any more', () => {
    const allocation = { priority: 0, namespaces: new Set(['shpo']), namespaceSelectors: [], serviceSelectors: [] }
    expect(losses(many(6), [{ ...web, allocation }]).lost).toHaveLength(6)
  })
  test('does not count addresses that a Service gives up itself', () => {
    expect(losses(many(2, { askPool: 'other' }), [web, other]).lost).toHaveLength(0)
    expect(losses(many(2, { ask: ['203.0.113.1'] }), [web, other]).lost).toHaveLength(0)
    expect(losses(many(2, { type: 'ClusterIP' }), []).assigned).toBe(0)
    expect(losses(many(2, { class: 'theirs' }), []).assigned).toBe(0)
  })
  test('does not count a foreign status over an address that stays claimed', () => {
    const [a] = many(1)
    if (a === undefined) throw new Error('none')
    const edited = service({ name: 's0', ips: ['192.0.2.1'], from: 'web' })
    const facts = {
      services: new Map([[a.key, edited]]),
      claims: new Map([...a.ips.map((ip) => [ip, claim(ip, a, { pool: 'web' })] as const)]),
      config: { pools: [web], l2Advertisements: [], bgp: undefined },
      namespaces: new Map(),
      lbClass: undefined,
    }
    expect(findLosses([edited], { index: rebuildAddressIndex(facts), lbClass: undefined }, 0).lost).toEqual([])
  })
})

describe('held back', () => {
  /** The first `lost` of `count` assigned Services lose their addresses. */
  const held = (lost: number, count: number, before: GuardState = INITIAL_GUARD_STATE, more: Partial<LossContext> = {}) =>
    evaluateLosses(before, losses(many(count), [pool('web', [`198.51.100.${lost + 1}-198.51.100.254`])]), at(0, more)).releaseHold

  test.each([
    [4, 4, false],
    [5, 5, true],
    [5, 49, true],
    [5, 50, false],
    [6, 50, true],
    [20, 200, false],
    [21, 200, true],
  ])('%i of %i: %s', (lost, count, expected) => {
    expect(held(lost, count) !== undefined).toBe(expected)
  })

  test('all of it if no pool is left, even one address', () => {
    const releaseHold = evaluateLosses(INITIAL_GUARD_STATE, losses(many(1), []), at(0, { noPools: true })).releaseHold
    expect([releaseHold?.why, releaseHold?.lost.size]).toEqual(['NoPools', 1])
  })

  /** Ten seconds after these addresses lost their pool. */
  const released = (lost: Losses) => evaluateLosses(evaluateLosses(INITIAL_GUARD_STATE, lost, at(-10_000)), lost, at(0))

  test('pools deleted one by one count together, for a minute', () => {
    const services = many(40)
    const without = (first: number) => losses(services, [pool('web', [`198.51.100.${first}-198.51.100.254`])])
    const once = released(without(4))
    expect([once.releaseHold, once.allowed.size]).toEqual([undefined, 3])
    expect(evaluateLosses(once, without(4), at(10)).releaseHold).toBeUndefined() // the same ones, not yet carried out
    const cooldown = services.slice(3)
    const next = losses(cooldown, [pool('web', ['198.51.100.7-198.51.100.254'])])
    expect(evaluateLosses(once, next, at(10)).releaseHold?.lost.size).toBe(3)
    expect(evaluateLosses(once, next, at(60_000)).releaseHold).toBeUndefined()
  })

  test.each([
    ['is deleted whole', other],
    ['excludes its Services', { ...web, allocation: pinned({ namespaces: ['a'] }) }],
    ['has shrunk', pool('web', ['198.51.100.100/32'])],
  ])('a pool that %s takes nothing for a moment, until others follow or it is clearly meant', (_, left) => {
    const [one, ...rest] = many(3)
    if (one === undefined) throw new Error('none')
    const without = losses([one, ...rest], [left])
    const first = evaluateLosses(INITIAL_GUARD_STATE, without, at(0))
    expect([first.releaseHold, whyKept(first, lossOf(one))]).toEqual([undefined, { why: 'PoolJustGone', because: 'so' }])
    expect(whyKept(evaluateLosses(first, without, at(9_999)), lossOf(one))).toEqual({ why: 'PoolJustGone', because: 'so' })
    const patient = evaluateLosses(INITIAL_GUARD_STATE, without, at(0, { delayMs: 900_000 }))
    expect([899_999, 900_000].map((now) => whyKept(evaluateLosses(patient, without, at(now)), lossOf(one))?.why)).toEqual([
      'PoolJustGone',
      undefined,
    ])
    const gone = evaluateLosses(first, losses([one, ...rest], []), at(5_000, { noPools: true }))
    expect([gone.releaseHold?.lost.size, whyKept(gone, lossOf(one))?.why]).toEqual([3, 'MassReleaseHeld'])
    const meant = evaluateLosses(first, without, at(10_000))
    expect(whyKept(meant, lossOf(one))).toBeUndefined()
    expect(whyKept(evaluateLosses(meant, without, at(10_001)), lossOf(one))).toBeUndefined() // not carried out yet
    expect(whyKept(evaluateLosses(meant, without, at(70_000)), lossOf(one))).toEqual({ why: 'PoolJustGone', because: 'so' }) // another address by now
    expect(evaluateLosses(first, losses([one, ...rest], [web]), at(1)).delayed.size).toBe(0)
  })

  test('released Services count in the total, and for a minute from their release', () => {
    const without = (first: number) => [pool('web', [`198.51.100.${first}-198.51.100.254`])]
    const once = evaluateLosses(INITIAL_GUARD_STATE, losses(many(50), without(4)), at(90_000, { delayMs: 0 }))
    const next = [6, 7].map((first) => evaluateLosses(once, losses(many(50).slice(3), without(first)), at(149_999)))
    expect(next.map(({ releaseHold }) => releaseHold?.lost.size)).toEqual([undefined, 3])
  })

  test('a partial undo keeps the rest if any of it has been held for two seconds', () => {
    const keeping = (...ranges: string[]) =>
      losses(many(20), [
        pool(
          'web',
          ranges.map((range) => `198.51.100.${range}`),
        ),
      ])
    const old = evaluateLosses(INITIAL_GUARD_STATE, keeping('8/29', '16/29'), at(0))
    const grown = evaluateLosses(old, keeping('8/29', '16/30'), at(20_000))
    expect(evaluateLosses(grown, keeping('2-198.51.100.19'), at(20_001)).releaseHold?.lost.size).toBe(2)
    expect(evaluateLosses(grown, keeping('1-198.51.100.19'), at(20_001)).releaseHold).toBeUndefined()
  })

  test('pools that are restored one by one keep a large release held', () => {
    const all = evaluateLosses(INITIAL_GUARD_STATE, losses(many(9), []), at(0, { noPools: true }))
    const max = losses(many(9), [pool('web', ['198.51.100.3-198.51.100.254'])])
    expect(evaluateLosses(all, max, at(20_000)).releaseHold?.lost.size).toBe(2)
  })

  test('an unused token confirms no other edit that takes the same addresses', () => {
    const { token } = evaluateLosses(INITIAL_GUARD_STATE, losses(many(6), [other]), at(0)).releaseHold ?? {}
    expect(
      evaluateLosses(INITIAL_GUARD_STATE, losses(many(6), []), at(0, { noPools: true, confirmedToken: token })).releaseHold,
    ).toBeDefined()
  })

  test('nothing is held without pools if no Service has an address', () => {
    expect(evaluateLosses(INITIAL_GUARD_STATE, losses([], []), at(0, { noPools: true })).releaseHold).toBeUndefined()
  })

  test('no Service waits if only the final state matters', () => {
    expect(evaluateLosses(INITIAL_GUARD_STATE, losses(many(3), [other]), at(0, { delayMs: 0 })).delayed.size).toBe(0)
  })

  test('a controller that starts evaluates assigned addresses and pools: the same release is held, with the same token', () => {
    const few = [pool('web', ['198.51.100.11-198.51.100.254'])]
    const before = evaluateLosses(
      evaluateLosses(INITIAL_GUARD_STATE, losses(many(20), [web]), at(0)),
      losses(many(20), few),
      at(10),
    ).releaseHold
    const after = evaluateLosses(INITIAL_GUARD_STATE, losses(many(20), few), at(1e6)).releaseHold
    expect(before?.lost.size).toBe(10)
    expect([after?.token, after?.lost.size]).toEqual([before?.token, 10])
  })

  test('small steps are counted from zero after a start: each run releases four, or a tenth', () => {
    const once = released(losses(many(40), [pool('web', ['198.51.100.5-198.51.100.254'])]))
    expect(once.allowed.size).toBe(4)
    const cooldown = losses(many(40).slice(4), [pool('web', ['198.51.100.9-198.51.100.254'])])
    expect(evaluateLosses(once, cooldown, at(10)).releaseHold?.lost.size).toBe(4) // had it gone on
    expect(evaluateLosses(INITIAL_GUARD_STATE, cooldown, at(10)).releaseHold).toBeUndefined()
    const more = losses(many(40).slice(4), [pool('web', ['198.51.100.10-198.51.100.254'])])
    expect(evaluateLosses(INITIAL_GUARD_STATE, more, at(10)).releaseHold?.lost.size).toBe(5)
  })

  test('until exactly that release is confirmed', () => {
    const first = held(10, 20)
    const token = first?.token ?? ''
    expect(token).toMatch(/^[0-9a-f]{8}$/)
    expect(held(10, 20, INITIAL_GUARD_STATE, { confirmedToken: token })).toBeUndefined()
    expect(held(11, 20, INITIAL_GUARD_STATE, { confirmedToken: token })?.token).not.toBe(token)
  })

  test('a confirmed release goes on when it is evaluated again before it is done; more Services are held', () => {
    const lost = losses(many(20), [other])
    const { token } = evaluateLosses(INITIAL_GUARD_STATE, lost, at(0)).releaseHold ?? {}
    const confirmed = evaluateLosses(INITIAL_GUARD_STATE, lost, at(0, { confirmedToken: token }))
    const left = { ...lost, lost: lost.lost.slice(8) }
    expect(evaluateLosses(confirmed, left, at(1, { confirmedToken: token }))).toMatchObject({
      releaseHold: undefined,
      delayed: new Map(),
    })
    const more = losses(many(30).slice(8), [other])
    expect(evaluateLosses(confirmed, more, at(1, { confirmedToken: token })).releaseHold?.lost.size).toBe(10)
  })

  test('a token is valid once: new claims give another token', () => {
    const services = many(5)
    const again = losses(services, [other])
    const anew = { ...again, lost: again.lost.map((loss) => ({ ...loss, claims: ['made anew'] })) }
    expect(evaluateLosses(INITIAL_GUARD_STATE, again, at(0)).releaseHold?.token).not.toBe(
      evaluateLosses(INITIAL_GUARD_STATE, anew, at(0)).releaseHold?.token,
    )
  })

  test('a confirmed release does not count against the next one', () => {
    const { token } = held(5, 20) ?? {}
    const guard = evaluateLosses(
      INITIAL_GUARD_STATE,
      losses(many(20), [pool('web', ['198.51.100.6-198.51.100.254'])]),
      at(0, { confirmedToken: token }),
    )
    expect(guard.allowed.size).toBe(0)
  })

  test('also if only a few of its Services are left, unless all pools were gone and others are there', () => {
    const [max, four] = [losses(many(20), [pool('web', ['198.51.100.6/32'])]), losses(many(4), [other])]
    const some = evaluateLosses(INITIAL_GUARD_STATE, max, at(0))
    expect(evaluateLosses(some, four, at(2_000)).releaseHold?.lost.size).toBe(4)
    const restored = losses(many(20), [pool('web', ['198.51.100.5-198.51.100.254'])])
    expect(evaluateLosses(evaluateLosses(some, max, at(5_000)), restored, at(10_000)).releaseHold?.lost.size).toBe(4)
    expect(evaluateLosses(some, restored, at(1_999)).releaseHold).toBeUndefined() // It was a step of a small edit.
    expect(evaluateLosses(INITIAL_GUARD_STATE, four, at(1)).releaseHold).toBeUndefined()
    const all = evaluateLosses(INITIAL_GUARD_STATE, losses(many(4), []), at(0, { noPools: true }))
    expect(evaluateLosses(all, four, at(10_000)).releaseHold).toBeUndefined()
  })

  test('over when the pools are back', () => {
    const guard = evaluateLosses(INITIAL_GUARD_STATE, losses(many(9), []), at(0, { noPools: true }))
    expect(evaluateLosses(guard, losses(many(9), [web]), at(1)).releaseHold).toBeUndefined()
  })
})

describe('a Service in a hold', () => {
  const guard = evaluateLosses(INITIAL_GUARD_STATE, losses(many(9), []), at(0, { noPools: true }))
  const [one] = many(1)

  test('keeps its addresses', () => {
    expect(one && whyKept(guard, lossOf(one))).toEqual({
      why: 'MassReleaseHeld',
      cause: 'NoPools',
      count: 9,
      token: guard.releaseHold?.token,
      because: 'so',
    })
  })
  test.each<[string, Partial<ServiceFields>]>([
    ['is another one of the same name', { uid: 'second-life' }],
    ['had no address in it', { name: 'young' }],
  ])('is not held if it %s', (_, more) => {
    const [changed] = many(1, more)
    expect(changed && whyKept(guard, lossOf(changed))).toBeUndefined()
  })
  test('a lasting message names the cause, and no total', () => {
    const message = guard.releaseHold && releaseHoldMessage(guard.releaseHold, { isLasting: true })
    expect(message).toContain('9 of the Services would lose their addresses at once, because there is no address pool')
  })
  test('the message has the count and the token', () => {
    expect(guard.releaseHold && releaseHoldMessage(guard.releaseHold)).toContain(
      `9 of 9 Services would lose their addresses at once`,
    )
    expect(guard.releaseHold && releaseHoldMessage(guard.releaseHold)).toContain(
      `clarion.dev/confirm-release: ${guard.releaseHold?.token}`,
    )
  })
})
