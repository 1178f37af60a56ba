/**
 * Checks the syncs of `clarion netbox`, without connecting to NetBox. Each sync ("pass") records its result in the pool's
 * "exclusion": the AddressReservation that blocks the IPs which are unavailable in NetBox.
 */
import { exclusionNameOf, NETBOX_TAG, type NetBoxReport, type NetBoxStale, whyNetBoxStale } from '@clarion/core'
import { describeAdoption } from '@clarion/netbox'
import type { ClusterConnection } from '../../cluster/connection.ts'
import { age } from '../../words/times.ts'
import { type Finding, ok, problem, warning } from '../finding.ts'

export function netBoxFindings({ facts, namespace }: ClusterConnection, now: number): readonly Finding[] {
  const pools = facts.config.pools.filter(({ annotations }) => annotations?.[NETBOX_TAG] !== undefined).map(({ name }) => name)
  const orphanedExclusions = [...facts.reservations.values()].filter(
    ({ name, netbox }) => netbox?.pool.startsWith(`${namespace}/`) && !pools.some((pool) => exclusionNameOf(pool) === name),
  )
  const reportOf = (pool: string) => facts.reservations.get(exclusionNameOf(pool))?.netbox
  const otherClusters = new Map(pools.flatMap((pool) => Object.entries(reportOf(pool)?.otherClusters ?? {})))
  return [
    ...Array.from(otherClusters, ([id, held]) => {
      const { message, remedy } = describeAdoption(id, held)
      return problem(`NotAdopted: ${message}`, remedy)
    }),
    ...pools.flatMap((pool) => evaluateSyncs(pool, reportOf(pool), namespace, now)),
    ...orphanedExclusions.map(({ name }) =>
      warning(
        `AddressReservation/${name} still excludes addresses, but no pool follows NetBox with it`,
        `restore the pool’s annotation ${NETBOX_TAG}. If no other machine uses those addresses, you can instead run: kubectl delete addressreservation ${name}`,
      ),
    ),
  ]
}

function evaluateSyncs(pool: string, report: NetBoxReport | undefined, namespace: string, now: number): readonly Finding[] {
  const { lastPass, failure, conflicts = [], conflictCount = 0 } = report ?? {}
  const lastSuccess =
    lastPass === undefined ? 'no sync has succeeded yet' : `a successful sync was recorded ${age(lastPass, now)} ago`
  const staleMessages: Readonly<Record<NetBoxStale, string>> = {
    NoPassYet: `${lastSuccess}, so Services may get addresses that are unavailable in NetBox, or none if the pool has spares`,
    PassFailed: `${lastSuccess}, and the last one failed: ${failure}`,
    PassOverdue: `${lastSuccess}, so the exclusion may be out of date`,
  }
  const stale = whyNetBoxStale(report, now)
  const readLog = `check that the CronJob runs for this pool, and read its log: kubectl -n ${namespace} logs -l app.kubernetes.io/component=netbox`
  const unlisted = conflictCount > conflicts.length ? [`${conflictCount - conflicts.length} more conflicts`] : []
  return [
    stale === undefined
      ? ok(`pool ${pool} follows NetBox: ${lastSuccess}`)
      : problem(`${stale}: pool ${pool}: ${staleMessages[stale]}`, readLog),
    ...[...conflicts, ...unlisted].map((conflict) =>
      warning(`pool ${pool}: ${conflict}`, 'correct NetBox, or move the Service: see docs/netbox.md#resolve-a-conflict'),
    ),
  ]
}
