/**
 * Decides between two owners of one address on one link. Every speaker must come to the same result from the heartbeats alone, so that
 * exactly one of them stops. The higher term wins (standing.ts), then the node with the lower hash, then that node's better NIC.
 */
import type { Ip } from '@clarion/inet'
import type { NodeId } from '../wire/heartbeat.ts'
import type { Contest } from './contest.ts'
import type { LinkMember } from './member.ts'
import { compareLinks } from './ranking.ts'

interface Claim {
  readonly node: NodeId
  readonly linkIndex: number
  readonly term: number
}

/** Returns the winner among the other living interfaces that answer for the address. */
export function winnerOf(contest: Contest): LinkMember | undefined {
  const { entry, link } = contest
  let winner: LinkMember | undefined
  for (const member of link.linkOwnersOf(entry.address)) {
    if (!link.lives(member)) continue
    if (winner === undefined || winsAgainst(contest, claimOf(member, entry.address), claimOf(winner, entry.address)))
      winner = member
  }
  return winner
}

/** Whether `other` wins against this link, which answers for the address with `term`. */
export function beatsUs(contest: Contest, other: LinkMember, term: number): boolean {
  const { me, entry, link } = contest
  return winsAgainst(contest, claimOf(other, entry.address), { node: me.node, linkIndex: link.index, term })
}

function claimOf({ node, linkIndex, holds }: LinkMember, address: Ip): Claim {
  return { node, linkIndex, term: holds.get(address)?.term ?? 0 }
}

function winsAgainst(contest: Contest, a: Claim, b: Claim): boolean {
  const { me, entry, options } = contest
  if (a.term !== b.term) return a.term > b.term
  if (a.node !== b.node) return options.rank(a.node, entry.rankedBy) < options.rank(b.node, entry.rankedBy)
  // Only a node itself knows how its NICs rank. The others need just its name, so they may go by the index.
  const byRank = a.node === me.node ? compareLinks(contest, a.linkIndex, b.linkIndex) : 0
  return (byRank || a.linkIndex - b.linkIndex) < 0
}
