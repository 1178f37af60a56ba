import { expect, test } from '@jest/globals'
import { rebuildAddressIndex } from '../addresses/rebuild-index.ts'
import { CLAIM_WAITS_MS, RESTORED_COOLDOWN_MS } from '../addresses/restored-claims.ts'
import type { ClaimView } from '../facts.ts'
import { quota } from '../reserve/testing/objects.ts'
import { decide } from './decide.ts'
import { claim, pool, service } from './testing/views.ts'

const AT = 1_000_000_000
const restored = claim('192.0.2.0', service({ name: 'missing' }), { pool: 'lan', restoredAt: AT })
const inCooldown: ClaimView = {
  ...restored,
  holders: [],
  phase: 'Resting',
  cooldown: { for: 'shop/missing', since: AT, until: AT + RESTORED_COOLDOWN_MS, isRestored: true },
}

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
])('a restored claim %s that fills a quota gives way after five minutes', (_, other) => {
  const awaited = { ip: '192.0.2.0', for: 'shop/missing' }
  expect(decideBeside(other, 1, AT)).toMatchObject({ awaited: { ...awaited, until: AT + CLAIM_WAITS_MS } })
  expect(decideBeside(other, 1, AT + CLAIM_WAITS_MS)).toMatchObject({ awaited: { ...awaited, until: undefined } })
})

test.each([
  ['its release would not make enough room', restored, 0],
  ['it is of another namespace', claim('192.0.2.0', service({ name: 'missing', namespace: 'blog' }), { restoredAt: AT }), 0],
])('a restored claim stays if %s', (_, other, limit) => {
  const refusal = decideBeside(other, limit, AT + CLAIM_WAITS_MS)
  expect(refusal).toMatchObject({ why: 'QuotaExceeded' })
  expect(refusal).not.toHaveProperty('awaited')
})

test('an older restored claim of another namespace does not give way instead', () => {
  const ofBlog = claim('192.0.2.1', service({ name: 'missing', namespace: 'blog' }), { pool: 'lan', restoredAt: AT - 1 })
  expect(decideBeside(restored, 1, AT, [ofBlog])).toMatchObject({ awaited: { ip: '192.0.2.0', for: 'shop/missing' } })
})

test('a restored claim stays if a holder that is not awaited keeps its address in the quota', () => {
  const holders = [...restored.holders, { service: 'shop/db', uid: 'uid-db', ports: [] } as const]
  const refusal = decideBeside({ ...restored, holders, awaited: ['uid-missing'] }, 1, AT + CLAIM_WAITS_MS)
  expect(refusal).toMatchObject({ why: 'QuotaExceeded' })
  expect(refusal).not.toHaveProperty('awaited')
})
