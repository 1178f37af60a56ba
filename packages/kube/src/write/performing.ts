/** What the writers of all effects share. */

import type { Serial } from '@clarion/cluster'
import { DONE } from '@clarion/cluster'
import type { Outcome, WriteBgpStatus, WriteL2Status } from '@clarion/core'
import type { ApiAnswer, ApiClient, ApiRequest } from '../client/client.ts'
import { outcomeOf } from '../client/failure.ts'
import type { ApiFacts } from '../facts/api-facts.ts'
import type { ConfigurationStatesOptions } from './configuration-state.ts'
import type { EventRecorder } from './events.ts'
import type { Latest } from './order.ts'
import type { Restorer } from './restorer.ts'
import type { ServiceStatuses } from './service-statuses.ts'

/** The tools for effects at an API server. */
export interface Performing {
  readonly client: Pick<ApiClient, 'request'>
  readonly facts: ApiFacts
  readonly events: EventRecorder
  readonly l2Statuses: ServiceStatuses<WriteL2Status> | undefined
  readonly bgpStatuses: ServiceStatuses<WriteBgpStatus> | undefined
  readonly states: ConfigurationStatesOptions
  readonly poolRestorer: Pick<Restorer, 'keep'>
  readonly operatorRestorers: Readonly<Record<'AddressReservation' | 'AddressQuota', Restorer>>
  readonly latest: Latest
  /** By address: Services that begin to share one at the same time do not conflict. */
  readonly claims: Serial
  readonly namespace: string
  /** Services get the annotation for backups. */
  readonly backsUpServices: boolean
  readonly wallNow: () => number
  /** The last check before a write of the leader: a reason refuses it. */
  readonly mayWrite: () => string | undefined
  /** Milliseconds that such a write may take. */
  readonly writeWithin: (() => number) | undefined
}

/** For the writes of the leader: the last check comes before each, also when it is repeated. */
export function writeWithLease(
  request: ApiRequest,
  { client, mayWrite, writeWithin }: Pick<Performing, 'client' | 'mayWrite' | 'writeWithin'>,
): Promise<ApiAnswer> {
  return client.request({ ...request, lastLook: mayWrite, within: writeWithin })
}

/** Puts the object of the server's answer among the facts. */
export function known(answer: ApiAnswer, kind: 'AddressClaim' | 'Service', { facts }: Performing): Outcome {
  if (!answer.ok) return outcomeOf(answer)
  facts.stores[kind].put(answer.body)
  return DONE
}
