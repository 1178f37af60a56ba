/**
 * Fits a pool's lists into the size limits of its "exclusion", the AddressReservation that the sync writes. "Closed" IPs, which
 * NetBox forbids, go into its spec. "Kept" IPs, which are just not assigned automatically, go into its annotation.
 */
import { createHash } from 'node:crypto'
import { joinSpans, type KeptEntry, type Span, spanSize, spansWithin, spanText } from '@clarion/core'
import { ipFromInt } from '@clarion/inet'
import { MAX_RESERVED_ADDRESSES } from '@clarion/kinds'
import { CommandRefused } from '@clarion/program'
import { type Closure, closure } from './openings.ts'
import { contains } from './read-netbox.ts'

/** The annotations of an object can have 256 KiB together, and the report has other parts too. */
const MAX_KEPT_BYTES = 100_000

export interface Exclusion {
  /** Each entry of spec.addresses, and why NetBox closes it. */
  readonly closed: Readonly<Record<string, string>>
  /** How many available IPs are excluded too, because entries had to be merged. */
  readonly lost: bigint
}

/**
 * Turns sorted `closures` within the pool's `addresses` into the entries of the reservation. If there are too many, it merges
 * those with the smallest gaps, which excludes the gaps too. A gap with one of the `spares` is filled last. A gap that leaves the
 * pool is never filled, because its IPs may belong to another pool.
 */
export function fitExclusion(
  pool: string,
  addresses: readonly Span[],
  closures: readonly Closure[],
  spares: readonly Span[],
): Exclusion {
  if (closures.length === 0) return { closed: { [placeholderOf(pool)]: 'nothing; this entry is a placeholder' }, lost: 0n }
  const ranges = joinSpans(addresses)
  const gaps = closures.flatMap((next, i) => {
    const before = closures[i - 1]
    if (before?.family !== next.family) return []
    const withEnds = { family: next.family, first: before.last, last: next.first }
    if (!spansWithin(ranges, withEnds).some((part) => contains(part, withEnds))) return []
    return { next, size: spanSize(withEnds) - 2n, hasSpare: spares.some((spare) => contains(withEnds, spare)) }
  })
  const excess = Math.max(0, closures.length - MAX_RESERVED_ADDRESSES)
  if (excess > gaps.length)
    throw new CommandRefused(
      `NetBox has unavailable addresses in more than ${MAX_RESERVED_ADDRESSES} separate ranges of the pool ${pool}.`,
    )
  const filledGaps = gaps.sort((a, b) => Number(a.hasSpare) - Number(b.hasSpare) || Number(a.size - b.size)).slice(0, excess)
  const joinsPrevious = new Set(filledGaps.map(({ next }) => next))
  const entries: { readonly head: Closure; readonly last: bigint }[] = []
  for (const next of closures) {
    const previous = joinsPrevious.has(next) ? entries.pop() : undefined
    entries.push({ head: previous?.head ?? next, last: next.last })
  }
  const closed = entries.map(({ head, last }) => [
    spanText({ ...head, last }),
    last === head.last ? head.why : `one of several records or ranges, the first ${head.why}`,
  ])
  return { closed: Object.fromEntries(closed), lost: filledGaps.reduce((sum, { size }) => sum + size, 0n) }
}

/** Formats the closures as a bounded list of ranges, merged as in `fitExclusion`. A gap with an IP of `keepOpen` is filled last. */
export function fitRanges(
  pool: string,
  addresses: readonly Span[],
  closures: readonly Span[],
  keepOpen: readonly Span[],
): readonly string[] {
  const joined = joinSpans(closures).map((span) => closure(span, ''))
  return joined.length === 0 ? [] : Object.keys(fitExclusion(pool, addresses, joined, keepOpen).closed)
}

/** Fits the sorted `kept` entries into the annotation. Those beyond MAX_KEPT_BYTES are merged into ranges, without their Services. */
export function fitKept(
  pool: string,
  addresses: readonly Span[],
  kept: readonly (Span & KeptEntry)[],
  spares: readonly Span[],
): Readonly<Record<string, KeptEntry>> {
  const fitted: Record<string, KeptEntry> = {}
  const overflow: Closure[] = []
  let bytes = 0
  for (const closure of kept) {
    const entry = { why: closure.why, for: closure.for }
    bytes += Buffer.byteLength(JSON.stringify([spanText(closure), entry]))
    if (bytes > MAX_KEPT_BYTES) overflow.push(closure)
    else fitted[spanText(closure)] = entry
  }
  const joined = overflow.length === 0 ? {} : fitExclusion(pool, addresses, overflow, spares).closed
  for (const range of Object.keys(joined)) fitted[range] = { why: 'among many edited records', for: [] }
  return fitted
}

/**
 * Returns the entry for an exclusion with nothing to exclude, which must still exist to record the syncs, and cannot be empty. It
 * is an IP of the discard prefix 100::/64 (RFC 6666). Each pool has its own, or the reservations would conflict with each other.
 */
function placeholderOf(pool: string): string {
  return ipFromInt((0x100n << 112n) + createHash('sha256').update(pool).digest().readBigUInt64BE(), 'ipv6')
}
