/**
 * The types of the built-in kinds, from @kubernetes/client-node. They are imported as types only, so this file does not load that
 * package.
 */

/** An object or a patch as JSON: a time is text, fields may be left out, and null removes one. */
export type Written<T> = T extends Date
  ? string
  : T extends readonly (infer E)[]
    ? readonly Written<E>[]
    : T extends object
      ? { readonly [K in keyof T]?: Written<T[K]> | null }
      : T

export type {
  CoreV1Event,
  V1ConfigMap,
  V1DaemonSet,
  V1Deployment,
  V1EndpointSlice,
  V1Lease,
  V1Namespace,
  V1NetworkPolicy,
  V1Node,
  V1Pod,
  V1Secret,
  V1Service,
  V1ServiceSpec,
} from '@kubernetes/client-node'
