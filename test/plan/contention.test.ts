/** Services compete for an address, or for the last room in a quota. The real controller and every order that `plan` tries must agree. */
import { expect, test } from '@jest/globals'
import { type Manifest, openStage, pool, quota, service } from './stage.ts'

const lan = (last: number) => pool('lan', { addresses: [`192.0.2.1-192.0.2.${last}`, '2001:db8::1/128'] })
const spare = pool('spare', { addresses: ['192.0.2.9/32'], autoAssign: false })
const limit = (ipv4: number, spec = {}) => quota('few', { ipv4, ...spec })
const inPool = (name: string, pool: string) => service(name, {}, { annotations: { 'metallb.io/address-pool': pool } })
const at = (name: string, n: number, spec = {}, metadata = {}) =>
  service(name, { loadBalancerIP: `192.0.2.${n}`, ...spec }, metadata)
const sharing = (name: string, n: number, port: number) =>
  at(name, n, { ports: [{ port }] }, { annotations: { 'metallb.io/allow-shared-ip': 'key' } })
const dual = (name: string) =>
  service(
    name,
    { ipFamilyPolicy: 'RequireDualStack' },
    { annotations: { 'metallb.io/loadBalancerIPs': '192.0.2.1,2001:db8::1' } },
  )
const waiting = service('waiting')

/** A title, the objects in the order of their creation, an edit, and the Services that end with an address. */
const CASES: readonly [string, readonly Manifest[], readonly Manifest[], string][] = [
  ['a Service moves at a full quota', [lan(4), limit(1), at('a', 1), at('b', 3), waiting], [at('a', 2)], 'a .2'],
  [
    'a Service changes its pool at a full quota',
    [lan(4), spare, limit(1), service('a'), waiting],
    [inPool('a', 'spare')],
    'a .9',
  ],
  ['Services move above a lowered quota', [lan(4), at('a', 1), at('b', 2), limit(1)], [at('a', 3), at('b', 4)], 'a .3, b .4'],
  [
    'Services that share move together at a full quota',
    [lan(4), limit(1), sharing('a', 1, 80), sharing('b', 1, 81), waiting],
    [sharing('a', 2, 80), sharing('b', 2, 81)],
    'a .2, b .2',
  ],
  [
    'an address that stays shared makes no room',
    [lan(4), limit(1), sharing('a', 1, 80), sharing('b', 1, 81)],
    [sharing('a', 2, 80)],
    'a .1, b .1',
  ],
  ['an address outside the quota makes no room', [lan(4), spare, limit(0, { pools: ['lan'] }), at('a', 9)], [at('a', 1)], ''],
  [
    'Services that share keep their address if the quota has no room for them apart',
    [lan(4), sharing('a', 1, 80), sharing('b', 1, 81), limit(0)],
    [sharing('a', 2, 80), sharing('b', 3, 81)],
    'a .1, b .1',
  ],
  [
    'a request comes before a Service that waited longer',
    [lan(1), spare, at('a', 1), waiting, at('b', 1)],
    [at('a', 9)],
    'a .9, b .1',
  ],
  [
    'a pair of addresses goes to the Service that requests both',
    [lan(1), spare, dual('a'), waiting, dual('b')],
    [at('a', 9, { ipFamilyPolicy: 'SingleStack' })],
    'a .9, b .1,2001:db8::1',
  ],
  [
    'a request that a quota refuses blocks no address',
    [lan(1), limit(0, { namespaces: ['blog'] }), at('a', 1, {}, { namespace: 'blog' })],
    [waiting],
    'waiting .1',
  ],
]

async function play(cluster: readonly Manifest[], edit: readonly Manifest[]) {
  const stage = openStage()
  for (const manifest of cluster) await stage.apply([manifest], 1_000)
  const { dependsOnOrder } = stage.plan(edit)
  await stage.apply(edit)
  const shown = [...stage.facts.services.values()].flatMap(({ name, ips }) => (ips.length === 0 ? [] : `${name} ${ips}`))
  return { dependsOnOrder, shown: shown.sort().join(', ').replaceAll('192.0.2', '') }
}

test.each(CASES)('%s', async (_, cluster, edit, shown) => {
  expect(await play(cluster, edit)).toEqual({ shown, dependsOnOrder: [] })
})

test.each([
  ['pool', [lan(2)]],
  ['quota', [lan(4), limit(2)]],
])('Services that swap at the same moment lose nothing to one that waits at a full %s', async (_, limits) => {
  const { shown } = await play([...limits, at('a', 1), at('b', 2), waiting], [at('a', 2), at('b', 1)])
  expect(shown).toBe('a .2, b .1')
})
