import type { Decision, Effect, ReleaseHold } from '@clarion/core'
import { expect, test } from '@jest/globals'
import { service } from '../../../core/src/allocate/testing/views.ts'
import { HoldWarnings } from './hold-warnings.ts'

function holdOf(count: number) {
  const services = Array.from({ length: count }, (_, i) => service({ name: `web${i}` }))
  const lost = new Map(services.map((held) => [held.key, held]))
  const effects: Effect[] = []
  const warnings = new HoldWarnings((effect) => effects.push(effect))
  warnings.noteReleaseHold({ lost } as unknown as ReleaseHold)
  const decideAll = (why: string) => {
    for (const { key } of services) warnings.noteDecision(key, { decision: 'Refused', refusal: { why } } as Decision)
  }
  return { effects, decideAll }
}

test('a hold of thousands records 500 events, however often they are planned', () => {
  const { effects, decideAll } = holdOf(3_000)
  decideAll('MassReleaseHeld')
  decideAll('MassReleaseHeld')
  expect(effects).toHaveLength(500)
})

test('a Service that is refused for another reason gets no Warning about the hold', () => {
  const { effects, decideAll } = holdOf(1)
  decideAll('FactsIncomplete')
  expect(effects).toEqual([])
})
