/**
 * Prepares the UI's map of a pool. A small pool gets a grid with a cell per address. A large one gets a table of "stretches",
 * which are consecutive addresses in the same state.
 */
import {
  type AddressUse,
  addressesOfStretch,
  type PlannedAddress,
  type PoolPlan,
  type PoolView,
  type Stretch,
} from '@clarion/core'
import { type AddressRow, describePoolUsers, describeRow, rangeText, toAddressRow } from '@clarion/diagnosis'
import { type Cell, formatCount, type MapStretch, type PoolRow, STATE_WORDS, type Table } from '@clarion/ui'
import { code, link, plain, soft, tabulate } from './cells.ts'

export const FAMILY_NAMES = { ipv4: 'IPv4', ipv6: 'IPv6' }
const MAX_GRID_ADDRESSES = 256
/** Each range of a grid takes two lines, so a pool with more gets a table. */
const MAX_GRID_RANGES = 8
/** A stretch is split at the addresses that avoidBuggyIPs leaves out, unless it spans more than a /16. */
const MAX_SPLIT_ADDRESSES = 65_536n
const MAX_STRETCHES = 6
const MAX_RANGES = 3

/** Returns one row per IP family, with counts and a map. */
export const mapPool = (plan: PoolPlan): readonly PoolRow[] => describePool(plan, { hasMap: true })
/** Returns one row per IP family, with counts only. */
export const countPool = (plan: PoolPlan): readonly PoolRow[] => describePool(plan, { hasMap: false })

function describePool(plan: PoolPlan, { hasMap }: { readonly hasMap: boolean }): readonly PoolRow[] {
  const { view: pool, ranges, counts, available } = plan
  return Array.from(counts, ([family, count]) => {
    const familyRanges = ranges.filter((range) => range.family === family)
    const stretches = hasMap ? familyRanges.flatMap((range) => range.stretches) : []
    const size = Object.values(count).reduce((sum, n) => sum + n)
    const isSmall = size <= MAX_GRID_ADDRESSES && familyRanges.length <= MAX_GRID_RANGES
    const teams = describePoolUsers(pool)
    const rangeTexts = familyRanges.slice(0, MAX_RANGES).map(({ written }) => written)
    if (familyRanges.length > MAX_RANGES) rangeTexts.push('…')
    const about = [rangeTexts.join(', ')]
    if (teams.length > 0) about.push(`for ${teams.join(', ')}`)
    if (!pool.autoAssign) about.push('only on request')
    const { used, reserved, excluded, cluster, free } = count
    return {
      name: pool.name,
      family: counts.size > 1 ? FAMILY_NAMES[family] : null,
      about: about.join(' · '),
      counts: {
        used: Number(used),
        reserved: Number(reserved),
        excluded: Number(excluded),
        'cool-down': Number(count['cool-down']),
        cluster: Number(cluster),
        free: Number(free),
      },
      available: Number(available[family].count),
      grid: (hasMap && isSmall ? familyRanges : []).map((range) => ({
        written: range.written,
        stretches: range.stretches.map((stretch) => mapStretch(stretch, pool)),
      })),
      stretches: tabulateStretches(
        `Addresses of ${pool.name}`,
        pool,
        isSmall ? [] : joinNeighbours(stretches, ['used', 'cool-down']),
        MAX_STRETCHES,
      ),
    }
  })
}

const mapStretch = (stretch: Stretch, pool: PoolView): MapStretch => ({
  state: stretch.state,
  addresses: [...addressesOfStretch(stretch, pool)],
  note: [...stretch.services, describeRow(toAddressRow({ pool, stretch }))].filter((part) => part !== '').join(', '),
})

/** Splits a stretch where avoidBuggyIPs leaves out .255 and .0, so that each part names only addresses that a Service can get. */
function splitAtAvoided(stretch: Stretch): readonly Stretch[] {
  const { first, last, size } = stretch
  const spanned = last - first + 1n
  if (size === spanned || spanned > MAX_SPLIT_ADDRESSES) return [stretch]
  const parts: Stretch[] = []
  // A stretch neither begins nor ends with an avoided address.
  for (let start = first; start <= last; start = (start | 0xffn) + 2n) {
    const lastOfBlock = (start | 0xffn) - 1n
    const end = lastOfBlock < last ? lastOfBlock : last
    parts.push({ ...stretch, first: start, last: end, size: end - start + 1n })
  }
  return parts
}

const isDeclined = ({ holding }: Stretch): boolean => holding?.claim?.cooldown?.declinedTo !== undefined

/** Neighbouring addresses in one of `states` become one stretch, with the Services of its first address. A declined one keeps its row. */
export function joinNeighbours(stretches: readonly Stretch[], states: readonly AddressUse[]): readonly Stretch[] {
  const joined: Stretch[] = []
  const mayJoin = (stretch: Stretch): boolean => states.includes(stretch.state) && !isDeclined(stretch)
  for (const next of stretches) {
    const previous = joined.at(-1)
    const follows = previous?.state === next.state && previous.last + 1n === next.first && mayJoin(previous) && mayJoin(next)
    if (!follows || previous.reservation !== next.reservation) joined.push(next)
    else joined[joined.length - 1] = { ...previous, last: next.last, size: previous.size + 1n, holding: undefined }
  }
  return joined
}

export function tabulateStretches(title: string, pool: PoolView | undefined, stretches: readonly Stretch[], max?: number): Table {
  return tabulate(title, stretches.flatMap(splitAtAvoided), (stretch) => describeStretch({ pool, stretch }), max)
}

/** Returns the table row of a stretch. Addresses that are used or in cool-down link to the details that list their Services. */
function describeStretch(entry: PlannedAddress): readonly Cell[] {
  const row = toAddressRow(entry)
  const addresses = row.state === 'used' || row.state === 'cool-down' ? link('address', rangeText(row)) : code(rangeText(row))
  const count = row.count === 1 ? '' : `${formatCount(Number(row.count))} `
  return [addresses, plain(`${count}${STATE_WORDS[row.state]}`), describeHolders(row)]
}

function describeHolders(row: AddressRow): Cell {
  const [service, ...sharers] = row.services
  if (service === undefined) return soft(describeRow(row))
  if (row.state === 'cool-down' && row.count === 1) return { ...link('service', service), after: describeRow(row) }
  return { ...link('service', service), ...((row.count !== 1 || sharers.length > 0) && { after: 'and others' }) }
}

/** Returns a phrase such as "excluded, reservation printers". */
export function describeAddressUse(entry: PlannedAddress): string {
  const row = toAddressRow(entry)
  return [STATE_WORDS[row.state], describeRow(row)].filter((part) => part !== '').join(', ')
}
