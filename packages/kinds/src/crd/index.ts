/** Generates the CRDs from the schemas that parse the objects, and compares them with those that a cluster has installed. */
export { type CrdComparison, compareCrd, usesField } from './compare-crd.ts'
export { crdFiles, crdObject } from './crd-object.ts'
export type { Column, Definition, Version } from './definitions.ts'
export { DEFINITIONS } from './definitions.ts'
