/**
 * Decides whether this speaker takes one address on one link, or stops answering for it. The `settle…` functions implement the table in
 * docs/design/failover.md#who-answers, and the conditions of its rows follow them. waits.ts says when the resulting step is due.
 *
 * "Owner" always means the owner on this link. ranking.ts defines the tiers and penalties that are compared here.
 *
 * An owner "holds" the address with a term, and between two owners the higher term wins. A member is another interface on this link: `beat`
 * is its last heartbeat, and `verdict` says whether it is lost. A stand-in answers with the MAC of a node whose speaker is absent. An owner
 * "declines" an address to ask others to take it. "Facts" are the Kubernetes objects that a speaker has seen, and `revision` says how new
 * they are. Nothing here changes any state.
 */

import type { Ip } from '@clarion/inet'
import type { NodeId } from '../wire/heartbeat.ts'
import type { Contest, Speaker, Step, TakeCause } from './contest.ts'
import { isHealthier, passesMore } from './health.ts'
import type { LinkMember } from './member.ts'
import {
  betterCandidatesMs,
  CORDONED,
  compareLinks,
  isServing,
  isWanted,
  lacksRoute,
  mayStay,
  networkPenaltyOf,
  objectPenaltyOf,
  tierOf,
} from './ranking.ts'

/** Returns the step that this link should take for the address, or undefined if nothing should change. */
export function settle(contest: Contest): Step | undefined {
  const { me, entry, link } = contest
  const ownHold = link.holds.get(entry.address)
  if (ownHold !== undefined) return settleHeld(contest, ownHold.term) ?? settleStandIn(contest, ownHold.standsInFor)
  if (!isServing(me) || !entry.candidates.includes(me.node)) return undefined
  const linkOwner = winnerOf(contest)
  if (linkOwner === undefined) return settleVacant(contest)
  const why = settleAgainstOwner(contest, linkOwner)
  return why && { do: 'take', why, other: linkOwner }
}

/**
 * Decides about an address without a living owner. It is vacant once every member that held it is `Lost`. Until then we can only stand in
 * for a silent owner.
 */
function settleVacant(contest: Contest): Step | undefined {
  const linkOwners = [...contest.link.linkOwnersOf(contest.entry.address)]
  const [silent, second] = linkOwners.filter(({ verdict }) => verdict !== 'Lost')
  if (silent === undefined) return { do: 'take', why: linkOwners.length === 0 ? 'Vacant' : 'HolderLost', other: linkOwners[0] }
  return second === undefined && mayStandIn(contest, silent) ? { do: 'take', why: 'StandsIn', other: silent } : undefined
}

/** Returns the reason to take the address from a living owner, or undefined to leave it there. The order of the rules is their priority. */
function settleAgainstOwner(contest: Contest, linkOwner: LinkMember): TakeCause | undefined {
  const { me, entry } = contest
  const standsInFor = linkOwner.holds.get(entry.address)?.standsInFor
  if (standsInFor === me.node) return 'SpeakerBack'
  if (cannotBeHeard(contest, linkOwner)) return undefined
  if (!isServing(linkOwner.beat)) return 'HolderLeaving'
  if (standsInFor !== undefined) return undefined // No client uses the stand-in's node, and the stand-in watches the absent node itself.
  if (cannotForwardYet(contest, linkOwner)) return undefined
  if (relieves(contest, linkOwner)) return 'HolderUnhealthy'
  if (staysForHealth(contest, linkOwner)) return undefined
  if (isUnwanted(contest, linkOwner)) return entry.terminating?.includes(linkOwner.node) ? 'PodsTerminating' : 'HolderUnfit'
  if (hasWorseLink(contest, linkOwner)) return 'WorseLink'
  if (isFailback(contest, linkOwner)) return 'BetterCandidate'
  return undefined
}

/** Decides whether to stop answering for an address that we hold with this term. */
function settleHeld(contest: Contest, term: number): Step | undefined {
  const other = winnerOf(contest)
  if (other !== undefined && losesTo(contest, other, term)) return { do: 'stop', why: 'AnotherHolds', other }
  return lacksCandidates(contest) ? { do: 'stop', why: 'NoCandidate', other: undefined } : undefined
}

