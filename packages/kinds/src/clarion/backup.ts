/**
 * Backup tools drop every status and give new uids. So whatever stands in a status and cannot be computed again has a copy in an annotation,
 * as JSON. The annotations have a group of their own, because earlier releases warn of unknown names under clarion.dev/.
 */

import { isSaidToBeRestored, type ServiceView } from '@clarion/core'
import { type Ip, parseIp } from '@clarion/inet'
import * as z from 'zod'
import { at, isPlainObject, type PlainObject } from '../plain.ts'

/** On a Service, an AddressReservation and an AddressClaim. */
export const BACKUP = 'status.clarion.dev/backup'

const LONGEST_BACKUP = 4_096 // characters: the largest choice of a reservation has 1,500
/** Kubernetes allows no more for all annotations of an object. */
export const LONGEST_ANNOTATION = 256 * 1_024

/** Users can write the annotation. One that does not fit the schema counts as none. */
export function readBackup<S extends z.ZodType>(
  text: string | undefined,
  schema: S,
  longest = LONGEST_BACKUP,
): z.output<S> | undefined {
  if (text === undefined || text.length > longest) return undefined
  try {
    return schema.safeParse(JSON.parse(text)).data
  } catch {
    return undefined
  }
}

/**
 * Nothing in it changes when the Service is created again, so a file that was exported with it stays true. Another name shows that the
 * Service is only a copy. Release 0.4 also wrote the uid.
 */
const serviceBackup = z.object({ service: z.string(), uid: z.string().optional(), ips: z.array(z.string()).max(2) })

const backupOf = ({ key }: ServiceView, ips: readonly Ip[]): PlainObject => ({ service: key, ips })

/** Adds to the view of a Service what its annotation says. */
export function withBackup(view: ServiceView, text: string | undefined): ServiceView {
  if (!view.isLoadBalancer) return view
  const backup = view.ips.length === 0 ? readBackup(text, serviceBackup) : undefined
  if (backup !== undefined && isRestored(view, backup))
    return { ...view, formerIps: backup.ips.flatMap((ip) => parseIp(ip) ?? []) }
  return text === JSON.stringify(backupOf(view, view.ips)) ? view : { ...view, lacksBackup: true }
}

/** A Service without an address in its annotation may also be one that simply waits. Its condition tells them apart. */
function isRestored({ key, uid, assignedCondition }: ServiceView, backup: z.output<typeof serviceBackup>): boolean {
  if (backup.service !== key || backup.uid === uid) return false
  return backup.ips.length > 0 || assignedCondition === undefined || isSaidToBeRestored(assignedCondition)
}

/**
 * Whether a write after which the Service shows `ips` carries the annotation: the first write does, and each change of the addresses.
 * The Service belongs to another program, which may have removed or changed the annotation on purpose.
 */
export function isBackupDue({ isLoadBalancer, assignedCondition, ips: shown }: ServiceView, ips: readonly Ip[]): boolean {
  return !isLoadBalancer || assignedCondition === undefined || shown.join() !== ips.join()
}

/** Adds the annotation to the patch of a Service that will show `ips`. A restored Service keeps the former one until it has an address. */
export function withBackupPatch(patch: PlainObject, view: ServiceView, ips: readonly Ip[]): PlainObject {
  if (view.formerIps !== undefined && ips.length === 0) return patch
  const annotations = {
    ...partAt(patch, 'metadata', 'annotations'),
    [BACKUP]: view.isLoadBalancer ? JSON.stringify(backupOf(view, ips)) : null,
  }
  return { ...patch, metadata: { ...partAt(patch, 'metadata'), annotations } }
}

function partAt(object: PlainObject, ...path: readonly string[]): PlainObject {
  const part = at(object, ...path)
  return isPlainObject(part) ? part : {}
}
