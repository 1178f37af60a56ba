/** The dependencies and helpers that the writers of all effects share. */

import type { Serial } from '@clarion/cluster'
import { DONE } from '@clarion/cluster'
import type { Outcome, WriteBgpStatus, WriteL2Status } from '@clarion/core'
import type { ApiAnswer, ApiClient, ApiRequest } from '../client/client.ts'
import { outcomeOf } from '../client/failure.ts'
import type { ApiFacts } from '../facts/api-facts.ts'
import type { ConfigurationStatesOptions } from './configuration-state.ts'
import type { EventRecorder } from './events.ts'
import type { ReportQueue } from './report-queue.ts'
import type { Restorer } from './restorer.ts'
import type { ServiceStatuses } from './service-statuses.ts'

export interface WriteDeps {
  readonly client: Pick<ApiClient, 'request'>
  readonly facts: ApiFacts
  readonly events: EventRecorder
  /** The writers of a speaker's status objects. The controller has neither. */
  readonly l2Statuses: ServiceStatuses<WriteL2Status> | undefined
  readonly bgpStatuses: ServiceStatuses<WriteBgpStatus> | undefined
  readonly states: ConfigurationStatesOptions
  readonly poolRestorer: Pick<Restorer, 'keep'>
  readonly operatorRestorers: Readonly<Record<'AddressReservation' | 'AddressQuota', Restorer>>
  readonly reportQueue: ReportQueue
  /**
   * Serializes, by address, the creation of a claim and the edits of its holders, so that Services that begin to share an IP at
   * the same time do not conflict.
   */
  readonly claims: Serial
  readonly namespace: string
  /** Whether Services get the backup annotation. */
  readonly backsUpServices: boolean
  readonly wallNow: () => number
  /** Called just before a write that needs the Lease. If it returns a message, the write is not sent. */
  readonly mayWrite: () => string | undefined
  /** Whether our term as the leader lasts, although a late renewal may keep us from writing. */
  readonly isInTerm: () => boolean
  /** Returns the timeout of a write that needs the Lease, in milliseconds. */
  readonly writeWithin: (() => number) | undefined
}

/**
 * The query of the writes for each assignment. By default the API server searches a body for unknown fields, only to warn of them in a
 * header that the controller does not read. The search costs it a few percent of its CPU time for these writes.
 */
export const WITHOUT_FIELD_WARNINGS = { fieldValidation: 'Ignore' }

/** Sends a write that only the leader may make. `mayWrite` is checked after the wait in the queue, and again before each retry. */
export function writeWithLease(
  request: ApiRequest,
  { client, mayWrite, writeWithin }: Pick<WriteDeps, 'client' | 'mayWrite' | 'writeWithin'>,
): Promise<ApiAnswer> {
  return client.request({ ...request, checkBeforeSend: mayWrite, within: writeWithin })
}

/** Puts the object that a write has returned into the cache, and converts the response to an Outcome. */
export function cacheAnswer(answer: ApiAnswer, kind: 'AddressClaim' | 'Service', { facts }: WriteDeps): Outcome {
  if (!answer.ok) return outcomeOf(answer)
  facts.stores[kind].put(answer.body)
  return DONE
}
