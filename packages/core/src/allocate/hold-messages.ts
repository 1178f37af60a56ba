/** The warnings about losses that are held or delayed (evaluate-losses.ts): the event on each Service, and the controller's own status. */
import type { Family } from '@clarion/inet'
import type { KeptFromLoss } from '../addresses/decision.ts'
import { CHANGING_RANGE } from '../config/pools.ts'
import type { ServiceView } from '../facts.ts'
import { CONFIRM_RELEASE, confirmCommand, KEEP_HELD_IPS, UNDO_UNMET_REQUEST } from './advice.ts'
import { describeKept, refusalMessageFor, type ServiceEvent, warning } from './messages.ts'
import type { ReleaseHold } from './release-hold.ts'

/** The Warning event on a Service whose loss is held or delayed. `namespace` is Clarion's own. */
export function lossWarning(service: ServiceView, kept: KeptFromLoss, namespace: string): ServiceEvent {
  if (kept.why === 'PoolJustGone')
    return warning(
      kept.why,
      `The Service keeps its IP for now: ${describeKept(service, kept)}. To prevent that, undo the change.`,
    )
  const { cause, because, token, scope, replacedFamilies = [], unmet } = kept
  const sentences = [
    `The Service would lose its IP, because ${because}. It keeps the IP for now.`,
    ...(unmet === undefined ? [] : [`Its request is refused (${refusalMessageFor(service, unmet)}): ${UNDO_UNMET_REQUEST}.`]),
    `Fix: ${KEEP_HELD_IPS[cause]}.`,
  ]
  // Without a pool there is nowhere to move, so a confirmation would leave the Service without an IP.
  if (cause === 'OutsidePools') {
    if (unmet === undefined) sentences.push(adviseMove(service))
    if (replacedFamilies.length > 0) sentences.push(adviseFollowing(replacedFamilies))
    sentences.push(`If the change is intended, an administrator confirms it for ${scope}: ${confirmCommand(namespace, token)}`)
  }
  return warning(kept.why, sentences.join(' '))
}

function adviseFollowing(families: readonly Family[]): string {
  const value = families.map((family) => (family === 'ipv4' ? 'IPv4' : 'IPv6')).sort()
  return `If a program rewrites this range, as for a provider's prefix, annotate the pool with ${CHANGING_RANGE}=${value.join()}.`
}

/** Says how the owner of a held Service can move it. A request that contradicts the new one, or that is refused, must not stay. */
function adviseMove({ allocatedFromPool, request }: ServiceView): string {
  // An IP from no known pool counts as being from the requested one (meets-request.ts), so a new pool request would not move it.
  const needsIp = allocatedFromPool === undefined || request.ips.length > 0
  const how = needsIp
    ? 'set the annotation metallb.io/loadBalancerIPs to one free IP for each of its IP families, from one pool that it may use. ' +
      'Remove its other requests: spec.loadBalancerIP, a pool or a reservation'
    : 'request another pool with the annotation metallb.io/address-pool, and remove its request for a reservation, if any'
  return `To move it instead, ${how}. If it does not move, undo your edit.`
}

/**
 * Explains a release hold to the operator, and how to end it. Set `isLasting` for a text that stays on display. It omits the total number
 * of Services, which is counted only when the losses are evaluated, and so would go stale. `isTokenKnown` is false for a predicted hold
 * whose token may turn out differently.
 */
export function releaseHoldMessage(
  { why, token, parts, because, lost, assigned, hasUnmatchedToken }: ReleaseHold,
  { isLasting = false, isTokenKnown = true } = {},
): string {
  const losses = `${lost.size} of ${isLasting ? 'the' : assigned} Services would lose their addresses, because ${because}`
  const keep = `${losses}. They keep them for now. Fix: ${KEEP_HELD_IPS[why]}`
  // Before the first pool, a confirmation could only take away the addresses that the former load balancer serves.
  if (why === 'NoPoolYet') return keep
  const release = isTokenKnown
    ? `annotate the namespace of the pools with ${CONFIRM_RELEASE}: ${token}`
    : 'confirm with the token that the controller then reports'
  const sentences = [
    keep,
    hasUnmatchedToken && 'The confirmation on the namespace does not match this hold',
    parts.length > 1 && `The hold has ${parts.length} parts, and the event of each Service confirms only its own`,
    `To release ${parts.length > 1 ? 'all' : 'them'} instead, ${release}`,
  ]
  return sentences.filter(Boolean).join('. ')
}

/** Answers a confirmation that matches no loss. It does not quote the annotation, which can be any text. */
export function unmatchedConfirmationMessage(hold: ReleaseHold | undefined): string {
  const answer = `the annotation ${CONFIRM_RELEASE} confirms nothing`
  if (hold === undefined) return `${answer}, because no release is held. If its edit is still to come, it counts then`
  return `${answer}: a token changes with the ranges of any pool, and is spent after its release. The present one is in the status of ConfigurationState controller, and in the events of each held Service`
}
