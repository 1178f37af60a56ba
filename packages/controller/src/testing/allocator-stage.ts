/** The controller's loop on a fake cluster and a clock that stands still. */

import { DONE } from '@clarion/cluster'
import type { Effect, Outcome } from '@clarion/core'
import { virtualClock } from 'memberlist-ts'
import { ip } from '../../../inet/src/testing/addresses.ts'
import { type Allocator, startAllocator } from '../allocation/allocator.ts'
import { ConfigInForce } from '../configuration/in-force.ts'
import type { ConfigVerdict } from '../configuration/verdict.ts'
import { claim, type FakeCluster, fakeCluster, service } from './fake-cluster.ts'

export interface Stage {
  readonly cluster: FakeCluster
  readonly allocator: Allocator
  readonly configs: ConfigVerdict[]
  readonly writeFailed: string[]
  /** Runs everything that needs no time. */
  rest(): Promise<void>
  /** Ends the waits that were begun, one after the other. */
  waited(): Promise<void>
}

/** `tick`: milliseconds that pass at each look at the clock. */
export function stage(
  pools: readonly string[],
  prepare: (cluster: FakeCluster) => void,
  tick = 0,
  configOf = (cluster: FakeCluster) => new ConfigInForce({ cluster, clock: virtualClock() }),
): Stage {
  let now = 0
  const cluster = fakeCluster(pools)
  prepare(cluster)
  const configs: Stage['configs'] = []
  const writeFailed: string[] = []
  const timers: (() => void)[] = []
  const rest = () => new Promise<void>((resolve) => setImmediate(resolve))
  const allocator = startAllocator({
    config: configOf(cluster),
    cluster,
    lbClass: undefined,
    wallNow: () => 0,
    clock: {
      now: () => (now += tick),
      after(_ms, run) {
        timers.push(run)
        return () => {}
      },
    },
    random: () => 0.5,
    hash: (text) => text,
    report: {
      config: (verdict) => configs.push(verdict),
      decided: () => {},
      writeFailed: (effect, why) => writeFailed.push(`${effect.do} ${why}`),
      faults: () => {},
      counted: () => {},
      releaseHoldChanged: () => {},
      confirmationUnmatched: () => {},
      delayedChanged: () => {},
      released: () => {},
      unreadChanged: () => {},
      moved: () => {},
      others: () => {},
      reserving: () => {},
      unreserved: () => {},
    },
  })
  return {
    cluster,
    allocator,
    configs,
    writeFailed,
    rest,
    async waited() {
      for (const run of timers.splice(0)) run()
      await rest()
    },
  }
}

export const refuse =
  (what: Effect['do'], why: 'AlreadyExists' | 'Conflict') =>
  (effect: Effect): Outcome =>
    effect.do === what ? { done: false, why, message: why } : DONE

/** It has 192.0.2.1. */
export const holding = service('web', { ips: [ip('192.0.2.1')], allocatedFromPool: 'p0' })

export const held = (cluster: FakeCluster) => {
  cluster.facts.services.set(holding.key, holding)
  cluster.facts.claims.set(ip('192.0.2.1'), claim('192.0.2.1', holding))
}
