/** The controller on a virtual clock, started from its command line. It has neither an election nor webhooks. */
import type { Cluster, KeptConfigAnswer } from '@clarion/cluster'
import { type ControllerMetrics, controllerFlags, controllerMetrics, startController as startOnHost } from '@clarion/controller'
import type { Decision, ServiceKey } from '@clarion/core'
import { type Log, VERSION } from '@clarion/program'
import type { Leash } from './leash.ts'

export interface SimController {
  decisions(): ReadonlyMap<ServiceKey, Decision>
  /** Brings the gauges up to date, as a scrape does. */
  setGauges(): void
  /** Ends the controller at once. A graceful stop would be no different here, because all its state is in the cluster. */
  stop(): void
}

export interface ControllerOptions {
  readonly cluster: Cluster
  /** The command line. Every other flag has the default of the program. */
  readonly args?: readonly string[]
  /** The configuration that an earlier controller has kept. */
  readonly copy?: KeptConfigAnswer | undefined
  readonly clock: Leash
  readonly random: () => number
  readonly log: Log
  /** The metrics to report to. By default all simulated controllers share one registry. */
  readonly metrics?: ControllerMetrics | undefined
}

export function startController(options: ControllerOptions): SimController {
  const { cluster, args = [], copy, clock, random, log, metrics = sharedMetrics() } = options
  const flags = controllerFlags(VERSION, args, {})
  if ('exit' in flags) throw new Error(flags.text)
  log.info('starting', { op: 'startup', version: VERSION })
  const host = { cluster, namespace: 'metallb-system', log, lasting: log, metrics, clock, wallNow: clock.now, random }
  const controller = startOnHost(flags.values, host, copy)
  return {
    decisions: controller.decisions,
    setGauges: controller.setGauges,
    stop() {
      clock.cut()
      controller.stop()
      void cluster.close()
    },
  }
}

/** Prometheus registries are slow to make, and few tests read them here. */
let shared: ControllerMetrics | undefined
export function sharedMetrics(): ControllerMetrics {
  shared ??= controllerMetrics(VERSION)
  return shared
}
