/**
 * The annotation in which an AddressClaim records which pool or reservation each holder had requested when this IP met that request, as
 * JSON by the Service's uid. It is not a field of the spec, because an older CRD would prune that. A stored one
 * can name Services that are no longer holders.
 *
 *     status.clarion.dev/requests: '{"7d0c…": {"reservation": "team"}}'
 */
import type { Holder, MetRequest } from '@clarion/core'
import * as z from 'zod'
import type { PlainObject } from '../plain.ts'
import { LONGEST_ANNOTATION, readBackup } from './backup.ts'

const REQUESTS_ANNOTATION = 'status.clarion.dev/requests'

const schema = z.record(z.string(), z.object({ pool: z.string().optional(), reservation: z.string().optional() }))

export function readMetRequests(annotations: Readonly<Record<string, string>>): Readonly<Record<string, MetRequest>> | undefined {
  return readBackup(annotations[REQUESTS_ANNOTATION], schema, LONGEST_ANNOTATION)
}

/**
 * Returns the annotations for a merge patch that changes the holders. Null removes the annotation when no holder needs it any
 * more.
 */
export function requestNotesAfter(oldHolders: readonly Holder[], holders: readonly Holder[]): PlainObject {
  const records = holders.flatMap(({ uid, met }) => (met === undefined ? [] : [[uid, met]]))
  if (records.length > 0) return { [REQUESTS_ANNOTATION]: JSON.stringify(Object.fromEntries(records)) }
  return oldHolders.some(({ met }) => met !== undefined) ? { [REQUESTS_ANNOTATION]: null } : {}
}
