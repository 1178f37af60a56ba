import { createHash } from 'node:crypto'
import { describe, expect, test } from '@jest/globals'
import fc from 'fast-check'
import { rebuildAddressIndex } from '../addresses/rebuild-index.ts'
import type { PoolView, ServiceView } from '../facts.ts'
import { releaseHoldMessage } from './hold-messages.ts'
import { type GuardChanges, ReleaseGuard } from './release-guard.ts'
import { findEditedHold, type ReleaseHold, splitHold } from './release-hold.ts'
import { claim, pinned, pool, type ServiceFields, service } from './testing/views.ts'

const HOUR_MS = 3_600_000
const YOUNG = { created: 0 }
const POOLS = { lab: '192.0.2', lan: '198.51.100', www: '203.0.113' } as const
type PoolName = keyof typeof POOLS

/** The pool `www` is for Services with a label, and the other two have lost their first 128 addresses. */
const EDITED = [
  pool('lab', ['192.0.2.128/25']),
  pool('lan', ['198.51.100.128/25']),
  pool('www', ['203.0.113.0/24'], { allocation: pinned({ serviceLabels: ['expose=public'] }) }),
]
const of = (from: PoolName, host: number, more: Partial<ServiceFields> = {}) =>
  service({ name: `${from}${host}`, ips: [`${POOLS[from]}.${host}`], from, created: -2 * HOUR_MS + host, ...more })

/** Starts a controller's guard. Its clocks begin at 0. */
function start(views: readonly ServiceView[], token?: string, pools: readonly PoolView[] = EDITED) {
  const services = new Map(views.map((view) => [view.key, view]))
  const claims = new Map(
    views.flatMap((view) => view.ips.map((ip) => [ip, claim(ip, view, { pool: view.allocatedFromPool ?? '' })])),
  )
  const config = { pools, l2Advertisements: [], bgp: undefined }
  const index = rebuildAddressIndex({ services, claims, config, namespaces: new Map(), lbClass: undefined })
  const context = { now: 0, confirmedToken: token, hash: (text: string) => createHash('sha256').update(text).digest('hex') }
  const changes: GuardChanges[] = []
  const guard = new ReleaseGuard({
    services,
    index,
    lbClass: undefined,
    lossContext: () => context,
    wallNow: () => context.now,
    onEvaluated: (changed) => changes.push(changed),
  })
  guard.evaluateLosses()
  const whyKept = (view: ServiceView) =>
    guard.whyWithheld(
      { key: view.key, service: view, loses: view.ips, releases: true, changesStatus: true },
      { factsComplete: true, otherAllocatorActive: false },
    )
  return {
    guard,
    changes,
    hold: guard.state.releaseHold as ReleaseHold,
    tokenOf: (view: ServiceView) => (whyKept(view) as { token: string }).token,
    /** Returns why each Service keeps its address at that time, with that confirmation. */
    at(now: number, confirmedToken = context.confirmedToken) {
      Object.assign(context, { now, confirmedToken })
      guard.evaluateLosses()
      return views.map((view) => whyKept(view)?.why ?? 'free')
    },
  }
}

const [HELD, DELAYED] = ['MassReleaseHeld', 'PoolJustGone']

describe('a token confirms one thing', () => {
  test('no established Service is released by the token of another pool, cause or, for labels, namespace', () => {
    const drawn = fc.record({ from: fc.constantFrom<PoolName>('lab', 'lan', 'www'), namespace: fc.constantFrom('shop', 'blog') })
    const property = fc.property(fc.array(drawn, { minLength: 1 }), fc.nat(), (fields, n) => {
      const views = fields.map(({ from, namespace }, i) => of(from, i + 1, { namespace }))
      const partOf = (view: ServiceView) => (view.allocatedFromPool === 'www' ? view.namespace : view.allocatedFromPool)
      const chosen = views[n % views.length] as ServiceView
      const { at, tokenOf } = start(views)
      expect(at(10_000, tokenOf(chosen))).toEqual(views.map((view) => (partOf(view) === partOf(chosen) ? 'free' : HELD)))
    })
    fc.assert(property)
  })

  test('the token of the status is one word, which confirms all parts however many they are', () => {
    for (const [count, digits] of [
      [3, 24],
      [64, 512],
      [65, 8],
    ] as const) {
      const { hold, at } = start(Array.from({ length: count }, (_, i) => of('www', i + 1, { namespace: `team${i}` })))
      expect(hold?.token).toMatch(new RegExp(`^[0-9a-f]{${digits}}$`))
      expect(releaseHoldMessage(hold).length).toBeLessThan(1_024)
      expect(new Set(at(10_000, hold?.token))).toEqual(new Set(['free']))
    }
  })

  test('a part of young Services is held only as long as another part', () => {
    const views = [of('lab', 1), of('lan', 1, YOUNG)] as const
    const { at, tokenOf } = start(views)
    expect([at(10_000), at(10_000, tokenOf(views[0])), at(20_000)]).toEqual([
      [HELD, HELD],
      ['free', DELAYED],
      ['free', 'free'],
    ])
  })

  test('each part is described on its own', () => {
    const { hold, tokenOf } = start([of('lab', 1), of('www', 1)])
    const described = splitHold(hold).map(({ lost, token, parts }) => [[...lost.keys()].join(), token, parts[0]?.scope])
    expect(described.sort()).toEqual([
      ['shop/lab1', tokenOf(of('lab', 1)), 'the Services of pool lab that are held for this reason'],
      ['shop/www1', tokenOf(of('www', 1)), 'the Services of pool www in namespace shop that are held for this reason'],
    ])
  })
})

