/**
 * Compares the objects that MetalLB's source has now with those that it has after the migration.
 *
 *     now                    afterwards       what a tool that prunes does
 *     in the source          not in it        deletes the object on the way there
 *     outside the source     in it            adopts it, and deletes it on the way back
 *     does not exist         in it            adds it, and may leave it on the way back
 *
 * For example, a release holds a pool, and Clarion's chart has none. The result has a difference whose fix annotates the pool first.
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
import { CRD, isInSource, isKept, type Source, writeKeep } from './source.ts'

export interface SourceChange extends Comparison, Pick<Inventory, 'source' | 'helm'> {
  readonly values: HelmValues
  readonly frrK8s: FrrK8s | undefined
  /** These exist today, and the way there writes to them. */
  readonly reused: readonly AnyObject[]
  /** The way there deletes these CRDs and Secrets, which only MetalLB needs. */
  readonly obsolete: readonly AnyObject[]
  /** The way there creates these. */
  readonly added: readonly AnyObject[]
}

/** `running` has the roles of which a pod was found. */
export function compareSets(compared: Comparison, inventory: Inventory, running: readonly Role[], frrK8s?: FrrK8s): SourceChange {
  const { source, helm, objects, unread } = inventory
  const ofWorkloads = [...compared.differences, ...findAddedWorkloads(compared, running)]
  const differences = helm
    ? [...ofWorkloads.filter((difference) => !isInValues(difference, helm)), ...compareValues(compared, helm)]
    : ofWorkloads
  const comparison = { ...compared, differences }
  const next = listNextObjects(comparison)
  const { dropped, adopted } = findPruned(inventory, next, frrK8s)
  const { lost = [], obsolete = [] } = Object.groupBy(dropped, (object) =>
    isObsolete(object, objects, frrK8s) ? 'obsolete' : 'lost',
  )
  const deletions = source ? describeDeletions(source, compared.live.namespace, lost, adopted) : []
  return {
    ...compared,
    // The annotations come first, because other fixes can stop the webhook that admits them.
    differences: [...deletions, ...differences],
    source,
    helm,
    frrK8s,
    values: listValues(comparison, inventory),
    reused: objects.filter((object) => findNamesake(next, object)),
    obsolete,
    added: next.filter((object) => !unread.has(object.kind) && !findNamesake(objects, object)),
  }
}

function findPruned(
  { source, helm, objects }: Inventory,
  next: readonly AnyObject[],
  frrK8s: FrrK8s | undefined,
): Record<'dropped' | 'adopted', readonly AnyObject[]> {
  if (source === undefined) return { dropped: [], adopted: [] }
  const { adopts = () => true } = source.tool
  const hasOwnSteps = (object: AnyObject) => findNamesake(frrK8s?.bundled ?? [], object) !== undefined
  const exposed = objects.filter((object) => isVital(object, source) && !isKept(object, source.tool) && !hasOwnSteps(object))
  const isNext = (object: AnyObject) => findNamesake(next, object) !== undefined || helm?.ofParent.has(nameOf(object))
  return {
    dropped: exposed.filter((object) => isInSource(object, source) && !isNext(object)),
    adopted: exposed.filter((object) => !isInSource(object, source) && isNext(object) && adopts(object)),
  }
}

/** A release changes as a whole. Other sources can span the cluster, and the CRDs of other programs are then in other files. */
function isVital({ kind, metadata }: AnyObject, { tool }: Source): boolean {
  if (kind === CRD) return tool.name === 'Helm' || metadata.name.endsWith('.metallb.io')
  return ['Namespace', 'Secret', 'AddressPool', 'FRRConfiguration', ...CONFIGURATION_KINDS].includes(kind)
}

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
  const describe = (objects: readonly AnyObject[], reason: string, otherwise: string): Difference => ({
    why: 'ObjectsDeleted',
    severity: 'BreaksClients',
    message: `${tool} would delete ${someOf(objects.map(nameOf))} ${reason}`,
    remedy: keep
      ? `the steps first annotate each with ${keep.key}=${keep.value}, which also stays after the way back`
      : otherwise,
    first: protectObjects(objects, source, namespace),
  })
  const there = `if Clarion replaced all that ${show(source.name)} holds`
  const back = `on the way back, because only Clarion's objects would bring them into ${show(source.name)}`
  return [
    ...(lost.length > 0 ? [describe(lost, there, 'keep each in the source')] : []),
    ...(adopted.length > 0 ? [describe(adopted, back, 'keep each in the source when you go back')] : []),
  ]
}

/** Flux removes the fields of kubectl's usual field managers. */
export function protectObjects(
  objects: readonly AnyObject[],
  { tool: { keep } }: Source,
  namespace: string,
): readonly KubectlCall[] {
  if (keep === undefined) return []
  return [...Map.groupBy(objects, (object) => writeKeep(object, keep))].map(([annotation, alike]) => ({
    args: ['-n', namespace, 'annotate', '--overwrite', '--field-manager=migration', ...alike.map(nameForKubectl), annotation],
  }))
}

/** A pod of the role, or a workload of the usual name, shows that the role exists in a form that the plan does not recognise. */
function findAddedWorkloads({ live, base, owner, release }: Comparison, running: readonly Role[]): readonly Difference[] {
  if (owner === undefined) return []
  return base.workloads
    .filter(({ role, object }) => !findWorkload(live, role) && !running.includes(role) && !findNamesake(live.objects, object))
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
