/** Compares the name, placement, security and resources of a MetalLB workload (`theirs`) with those of Clarion's (`ours`). */
import { isDeepStrictEqual } from 'node:util'
import { parseQuantity } from '@clarion/kinds'
import {
  CONTAINER_PATH,
  type Difference,
  KEPT_BY_KUSTOMIZATION,
  type Patch,
  POD_PATH,
  patch,
  set,
  setKeys,
  setVariable,
  show,
} from './difference.ts'
import type { Installed, Pair, Workload } from './installed.ts'
import { nameOf, omit, type PodSpec } from './objects.ts'

const MIB = 2 ** 20
/** A raised memory limit gets this much headroom for full caches. */
const CACHES_MIB = 16

export function compareIdentity({ theirs, ours }: Pair, base: Installed): readonly Difference[] {
  const { metadata, spec } = theirs.object
  const differences: Difference[] = []
  if (!isDeepStrictEqual(spec.selector, ours.object.spec.selector)) {
    const services = ours.role === 'controller' ? base.objects.filter(({ kind }) => kind === 'Service') : []
    differences.push({
      why: 'OtherSelector',
      severity: 'BreaksClients',
      message: `${nameOf(theirs.object)} has the selector ${show(spec.selector)}, which cannot change: Clarion's manifest would replace its permissions, but not its pods`,
      remedy: KEPT_BY_KUSTOMIZATION,
      patches: [
        patch(
          ours.object,
          set('/spec/selector', spec.selector),
          ...setKeys('/spec/template/metadata/labels', Object.entries(spec.selector.matchLabels)),
        ),
        ...services.map((service) => patch(service, set('/spec/selector', spec.selector.matchLabels))),
      ],
    })
  }
  if (metadata.name !== ours.object.metadata.name)
    differences.push({
      why: 'OtherName',
      severity: 'BreaksClients',
      message: `${nameOf(theirs.object)} would keep running beside Clarion's ${nameOf(ours.object)}`,
      remedy: 'the kustomization keeps your name',
      patches: [patch(ours.object, set('/metadata/name', metadata.name)), ...followName(ours, metadata.name, base)],
    })
  return differences
}

/**
 * Gives a renamed controller its new name, and permission to get that Deployment, which it sets as owner of the gossip Secret.
 */
function followName(ours: Workload, name: string, { objects }: Installed): readonly Patch[] {
  if (ours.role !== 'controller') return []
  const rule = { apiGroups: ['apps'], resources: ['deployments'], resourceNames: [name], verbs: ['get'] }
  return [
    patch(ours.object, ...setVariable(ours, { name: 'METALLB_DEPLOYMENT', value: name })),
    ...objects.filter((object) => nameOf(object) === 'Role/controller').map((role) => patch(role, set('/rules/-', rule))),
  ]
}

/** These fields of the pod spec are not copied: other functions compare them, or Clarion needs its own values. */
const NOT_CARRIED = [
  'containers',
  'initContainers',
  'volumes',
  'securityContext',
  'serviceAccount',
  'serviceAccountName',
  'shareProcessNamespace',
  'terminationGracePeriodSeconds',
]
const SERVER_DEFAULTS = { dnsPolicy: 'ClusterFirst', restartPolicy: 'Always', schedulerName: 'default-scheduler' }
const PLACEMENT = ['nodeSelector', 'affinity', 'tolerations', 'nodeName']

/** Whether a field of the pod spec affects on which nodes a DaemonSet runs. A merely preferred pod affinity does not. */
export const choosesNodes = (field: string, value: unknown): boolean =>
  field === 'affinity' ? /"(nodeAffinity|requiredDuring\w+)":/.test(JSON.stringify(value)) : PLACEMENT.includes(field)

/** Copies each differing field of the pod spec that is not in NOT_CARRIED, including fields of future Kubernetes versions. */
export function comparePodFields({ theirs, ours }: Pair): readonly Difference[] {
  const [before, after] = [normalizePod(theirs.pod), normalizePod(ours.pod)]
  return Object.entries(omit(theirs.pod, ...NOT_CARRIED))
    .filter(([field]) => !isDeepStrictEqual(before[field], after[field]))
    .map(([field, value]) => {
      const isPlacement = PLACEMENT.includes(field)
      const movesSpeakers = choosesNodes(field, value) && ours.role === 'speaker'
      const consequence = movesSpeakers ? ': speakers would run on other nodes, and announce the IPs from there' : ''
      return {
        why: isPlacement ? 'OtherPlacement' : 'OtherPodSetting',
        severity: movesSpeakers ? 'BreaksClients' : 'Warning',
        message: `${nameOf(theirs.object)} has ${field} ${show(value)}, unlike Clarion's manifest${consequence}`,
        remedy: KEPT_BY_KUSTOMIZATION,
        patches: [patch(ours.object, ...setKeys(POD_PATH, [[field, value]]))],
      }
    })
}

/**
 * Removes differences that have no effect: defaults of the API server, the selector for Linux, which these pods need anyway, and
 * the toleration of the taint `master`, which is gone since Kubernetes 1.25.
 */
function normalizePod(pod: PodSpec): Readonly<Record<string, unknown>> {
  return {
    ...SERVER_DEFAULTS,
    ...pod,
    nodeSelector: omit(pod.nodeSelector, 'kubernetes.io/os', 'beta.kubernetes.io/os'),
    tolerations: new Set(pod.tolerations.filter(({ key }) => key !== 'node-role.kubernetes.io/master')),
  }
}

