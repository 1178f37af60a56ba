/**
 * `clarion addresses` lists who has which address, and what is free. Each entry is a "stretch": consecutive addresses in the same
 * state.
 */
import {
  type AddressUse,
  addressesOfStretch,
  isForNamespace,
  type PlannedAddress,
  type PoolPlan,
  spanOf,
  spansWithin,
  whyNotForNamespace,
} from '@clarion/core'
import {
  type AddressRow,
  type ClusterConnection,
  describeRow,
  type PoolSurvey,
  type Reason,
  rangeText,
  renderHeldRelease,
  shortCount,
  surveyPools,
  toAddressRow,
  toCount,
} from '@clarion/diagnosis'
import { BITS } from '@clarion/inet'
import { CommandRefused } from '@clarion/program'
import type { Format } from '../output/answer.ts'
import { table } from '../output/table.ts'

export const SHEET_FORMATS = ['csv', 'netbox'] as const
export const MAX_LISTED = 65_536

export interface AddressFilter {
  /** The names of the pools to list. An empty list means all pools. */
  readonly pools: readonly string[]
  readonly serviceNamespace?: string | undefined
  readonly state?: AddressUse | undefined
  /** If set, the list has up to this many addresses that a new Service could get, each as its own entry. */
  readonly free?: number | undefined
}

/** The output of `clarion addresses -o json`. */
export interface AddressReport {
  readonly addresses: readonly AddressRow[]
  /** Set while the controller waits for the operator to confirm that many Services may lose their addresses. */
  readonly held: Reason | null
  readonly notes: readonly string[]
}

export interface AddressList extends Pick<AddressReport, 'held' | 'notes'> {
  readonly entries: readonly PlannedAddress[]
}

export function listAddresses(connection: ClusterConnection, filter: AddressFilter): AddressList {
  const { pools: names, serviceNamespace, state, free } = filter
  const survey = surveyPools(connection, names)
  const labels = connection.facts.namespaces.get(serviceNamespace ?? '')
  const stretches = listStretches(survey).filter(
    (entry) =>
      (state === undefined || entry.stretch.state === state) &&
      (serviceNamespace === undefined || isUsableByNamespace(entry, serviceNamespace, labels ?? new Map())),
  )
  const { held, notes } = survey
  const isWhole = state === undefined && serviceNamespace === undefined
  if (free === undefined)
    return { entries: stretches, held, notes: isWhole ? [...survey.plan.pools.flatMap(noteAvailable), ...notes] : notes }
  const entries = [...splitIntoAddresses(listOffered(stretches, survey, filter, labels ?? new Map())).take(free)]
  return {
    entries,
    held,
    notes: entries.length < free ? [`Only ${entries.length} of ${free} addresses are free.`, ...notes] : notes,
  }
}

/** Says how many addresses new Services can get, if the rows of the state `free` would suggest another number. */
function noteAvailable({ view, counts, available }: PoolPlan): readonly string[] {
  return [...counts].flatMap(([family, { free }]) => {
    const { count, inCooldown } = available[family]
    if (shortCount(toCount(count)) === shortCount(toCount(free))) return []
    const cooling = inCooldown.length > 0 ? `, ${inCooldown.length} of them in cool-down` : ''
    return `Free for new Services in pool ${view.name}: ${toCount(count)} ${family} address${count === 1n ? '' : 'es'}${cooling}.`
  })
}

/**
 * Returns the stretches from which a new Service would get its address, in the allocator's order. If reservations are bound to
 * the Service's namespace, only their addresses count.
 */
export function listOffered(
  stretches: readonly PlannedAddress[],
  { index, plan }: Pick<PoolSurvey, 'index' | 'plan'>,
  { pools, serviceNamespace }: AddressFilter,
  labels: ReadonlyMap<string, string>,
): readonly PlannedAddress[] {
  const ownReservations = index.constraints.reserved
    .boundTo(serviceNamespace ?? '')
    .filter(({ expires = Infinity }) => expires > Date.now())
  const ownStretches = stretches.filter(({ stretch }) =>
    ownReservations.some((reservation) => reservation === stretch.reservation),
  )
  if (ownStretches.length > 0) return ownStretches.filter(({ stretch }) => stretch.state === 'reserved')
  // Both lists have only pools with autoAssign. `pinned` ones have a spec.serviceAllocation, and `open` ones serve all Services.
  const { pinned = [], open = [] } = index.pools ?? {}
  const poolOrder =
    pools.length > 0 ? pools : [...(serviceNamespace === undefined ? [] : pinned), ...open].map(({ name }) => name)
  const admits = ({ view }: PoolPlan): boolean =>
    serviceNamespace === undefined || whyNotForNamespace(view, serviceNamespace, labels) === undefined
  const offers = [...new Set(poolOrder)]
    .flatMap((name) => plan.pools.filter((pool) => pool.view.name === name && admits(pool)))
    .map(listAvailable)
  // All pools are tried before any gives an address that another machine may have.
  return (['ordinary', 'probablyTaken', 'declined'] as const).flatMap((kind) => offers.flatMap((offer) => offer[kind]))
}

