/**
 * Reads a cluster, and finds what is wrong with it. `doctor`, `explain` and the page choose a scope, and render the result.
 */
export { clusterFindings } from './checks/cluster-findings.ts'
export { connectFindings, trySample } from './checks/connect-findings.ts'
export { findTroubles } from './checks/find-troubles.ts'
export { type Check, type Examination, type Finding, inOrder, isProblem, note, skipped } from './checks/finding.ts'
export { examineMachine } from './checks/machine/machine-findings.ts'
export { sessionFindings } from './checks/session-findings.ts'
export { isFaulty } from './checks/session-troubles.ts'
export { examineSettings } from './checks/settings/examine-settings.ts'
export { findWantedNodes } from './checks/settings/neighbour-findings.ts'
export { indexKnownFaults, isDown, type Trouble, type TroubleKind } from './checks/trouble.ts'
export { webhookFindings } from './checks/webhook-findings.ts'
export { askControllers } from './cluster/ask-controllers.ts'
export { reachHere, reachPorts } from './cluster/ask-speakers.ts'
export {
  type ClusterConnection,
  connectClient,
  connectCluster,
  connectFolder,
  findForbidden,
  type KindsToRead,
  NEEDED,
  readFiles,
  whyUnread,
} from './cluster/connection.ts'
export { findDeadNodes } from './cluster/dead-nodes.ts'
export { decideCluster, isOtherAllocatorActive, judgeable, rank, sha256, whyUnjudged } from './cluster/decide.ts'
export { followCluster, type LiveConnection } from './cluster/follow-cluster.ts'
export {
  backsUpServices,
  findInstallation,
  type InstalledProgram,
  locateInstallation,
  settingsOf,
} from './cluster/installation.ts'
export { readNeighbours } from './cluster/read-neighbours.ts'
export { readObjects } from './cluster/read-objects.ts'
export { readWorkloads } from './cluster/service-objects.ts'
export { type ClusterOptions, DEFAULT_HEALTH_PORT, USUAL_NAMESPACE } from './cluster/settings.ts'
export { nameSome, readStates, type SpeakerStates, silenceNotes } from './cluster/speaker-answers.ts'
export { type Attempt, isErratic } from './connect/trial.ts'
export { MOST_PORTS } from './connect/try-services.ts'
export {
  type Assignments,
  type Evidence,
  gatherEvidence,
  groupServices,
  hasOtherAnnouncer,
  listAssignments,
  listLost,
  type ServiceGroups,
} from './evidence/evidence.ts'
export { explainInNamespace } from './explain/explain-in-namespace.ts'
export { explainAndConnect, explainService } from './explain/explain-service.ts'
export { findSubject } from './explain/find-subject.ts'
export { followSpeakers } from './feed/follow-speakers.ts'
export type { Move, NodeReport, SpeakersReport } from './feed/report.ts'
export { ACCEPTED_SECONDS, describeOutage, type NodeFailure } from './prediction/outage.ts'
export { predictNodeFailures } from './prediction/predict.ts'
export {
  type AddressRow,
  type Count,
  describeRow,
  listReservedFor,
  listTeams,
  rangeText,
  renderHeldRelease,
  shortCount,
  toAddressRow,
  toCount,
} from './reports/address-words.ts'
export { decisionReason, lossReason, reasonOf, type Surroundings } from './reports/decision-part.ts'
export {
  type AnnouncementPart,
  type BgpPart,
  type DecisionPart,
  describeStanding,
  describeTakeover,
  type Explanation,
  type OwnerPart,
  type ReadyPods,
  type Reason,
  usesLayer2,
} from './reports/explanation.ts'
export {
  cannotSeeOwners,
  describeCause,
  describeTroubles,
  isInScope,
  type OwnerReport,
  type OwnerReports,
  ownerReports,
} from './reports/owners.ts'
export { type PeerReports, type PeerSession, peerReports, refuseUnknownPeers } from './reports/peers.ts'
export { remedyFor } from './reports/remedies.ts'
export { type PoolSurvey, surveyPools } from './reports/survey-pools.ts'
export { judgeInstallation } from './verdict.ts'
export { MOST_NAMED, nameNodes } from './words/name-nodes.ts'
export { age, timeText } from './words/times.ts'
