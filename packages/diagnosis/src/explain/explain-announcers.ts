/** Builds the parts of `clarion explain` that say who announces a Service. In each, `no` is the reason why nobody does, or null. */
import type { ServiceKey, ServiceView } from '@clarion/core'
import type { SpeakerReply } from '../cluster/ask-speakers.ts'
import type { ClusterConnection } from '../cluster/connection.ts'
import type { Decided } from '../cluster/decide.ts'
import { statusesOf } from '../cluster/statuses.ts'
import type { Evidence } from '../evidence/evidence.ts'
import { hasOtherAnnouncer } from '../evidence/survey.ts'
import { describeUndecided } from '../ownership/ownership.ts'
import { believeOwners, computedPart, reportedPart } from '../reports/announcement-part.ts'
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

/** Asks the speakers which nodes may announce the Service in layer 2. */
export const askCandidates = (key: ServiceKey, connection: ClusterConnection): Promise<readonly SpeakerReply[]> =>
  connection.ask(`/explain?service=${encodeURIComponent(key)}`)

/** Uses the speakers' `replies` to `askCandidates`. If all are silent, it computes the candidates from the objects. */
function explainLayer2(
  key: ServiceKey,
  replies: readonly SpeakerReply[],
  { speakers }: Evidence,
  { connection, decided, at }: Sources,
): AnnouncementPart {
  const { facts } = connection
  const ownership = { nodes: speakers.nodes, owners: speakers.owners.filter(({ service }) => service === key) }
  const reported = reportedPart(replies, ownership, statusesOf(key, facts), at)
  const part =
    'silent' in reported ? believeOwners(computedPart(key, connection, decided, at, ownership), key, ownership, facts) : reported
  const candidates = part.candidates.map((candidate) =>
    candidate.standing === 'NoSpeaker' && lacksSpeaker(candidate.node, facts) ? { ...candidate, remedy: RUN_SPEAKER } : candidate,
  )
  const notes = [...part.notes, ...describeUndecided(speakers), ...('silent' in reported ? reported.silent : [])]
  return { ...part, candidates, notes }
}

interface Sources {
  readonly connection: ClusterConnection
  readonly decided: Decided
  readonly at: string
}

/** Builds the parts for layer 2 and BGP. Each refusal is reworded to name the object at fault. */
export async function explainAnnouncers(
  service: ServiceView,
  replies: readonly SpeakerReply[],
  evidence: Evidence,
  sources: Sources,
): Promise<Announcers> {
  const { connection, decided } = sources
  const layer2 = await refineRefusal(explainLayer2(service.key, replies, evidence, sources), service, connection, decided.config)
  const computedBgp = bgpPart(service, connection, decided, evidence.health)
  const bgp = computedBgp && (await refineRefusal(computedBgp, service, connection, decided.config))
  // The lack of an L2Advertisement is no fault if BGP or another program announces the Service.
  const isSentByBgp = bgp?.no === null
  const needsNoLayer2 = layer2.no?.why === 'NoMatchingAdvertisement' && (isSentByBgp || hasOtherAnnouncer(connection))
  return {
    layer2: needsNoLayer2 ? { ...layer2, no: null } : layer2,
    bgp,
    eligibleNodes: findEligibleNodes(layer2.candidates, bgp),
  }
}

function findEligibleNodes(candidates: readonly CandidatePart[], bgp: Explanation['bgp']): ReadonlySet<string> {
  // `rank` is a node's position in the election, or null if it is not eligible.
  const rankedCandidates = candidates.filter(({ rank }) => rank !== null)
  const routesWithPeer = bgp?.routes.filter(({ peer }) => peer !== null) ?? []
  return new Set([...rankedCandidates, ...routesWithPeer].map(({ node }) => node))
}
