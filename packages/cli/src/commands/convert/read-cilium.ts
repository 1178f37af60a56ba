/** Cilium's CiliumLoadBalancerIPPool and CiliumL2AnnouncementPolicy, cilium.io/v2 and v2alpha1. */
import * as z from 'zod'
import {
  DISABLED,
  labelSelector,
  type ObjectsOfKind,
  type Read,
  readPools,
  refuseIf,
  unreadable,
  type Wish,
  withoutEnds,
} from './conversion.ts'

const block = z.strictObject({ cidr: z.string().optional(), start: z.string().optional(), stop: z.string().optional() })

const pool = z.object({
  metadata: z.object({ name: z.string() }),
  spec: z.strictObject({
    blocks: z.array(block).default([]),
    cidrs: z.array(block).default([]),
    disabled: z.boolean().default(false),
    allowFirstLastIPs: z.enum(['Yes', 'No']).default('Yes'),
    serviceSelector: labelSelector.optional(),
  }),
})

/** Labels that Cilium adds for its selectors. */
const NAMESPACE = 'io.kubernetes.service.namespace'
export const MADE_UP = 'io.kubernetes.service.'

export const readCiliumPool = (object: unknown, others: ObjectsOfKind): readonly Read[] =>
  readPools(pool, object, (data) => convertPool(data, others))

function convertPool({ metadata, spec }: z.output<typeof pool>, others: ObjectsOfKind): readonly Read[] {
  const addresses = [...spec.blocks, ...spec.cidrs].map((block) => rangeOf(block, spec.allowFirstLastIPs === 'Yes'))
  if (addresses.length === 0) return [{ why: 'NoAddresses', message: 'it has no blocks' }]
  const selector = spec.serviceSelector
  const missing = listMadeUpKeys(selector ?? {}).filter((key) => key !== NAMESPACE)
  // Cilium's advertisements and policies are for all pools.
  const isAdvertised = others('CiliumBGPAdvertisement').length + others('CiliumL2AnnouncementPolicy').length > 0
  return [
    {
      name: metadata.name,
      addresses,
      autoAssign: !spec.disabled,
      interfaces: [],
      serviceAllocation: selector && allocationOf(selector, missing),
      ...(isAdvertised && { routes: [] }),
    },
    ...refuseIf(spec.disabled, 'PoolDisabled', DISABLED),
    ...refuseIf(
      missing.length > 0,
      'PinnedOtherwise',
      `only Cilium adds the label ${missing.join(', ')}, so the pool refuses its Services until you set that label on them`,
    ),
  ]
}

type Selector = z.output<typeof labelSelector>

const listMadeUpKeys = ({ matchLabels = {}, matchExpressions = [] }: Selector): readonly string[] =>
  [...Object.keys(matchLabels), ...matchExpressions.map(({ key }) => key)].filter((key) => key.startsWith(MADE_UP))

function rangeOf({ cidr, start = '', stop = start }: z.output<typeof block>, isWhole: boolean): string {
  if (cidr === undefined) return `${start}-${stop}`
  return isWhole ? cidr : withoutEnds(cidr)
}

/** A Service must have the `missing` labels, or else `NotIn` would admit the Services that it names. */
function allocationOf(
  { matchLabels = {}, matchExpressions = [] }: Selector,
  missing: readonly string[],
): Wish['serviceAllocation'] {
  const { [NAMESPACE]: namespace, ...labels } = matchLabels
  const expressions = [
    ...matchExpressions.filter(({ key }) => key !== NAMESPACE),
    ...missing.map((key) => ({ key, operator: 'Exists' })),
  ]
  const keys = [...Object.keys(labels), ...expressions.map(({ key }) => key)]
  const ofNamespace = [
    ...(namespace === undefined ? [] : [{ operator: 'In', values: [namespace] }]),
    ...matchExpressions.filter(({ key }) => key === NAMESPACE),
  ].map((expression) => ({ ...expression, key: 'kubernetes.io/metadata.name' }))
  const [first, ...more] = ofNamespace
  const isList = first?.operator === 'In' && more.length === 0
  return {
    ...(first && (isList ? { namespaces: first.values } : { namespaceSelectors: [{ matchExpressions: ofNamespace }] })),
    ...(keys.length > 0 && {
      serviceSelectors: [{ matchLabels: labels, ...(expressions.length > 0 && { matchExpressions: expressions }) }],
    }),
  }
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

export function readCiliumPolicy(object: unknown): Read | readonly Read[] {
  const read = policy.safeParse(object)
  if (!read.success) return unreadable(read.error)
  const { name } = read.data.metadata
  const { serviceSelector, nodeSelector, interfaces: patterns, loadBalancerIPs, externalIPs } = read.data.spec
  const refuse = (message: string): Read => ({ why: 'FieldWithoutEquivalent', message })
  const ofExternalIps = 'Clarion announces no spec.externalIPs: request these addresses with metallb.io/loadBalancerIPs'
  if (!loadBalancerIPs) return refuse(`spec.loadBalancerIPs is not true, and ${ofExternalIps}`)
  const unclear = patterns.find((pattern) => namesIn(pattern) === undefined)
  if (unclear !== undefined)
    return refuse(
      `spec.interfaces: an L2Advertisement lists names, so replace the pattern ${unclear} with the names that it matches`,
    )
  if (listMadeUpKeys(serviceSelector ?? {}).length > 0)
    return refuse(`spec.serviceSelector: an L2Advertisement selects Services by their labels, not by ${MADE_UP}*`)
  const spec = {
    interfaces: patterns.length === 0 ? undefined : patterns.flatMap((pattern) => namesIn(pattern) ?? []),
    nodeSelectors: nodeSelector ? [nodeSelector] : undefined,
    serviceSelectors: serviceSelector ? [serviceSelector] : undefined,
  }
  const notes = [...patterns.filter(isOpenEnded).map(describeOpenEnd), ...(externalIPs ? [ofExternalIps] : [])]
  return [{ kind: 'L2Advertisement', name, spec }, ...notes.map((note) => ({ note: `${name}: ${note}` }))]
}

/** Cilium reads each entry as a regular expression. `eth0`, `^bond0\.10$` and `^(eth0|eth1)$` are meant as names. */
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
