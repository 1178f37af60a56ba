/**
 * The cluster as the programs see it: facts in, effects out. `kube` implements it at an API server, and `folder` for a folder of manifests.
 * This package has the interface, and the bookkeeping that both need.
 */
export * from './announcers.ts'
export * from './changes.ts'
export * from './cluster.ts'
export * from './node-change.ts'
export * from './refusals.ts'
export * from './serial.ts'
