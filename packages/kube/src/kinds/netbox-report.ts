/** The annotation in which `clarion netbox` reports on its exclusion, as JSON. Earlier releases ignore it. */
import type { NetBoxReport } from '@clarion/core'
import * as z from 'zod'

export const NETBOX_REPORT = 'status.clarion.dev/netbox'

const report = z.object({
  pool: z.string(),
  lastPass: z.iso.datetime().transform(Date.parse).optional(),
  failure: z.string().optional(),
  conflictCount: z.int(),
  conflicts: z.array(z.string()),
  closed: z.record(z.string(), z.string()),
  kept: z.record(z.string(), z.object({ why: z.string(), for: z.array(z.string()) })).optional(),
  otherClusters: z.record(z.string().regex(/^\w+$/), z.int()).optional(),
})

/** An annotation that does not fit the schema counts as none. */
export function readNetBoxReport(text: string | undefined): NetBoxReport | undefined {
  try {
    return text === undefined ? undefined : report.safeParse(JSON.parse(text)).data
  } catch {
    return undefined
  }
}

export function netBoxReportText(written: NetBoxReport): string {
  const { pool, lastPass, failure, conflictCount, conflicts, closed } = written
  const time = lastPass === undefined ? undefined : new Date(lastPass).toISOString()
  const [kept, otherClusters] = [written.kept, written.otherClusters].map(unlessEmpty)
  return JSON.stringify({ pool, lastPass: time, failure, conflictCount, conflicts, closed, kept, otherClusters })
}

const unlessEmpty = (entries: object = {}): object | undefined => (Object.keys(entries).length > 0 ? entries : undefined)
