import { describe, expect, test } from '@jest/globals'
import { ip } from '../../../inet/src/testing/addresses.ts'
import type { ClaimView, ServiceView } from '../facts.ts'
import { findOrigin, youngUntil } from './established.ts'
import { claim, service } from './testing/views.ts'

const [MINUTE, HOUR] = [60_000, 3_600_000]
const NOW = 100 * HOUR
const IP = ip('192.0.2.1')
const aged = (ms: number, more: Partial<ServiceView> = {}) => ({ ...service({ name: 'web', created: NOW - ms }), ...more })
const claimOf = (origin?: 'first' | 'backup', more: Partial<ClaimView> = {}, uid = 'uid-web') =>
  claim(IP, aged(0), { holders: [{ service: 'shop/web', uid, ports: [], origin }], created: NOW - MINUTE, ...more })

describe('a Service', () => {
  test.each<[string, ServiceView, ClaimView[], number | undefined]>([
    ['is young for an hour', aged(HOUR), [claimOf()], 1],
    ['is established after it', aged(HOUR + 1), [claimOf()], undefined],
    ['is judged by its age if it has no claim', aged(HOUR), [], 1],
    ['is young for an hour after its first IP', aged(24 * HOUR), [claimOf('first')], 59 * MINUTE + 1],
    ['is established if one of its IPs is not the first', aged(24 * HOUR), [claimOf('first'), claimOf()], undefined],
    ['is not young by the first IP of a sharer', aged(24 * HOUR), [claimOf('first', {}, 'other')], undefined],
    ['is established if it came from a backup', aged(0), [claimOf('backup')], undefined],
    ['is established if its claim did', aged(0), [claimOf(undefined, { awaited: [] })], undefined],
    ['is not young again by a restored mark', aged(24 * HOUR), [claimOf('first', { restoredAt: NOW })], undefined],
    ['is young if the clock is a little behind', aged(-MINUTE), [claimOf()], 61 * MINUTE + 1],
    ['is established if the clock is far behind', aged(-MINUTE - 1), [claimOf()], undefined],
  ])('%s', (_, view, claims, left) => {
    expect(youngUntil(view, claims, NOW)).toBe(left && NOW + left)
  })
})

describe('the origin of a new address', () => {
  const assigned = { status: 'True', reason: 'Assigned', message: '' } as const
  const pinned = service({ name: 'web', ask: [IP] }).request
  const markedAgo = (ms: number) => ({ ips: [IP], newIps: { ips: [IP], at: NOW - ms, declined: [] } })

  test.each<[string, ServiceView, ClaimView[], string | undefined]>([
    ['of a new Service', aged(MINUTE), [], undefined],
    ['of a Service that was pending', aged(MINUTE + 1), [], 'first'],
    ['that a pending Service requests', aged(HOUR, { request: pinned }), [], undefined],
    ['that is taken over from another load balancer', aged(HOUR, { ips: [IP] }), [], undefined],
    ['whose status another program has emptied', aged(HOUR, { allocatedFromPool: 'lan' }), [], undefined],
    ['after a move', aged(HOUR, { ips: [ip('192.0.2.9')] }), [claimOf('first')], undefined],
    ['that the backup names', aged(0, { formerIps: [IP] }), [], 'backup'],
    ['that the backup does not name', aged(0, { formerIps: [ip('192.0.2.9')] }), [], undefined],
    ['that was restored in the status', aged(0, { ips: [IP], assignedCondition: assigned }), [], 'backup'],
    ['after the move of a restored Service', aged(0, { ips: [ip('192.0.2.9')] }), [claimOf('backup')], 'backup'],
  ])('%s', (_, view, own, origin) => {
    expect(findOrigin(IP, view, own, NOW)).toBe(origin)
  })

  test.each<[string, ServiceView, ClaimView[], string | undefined]>([
    ['a first one that is still probed', aged(HOUR, markedAgo(1_000)), [claimOf('first')], 'first'],
    ['a first one whose mark has expired', aged(HOUR, markedAgo(MINUTE)), [claimOf('first')], undefined],
    ['one that is probed after a move', aged(HOUR, markedAgo(1_000)), [claimOf()], undefined],
  ])('that replaces %s', (_, view, own, origin) => {
    expect(findOrigin(ip('192.0.2.9'), view, own, NOW)).toBe(origin)
  })
})