describe('a token', () => {
  const three = [1, 2, 3].map((host) => of('lab', host))
  const token = start(three).hold?.token

  test.each(['lab', 'www'] as const)('of pool %s outlasts a young Service', (from) => {
    expect(start([of(from, 1), of(from, 9, YOUNG)]).hold?.token).toBe(start([of(from, 1)]).hold?.token)
  })

  test.each([
    ['has got an IP of the range', {}],
    ['has requested an IP of the range', { ask: ['192.0.2.9'] }],
  ])('does not cover a newer Service that %s, and is established by now', (_, more) => {
    expect(start([...three, of('lab', 9, more)], token).hold?.lost.size).toBe(4)
  })

  test('does not cover a later mistake in the labels', () => {
    expect(start([of('www', 1), of('www', 2)], start([of('www', 2)]).hold?.token).hold?.lost.size).toBe(2)
  })

  test('outlasts a restart in the middle of its release, and is spent after its last Service', () => {
    const { guard, at } = start(three)
    at(10_000, token)
    at(11_000)
    expect([...guard.state.last]).toEqual(['shop/lab3'])
    expect(start(three.slice(2), token).at(10_000)).toEqual(['free'])
    expect(start([of('lab', 7)], token).at(10_000)).toEqual([HELD])
  })

  test('is void while any pool has other ranges', () => {
    expect(start(three, token, [...EDITED, pool('new', ['198.18.0.0/24'])]).hold?.lost.size).toBe(3)
  })

  test('is renewed when a held Service turns established', () => {
    const { guard, at, changes } = start([of('www', 1), of('www', 2, YOUNG)])
    expect(guard.state.changesAt).toBe(HOUR_MS + 1)
    at(HOUR_MS + 1)
    expect([changes.at(-1)?.releaseHold, guard.state.changesAt]).toEqual([true, undefined])
  })
})

describe('a confirmation', () => {
  const web = [of('lab', 1)]
  const token = start(web).hold?.token

  test('that came in advance waits for the release delay', () => {
    const { at } = start(web, token)
    expect([at(9_999), at(10_000)].flat()).toEqual([DELAYED, 'free'])
  })

  test('that comes between the objects of its commit waits too', () => {
    const { at } = start(web)
    expect([at(9_999, token), at(19_998), at(19_999)].flat()).toEqual([DELAYED, DELAYED, 'free'])
  })

  test('of a hold that has stood for ten seconds acts at once', () => {
    const { at } = start(web)
    expect([at(5_000), at(10_000, token)].flat()).toEqual([HELD, 'free'])
  })

  test('that matches nothing is answered once, and the hold says so', () => {
    const { at, changes, guard } = start(web)
    at(10_000, 'deadbeef')
    at(11_000)
    expect(changes.map(({ unmatchedConfirmation }) => unmatchedConfirmation)).toEqual([false, true, false])
    expect(releaseHoldMessage(guard.state.releaseHold as ReleaseHold)).toContain('does not match')
  })

  test('gets no answer if it matches, is removed, or is found at the start', () => {
    const { at, changes, guard } = start([...web, of('lan', 1)], 'deadbeef')
    at(10_000, token)
    at(11_000)
    expect(guard.state.releaseHold?.hasUnmatchedToken).toBe(false)
    at(12_000, '')
    expect(changes.filter(({ unmatchedConfirmation }) => unmatchedConfirmation)).toEqual([])
  })
})

describe('the hold of one edit', () => {
  const holdOf = (...views: readonly ServiceView[]) => start(views).hold
  const listEdited = (after: readonly ServiceView[], before: readonly ServiceView[]) => {
    const edited = findEditedHold(holdOf(...after), holdOf(...before))
    return edited && [...edited.hold.lost.keys()].sort()
  }
  const [typo, wiki] = [of('www', 1), of('lab', 1)]

  test('leaves out the parts that stood before', () => {
    expect(listEdited([typo, wiki], [typo])).toEqual(['shop/lab1'])
    expect(findEditedHold(holdOf(typo, wiki), holdOf(typo))?.token).toBe(holdOf(wiki)?.token)
    expect(listEdited([typo], [typo])).toBeUndefined()
  })

  test('has the earlier Services of its own part, and young ones that only it keeps held', () => {
    expect(listEdited([typo, wiki, of('lab', 2)], [typo, wiki])).toEqual(['shop/lab1', 'shop/lab2'])
    expect(listEdited([wiki, of('lab', 2), of('lan', 1, YOUNG)], [wiki, of('lan', 1, YOUNG)])).toHaveLength(3)
  })

  test('has no token if its parts are too many', () => {
    expect(findEditedHold(holdOf(typo, wiki), undefined, 1)?.token).toBeUndefined()
  })
})
