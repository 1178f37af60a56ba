import { describe, expect, test } from '@jest/globals'
import { ip } from '../../../inet/src/testing/addresses.ts'
import { cooldownsToEnd } from '../addresses/cooldowns.ts'
import { rebuildAddressIndex } from '../addresses/rebuild-index.ts'
import { RESTORED_COOLDOWN_MS } from '../addresses/restored-claims.ts'
import type { ClaimView, PoolView, ServiceView } from '../facts.ts'
import { allKeys, plan } from './plan.ts'
import { nextEndOfWait, SERVICE_WAITS_MS } from './restore.ts'
import { claim, pinned, pool, service } from './testing/views.ts'

const AT = 1_000_000_000
const LAN = pool('lan', ['192.0.2.0/30'])

const restored = (name: string, ...former: string[]): ServiceView => ({
  ...service({ name, created: AT }),
  formerIps: former.map(ip),
})
const restoredClaim = (address: string, name: string) => claim(address, service({ name, uid: 'former' }), { restoredAt: AT })

function planAt(now: number, views: ServiceView[], restoredClaims: ClaimView[] = [], pools: PoolView[] = [LAN]) {
  const services = new Map(views.map((view) => [view.key, view]))
  const claims = new Map(restoredClaims.map((one) => [one.address, one]))
  const config = { pools, l2Advertisements: [], bgp: undefined }
  const index = rebuildAddressIndex({ services, claims, namespaces: new Map(), config, lbClass: undefined })
  const { decisions, effects } = plan({ services, lbClass: undefined, index, now }, allKeys({ services, claims }))
  const entries = [...decisions].map(([key, one]) => [
    key.replace('shop/', ''),
    {
      gets: one.decision === 'Refused' ? one.refusal.why : 'ips' in one ? one.ips.join() : undefined,
      frees: effects.get(key)?.some((effect) => effect.do === 'delete-claim') === true,
      rests: effects.get(key)?.find((effect) => effect.do === 'rest-claim')?.cooldown,
      again: nextEndOfWait(key, one, index, now),
    },
  ])
  return Object.fromEntries(entries)
}

describe('a restored Service', () => {
  test('gets its former address before an older Service that never had one', () => {
    const planned = planAt(AT, [service({ name: 'a' }), restored('b', '192.0.2.0'), restored('c', '192.0.2.3')])
    expect(planned).toMatchObject({ a: { gets: '192.0.2.1' }, b: { gets: '192.0.2.0' }, c: { gets: '192.0.2.3' } })
  })

  test.each([
    ['had no address', restored('a'), [LAN]],
    ['misses its pool', restored('a', '198.51.100.1'), [LAN]],
    [
      'names an address of another tenant’s pool',
      restored('a', '198.51.100.1'),
      [LAN, pool('x', ['198.51.100.0/30'], { allocation: pinned({ namespaces: ['x'] }) })],
    ],
  ])('that %s waits, and is then served like a new one', (_, view, pools) => {
    expect(planAt(AT, [view], [], pools).a).toMatchObject({ gets: 'RestoreUnderWay', again: AT + SERVICE_WAITS_MS })
    expect(planAt(AT + SERVICE_WAITS_MS, [view], [], pools).a).toMatchObject({ gets: '192.0.2.0' })
  })

  test('waits again when a pool is restored later', () => {
    const later = AT + 3_600_000
    expect(planAt(later, [restored('a', '198.51.100.1')], [], [{ ...LAN, created: later }]).a.gets).toBe('RestoreUnderWay')
  })

  test('does not wait for a clock that is days ahead', () => {
    expect(planAt(AT - 86_400_000, [restored('a')]).a.gets).toBe('192.0.2.0')
  })

  test('takes no address from a Service that has it', () => {
    const holder = service({ name: 'holder', ips: ['192.0.2.2'], created: AT + 1 })
    const planned = planAt(AT + SERVICE_WAITS_MS, [holder, restored('a', '192.0.2.2')])
    expect(planned).toMatchObject({ holder: { gets: '192.0.2.2' }, a: { gets: '192.0.2.0' } })
  })
})

describe('a restored claim', () => {
  const claims = [restoredClaim('192.0.2.0', 'a')]
  const REST = { for: 'shop/a', until: AT + RESTORED_COOLDOWN_MS, isRestored: true } as const
  const inCooldown: ClaimView = {
    ...restoredClaim('192.0.2.0', 'a'),
    holders: [],
    phase: 'Resting',
    cooldown: { ...REST, since: AT },
  }

  test('waits for its Service for a whole day', () => {
    const planned = planAt(AT, [service({ name: 'b' })], claims)
    expect(planned).toMatchObject({ a: { frees: false, again: AT + RESTORED_COOLDOWN_MS }, b: { gets: '192.0.2.1' } })
    expect(planAt(AT + RESTORED_COOLDOWN_MS - 1, [], claims).a).toMatchObject({ frees: false, rests: undefined })
    expect(planAt(AT + RESTORED_COOLDOWN_MS, [], claims).a).toMatchObject({ frees: true })
  })

  test.each([
    ['with its holder', restoredClaim('192.0.2.0', 'a')],
    ['in cooldown', inCooldown],
  ])('%s goes to its Service, and to no other, even on request or in a full pool', (_, waiting) => {
    const later = AT + 3_600_000
    const [b, c, d, e] = [service({ name: 'b' }), service({ name: 'c' }), service({ name: 'd' }), service({ name: 'e' })]
    expect(planAt(later, [b, service({ name: 'a', created: later })], [waiting])).toMatchObject({
      a: { gets: '192.0.2.0' },
      b: { gets: '192.0.2.1' },
    })
    expect(planAt(later, [b, c, d, e], [waiting]).e.gets).toBe('PoolsExhausted')
    expect(planAt(later, [service({ name: 'b', ask: ['192.0.2.0'] })], [waiting]).b.gets).toMatch(/^Address(Taken|Resting)$/)
  })

  test('gets a cooldown in a pool that asks for none', () => {
    const config = { pools: [LAN], l2Advertisements: [], bgp: undefined }
    const index = rebuildAddressIndex({
      services: new Map(),
      claims: new Map([[inCooldown.address, inCooldown]]),
      namespaces: new Map(),
      config,
      lbClass: undefined,
    })
    expect([REST.until - 1, REST.until].map((now) => cooldownsToEnd(index, now, false).ended.length)).toEqual([0, 1])
  })

  test('gives way at once to a Service that uses the address', () => {
    const user = service({ name: 'user', ips: ['192.0.2.0'] })
    expect(planAt(AT, [user, service({ name: 'a' })], claims)).toMatchObject({ user: { frees: true }, a: { gets: '192.0.2.1' } })
    expect(planAt(AT, [user], [inCooldown]).user.gets).toBe('192.0.2.0')
  })

  test('stays while its Service has no pool', () => {
    expect(planAt(AT, [service({ name: 'a' })], claims, []).a).toMatchObject({ gets: 'NoPools', frees: false, rests: undefined })
  })

  test('counts more than the annotation of its Service, which an earlier release does not update', () => {
    expect(planAt(AT, [restored('a', '192.0.2.3')], claims).a.gets).toBe('192.0.2.0')
  })
})
