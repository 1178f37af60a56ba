/**
 * A `Cluster` without Kubernetes: a folder of manifests gives the facts, and effects are written to `.clarion/` in it. The demo and the tests
 * on real sockets run on it, and `clarion plan` reads its files with it.
 */
export type { FolderLog, FolderOptions } from './folder-options.ts'
export { followFolder } from './follow-folder.ts'
export { whyServerRefuses } from './manifests/server-rules.ts'
export { openFolder } from './open-folder.ts'
export {
  type FoundObjects,
  factsOf,
  objectsOf,
  placeInNamespace,
  readManifests,
  readSources,
  type Sources,
} from './read-folder.ts'
export { LockedError } from './state/lock.ts'
