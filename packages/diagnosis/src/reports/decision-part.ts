/** Words the controller's decision about a Service's IPs for the user, with a fix for each refusal. */
import {
  type AddressIndex,
  type ConfigObjects,
  type Decision,
  explainPools,
  type PoolAnswer,
  type Refusal,
  refusalMessage,
  type ServiceView,
} from '@clarion/core'
import { nameSome } from '../cluster/speaker-answers.ts'
import type { DecisionPart, Reason } from './explanation.ts'
import { areForeign, type Nodes, remedyForRequest, STOP_OTHER_LOAD_BALANCER } from './foreign-addresses.ts'
import { poolRemedy, remedyFor } from './remedies.ts'

/** The facts about the cluster that a message or a fix may mention. */
export interface ReasonContext {
  /** Clarion's namespace. */
  readonly namespace: string
  readonly nodes: Nodes
  readonly pools?: ConfigObjects['pools']
}

/** `index` must have the state after the decisions about all Services. */
export function decisionPart(
  decision: Decision,
  service: ServiceView,
  index: AddressIndex,
  context: ReasonContext,
): DecisionPart {
  const isKept = decision.decision === 'Kept' || decision.decision === 'NotOurs'
  const assignment = 'ips' in decision ? decision : undefined
  return {
    decision: decision.decision,
    addresses: assignment?.ips ?? [],
    pool: assignment?.pool ?? null,
    how: 'how' in decision ? decision.how : null,
    no: decisionReason(decision, context),
    lost: lossReason(decision, context),
    additional: 'additional' in decision && decision.additional !== undefined ? reasonOf(decision.additional, context) : null,
    pools: (isKept ? [] : explainPools(service, index, Date.now())).map((answer) => ({
      pool: answer.pool,
      says: answer.says,
      family: answer.family ?? null,
      remedy: mayAdvise(answer, decision, service) ? poolRemedy(answer, Boolean(service.sharingKey)) : '',
    })),
  }
}

/**
 * Whether a pool's fix suits the Service. One whose IP is held, or waits out the release delay, keeps it only while it requests nothing
 * else. And one that requests an IP would be refused if it requested another pool too.
 */
function mayAdvise({ says }: PoolAnswer, decision: Decision, { request, assignedCondition }: ServiceView): boolean {
  const reasons = ['refusal' in decision ? decision.refusal.why : undefined, assignedCondition?.reason]
  if (reasons.includes('MassReleaseHeld') || reasons.includes('PoolJustGone')) return false
  return says !== 'NotAutoAssign' || request.ips.length === 0
}

export function reasonOf(refusal: Refusal, { namespace, pools = [] }: ReasonContext): Reason {
  const hasNoAutomaticPool = refusal.why === 'PoolsExhausted' && refusal.untried
  const manualPool = hasNoAutomaticPool && pools.find(({ spec }) => !spec.autoAssign && spec.serviceAllocation === undefined)
  const request = manualPool ? `request pool ${manualPool.name} with the annotation metallb.io/address-pool, or ` : ''
  return { why: refusal.why, message: describeRefusal(refusal, pools), remedy: request + remedyFor(refusal, namespace) }
}

/** Words a refusal. Events keep MetalLB's texts, because people search for them. Here the obscure ones are replaced. */
export function describeRefusal(refusal: Refusal, pools: ConfigObjects['pools'] = []): string {
  switch (refusal.why) {
    case 'OutsideEveryPool': {
      const ranges = nameSome(pools.map(({ name, spec }) => `pool ${name} has ${nameSome(spec.addresses)}`))
      return `no pool offers ${refusal.ips.join(' and ')}${ranges && ` (${ranges})`}`
    }
    case 'PoolsExhausted':
      return refusal.untried ? 'no pool assigns IPs to it automatically' : refusalMessage(refusal)
    case 'NotInOnePool':
      return `${refusal.ips.join(' and ')} are in different pools`
    case 'SharingDiffers':
      return `the IP is in use by ${nameSome(refusal.by)}, ${refusal.differs ? `whose ${refusal.differs} differs` : 'and the Services have no common sharing key'}`
    case 'MassReleaseHeld':
      return refusal.unmet === undefined
        ? refusalMessage(refusal)
        : `${refusalMessage(refusal)}, and its request is refused: ${describeRefusal(refusal.unmet, pools)}`
    case 'NetBoxAwaited':
      return `pool ${refusal.pool} is shared with other clusters, and waits for a sync with NetBox`
    case 'NotForNamespace':
      return `pool ${refusal.pool} does not serve the namespace of the Service`
    case 'NotForService':
      return `pool ${refusal.pool} does not serve Services with these labels`
    default:
      return refusalMessage(refusal)
  }
}

/** Returns why the Service cannot keep the IPs in its status, or null if it can. */
export function lossReason(decision: Decision, context: ReasonContext): Reason | null {
  if (!('lost' in decision) || decision.lost === undefined) return null
  const reason = reasonOf(decision.lost, context)
  return areForeign(decision.lost, context.nodes) ? { ...reason, remedy: STOP_OTHER_LOAD_BALANCER } : reason
}

/** Returns why the Service does not get its request, or why Clarion does not handle it. Otherwise it returns null. */
export function decisionReason(decision: Decision, context: ReasonContext): Reason | null {
  if ('refusal' in decision) {
    const reason = reasonOf(decision.refusal, context)
    return { ...reason, remedy: remedyForRequest(decision.refusal, context.nodes) ?? reason.remedy }
  }
  if (decision.decision !== 'NotOurs' && decision.decision !== 'Cleared') return null
  return { why: decision.why, ...NOT_OURS[decision.why] }
}

const NOT_OURS: { readonly [W in Extract<Decision, { why: string }>['why']]: Pick<Reason, 'message' | 'remedy'> } = {
  NotLoadBalancer: { message: 'its type is not LoadBalancer', remedy: 'set spec.type: LoadBalancer' },
  OtherClass: {
    message: 'its spec.loadBalancerClass is not that of Clarion',
    remedy:
      'if the controller has a --lb-class, add it to this command. Otherwise, if Clarion should serve it, recreate the Service, because its class cannot change',
  },
  ServiceGone: { message: 'it is gone', remedy: 'nothing to do' },
}
