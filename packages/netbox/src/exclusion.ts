/** Fits the closed and the kept addresses of a pool into one AddressReservation. */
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
  /** So many open addresses are excluded only because the reservation is full. */
  readonly lost: bigint
}

/**
 * `closures` are sorted, and lie in `addresses`. If they are too many, the smallest gaps between them are closed too. A gap with a spare
 * address closes last, and a gap that leaves the pool never does, because another pool may have its addresses.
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
  const filled = gaps.sort((a, b) => Number(a.hasSpare) - Number(b.hasSpare) || Number(a.size - b.size)).slice(0, excess)
  const joining = new Set(filled.map(({ next }) => next))
  const entries: { readonly head: Closure; readonly last: bigint }[] = []
  for (const next of closures) entries.push({ head: (joining.has(next) && entries.pop()?.head) || next, last: next.last })
  const closed = entries.map(({ head, last }) => [
    spanText({ ...head, last }),
    last === head.last ? head.why : `one of several records or ranges, the first ${head.why}`,
  ])
  return { closed: Object.fromEntries(closed), lost: filled.reduce((sum, { size }) => sum + size, 0n) }
}

/** Lists the closures as few ranges. A gap with an address of `spared` closes last. */
export function fitRanges(
  pool: string,
  addresses: readonly Span[],
  closures: readonly Span[],
  spared: readonly Span[],
): readonly string[] {
  const joined = joinSpans(closures).map((span) => closure(span, ''))
  return joined.length === 0 ? [] : Object.keys(fitExclusion(pool, addresses, joined, spared).closed)
}

/** `kept` is sorted. Those that do not fit lose their Services, and are joined like closed ones. */
export function fitKept(
  pool: string,
  addresses: readonly Span[],
  kept: readonly (Span & KeptEntry)[],
  spares: readonly Span[],
): Readonly<Record<string, KeptEntry>> {
  const fitted: Record<string, KeptEntry> = {}
  const others: Closure[] = []
  let bytes = 0
  for (const closure of kept) {
    const entry = { why: closure.why, for: closure.for }
    bytes += Buffer.byteLength(JSON.stringify([spanText(closure), entry]))
    if (bytes > MAX_KEPT_BYTES) others.push(closure)
    else fitted[spanText(closure)] = entry
  }
  const joined = others.length === 0 ? {} : fitExclusion(pool, addresses, others, spares).closed
  for (const range of Object.keys(joined)) fitted[range] = { why: 'among many edited records', for: [] }
  return fitted
}

/**
 * A reservation needs an entry, and it must exist to record the passes. So it lists an address of the discard prefix 100::/64 (RFC 6666).
 * Each pool has its own, or the reservations would report a conflict with each other.
 */
function placeholderOf(pool: string): string {
  return ipFromInt((0x100n << 112n) + createHash('sha256').update(pool).digest().readBigUInt64BE(), 'ipv6')
}
