/**
 * Finds the objects that a pruning tool, such as Helm or Flux, would delete because of the migration. The tool's "source" is the
 * set of objects that it applies together (source.ts).
 *
 *     today                  after the migration    the tool
 *     in the source          not in it              deletes the object during the migration
 *     outside the source     in it                  adopts it, and deletes it in a rollback
 *     does not exist         in it                  adds it, and may leave it behind in a rollback
 *
 * The code calls these rows `dropped`, `adopted` and `added`. The first two count only "vital" objects, which may hold data.
 * A dropped object is `obsolete` if only MetalLB needs it, and may be deleted. Otherwise it is `lost`, and needs protection.
 *
 * For example, a release contains a pool, and Clarion's chart has none. The fix is to annotate the pool so that Helm keeps it.
 */

import { someOf } from '../../render.ts'
import type { Comparison } from '../installed/compare-installed.ts'
import { type Difference, type HelmValues, type KubectlCall, show, showValues } from '../installed/difference.ts'
import { findNamesake, findWorkload, type Role } from '../installed/installed.ts'
import { type AnyObject, nameForKubectl, nameOf } from '../installed/objects.ts'
import { compareValues, isInValues, listValues } from './compare-values.ts'
import { listNextObjects } from './next-objects.ts'
import type { FrrK8s } from './read-frr-k8s.ts'
import { CONFIGURATION_KINDS, type Inventory } from './read-inventory.ts'
import { CRD, isInSource, isKept, keepAnnotationOf, type Source } from './source.ts'

export interface SourceChange extends Comparison, Pick<Inventory, 'source' | 'helm'> {
  /** The Helm values that the migration sets. */
  readonly values: HelmValues
  readonly frrK8s: FrrK8s | undefined
  /** The existing objects that the migration overwrites. */
  readonly reused: readonly AnyObject[]
  /** The CRDs and Secrets that the migration deletes, because only MetalLB needs them. */
  readonly obsolete: readonly AnyObject[]
  /** The objects that the migration creates. */
  readonly added: readonly AnyObject[]
}

/**
 * Extends the comparison of the workloads by the objects that come and go. `runningRoles` are those for which a pod was found.
 */
export function compareSets(
  compared: Comparison,
  inventory: Inventory,
  runningRoles: readonly Role[],
  frrK8s?: FrrK8s,
): SourceChange {
  const { source, helm, objects, unread } = inventory
  const workloadDifferences = [...compared.differences, ...findAddedWorkloads(compared, runningRoles)]
  const differences = helm
    ? [...workloadDifferences.filter((difference) => !isInValues(difference, helm)), ...compareValues(compared, helm)]
    : workloadDifferences
  const comparison = { ...compared, differences }
  const nextObjects = listNextObjects(comparison)
  const { dropped, adopted } = findPruned(inventory, nextObjects, frrK8s)
  const { lost = [], obsolete = [] } = Object.groupBy(dropped, (object) =>
    isObsolete(object, objects, frrK8s) ? 'obsolete' : 'lost',
  )
  const deletions = source ? describeDeletions(source, compared.live.namespace, lost, adopted) : []
  return {
    ...compared,
    // The protective annotations come first, because other fixes can stop the webhook that must admit them.
    differences: [...deletions, ...differences],
    source,
    helm,
    frrK8s,
    values: listValues(comparison, inventory),
    reused: objects.filter((object) => findNamesake(nextObjects, object)),
    obsolete,
    added: nextObjects.filter((object) => !unread.has(object.kind) && !findNamesake(objects, object)),
  }
}

/**
 * Finds the objects that the tool would delete although they may hold data: `dropped` ones in the migration, and `adopted` ones
 * in a rollback.
 */
function findPruned(
  { source, helm, objects }: Inventory,
  nextObjects: readonly AnyObject[],
  frrK8s: FrrK8s | undefined,
): Record<'dropped' | 'adopted', readonly AnyObject[]> {
  if (source === undefined) return { dropped: [], adopted: [] }
  const { adopts = () => true } = source.tool
  const hasOwnSteps = (object: AnyObject) => findNamesake(frrK8s?.bundled ?? [], object) !== undefined
  const unprotected = objects.filter((object) => isVital(object, source) && !isKept(object, source.tool) && !hasOwnSteps(object))
  const isInNextSource = (object: AnyObject) =>
    findNamesake(nextObjects, object) !== undefined || helm?.ofParent.has(nameOf(object))
  return {
    dropped: unprotected.filter((object) => isInSource(object, source) && !isInNextSource(object)),
    adopted: unprotected.filter((object) => !isInSource(object, source) && isInNextSource(object) && adopts(object)),
  }
}

