import { describe, expect, test } from '@jest/globals'
import { ip } from '../../../inet/src/testing/addresses.ts'
import type { AddressIndex } from '../addresses/address-index.ts'
import { isRefusal } from '../addresses/decision.ts'
import { findAssignment } from '../addresses/own-addresses.ts'
import { rebuildAddressIndex } from '../addresses/rebuild-index.ts'
import type { ClaimView, Move, ServiceView } from '../facts.ts'
import { reservation } from '../reserve/testing/objects.ts'
import { decide } from './decide.ts'
import { addressesToKeep, isSameSet, readRequest, whyNotKeep } from './keep-addresses.ts'
import { claim, pinned, pool, type ServiceFields, service } from './testing/views.ts'

const [V4, V6] = ['192.0.2.7', '2001:db8::7']
const RANGES = ['192.0.2.0/24', '2001:db8::/64']
const DUAL = { families: ['ipv4', 'ipv6'], policy: 'RequireDualStack' } as const

/** The Service has the claims of `claimed`, by default those of its status. The reservation `door` has its IPv4 address only. */
function keep(
  fields: Partial<ServiceFields>,
  { claimed = fields.ips ?? [], lan = pool('lan', RANGES), namespaces = new Map<string, Map<string, string>>() } = {},
) {
  const view = service({ name: 'web', ...fields })
  const index = rebuildAddressIndex({
    services: new Map([[view.key, view]]),
    claims: new Map(claimed.map((address) => [ip(address), claim(address, view, { pool: 'lan' })])),
    config: { pools: [lan], l2Advertisements: [], bgp: undefined },
    namespaces,
    lbClass: undefined,
  })
  index.useReservations([reservation('door', { addresses: [V4, '2001:db8::1'], allow: [{ namespaces: ['shop'] }] })])
  const request = readRequest(view, index, 0)
  if (isRefusal(request)) throw new Error(request.why)
  const { ips, lost } = addressesToKeep(request, index)
  return { ips, lost: lost?.why, invalid: request.invalid?.why }
}

test('a Service keeps its IP while the labels of its namespace are not read, and loses it if they do not match', () => {
  const lan = pool('lan', RANGES, { allocation: pinned({ namespaceLabels: ['team=shop'] }) })
  expect(keep({ ips: [V4] }, { lan })).toEqual({ ips: [V4] })
  expect(keep({ ips: [V4] }, { lan, namespaces: new Map([['shop', new Map()]]) })).toEqual({ ips: [], lost: 'NotForNamespace' })
})

describe('a Service whose status has lost its IPs gets those of its claims', () => {
  test.each<[string, Partial<ServiceFields>, string[], string[]]>([
    ['of its own family', {}, [V6, V4], [V4]],
    ['of both families', DUAL, [V6, V4], [V4, V6]],
    ['of one family, if that is enough', { ...DUAL, policy: 'PreferDualStack' }, [V6], [V6]],
  ])('%s', (_, fields, claimed, ips) => {
    expect(keep(fields, { claimed })).toEqual({ ips })
  })

  test('also if the status cannot be read', () => {
    expect(keep({ unreadable: ['nonsense'] }, { claimed: [V4] })).toEqual({ ips: [V4], lost: 'UnreadableAddresses' })
  })
})

test.each<[string, Partial<ServiceFields>]>([
  ['UnknownPool', { askPool: 'typo', ask: ['192.0.2.9', '2001:db8::9'] }],
  ['RequestContradicts', { askReservation: 'door', ask: [V4, '2001:db8::9'] }],
])('the mistake %s in a request takes no IP away', (invalid, fields) => {
  expect(keep({ ...DUAL, ips: [V4, V6], ...fields })).toEqual({ ips: [V4, V6], invalid })
})

test.each<Partial<ServiceFields>>([{ askReservation: 'door' }, { ask: [V4, '2001:db8::9'] }])(
  'a request that only one of two IPs meets is not met: %j',
  (fields) => {
    expect(keep({ ...DUAL, ips: [V4, V6], ...fields })).toEqual({ ips: [], lost: 'RequestChanged' })
  },
)

test('a set of addresses differs from a larger one', () => {
  expect([isSameSet([ip(V4)], [ip(V4), ip(V6)]), isSameSet([ip(V6), ip(V4)], [ip(V4), ip(V6)])]).toEqual([false, true])
})

describe('a copy of the array with the IPs of the status changes no decision', () => {
  const DESTINATION = ip('192.0.2.9')
  const HOLDER = service({ name: 'holder', ips: [DESTINATION], ask: [DESTINATION] })
  const move: Move = { at: 0, to: new Map([['shop/web', [DESTINATION]]]), evicts: [], overrides: [] }

  /** Each read of `ips` returns a new array. The Service has no claim, so only its status names its IPs. */
  function indexWithCopies(fields: Partial<ServiceFields>, claims: readonly ClaimView[] = []): [ServiceView, AddressIndex] {
    const original = service({ name: 'web', ips: [V4], ...fields })
    const view: ServiceView = Object.defineProperty({ ...original }, 'ips', { get: () => [...original.ips] })
    const index = rebuildAddressIndex({
      services: new Map([view, HOLDER].map((each) => [each.key, each])),
      claims: new Map(claims.map((each) => [each.address, each])),
      config: { pools: [pool('lan', RANGES)], l2Advertisements: [], bgp: undefined },
      namespaces: new Map(),
      lbClass: undefined,
    })
    return [view, index]
  }

  test.each<[string, Partial<ServiceFields>, object]>([
    ['they stay', {}, { decision: 'Kept', ips: [V4] }],
    ['a second one joins them', { ...DUAL, policy: 'PreferDualStack' }, { decision: 'Granted', how: 'Additional' }],
    ['they have left the pools', { ips: ['203.0.113.7'] }, { decision: 'Granted', lost: { why: 'OutsideEveryPool' } }],
    ['one cannot be read', { unreadable: ['nonsense'] }, { decision: 'Granted', lost: { why: 'UnreadableAddresses' } }],
  ])('if %s', (_, fields, decision) => {
    expect(decide(...indexWithCopies(fields), 0)).toMatchObject(decision)
  })

  test('if the Service waits at them for the destination of a move', () => {
    const [view, index] = indexWithCopies({}, [claim(DESTINATION, HOLDER, { pool: 'lan', move })])
    expect(index.restores.movesOf(view.key, 0)).toEqual([move])
    expect(decide(view, index, 0)).toMatchObject({ decision: 'Kept', ips: [V4] })
  })

  test('if another check is told that they are the status', () => {
    const [view, index] = indexWithCopies({ unreadable: ['nonsense'] })
    const { ips, isStatus } = findAssignment(index, view)
    expect(whyNotKeep(ips, view, index, { isStatus })?.why).toBe('UnreadableAddresses')
    expect(whyNotKeep(ips, view, index)).toBeUndefined()
  })
})
