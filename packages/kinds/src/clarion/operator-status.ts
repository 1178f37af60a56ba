/** Builds the status of AddressReservations and AddressQuotas, the two clarion.dev kinds that an operator creates. */
import type { NamedCondition, WriteQuotaStatus, WriteReservationStatus } from '@clarion/core'
import { isPlainObject, keyParts, type PlainObject, toMetaTime } from '../plain.ts'

export type WriteOperatorStatus = WriteReservationStatus | WriteQuotaStatus

/** The kind whose status each effect writes. */
export const KIND_OF_STATUS = {
  'write-reservation-status': 'AddressReservation',
  'write-quota-status': 'AddressQuota',
} as const

/**
 * Builds the object for a server-side apply of our part of the status, which leaves other writers' conditions alone. A condition
 * keeps its lastTransitionTime from `before` if its status is unchanged.
 */
export function operatorStatusObject(effect: WriteOperatorStatus, before: PlainObject | undefined, now: number): PlainObject {
  const transitionTimes = new Map(
    conditionsOf(before).map(({ type, status, lastTransitionTime }) => [`${type} ${status}`, lastTransitionTime]),
  )
  const withTransitionTime = ({ type, status, reason, message }: NamedCondition): PlainObject => ({
    type,
    status,
    reason,
    message,
    lastTransitionTime: transitionTimes.get(`${type} ${status}`) ?? toMetaTime(now),
    ...(effect.generation !== undefined && { observedGeneration: effect.generation }),
  })
  return {
    apiVersion: 'clarion.dev/v1alpha1',
    kind: KIND_OF_STATUS[effect.do],
    metadata: { name: effect.name, uid: effect.uid },
    status: { ...statusFields(effect), conditions: effect.conditions.map(withTransitionTime) },
  }
}

function statusFields(effect: WriteOperatorStatus): PlainObject {
  if (effect.do === 'write-quota-status') return { used: effect.used.map((use) => ({ ...use })) }
  const { chosen, heldBy, addresses } = effect
  return {
    ...(chosen.length > 0 && { chosen: [...chosen] }),
    ...(heldBy !== undefined && { heldBy }),
    addresses: addresses.map(({ address, state, holder }) => ({
      address,
      state,
      ...(holder !== undefined && { holder: keyParts(holder) }),
    })),
  }
}

/** Whether the stored reservation has already chosen other IPs than the effect would write. Chosen IPs must never change. */
export function choseOthers(effect: WriteOperatorStatus, before: PlainObject | undefined): boolean {
  const chosen = isPlainObject(before?.status) ? before.status.chosen : undefined
  if (effect.do !== 'write-reservation-status' || !Array.isArray(chosen)) return false
  return chosen.some((address, i) => address !== effect.chosen[i])
}

/** Adds the conditions that other writers have put into `before`. This imitates server-side apply for an object in a file. */
export function withConditionsOfOthers(ours: PlainObject, before: PlainObject | undefined): PlainObject {
  const types = new Set(conditionsOf(ours).map(({ type }) => type))
  const others = conditionsOf(before).filter(({ type }) => !types.has(type))
  const status = isPlainObject(ours.status) ? ours.status : {}
  return { ...ours, status: { ...status, conditions: [...conditionsOf(ours), ...others] } }
}

function conditionsOf(object: PlainObject | undefined): readonly PlainObject[] {
  const conditions = isPlainObject(object?.status) ? object.status.conditions : undefined
  return Array.isArray(conditions) ? conditions.filter(isPlainObject) : []
}
