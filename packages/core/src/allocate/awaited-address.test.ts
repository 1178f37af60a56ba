import { describe, expect, test } from '@jest/globals'
import { rebuildAddressIndex } from '../addresses/rebuild-index.ts'
import { RESTORED_COOLDOWN_MS } from '../addresses/restored-claims.ts'
import type { ClaimView } from '../facts.ts'
import type { ReservationView } from '../reserve/objects.ts'
import { quota, reservation } from '../reserve/testing/objects.ts'
import { decide } from './decide.ts'
import { refusalMessageFor } from './messages.ts'
import { claim, pinned, pool, type ServiceFields, service } from './testing/views.ts'

const AT = 1_000_000_000
const restored = claim('192.0.2.0', service({ name: 'missing' }), { pool: 'lan', restoredAt: AT })
const inCooldown: ClaimView = {
  ...restored,
  holders: [],
  phase: 'Resting',
  cooldown: { for: 'shop/missing', since: AT, until: AT + RESTORED_COOLDOWN_MS, isRestored: true },
}

const AWAITED = { ip: '192.0.2.0', for: 'shop/missing', until: AT + RESTORED_COOLDOWN_MS }

/** Decides about shop/web, whose namespace may have `limit` addresses. */
function decideBeside(other: ClaimView, limit: number, now: number, more: readonly ClaimView[] = []) {
  const web = service({ name: 'web' })
  const index = rebuildAddressIndex({
    services: new Map([[web.key, web]]),
    claims: new Map([other, ...more].map((one) => [one.address, one])),
    namespaces: new Map(),
    quotas: new Map([['team', quota('team', { namespaces: ['shop'], ipv4: limit })]]),
    config: { pools: [pool('lan', ['192.0.2.0/30'])], l2Advertisements: [], bgp: undefined },
    lbClass: undefined,
  })
  const decision = decide(web, index, now)
  return decision.decision === 'Refused' ? decision.refusal : undefined
}

test.each([
  ['with its holder', restored],
  ['in cooldown', inCooldown],
])('a restored claim %s that fills a quota is named', (_, other) => {
  expect(decideBeside(other, 1, AT)).toMatchObject({ awaited: AWAITED })
})

test.each([
  ['its release would not make enough room', restored, 0],
  ['it is of another namespace', claim('192.0.2.0', service({ name: 'missing', namespace: 'blog' }), { restoredAt: AT }), 0],
])('a restored claim is not named if %s', (_, other, limit) => {
  const refusal = decideBeside(other, limit, AT)
  expect(refusal).toMatchObject({ why: 'QuotaExceeded' })
  expect(refusal).not.toHaveProperty('awaited')
})

test('an older restored claim of another namespace is not named instead', () => {
  const ofBlog = claim('192.0.2.1', service({ name: 'missing', namespace: 'blog' }), { pool: 'lan', restoredAt: AT - 1 })
  expect(decideBeside(restored, 1, AT, [ofBlog])).toMatchObject({ awaited: { ip: '192.0.2.0', for: 'shop/missing' } })
})

test('a restored claim is not named if a holder that is not awaited keeps its address in the quota', () => {
  const holders = [...restored.holders, { service: 'shop/db', uid: 'uid-db', ports: [] } as const]
  const refusal = decideBeside({ ...restored, holders, awaited: ['uid-missing'] }, 1, AT)
  expect(refusal).toMatchObject({ why: 'QuotaExceeded' })
  expect(refusal).not.toHaveProperty('awaited')
})

function refusalInTinyPool(
  other: ClaimView,
  fields: Partial<ServiceFields>,
  pools = [pool('lan', ['192.0.2.0/32'])],
  reserved: ReservationView[] = [],
) {
  const web = service({ name: 'web', namespace: 'blog', ...fields })
  const index = rebuildAddressIndex({
    services: new Map([[web.key, web]]),
    claims: new Map([[other.address, other]]),
    namespaces: new Map(),
    reservations: new Map(reserved.map((one) => [one.name, one])),
    config: { pools, l2Advertisements: [], bgp: undefined },
    lbClass: undefined,
  })
  const decision = decide(web, index, AT)
  if (decision.decision !== 'Refused') throw new Error(decision.decision)
  return decision.refusal
}

describe.each([
  ['with its holder', restored],
  ['in cooldown', inCooldown],
])('a restored claim %s', (_, other) => {
  const vip = reservation('vip', { addresses: ['192.0.2.0'], allow: [{ namespaces: ['blog'] }] })

  test.each([{}, { askPool: 'lan' }, { ask: ['192.0.2.0'] }])('is named to a Service with %j, without its Service', (fields) => {
    const refusal = refusalInTinyPool(other, fields)
    expect(refusal.awaited).toEqual(AWAITED)
    const message = refusalMessageFor({ namespace: 'blog' }, refusal)
    expect(message).toMatch(/kubectl delete addressclaim v4-192-0-2-0$/)
    expect(message).not.toContain('shop')
  })

  test('is named to a Service of its full reservation', () =>
    expect(refusalInTinyPool(other, { askReservation: 'vip' }, undefined, [vip]).awaited).toEqual(AWAITED))

  test('is not named to a Service that could not have its address anyway', () => {
    const lan = (more = {}) => pool('lan', ['192.0.2.0/32'], more)
    const refusals = [
      refusalInTinyPool(other, { families: ['ipv6'] }),
      refusalInTinyPool(other, {}, [lan({ autoAssign: false })]),
      refusalInTinyPool(other, {}, [lan({ allocation: pinned({ namespaces: ['shop'] }) })]),
      refusalInTinyPool(other, { askPool: 'six' }, [lan(), pool('six', ['2001:db8::/128'])]),
      refusalInTinyPool(other, {}, undefined, [vip]),
    ]
    expect(refusals.map(({ awaited }) => awaited)).toEqual(Array(5).fill(undefined))
  })
})
