/** A tenant has only `kubectl describe`, so the event and the condition of a refused Service name the cause. */
import { expect, test } from '@jest/globals'
import { type Manifest, openStage, pool, reservation, service } from './stage.ts'

const FOUR = pool('four', { addresses: ['192.0.2.1/32'] })
const SIX = pool('six', { addresses: ['2001:db8::1/128'] })
const DUAL = { ipFamilyPolicy: 'RequireDualStack' }
const web = (annotations = {}, spec = {}) => service('web', spec, { annotations })
const vip = (address: string) => reservation('vip', { addresses: [address], allow: [{ namespaces: ['shop', 'lab'] }] })
const WANTS_VIP = { 'clarion.dev/reservation': 'vip' }
const holderIn = (namespace: string) => service('holder', {}, { namespace, annotations: WANTS_VIP })

const CASES: readonly (readonly [message: string, reason: string, manifests: readonly Manifest[]])[] = [
  ['no available IPs in pool six: it has no IPv4 addresses', 'PoolLacksFamily', [SIX, web({ 'metallb.io/address-pool': 'six' })]],
  ['no available IPs: no pool for this service has IPv4 addresses', 'PoolLacksFamily', [SIX, web()]],
  ['no available IPs: no pool for this service has IPv6 addresses', 'PoolLacksFamily', [FOUR, web({}, DUAL)]],
  [
    'no available IPs: no pool for this service has addresses of both families, and both must come from one pool',
    'PoolLacksFamily',
    [FOUR, SIX, web({}, DUAL)],
  ],
  ['no available IPs', 'PoolsExhausted', [FOUR, SIX, service('holder'), web()]],
  [
    'no available IPs: no pool assigns IPs to this service automatically',
    'PoolsExhausted',
    [pool('four', { ...FOUR.spec, autoAssign: false }), web()],
  ],
  [
    'no free address in reservation "vip": it has no IPv4 addresses of a pool',
    'ReservationExhausted',
    [FOUR, SIX, vip('2001:db8::1'), web(WANTS_VIP)],
  ],
  [
    'no free address in reservation "vip": its address is in use by shop/holder',
    'ReservationExhausted',
    [FOUR, vip('192.0.2.1'), holderIn('shop'), web(WANTS_VIP)],
  ],
  [
    'no free address in reservation "vip": its address is in use by another service',
    'ReservationExhausted',
    [FOUR, vip('192.0.2.1'), holderIn('lab'), web(WANTS_VIP)],
  ],
]

test.each(CASES)('%s', async (message, reason, manifests) => {
  const stage = openStage()
  await stage.apply(manifests.slice(0, -1), 5_000)
  await stage.apply(manifests.slice(-1), 5_000)
  expect(stage.facts.services.get('shop/web')?.assignedCondition).toEqual({ status: 'False', reason, message })
  expect(stage.listEvents().map((event) => event.message ?? event.note)).toContain(
    `Failed to allocate IP for "shop/web": ${message}`,
  )
})
