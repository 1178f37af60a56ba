/** `clarion plan --strict` passes the hand-overs of docs/recipes.md and docs/bgp-procedures.md, and the controller carries them out. */
import { expect, test } from '@jest/globals'
import { isFailure } from '../../packages/cli/src/commands/plan/plan.ts'
import { renderPlan } from '../../packages/cli/src/commands/plan/render.ts'
import { PLAIN } from '../../packages/cli/src/output/paint.ts'
import { established, type Manifest, NAMESPACE, openStage, pool, reservation, type Stage, service } from './stage.ts'

const [FIRST, SECOND] = ['192.0.2.9', '192.0.2.10']
const L2 = {
  apiVersion: 'metallb.io/v1beta1',
  kind: 'L2Advertisement',
  metadata: { name: 'all', namespace: NAMESPACE },
  spec: {},
}
const CONFIG = [pool('lan', { addresses: ['192.0.2.8/29'] }), L2]
const bindingTo = (name: string, more = {}) =>
  reservation('ingress', { addresses: [SECOND], autoBind: [{ namespace: 'shop', name }], ...more })
const SUCCESSOR = established(service('green', {}, { annotations: { 'clarion.dev/reservation': 'ingress' } }))
const ipOf = ({ facts }: Stage, name: string) => facts.services.get(`shop/${name}`)?.ips.join()

async function openWith(manifests: readonly Manifest[]): Promise<Stage> {
  const stage = openStage()
  await stage.apply([...CONFIG, ...manifests])
  return stage
}

test('a reserved IP waits for the deletion of the old Service, which the plan names', async () => {
  const blue = established(service('blue'))
  const stage = await openWith([bindingTo('blue'), blue, established(service('green'))])
  const edit = [bindingTo('green'), SUCCESSOR]
  const report = stage.plan(edit)
  expect(renderPlan(report, PLAIN)).toContain('gets the IP of AddressReservation ingress when you delete Service shop/blue.')
  expect(report.warnings).toEqual([])
  expect(isFailure(report, true)).toBe(false)
  await stage.apply(edit)
  expect(ipOf(stage, 'blue')).toBe(SECOND)
  await stage.remove([blue])
  expect(ipOf(stage, 'green')).toBe(SECOND)
})

test('it is no hand-over while the reservation admits the old Service too', async () => {
  const stage = await openWith([bindingTo('blue'), service('blue'), established(service('green'))])
  const { warnings } = stage.plan([bindingTo('green', { allow: [{ namespaces: ['shop'] }] }), SUCCESSOR])
  expect(warnings).toEqual([expect.stringMatching(/\(ReservationExhausted\).*which shop\/blue has$/)])
})

test.each([
  ['ordinary', []],
  ['reserved', [reservation('both', { addresses: [FIRST, SECOND], allow: [{ namespaces: ['shop'] }] })]],
])('two Services swap their requests for %s IPs', async (_, reservations) => {
  const requesting = (name: string, ip: string) =>
    established(service(name, {}, { annotations: { 'metallb.io/loadBalancerIPs': ip } }))
  const stage = await openWith([...reservations, requesting('blue', FIRST), requesting('green', SECOND)])
  const edit = [requesting('blue', SECOND), requesting('green', FIRST)]
  const report = stage.plan(edit)
  expect(report.warnings).toEqual([])
  expect(isFailure(report, true)).toBe(false)
  await stage.apply(edit)
  expect([ipOf(stage, 'blue'), ipOf(stage, 'green')]).toEqual([SECOND, FIRST])
})
