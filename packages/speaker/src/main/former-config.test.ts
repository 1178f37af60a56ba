import type { ClusterHealth, KeptConfigAnswer } from '@clarion/cluster'
import { type ConfigObjects, DELIBERATE_MS, type KeptCopy } from '@clarion/core'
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
  const adopted: ConfigObjects[] = []
  const stop = new AbortController()
  const adoptLate = ({ objects }: KeptCopy) => adopted.push(objects)
  void findFormerConfig({ cluster, clock, log, adoptLate, stop: stop.signal }).then((found) => {
    state.found = found?.objects
  })
  const settled = () => new Promise<void>((resolve) => setImmediate(resolve))
  return {
    warned: log.warned,
    adopted,
    clock,
    stop,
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

  test('is adopted later if the speaker had to start without it', async () => {
    const speaker = start(NO_POOLS, [...Array(20).fill({ unread: 'too many requests' }), { objects: WHOLE }])
    for (let second = 0; second < 3; second++) await speaker.later(1_000)
    expect([speaker.found(), speaker.adopted]).toEqual([undefined, []])
    for (let tries = 0; tries < 30; tries++) await speaker.later(10_000)
    expect([speaker.adopted, speaker.clock.waiting()]).toEqual([[WHOLE], 0])
  })

  test('is awaited for as long as the CRDs are missing', async () => {
    const speaker = start(NOTHING, [...Array(5).fill({ unread: 'too many requests' }), { objects: WHOLE }], MISSING)
    for (const ms of [1_000, 1_000, 1_000, 10_000]) await speaker.later(ms)
    expect(speaker.found()).toBe('not yet')
    await speaker.later(10_000)
    expect([speaker.found(), speaker.adopted]).toEqual([WHOLE, []])
  })

  test('is no longer read when the speaker stops', async () => {
    const speaker = start(WHOLE, [{ unread: 'forbidden' }])
    for (let second = 0; second < 3; second++) await speaker.later(1_000)
    expect(speaker.clock.waiting()).toBe(1)
    speaker.stop.abort()
    expect(speaker.clock.waiting()).toBe(0)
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
