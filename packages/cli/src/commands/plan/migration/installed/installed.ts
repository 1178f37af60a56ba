/**
 * Parses the objects of an installation. The live MetalLB and Clarion's manifest (the "base") get the same form, for comparison.
 */
import { COMPONENT_LABELS, type InstalledProgram, isProgram, viewContainer } from '@clarion/diagnosis'
import { BASE_OBJECTS } from './base.generated.ts'
import {
  type AnyObject,
  anyObject,
  type Binding,
  binding,
  type Container,
  type NetworkPolicy,
  nameOf,
  networkPolicy,
  type PodSpec,
  type WebhookConfiguration,
  type WorkloadObject,
  webhookConfiguration,
  workloadObject,
} from './objects.ts'

export type Role = InstalledProgram['role']
export const ROLES: readonly Role[] = ['controller', 'speaker']

/** The Deployment of the controller, or a DaemonSet of speakers. */
export interface Workload extends Pick<InstalledProgram, 'role' | 'isClarion' | 'labels' | 'flags' | 'env'> {
  readonly object: WorkloadObject
  readonly pod: PodSpec
  /** The container that runs the controller or the speaker, as opposed to sidecars. */
  readonly main: Container
}

export interface Installed {
  readonly namespace: string
  /** Everything that was read, also the objects of other programs. */
  readonly objects: readonly AnyObject[]
  readonly workloads: readonly Workload[]
  readonly bindings: readonly Binding[]
  readonly webhooks: readonly WebhookConfiguration[]
  readonly policies: readonly NetworkPolicy[]
}

export function viewInstalled(namespace: string, rawObjects: readonly unknown[]): Installed {
  const objects = rawObjects.map((object) => anyObject.parse(object))
  const ofKind = (pattern: RegExp) => objects.filter(({ kind }) => pattern.test(kind))
  return {
    namespace,
    objects,
    workloads: ofKind(/^(Deployment|DaemonSet)$/).flatMap((object) => viewWorkload(workloadObject.parse(object)) ?? []),
    bindings: ofKind(/RoleBinding$/).map((object) => binding.parse(object)),
    webhooks: ofKind(/WebhookConfiguration$/).map((object) => webhookConfiguration.parse(object)),
    policies: ofKind(/^NetworkPolicy$/).map((object) => networkPolicy.parse(object)),
  }
}

function viewWorkload(object: WorkloadObject): Workload | undefined {
  const { metadata, spec: pod } = object.spec.template
  const role = object.kind === 'DaemonSet' ? 'speaker' : 'controller'
  const programs = pod.containers.filter(isProgram)
  const main = programs.find(({ name }) => name === role) ?? programs[0]
  const hasRole = COMPONENT_LABELS.some((label) => metadata.labels[label] === role)
  return hasRole && main ? { role, object, pod, main, labels: metadata.labels, ...viewContainer(main) } : undefined
}

export function viewBase(): Installed {
  const namespace = BASE_OBJECTS.map((object) => anyObject.parse(object)).find(({ kind }) => kind === 'Namespace')
  return viewInstalled(namespace?.metadata.name ?? '', BASE_OBJECTS)
}

/** Returns the workload of a role. Of several, it prefers the one that is named `controller` or `speaker`. */
export function findWorkload({ workloads }: Installed, role: Role): Workload | undefined {
  const ofRole = workloads.filter((workload) => workload.role === role)
  return ofRole.find(({ object }) => object.metadata.name === role) ?? ofRole[0]
}

/** Returns the workload whose labels and annotations are used to find out which tool has installed MetalLB. */
export const findMainWorkload = (live: Installed): Workload | undefined =>
  findWorkload(live, 'speaker') ?? findWorkload(live, 'controller')

/** Finds the object with the same kind and name as `wanted`. */
export const findNamesake = <T extends AnyObject>(objects: readonly T[], wanted: AnyObject): T | undefined =>
  objects.find((object) => nameOf(object) === nameOf(wanted))

/** A live workload (`theirs`), and the workload of Clarion's manifest that replaces it (`ours`). */
export interface Pair {
  readonly theirs: Workload
  readonly ours: Workload
}

export function pairWorkloads(live: Installed, base: Installed): readonly Pair[] {
  return base.workloads.flatMap((ours) => {
    const theirs = findWorkload(live, ours.role)
    return theirs === undefined ? [] : { theirs, ours }
  })
}

export const RELEASE_LABEL = 'app.kubernetes.io/instance'

/**
 * Returns the name of the Helm release if the pods come from a chart. Pods with the label `component` do not count: they come
 * from the manifest, or from MetalLB's operator, which renders the chart with the manifest's labels.
 */
export const releaseOf = ({ labels }: Pick<Workload, 'labels'>): string | undefined =>
  'component' in labels ? undefined : labels[RELEASE_LABEL]
