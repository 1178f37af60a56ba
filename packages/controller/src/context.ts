/** The dependencies that all parts of the controller share. */
import { hash } from 'node:crypto'
import { type Cluster, isRefusal } from '@clarion/cluster'
import { type Effect, isLeftToOthers } from '@clarion/core'
import type { ApiClient } from '@clarion/kube'
import type { Clock, Log } from '@clarion/program'
import type { ControllerFlags } from './flags.ts'
import type { Election } from './leader/leader.ts'
import type { ControllerMetrics } from './metrics.ts'

/** The dependencies from outside: real ones in the program, and virtual ones in the simulation. A folder has no client and no election. */
export interface ControllerHost {
  readonly cluster: Cluster
  /** The namespace of the pools. */
  readonly namespace: string
  readonly client?: ApiClient
  readonly lead?: Election
  readonly log: Log
  /** The log for lasting problems, which suppresses repeated lines. */
  readonly lasting: Log
  readonly metrics: ControllerMetrics
  readonly clock: Clock
  /** Milliseconds since the epoch, by the clock that writes the times of the cluster's objects. */
  readonly wallNow: () => number
  readonly random: () => number
}

/** A host whose lead may be the election itself, or the one of leader/fresh-lead.ts. */
interface AnyHost extends Omit<ControllerHost, 'lead'> {
  readonly lead?: Pick<Election, 'leads'> | undefined
}

export interface HostContext extends AnyHost {
  readonly lbClass: string | undefined
  readonly leads: () => boolean
  /** Writes a status or an event without waiting for the result. It logs a failure, except a refusal, which the cluster's client logs. */
  readonly perform: (effect: Effect) => void
  /** Whether another program announces the addresses. */
  readonly isLeftToOthers: () => boolean
}

export function createContext<Host extends AnyHost>(flags: ControllerFlags, host: Host): Host & HostContext {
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

/** The hash from which the token of a release hold is made. The commands use the same one. */
export const sha256 = (text: string): string => hash('sha256', text)
