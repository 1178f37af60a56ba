/** `clarion pools` reports how full each pool is, and who holds its addresses. `-o json` prints PoolReports. */
import { compareIps, type PoolPlan, type Stretch } from '@clarion/core'
import {
  type AddressRow,
  type Count,
  describePoolUsers,
  type PoolSurvey,
  type Reason,
  renderHeldRelease,
  shortCount,
  timeText,
  toAddressRow,
  toCount,
} from '@clarion/diagnosis'
import { cidrText, type Family, type Ip } from '@clarion/inet'
import type { Paint } from '../output/paint.ts'
import { table } from '../output/table.ts'
import { listStretches, tabulateAddresses } from './addresses.ts'

export interface PoolReports {
  readonly pools: readonly PoolReport[]
  /** The rows of `clarion addresses`. */
  readonly plan: readonly AddressRow[]
  /** Set while the controller waits for the operator to confirm that many Services may lose their addresses. */
  readonly held: Reason | null
  /** Remarks on the report, such as objects that cannot be read. A missing pool may be one of those. */
  readonly notes: readonly string[]
}

export interface PoolReport {
  readonly pool: string
  /** The pool's addresses as CIDRs. */
  readonly addresses: readonly string[]
  /** The entries of spec.addresses as they were typed. */
  readonly ranges: readonly string[]
  readonly autoAssign: boolean
  /** Whether spec.serviceAllocation restricts ("pins") the pool to some namespaces or Services. */
  readonly pinned: boolean
  /** The namespaces and Services that the pool is pinned to. */
  readonly for: readonly string[]
  readonly families: readonly FamilyReport[]
  /** The addresses in use or in cooldown, in ascending order. */
  readonly holders: readonly HolderReport[]
}

export interface FamilyReport {
  readonly family: Family
  readonly size: Count
  readonly used: Count
  /** The number of addresses that are being released. They also count as `used`. */
  readonly releasing: Count
  /**
   * Addresses in cooldown, which are kept for their former Service. Others get them last, or not at all if the cooldown is
   * strict.
   */
  readonly resting: Count
  /** Addresses that are reserved or excluded, and not in use. */
  readonly reserved: Count
  /** The number of new Services that get an address. Those in cooldown count too, unless the cooldown is strict. */
  readonly free: Count
}

export interface HolderReport {
  readonly address: string
  readonly services: readonly string[]
  /** Resting: the address is in cooldown for this Service. Shown: a Service's status has it, but there is no AddressClaim. */
  readonly state: 'Claimed' | 'Releasing' | 'Resting' | 'Shown'
  /** The end of the cool-down. */
  readonly until?: string
}

export function poolReports({ plan, held, notes }: PoolSurvey): PoolReports {
  return { pools: plan.pools.map(reportPool), plan: listStretches({ plan }).map(toAddressRow), held, notes }
}

/** A pool's size is capped at the largest int64, as in its status. */
const MAX_COUNT = 2n ** 63n - 1n
const capCount = (n: bigint): bigint => (n < MAX_COUNT ? n : MAX_COUNT)

function reportPool({ view: pool, ranges, counts, available }: PoolPlan): PoolReport {
  // A stretch is a run of consecutive addresses in the same state.
  const stretches = ranges.flatMap((range) => range.stretches)
  return {
    pool: pool.name,
    addresses: pool.cidrs.map(cidrText),
    ranges: pool.written,
    autoAssign: pool.autoAssign,
    pinned: pool.allocation !== undefined,
    for: describePoolUsers(pool),
    families: Array.from(counts, ([family, count]) => {
      const size = Object.values(count).reduce((sum, n) => sum + n)
      const reserved = count.reserved + count.excluded
      return {
        family,
        size: toCount(capCount(size)),
        used: toCount(count.used),
        releasing: stretches.filter((stretch) => stretch.family === family && isReleasing(stretch)).length,
        resting: toCount(count['cool-down']),
        reserved: toCount(reserved),
        free: toCount(available[family].count),
      }
    }),
    holders: stretches.flatMap(reportHolder).sort((a, b) => compareIps(a.address, b.address)),
  }
}

function reportHolder(stretch: Stretch): readonly (HolderReport & { readonly address: Ip })[] {
  const { holding, services, state } = stretch
  if (holding === undefined) return []
  const { ip: address, claim } = holding
  if (state === 'cool-down') return [{ address, services, state: 'Resting', until: timeText(claim?.cooldown?.until ?? 0) }]
  if (claim === undefined) return [{ address, services, state: 'Shown' }]
  return [{ address, services, state: isReleasing(stretch) ? 'Releasing' : 'Claimed' }]
}

const isReleasing = ({ holding }: Stretch): boolean => holding?.claim?.phase === 'Releasing'

const BAR_WIDTH = 10
const RED_FROM_PERCENT = 90

/** Renders a table with a usage bar for each pool. `wide` adds the addresses, and `namespace` is Clarion's. */
export function renderPools({ pools, plan, held, notes }: PoolReports, wide: boolean, namespace: string, paint: Paint): string {
  return [
    renderHeldRelease(held),
    pools.length === 0 ? `There are no address pools in the namespace ${namespace}.\n` : tabulatePools(pools, wide, paint),
    wide && plan.length > 0 ? `\n${tabulateAddresses(plan)}` : '',
    ...(notes.length > 0 ? ['\n', ...notes.map((note) => `${note}\n`)] : []),
  ].join('')
}

const HEAD = ['POOL', 'FAMILY', 'SIZE', 'USED', 'RELEASING', 'COOL-DOWN', 'RESERVED', 'FREE', 'FULL', 'AUTO', 'FOR']

function tabulatePools(reports: readonly PoolReport[], wide: boolean, paint: Paint): string {
  const rows = reports.flatMap(({ pool, families, autoAssign, for: teams, ranges }) =>
    families.map((usage) => {
      const counts = [usage.size, usage.used, usage.releasing, usage.resting, usage.reserved, usage.free].map(shortCount)
      const accessCells = [autoAssign ? 'yes' : 'no', teams.join(', ') || 'all']
      const familyRanges = ranges.filter((range) => range.includes('.') === (usage.family === 'ipv4'))
      return [pool, usage.family, ...counts, drawBar(usage, paint), ...accessCells, ...(wide ? [familyRanges.join(',')] : [])]
    }),
  )
  return table(wide ? [...HEAD, 'ADDRESSES'] : HEAD, rows)
}

/**
 * Draws a bar such as `###=~..... 40%`: used, reserved, in cooldown, unused. Each part is rounded up, so that a single address
 * shows too. The percentage counts what is not free.
 */
function drawBar({ used, reserved, resting, free, size }: FamilyReport, paint: Paint): string {
  let bar = ''
  let sum = 0
  for (const [sign, count] of Object.entries({ '#': Number(used), '=': Number(reserved), '~': Number(resting) })) {
    sum += count
    if (count > 0) bar = bar.padEnd(Math.max(bar.length + 1, Math.ceil((BAR_WIDTH * sum) / Number(size))), sign)
  }
  const percent = Number(free) === 0 ? 100 : Number((100n * (BigInt(size) - BigInt(free))) / BigInt(size))
  const text = `${bar.slice(0, BAR_WIDTH).padEnd(BAR_WIDTH, '.')} ${percent}%`
  return percent >= RED_FROM_PERCENT ? paint.bad(text) : text
}