/** Ends our stand-in when that is due, by taking the address again with our own MAC. A leaving speaker leaves this to its successor. */
function settleStandIn(contest: Contest, absent: NodeId | undefined): Step | undefined {
  const { me, entry, link } = contest
  if (absent === undefined || me.leaving) return undefined
  const why = isWanted(contest, absent) ? link.standInEndOf(entry.address) : 'HolderUnfit'
  return why && { do: 'take', why, other: undefined }
}

/**
 * Whether we may answer with the MAC of an absent owner, so that clients keep sending to its node. That owner must be fit to keep the
 * address, and must be no stand-in itself, because clients do not send to a stand-in's node.
 */
export function mayStandIn(contest: Contest, linkOwner: LinkMember): boolean {
  const { entry, link, options } = contest
  const { declined, standsInFor } = linkOwner.holds.get(entry.address) ?? {}
  const isFit =
    tierIfWell(contest, linkOwner.beat) === 0 && !relieves(contest, linkOwner) && !declined && standsInFor === undefined
  return options.standsIn === true && isFit && link.mayStandInFor(linkOwner)
}

/**
 * Whether we must not take the address because our NIC seems unable to send. The takeover would be announced late, and mislead clients.
 * That risk is accepted only if the owner is leaving and hears no other successor.
 */
function cannotBeHeard({ entry, link }: Contest, { verdict, beat }: LinkMember): boolean {
  const canTake = (node: NodeId): boolean =>
    entry.candidates.includes(node) && link.heardOf(node).some((other) => isServing(other.beat))
  return verdict === 'MissesUs' && (isServing(beat) || beat.reports.some(({ node, heard }) => heard && canTake(node)))
}

/**
 * Whether this node cannot serve the address yet. While it waits for kube-proxy, it takes nothing from a serving owner. While it lacks the
 * route or its CNI agent, it takes only from an owner that is no candidate.
 */
function cannotForwardYet(contest: Contest, { node }: LinkMember): boolean {
  const { entry, options } = contest
  const servesWorse = lacksRoute(contest) || options.lacksCniAgent?.() === true
  return options.awaitsProxy?.(entry.address) === true || (servesWorse && entry.candidates.includes(node))
}

/** Returns the tier that the speaker would have if it were not sick. */
const tierIfWell = (contest: Contest, speaker: Speaker): number => tierOf(contest, { ...speaker, sick: false })

/** Whether this node should relieve a sick owner: it is healthier, and ranks better apart from its own health. */
const relieves = (contest: Contest, { beat }: LinkMember): boolean =>
  beat.sick === true && isHealthier(contest.me, beat) && tierIfWell(contest, contest.me) < tierOf(contest, beat)

/**
 * Whether the address stays with its owner because this node is less healthy, or only seems healthier. This node may have developed the
 * owner's fault a moment later, or its speaker may have restarted beside a healthier owner. It would soon be sick too, and the address
 * would move again.
 */
function staysForHealth(contest: Contest, { node, beat, holds }: LinkMember): boolean {
  const { me, entry, options } = contest
  const isWorse = options.movesWhenUnhealthy !== false && passesMore(beat, me)
  if (!isWorse && !(beat.sick && !me.sick)) return false
  if (networkPenaltyOf(entry, beat) > networkPenaltyOf(entry, me)) return false
  if (isWanted(contest, node)) return holds.get(entry.address)?.declined !== true
  return isWorse && objectPenaltyOf(contest, node) === CORDONED
}

/**
 * Whether the Kubernetes objects, such as a cordon, take the address from its owner. Such a move has no failback delay. The owner must come
 * to the same result, or it would take the address back. So newer facts suffice only if both links can serve equally well.
 */
function isUnwanted(contest: Contest, { node, beat, holds }: LinkMember): boolean {
  const { me, entry } = contest
  if (node === me.node) return false
  const isBetter = tierOf(contest, me) < tierOf(contest, beat)
  const hasDeclined = holds.get(entry.address)?.declined === true && beat.revision >= me.revision
  const ownerKnowsMore = isWanted(contest, node) && isWanted(contest, me.node) // Our facts do not show yet why the owner declines.
  if (hasDeclined && (isBetter || ownerKnowsMore)) return true
  return networkPenaltyOf(entry, me) === networkPenaltyOf(entry, beat) && me.revision > beat.revision && isBetter
}

