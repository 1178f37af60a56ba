/**
 * Says for how many steps of time this node keeps answering for an address beside a rival: a speaker that answers too, and that our election
 * does not include. The two cannot negotiate, so they must get different numbers. The less patient one yields, and the other then finds the
 * address free.
 */
import type { Ip } from '@clarion/inet'
import type { Answerer } from './answerers.ts'
import type { LanFacts } from './facts.ts'

/** Even the better candidate yields in the end, because its rival may have other Kubernetes objects, or may be MetalLB's speaker. */
const STEPS = {
  /** Gossip connects the two nodes, so the order of the candidates decides. */
  connected: { besideBetter: 0, besideWorse: 4 },
  /** Gossip reaches nobody from this node. It may not reach the pods either, so it yields first. */
  alone: { besideBetter: 0, besideWorse: 1 },
  /** Gossip has lost the rival, or does not know its node. If the rival is alone, it yields first. */
  stranger: { besideBetter: 2, besideWorse: 3 },
} as const

export interface Rivalry {
  readonly address: Ip
  readonly link: number
  readonly rival: Answerer
  /** If we do not answer yet, the clients use the rival. */
  readonly areWeAnswering: boolean
  readonly hasOnlyRivalIpv6: boolean
}

export function countPatientSteps(facts: LanFacts, rivalry: Rivalry): number {
  const { address, rival, areWeAnswering, hasOnlyRivalIpv6 } = rivalry
  const { table, speakers } = facts
  if (rival.kind === 'Own') return 0 // It is a better NIC of this node.
  const isNoCandidate = rival.node !== undefined && table.get(address)?.candidates.includes(rival.node) !== true
  if (isNoCandidate) return Number.POSITIVE_INFINITY
  if (hasOnlyRivalIpv6) return 0
  if (!areWeAnswering && !isWorthAMove(facts, rivalry)) return 0

  const isConnected = rival.node !== undefined && speakers.isAlive(rival.node)
  const { besideBetter, besideWorse } = isConnected ? STEPS.connected : STEPS[speakers.isAlone ? 'alone' : 'stranger']
  return isRivalBetter(facts, rivalry) ? besideBetter : besideWorse
}

/** Breaking the rival's connections pays only if it ranks late, as after a cordon, or if gossip has lost it, so that it may not reach pods. */
function isWorthAMove({ speakers, election, ids }: LanFacts, { address, rival: { node } }: Rivalry): boolean {
  if (node === undefined || speakers.isAlone) return false
  return !speakers.isAlive(node) || election.comesLate(address, ids.idOf(node))
}

/** Without the rival's name, the lower MAC counts as better, which both sides can see alike. */
function isRivalBetter({ links, election, ids }: LanFacts, { address, link, rival: { node, mac } }: Rivalry): boolean {
  if (node === undefined) return mac < (links.at(link)?.mac ?? '')
  return election.betterCandidates(address).includes(ids.idOf(node))
}
