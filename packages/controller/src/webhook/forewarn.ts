/** The admission webhook for AddressReservations and AddressQuotas. It only warns, and never refuses an object. */
import { quotaWarnings, releaseWarnings, reservationWarnings, type StoredObjects } from '@clarion/core'
import { type AdmissionRequest, type AdmissionVerdict, readQuotaObject, readReservationObject } from '@clarion/kube'
import type { Known } from './review.ts'
import { type AllocatorState, warnOfReservationChange } from './rules/loss-warnings.ts'

export type WarnedKind = 'AddressReservation' | 'AddressQuota'

export function isOnlyWarned(kind: string): kind is WarnedKind {
  return kind === 'AddressReservation' || kind === 'AddressQuota'
}

export type Forewarner = (kind: WarnedKind, request: AdmissionRequest) => AdmissionVerdict

export function createForewarner(known: () => Known, wallNow: () => number): Forewarner {
  return (kind, request) => {
    const { config, reservations, namespaces, claims, allocator } = known()
    const context: StoredObjects = { pools: config.pools, reservations, namespaces, claims, now: wallNow() }
    return { warnings: kind === 'AddressQuota' ? warnOfQuota(request, context) : warnOfReservation(request, context, allocator) }
  }
}

function warnOfReservation(
  { object, oldObject }: AdmissionRequest,
  context: StoredObjects,
  allocator: AllocatorState | undefined,
): readonly string[] {
  const read = readReservationObject(object ?? oldObject)
  if ('invalid' in read) return [read.invalid]
  if (object === undefined) return releaseWarnings(read, context)
  const losses = allocator === undefined ? [] : warnOfReservationChange(read, context.pools, allocator)
  return [...losses.map((message) => `AddressReservation/${read.name}: ${message}`), ...reservationWarnings(read, context)]
}

/** A deleted quota only allows more, and needs no warning. */
function warnOfQuota({ object }: AdmissionRequest, context: StoredObjects): readonly string[] {
  if (object === undefined) return []
  const read = readQuotaObject(object)
  return 'invalid' in read ? [read.invalid] : quotaWarnings(read, context)
}