/** Lists the available addresses of a pool. Among those in cooldown, the one that was released first comes first. */
function listAvailable({ view: pool, ranges, available }: PoolPlan) {
  const stretches = ranges.flatMap((range) => range.stretches)
  const listUnused = (state: AddressUse): readonly PlannedAddress[] =>
    stretches
      .filter((stretch) => stretch.state === state)
      .flatMap((stretch) =>
        spansWithin(available[stretch.family].open, stretch).map((span) => ({ pool, stretch: { ...stretch, ...span } })),
      )
  const byAddress = new Map(stretches.flatMap((stretch) => (stretch.holding ? [[stretch.holding.ip, stretch]] : [])))
  const cooling = [...available.ipv4.inCooldown, ...available.ipv6.inCooldown].sort((a, b) => a.cooldown.since - b.cooldown.since)
  const listCooling = (areDeclined: boolean): readonly PlannedAddress[] =>
    cooling
      .filter(({ cooldown }) => (cooldown.declinedTo !== undefined) === areDeclined)
      .flatMap(({ claim }) => byAddress.get(claim.address) ?? [])
      .map((stretch) => ({ pool, stretch }))
  return {
    ordinary: [...listUnused('free'), ...listCooling(false)],
    probablyTaken: listUnused('cluster'),
    declined: listCooling(true),
  }
}

/** Flattens the address plan. The addresses that Services use outside every pool come first. */
export function listStretches({ plan }: Pick<PoolSurvey, 'plan'>): readonly PlannedAddress[] {
  return [
    ...plan.outside.map((stretch) => ({ pool: undefined, stretch })),
    ...plan.pools.flatMap(({ view: pool, ranges }) =>
      ranges.flatMap(({ stretches }) => stretches.map((stretch) => ({ pool, stretch }))),
    ),
  ]
}

/** Whether the namespace has the addresses, or may get them. */
function isUsableByNamespace({ pool, stretch }: PlannedAddress, namespace: string, labels: ReadonlyMap<string, string>): boolean {
  const { state, services, reservation } = stretch
  if (state === 'used' || state === 'cool-down') return services.some((key) => key.startsWith(`${namespace}/`))
  if (pool === undefined || whyNotForNamespace(pool, namespace, labels) !== undefined) return false
  return reservation === undefined ? state === 'free' : isForNamespace(reservation, namespace, labels)
}

function* splitIntoAddresses(entries: readonly PlannedAddress[]): Generator<PlannedAddress> {
  for (const { pool, stretch } of entries) {
    if (pool === undefined) yield { pool, stretch }
    else for (const ip of addressesOfStretch(stretch, pool)) yield { pool, stretch: { ...stretch, ...spanOf(ip), size: 1n } }
  }
}

export const reportAddresses = ({ entries, held, notes }: AddressList): AddressReport => ({
  addresses: entries.map(toAddressRow),
  held,
  notes,
})

export function renderAddresses(list: AddressList, format: Format | (typeof SHEET_FORMATS)[number]): string {
  if (format === 'csv') return renderSheet(list)
  if (format === 'netbox') return renderForNetBox(list)
  const { addresses, held, notes } = reportAddresses(list)
  const body = addresses.length === 0 ? 'No address matches.\n' : tabulateAddresses(addresses)
  return `${renderHeldRelease(held)}${body}\n${notes.join('\n')}`
}

export function tabulateAddresses(rows: readonly AddressRow[]): string {
  return table(
    ['ADDRESS', 'COUNT', 'POOL', 'STATE', 'SERVICE', 'NOTE'],
    rows.map((row) => [
      rangeText(row),
      shortCount(row.count),
      row.pool ?? '-',
      row.state,
      row.services.join(',') || '-',
      describeRow(row),
    ]),
  )
}

function renderSheet({ entries }: AddressList): string {
  const rows = entries.map(toAddressRow).map((row) => {
    const { first, last, count, pool, state, services, reservation, until } = row
    return [first, last, String(count), pool ?? '', state, services.join(' '), reservation ?? '', row.for.join('; '), until ?? '']
  })
  return toCsv([['first', 'last', 'count', 'pool', 'state', 'services', 'reservation', 'for', 'until'], ...rows])
}

const NETBOX_STATUS: Partial<Record<AddressUse, string>> = { used: 'active', reserved: 'reserved', 'cool-down': 'deprecated' }
const MAX_DESCRIPTION_CHARS = 200

/**
 * Renders CSV for NetBox's import, which needs one row per address, with a prefix length. Free addresses have no record in
 * NetBox. Excluded ones are omitted too, because they belong to other machines, which have their own records.
 */
function renderForNetBox({ entries }: AddressList): string {
  const recorded = entries.filter(({ stretch }) => stretch.state in NETBOX_STATUS)
  if (recorded.reduce((sum, { stretch }) => sum + stretch.size, 0n) > MAX_LISTED)
    throw new CommandRefused(`NetBox needs a row for each address, and there are more than ${MAX_LISTED}. Add --state used.`)
  const rows = Array.from(splitIntoAddresses(recorded), (entry) => {
    const row = toAddressRow(entry)
    const description = [...row.services, describeRow(row)].filter((part) => part !== '').join(', ')
    const address = `${row.first}/${BITS[entry.stretch.family]}`
    return [address, NETBOX_STATUS[row.state] ?? '', 'vip', description.slice(0, MAX_DESCRIPTION_CHARS)]
  })
  return toCsv([['address', 'status', 'role', 'description'], ...rows])
}

/**
 * A spreadsheet runs a cell that begins with one of these signs as a formula, even in quotes. A leading apostrophe prevents that.
 */
const FORMULA_START = /^\s*[=+\-@]/

/**
 * Formats CSV as in RFC 4180, but with Unix line ends. Some spreadsheets also split at semicolons and tabs, so cells with a
 * semicolon are quoted, and control characters become spaces.
 */
export function toCsv(rows: readonly (readonly string[])[]): string {
  const toCell = (value: string) => {
    const text = value.replace(/\p{Cc}/gu, ' ').replace(FORMULA_START, "'$&")
    return /[",;]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text
  }
  return rows.map((row) => `${row.map(toCell).join(',')}\n`).join('')
}
