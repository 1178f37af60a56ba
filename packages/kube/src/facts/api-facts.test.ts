import { HEALTH_EFFECTS, HEALTH_REASONS, isBootWait, type NodeHealth } from '@clarion/core'
import { configurationStateObject, mergePatch } from '@clarion/kinds'
import { expect, test } from '@jest/globals'
import { ApiFacts } from './api-facts.ts'

const nothing = () => {}
const pool = (resourceVersion: string, addresses: unknown) => ({
  metadata: { namespace: 'metallb-system', name: 'lan', uid: 'u', resourceVersion },
  spec: { addresses },
})

test('the facts lack a pool that was never readable', () => {
  const facts = new ApiFacts({
    namespace: 'metallb-system',
    changed: nothing,
    emptied: nothing,
    newService: nothing,
    lookUp: undefined,
  })
  const steps = [pool('1', 7), pool('2', ['192.0.2.0/24']), pool('3', 7)]
  const complete = steps.map((object) => {
    facts.stores.IPAddressPool.put(object)
    return facts.complete
  })
  expect(complete).toEqual([false, true, true])
})

test('a wait or a verdict is read although no session changes', () => {
  let changes = 0
  const facts = new ApiFacts({
    namespace: 'metallb-system',
    changed: () => changes++,
    emptied: nothing,
    newService: nothing,
    lookUp: undefined,
  })
  const waiting = { type: 'clarion.dev/Waiting', status: 'True', reason: 'WaitsForPodNetwork', message: '' }
  const sick = { type: 'clarion.dev/NodeUnhealthy', status: 'True', reason: 'ForwardingOff', message: 'RanksLast: off' }
  const labels = { 'metallb.io/component-type': 'speaker', 'metallb.io/node-name': 'n1' }
  const seen = [[], [waiting], [waiting, sick], []].map((conditions, i) => {
    changes = 0
    const metadata = { namespace: 'metallb-system', name: 'speaker-n1', uid: 'u', resourceVersion: `${i + 1}`, labels }
    facts.stores.ConfigurationState.put({
      metadata,
      status: { conditions: conditions.map((one) => ({ ...one, lastTransitionTime: '2026-05-01T10:00:00Z' })) },
    })
    return [facts.waits.get('n1'), facts.health.get('n1')?.reason, changes]
  })
  expect(seen.slice(1)).toEqual([
    ['WaitsForPodNetwork', undefined, 1],
    ['WaitsForPodNetwork', 'ForwardingOff', 1],
    [undefined, undefined, 1],
  ])
})

const HEALTH_STATES = HEALTH_REASONS.flatMap((reason): NodeHealth[] =>
  isBootWait(reason) ? [{ reason, effect: 'RanksLast' }] : HEALTH_EFFECTS.map((effect) => ({ reason, effect })),
)

test.each([undefined, ...HEALTH_STATES])('the health %j is read as it was written, after any other', (wanted) => {
  const facts = new ApiFacts({ namespace: 'x', changed: nothing, emptied: nothing, newService: nothing, lookUp: undefined })
  let version = 0
  const write = (health: NodeHealth | undefined) => {
    const wait = [health?.reason].find(isBootWait)
    const state = { do: 'write-configuration-state', name: 'speaker-n1', result: 'Valid', errors: [], warnings: [] } as const
    const object = configurationStateObject({ ...state, health, wait }, { namespace: 'x', since: 0, hash: String })
    facts.stores.ConfigurationState.put(mergePatch(object, { metadata: { uid: 'u', resourceVersion: `${++version}` } }))
  }
  for (const health of [undefined, ...HEALTH_STATES].flatMap((before) => [before, wanted])) {
    write(health)
    expect(facts.health.get('n1')).toEqual(health)
  }
})
