import type { ClusterHealth, KeptConfigAnswer } from '@clarion/cluster'
import { type ConfigObjects, DELIBERATE_MS } from '@clarion/core'
import { describe, expect, test } from '@jest/globals'
import { virtualClock } from 'memberlist-ts'
import { stubCluster } from '../../../cluster/src/testing/stub-cluster.ts'
import { findFormerConfig } from './former-config.ts'
import { clusterFacts, missing, NO_ADVERTISEMENTS, NO_POOLS, NOTHING, quietLog, WELL, WHOLE } from './testing/sample-facts.ts'

const MISSING = missing('L2Advertisement')

/** A speaker that starts with this configuration, and the kept one; answers come one by one, the last one repeatedly. */
function start(config: ConfigObjects, kept: readonly KeptConfigAnswer[], health = WELL) {
  const clock = virtualClock()
  const answers = [...kept]
  const log = quietLog()
  let now = health
  const cluster = stubCluster({
    facts: clusterFacts({ config }),
    health: () => now,
    keptConfig: async () => (answers.length > 1 ? answers.shift() : answers[0]) ?? { objects: undefined },
  })
  const state = { found: 'not yet' as ConfigObjects | undefined | 'not yet' }
  void findFormerConfig({ cluster, clock, log }).then((found) => {
    state.found = found
  })
  const settled = () => new Promise<void>((resolve) => setImmediate(resolve))
  return {
    warned: log.warned,
    async later(ms = 0) {
      await settled()
      await clock.advance(ms)
      await settled()
    },
    found: () => state.found,
    become(health: ClusterHealth) {
      now = health
      cluster.tell({ kind: 'health' })
    },
  }
}

describe('the kept configuration', () => {
  test.each([
    ['everything exists', WHOLE, WELL],
    ['all is gone', NOTHING, MISSING],
    ['pools are gone', NO_POOLS, WELL],
    ['the kind of the advertisements is gone', NO_ADVERTISEMENTS, MISSING],
  ])('is used at once: %s', async (_, config, health) => {
    const one = start(config, [{ objects: WHOLE }], health)
    await one.later()
    expect(one.found()).toEqual(WHOLE)
  })

  test('is found although the first read and two repetitions fail', async () => {
    const one = start(NO_POOLS, [...Array(3).fill({ unread: 'forbidden' }), { objects: WHOLE }])
    for (const _ of [1, 2]) await one.later(1_000)
    expect(one.found()).toBe('not yet')
    await one.later(1_000)
    expect([one.found(), one.warned]).toEqual([WHOLE, []])
  })

  test.each([
    [15, WHOLE],
    [16, undefined],
  ])('is awaited for 15 s at a busy server, which refuses %i reads', async (refusals, expected) => {
    const speaker = start(NO_POOLS, [
      ...Array(refusals).fill({ unread: 'too many requests', isTransient: true }),
      { objects: WHOLE },
    ])
    for (let second = 0; second < 15; second++) await speaker.later(1_000)
    expect(speaker.found()).toEqual(expected)
  })

  test('only the advertisements are gone: it is read again when the controller must have decided', async () => {
    const one = start(NO_ADVERTISEMENTS, [{ objects: WHOLE }, { objects: NO_ADVERTISEMENTS }])
    await one.later(DELIBERATE_MS)
    expect(one.found()).toBe('not yet')
    await one.later(DELIBERATE_MS)
    expect(one.found()).toEqual(NO_ADVERTISEMENTS)
  })
})

describe('no kept configuration', () => {
  test('the present configuration is enough', async () => {
    const one = start(NOTHING, [{ objects: undefined }])
    await one.later()
    expect([one.found(), one.warned]).toEqual([undefined, []])
  })
  test('and its kinds do not exist: it waits until they do', async () => {
    const one = start(NOTHING, [{ objects: undefined }], MISSING)
    await one.later(1e6)
    expect(one.found()).toBe('not yet')
    one.become(MISSING)
    await one.later()
    expect(one.found()).toBe('not yet')
    one.become(WELL)
    await one.later()
    expect(one.found()).toBeUndefined()
    expect(one.warned).toEqual([expect.stringMatching(/^waiting for the configuration/)])
  })
  test('or it cannot be read: reported', async () => {
    const one = start(WHOLE, [{ unread: 'forbidden' }])
    for (const _ of [1, 2, 3]) await one.later(1_000)
    expect([one.found(), one.warned]).toEqual([undefined, ['kept configuration not read']])
  })
})
