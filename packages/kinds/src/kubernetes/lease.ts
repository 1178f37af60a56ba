import type { LeaseRequest, LeaseView } from '@clarion/core'
import * as z from 'zod'
import { namespacedMeta } from '../fields.ts'
import type { PlainObject } from '../plain.ts'
import type { V1Lease, Written } from './core-types.ts'

/** coordination.k8s.io/v1 Lease. */
export const leaseSchema = z.object({
  metadata: namespacedMeta.extend({ resourceVersion: z.string() }),
  spec: z
    .object({
      holderIdentity: z.string().nullish(),
      leaseDurationSeconds: z.int().positive().nullish(),
      leaseTransitions: z.int().nonnegative().nullish(),
      renewTime: z.string().nullish(),
    })
    .default({}),
})

export type LeaseObject = z.output<typeof leaseSchema>

/**
 * The leader puts its name into this annotation when it knows of no standby. The value counts only if it is the current holder,
 * so that a name which a former leader has left there means nothing.
 */
const ALONE_ANNOTATION = 'clarion.dev/alone'

/** The duration of a Lease that states none. It is the usual one of client-go. */
const DEFAULT_DURATION_SECONDS = 15

export function viewLease({ metadata, spec }: LeaseObject): LeaseView {
  return {
    holder: spec.holderIdentity ?? '',
    seconds: spec.leaseDurationSeconds ?? DEFAULT_DURATION_SECONDS,
    transitions: spec.leaseTransitions ?? 0,
    version: metadata.resourceVersion,
    ...(spec.renewTime && { renewedAt: Date.parse(spec.renewTime) }),
    ...(spec.holderIdentity && metadata.annotations[ALONE_ANNOTATION] === spec.holderIdentity && { alone: true }),
  }
}

export interface LeasePlace {
  readonly namespace: string
  readonly name: string
}

/** The body of a write: a whole Lease, or a merge patch with the version as its precondition. `now` is milliseconds since the epoch. */
export function leaseObject(
  request: Exclude<LeaseRequest, { do: 'read' }>,
  { namespace, name }: LeasePlace,
  now: number,
): PlainObject {
  const apiVersion = 'coordination.k8s.io/v1'
  const kind = 'Lease'
  const time = microTime(now)
  if (request.do === 'create') {
    const { holder, seconds } = request
    const terms = { holderIdentity: holder, leaseDurationSeconds: seconds, leaseTransitions: 0 }
    const spec = { ...terms, acquireTime: time, renewTime: time }
    return { apiVersion, kind, metadata: { name, namespace }, spec } satisfies Written<V1Lease>
  }
  const metadata = { resourceVersion: request.version }
  // A standby objects to the leader's belief that it is alone, by removing the annotation.
  if (request.do === 'object') return { metadata: { ...metadata, annotations: { [ALONE_ANNOTATION]: null } } }
  // Release the Lease as client-go does. The API server requires a positive duration.
  if (request.do === 'release')
    return { metadata, spec: { holderIdentity: '', leaseDurationSeconds: 1, renewTime: time } } satisfies Written<V1Lease>
  const { holder, seconds, transitions } = request
  const takeoverFields = request.do === 'take' ? { acquireTime: time, leaseTransitions: transitions } : {}
  return {
    metadata: { ...metadata, ...(request.alone && { annotations: { [ALONE_ANNOTATION]: holder } }) },
    spec: { holderIdentity: holder, leaseDurationSeconds: seconds, renewTime: time, ...takeoverFields },
  } satisfies Written<V1Lease>
}

/** metav1.MicroTime: RFC 3339 with microseconds. */
function microTime(now: number): string {
  return new Date(now).toISOString().replace('Z', '000Z')
}
