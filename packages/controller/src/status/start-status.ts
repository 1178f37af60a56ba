/** Starts the parts that show users the state of their Services: conditions, events about refused writes, and gauges. */
import type { ServiceKey } from '@clarion/core'
import type { Allocator } from '../allocation/allocator.ts'
import type { ConfigInForce } from '../configuration/in-force.ts'
import type { HostContext } from '../context.ts'
import type { FreshLead } from '../leader/fresh-lead.ts'
import { startAnnounced } from './announced.ts'
import { RefusedWrites } from './refused-writes.ts'
import type { Report } from './report.ts'

interface StatusSources {
  readonly lead: FreshLead | undefined
  readonly config: ConfigInForce
  readonly allocator: Allocator
  readonly report: Report
}

export interface Status {
  /** Updates the gauges of pools and Services. It must be called before each scrape. */
  setGauges(): void
  stop(): void
}

export function startStatus(context: HostContext, { lead, config, allocator, report }: StatusSources): Status {
  const { cluster, clock, leads, log, lasting, metrics } = context
  // `announced` reconciles the conditions, and everything below feeds it with changes.
  const refused = new RefusedWrites(cluster, clock)
  const announced = startAnnounced({
    ...context,
    isIdle: allocator.isIdle,
    decision: (key) => allocator.decisions().get(key),
    refusedWrite: (key) => refused.reasons().get(key),
    writeFailed: ({ do: effect }, reason, error) => lasting.warn('write failed', { effect, reason, error }),
    // If the whole pool lacks an advertisement, report.ts logs that once, so the line for each Service is only debug.
    unanswered({ service, message, cause }, alone) {
      const { why: reason, message: error, remedy } = cause ?? { why: 'NoSpeakerAnnounces', message }
      log[alone ? 'info' : 'debug']('no node answers', { event: 'notAnnounced', service, reason, error, remedy })
    },
  })
  cluster.onChange(announced.changed)
  allocator.onDecided(announced.decided)
  lead?.onChange((isLeading, isNewLead) => isLeading && announced.lead(isNewLead))
  config.onAnnouncing((kept, inForce, formerOf) => {
    report.kept(kept)
    if (inForce !== undefined) announced.use(inForce, formerOf)
  })
  refused.onChange((keys) => {
    report.refusedWrites(refused.reasons())
    for (const key of keys) announced.decided(key)
  })
  const lacksAddress = (key: ServiceKey) => {
    const service = cluster.facts.services.get(key)
    return service?.isLoadBalancer === true && service.ips.length === 0
  }
  return {
    setGauges() {
      metrics.count(allocator.index)
      metrics.notAdvertised(announced.uncovered())
      metrics.notAnnounced(announced.silent())
      if (leads()) metrics.decisions(allocator.decisions(), new Set(refused.reasons().keys().filter(lacksAddress)))
      else metrics.decisions(new Map(), new Set())
    },
    stop() {
      announced.stop()
      refused.stop()
    },
  }
}
