/**
 * Computes the UI's data on assigned addresses, pools, reservations and quotas, by the controller's rules. This is the slowest
 * part of the view, so ui.ts caches it until a change `affectsAllocation`.
 */

import type { Change, ClusterFacts } from '@clarion/cluster'
import {
  type AddressIndex,
  explainPools,
  heldByReservation,
  joinFirstFew,
  type PoolAnswer,
  quotaStatus,
  reservationStatusIn,
  type ServiceView,
} from '@clarion/core'
import {
  type Assignments,
  decideCluster,
  type LiveConnection,
  listAssignments,
  listReservedFor,
  type PoolSurvey,
  surveyPools,
} from '@clarion/diagnosis'
import type { PoolRow, Table } from '@clarion/ui'
import { countPool, FAMILY_NAMES } from './address-map.ts'
import { bad, code, link, plain, soft } from './cells.ts'
import { spellOut } from './spell-out.ts'

export interface Allocation extends Assignments {
  /** This is undefined if the configuration is invalid, or if objects that the counts need cannot be read. */
  readonly pools: (PoolSurvey & { readonly rows: readonly PoolRow[] }) | undefined
  /** The pools from which each pending Service waits for an address, by its key. */
  readonly awaitedPools: ReadonlyMap<string, readonly string[]>
  readonly reservations: Table
  readonly quotas: Table
}

const ANNOUNCEMENT_CHANGES: readonly Change['kind'][] = ['endpoints', 'announced', 'readiness', 'speakers', 'sessions']
const LACKS_ROOM: readonly PoolAnswer['says'][] = ['Full', 'AddressResting', 'HasOneFamily']
const MAX_TABLE_OBJECTS = 20

export const affectsAllocation = ({ kind }: Change): boolean => !ANNOUNCEMENT_CHANGES.includes(kind)

export function surveyAllocation(connection: LiveConnection): Allocation {
  const { facts } = connection
  const decisions = decideCluster(connection)
  const { config, index } = decisions
  const assignments = listAssignments(connection, decisions)
  const pools = config === undefined || assignments.isBlind ? undefined : surveyPools(connection, [], decisions)
  const pending = assignments.services.filter(({ ips }) => ips.length === 0)
  return {
    ...assignments,
    pools: pools && { ...pools, rows: pools.plan.pools.flatMap(countPool) },
    awaitedPools: new Map(pending.map((service) => [service.key, listAwaitedPools(service, index)])),
    reservations: tabulateReservations(index, facts),
    quotas: tabulateQuotas(index),
  }
}

/** Returns the pool that the Service requests, or else those that would serve it if they had room. */
function listAwaitedPools(service: ServiceView, index: AddressIndex): readonly string[] {
  const { pool, ips } = service.request
  const requested = pool ?? (ips[0] && index.poolAt(ips[0])?.name)
  if (requested !== undefined) return [requested]
  if (ips.length > 0) return []
  return explainPools(service, index, Date.now()).flatMap(({ pool, says }) => (LACKS_ROOM.includes(says) ? pool : []))
}

function tabulateReservations(index: AddressIndex, { services }: ClusterFacts): Table {
  const held = heldByReservation(index)
  const rows = Array.from(index.constraints.reserved.all(), (reservation) => {
    const { name, mode, entries } = reservation
    const facts = { held: held.get(reservation) ?? [], services, unchosen: undefined, now: Date.now() }
    const { heldBy, conditions } = reservationStatusIn(index, reservation, facts)
    // Ready is bad when it is False, and every other condition when it is True.
    const fault = conditions.find(({ type, status }) => status === (type === 'Ready' ? 'False' : 'True'))
    const purpose = mode === 'Exclude' ? 'excluded' : `for ${joinFirstFew(listReservedFor(reservation), ', ') || 'no Service'}`
    const use = heldBy === undefined ? purpose : `${purpose}; used by ${heldBy}`
    const ranges = entries.map(({ written }) => written)
    return [
      link('reservation', name),
      code(joinFirstFew(ranges, ', ')),
      fault === undefined ? soft(use) : bad(spellOut(fault.reason)),
    ]
  })
  return tabulateBadFirst(
    'Reservations',
    rows.map((row) => [row]),
  )
}

/** Lists the usage of each quota. A quota that applies per namespace shows the namespace with the most addresses. */
function tabulateQuotas({ constraints }: AddressIndex): Table {
  const rows = constraints.quotas.map((quota) => {
    const { used } = quotaStatus(quota, constraints.counts.usedOf(quota))
    return (['ipv4', 'ipv6'] as const).flatMap((family) => {
      const limit = quota.limit[family]
      if (limit === undefined) return []
      const [fullest] = used.toSorted((a, b) => b[family] - a[family])
      const count = fullest?.[family] ?? 0
      const text = `${count} of ${limit} ${FAMILY_NAMES[family]} addresses`
      const perNamespace = fullest === undefined ? 'in each namespace' : `in ${fullest.namespace}, the fullest namespace`
      const scope = quota.scope === 'Together' ? 'in its namespaces together' : perNamespace
      return [[plain(quota.name), count < limit ? plain(text) : bad(text), soft(scope)]]
    })
  })
  // A quota can have a row for each family, but "and 3 more" counts quotas.
  return tabulateBadFirst('Quotas', rows)
}

/** Takes the rows of each object. */
function tabulateBadFirst(title: string, objects: readonly Table['rows'][]): Table {
  const isBad = (rows: Table['rows']) => Number(rows.flat().some(({ look }) => look === 'bad'))
  const shown = objects.toSorted((a, b) => isBad(b) - isBad(a)).slice(0, MAX_TABLE_OBJECTS)
  return { title, rows: shown.flat(), more: objects.length - shown.length }
}
