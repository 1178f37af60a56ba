/** The compiler checks the schemas of the built-in kinds against the types of @kubernetes/client-node. */

import type {
  V1EndpointSlice,
  V1Lease,
  V1Namespace,
  V1Node,
  V1Pod,
  V1Secret,
  V1Service,
  V1ServiceCIDR,
} from '@kubernetes/client-node'
import type * as z from 'zod'
import type { KINDS } from '../kinds.ts'
import type { Written } from './core-types.ts'
import type { leaseSchema } from './lease.ts'

/**
 * Walks our schema's type `Read` and the API's type `Sent` together. It is `never` if they fit, and else the offending keys or
 * types.
 */
type Misfit<Read, Sent> = Read extends readonly (infer E)[]
  ? Sent extends readonly (infer F)[]
    ? Misfit<E, F>
    : Read
  : Read extends object
    ? { [K in keyof Read]-?: K extends keyof Sent ? Misfit<NonNullable<Read[K]>, NonNullable<Sent[K]>> : K }[keyof Read]
    : Read extends Sent
      ? never
      : Read

type Schemas = { [K in keyof typeof KINDS]: (typeof KINDS)[K]['schema'] } & { Lease: typeof leaseSchema }

/** `Fits<MisfitsOf<typeof schema, V1Pod>>` compiles only if the kind has each field of the schema, with that type. */
export type Fits<T extends never> = T
export type MisfitsOf<Schema extends z.ZodType, Kind> = Misfit<z.input<Schema>, Written<Kind>>

/** This type exists to fail the compilation if a schema has a field that its kind lacks, or has with another type. */
export type Misfits = [
  Fits<MisfitsOf<Schemas['Service'], V1Service>>,
  Fits<MisfitsOf<Schemas['EndpointSlice'], V1EndpointSlice>>,
  Fits<MisfitsOf<Schemas['Node'], V1Node>>,
  Fits<MisfitsOf<Schemas['ServiceCIDR'], V1ServiceCIDR>>,
  Fits<MisfitsOf<Schemas['Namespace'], V1Namespace>>,
  Fits<MisfitsOf<Schemas['Pod'], V1Pod>>,
  Fits<MisfitsOf<Schemas['Secret'], V1Secret>>,
  Fits<MisfitsOf<Schemas['Lease'], V1Lease>>,
]
