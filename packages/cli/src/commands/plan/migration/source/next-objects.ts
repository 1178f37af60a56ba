import type { Comparison } from '../installed/compare-installed.ts'
import type { Installed } from '../installed/installed.ts'
import { type AnyObject, nameOf } from '../installed/objects.ts'

/** Returns the chart's "fullname", the prefix of most object names: `lb-metallb` for a workload `lb-metallb-speaker`. */
export const findFullName = ({ workloads }: Installed): string =>
  workloads[0]?.object.metadata.name.replace(/-(controller|speaker)$/, '') ?? ''

/**
 * Lists the objects that Clarion's kustomization or chart would install here, under their final names. The chart has the objects
 * of the manifest under other names, and no Namespace.
 */
export function listNextObjects({ live, base, release, differences }: Comparison): readonly AnyObject[] {
  const omitted = differences.flatMap((difference) => difference.omits ?? []).map(nameOf)
  const patches = differences.flatMap((difference) => difference.patches ?? [])
  const nameInKustomization = ({ kind, metadata: { name } }: AnyObject): string => {
    if (kind === 'Namespace') return live.namespace
    const operations = patches.flatMap((patch) =>
      patch.target.kind === kind && patch.target.name === name ? patch.operations : [],
    )
    return String(operations.find(({ path }) => path === '/metadata/name')?.value ?? name)
  }
  const fullName = findFullName(live)
  // With the fullname `lb`, clarion-bgp becomes lb-bgp, speaker becomes lb-speaker, and metallb-system:view becomes lb:view.
  const nameInChart = ({ metadata }: AnyObject): string =>
    metadata.name.replace(/^clarion-|^(?=(controller|speaker|pod-lister)$)/, `${fullName}-`).replace(/^.*:/, `${fullName}:`)
  const isChart = release !== undefined
  return base.objects
    .filter((object) => !omitted.includes(nameOf(object)) && !(isChart && object.kind === 'Namespace'))
    .map((object) => {
      const name = isChart ? nameInChart(object) : nameInKustomization(object)
      return { ...object, metadata: { ...object.metadata, name, namespace: object.metadata.namespace && live.namespace } }
    })
}
