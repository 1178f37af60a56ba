/**
 * NetBox is an external inventory of IP addresses. `clarion netbox` syncs a pool with it, and writes the addresses that must not be
 * assigned into an AddressReservation with the mode Exclude: the pool's "exclusion". One sync is called a "pass", and leaves a report on
 * the exclusion. This file reads that report, for refusals, metrics and commands.
 */

import { type Span, spansMeet, spansWithin } from '../span.ts'
import type { NetBoxReport } from './objects.ts'
import type { Reservation } from './reservations.ts'

/**
 * A successful sync updates `lastPass` only if that is at least this old, or if the previous sync has failed. Each change of a reservation
 * makes the controller plan all Services, so a sync that changes nothing should write nothing.
 */
export const NETBOX_REFRESH_MS = 5 * 60_000
/** `lastPass` can lag by NETBOX_REFRESH_MS although the syncs succeed. The same time again allows for the interval between them. */
const OVERDUE_MS = 2 * NETBOX_REFRESH_MS

export const exclusionNameOf = (pool: string): string => `netbox-${pool}`

export const NETBOX_STALE_REASONS = ['NoPassYet', 'PassFailed', 'PassOverdue'] as const
export type NetBoxStale = (typeof NETBOX_STALE_REASONS)[number]

/**
 * Returns why the exclusion may no longer match NetBox, or undefined if the last sync is recent and has succeeded. `now` is in milliseconds
 * since the epoch.
 */
export function whyNetBoxStale(report: NetBoxReport | undefined, now: number): NetBoxStale | undefined {
  if (report?.failure !== undefined) return 'PassFailed'
  if (report?.lastPass === undefined) return 'NoPassYet'
  return now - report.lastPass > OVERDUE_MS ? 'PassOverdue' : undefined
}

/**
 * Returns why NetBox keeps a span from being assigned, such as "recorded for printer". There are two cases:
 *
 * - The span is "closed": the exclusion lists it, so no Service gets it. The report has the reason for each entry.
 * - The span is "kept": it is not excluded, but its NetBox record has data of a person or of a former cluster, so it is not assigned
 *   automatically.
 *
 * It returns undefined if neither applies, or if the reservation is not NetBox's exclusion.
 */
export function whyNetBoxClosed(reservation: Reservation | undefined, span: Span): string | undefined {
  const report = reservation?.object.netbox
  const entry = report && reservation?.entries.find((listed) => spansMeet(listed.span, span))
  if (entry !== undefined) return report?.closed[entry.written]
  const [kept] = spansWithin(reservation?.kept ?? [], span)
  return kept && `${kept.why}; a Service can request it`
}
