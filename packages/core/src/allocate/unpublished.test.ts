import { expect, test } from '@jest/globals'
import { rebuildAddressIndex } from '../addresses/rebuild-index.ts'
import type { ClaimView, ServiceView } from '../facts.ts'
import type { ReservationView } from '../reserve/objects.ts'
import { reservation } from '../reserve/testing/objects.ts'
import { decide } from './decide.ts'
import { claim, pool, service } from './testing/views.ts'

const [FIRST, CLAIMED, BOUND, ELSEWHERE] = ['192.0.2.0', '192.0.2.5', '192.0.2.9', '203.0.113.1']
const EXCLUSION = reservation('router', { mode: 'Exclude', addresses: [CLAIMED] })
const web = service({ name: 'web' })

/** The Service holds the claim of CLAIMED, and of the addresses in `alsoClaimed`. */
function decideFor(
  view: ServiceView,
  reserved: ReservationView,
  more: Partial<ClaimView> = {},
  alsoClaimed: readonly string[] = [],
) {
  const claims = [
    { ...claim(CLAIMED, view, { pool: 'lan' }), ...more },
    ...alsoClaimed.map((ip) => claim(ip, view, { pool: 'old' })),
  ]
  const index = rebuildAddressIndex({
    services: new Map([[view.key, view]]),
    claims: new Map(claims.map((held) => [held.address, held])),
    config: { pools: [pool('lan', ['192.0.2.0/28'])], l2Advertisements: [], bgp: undefined },
    namespaces: new Map(),
    lbClass: undefined,
  })
  index.useReservations([reserved])
  return decide(view, index, 0).ips.join()
}

test('an exclusion takes a claimed IP that no status has shown yet, also in the middle of a move', () => {
  expect(decideFor(web, EXCLUSION)).toBe(FIRST)
  expect(decideFor(service({ name: 'web', ips: [ELSEWHERE], from: 'old' }), EXCLUSION, {}, [ELSEWHERE])).toBe(FIRST)
})

test.each<[string, ServiceView, Partial<ClaimView>]>([
  ['shows it', service({ name: 'web', ips: [CLAIMED] }), {}],
  ['has lost its status, but not its annotation', service({ name: 'web', from: 'lan' }), {}],
  [
    'has lost both, but not its condition',
    { ...web, assignedCondition: { status: 'True', reason: 'Assigned', message: '' } },
    {},
  ],
  ['shows the IP of another program', service({ name: 'web', ips: [ELSEWHERE] }), {}],
  ['has its claim from a backup', web, { restoredAt: 0 }],
])('an exclusion takes nothing from a Service that %s', (_, view, more) => {
  expect(decideFor(view, EXCLUSION, more)).toBe(CLAIMED)
})

test('a reservation that binds the Service replaces an unpublished IP, unless it has nothing to offer', () => {
  const binding = (address: string) => reservation('door', { addresses: [address], autoBindNamespaces: ['shop'] })
  const published = service({ name: 'web', from: 'lan' })
  expect([decideFor(web, binding(BOUND)), decideFor(published, binding(BOUND))]).toEqual([BOUND, CLAIMED])
  expect(decideFor(web, binding('2001:db8::1'))).toBe(CLAIMED)
})
