import { expect, test } from '@jest/globals'
import { ip } from '../../../inet/src/testing/addresses.ts'
import type { Withheld } from '../addresses/decision.ts'
import { rebuildAddressIndex } from '../addresses/rebuild-index.ts'
import type { ServiceView } from '../facts.ts'
import { type Intent, plan } from './plan.ts'
import { claim, pool, service } from './testing/views.ts'

const NO: Withheld = { why: 'FactsIncomplete' }

function stage(services: readonly ServiceView[], holders: readonly ServiceView[], pools = [pool('p', ['198.51.100.0/31'])]) {
  const claims = new Map(holders.flatMap((one) => one.ips.map((ip) => [ip, claim(ip, one, { pool: 'p' })] as const)))
  const facts = {
    services: new Map(services.map((one) => [one.key, one])),
    claims,
    config: { pools, l2Advertisements: [], bgp: undefined },
    namespaces: new Map(),
    lbClass: undefined,
  }
  const index = rebuildAddressIndex(facts)
  const intents: Intent[] = []
  return {
    index,
    services: facts.services,
    intents,
    run: (withhold: Withheld | undefined, ...keys: readonly string[]) =>
      plan(
        {
          ...facts,
          index,
          now: 0,
          withhold: (intent) => {
            intents.push(intent)
            return withhold
          },
        },
        keys,
      ),
  }
}

const a = service({ name: 'a', ips: ['198.51.100.0'], from: 'p' })

test('a withheld change has no effect, and the decision reports it', () => {
  const { run, intents } = stage([a], [a], [])
  const { decisions, effects: steps } = run(NO, a.key)
  expect(steps.size).toBe(0)
  expect(decisions.get(a.key)).toMatchObject({ decision: 'Refused', refusal: NO, ips: a.ips, pool: 'p' })
  expect(intents).toMatchObject([{ key: a.key, service: a, loses: a.ips, releases: true, changesStatus: true }])
})

test('so do the claims of a deleted Service', () => {
  const { run, intents } = stage([], [a])
  const { decisions, effects: steps } = run(NO, a.key)
  expect(steps.size).toBe(0)
  expect(decisions.get(a.key)).toMatchObject({ decision: 'Refused', refusal: NO, ips: a.ips, pool: 'p' })
  expect(intents).toMatchObject([{ key: a.key, service: undefined, releases: true }])
})

test('the reason is not computed if there is nothing to do', () => {
  const { run, intents } = stage([a], [a])
  expect(run(NO, a.key).decisions.get(a.key)).toMatchObject({ decision: 'Kept' })
  expect(intents).toEqual([])
})

test('an address moved without a claim is lost, and one that is repaired is not', () => {
  const moved = stage([service({ name: 'a', ips: ['203.0.113.1'], from: 'p' })], [])
  moved.run(undefined, a.key)
  expect(moved.intents).toMatchObject([{ loses: ['203.0.113.1'], releases: false, changesStatus: true }])
  const repaired = stage([service({ name: 'a', ips: ['203.0.113.1'], from: 'p' })], [a])
  repaired.run(undefined, a.key)
  expect(repaired.intents).toMatchObject([{ loses: [], releases: false, changesStatus: true }])
})

test('an address that was planned for it is free for others', () => {
  const [young, old] = [service({ name: 'young', created: 1 }), service({ name: 'old' })]
  const { run, index } = stage([old, young], [])
  run(undefined, old.key)
  expect(index.isGiven(ip('198.51.100.0'), old.key)).toBe(true)
  run(NO, old.key)
  expect(run(undefined, young.key).decisions.get(young.key)).toMatchObject({ decision: 'Granted', ips: ['198.51.100.0'] })
})

test('a Service that becomes a ClusterIP before its claim is written wakes those that wait for its address', () => {
  const web = service({ name: 'web' })
  const { run, services } = stage([web], [])
  expect(run(undefined, web.key).freesAtOnce).toBe(false)
  services.set(web.key, { ...web, isLoadBalancer: false })
  expect(run(undefined, web.key).freesAtOnce).toBe(true)
})
