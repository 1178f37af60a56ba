/**
 * The log lines about changes of an address's owner.
 *
 * reporter.ts chooses the line. A gain or loss means that this node starts or stops answering. A stand-in answers with the MAC of a node
 * whose speaker is absent. In a change, `ownFault` is the reason why this node cannot answer although it is the owner. A decision with `why`
 * says that the Service is not announced at all.
 */
import type { Log } from '@clarion/program'
import type { OwnerChange } from '../../protocol.ts'
import type { AnnouncementDecision } from './decider.ts'

const STAND_IN_REMEDY =
  'a client repeated its request. Unless it was arping, a switch or router drops these answers: set --stand-in-during-updates=false'

export function logGain(log: Log, node: string, change: OwnerChange, decision: AnnouncementDecision | undefined): void {
  const { address: ip, service, before, because, member, link, standsInFor, waitedFor } = change
  const fields = { op: 'announce', ip, service, because, member, interface: link, waitedFor }
  if (standsInFor !== undefined) log.info('standing in', { ...fields, owner: node })
  else if (before !== undefined && before !== node) log.info('took over', { ...fields, from: before, owner: node })
  else log.info('announcing', { ...fields, owner: node, others: listOthers(node, decision) })
}

export function logLoss(log: Log, node: string, change: OwnerChange, decision: AnnouncementDecision | undefined): void {
  const { address: ip, service, owner, ownFault, because, member } = change
  const reason = whyWithdrawn(node, decision, ownFault ?? because)
  log.info('withdrawn', { op: 'withdraw', ip, service, reason, member, newOwner: ownFault === undefined ? owner : undefined })
}

export function logEndOfStandIn(log: Log, { address: ip, service, because, member }: OwnerChange): void {
  const remedy = because === 'StandInIgnored' ? STAND_IN_REMEDY : undefined
  log.warn('stand-in ended', { op: 'announce', ip, service, reason: because, member, remedy })
}

/** Logs a change in which this node neither starts nor stops answering for the address. */
export function logOtherChange(log: Log, node: string, change: OwnerChange): void {
  const { address: ip, service, owner, before, ownFault, because: reason, member, link, linkOwners = [] } = change
  if (ownFault !== undefined) log.debug('not announced', { op: 'announce', ip, service, reason: ownFault })
  else if (owner !== before) log.debug('owner changed', { ip, service, owner, before, reason })
  else {
    const fields = { op: 'announce', ip, service, reason, member, interface: link, holders: Object.fromEntries(linkOwners) }
    log[owner === node ? 'info' : 'debug']('announced on other interfaces', fields)
  }
}

/**
 * Returns the reason to log for a withdrawal. The worker sees only that the address is gone or that another node has it (`seen`), so a
 * more specific reason from the decision about the Service is preferred.
 */
function whyWithdrawn(node: string, decision: AnnouncementDecision | undefined, seen: string): string {
  if (decision !== undefined && 'why' in decision) return decision.why
  return seen === 'AnotherHolds' && decision?.terminating?.includes(node) ? 'PodsTerminating' : seen
}

function listOthers(self: string, decision: AnnouncementDecision | undefined): readonly object[] {
  if (decision === undefined || 'why' in decision) return []
  // `outOfTheRunning` has the nodes that are no candidates, each with its own reason.
  const otherCandidates = decision.candidates.filter((node) => node !== self).map((node) => ({ node, why: 'NotOwner' }))
  return [...otherCandidates, ...decision.outOfTheRunning]
}
