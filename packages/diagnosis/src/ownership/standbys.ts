/**
 * Orders the nodes that may announce one Service as they would take over. One speaker's answer, or the election, gives each node a
 * role (`standing`). That knows less than the ownership: gossip keeps a dead node for seconds, and no speaker knows the others' health.
 */
import { applyHealth, describeHealth, type Standing, standingRemedy } from '@clarion/core'
import type { OwnerReport } from './owners.ts'
import type { NodeReport } from './ownership.ts'

export interface Candidate {
  readonly node: string
  /** The node's place in the election, from 1. It is null if the node is not eligible. */
  readonly rank: number | null
  /** Why the node does or does not announce. A speaker of a later version may send other values. */
  readonly standing: Standing | (string & {})
  readonly remedy: string
}

/** Each class takes over only if no node of an earlier one can. The classes mirror the penalties of core's `expectedOwner`. */
const TAKEOVER_ORDER: readonly (readonly Candidate['standing'][])[] = [
  ['Owner'],
  ['NotOwner', 'Returning', 'WaitsForProxy'],
  ['Cordoned'],
  ['Unhealthy'],
  ['NodeNetworkUnavailable'],
  ['PodsTerminating'],
  ['WaitsForCNIAgent'],
]

/** `candidates` must be in the order of the election, and `owners` those of this Service. */
export function listStandbys(
  candidates: readonly Omit<Candidate, 'remedy'>[],
  owners: readonly OwnerReport[],
  nodes: readonly NodeReport[],
): readonly Candidate[] {
  const reports = new Map(nodes.map((node) => [node.name, node]))
  const classOf = ({ standing }: Candidate): number => {
    const index = TAKEOVER_ORDER.findIndex((standings) => standings.includes(standing))
    return index === -1 ? TAKEOVER_ORDER.length : index
  }
  return candidates
    .map((candidate): Candidate => ({ ...candidate, ...correctStanding(candidate, owners, reports.get(candidate.node)) }))
    .sort((a, b) => classOf(a) - classOf(b))
}

type Role = Pick<Candidate, 'standing' | 'remedy'>

const roleOf = (standing: string): Role => ({ standing, remedy: standingRemedy(standing) })

function correctStanding(
  { node, rank, standing }: Omit<Candidate, 'remedy'>,
  owners: readonly OwnerReport[],
  report: NodeReport | undefined,
): Role {
  if (rank === null) return roleOf(standing)
  if (owners.some((owner) => owner.node === node)) return addHealth('Owner', report)
  if (owners.some(({ standsInFor }) => standsInFor === node))
    return { standing: 'NoSpeaker', remedy: 'wait: its speaker restarts' }
  if (report?.cutOff.length || report?.links.some(({ isNeeded }) => isNeeded)) return roleOf('LinksCut')
  if (report?.lost) return roleOf('NoSpeaker')
  const isOutrun = standing === 'Owner' && owners.some((owner) => owner.node !== null)
  return addHealth(isOutrun ? 'NotOwner' : standing, report)
}

/** Adds a failed health check to a role, with the fix if it affects that role or the owner. */
function addHealth(standing: string, report: NodeReport | undefined): Role {
  const health = report?.health
  if (health === undefined) return roleOf(standing)
  const withHealth = applyHealth(standing, health)
  const needsFix = withHealth === 'Owner' || withHealth !== standing
  return needsFix ? { standing: withHealth, remedy: describeHealth(health).remedy } : roleOf(standing)
}
