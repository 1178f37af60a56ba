/** Translates the steps of the rules into the reasons that logs, events and `clarion owners` show. */
import type { HeartbeatEffect, StopCause, TakeCause } from '@clarion/heartbeat'
import type { Because } from '../../protocol.ts'
import type { NodeIds } from './node-ids.ts'

/** Why an address has another holder. The fields are those of OwnerChange. */
export interface Cause {
  readonly because: Because
  readonly member?: string | undefined
  readonly link?: string | undefined
  readonly silentMs?: number | undefined
  readonly waitedFor?: string | undefined
}

/** The cause of all that other nodes decide. */
export const HEARD: Cause = { because: 'AnotherHolds' }

const BECAUSE: Readonly<Record<Exclude<TakeCause | StopCause, 'FirstByGossip'>, Because>> = {
  Vacant: 'Vacant',
  HolderLost: 'MemberLost',
  HolderLeaving: 'MemberLeft',
  HolderUnfit: 'HolderUnfit',
  HolderUnhealthy: 'HolderUnhealthy',
  PodsTerminating: 'PodsTerminating',
  WorseLink: 'HolderUnfit',
  BetterCandidate: 'BetterCandidate',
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

/** `event` has led to the step, and `link` is the name of its link. */
export function causeOf(step: Step, event: Cause, link: string, { nameOf }: NodeIds): Cause {
  if (step.why === 'FirstByGossip') return { ...event, link }
  const because = BECAUSE[step.why]
  if (step.do === 'stop') return { because, link, member: step.to && nameOf(step.to) }
  return { because, link, member: step.from && nameOf(step.from), silentMs: step.silentMs, waitedFor: step.waitedFor }
}
