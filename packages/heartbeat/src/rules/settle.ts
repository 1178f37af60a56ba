/**
 * Decides whether this speaker takes one address on one link, or stops answering for it. The `settle…` functions are the table of
 * failover.md#who-answers, and the conditions of its rows follow them. waits.ts says when a step is due.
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
  dislikeOf,
  handicapOf,
  isServing,
  isWanted,
  lacksRoute,
  mayStay,
  tierOf,
} from './ranking.ts'

export function settle(contest: Contest): Step | undefined {
  const { me, entry, link } = contest
  const mine = link.holds.get(entry.address)
  if (mine !== undefined) return settleHeld(contest, mine.term) ?? settleStandIn(contest, mine.standsInFor)
  if (!isServing(me) || !entry.candidates.includes(me.node)) return undefined
  const linkOwner = winnerOf(contest)
  if (linkOwner === undefined) return settleVacant(contest)
  const why = settleBeside(contest, linkOwner)
  return why && { do: 'take', why, other: linkOwner }
}

/** The address is vacant when each member that held it is lost. Until then a silent holder can only get a stand-in. */
function settleVacant(contest: Contest): Step | undefined {
  const linkOwners = [...contest.link.linkOwnersOf(contest.entry.address)]
  const [silent, second] = linkOwners.filter(({ verdict }) => verdict !== 'Lost')
  if (silent === undefined) return { do: 'take', why: linkOwners.length === 0 ? 'Vacant' : 'HolderLost', other: linkOwners[0] }
  return second === undefined && mayStandIn(contest, silent) ? { do: 'take', why: 'StandsIn', other: silent } : undefined
}

/** Returns the reason to take the address from a living holder. The first row that fits counts. */
function settleBeside(contest: Contest, linkOwner: LinkMember): TakeCause | undefined {
  const { me, entry } = contest
  const standsInFor = linkOwner.holds.get(entry.address)?.standsInFor
  if (standsInFor === me.node) return 'SpeakerBack'
  if (cannotBeHeard(contest, linkOwner)) return undefined
  if (!isServing(linkOwner.beat)) return 'HolderLeaving'
  if (standsInFor !== undefined) return undefined // No client uses the stand-in's node, and it judges the absent one itself.
  if (cannotForwardYet(contest, linkOwner)) return undefined
  if (relieves(contest, linkOwner)) return 'HolderUnhealthy'
  if (staysForHealth(contest, linkOwner)) return undefined
  if (isUnwanted(contest, linkOwner)) return entry.terminating?.includes(linkOwner.node) ? 'PodsTerminating' : 'HolderUnfit'
  if (hasWorseLink(contest, linkOwner)) return 'WorseLink'
  if (isFailback(contest, linkOwner)) return 'BetterCandidate'
  return undefined
}

function settleHeld(contest: Contest, term: number): Step | undefined {
  const other = winnerOf(contest)
  if (other !== undefined && losesTo(contest, other, term)) return { do: 'stop', why: 'AnotherHolds', other }
  return lacksCandidates(contest) ? { do: 'stop', why: 'NoCandidate', other: undefined } : undefined
}

/** A stand-in ends by taking the address once more, for its own node. A leaving one leaves that to its successor. */
function settleStandIn(contest: Contest, absent: NodeId | undefined): Step | undefined {
  const { me, entry, link } = contest
  if (absent === undefined || me.leaving) return undefined
  const why = isWanted(contest, absent) ? link.standInEndOf(entry.address) : 'HolderUnfit'
  return why && { do: 'take', why, other: undefined }
}

/** Whether clients may go on sending to the node of an absent holder. They do not send there if it is a stand-in itself. */
export function mayStandIn(contest: Contest, linkOwner: LinkMember): boolean {
  const { entry, link, options } = contest
  const { declined, standsInFor } = linkOwner.holds.get(entry.address) ?? {}
  const isFit =
    tierIfWell(contest, linkOwner.beat) === 0 && !relieves(contest, linkOwner) && !declined && standsInFor === undefined
  return options.standsIn === true && isFit && link.mayStandInFor(linkOwner)
}

/**
 * Our NIC seems not to send, so a takeover would be announced late, and mislead clients. Only a leaving holder without another successor is
 * worth that risk.
 */
function cannotBeHeard({ entry, link }: Contest, { verdict, beat }: LinkMember): boolean {
  const canTake = (node: NodeId): boolean =>
    entry.candidates.includes(node) && link.heardOf(node).some((other) => isServing(other.beat))
  return verdict === 'MissesUs' && (isServing(beat) || beat.reports.some(({ node, heard }) => heard && canTake(node)))
}

/** This node waits for its proxy. Or it lacks the route or its CNI, and so takes only from a holder that is no candidate. */
function cannotForwardYet(contest: Contest, { node }: LinkMember): boolean {
  const { entry, options } = contest
  const servesWorse = lacksRoute(contest) || options.lacksCniAgent?.() === true
  return options.awaitsProxy?.(entry.address) === true || (servesWorse && entry.candidates.includes(node))
}

const tierIfWell = (contest: Contest, speaker: Speaker): number => tierOf(contest, { ...speaker, sick: false })

