import { expect, test } from '@jest/globals'
import { decideAll } from './decide.ts'
import { poolYaml, serviceYaml, testCluster } from './testing/test-cluster.ts'

const waits = (reason: string) =>
  `status: {conditions: [{type: clarion.dev/AddressAssigned, status: 'False', reason: ${reason}, message: '', lastTransitionTime: '2026-01-01T00:00:00Z'}]}\n`

test.each([
  ['OtherAllocatorActive', 'Refused'],
  ['PoolsExhausted', 'Granted'],
])('the reason that the controller gives to a waiting Service: %s', async (reason, decision) => {
  const { facts } = await testCluster(
    poolYaml('lan', '192.0.2.128/31') + serviceYaml('web') + waits(reason) + serviceYaml('blog'),
  )
  const { decisions } = decideAll(facts, undefined)
  expect(decisions.get('shop/blog')).toMatchObject({ decision })
  if (decision === 'Refused') expect(decisions.get('shop/blog')).toMatchObject({ refusal: { why: reason } })
})

test('while an object is unreadable no address is taken away, as by the controller', async () => {
  const { facts } = await testCluster(poolYaml('lan', '192.0.2.128/31') + serviceYaml('web', { ip: '192.0.2.200' }))
  const now = Date.parse('2026-01-01T00:00:00Z') // The Service is young, so no hold applies.
  const decisionOn = (complete: boolean) => decideAll({ ...facts, complete }, undefined, { now }).decisions.get('shop/web')
  expect(decisionOn(true)).toMatchObject({ decision: 'Granted', lost: { why: 'OutsideEveryPool' } })
  expect(decisionOn(false)).toMatchObject({ decision: 'Refused', refusal: { why: 'FactsIncomplete' }, ips: ['192.0.2.200'] })
})
