import { expect, test } from '@jest/globals'
import { endpointAt, OneNode, suspect } from '../testing/one-node.ts'
import type { Clock } from './clock.ts'
import { Engine } from './engine.ts'
import type { Hooks } from './options.ts'
import { ruleHooks } from './safe-hooks.ts'

/** The next turn of gossip is at 200 ms. `timers` has the earliest and the latest time of each timer. */
function open(hooks: Hooks = {}, probeAt = 1_000) {
  const us = OneNode.among(['b'], { hooks: ruleHooks(hooks, () => {}) })
  Object.assign(us.swim, { gossipAt: 200, probeAt })
  const timers: string[] = []
  const after: Clock['after'] = (ms, _, slackMs = 0) => {
    timers.push(`${ms} to ${ms + slackMs}`)
    return () => {}
  }
  const engine = new Engine(us.swim, { now: () => 0, after, usesSlack: true }, () => {})
  engine.feed({ type: 'tick' })
  return { us, engine, timers }
}

test('a turn of gossip may be late until there is news', () => {
  const { engine, timers } = open()
  engine.feed({ type: 'update-meta', meta: Uint8Array.of(1), ticket: 1 })
  expect(timers).toEqual(['200 to 300', '200 to 200'])
})

test('a turn is punctual during a suspicion, even with nothing to spread', () => {
  const { us, engine, timers } = open()
  engine.feed({ type: 'packet', from: endpointAt(2), messages: [suspect('b', 'x')] })
  us.quiet()
  engine.feed({ type: 'tick' })
  expect(timers.at(-1)).toBe('200 to 200')
})

test('the slack delays neither a probe nor the broadcasts of an application', () => {
  expect(open({}, 230).timers).toEqual(['200 to 230'])
  expect(open({ broadcasts: () => [] }).timers).toEqual(['200 to 200'])
})
