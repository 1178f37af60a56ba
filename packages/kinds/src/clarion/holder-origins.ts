/**
 * The annotation in which an AddressClaim records how its holders came by the IP, if that decides when they are established. It is JSON by
 * the Service's uid, so the copy in a backup says nothing about a recreated Service. A stored claim can name Services here that are no
 * longer its holders, and such entries are ignored.
 *
 *     status.clarion.dev/origins: '{"7d0c…": "first"}'
 */
import type { Holder } from '@clarion/core'
import * as z from 'zod'
import type { PlainObject } from '../plain.ts'
import { LONGEST_ANNOTATION, readBackup } from './backup.ts'

const ORIGINS_ANNOTATION = 'status.clarion.dev/origins'

const schema = z.compile(z.record(z.string(), z.enum(['first', 'backup']).optional().catch(undefined)))

export function readOrigins(
  annotations: Readonly<Record<string, string>>,
): Readonly<Record<string, Holder['origin']>> | undefined {
  return readBackup(annotations[ORIGINS_ANNOTATION], schema, LONGEST_ANNOTATION)
}

/** Returns the annotations for a merge patch that changes the holders. Null removes the annotation when no holder needs it any more. */
export function originNotesAfter(oldHolders: readonly Holder[], holders: readonly Holder[]): PlainObject {
  const records = holders.flatMap(({ uid, origin }) => (origin === undefined ? [] : [[uid, origin]]))
  if (records.length > 0) return { [ORIGINS_ANNOTATION]: JSON.stringify(Object.fromEntries(records)) }
  return oldHolders.some(({ origin }) => origin !== undefined) ? { [ORIGINS_ANNOTATION]: null } : {}
}
