/**
 * The webhooks judge each object of a restore against the cluster as it is. So they warn of a missing pool that the same restore creates:
 * in a dry run always, and otherwise for reservations, which come before the pools. This file applies the webhooks' rules with and without
 * the restored objects, to find the warnings that the restore itself resolves.
 *
 * Kubernetes passes a warning on as bare text. So the resolved problems are found as values, and then worded by the webhooks' own functions.
 */
import type { ClusterFacts } from '@clarion/cluster'
import { type ConfigFault, type ConfigObjects, nameNodes, readConfig, reservationWarnings } from '@clarion/core'
import type { Saved } from '@clarion/kube/backup'
import { withSaved } from './restored-facts.ts'

type Cluster = Pick<ClusterFacts, 'config' | 'reservations' | 'namespaces' | 'nodes'>

/** Returns a function that leaves out those warnings about one of the `created` objects that are untrue once all of them exist. */
export function createWarningFilter(
  { config, reservations, namespaces, nodes }: Cluster,
  created: readonly Saved[],
  now: number,
): (entry: Saved, warnings: readonly string[]) => readonly string[] {
  const restored = withSaved(config, created)
  const lasting = new Set(listProblems(restored, nodes).map(({ message }) => message))
  const listResolved = (entry: Saved): readonly string[] => {
    const { reservation } = entry
    if (reservation === undefined) {
      const resolved = listProblems(withSaved(config, [entry]), nodes).filter(({ message }) => !lasting.has(message))
      // A webhook names the affected nodes only if it knows the nodes already.
      return resolved.flatMap((problem) => [problem.message, nameNodes(problem).message])
    }
    const warnWith = ({ pools }: ConfigObjects) =>
      reservationWarnings(reservation, { pools, reservations, namespaces, claims: [], now })
    return without(warnWith(config), warnWith(restored))
  }
  return (entry, warnings) => (warnings.length === 0 ? warnings : without(warnings, listResolved(entry)))
}

function without(texts: readonly string[], others: readonly string[]): readonly string[] {
  return texts.filter((text) => !others.includes(text))
}

function listProblems(config: ConfigObjects, nodes: Cluster['nodes']): readonly ConfigFault[] {
  const result = readConfig(config, { nodes })
  return [...('faults' in result ? result.faults : []), ...result.bgpFaults, ...result.warnings]
}
