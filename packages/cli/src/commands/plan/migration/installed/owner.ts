/** Finds the tool that would put MetalLB back. The rule is the same for all: change the source there, and never uninstall. */
import { at, textAt } from '@clarion/kinds'
import type { Manager } from '../../report.ts'
import { type Difference, show } from './difference.ts'
import { type Installed, releaseOf, type Workload } from './installed.ts'
import { type AnyObject, nameOf } from './objects.ts'

export interface Owner {
  readonly manager: Manager
  /** Its name in sentences. It is undefined if only kubectl has written the workload. */
  readonly name: string | undefined
}

export const NEVER_UNINSTALL = 'never disable or uninstall MetalLB there, because that can delete all pools'

/** Users chose these tools, and know that they own the objects. So the steps name them, and no warning does. */
export const isChosenTool = ({ manager }: Owner): boolean => ['Helm', 'Flux', 'Argo CD'].includes(manager)

const K3S = 'K3s or RKE2'
/** The others use the chart too, so they come before Helm. */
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

function installsRelease({ kind, metadata, spec }: AnyObject, release: string | undefined, namespace: string): boolean {
  if (kind !== 'HelmChart' && kind !== 'Chart') return false
  const target = textAt(spec, 'targetNamespace') ?? textAt(spec, 'namespace') ?? metadata.namespace
  return target === namespace && (textAt(spec, 'releaseName') ?? metadata.name) === release
}

/** Only a writer of the image can put MetalLB back. Nothing says whether it will run again, so kubectl does the migration. */
function findFieldManager({ object, main }: Workload): Owner {
  const image = ['f:spec', 'f:template', 'f:spec', 'f:containers', `k:${JSON.stringify({ name: main.name })}`, 'f:image']
  const writer = object.metadata.managedFields.find(
    ({ manager, fieldsV1 }) => !/^(kubectl|before-first-apply$)/.test(manager) && at(fieldsV1, ...image) !== undefined,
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

/** The operator's source is built into it, so it has to stop. Its webhook server would overwrite Clarion's certificate. */
function stopOperator({ object }: Workload, { objects, namespace }: Installed): Pick<Difference, 'remedy' | 'first' | 'undo'> {
  const deployments = objects.filter(({ kind, metadata }) => kind === 'Deployment' && metadata.name.includes('metallb-operator'))
  const scale = (deployment: AnyObject, replicas: unknown) => ({
    args: ['-n', namespace, 'scale', nameOf(deployment), `--replicas=${replicas}`],
  })
  const orphan = object.metadata.ownerReferences
    .filter(({ kind }) => kind === 'MetalLB')
    .map(({ name }) => ({ args: ['-n', namespace, 'delete', `metallbs.metallb.io/${name}`, '--cascade=orphan'] }))
  const stop = deployments.length > 0 ? 'the steps stop the operator, and' : 'scale the operator to 0 yourself, before the steps'
  return {
    remedy: `${stop} release the workloads from it; ${NEVER_UNINSTALL}`,
    first: [...deployments.map((deployment) => scale(deployment, 0)), ...orphan],
    undo: deployments.map((deployment) => scale(deployment, at(deployment, 'spec', 'replicas') ?? 1)),
  }
}
