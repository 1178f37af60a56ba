/** Reads the policies of Cilium and Calico. Their selectors are languages of their own, so only direction and namespace are checked. */

import * as z from 'zod'
import type { ListObjects } from './service-objects.ts'

const MAX_POLICIES = 500
/** Cilium selects a pod's namespace by this label, which can have the prefix of a source such as `k8s:`. */
const CILIUM_NAMESPACE_LABEL = /^(\w+:)?io\.kubernetes\.pod\.namespace$/
/** Matches a selector of Calico that only compares the namespace's name. Group 1 is that name. */
const CALICO_NAMESPACE_SELECTOR =
  /^\s*(?:projectcalico\.org\/name(?:space)?|kubernetes\.io\/metadata\.name)\s*==\s*['"]([\w-]+)['"]\s*$/

const rules = z.array(z.unknown()).nullish()
const ciliumRule = z.object({
  endpointSelector: z.object({ matchLabels: z.record(z.string(), z.string()).nullish() }).nullish(),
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

/** Whether a policy was read that can restrict ingress to pods of the namespace. */
export async function hasCniIngressPolicy(namespace: string, list: ListObjects): Promise<boolean> {
  const listOfCilium = (path: string) => list(`/apis/cilium.io/v2/${path}?limit=${MAX_POLICIES}`, ciliumPolicy)
  // Calico keeps its objects in one of two API groups, depending on its release and its settings.
  const listOfCalico = async (path: string) =>
    (await list(`/apis/crd.projectcalico.org/v1/${path}?limit=${MAX_POLICIES}`, calicoPolicy)) ??
    (await list(`/apis/projectcalico.org/v3/${path}?limit=${MAX_POLICIES}`, calicoPolicy))
  const [cilium = [], ciliumClusterwide = [], calico = [], calicoGlobal = []] = await Promise.all([
    listOfCilium(`namespaces/${namespace}/ciliumnetworkpolicies`),
    listOfCilium('ciliumclusterwidenetworkpolicies'),
    listOfCalico(`namespaces/${namespace}/networkpolicies`),
    listOfCalico('globalnetworkpolicies'),
  ])
  const ciliumRules = [...cilium, ...ciliumClusterwide].flatMap(({ spec, specs }) => [spec ?? [], specs ?? []].flat())
  return (
    ciliumRules.some((rule) => mayCiliumRestrict(rule, namespace)) ||
    [...calico, ...calicoGlobal].some(({ spec }) => mayCalicoRestrict(spec, namespace))
  )
}

function mayCiliumRestrict({ endpointSelector, ingress, ingressDeny }: z.output<typeof ciliumRule>, namespace: string): boolean {
  const labels = Object.entries(endpointSelector?.matchLabels ?? {})
  const isElsewhere = labels.some(([key, value]) => CILIUM_NAMESPACE_LABEL.test(key) && value !== namespace)
  return !isElsewhere && Boolean(ingress?.length || ingressDeny?.length)
}

function mayCalicoRestrict(spec: z.output<typeof calicoSpec>, namespace: string): boolean {
  const { types, selector, namespaceSelector, ingress, egress } = spec
  const namespaces = [selector, namespaceSelector].flatMap((text) => CALICO_NAMESPACE_SELECTOR.exec(text ?? '')?.[1] ?? [])
  if (namespaces.some((name) => name !== namespace)) return false
  // Without `types`, a policy covers ingress unless it has only rules for egress.
  return types?.length ? types.includes('Ingress') : Boolean(ingress?.length) || !egress?.length
}
