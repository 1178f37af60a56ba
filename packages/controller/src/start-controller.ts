/** Starts the parts that assign addresses and report on them. The program and the simulation both enter here. */
import type { KeptConfigAnswer } from '@clarion/cluster'
import { type Allocator, startAllocator } from './allocation/allocator.ts'
import { ConfigInForce } from './configuration/in-force.ts'
import type { ValidatedObjects } from './configuration/verdict.ts'
import { type ControllerHost, createContext, sha256 } from './context.ts'
import type { ControllerFlags } from './flags.ts'
import { leadOnFreshFacts } from './leader/fresh-lead.ts'
import { createReport, type Report } from './status/report.ts'
import { type Status, startStatus } from './status/start-status.ts'

export interface Controller extends Pick<Allocator, 'started' | 'decisions'>, Status {
  readonly reportBlockedNodes: Report['blockedNodes']
  readonly validated: () => ValidatedObjects | undefined
}

/**
 * The cluster's watch cache must be synced, and `copy` is the kept configuration as read from its ConfigMap. The parts read the cache and
 * subscribe to its changes in one turn of the event loop, so they miss no change.
 */
export function startController(flags: ControllerFlags, host: ControllerHost, copy?: KeptConfigAnswer): Controller {
  // All parts get a lead that also pauses while the watch cache is listed again.
  const lead = host.lead && leadOnFreshFacts({ ...host, lead: host.lead })
  const context = createContext(flags, { ...host, lead })
  if (copy !== undefined && 'unread' in copy) host.log.warn('kept configuration not read', { op: 'startup', error: copy.unread })
  const report = createReport(context)
  const config = new ConfigInForce({ ...context, copy, reportSize: report.keptCopySize })
  const releaseDelayMs = flags['release-delay-seconds'] * 1_000
  const allocator = startAllocator({ ...context, config, report, releaseDelayMs, hash: sha256 })
  const status = startStatus(context, { lead, config, allocator, report })
  return {
    started: allocator.started,
    decisions: allocator.decisions,
    setGauges: status.setGauges,
    reportBlockedNodes: report.blockedNodes,
    validated: () => config.validated,
    stop() {
      for (const part of [status, allocator, config, report]) part.stop()
    },
  }
}
