/** The outage that clients of a Service would see if a node lost power. `-o json` prints these values. */

/**
 * In these names, "Share" means a part of the connections. "Marked" is when Clarion's controller marks the dead pods NotReady,
 * and "Noticed" is when Kubernetes removes the dead endpoints by itself.
 */
export type Outcome =
  | 'NotAnnounced'
  | 'Unaffected'
  | 'BackWithinSecond'
  | 'BackAfterGossip'
  | 'BackAfterBFD'
  | 'BackAfterHoldTime'
  | 'ShareFailsUntilMarked'
  | 'ShareFailsUntilNoticed'
  | 'ShareFailsUntilNodeReturns'
  | 'DownUntilPodReplaced'
  | 'DownUntilNodeReturns'
  | 'NoOtherNode'
  | 'CannotTell'

export interface Outage {
  readonly outcome: Outcome
  /** How long new connections fail, as an estimate. It is infinite, and null in JSON, if no end is known. */
  readonly seconds: number
  /** The share of new connections that fail meanwhile, from 0 to 1. */
  readonly share: number
  readonly why: string
  readonly remedy: string | null
}

export interface NodeFailure extends Outage {
  readonly service: string
  /** The node whose death is predicted. It can be null if the user named none, as for a Service that is not announced. */
  readonly node: string | null
}

/** `plan --node-failure --strict` fails for an outage that is longer than this. */
export const ACCEPTED_SECONDS = 2

/** Every prediction has this limit. Nothing in the cluster says which Services a pod calls. */
export const OWN_PODS_ONLY =
  'Only a Service’s own pods are judged, not those behind them, such as the applications of an ingress. If one of those runs on the dead node, requests can fail for about 50 s, or for minutes if it is the only one (docs/layer2.md#when-a-node-dies).'

export const isWorse = (a: Outage, b: Outage): boolean => a.seconds > b.seconds || (a.seconds === b.seconds && a.share > b.share)

export function describeOutage({ outcome, seconds, share }: Outage): string {
  const failing = share < 1 ? `${Math.max(1, Math.round(100 * share))}% fail` : 'down'
  const messages: Readonly<Record<Outcome, string>> = {
    NotAnnounced: 'down already',
    Unaffected: 'not affected directly',
    BackWithinSecond: 'back within 1 s',
    BackAfterGossip: `down for about ${seconds} s`,
    BackAfterBFD: `${failing} for ${seconds} s`,
    BackAfterHoldTime: `${failing} for up to ${seconds} s`,
    ShareFailsUntilMarked: `${failing} for about ${seconds} s`,
    ShareFailsUntilNoticed: `${failing} for about ${seconds} s`,
    ShareFailsUntilNodeReturns: `${failing} until the node is back`,
    DownUntilPodReplaced: 'down until a pod is replaced',
    DownUntilNodeReturns: 'down until the node is back',
    NoOtherNode: 'down until the node is back',
    CannotTell: 'cannot tell',
  }
  return messages[outcome]
}
