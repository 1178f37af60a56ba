/** Decides whether a pool's spec.serviceAllocation admits a Service. */
import { matches, type Selector } from '../config/selector.ts'
import type { Labels, PoolAllocation, PoolView, ServiceView } from '../facts.ts'

/**
 * Why a pool does not admit a Service. `NamespaceUnknown` means that the pool selects namespaces by label, and the Service's was not read
 * yet.
 */
export type NotFor = 'NotForNamespace' | 'NotForService' | 'NamespaceUnknown'

/** Labels of namespaces, as far as they are known. */
interface Namespaces {
  labelsOf(namespace: string): Labels | undefined
}

/** Returns why the pool does not admit the Service, or undefined if it does. */
export function whyNotFor(
  pool: PoolView,
  { namespace, labels }: Pick<ServiceView, 'namespace' | 'labels'>,
  namespaces: Namespaces,
): NotFor | undefined {
  const refusal = whyNotForNamespace(pool, namespace, namespaces.labelsOf(namespace))
  return refusal ?? (isForService(pool, labels) ? undefined : 'NotForService')
}

/** Returns why the pool does not admit a namespace. Unlike in MetalLB, selectors that match no namespace at all admit nobody. */
export function whyNotForNamespace({ allocation }: PoolView, name: string, labels: Labels | undefined): NotFor | undefined {
  if (allocation === undefined) return undefined
  const { namespaces, namespaceSelectors } = allocation
  if (namespaces.size === 0 && namespaceSelectors.length === 0) return undefined
  if (namespaces.has(name)) return undefined
  if (labels === undefined && namespaceSelectors.length > 0) return 'NamespaceUnknown'
  return anyMatches(namespaceSelectors, labels ?? new Map()) ? undefined : 'NotForNamespace'
}

/** Whether the pool's serviceSelectors admit a Service with these labels. The namespace is not checked. */
export function isForService({ allocation }: PoolView, labels: Labels): boolean {
  return allocation === undefined || allocation.serviceSelectors.length === 0 || anyMatches(allocation.serviceSelectors, labels)
}

function anyMatches(selectors: readonly Selector[], labels: Labels): boolean {
  return selectors.some((selector) => matches(selector, labels))
}

/** Whether two serviceAllocations admit the same namespaces and Services. Their priorities may differ. */
export function admitsSame(a: PoolAllocation | undefined, b: PoolAllocation | undefined): boolean {
  return whomText(a) === whomText(b)
}

/** Returns a text that is equal for allocations with the same namespaces and selectors, in any order. */
function whomText(allocation: PoolAllocation | undefined): string {
  const { namespaces = [], namespaceSelectors = [], serviceSelectors = [] } = allocation ?? {}
  const texts = [[...namespaces], namespaceSelectors.map(({ text }) => text), serviceSelectors.map(({ text }) => text)]
  return JSON.stringify(texts.map((list) => list.sort()))
}
