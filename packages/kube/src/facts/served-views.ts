/**
 * Parses objects with the details that matter at an API server but not in a folder: missing backup annotations, field managers,
 * and the controller's report of refused writes.
 */
import type { ClaimView, ReservationView, ServiceView } from '@clarion/core'
import {
  ALLOCATED_FROM_POOL,
  BACKUP,
  type ControllerReport,
  choiceBackup,
  findOtherWriter,
  findSetter,
  KINDS,
  type SpeakerReport,
  viewControllerReport,
  withBackup,
} from '@clarion/kinds'
import type { Projection } from '../watch/store.ts'

export function readService(object: unknown, readsBackup: boolean): Projection<ServiceView> {
  const parsed = KINDS.Service.read(object)
  if ('invalid' in parsed) return parsed
  const view = readsBackup ? withBackup(parsed.view, parsed.object.metadata.annotations[BACKUP]) : parsed.view
  const isPoolAnnotationLost =
    view.ips.length > 0 && findSetter(object, 'metadata', 'annotations', ALLOCATED_FROM_POOL) !== 'Clarion'
  return { view: isPoolAnnotationLost ? withOtherWriter(view, object) : view }
}

/**
 * Parses a claim, and sets `restoredAt` if it came from a backup. Its field manager shows that: a claim that another program than
 * Clarion has created counts as restored, even if it has a status.
 */
export function readClaim(object: unknown): { readonly view: ClaimView } | { readonly invalid: string } {
  const parsed = KINDS.AddressClaim.read(object)
  if ('invalid' in parsed) return parsed
  const created = parsed.object.metadata.creationTimestamp
  // The restore is over once recreated Services have replaced all holders from the backup.
  const awaitsNoHolder = parsed.view.awaited?.length === 0
  const isRestored = created !== undefined && !awaitsNoHolder && findSetter(object, 'spec', 'address') === 'Other'
  const view = isRestored ? { ...parsed.view, restoredAt: created } : parsed.view
  return { view: view.isIncomplete ? withOtherWriter(view, object) : view }
}

export function readReservation(object: unknown): Projection<ReservationView> {
  const parsed = KINDS.AddressReservation.read(object)
  if ('invalid' in parsed) return parsed
  const { view } = parsed
  const isBackedUp = view.chosen.length === 0 || parsed.object.metadata.annotations[BACKUP] === choiceBackup(view, view.chosen)
  return { view: isBackedUp ? view : withOtherWriter({ ...view, lacksBackup: true }, object) }
}

/** Parses a ConfigurationState, which is the report of a speaker or of the controller. */
export function readState(object: unknown): Projection<SpeakerReport | ControllerReport> {
  const parsed = KINDS.ConfigurationState.read(object)
  return 'invalid' in parsed ? parsed : { view: parsed.view ?? viewControllerReport(parsed.object) }
}

/** Adds the name of the program that may have removed one of our fields, so that an event can name it. */
function withOtherWriter<V extends ServiceView | ClaimView | ReservationView>(view: V, object: unknown): V {
  const otherWriter = findOtherWriter(object)
  return otherWriter === undefined ? view : { ...view, otherWriter }
}
