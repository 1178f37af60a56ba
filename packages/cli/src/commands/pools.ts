/** The use of each pool, and the holders of its addresses, as a value. `-o json` prints it. */
import { compareIps, type PoolPlan, type Stretch } from '@clarion/core'
import {
  type AddressRow,
  type Count,
  listTeams,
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
  /** A mass release that waits for its confirmation. */
  readonly held: Reason | null
  /** Objects that cannot be read: a missing pool may be among them. */
  readonly notes: readonly string[]
}

export interface PoolReport {
  readonly pool: string
  /** CIDRs. */
  readonly addresses: readonly string[]
  /** The entries of spec.addresses as they were typed. */
  readonly ranges: readonly string[]
  readonly autoAssign: boolean
  /** Pinned to namespaces or Services. */
  readonly pinned: boolean
  /** The namespaces and Services that it is pinned to. */
  readonly for: readonly string[]
  readonly families: readonly FamilyReport[]
  /** In order of address. */
  readonly holders: readonly HolderReport[]
}

export interface FamilyReport {
  readonly family: Family
  readonly size: Count
  readonly used: Count
  /** Part of the used ones: being released. */
  readonly releasing: Count
  /** Released and kept for the former Service: others get them last, or never in strict mode. */
  readonly resting: Count
  /** Reserved or excluded, and not used. */
  readonly reserved: Count
  /** Available to every Service; in the end also addresses in cooldown, unless the cooldown is strict. */
  readonly free: Count
}

export interface HolderReport {
  readonly address: string
  readonly services: readonly string[]
  /** Claimed, Releasing; Resting: for this Service; Shown: only a status has it, and no claim. */
  readonly state: 'Claimed' | 'Releasing' | 'Resting' | 'Shown'
  /** The end of the cool-down. */
  readonly until?: string
}

export function poolReports({ plan, held, notes }: PoolSurvey): PoolReports {
  return { pools: plan.pools.map(reportPool), plan: listStretches({ plan }).map(toAddressRow), held, notes }
}

/** The status of a pool has no larger number. */
const MAX_COUNT = 2n ** 63n - 1n
const capCount = (n: bigint): bigint => (n < MAX_COUNT ? n : MAX_COUNT)

function reportPool({ view, ranges, counts }: PoolPlan): PoolReport {
  const stretches = ranges.flatMap((range) => range.stretches)
  return {
    pool: view.name,
    addresses: view.cidrs.map(cidrText),
    ranges: view.written,
    autoAssign: view.autoAssign,
    pinned: view.allocation !== undefined,
    for: listTeams(view),
    families: Array.from(counts, ([family, count]) => {
      const size = Object.values(count).reduce((sum, n) => sum + n)
      const reserved = count.reserved + count.excluded
      const taken = count.used + (view.cooldown?.strict ? count['cool-down'] : 0n)
      return {
        family,
        size: toCount(capCount(size)),
        used: toCount(count.used),
        releasing: stretches.filter((stretch) => stretch.family === family && isReleasing(stretch)).length,
        resting: toCount(count['cool-down']),
        reserved: toCount(reserved),
        free: toCount(capCount(size - reserved) - taken),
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
  return [{ address, services, state: claim === undefined ? 'Shown' : isReleasing(stretch) ? 'Releasing' : 'Claimed' }]
}

const isReleasing = ({ holding }: Stretch): boolean => holding?.claim?.phase === 'Releasing'

const BAR = 10
const MUCH_PERCENT = 90 // from here on it is printed in red

/** A table with a bar for each pool; `wide` adds the addresses. `namespace`: Clarion's. */
export function renderPools({ pools, plan, held, notes }: PoolReports, wide: boolean, namespace: string, paint: Paint): string {
  return [
    renderHeldRelease(held),
    pools.length === 0 ? `There are no address pools in the namespace ${namespace}.\n` : tabulatePools(pools, wide, paint),
    wide && plan.length > 0 ? `\n${tabulateAddresses(plan)}` : '',
    ...(notes.length > 0 ? ['\n', ...notes.map((note) => `${note}\n`)] : []),
  ].join('')
}

const HEAD = ['POOL', 'FAMILY', 'SIZE', 'USED', 'RELEASING', 'RESTING', 'RESERVED', 'FREE', 'FULL', 'AUTO', 'FOR']

function tabulatePools(reports: readonly PoolReport[], wide: boolean, paint: Paint): string {
  const rows = reports.flatMap(({ pool, families, autoAssign, for: teams, ranges }) =>
    families.map((usage) => {
      const counts = [usage.size, usage.used, usage.releasing, usage.resting, usage.reserved, usage.free].map(shortCount)
      const whose = [autoAssign ? 'yes' : 'no', teams.join(', ') || 'all']
      const own = ranges.filter((range) => range.includes('.') === (usage.family === 'ipv4'))
      return [pool, usage.family, ...counts, drawBar(usage, paint), ...whose, ...(wide ? [own.join(',')] : [])]
    }),
  )
  return table(wide ? [...HEAD, 'ADDRESSES'] : HEAD, rows)
}

/** Used `#`, reserved `=`, in cooldown `~`. A single address of many is visible too. The percentage counts what is not free. */
function drawBar({ used, reserved, resting, free, size }: FamilyReport, paint: Paint): string {
  let [bar, sum] = ['', 0]
  for (const [sign, count] of Object.entries({ '#': Number(used), '=': Number(reserved), '~': Number(resting) })) {
    sum += count
    if (count > 0) bar = bar.padEnd(Math.max(bar.length + 1, Math.ceil((BAR * sum) / Number(size))), sign)
  }
  const percent = Number(free) === 0 ? 100 : Number((100n * (BigInt(size) - BigInt(free))) / BigInt(size))
  const text = `${bar.slice(0, BAR).padEnd(BAR, '.')} ${percent}%`
  return percent >= MUCH_PERCENT ? paint.bad(text) : text
}
