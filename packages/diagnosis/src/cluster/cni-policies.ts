/**
 * Reads the policies of Cilium and Calico. Their selectors are languages of their own, so only the direction, the namespace and plain
 * comparisons of labels are checked.
 */

import type { ApiClient } from '@clarion/kube'
import * as z from 'zod'
import type { Backends } from './policy-backends.ts'
import type { Labels, ListObjects } from './service-objects.ts'

const MAX_POLICIES = 500
/** Cilium selects a pod's namespace by this label, which can have the prefix of a source such as `k8s:`. */
const CILIUM_NAMESPACE_LABEL = /^(\w+:)?io\.kubernetes\.pod\.namespace$/
/** Matches a selector of Calico that only compares the namespace's name. Group 1 is that name. */
const CALICO_NAMESPACE_SELECTOR =
  /^\s*(?:projectcalico\.org\/name(?:space)?|kubernetes\.io\/metadata\.name)\s*==\s*['"]([\w-]+)['"]\s*$/
/** Matches a key of Cilium that means a label of the pod itself. Group 1 is that label. Cilium derives the other keys. */
const CILIUM_POD_LABEL = /^(?:k8s:|any:)?(?!io\.(?:cilium|kubernetes)\.)([^:]+)$/
/** Matches a selector of Calico that only compares one label of the pod itself. The groups are the label and its value. */
const CALICO_POD_SELECTOR = /^\s*(?!projectcalico\.org\/)([\w./-]+)\s*==\s*['"]([\w.-]*)['"]\s*$/

const rules = z.array(z.unknown()).nullish()
const ciliumRule = z.object({
  endpointSelector: z.object({ matchLabels: z.record(z.string(), z.string()).nullish() }).nullish(),
  nodeSelector: z.unknown().optional(),
  ingress: rules,
  ingressDeny: rules,
})
const ciliumPolicy = z.object({ spec: ciliumRule.nullish(), specs: z.array(ciliumRule).nullish() })
const calicoSpec = z.object({
  types: z.array(z.string()).nullish(),
  selector: z.string().nullish(),
  namespaceSelector: z.string().nullish(),
  ingress: rules,
  egress: rules,
})
const calicoPolicy = z.object({ spec: calicoSpec.prefault({}) })

const apiGroupList = z.object({ groups: z.array(z.object({ name: z.string() })) })

/** Every account may use discovery. A forbidden list alone would not tell whether a CNI is installed. */
export async function readApiGroups(client: Pick<ApiClient, 'request'>): Promise<ReadonlySet<string> | undefined> {
  const answer = await client.request({ method: 'GET', path: '/apis' })
  const groups = answer.ok ? apiGroupList.safeParse(answer.body).data?.groups : undefined
  return groups && new Set(groups.map(({ name }) => name))
}

export interface CniPolicies {
  /** A policy was read that can restrict ingress to the backends. */
  readonly mayRestrict: boolean
  /** The CNIs that may be installed, and of whose policies some could not be listed. */
  readonly unlisted: readonly string[]
}

export async function readCniPolicies(
  namespace: string,
  backends: Backends,
  list: ListObjects,
  apiGroups: ReadonlySet<string> | undefined,
): Promise<CniPolicies> {
  const listOfCilium = (path: string) => list(`/apis/cilium.io/v2/${path}?limit=${MAX_POLICIES}`, ciliumPolicy)
  // Calico keeps its objects in one of two API groups, depending on its release and its settings.
  const listOfCalico = async (path: string) =>
    (await list(`/apis/crd.projectcalico.org/v1/${path}?limit=${MAX_POLICIES}`, calicoPolicy)) ??
    (await list(`/apis/projectcalico.org/v3/${path}?limit=${MAX_POLICIES}`, calicoPolicy))
  const mayHave = (...groups: readonly string[]): boolean => groups.some((group) => apiGroups?.has(group) ?? true)
  const ciliumPaths = mayHave('cilium.io')
    ? [`namespaces/${namespace}/ciliumnetworkpolicies`, 'ciliumclusterwidenetworkpolicies']
    : []
  const calicoPaths = mayHave('crd.projectcalico.org', 'projectcalico.org')
    ? [`namespaces/${namespace}/networkpolicies`, 'globalnetworkpolicies']
    : []
  const [cilium, calico] = await Promise.all([
    Promise.all(ciliumPaths.map(listOfCilium)),
    Promise.all(calicoPaths.map(listOfCalico)),
  ])

  const ciliumRules = cilium.flatMap((policies) => policies ?? []).flatMap(({ spec, specs }) => [spec ?? [], specs ?? []].flat())
  const calicoSpecs = calico.flatMap((policies) => policies ?? []).map(({ spec }) => spec)
  return {
    mayRestrict:
      ciliumRules.some((rule) => mayCiliumRestrict(rule, namespace, backends)) ||
      calicoSpecs.some((spec) => mayCalicoRestrict(spec, namespace, backends)),
    unlisted: [...(cilium.includes(undefined) ? ['Cilium'] : []), ...(calico.includes(undefined) ? ['Calico'] : [])],
  }
}

type Label = readonly [key: string, value: string]

/** Whether some backend may have all these labels. If no pod is known, only the Service's selector can rule that out. */
function mayHaveLabels({ selector, pods = [] }: Backends, wanted: readonly Label[]): boolean {
  const hasAll = (labels: Labels): boolean => wanted.every(([key, value]) => labels[key] === value)
  if (pods.length > 0) return pods.some(hasAll)
  return wanted.every(([key, value]) => !Object.hasOwn(selector, key) || selector[key] === value)
}

function mayCiliumRestrict(rule: z.output<typeof ciliumRule>, namespace: string, backends: Backends): boolean {
  const { endpointSelector, nodeSelector, ingress, ingressDeny } = rule
  if (nodeSelector !== undefined) return false // Such a policy protects nodes, and no pods.
  const labels = Object.entries(endpointSelector?.matchLabels ?? {})
  if (labels.some(([key, value]) => CILIUM_NAMESPACE_LABEL.test(key) && value !== namespace)) return false
  const podLabels = labels.flatMap(([key, value]): readonly Label[] => {
    const label = CILIUM_POD_LABEL.exec(key)?.[1]
    return label === undefined ? [] : [[label, value]]
  })
  return mayHaveLabels(backends, podLabels) && Boolean(ingress?.length || ingressDeny?.length)
}

function mayCalicoRestrict(spec: z.output<typeof calicoSpec>, namespace: string, backends: Backends): boolean {
  const { types, selector, namespaceSelector, ingress, egress } = spec
  const namespaces = [selector, namespaceSelector].flatMap((text) => CALICO_NAMESPACE_SELECTOR.exec(text ?? '')?.[1] ?? [])
  if (namespaces.some((name) => name !== namespace)) return false
  const [, key, value = ''] = CALICO_POD_SELECTOR.exec(selector ?? '') ?? []
  if (key !== undefined && !mayHaveLabels(backends, [[key, value]])) return false
  // Without `types`, a policy covers ingress unless it has only rules for egress.
  return types?.length ? types.includes('Ingress') : Boolean(ingress?.length) || !egress?.length
}
