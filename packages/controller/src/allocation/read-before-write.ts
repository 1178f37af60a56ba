/**
 * Checks a plan against the API server before it changes the IPs of a Service. No write can have a precondition on a pool or a reservation,
 * and their watches can break or stall unnoticed. So the controller reads them itself:
 *
 *     before                               it reads            because otherwise
 *     a new IP appears in a status         the reservations    it would assign an IP that was just excluded, for good
 *     an edit takes an IP from a Service   the configuration   it would take the IP although the edit was undone
 *
 * An assignment from an outdated pool needs no read, because the Service is young, and moves when the edit arrives.
 */
import type { Cluster, ReadFailure, ReadScope } from '@clarion/cluster'
import {
  type AddressIndex,
  decide,
  type Effect,
  isSameSet,
  type ReleaseGuard,
  type ServiceKey,
  type ServiceView,
} from '@clarion/core'
import type { Ip } from '@clarion/inet'
import type { Clock } from '@clarion/program'
import { SharedRead } from './shared-read.ts'

export interface ReadReport {
  /** Is called when the reads of a scope keep failing, and with undefined when one succeeds again. */
  unreadChanged(scope: ReadScope, failure: ReadFailure | undefined): void
}

interface ReadBeforeWriteOptions {
  readonly cluster: Pick<Cluster, 'facts' | 'catchUp'>
  readonly index: AddressIndex
  readonly guard: Pick<ReleaseGuard, 'findLoss'>
  readonly clock: Clock
  readonly wallNow: () => number
  readonly random: () => number
  readonly report: ReadReport
  /** Is called when reads succeed again, because all that has waited for them must then be planned again. */
  readonly onReadable: () => void
}

/** `outdated` means that the Service would now get other IPs than were planned, and `unread` that the read keeps failing. */
export type PlanCheck = 'current' | 'outdated' | 'unread'

/** A check whose read has begun. It must pass before the write `before` is done. */
export interface Checkpoint {
  readonly before: Effect
  check(): Promise<PlanCheck>
}

export class ReadBeforeWrite {
  readonly #options: ReadBeforeWriteOptions
  readonly #reads: Readonly<Record<ReadScope, SharedRead>>

  constructor(options: ReadBeforeWriteOptions) {
    this.#options = options
    this.#reads = { reservations: this.#shareReads('reservations'), configuration: this.#shareReads('configuration') }
  }

  /** Begins the read that the planned writes of a Service need, if any. It must be called right after the plan. */
  begin(key: ServiceKey, effects: readonly Effect[]): Checkpoint | undefined {
    const { cluster, guard } = this.#options
    const service = cluster.facts.services.get(key)
    const status = effects.find((effect) => effect.do === 'write-status')
    if (cluster.catchUp === undefined || service?.isLoadBalancer !== true || status === undefined) return undefined
    const isLoss = guard.findLoss(service) !== undefined
    if (!isLoss && status.ips.every((ip) => service.ips.includes(ip))) return undefined

    const read = this.#reads[isLoss ? 'configuration' : 'reservations'].wait()
    const plannedOn = this.#listInputs(service)
    // A pending Service gets its claim during the read, which saves a round trip. If the IP turns out to be excluded, the next plan
    // releases that claim (core, allocate/unpublished.ts). A Service that has IPs is not touched before the read.
    const before = service.ips.length === 0 && !isLoss ? status : (effects[0] ?? status)
    const check = async (): Promise<PlanCheck> => {
      if (!(await read)) return 'unread'
      const hasSameInputs = this.#listInputs(service).every((input, i) => input === plannedOn[i])
      return hasSameInputs || this.#wouldGet(service, status.ips) ? 'current' : 'outdated'
    }
    return { before, check }
  }

  /** Resolves with true when the index has every reservation from before this call, and with false if the read keeps failing. */
  async readReservations(): Promise<boolean> {
    return this.#options.cluster.catchUp === undefined || this.#reads.reservations.wait()
  }

  stop(): void {
    for (const read of Object.values(this.#reads)) read.stop()
  }

  /** Lists the parts of the configuration that a decision depends on. The index replaces `pools` when a pool or a reservation changes. */
  #listInputs({ namespace }: ServiceView): readonly unknown[] {
    const { index } = this.#options
    return [index.pools, index.labelsOf(namespace)]
  }

  #wouldGet(service: ServiceView, ips: readonly Ip[]): boolean {
    const { index, wallNow } = this.#options
    return isSameSet(decide(service, index, wallNow()).ips, ips)
  }

  #shareReads(scope: ReadScope): SharedRead {
    const { cluster, clock, random, report, onReadable } = this.#options
    const onOutage = (failure: ReadFailure | undefined): void => {
      report.unreadChanged(scope, failure)
      if (failure === undefined) onReadable()
    }
    return new SharedRead({ clock, random, read: async () => cluster.catchUp?.(scope), onOutage })
  }
}
