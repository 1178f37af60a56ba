/**
 * The cluster port: facts in, effects out, at an API server or a folder of manifests. Both read the same schemas, make the same views and
 * write the same objects.
 *
 * It is no cache of everything and no client library: a view keeps the fields that a rule reads, and effects are the only way to write.
 */

export {
  type Caller,
  type CallerClient,
  type CallerPort,
  type CallerSeen,
  type CertificateSecret,
  type CertificateSecretOptions,
  type CertificateSecretPort,
  callerPort,
  certificateSecret,
} from './admission/certificates.ts'
export {
  type ConfigItem,
  type ConfigKind,
  type ConfigListed,
  type ConfigLists,
  type ConfigSpecs,
  configObjectsOf,
  type ListOptions,
  listConfig,
  listsOf,
  NO_LISTS,
  readConfigItem,
  readQuotaObject,
  readReservationObject,
  withItem,
  withItems,
} from './admission/config-lists.ts'
export {
  type AdmissionRequest,
  type AdmissionVerdict,
  admissionAnswer,
  answerConversion,
  readAdmissionReview,
} from './admission/reviews.ts'
export { type ApiClusterOptions, type ApiLog, openApiCluster } from './api-cluster.ts'
export type { ApiAnswer, ApiClient, ApiRequest } from './client/client.ts'
export { type ConnectOptions, connectApi } from './client/connect.ts'
export { type ApiFailure, isFromAdmission } from './client/failure.ts'
export { fromJson, toJson } from './client/json.ts'
export { type MetricsReview, metricsReview } from './client/metrics-review.ts'
export { connectionFault } from './client/tls-fault.ts'
export * from './cluster.ts'
export { staleKinds } from './cluster.ts'
export { type ConfigKeeper, createConfigKeeper } from './facts/config-keeper.ts'
export { type FollowedFacts, followApi } from './facts/follow-api.ts'
export { type ReadApi, type ReadApiOptions, readApi, type Unread } from './facts/read-api.ts'
export type { FolderLog, FolderOptions } from './folder/folder-options.ts'
export { followFolder } from './folder/follow-folder.ts'
export { whyServerRefuses } from './folder/manifests/server-rules.ts'
export { openFolder } from './folder/open-folder.ts'
export { type FoundObjects, factsOf, objectsOf, readManifests, readSources, type Sources } from './folder/read-folder.ts'
export { LockedError } from './folder/state/lock.ts'
export { MOST_RESERVED_ADDRESSES } from './kinds/address-reservation.ts'
export { BGP_KINDS, CONTROLLER_KINDS, isBgpKind, OPTIONAL_KINDS, SPEAKER_KINDS, type WatchedKind } from './kinds/kinds.ts'
export { NETBOX_REPORT, netBoxReportText } from './kinds/netbox-report.ts'
export { isPlainObject, type PlainObject, textAt } from './kinds/plain.ts'
export { containerStatus, SPEAKER_LABELS, whyStopped } from './kinds/pod.ts'
export { unknownIn } from './kinds/unknown-fields.ts'
export { didYouMean, isKnownAnnotation } from './kinds/unknown-names.ts'
export { type LeaseOptions, type LeasePort, leasePort } from './write/lease.ts'
export { cleanService, dropBgpStatuses, dropClaim, dropKeptConfig, type LeftBehind, leftBehind } from './write/leave.ts'
export { nameWriter, overwrittenEvent, type Repair, Repairs } from './write/repairs.ts'
