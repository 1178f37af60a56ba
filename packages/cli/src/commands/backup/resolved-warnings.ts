/**
 * The webhooks judge each object of a restore against the cluster as it is. So they warn of a missing pool that the same restore creates:
 * in a dry run always, and otherwise for reservations, which come before the pools. This file applies the webhooks' rules with and without
 * the restored objects, to find the warnings that the restore itself resolves.
 */
import type { ClusterFacts } from '@clarion/cluster'
import { type ConfigObjects, readConfig, reservationWarnings } from '@clarion/core'
import type { Saved } from '@clarion/kube/backup'
import { withSaved } from './restored-facts.ts'

type Cluster = Pick<ClusterFacts, 'config' | 'reservations' | 'namespaces'>

/** Returns a function that leaves out those warnings about one of the `created` objects that are untrue once all of them exist. */
export function createWarningFilter(
  { config, reservations, namespaces }: Cluster,
  created: readonly Saved[],
  now: number,
): (entry: Saved, warnings: readonly string[]) => readonly string[] {
  const restored = withSaved(config, created)
  const lasting = new Set(listProblems(restored))
  const listResolved = (entry: Saved): readonly string[] => {
    const { reservation } = entry
    if (reservation === undefined) return listProblems(withSaved(config, [entry])).filter((text) => !lasting.has(text))
    const warnWith = ({ pools }: ConfigObjects) =>
      reservationWarnings(reservation, { pools, reservations, namespaces, claims: [], now })
    return without(warnWith(config), warnWith(restored))
  }
  return (entry, warnings) => (warnings.length === 0 ? warnings : without(warnings, listResolved(entry)))
}

/** A text can be longer than the one that it matches, because the webhook adds which nodes a problem affects. */
const without = (texts: readonly string[], others: readonly string[]): readonly string[] =>
  texts.filter((text) => !others.some((other) => text === other || text.startsWith(`${other} (`)))

function listProblems(config: ConfigObjects): readonly string[] {
  const result = readConfig(config)
  return [...('faults' in result ? result.faults : []), ...result.bgpFaults, ...result.warnings].map(({ message }) => message)
}