/**
 * Whether the owner's link serves worse than this one would. waits.ts requires that to last: when a switch of the cluster network comes
 * back, all nodes are isolated, and the first one to recover would otherwise take the addresses of the others.
 */
function hasWorseLink(contest: Contest, { node, linkIndex, beat }: LinkMember): boolean {
  const { me, entry, link, options } = contest
  if (node === me.node) return compareLinks(contest, link.index, linkIndex) < 0
  // If the isolated owner is the only node that we could reach, we count as isolated too, because we are no better off.
  const isolated = me.isolated || (beat.isolated && options.hasNodeLinkBeside?.(node) === false)
  return networkPenaltyOf(entry, { ...me, isolated }) < networkPenaltyOf(entry, beat)
}

/**
 * Whether this link is the best candidate, by facts at least as new as the owner's. An owner with NetworkUnavailable is left alone, because
 * it decides itself when to give the address up.
 */
function isFailback(contest: Contest, { node, beat }: LinkMember): boolean {
  const { me, entry } = contest
  const isBest = networkPenaltyOf(entry, me) <= networkPenaltyOf(entry, beat) && betterCandidatesMs(contest) === 0
  return isBest && me.revision >= beat.revision && !entry.unavailable?.includes(node)
}

const losesTo = (contest: Contest, other: LinkMember, term: number): boolean =>
  winsAgainst(contest, holdOf(other, contest.entry.address), { node: contest.me.node, linkIndex: contest.link.index, term })

/** Whether this node is no candidate any more, and hears no candidate that could succeed it. */
const lacksCandidates = ({ me, entry, link }: Contest): boolean =>
  !entry.candidates.some((node) => node === me.node || link.heardOf(node).length > 0)

/**
 * Whether this owner asks other nodes to take the address: it is no candidate, it cannot forward or reply, or it hears a candidate that the
 * operator prefers. A NIC without the route does not decline if it hears the NIC that has it, because that NIC takes the address, which
 * then stays on this node.
 */
export function declines(contest: Contest): boolean {
  const { me, entry, link, options } = contest
  if (!entry.candidates.includes(me.node) || options.lacksCniAgent?.()) return true
  const hasRoute = ({ linkIndex }: LinkMember) => linkIndex === options.routeTo?.(entry.address)
  if (lacksRoute(contest) && !link.heardOf(me.node).some(hasRoute)) return true
  if (entry.wanted.includes(me.node) || mayStay(contest, me.node)) return false
  const isBetter = ({ beat }: LinkMember) => isServing(beat) && tierOf(contest, beat) < tierOf(contest, me)
  const isPreferred = (node: NodeId) => objectPenaltyOf(contest, node) < objectPenaltyOf(contest, me.node)
  return entry.candidates.some((node) => link.heardOf(node).some(isBetter) && isPreferred(node))
}

/** Returns the living member that wins the address among those that hold it. Our own hold is not considered. */
export function winnerOf(contest: Contest): LinkMember | undefined {
  const { entry, link } = contest
  let winner: LinkMember | undefined
  for (const member of link.linkOwnersOf(entry.address)) {
    if (!link.lives(member)) continue
    if (winner === undefined || winsAgainst(contest, holdOf(member, entry.address), holdOf(winner, entry.address)))
      winner = member
  }
  return winner
}

interface Hold {
  readonly node: NodeId
  readonly linkIndex: number
  readonly term: number
}

const holdOf = ({ node, linkIndex, holds }: LinkMember, address: Ip): Hold => ({
  node,
  linkIndex,
  term: holds.get(address)?.term ?? 0,
})

/** Whether hold `a` wins against hold `b`. The higher term wins, then the lower hash of the node, then the better link. */
function winsAgainst(contest: Contest, a: Hold, b: Hold): boolean {
  const { me, entry, options } = contest
  if (a.term !== b.term) return a.term > b.term
  if (a.node !== b.node) return options.rank(a.node, entry.rankedBy) < options.rank(b.node, entry.rankedBy)
  const byRank = a.node === me.node ? compareLinks(contest, a.linkIndex, b.linkIndex) : 0
  return (byRank || a.linkIndex - b.linkIndex) < 0
}
