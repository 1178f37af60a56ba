/** Cilium's CiliumLoadBalancerIPPool and CiliumL2AnnouncementPolicy, cilium.io/v2 and v2alpha1. */
import * as z from 'zod'
import {
  DISABLED_POOL_MESSAGE,
  labelSelector,
  type ObjectsOfKind,
  type PoolDraft,
  type ReaderResult,
  readPools,
  refuseIf,
  unreadable,
  withoutEnds,
} from './conversion.ts'

const block = z.strictObject({ cidr: z.string().optional(), start: z.string().optional(), stop: z.string().optional() })

const pool = z.object({
  metadata: z.object({ name: z.string() }),
  spec: z.strictObject({
    blocks: z.array(block).default([]),
    cidrs: z.array(block).default([]),
    disabled: z.boolean().default(false),
    allowFirstLastIPs: z.enum(['Yes', 'No']).optional(),
    serviceSelector: labelSelector.optional(),
  }),
})

/** Cilium's selectors can match a Service's namespace by this virtual label, which is not stored on the Service. */
const NAMESPACE_LABEL = 'io.kubernetes.service.namespace'
/** The prefix of all labels that exist only for Cilium's selectors. */
export const VIRTUAL_LABEL_PREFIX = 'io.kubernetes.service.'

export const readCiliumPool = (object: unknown, objectsOfKind: ObjectsOfKind): readonly ReaderResult[] =>
  readPools(pool, object, (data) => convertPool(data, objectsOfKind))

function convertPool({ metadata, spec }: z.output<typeof pool>, objectsOfKind: ObjectsOfKind): readonly ReaderResult[] {
  // Only Cilium up to 1.15 has `cidrs`, and it leaves out the first and the last IP by default.
  const { allowFirstLastIPs = spec.cidrs.length > 0 ? 'No' : 'Yes' } = spec
  const addresses = [...spec.blocks, ...spec.cidrs].map((block) => rangeOf(block, allowFirstLastIPs === 'Yes'))
  if (addresses.length === 0) return [{ why: 'NoAddresses', message: 'it has no blocks' }]
  const selector = spec.serviceSelector
  const virtualLabels = listVirtualLabels(selector ?? {}).filter((key) => key !== NAMESPACE_LABEL)
  // Cilium's advertisements and policies cover all pools. If the files have any, the pool needs no advertisement of its own.
  const isAdvertised = objectsOfKind('CiliumBGPAdvertisement').length + objectsOfKind('CiliumL2AnnouncementPolicy').length > 0
  return [
    {
      name: metadata.name,
      addresses,
      autoAssign: !spec.disabled,
      interfaces: [],
      serviceAllocation: selector && allocationOf(selector, virtualLabels),
      ...(isAdvertised && { routes: [] }),
    },
    ...refuseIf(spec.disabled, 'PoolDisabled', DISABLED_POOL_MESSAGE),
    ...refuseIf(
      virtualLabels.length > 0,
      'PinnedOtherwise',
      `only Cilium adds the label ${virtualLabels.join(', ')}, so the pool refuses its Services until you set that label on them`,
    ),
  ]
}

type Selector = z.output<typeof labelSelector>

const listVirtualLabels = ({ matchLabels = {}, matchExpressions = [] }: Selector): readonly string[] =>
  [...Object.keys(matchLabels), ...matchExpressions.map(({ key }) => key)].filter((key) => key.startsWith(VIRTUAL_LABEL_PREFIX))

function rangeOf({ cidr, start = '', stop = start }: z.output<typeof block>, includesEnds: boolean): string {
  if (cidr === undefined) return `${start}-${stop}`
  return includesEnds ? cidr : withoutEnds(cidr)
}

/**
 * Splits Cilium's selector into one for namespaces and one for Services. Each of the `virtualLabels` gets an `Exists` as well. No
 * Service has such a label until the operator sets it, so `NotIn` alone would admit the Services that it should exclude.
 */
