/** The use of each pool, and the holders of its addresses, as a value. `-o json` prints it. */
import { capacity, compareIps, type Holding, type Pool, poolCounters, rebuildAddressIndex } from '@clarion/core'
import { cidrText, type Family, familyOf } from '@clarion/inet'
import { didYouMean } from '@clarion/kube'
import type { ClusterConnection } from '../cluster/connection.ts'
import { type Decided, indexedFacts } from '../cluster/decide.ts'
import { CommandRefused } from '../output/answer.ts'
import type { Paint } from '../output/paint.ts'
import { table } from '../output/table.ts'
import { timeText } from '../output/times.ts'

export interface PoolReports {
  readonly pools: readonly PoolReport[]
  /** Objects that cannot be read: a missing pool may be among them. */
  readonly notes: readonly string[]
}

export interface PoolReport {
  readonly pool: string
  readonly addresses: readonly string[]
  readonly autoAssign: boolean
  /** Pinned to namespaces or Services. */
  readonly pinned: boolean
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
  /** Reserved, and not used. */
  readonly reserved: Count
  /** Available to every Service; in the end also resting ones, unless the cool-down is strict. */
  readonly free: Count
}

/** A number; above 2^53 its digits. */
export type Count = number | string

export interface HolderReport {
  readonly address: string
  readonly services: readonly string[]
  /** Claimed, Releasing; Resting: for this Service; Shown: only a status has it, and no claim. */
  readonly state: 'Claimed' | 'Releasing' | 'Resting' | 'Shown'
  /** The pool of the resting address. */
  readonly until?: string
}

/** The reports of the pools with these names, or of all pools. */
export function poolReports(
  { facts, unknownNames }: ClusterConnection,
  { config, faults }: Pick<Decided, 'config' | 'faults'>,
  lbClass: string | undefined,
  names: readonly string[],
): PoolReports {
  if (config === undefined)
    throw new CommandRefused(`The configuration has faults, so its pools cannot be counted: ${faults[0]?.message}.`)
  const index = rebuildAddressIndex({ ...indexedFacts(facts), config, lbClass })
  const pools = [...(index.pools?.all() ?? [])]
  const known = pools.map(({ name }) => name)
  const unknown = names.find((name) => !known.includes(name))
  if (unknown !== undefined)
    throw new CommandRefused(`There is no IPAddressPool ${JSON.stringify(unknown)}${didYouMean(unknown, known) || '.'}`)
  const holdings = Map.groupBy(index.holdings(), ({ pool }) => pool)
  const wanted = pools.filter(({ name }) => names.length === 0 || names.includes(name))
  return {
    pools: wanted.map((pool) => report(pool, holdings.get(pool.name) ?? [])),
    notes: [...facts.faults.map(({ where, message }) => `${where}: ${message}`), ...unknownNames],
  }
}

function report(pool: Pool, holdings: readonly Holding[]): PoolReport {
  const families = (['ipv4', 'ipv6'] as const).filter((family) => pool.has(family))
  const releasing = holdings.filter(isReleasing)
  const { availableIPv4, availableIPv6 } = poolCounters(pool)
  return {
    pool: pool.name,
    addresses: pool.view.cidrs.map(cidrText),
    autoAssign: pool.view.autoAssign,
    pinned: pool.view.allocation !== undefined,
    families: families.map((family) => {
      const [size, used] = [capacity(pool, family), BigInt(pool.inUse(family))]
      const free = family === 'ipv4' ? availableIPv4 : availableIPv6
      const leaving = releasing.filter(({ ip }) => familyOf(ip) === family)
      const counts = { size: count(size), used: count(used), releasing: leaving.length, resting: pool.resting(family) }
      return { family, ...counts, reserved: count(pool.reservedUnused(family)), free: count(free) }
    }),
    holders: holdings.toSorted((a, b) => compareIps(a.ip, b.ip)).map(holderOf),
  }
}

function holderOf(holding: Holding): HolderReport {
  const { ip, claim, shownBy } = holding
  if (claim?.rest !== undefined && shownBy.length === 0) {
    const { for: whose, until } = claim.rest
    return { address: ip, services: whose === undefined ? [] : [whose], state: 'Resting', until: timeText(until) }
  }
  const claimants = claim?.holders.map(({ service }) => service) ?? []
  const state = claim === undefined ? 'Shown' : isReleasing(holding) ? 'Releasing' : 'Claimed'
  return { address: ip, services: claimants.length > 0 ? claimants : shownBy, state }
}

const isReleasing = ({ claim }: Holding): boolean => claim?.phase === 'Releasing'
const count = (n: bigint): Count => (n <= BigInt(Number.MAX_SAFE_INTEGER) ? Number(n) : String(n))

const BAR = 10
const MUCH = 0.9 // from here on it is printed in red

/** A table with a bar for each pool; `wide` adds the holders. `namespace`: Clarion's. */
export function renderPools({ pools, notes }: PoolReports, wide: boolean, namespace: string, paint: Paint): string {
  const answer = pools.length === 0 ? `There are no address pools in the namespace ${namespace}.\n` : tables(pools, wide, paint)
  return [answer, ...(notes.length > 0 ? ['\n', ...notes.map((note) => `${note}\n`)] : [])].join('')
}

function tables(reports: readonly PoolReport[], wide: boolean, paint: Paint): string {
  const rows = reports.flatMap(({ pool, families, autoAssign, pinned, addresses }) =>
    families.map(({ family, size, used, releasing, resting, reserved, free }) => {
      const whose = [autoAssign ? 'yes' : 'no', pinned ? 'some' : 'all']
      const counts = [size, used, releasing, resting, reserved, free].map(short)
      return [pool, family, ...counts, bar({ used, resting, size }, paint), ...whose, ...(wide ? [addresses.join(',')] : [])]
    }),
  )
  const head = [
    'POOL',
    'FAMILY',
    'SIZE',
    'USED',
    'RELEASING',
    'RESTING',
    'RESERVED',
    'FREE',
    'FULL',
    'AUTO',
    'FOR',
    ...(wide ? ['ADDRESSES'] : []),
  ]
  const holders = reports.flatMap(({ pool, holders }) =>
    holders.map(({ address, services, state, until }) => {
      const how = until === undefined ? state : `${state} until ${until}`
      return [address, pool, services.join(', ') || '-', how]
    }),
  )
  if (!wide) return table(head, rows)
  return `${table(head, rows)}\n${holders.length === 0 ? 'No address is in use.\n' : table(['ADDRESS', 'POOL', 'SERVICE', 'STATE'], holders)}`
}

/** Used `#`, resting `~`; a single address of many is visible too. */
function bar({ used, resting, size }: Record<'used' | 'resting' | 'size', Count>, paint: Paint): string {
  const share = Number(size) === 0 ? 1 : Number(used) / Number(size)
  const cells = (n: number) => Math.min(BAR, Math.ceil(n * BAR))
  const filled = cells(share)
  const rests =
    Number(resting) === 0 ? 0 : Math.min(BAR - filled, Math.max(1, cells(share + Number(resting) / Number(size)) - filled))
  const text = `${'#'.repeat(filled)}${'~'.repeat(rests)}${'.'.repeat(BAR - filled - rests)} ${Math.floor(share * 100)}%`
  return share >= MUCH ? paint.bad(text) : text
}

/** The digits of an IPv6 pool are of no use. */
const short = (count: Count): string => (typeof count === 'number' ? String(count) : Number(count).toExponential(0))
