/**
 * The annotation in which `clarion netbox` reports on its exclusion, as JSON. Earlier releases ignore it.
 *
 * - An address with a person's data is listed under `kept` in the report, also while it is in use. The next Service could take it
 *   between its release and the next pass.
 * - The report remembers the last Services of a kept address. A person may have replaced the description. A new description of an
 *   unused address ends that memory, and data that is added after the release begins none.
 * - The report lists the records of other machines under `foreign`, and what ranges close under `blocked`. They come before a restored
 *   claim. The exclusion alone cannot tell them from the former cluster's records.
 * - A pool with spares gives only addresses in the report's `seen`, which is written with the exclusion. The exclusion says nothing
 *   about a range that was added since, or about a pool whose annotation no pass can read.
 * - A report without `seen` covers the whole pool if it has a good pass. Pools that 0.6 has synced keep assigning after the upgrade.
 * - `clarion restore` removes `seen` and the time of the last pass. The former cluster may have used its spares since the backup.
 *   Other backup tools keep both.
 * - The report lists under `refills` the families that can get more spares. A Service waits for those, but goes on to the next pool if
 *   the range is really full.
 *
 * A controller of 0.5 ignores `kept` and does not wait. A pass of 0.5 drops `kept`, and resets a status that a person has changed.
 */
import type { NetBoxReport } from '@clarion/core'
import * as z from 'zod'

export const NETBOX_REPORT = 'status.clarion.dev/netbox'

const reportSchema = z.object({
  pool: z.string(),
  lastPass: z.iso.datetime().transform(Date.parse).optional(),
  failure: z.string().optional(),
  conflictCount: z.int(),
  conflicts: z.array(z.string()),
  closed: z.record(z.string(), z.string()),
  kept: z.record(z.string(), z.object({ why: z.string(), for: z.array(z.string()) })).optional(),
  foreign: z.array(z.string()).optional(),
  blocked: z.array(z.string()).optional(),
  seen: z.array(z.string()).optional(),
  refills: z.array(z.enum(['ipv4', 'ipv6'])).optional(),
  otherClusters: z.record(z.string().regex(/^\w+$/), z.int()).optional(),
})

/** An annotation that does not fit the schema counts as none. */
export function readNetBoxReport(text: string | undefined): NetBoxReport | undefined {
  try {
    return text === undefined ? undefined : reportSchema.safeParse(JSON.parse(text)).data
  } catch {
    return undefined
  }
}

export function netBoxReportText(report: NetBoxReport): string {
  const { pool, lastPass, failure, conflictCount, conflicts, closed, seen } = report
  const time = lastPass === undefined ? undefined : new Date(lastPass).toISOString()
  const [kept, otherClusters] = [report.kept, report.otherClusters].map(unlessEmpty)
  const [foreign, blocked, refills] = [report.foreign, report.blocked, report.refills].map(unlessEmpty)
  const lists = { closed, kept, foreign, blocked, seen, refills }
  return JSON.stringify({ pool, lastPass: time, failure, conflictCount, conflicts, ...lists, otherClusters })
}

const unlessEmpty = (entries: object = {}): object | undefined => (Object.keys(entries).length > 0 ? entries : undefined)
