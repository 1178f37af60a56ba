/** An installation as a value. The live MetalLB and Clarion's base both have this form, so that they can be compared. */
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

export function viewInstalled(namespace: string, found: readonly unknown[]): Installed {
  const objects = found.map((object) => anyObject.parse(object))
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

/** If a role has several workloads, the one with the usual name counts. */
export function findWorkload({ workloads }: Installed, role: Role): Workload | undefined {
  const ofRole = workloads.filter((workload) => workload.role === role)
  return ofRole.find(({ object }) => object.metadata.name === role) ?? ofRole[0]
}

/** The marks of this workload tell who has installed MetalLB. */
export const findLeading = (live: Installed): Workload | undefined =>
  findWorkload(live, 'speaker') ?? findWorkload(live, 'controller')

export const findNamesake = <T extends AnyObject>(objects: readonly T[], wanted: AnyObject): T | undefined =>
  objects.find((object) => nameOf(object) === nameOf(wanted))

/** A live workload, and the one of the base that replaces it. */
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

/** Returns the release if the pods come from a chart. The operator renders the chart too, but with the manifest's labels. */
export const releaseOf = ({ labels }: Pick<Workload, 'labels'>): string | undefined =>
  'component' in labels ? undefined : labels[RELEASE_LABEL]
