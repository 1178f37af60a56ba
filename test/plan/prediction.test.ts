import { expect, test } from '@jest/globals'
import { renderPlan } from '../../packages/cli/src/commands/plan/render.ts'
import { PLAIN } from '../../packages/cli/src/output/paint.ts'
import { tryRandomEdits } from './random-edits.ts'
import { established, type Manifest, namespace, openStage, pool, service } from './stage.ts'

const LAN = pool('lan', { addresses: ['192.0.2.1-192.0.2.4'] })
const requesting = (name: string, n: number, spec = {}, annotations = {}) =>
  service(name, spec, { annotations: { 'metallb.io/loadBalancerIPs': `192.0.2.${n}`, ...annotations } })
const sharing = (name: string, port: number, externalTrafficPolicy: string) =>
  requesting(
    name,
    4,
    { ports: [{ port }], selector: { app: 'dns' }, externalTrafficPolicy },
    { 'metallb.io/allow-shared-ip': 'dns' },
  )

async function plan(cluster: readonly Manifest[], edit: readonly Manifest[]) {
  const stage = openStage()
  await stage.apply(cluster)
  return stage.plan(edit)
}

test.each([
  ['is handed over', [requesting('a', 3), requesting('new', 1)], ['shop/a Moved 192.0.2.3', 'shop/new Given 192.0.2.1']],
  ['is swapped', [requesting('a', 2), requesting('b', 1)], ['shop/a Moved 192.0.2.2', 'shop/b Moved 192.0.2.1']],
  ['is shared on new terms', [sharing('c', 53, 'Local'), sharing('d', 54, 'Local')], []],
])('an address that %s ends at the Services that request it, in every order', async (_, edit, expected) => {
  const cluster = [LAN, requesting('a', 1), requesting('b', 2), sharing('c', 53, 'Cluster'), sharing('d', 54, 'Cluster')]
  const { changes, dependsOnOrder } = await plan(cluster, edit)
  expect(changes.map(({ service, change, to }) => `${service} ${change} ${to}`).sort()).toEqual(expected)
  expect(changes.filter(({ problem }) => problem === 'LosesAddress')).toEqual([])
  expect(dependsOnOrder).toEqual([])
})

test('a warning names the Service whose requested address another new Service may get first', async () => {
  const text = renderPlan(await plan([LAN], [service('any'), requesting('picky', 1)]), PLAIN)
  expect(text).toContain('Warning: Service shop/picky ends with no address if the edits take effect in another order')
  expect(text).toContain('depend on the order of events: shop/any\n')
})

test('the manifest of a Service leaves the labels of its namespace alone', async () => {
  const labels = { tier: 'public' }
  const selective = pool('lan', { ...LAN.spec, serviceAllocation: { namespaceSelectors: [{ matchLabels: labels }] } })
  expect((await plan([namespace('shop', {}, { labels }), selective, service('a')], [service('a')])).changes).toEqual([])
})

test('an address that leaves the externalIPs of a Service is not free yet for a Service that arrives first', async () => {
  const cluster = [LAN, service('a', { externalIPs: ['192.0.2.2'] })]
  const { changes, dependsOnOrder } = await plan(cluster, [service('a'), service('new')])
  expect(changes).toMatchObject([{ service: 'shop/new', to: ['192.0.2.2'] }])
  expect(dependsOnOrder).toMatchObject([{ service: 'shop/new', otherwise: [['192.0.2.3']] }])
})

test.each([
  ['young', service('other'), ['Lost', 'Moved']],
  ['established', established(service('other')), ['Held', 'Held']],
])('beside an owner who mistypes a request, a renumbered pool with a Service that is %s', async (_, other, expected) => {
  const cluster = [pool('lan', { addresses: ['192.0.2.8/29'] }), service('a'), other]
  const { changes } = await plan(cluster, [pool('lan', { addresses: ['192.0.2.16/29'] }), requesting('a', 99)])
  expect(changes.map(({ change }) => change)).toEqual(expected)
})

test('new Services beside the renumbering of an unused pool cause no warning of a hold', async () => {
  const added = Array.from({ length: 6 }, (_, n) => service(`new${n}`))
  const { warnings } = await plan(
    [pool('lan', { addresses: ['192.0.2.8/29'] })],
    [pool('lan', { addresses: ['192.0.2.16/29'] }), ...added],
  )
  expect(warnings.join()).not.toContain('holds them back')
})

const EDITS = process.env.CLARION_LONG ? 1_000 : process.env.CLARION_QUICK ? 10 : 50

test(`the controller ends as predicted after each of ${EDITS} random edits`, async () => {
  const { wrong, changed, certain } = await tryRandomEdits(1, EDITS)
  expect(wrong).toEqual([])
  expect(certain).toBeGreaterThan(changed / 2)
}, 1_200_000)
