/**
 * Translates the failover rules' causes for taking or giving up an address into the reasons that logs, Events and `clarion owners` show.
 *
 * A step is such a take or stop on one link (interface). "Holder" and "link owner" both mean the node that answers for the address there.
 */
import type { HeartbeatEffect, StopCause, TakeCause } from '@clarion/heartbeat'
import type { Because } from '../../protocol.ts'
import type { NodeIds } from './node-ids.ts'

/** Why an address has changed its link owner. OwnerChange in protocol.ts explains the fields. */
export interface Cause {
  readonly because: Because
  readonly member?: string | undefined
  readonly link?: string | undefined
  readonly silentMs?: number | undefined
  readonly waitedFor?: string | undefined
}

/** The default cause, for changes that this node only hears of, because other nodes have decided them. */
export const HEARD: Cause = { because: 'AnotherHolds' }

/** `FirstByGossip` has no row, because `causeOf` reports the triggering event instead. MOVE_REASONS in protocol.ts explains the values. */
const BECAUSE: Readonly<Record<Exclude<TakeCause | StopCause, 'FirstByGossip'>, Because>> = {
  Vacant: 'Vacant',
  HolderLost: 'MemberLost',
  HolderLeaving: 'MemberLeft',
  HolderUnfit: 'HolderUnfit',
  HolderUnhealthy: 'HolderUnhealthy',
  PodsTerminating: 'PodsTerminating',
  WorseLink: 'HolderUnfit',
  BetterCandidate: 'BetterCandidate',
  MainOwner: 'BetterCandidate',
  StandsIn: 'StandsIn',
  SpeakerBack: 'SpeakerBack',
  StandInTimeUp: 'StandInTimeUp',
  StandInIgnored: 'StandInIgnored',
  AddressClaimed: 'AddressClaimed',
  AnotherHolds: 'AnotherHolds',
  SuccessorHeard: 'SuccessorHeard',
  NoCandidate: 'TableChanged',
  NotAnnounced: 'TableChanged',
  CarrierLost: 'LinksCut',
}

type Step = Extract<HeartbeatEffect, { readonly do: 'take' | 'stop' }>

/**
 * Returns the cause to report for a step. `link` names the step's interface. If gossip decided the step, the triggering `event` is the
 * cause.
 */
export function causeOf(step: Step, event: Cause, link: string, { nameOf }: NodeIds): Cause {
  if (step.why === 'FirstByGossip') return { ...event, link }
  const because = BECAUSE[step.why]
  if (step.do === 'stop') return { because, link, member: step.to && nameOf(step.to) }
  return { because, link, member: step.from && nameOf(step.from), silentMs: step.silentMs, waitedFor: step.waitedFor }
}
