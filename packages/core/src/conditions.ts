/**
 * The conditions of a Service that are ours. `clarion leave` removes them all.
 *
 * `clarion.dev/AddressAssigned` becomes True in the patch that writes the status, so it costs no request. Other changes of conditions have
 * a lower priority than assignments, and are written later. A Service's conditions and events do not name Services of other namespaces;
 * the log does.
 */
import type { ConditionView, ServiceView } from './facts.ts'

/** The condition that says whether a Service has its addresses, and if not, why (allocate/messages.ts). */
export const ADDRESS_ASSIGNED = 'clarion.dev/AddressAssigned'
/** The condition that says whether any node announces the addresses of a Service (status/announced-condition.ts). */
export const ANNOUNCED = 'clarion.dev/Announced'

export type ConditionType = typeof ADDRESS_ASSIGNED | typeof ANNOUNCED
export const OUR_CONDITIONS: readonly ConditionType[] = [ADDRESS_ASSIGNED, ANNOUNCED]

export type ShownConditions = Pick<ServiceView, 'assignedCondition' | 'announcedCondition'>

/** The condition that a Service shows now. */
export function shownCondition(service: ShownConditions | undefined, type: ConditionType): ConditionView | undefined {
  return type === ANNOUNCED ? service?.announcedCondition : service?.assignedCondition
}

export function isSameCondition(shown: ConditionView | undefined, wanted: ConditionView): boolean {
  return shown?.status === wanted.status && shown.reason === wanted.reason && shown.message === wanted.message
}
