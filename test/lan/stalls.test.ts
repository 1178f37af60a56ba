/** The instrument that excuses a busy machine must not excuse a speaker that hangs. */
import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { openLanCluster } from '@clarion/lab/cluster/lan-cluster'
import { epoch } from '@clarion/lab/instruments/epoch'
import { watchArp } from '@clarion/lab/instruments/instruments'
import { watchStalls } from '@clarion/lab/instruments/stalls'
import { findUnsteadyAnswers } from '@clarion/lab/judges/steady-answers'
import { openLifetime } from '@clarion/lab/machine/lifetime'
import { freeze, type Program } from '@clarion/lab/machine/processes'
import { whyNoLan } from '@clarion/lab/network/lane'

const IP = '192.0.2.128'
const FROZEN_MS = 2_000

describe('stalls', { skip: whyNoLan() ?? false }, () => {
  test('a speaker that hangs causes a breach, and a machine that stalls for as long does not', async (t) => {
    const lifetime = openLifetime()
    t.after(() => lifetime.end())
    const cluster = await openLanCluster({ prefix: 'clarion-stall', nodes: 1, lifetime })
    const speaker = cluster.speaker(cluster.lan.node('n1'))
    const [watch, stalls] = await Promise.all([watchArp(cluster.lan.watcher, [IP], 20, lifetime), watchStalls(lifetime)])
    stalls.follow(speaker)
    await watch.waitFor(({ ip, kind }) => ip === IP && kind === 'answer', 'the first answer', 60_000)

    async function findBreachesWhileFrozen(...programs: readonly Program[]): Promise<readonly string[]> {
      const thaws = programs.map(freeze)
      const from = epoch()
      await sleep(FROZEN_MS)
      const until = epoch()
      for (const thaw of thaws) thaw()
      const breaches = await findUnsteadyAnswers(watch, stalls, IP, { from, until, unansweredMs: 500 })
      return breaches.map(({ breach }) => breach)
    }

    assert.deepEqual(await findBreachesWhileFrozen(speaker), ['NobodyAnswered'])
    assert.deepEqual(await findBreachesWhileFrozen(speaker, stalls.program), [])
  })
})
