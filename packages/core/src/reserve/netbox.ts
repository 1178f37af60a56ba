/**
 * `clarion netbox` syncs a pool with NetBox, and writes the addresses that must not be assigned into an AddressReservation with the mode
 * Exclude. One sync is called a "pass". This file reads that exclusion for the metrics, `doctor`, `addresses` and `explain`.
 */

import { type Span, spansMeet, spansWithin } from '../span.ts'
import type { NetBoxReport } from './objects.ts'
import type { Reservation } from './reservations.ts'

/**
 * A sync that changes nothing records its time only this often, because each change of a reservation makes the controller plan all
 * Services.
 */
export const NETBOX_REFRESH_MS = 5 * 60_000
const OVERDUE_MS = 2 * NETBOX_REFRESH_MS

export const exclusionNameOf = (pool: string): string => `netbox-${pool}`

export const NETBOX_STALE_REASONS = ['NoPassYet', 'PassFailed', 'PassOverdue'] as const
export type NetBoxStale = (typeof NETBOX_STALE_REASONS)[number]

/** Returns why the exclusion may no longer match NetBox, or undefined if the last sync is recent and has succeeded. */
export function whyNetBoxStale(report: NetBoxReport | undefined, now: number): NetBoxStale | undefined {
  if (report?.failure !== undefined) return 'PassFailed'
  if (report?.lastPass === undefined) return 'NoPassYet'
  return now - report.lastPass > OVERDUE_MS ? 'PassOverdue' : undefined
}

/**
 * Returns why NetBox keeps a span from being assigned, such as "recorded for printer". It is undefined if this reservation has no such
 * reason.
 */
export function whyNetBoxClosed(reservation: Reservation | undefined, span: Span): string | undefined {
  const report = reservation?.object.netbox
  const entry = report && reservation?.entries.find((listed) => spansMeet(listed.span, span))
  if (entry !== undefined) return report?.closed[entry.written]
  const [kept] = spansWithin(reservation?.kept ?? [], span)
  return kept && `${kept.why}; a Service can request it`
}
