/** The controller's real loop on a virtual clock, wired as packages/controller/src/controller.ts wires it. */

import { createHash } from 'node:crypto'
import type { Cluster } from '@clarion/cluster'
import { ConfigInForce, type ControllerMetrics, controllerMetrics, createReport, startAllocator } from '@clarion/controller'
import type { Decision, Effect, ServiceKey } from '@clarion/core'
import { type Log, VERSION } from '@clarion/program'
import type { Leash } from './leash.ts'

export interface SimController {
  decisions(): ReadonlyMap<ServiceKey, Decision>
  /** Like SIGKILL and SIGTERM alike: all its state is in the cluster. */
  stop(): void
}

export interface ControllerOptions {
  readonly cluster: Cluster
  readonly lbClass: string | undefined
  readonly clock: Leash
  readonly random: () => number
  readonly log: Log
}

export function startController({ cluster, lbClass, clock, random, log }: ControllerOptions): SimController {
  const perform = async (effect: Effect) => {
    const outcome = await cluster.perform(effect)
    if (!outcome.done) log.warn('write failed', { effect: effect.do, reason: outcome.why, error: outcome.message })
  }
  log.info('starting', { op: 'startup', version: VERSION })
  const report = createReport({ log, lasting: log, metrics: sharedMetrics(), clock, perform })
  const config = new ConfigInForce({ cluster, clock })
  const allocator = startAllocator({ cluster, config, lbClass, clock, wallNow: clock.now, random, hash, report })
  return {
    decisions: allocator.decisions,
    stop() {
      clock.cut()
      allocator.stop()
      report.stop()
      void cluster.close()
    },
  }
}

const hash = (text: string) => createHash('sha256').update(text).digest('hex')

/** Prometheus registries are slow to make, and no test reads them here. */
let metrics: ControllerMetrics | undefined
function sharedMetrics(): ControllerMetrics {
  metrics ??= controllerMetrics(VERSION)
  return metrics
}