/** This node passes the check that keeps failing on the holder, and is not worse in another way. */
const relieves = (contest: Contest, { beat }: LinkMember): boolean =>
  beat.sick === true && isHealthier(contest.me, beat) && tierIfWell(contest, contest.me) < tierOf(contest, beat)

/**
 * Whether this node only ranks better because it is not sick yet. It may have the holder's fault since a moment later, or its speaker may have
 * restarted beside a healthier holder. The address would then move again.
 */
function staysForHealth(contest: Contest, { node, beat, holds }: LinkMember): boolean {
  const { me, entry, options } = contest
  const isWorse = options.movesWhenUnhealthy !== false && passesMore(beat, me)
  if (!isWorse && !(beat.sick && !me.sick)) return false
  if (handicapOf(entry, beat) > handicapOf(entry, me)) return false
  return isWanted(contest, node) ? holds.get(entry.address)?.declined !== true : isWorse && dislikeOf(contest, node) === CORDONED
}

/**
 * Whether the operator's objects take the address from its holder, which takes effect at once. The holder must come to the same result, or
 * it takes the address back. So newer facts are not enough for a speaker whose link is worse.
 */
function isUnwanted(contest: Contest, { node, beat, holds }: LinkMember): boolean {
  const { me, entry } = contest
  if (node === me.node) return false
  const isBetter = tierOf(contest, me) < tierOf(contest, beat)
  const hasDeclined = holds.get(entry.address)?.declined === true && beat.revision >= me.revision
  const knowsMore = isWanted(contest, node) && isWanted(contest, me.node) // our facts have no reason for it yet
  if (hasDeclined && (isBetter || knowsMore)) return true
  return handicapOf(entry, me) === handicapOf(entry, beat) && me.revision > beat.revision && isBetter
}

/**
 * Whether the holder serves worse than this link would. That must last before it counts: when a switch of the cluster network is back, all
 * nodes are isolated, and the first one that notices the end would take the addresses of the others.
 */
function hasWorseLink(contest: Contest, { node, linkIndex, beat }: LinkMember): boolean {
  const { me, entry, link, options } = contest
  if (node === me.node) return compareLinks(contest, link.index, linkIndex) < 0
  const isolated = me.isolated || (beat.isolated && options.hasNodeLinkBeside?.(node) === false)
  return handicapOf(entry, { ...me, isolated }) < handicapOf(entry, beat)
}

/** This link is the best candidate, by facts as new as the holder's. A holder with NetworkUnavailable decides itself when to go. */
function isFailback(contest: Contest, { node, beat }: LinkMember): boolean {
  const { me, entry } = contest
  const isBest = handicapOf(entry, me) <= handicapOf(entry, beat) && betterCandidatesMs(contest) === 0
  return isBest && me.revision >= beat.revision && !entry.unavailable?.includes(node)
}

const losesTo = (contest: Contest, other: LinkMember, term: number): boolean =>
  isBefore(contest, holdOf(other, contest.entry.address), { node: contest.me.node, linkIndex: contest.link.index, term })

/** This node is no candidate any more, and hears none that could succeed it. */
const lacksCandidates = ({ me, entry, link }: Contest): boolean =>
  !entry.candidates.some((node) => node === me.node || link.heardOf(node).length > 0)

/**
 * Whether this holder asks others to take the address: it is no candidate, its packets get lost, or it hears one that the operator prefers.
 * If it hears the card with the route, that card takes the address, which so stays on this node.
 */
export function declines(contest: Contest): boolean {
  const { me, entry, link, options } = contest
  if (!entry.candidates.includes(me.node) || options.lacksCniAgent?.()) return true
  const hasRoute = ({ linkIndex }: LinkMember) => linkIndex === options.routeTo?.(entry.address)
  if (lacksRoute(contest) && !link.heardOf(me.node).some(hasRoute)) return true
  if (entry.wanted.includes(me.node) || mayStay(contest, me.node)) return false
  const isBetter = ({ beat }: LinkMember) => isServing(beat) && tierOf(contest, beat) < tierOf(contest, me)
  const isPreferred = (node: NodeId) => dislikeOf(contest, node) < dislikeOf(contest, me.node)
  return entry.candidates.some((node) => link.heardOf(node).some(isBetter) && isPreferred(node))
}

/** The one of the living holders that keeps the address. */
export function winnerOf(contest: Contest): LinkMember | undefined {
  const { entry, link } = contest
  let winner: LinkMember | undefined
  for (const member of link.linkOwnersOf(entry.address)) {
    if (!link.lives(member)) continue
    if (winner === undefined || isBefore(contest, holdOf(member, entry.address), holdOf(winner, entry.address))) winner = member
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

/** Of two holders the higher term wins, then the lower hash, then the better link. */
function isBefore(contest: Contest, a: Hold, b: Hold): boolean {
  const { me, entry, options } = contest
  if (a.term !== b.term) return a.term > b.term
  if (a.node !== b.node) return options.rank(a.node, entry.rankedBy) < options.rank(b.node, entry.rankedBy)
  const byRank = a.node === me.node ? compareLinks(contest, a.linkIndex, b.linkIndex) : 0
  return (byRank || a.linkIndex - b.linkIndex) < 0
}
