/** Pools and advertisements that vanish while a speaker runs, and before one starts. */

import { createHash } from 'node:crypto'
import type { ClusterFacts, ClusterHealth } from '@clarion/cluster'
import { type ConfigObjects, DELIBERATE_MS, rankBy, type TableDelta } from '@clarion/core'
import type { Ip } from '@clarion/inet'
import { expect, test } from '@jest/globals'
import { virtualClock } from 'memberlist-ts'
import { stubCluster } from '../../../cluster/src/testing/stub-cluster.ts'
import { ip } from '../../../inet/src/testing/addresses.ts'
import { createObserved } from './l2/observed.ts'
import { createMainThread } from './main-thread.ts'
import { speakerMetrics } from './metrics.ts'
import {
  clusterFacts,
  missing,
  NO_ADVERTISEMENTS,
  NO_POOLS,
  NOTHING,
  quietLog,
  servedService,
  WELL,
  WHOLE,
} from './testing/sample-facts.ts'

const web = servedService('web', '192.0.2.40')
const KEY = web.key
const VIP = ip('192.0.2.40')
/** Its pool is gone, and another one exists. */
const MOVED: ConfigObjects = {
  ...WHOLE,
  pools: WHOLE.pools.map((pool) => ({ ...pool, name: 'other', spec: { ...pool.spec, addresses: ['198.51.100.0/24'] } })),
}

/** A speaker's main thread, and the last table of its worker. */
function stage(config: ConfigObjects) {
  const clock = virtualClock()
  const services = new Map([[KEY, web]])
  const now = { config, health: WELL }
  const facts: ClusterFacts = {
    ...clusterFacts({
      services,
      endpoints: new Map([[KEY, [{ slice: `${KEY}-1`, service: KEY, servingNodes: ['n1'], servingElsewhere: false }]]]),
      nodes: new Map([
        [
          'n1',
          {
            name: 'n1',
            labels: new Map(),
            networkUnavailable: false,
            notReady: false,
            outOfService: false,
            unschedulable: false,
          },
        ],
      ]),
    }),
    get config() {
      return now.config
    },
  }
  const states: string[] = []
  const events: string[] = []
  const cluster = stubCluster({
    facts,
    health: () => now.health,
    async perform(effect) {
      if (effect.do === 'write-configuration-state') states.push([effect.result, ...effect.errors].join(' '))
      if (effect.do === 'record-event') events.push(effect.reason)
      return { done: true }
    },
  })
  const table = new Map<Ip, unknown>()
  const take = (delta: TableDelta) => {
    if (delta.do === 'set') table.set(delta.entry.address, delta.entry.interfaces)
    else table.delete(delta.address)
  }
  const metrics = speakerMetrics('0', 'n1')
  const main = createMainThread({
    node: 'n1',
    ownAddresses: undefined,
    join: [],
    lbClass: undefined,
    ignoreExcludeLB: false,
    rank: rankBy((text) => createHash('sha256').update(text).digest('hex')),
    cluster,
    clock,
    log: quietLog(),
    metrics,
    observed: createObserved(clock.now),
    send: (message) => {
      if (message.type === 'table') message.deltas.forEach(take)
    },
  })
  return {
    main,
    clock,
    states,
    events,
    metrics,
    /** The links of the address; undefined: it is not announced. */
    answered: () => table.get(VIP),
    become(config: ConfigObjects, health: ClusterHealth = now.health) {
      now.config = config
      now.health = health
      cluster.tell({ kind: 'config' })
    },
    fare(health: ClusterHealth) {
      now.health = health
      cluster.tell({ kind: 'health' })
    },
    /** The controller releases the address. */
    release() {
      services.set(KEY, { ...web, ips: [], allocatedFromPool: undefined })
      cluster.tell({ kind: 'service', key: KEY })
    },
  }
}

const serving = (config: ConfigObjects = WHOLE) => {
  const one = stage(config)
  one.main.serve(undefined)
  expect(one.answered()).toEqual(['eth1'])
  return one
}

test('the only advertisement deleted: withdrawn a moment later', async () => {
  const speaker = serving()
  speaker.become(NO_ADVERTISEMENTS)
  await speaker.clock.advance(DELIBERATE_MS - 1)
  expect(speaker.answered()).toEqual(['eth1'])
  await speaker.clock.advance(1)
  expect(speaker.answered()).toBeUndefined()
  expect(new Set(speaker.states)).toEqual(new Set(['Valid']))
})

test('its CRD deleted: announced as before, and reported', async () => {
  const speaker = serving()
  speaker.become(NO_ADVERTISEMENTS)
  speaker.fare(missing('L2Advertisement'))
  await speaker.clock.advance(1e7)
  expect(speaker.answered()).toEqual(['eth1'])
  expect(speaker.states.at(-1)).toMatch(/^Invalid ConfigurationKept: there is no L2Advertisement any more/)
  expect(await speaker.metrics.registry.metrics()).toContain('clarion_config_kept{kind="L2Advertisement"} 1')
  speaker.become(WHOLE, WELL)
  expect([speaker.answered(), speaker.states.at(-1)]).toEqual([['eth1'], 'Valid'])
  expect(await speaker.metrics.registry.metrics()).not.toContain('clarion_config_kept{')
})

test('pools and advertisements gone with their CRDs: announced until the controller takes the address', async () => {
  const speaker = serving()
  speaker.become(NO_ADVERTISEMENTS)
  speaker.become(NOTHING, missing('IPAddressPool', 'L2Advertisement'))
  await speaker.clock.advance(1e7)
  expect(speaker.answered()).toEqual(['eth1'])
  speaker.release()
  expect(speaker.answered()).toBeUndefined()
})

test('the list of advertisements suddenly empty: announced as before', async () => {
  const speaker = serving()
  speaker.become(NO_ADVERTISEMENTS, { stale: [], emptied: [{ kind: 'L2Advertisement', lost: 1, since: 0, rewound: true }] })
  await speaker.clock.advance(1e7)
  expect(speaker.answered()).toEqual(['eth1'])
})

test.each([
  ['pools', NO_POOLS],
  ['advertisements', NO_ADVERTISEMENTS],
  ['both', NOTHING],
  ['its pool, of several', MOVED],
])('started without them (%s): announced as in the kept configuration', async (_, config) => {
  const speaker = stage(config)
  speaker.main.serve(undefined, { objects: WHOLE })
  await speaker.clock.advance(1e7)
  expect(speaker.answered()).toEqual(['eth1'])
})

test('started with a kept configuration, it reports its announcements', () => {
  const speaker = stage(WHOLE)
  speaker.main.serve(undefined, { objects: WHOLE })
  const change = { address: VIP, service: KEY, owner: 'n1', before: undefined, because: 'Started', member: undefined } as const
  speaker.main.receive({ type: 'owners', changes: [change] })
  expect(speaker.events).toEqual(['nodeAssigned'])
})

test('started without a kept configuration: it announces nothing without an advertisement', () => {
  const speaker = stage(NOTHING)
  speaker.main.serve(undefined)
  expect(speaker.answered()).toBeUndefined()
})
