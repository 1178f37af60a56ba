/** Compares what Kubernetes reads of a workload: its name, where its pods run, and what they may use. */
import { isDeepStrictEqual } from 'node:util'
import { parseQuantity } from '@clarion/kinds'
import { type Difference, KEPT, MAIN, type Patch, POD, patch, set, setKeys, setVariable, show } from './difference.ts'
import type { Installed, Pair, Workload } from './installed.ts'
import { nameOf, omit, type PodSpec } from './objects.ts'

const MIB = 2 ** 20
/** A new limit leaves room for full caches. */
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
      remedy: KEPT,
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

/** The controller reads its own Deployment, to make it the owner of the gossip Secret. */
function followName(ours: Workload, name: string, { objects }: Installed): readonly Patch[] {
  if (ours.role !== 'controller') return []
  const rule = { apiGroups: ['apps'], resources: ['deployments'], resourceNames: [name], verbs: ['get'] }
  return [
    patch(ours.object, ...setVariable(ours, { name: 'METALLB_DEPLOYMENT', value: name })),
    ...objects.filter((object) => nameOf(object) === 'Role/controller').map((role) => patch(role, set('/rules/-', rule))),
  ]
}

/** Other functions compare these fields, or Clarion's programs need their own values. */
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

/** A mere preference about other pods keeps no pod of a DaemonSet from its node. */
export const choosesNodes = (field: string, value: unknown): boolean =>
  field === 'affinity' ? /"(nodeAffinity|requiredDuring\w+)":/.test(JSON.stringify(value)) : PLACEMENT.includes(field)

/** Every other field of the pod is carried over, also one that a later Kubernetes adds. */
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
        remedy: KEPT,
        patches: [patch(ours.object, ...setKeys(POD, [[field, value]]))],
      }
    })
}

/** Every node that can run these pods has Linux, and none has had the taint `master` since Kubernetes 1.25. */
function normalizePod(pod: PodSpec): Readonly<Record<string, unknown>> {
  return {
    ...SERVER_DEFAULTS,
    ...pod,
    nodeSelector: omit(pod.nodeSelector, 'kubernetes.io/os', 'beta.kubernetes.io/os'),
    tolerations: new Set(pod.tolerations.filter(({ key }) => key !== 'node-role.kubernetes.io/master')),
  }
}

/** These describe MetalLB or its last rollout, and would be wrong on Clarion's pods. */
const OUTDATED_KEY =
  /^(prometheus\.io\/|kubectl\.kubernetes\.io\/|helm\.sh\/|checksum\/|app\.kubernetes\.io\/(version|managed-by)$)/

export function comparePodMetadata({ theirs, ours }: Pair): readonly Difference[] {
  return (['labels', 'annotations'] as const).flatMap((field) => {
    const known = ours.object.spec.template.metadata[field]
    const added = Object.entries(theirs.object.spec.template.metadata[field]).filter(
      ([key]) => !Object.hasOwn(known, key) && !OUTDATED_KEY.test(key),
    )
    if (added.length === 0) return []
    return {
      why: 'OtherPodSetting',
      severity: 'Warning',
      message: `the pods of ${nameOf(theirs.object)} have the ${field} ${added.map(([key]) => key).join(', ')}, which Clarion's manifest lacks`,
      remedy: KEPT,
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
      remedy: KEPT,
      patches: [patch(ours.object, set('/spec/replicas', replicas))],
    },
  ]
}

/** MetalLB's own manifest sets fsGroup, which Clarion does not need. */
export function compareSecurity({ theirs, ours }: Pair): readonly Difference[] {
  const known = Object.keys({ ...ours.pod.securityContext, ...ours.main.securityContext })
  const lost = omit({ ...theirs.pod.securityContext, ...theirs.main.securityContext }, 'fsGroup', ...known)
  if (Object.keys(lost).length === 0) return []
  return [
    {
      why: 'OtherSecurityContext',
      severity: 'Warning',
      message: `${nameOf(theirs.object)} would lose ${show(lost)} of its securityContext`,
      remedy: 'if your nodes or policies need that, add it to the kustomization',
    },
  ]
}

/** Zero means no limit. */
const readLimit = (text: string | undefined): number => parseQuantity(text) || Number.POSITIVE_INFINITY

/** Limits that were chosen for MetalLB can kill or throttle Clarion (docs/performance.md#limits). */
export function compareResources({ theirs, ours }: Pair, neededMib: number, isChart: boolean): readonly Difference[] {
  const { requests, limits } = theirs.main.resources
  const isKilled = readLimit(limits.memory) < neededMib * MIB
  const isThrottled = ours.role === 'speaker' && readLimit(limits.cpu) < 1
  const safeLimits = {
    ...(isThrottled ? omit(limits, 'cpu') : limits),
    ...(isKilled ? { memory: `${neededMib + CACHES_MIB}Mi` } : {}),
  }
  // A request of the base could exceed the limit. Without a request, Kubernetes takes the limit.
  const resources = {
    requests: { ...omit(ours.main.resources.requests, ...Object.keys(safeLimits)), ...requests },
    limits: safeLimits,
  }
  const patches = [patch(ours.object, set(`${MAIN}/resources`, resources))]
  // Helm merges a parent chart's values into those of the command.
  const ofParent = isChart && isThrottled ? ', and remove the CPU limit from the values of any parent chart' : ''
  if (isKilled || isThrottled)
    return [
      {
        why: 'LimitTooLow',
        severity: isKilled && ours.role === 'speaker' ? 'BreaksClients' : 'Warning',
        message: `${nameOf(theirs.object)} has the limits ${show(limits)}, under which the kernel may ${isKilled ? 'kill' : 'throttle'} Clarion's ${ours.role}`,
        remedy: `${isChart ? `set the Helm value ${ours.role}.resources.limits` : 'the kustomization sets them'} to ${show(safeLimits)}${ofParent}`,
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
      remedy: KEPT,
      patches,
    },
  ]
}
