/**
 * Finds the tool that manages MetalLB, and would reinstall it after a migration by kubectl. The operator must then change what
 * that tool applies, and never uninstall MetalLB there.
 */
import { at, textAt } from '@clarion/kinds'
import type { Manager } from '../../report.ts'
import { type Difference, show } from './difference.ts'
import { type Installed, releaseOf, type Workload } from './installed.ts'
import { type AnyObject, nameOf } from './objects.ts'

export interface Owner {
  readonly manager: Manager
  /** The tool's name for messages. It is undefined if no tool other than kubectl was found. */
  readonly name: string | undefined
}

export const NEVER_UNINSTALL = 'never disable or uninstall MetalLB there, because that can delete all pools'

/** Whether the user has chosen this tool, and so knows that it owns MetalLB. The steps then name it, but there is no warning. */
export const isChosenTool = ({ manager }: Owner): boolean => ['Helm', 'Flux', 'Argo CD'].includes(manager)

const K3S = 'K3s or RKE2'
/**
 * Recognizes a tool by the key of a label or annotation, or by a field manager. Helm is last, because the others use charts too.
 */
const MARKS: readonly (readonly [Manager, RegExp])[] = [
  ['Flux', /^(helm|kustomize)\.toolkit\.fluxcd\.io\/name$/],
  ['Argo CD', /^argocd(\.argoproj\.io\/(tracking-id|instance)|(-application)?-controller)$/],
  ['k0s', /^k0s\.k0sproject\.io\/stack$/],
  ['Helm', /^(meta\.helm\.sh\/release-name|helm\.sh\/chart)$/],
]

export function findOwner(workload: Workload, live: Installed): Owner {
  const { labels, annotations, ownerReferences, managedFields } = workload.object.metadata
  const [parent] = ownerReferences
  if (parent?.kind === 'MetalLB') return { manager: 'operator', name: "MetalLB's operator" }
  if (parent !== undefined) return { manager: 'other', name: `the operator of ${show(`${parent.kind}/${parent.name}`)}` }
  if (annotations['objectset.rio.cattle.io/owner-gvk']?.startsWith('k3s.cattle.io/'))
    return { manager: K3S, name: `${K3S} (the folder server/manifests)` }
  const chart = live.objects.find((object) => installsRelease(object, releaseOf(workload), live.namespace))
  if (chart !== undefined) {
    const manager = chart.kind === 'HelmChart' ? K3S : 'k0s'
    return { manager, name: `${manager} (the source of ${nameOf(chart)})` }
  }
  const marks = [...Object.keys({ ...labels, ...annotations }), ...managedFields.map(({ manager }) => manager)]
  const [manager] = MARKS.find(([, pattern]) => marks.some((mark) => pattern.test(mark))) ?? []
  return manager === undefined ? findFieldManager(workload) : { manager, name: manager }
}

/** Whether the object is a HelmChart of K3s or a Chart of k0s that installs this release. */
function installsRelease({ kind, metadata, spec }: AnyObject, release: string | undefined, namespace: string): boolean {
  if (kind !== 'HelmChart' && kind !== 'Chart') return false
  const target = textAt(spec, 'targetNamespace') ?? textAt(spec, 'namespace') ?? metadata.namespace
  return target === namespace && (textAt(spec, 'releaseName') ?? metadata.name) === release
}

/**
 * Names the field manager of the container's image, since only a tool that writes the image can put MetalLB back. It is unknown
 * whether that tool will run again, so the steps still use kubectl.
 */
function findFieldManager({ object, main }: Workload): Owner {
  const imageFieldPath = ['f:spec', 'f:template', 'f:spec', 'f:containers', `k:${JSON.stringify({ name: main.name })}`, 'f:image']
  const writer = object.metadata.managedFields.find(
    ({ manager, fieldsV1 }) => !/^(kubectl|before-first-apply$)/.test(manager) && at(fieldsV1, ...imageFieldPath) !== undefined,
  )
  return { manager: 'manifest', name: writer && `the field manager ${show(writer.manager)}` }
}

export function compareOwner(owner: Owner, workload: Workload, live: Installed): readonly Difference[] {
  if (owner.name === undefined || isChosenTool(owner)) return []
  const message = `${owner.name} owns ${nameOf(workload.object)}, and would put MetalLB back when it applies its source again`
  const fix =
    owner.manager === 'operator' ? stopOperator(workload, live) : { remedy: `change the source in that tool; ${NEVER_UNINSTALL}` }
  return [{ why: 'OtherOwner', severity: 'Warning', message, ...fix }]
}

/**
 * Returns the fix for MetalLB's operator, which must stop because its manifests are built in. Its webhook server must stop too,
 * or it would overwrite Clarion's certificate.
 */
function stopOperator({ object }: Workload, { objects, namespace }: Installed): Pick<Difference, 'remedy' | 'first' | 'undo'> {
  const deployments = objects.filter(({ kind, metadata }) => kind === 'Deployment' && metadata.name.includes('metallb-operator'))
  const scale = (deployment: AnyObject, replicas: unknown) => ({
    args: ['-n', namespace, 'scale', nameOf(deployment), `--replicas=${replicas}`],
  })
  const orphanWorkloads = object.metadata.ownerReferences
    .filter(({ kind }) => kind === 'MetalLB')
    .map(({ name }) => ({ args: ['-n', namespace, 'delete', `metallbs.metallb.io/${name}`, '--cascade=orphan'] }))
  const stopAdvice =
    deployments.length > 0 ? 'the steps stop the operator, and' : 'scale the operator to 0 yourself, before the steps'
  return {
    remedy: `${stopAdvice} release the workloads from it; ${NEVER_UNINSTALL}`,
    first: [...deployments.map((deployment) => scale(deployment, 0)), ...orphanWorkloads],
    undo: deployments.map((deployment) => scale(deployment, at(deployment, 'spec', 'replicas') ?? 1)),
  }
}