/** Matches labels and annotations that describe MetalLB or its last rollout, and would be wrong on Clarion's pods. */
const OUTDATED_KEY =
  /^(prometheus\.io\/|kubectl\.kubernetes\.io\/|helm\.sh\/|checksum\/|app\.kubernetes\.io\/(version|managed-by)$)/

export function comparePodMetadata({ theirs, ours }: Pair): readonly Difference[] {
  return (['labels', 'annotations'] as const).flatMap((field) => {
    const ourEntries = ours.object.spec.template.metadata[field]
    const added = Object.entries(theirs.object.spec.template.metadata[field]).filter(
      ([key]) => !Object.hasOwn(ourEntries, key) && !OUTDATED_KEY.test(key),
    )
    if (added.length === 0) return []
    return {
      why: 'OtherPodSetting',
      severity: 'Warning',
      message: `the pods of ${nameOf(theirs.object)} have the ${field} ${added.map(([key]) => key).join(', ')}, which Clarion's manifest lacks`,
      remedy: KEPT_BY_KUSTOMIZATION,
      patches: [patch(ours.object, ...setKeys(`/spec/template/metadata/${field}`, added))],
    }
  })
}

export function compareRollout({ theirs, ours }: Pair): readonly Difference[] {
  const { replicas = 1, updateStrategy } = theirs.object.spec
  const common = { why: 'OtherRollout', severity: 'Warning' } as const
  if (updateStrategy?.type === 'OnDelete')
    return [
      {
        ...common,
        message: `${nameOf(theirs.object)} has the update strategy OnDelete, but Clarion's speakers roll out by themselves`,
        remedy: 'migrate at a time when all speakers may be replaced, one after another',
      },
    ]
  if (replicas <= 1) return []
  return [
    {
      ...common,
      message: `${nameOf(theirs.object)} has ${replicas} replicas, unlike Clarion's manifest`,
      remedy: KEPT_BY_KUSTOMIZATION,
      patches: [patch(ours.object, set('/spec/replicas', replicas))],
    },
  ]
}

/**
 * Warns of securityContext fields that would be lost. It ignores fsGroup, which MetalLB's manifest sets and Clarion does not
 * need.
 */
export function compareSecurity({ theirs, ours }: Pair): readonly Difference[] {
  const ourFields = Object.keys({ ...ours.pod.securityContext, ...ours.main.securityContext })
  const lostFields = omit({ ...theirs.pod.securityContext, ...theirs.main.securityContext }, 'fsGroup', ...ourFields)
  if (Object.keys(lostFields).length === 0) return []
  return [
    {
      why: 'OtherSecurityContext',
      severity: 'Warning',
      message: `${nameOf(theirs.object)} would lose ${show(lostFields)} of its securityContext`,
      remedy: 'if your nodes or policies need that, add it to the kustomization',
    },
  ]
}

/** Parses a resource limit. Zero or none means unlimited. */
const readLimit = (text: string | undefined): number => parseQuantity(text) || Number.POSITIVE_INFINITY

/** Limits that were chosen for MetalLB can kill or throttle Clarion (docs/production.md#size-the-pods). */
export function compareResources({ theirs, ours }: Pair, neededMib: number, isChart: boolean): readonly Difference[] {
  const { requests, limits } = theirs.main.resources
  const mayBeKilled = readLimit(limits.memory) < neededMib * MIB
  const mayBeThrottled = ours.role === 'speaker' && readLimit(limits.cpu) < 1
  const safeLimits = {
    ...(mayBeThrottled ? omit(limits, 'cpu') : limits),
    ...(mayBeKilled ? { memory: `${neededMib + CACHES_MIB}Mi` } : {}),
  }
  // Clarion's default request is dropped where there is a limit, because it could exceed that. Kubernetes then requests the
  // limit.
  const resources = {
    requests: { ...omit(ours.main.resources.requests, ...Object.keys(safeLimits)), ...requests },
    limits: safeLimits,
  }
  const patches = [patch(ours.object, set(`${CONTAINER_PATH}/resources`, resources))]
  // Helm merges a parent chart's values into those of the command line, which would bring the CPU limit back.
  const parentHint = isChart && mayBeThrottled ? ', and remove the CPU limit from the values of any parent chart' : ''
  if (mayBeKilled || mayBeThrottled)
    return [
      {
        why: 'LimitTooLow',
        severity: mayBeKilled && ours.role === 'speaker' ? 'BreaksClients' : 'Warning',
        message: `${nameOf(theirs.object)} has the limits ${show(limits)}, under which the kernel may ${mayBeKilled ? 'kill' : 'throttle'} Clarion's ${ours.role}`,
        remedy: `${isChart ? `set the Helm value ${ours.role}.resources.limits` : 'the kustomization sets them'} to ${show(safeLimits)}${parentHint}`,
        values: { [`${ours.role}.resources.limits`]: safeLimits },
        patches,
      },
    ]
  if (isChart || isDeepStrictEqual(resources, ours.main.resources)) return []
  return [
    {
      why: 'OtherResources',
      severity: 'Warning',
      message: `${nameOf(theirs.object)} has the resources ${show({ requests, limits })}, unlike Clarion's manifest`,
      remedy: KEPT_BY_KUSTOMIZATION,
      patches,
    },
  ]
}
