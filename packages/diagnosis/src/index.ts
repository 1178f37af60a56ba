/**
 * Reads a cluster, and finds what is wrong with it. `doctor`, `explain` and the web page choose a scope, and render the result.
 *
 *     evidence/    gathers: objects, speakers, this machine, connections
 *     checks/      evaluates: table.ts has every check, with the causes that explain its findings
 *     verdict.ts   sums up, and lists what was not tested
 *
 * examine.ts runs `doctor`, and explain/ runs `explain`. The evidence comes from these folders:
 *
 *     cluster/     reads objects, and queries the pods
 *     ownership/   derives who has each IP, and which nodes are lost
 *     feed/        follows the speakers, for commands that keep running
 *     connect/     opens test connections to Services
 *     prediction/  estimates the outage that a dead node causes
 *     reports/     builds the values and messages that several commands share
 */

export { readObjects } from '@clarion/kube'
export { isFaulty } from './checks/cluster/sessions.ts'
export { isProblem, note } from './checks/finding.ts'
export { URGENCIES } from './checks/row.ts'
export { arrangeByCause, type CheckFinding, type FindingLine, runChecks } from './checks/run-checks.ts'
export { estimateMemoryMib } from './checks/settings/limits.ts'
export { CHECKS } from './checks/table.ts'
export { reachPorts } from './cluster/ask-speakers.ts'
export { mapInBatches } from './cluster/batches.ts'
export {
  type ClusterConnection,
  connectClient,
  connectCluster,
  connectFolder,
  findContextNamespace,
  findForbidden,
  type KindsToRead,
  REQUIRED_KINDS,
  readFiles,
  whyUnread,
} from './cluster/connection.ts'
export {
  checkableConfig,
  decideAll,
  decideCluster,
  isOtherAllocatorActive,
  rank,
  sha256,
  whyUnchecked,
} from './cluster/decide.ts'
export { followCluster, type LiveConnection } from './cluster/follow-cluster.ts'
export {
  backsUpServices,
  COMPONENT_LABELS,
  findRole,
  type InstalledProgram,
  isProgram,
  listPrograms,
  locateInstallation,
  viewContainer,
  whyAssumed,
} from './cluster/installation.ts'
export { adviseOnMissingCrd } from './cluster/missing-crd.ts'
export { FRR_K8S_API, type FrrConfiguration, readFrrConfigurations } from './cluster/read-frr-configurations.ts'
export { readServiceEvents, readServicePods, type ServicePod } from './cluster/service-details.ts'
export { openLists } from './cluster/service-objects.ts'
export { type ClusterOptions, DEFAULT_HEALTH_PORT, type Settings, USUAL_NAMESPACE } from './cluster/settings.ts'
export { nameSome, readStates, silenceNotes } from './cluster/speaker-answers.ts'
export { MAX_PORTS } from './connect/effort.ts'
export { type Attempt, isErratic } from './connect/trial.ts'
export { TrialMemory } from './connect/trial-memory.ts'
export { type Inspection, inspectCluster, joinEvidence } from './evidence/evidence.ts'
export {
  type Assignments,
  areOwnersKnown,
  groupServices,
  hasOtherAnnouncer,
  listAssignments,
  type ServiceGroups,
} from './evidence/survey.ts'
export { examineInstallation } from './examine.ts'
export { countReadyPods } from './explain/describe-service.ts'
export { explainInNamespace } from './explain/explain-in-namespace.ts'
export { explainService } from './explain/explain-service.ts'
export { findSubject, parseSubject } from './explain/find-subject.ts'
export { evaluateTarget } from './explain/target.ts'
export { followSpeakers } from './feed/follow-speakers.ts'
export type { Move, SpeakersReport } from './feed/report.ts'
export { nodeWithTraffic, type OwnerReport } from './ownership/owners.ts'
export { isAbsent, listLost, type NodeReport } from './ownership/ownership.ts'
export { ACCEPTED_SECONDS, describeOutage, type NodeFailure, OWN_PODS_ONLY } from './prediction/outage.ts'
export { predictNodeFailures } from './prediction/predict.ts'
export { readMovePolicy } from './prediction/site.ts'
export {
  type AddressRow,
  type Count,
  describePoolUsers,
  describeRow,
  listReservedFor,
  rangeText,
  renderHeldRelease,
  shortCount,
  toAddressRow,
  toCount,
} from './reports/address-words.ts'
export { decisionReason, lossReason, type ReasonContext, reasonOf } from './reports/decision-part.ts'
export {
  type AnnouncementPart,
  type BgpPart,
  type DecisionPart,
  describeStanding,
  describeTakeover,
  type Explanation,
  needsFix,
  type OwnerPart,
  type ReadyPods,
  type Reason,
  usesLayer2,
} from './reports/explanation.ts'
export { type NodeLoad, reportNodeLoad } from './reports/node-load.ts'
export {
  cannotSeeOwners,
  describeCause,
  describeTroubles,
  isInScope,
  listHealthNotes,
  type OwnerReports,
  ownerReports,
} from './reports/owners.ts'
export {
  describeIdlePeers,
  IDLE_PEER_REMEDY,
  type PeerReports,
  type PeerSession,
  peerReports,
  refuseUnknownPeers,
} from './reports/peers.ts'
export { remedyFor } from './reports/remedies.ts'
export { findSentRoutes } from './reports/sent-routes.ts'
export { type PoolSurvey, surveyPools } from './reports/survey-pools.ts'
export type { Examination } from './verdict.ts'
export { MAX_NAMED, nameNodes } from './words/name-nodes.ts'
export { age, timeText } from './words/times.ts'
