import type { Decision, Effect } from '@clarion/core'
import { expect, test } from '@jest/globals'
import { virtualClock } from 'memberlist-ts'
import { service } from '../../../core/src/allocate/testing/views.ts'
import { LossWarnings } from './loss-warnings.ts'

const HELD = { why: 'MassReleaseHeld', cause: 'OutsidePools', scope: 'all', token: 'aaaa', because: 'so' } as const
const HALF_AN_HOUR_MS = 30 * 60_000

function start(count: number) {
  const views = Array.from({ length: count }, (_, i) => service({ name: `web${i}` }))
  const services = new Map(views.map((view) => [view.key, view]))
  const clock = virtualClock()
  const effects: Effect[] = []
  const state = { leads: true }
  const warnings = new LossWarnings({
    clock,
    namespace: 'lb',
    leads: () => state.leads,
    serviceOf: (key) => services.get(key),
    perform: (effect) => effects.push(effect),
  })
  const refuseAll = (refusal: object) => {
    for (const key of services.keys()) warnings.noteDecision(key, { decision: 'Refused', refusal } as Decision)
  }
  return { clock, effects, state, refuseAll }
}

test('a hold of thousands warns 500 Services, renews their events for each new token, and the next hold warns 500 too', () => {
  const { clock, effects, refuseAll } = start(3_000)
  refuseAll(HELD)
  refuseAll({ ...HELD, token: 'bbbb' })
  clock.advance(10_000)
  expect(effects).toHaveLength(1_000)
  expect(new Set(effects.map((effect) => 'service' in effect && effect.service)).size).toBe(500)
  refuseAll({ why: 'NoPools' })
  refuseAll(HELD)
  expect(effects).toHaveLength(1_500)
})

test('a Service gets one new event for a burst of new tokens, and none for the same one', () => {
  const { clock, effects, refuseAll } = start(1)
  for (const burst of [[{}], [{}], [{ token: 'cccc' }, { token: 'bbbb' }]]) {
    for (const change of burst) refuseAll({ ...HELD, ...change })
    clock.advance(10_000)
  }
  expect(effects).toMatchObject(
    ['aaaa', 'bbbb'].map((token) => ({
      reason: 'MassReleaseHeld',
      message: expect.stringContaining(`kubectl annotate namespace lb clarion.dev/confirm-release=${token} --overwrite`),
    })),
  )
})

test('the leader repeats the event before it expires, until the hold ends', () => {
  const { clock, effects, state, refuseAll } = start(1)
  refuseAll(HELD)
  for (const leads of [true, false, true]) {
    state.leads = leads
    clock.advance(HALF_AN_HOUR_MS)
  }
  refuseAll({ why: 'NoPools' })
  expect([effects.length, clock.waiting()]).toEqual([3, 0])
})

test('a delayed Service is told when its IP goes', () => {
  const { effects, refuseAll } = start(1)
  refuseAll({ why: 'PoolJustGone', because: 'so', until: Date.UTC(2030, 0, 2) })
  expect(effects).toMatchObject([
    { type: 'Warning', reason: 'PoolJustGone', message: expect.stringContaining('2030-01-02T00:00:00Z') },
  ])
})

test('a delayed loss gets a warning, unless an operator has confirmed it', () => {
  const { effects, refuseAll } = start(1)
  const delayed = { why: 'PoolJustGone', until: 10_000, because: 'so' }
  refuseAll({ ...delayed, isConfirmed: true })
  expect(effects).toEqual([])
  refuseAll(delayed)
  expect(effects).toMatchObject([{ reason: 'PoolJustGone' }])
})
