/** The order of the pools on the page: first by what needs attention, then by use. */
import { countOf, type ListedPool, type PoolRow } from '@clarion/ui'
import { mapPool } from './address-map.ts'
import type { Survey } from './survey.ts'

const FIRST_UNFOLDED = 4
/** A row of small, full pools must not fold the busiest ones away. */
const BUSIEST_UNFOLDED = 2
const NEARLY_FULL = 0.9

/** Returns undefined if the pools cannot be counted. */
export function listPools({ allocation: { pools }, services }: Survey): readonly ListedPool[] | undefined {
  if (pools === undefined) return undefined
  const unanswered = Map.groupBy(services.unanswered, ({ ips: [ip] }) => ip && pools.index.poolAt(ip)?.name)
  const evaluated = pools.rows.map((row) => ({ row, ...evaluatePool(row, unanswered.get(row.name)?.length ?? 0) }))
  const byUse = evaluated.sort((a, b) => b.row.counts.used - a.row.counts.used)
  const ordered = byUse.toSorted((a, b) => b.urgency - a.urgency)
  const unfolded = new Set([...ordered.slice(0, FIRST_UNFOLDED), ...byUse.slice(0, BUSIEST_UNFOLDED)].map(({ row }) => row.name))
  const mapped = pools.plan.pools.filter(({ view }) => unfolded.has(view.name)).flatMap(mapPool)
  return ordered.map(({ row, warning }) => ({
    ...(mapped.find(({ name, family }) => name === row.name && family === row.family) ?? row),
    warning,
    isFolded: !unfolded.has(row.name),
  }))
}

function evaluatePool({ counts }: PoolRow, unanswered: number): { readonly urgency: number; readonly warning: string } {
  const size = Object.values(counts).reduce((sum, count) => sum + count)
  if (unanswered > 0) return { urgency: 3, warning: `${countOf(unanswered, 'Service')} not announced` }
  if (counts.free === 0) return { urgency: 2, warning: '' }
  return size - counts.free >= NEARLY_FULL * size ? { urgency: 1, warning: 'nearly full' } : { urgency: 0, warning: '' }
}
