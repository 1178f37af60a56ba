/** The surroundings of a controller, and what all its parts derive from them and from the flags. */
import { type Cluster, isRefusal } from '@clarion/cluster'
import { type Effect, isLeftToOthers } from '@clarion/core'
import type { ApiClient } from '@clarion/kube'
import type { Clock, Log } from '@clarion/program'
import type { ControllerFlags } from './flags.ts'
import type { Election } from './leader/leader.ts'
import type { ControllerMetrics } from './metrics.ts'

/** The program passes the real ones, and the simulation its own. A folder has neither a client nor an election. */
export interface ControllerHost {
  readonly cluster: Cluster
  readonly client?: ApiClient
  readonly lead?: Election
  readonly log: Log
  /** It leaves out repeated lines. */
  readonly lasting: Log
  readonly metrics: ControllerMetrics
  readonly clock: Clock
  /** Milliseconds since the epoch, by the clock that writes the times of the cluster's objects. */
  readonly wallNow: () => number
  readonly random: () => number
}

export interface HostContext extends ControllerHost {
  readonly lbClass: string | undefined
  readonly leads: () => boolean
  /** Writes a report or an event, and logs a failure. */
  readonly perform: (effect: Effect) => void
  /** Whether another program announces the addresses. */
  readonly isLeftToOthers: () => boolean
}

export function createContext<Host extends ControllerHost>(flags: ControllerFlags, host: Host): Host & HostContext {
  const { cluster, client, lead, lasting } = host
  return {
    ...host,
    lbClass: flags['lb-class'] || undefined,
    leads: () => lead?.leads() !== false,
    isLeftToOthers: () => client !== undefined && isLeftToOthers(cluster.facts, flags['ml-secret-name'] !== ''),
    async perform(effect) {
      const outcome = await cluster.perform(effect)
      if (outcome.done || isRefusal(outcome)) return
      lasting.warn('write failed', { effect: effect.do, reason: outcome.why, error: outcome.message })
    },
  }
}