function allocationOf(
  { matchLabels = {}, matchExpressions = [] }: Selector,
  virtualLabels: readonly string[],
): PoolDraft['serviceAllocation'] {
  const { [NAMESPACE_LABEL]: namespace, ...labels } = matchLabels
  const expressions = [
    ...matchExpressions.filter(({ key }) => key !== NAMESPACE_LABEL),
    ...virtualLabels.map((key) => ({ key, operator: 'Exists' })),
  ]
  const keys = [...Object.keys(labels), ...expressions.map(({ key }) => key)]
  const namespaceExpressions = [
    ...(namespace === undefined ? [] : [{ operator: 'In', values: [namespace] }]),
    ...matchExpressions.filter(({ key }) => key === NAMESPACE_LABEL),
  ].map((expression) => ({ ...expression, key: 'kubernetes.io/metadata.name' }))
  const [first, ...more] = namespaceExpressions
  const allocation: Record<string, unknown> = {}
  if (first?.operator === 'In' && more.length === 0) allocation.namespaces = first.values
  else if (first !== undefined) allocation.namespaceSelectors = [{ matchExpressions: namespaceExpressions }]
  if (keys.length > 0)
    allocation.serviceSelectors = [{ matchLabels: labels, ...(expressions.length > 0 && { matchExpressions: expressions }) }]
  return allocation
}

const policy = z.object({
  metadata: z.object({ name: z.string() }),
  spec: z
    .strictObject({
      serviceSelector: labelSelector.nullish(),
      nodeSelector: labelSelector.nullish(),
      interfaces: z.array(z.string()).default([]),
      loadBalancerIPs: z.boolean().default(false),
      externalIPs: z.boolean().default(false),
    })
    .prefault({}),
})

export function readCiliumPolicy(object: unknown): ReaderResult | readonly ReaderResult[] {
  const result = policy.safeParse(object)
  if (!result.success) return unreadable(result.error)
  const { name } = result.data.metadata
  const { serviceSelector, nodeSelector, interfaces: patterns, loadBalancerIPs, externalIPs } = result.data.spec
  const refuse = (message: string): ReaderResult => ({ why: 'FieldWithoutEquivalent', message })
  const externalIpsAdvice = 'Clarion announces no spec.externalIPs: request these addresses with metallb.io/loadBalancerIPs'
  if (!loadBalancerIPs) return refuse(`spec.loadBalancerIPs is not true, and ${externalIpsAdvice}`)
  const wildcardPattern = patterns.find((pattern) => namesIn(pattern) === undefined)
  if (wildcardPattern !== undefined)
    return refuse(
      `spec.interfaces: an L2Advertisement lists names, so replace the pattern ${wildcardPattern} with the names that it matches`,
    )
  if (listVirtualLabels(serviceSelector ?? {}).length > 0)
    return refuse(`spec.serviceSelector: an L2Advertisement selects Services by their labels, not by ${VIRTUAL_LABEL_PREFIX}*`)
  const spec = {
    interfaces: patterns.length === 0 ? undefined : patterns.flatMap((pattern) => namesIn(pattern) ?? []),
    nodeSelectors: nodeSelector ? [nodeSelector] : undefined,
    serviceSelectors: serviceSelector ? [serviceSelector] : undefined,
  }
  const notes = [...patterns.filter(isOpenEnded).map(describeOpenEnd), ...(externalIPs ? [externalIpsAdvice] : [])]
  return [{ kind: 'L2Advertisement', name, spec }, ...notes.map((note) => ({ note: `${name}: ${note}` }))]
}

/**
 * Extracts the interface names from one of Cilium's regular expressions, such as `eth0`, `^bond0\.10$` or `^(eth0|eth1)$`.
 * Returns undefined if the pattern is more than a list of names.
 */
function namesIn(pattern: string): readonly string[] | undefined {
  const alternatives = pattern.replace(/^\^?\((.*)\)\$?$/, '$1').split('|')
  const names = alternatives.map((alternative) => alternative.replace(/^\^|\$$/g, '').replaceAll('\\.', '.'))
  return names.every((name) => /^[\w-]+(\.\d+)*$/.test(name)) ? names : undefined
}

/** Whether a pattern seems meant to match longer names too, as `^eno` matches eno1. A plain name does not. */
function isOpenEnded(pattern: string): boolean {
  const isPlainName = !/[\^$|(]/.test(pattern)
  const isAnchored = /^\^\(.*\)\$$/.test(pattern) || pattern.split('|').every((alternative) => /^\^.*\$$/.test(alternative))
  return !isPlainName && !isAnchored
}

const describeOpenEnd = (pattern: string): string =>
  `the pattern ${pattern} also matches longer names, but the L2Advertisement lists only ${namesIn(pattern)?.join(', ')}: write the full names of your interfaces there`
