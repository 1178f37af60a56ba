/** The controller's process: its flags, log, metrics and clock, and the parts that it must stop. */
import { randomUUID } from 'node:crypto'
import { hostname } from 'node:os'
import { aborted } from 'node:util'
import { createLog, deduplicatingLog, namespaceOr, systemClock, VERSION } from '@clarion/program'
import type { ControllerHost } from './context.ts'
import type { ControllerFlags } from './flags.ts'
import { controllerMetrics } from './metrics.ts'

export interface Part {
  stop(): unknown
}

/** What the controller takes from its machine. The simulation passes its own. */
export interface Machine extends Pick<ControllerHost, 'log' | 'metrics' | 'clock' | 'random'> {
  readonly namespace: string
  /** The name of this process in the Lease. It is unique, because a pod of the same name can come again. */
  readonly identity: string
  /** Milliseconds since the epoch by this machine's clock, which may differ from the API server's. */
  readonly localNow: () => number
}

export interface Program extends Machine, Pick<ControllerHost, 'lasting'> {
  readonly flags: ControllerFlags
  /** Resolves when the process is told to stop, also if the signal came during the start. */
  readonly stopped: Promise<void>
  /** Registers a part for `stopParts`, and returns it. It accepts undefined for a part that the flags turn off. */
  use<P extends Part | undefined>(part: P): P
  stopParts(): Promise<void>
}

export async function openProgram(flags: ControllerFlags, warnings: readonly string[], stop: AbortSignal): Promise<Program> {
  const log = createLog('controller', flags['log-level'], systemClock.now)
  for (const warning of warnings) log.warn(warning, { op: 'startup' })
  log.info('starting', { op: 'startup', version: VERSION })
  const machine: Machine = {
    namespace: await namespaceOr(flags.namespace),
    identity: `${flags['pod-name'] || hostname()}_${randomUUID()}`,
    log,
    metrics: controllerMetrics(VERSION),
    clock: systemClock,
    localNow: Date.now,
    random: Math.random,
  }
  return createProgram(flags, machine, stop)
}

export function createProgram(flags: ControllerFlags, machine: Machine, stop: AbortSignal): Program {
  const { log, clock } = machine
  const parts: (Part | undefined)[] = []
  return {
    ...machine,
    flags,
    lasting: deduplicatingLog(log, clock),
    stopped: aborted(stop, stop),
    use(part) {
      parts.push(part)
      return part
    },
    async stopParts() {
      log.info('stopping', { op: 'shutdown' })
      for (const part of parts.toReversed()) await part?.stop()
    },
  }
}
