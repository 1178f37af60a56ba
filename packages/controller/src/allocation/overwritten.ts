/**
 * Keeps the controller out of a write loop with a program that undoes each write to a Service.
 *
 * If that program replaces the IPs, as K3s' ServiceLB does, the controller writes them again with a growing back-off. If it only removes
 * the pool's annotation, as some operators do, the controller gives in, because the Service belongs to that program.
 */
import {
  type Effect,
  overwrittenMessage,
  type RecordEvent,
  type ServiceKey,
  type ServiceView,
  type WriteStatus,
} from '@clarion/core'
import { nameWriter, type Repair, Repairs } from '@clarion/kube'
import type { Clock } from '@clarion/program'

export interface OverwrittenOptions {
  readonly clock: Clock
  readonly services: ReadonlyMap<ServiceKey, ServiceView>
  /** Queues the Service when its back-off is over. */
  readonly requeue: (key: ServiceKey) => void
  /** Is called with the event to record, once for each series of writes that another program undoes. */
  readonly report: (effect: WriteStatus, event: RecordEvent) => void
}

export interface Overwritten {
  /**
   * Filters the planned effects of one Service. Returns them unchanged, unless they repeat a write that another program keeps undoing. It
   * then returns undefined while that write backs off, or an empty list if only the annotation is missing, which is given up for some
   * minutes.
   */
  admit(effects: readonly Effect[]): readonly Effect[] | undefined
  /** Counts a successful write, so that repetitions of it are recognised. */
  done(effects: readonly Effect[]): void
  stop(): void
}

export function createOverwritten({ clock, services, requeue, report }: OverwrittenOptions): Overwritten {
  const repairs = new Repairs(clock)
  return {
    admit(effects) {
      const status = findSoleStatusWrite(effects)
      const service = status && services.get(status.service)
      if (status === undefined || service === undefined) return effects
      // If the IPs are right, only the annotation is missing. Without `again`, `Repairs` gives such a write up instead of delaying it.
      const showsAddresses = service.unreadableIps.length === 0 && service.ips.join() === status.ips.join()
      const repair: Repair = {
        ...writeOf(status),
        again: showsAddresses ? undefined : () => requeue(service.key),
        report: () =>
          report(status, showsAddresses ? annotationOverwritten(service) : statusOverwritten(service, 'the addresses')),
      }
      if (!repairs.holdsBack(repair)) return effects
      return showsAddresses ? [] : undefined
    },
    done(effects) {
      const status = findSoleStatusWrite(effects)
      if (status !== undefined) repairs.done(writeOf(status))
    },
    stop: () => repairs.stop(),
  }
}

/** Returns the write of the status if it is the only write. If claims are written too, it does not count as a repair. */
function findSoleStatusWrite(effects: readonly Effect[]): WriteStatus | undefined {
  const isOther = (effect: Effect) => effect.do !== 'write-status' && effect.do !== 'record-event'
  return effects.some(isOther) ? undefined : effects.find((effect) => effect.do === 'write-status')
}

const writeOf = ({ service, uid, ips, pool }: WriteStatus) => ({ object: service, content: JSON.stringify([uid, ips, pool]) })

export function statusOverwritten({ key, uid, statusWriter = 'another controller' }: ServiceView, what: string): RecordEvent {
  const message = overwrittenMessage(statusWriter, what)
  return { do: 'record-event', service: key, uid, type: 'Warning', reason: 'StatusOverwritten', message }
}

function annotationOverwritten({ key, uid, otherWriter }: ServiceView): RecordEvent {
  const message = `${nameWriter(otherWriter)} undoes each write of the annotation metallb.io/ip-allocated-from-pool. Clarion gives in, and the Service keeps its address`
  return { do: 'record-event', service: key, uid, type: 'Normal', reason: 'AnnotationOverwritten', message }
}
