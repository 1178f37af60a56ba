/** Builds the parts of `clarion explain` that say who announces a Service. In each, `no` is the reason why nobody does, or null. */
import { applyHealth, describeHealth, type NodeHealth, type ServiceKey, type ServiceView } from '@clarion/core'
import type { ClusterConnection } from '../cluster/connection.ts'
import type { Decided } from '../cluster/decide.ts'
import { statusesOf } from '../cluster/statuses.ts'
import type { Evidence } from '../evidence/evidence.ts'
import { hasOtherAnnouncer } from '../evidence/survey.ts'
import { believeStatuses, computedPart, reportedPart } from '../reports/announcement-part.ts'
import { bgpPart } from '../reports/bgp-part.ts'
import type { AnnouncementPart, CandidatePart, Explanation } from '../reports/explanation.ts'
import { lacksSpeaker, RUN_SPEAKER } from '../reports/unannounced.ts'
import { refineRefusal } from './describe-service.ts'

export interface Announcers {
  readonly layer2: AnnouncementPart
  readonly bgp: Explanation['bgp']
  /** The nodes that may get the Service's traffic, in layer 2 or by BGP. */
  readonly eligibleNodes: ReadonlySet<string>
}

/**
 * Asks the speakers who announces the Service in layer 2. If all are silent, it computes that from the objects, and lets the statuses that
 * the speakers have written overrule the result.
 */
export async function askLayer2(
  key: ServiceKey,
  connection: ClusterConnection,
  decided: Decided,
  at: string,
): Promise<AnnouncementPart> {
  const replies = await connection.ask(`/explain?service=${encodeURIComponent(key)}`)
  const { facts } = connection
  const reported = reportedPart(replies, statusesOf(key, facts), at)
  const part = 'silent' in reported ? believeStatuses(computedPart(key, connection, decided, at), key, facts) : reported
  const candidates = part.candidates.map((candidate) =>
    candidate.standing === 'NoSpeaker' && lacksSpeaker(candidate.node, facts) ? { ...candidate, remedy: RUN_SPEAKER } : candidate,
  )
  return { ...part, candidates, notes: [...part.notes, ...('silent' in reported ? reported.silent : [])] }
}

/** Adds BGP and the nodes' health to the result of `askLayer2`. Each refusal is reworded to name the object at fault. */
export async function explainAnnouncers(
  service: ServiceView,
  asked: AnnouncementPart,
  health: Evidence['health'],
  connection: ClusterConnection,
  decided: Decided,
): Promise<Announcers> {
  const candidates = asked.candidates.map((candidate) => showHealth(candidate, health.get(candidate.node)))
  const layer2 = await refineRefusal({ ...asked, candidates }, service, connection, decided.config)
  const computedBgp = bgpPart(service, connection, decided, health)
  const bgp = computedBgp && (await refineRefusal(computedBgp, service, connection, decided.config))
  // The lack of an L2Advertisement is no fault if BGP or another program announces the Service.
  const isSentByBgp = bgp?.no === null
  const needsNoLayer2 = layer2.no?.why === 'NoMatchingAdvertisement' && (isSentByBgp || hasOtherAnnouncer(connection))
  return { layer2: needsNoLayer2 ? { ...layer2, no: null } : layer2, bgp, eligibleNodes: findEligibleNodes(candidates, bgp) }
}

function findEligibleNodes(candidates: readonly CandidatePart[], bgp: Explanation['bgp']): ReadonlySet<string> {
  // `rank` is a node's position in the election, or null if it is not eligible.
  const rankedCandidates = candidates.filter(({ rank }) => rank !== null)
  const routesWithPeer = bgp?.routes.filter(({ peer }) => peer !== null) ?? []
  return new Set([...rankedCandidates, ...routesWithPeer].map(({ node }) => node))
}

/**
 * Adds a failed health check to a node's role in the election (`standing`), with the fix if it affects that role or the owner.
 */
function showHealth(candidate: CandidatePart, health: NodeHealth | undefined): CandidatePart {
  if (health === undefined) return candidate
  const standing = applyHealth(candidate.standing, health)
  const needsFix = standing === 'Owner' || standing !== candidate.standing
  return needsFix ? { ...candidate, standing, remedy: describeHealth(health).remedy } : candidate
}
