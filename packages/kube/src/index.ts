/**
 * Clarion's client of the API server, and the `Cluster` that is built on it: watches fill the facts, and effects become patches.
 * packages/kube/README.md explains why the transport and the reflector are our own.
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
export { type ApiClusterOptions, openApiCluster } from './api-cluster.ts'
export type { ApiAnswer, ApiClient, ApiRequest } from './client/client.ts'
export { type ConnectOptions, connectApi, listContexts, NoKubeconfig } from './client/connect.ts'
export { type ApiFailure, isApiFailure } from './client/failure.ts'
export { fromJson, toJson } from './client/json.ts'
export { type MetricsReview, metricsReview } from './client/metrics-review.ts'
export { connectionFault } from './client/tls-fault.ts'
export { tlsOptionsFor } from './client/tls-options.ts'
export { type ConfigKeeper, createConfigKeeper } from './facts/config-keeper.ts'
export { followApi } from './facts/follow-api.ts'
export { type ReadApi, type ReadApiOptions, readApi } from './facts/read-api.ts'
export { type Listed, readObjects } from './facts/read-objects.ts'
export { isNewer } from './watch/store.ts'
export { type LeaseOptions, type LeasePort, leasePort } from './write/lease.ts'
export { cleanService, dropBgpStatuses, dropClaim, dropKeptConfig, type LeftBehind, leftBehind } from './write/leave.ts'
export type { ApiLog } from './write/open-writes.ts'
export { nameWriter, overwrittenEvent, type Repair, Repairs } from './write/repairs.ts'