/**
 * Whether deleting the object could lose data. Any CRD of a Helm release counts, because the release is replaced as a whole. For
 * other tools only MetalLB's CRDs count: their source can span the cluster, and other programs' files stay in it.
 */
function isVital({ kind, metadata }: AnyObject, { tool }: Source): boolean {
  if (kind === CRD) return tool.name === 'Helm' || metadata.name.endsWith('.metallb.io')
  return ['Namespace', 'Secret', 'AddressPool', 'FRRConfiguration', ...CONFIGURATION_KINDS].includes(kind)
}

/** Whether only MetalLB needs the object, so that it may be deleted. `frrK8s` is undefined if nothing needs frr-k8s. */
function isObsolete({ kind, metadata: { name } }: AnyObject, objects: readonly AnyObject[], frrK8s: FrrK8s | undefined): boolean {
  if (kind === 'Secret') return /^(frr-k8s-)?webhook-server-cert$/.test(name)
  if (name === 'addresspools.metallb.io') return !objects.some((object) => object.kind === 'AddressPool')
  return kind === CRD && name.endsWith('.frrk8s.metallb.io') && frrK8s === undefined
}

function describeDeletions(
  source: Source,
  namespace: string,
  lost: readonly AnyObject[],
  adopted: readonly AnyObject[],
): readonly Difference[] {
  const { name: tool, keep } = source.tool
  const describe = (objects: readonly AnyObject[], reason: string, manualRemedy: string): Difference => ({
    why: 'ObjectsDeleted',
    severity: 'BreaksClients',
    message: `${tool} would delete ${someOf(objects.map(nameOf))} ${reason}`,
    remedy: keep
      ? `the steps first annotate each with ${keep.key}=${keep.value}, which also stays after the way back`
      : manualRemedy,
    first: protectObjects(objects, source, namespace),
  })
  const inMigration = `if Clarion replaced all that ${show(source.name)} holds`
  const inRollback = `on the way back, because only Clarion's objects would bring them into ${show(source.name)}`
  return [
    ...(lost.length > 0 ? [describe(lost, inMigration, 'keep each in the source')] : []),
    ...(adopted.length > 0 ? [describe(adopted, inRollback, 'keep each in the source when you go back')] : []),
  ]
}

/**
 * Returns the kubectl calls that annotate objects against pruning. They use their own field manager, because Flux removes the
 * fields of kubectl's usual ones.
 */
export function protectObjects(
  objects: readonly AnyObject[],
  { tool: { keep } }: Source,
  namespace: string,
): readonly KubectlCall[] {
  if (keep === undefined) return []
  return [...Map.groupBy(objects, (object) => keepAnnotationOf(object, keep))].map(([annotation, group]) => ({
    args: ['-n', namespace, 'annotate', '--overwrite', '--field-manager=migration', ...group.map(nameForKubectl), annotation],
  }))
}

/**
 * Reports a controller or speaker that Clarion would add although MetalLB runs without one. A role is not missing if it has a pod
 * or a workload of the usual name: it then exists in a form that the plan does not recognise.
 */
function findAddedWorkloads({ live, base, owner, release }: Comparison, runningRoles: readonly Role[]): readonly Difference[] {
  if (owner === undefined) return []
  return base.workloads
    .filter(
      ({ role, object }) => !findWorkload(live, role) && !runningRoles.includes(role) && !findNamesake(live.objects, object),
    )
    .map(({ role, object }) => {
      const isSpeaker = role === 'speaker'
      const values = { [`${role}.enabled`]: false }
      return {
        why: 'WorkloadAdded',
        severity: isSpeaker ? 'BreaksClients' : 'Warning',
        message: `MetalLB has no ${role} here, but Clarion would add ${isSpeaker ? 'one on every node, and announce the IPs' : 'one, and assign IPs'}`,
        remedy: release === undefined ? 'the kustomization leaves it out' : `set the Helm value ${showValues(values)}`,
        omits: isSpeaker ? [object] : [object, ...base.webhooks],
        values,
      }
    })
}
