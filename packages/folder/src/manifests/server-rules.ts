/**
 * Predicts which objects an API server would refuse although they fit our schemas. It repeats Kubernetes' validation of metadata
 * and Services, the CEL rules of the CRDs, and the immutability of fields. Programs that run on a folder do not apply these
 * rules. test/apiserver/commands/plan.test.ts compares them with a real server.
 */
import { isDeepStrictEqual } from 'node:util'
import type { ClusterFacts } from '@clarion/cluster'
import { parseDuration, type ServiceView } from '@clarion/core'
import { parseCidr, parseIp } from '@clarion/inet'
import { at, dnsLabel, dnsName, type Plain, parseAs } from '@clarion/kinds'
import * as z from 'zod'
import type { ManifestObject } from './read-manifest.ts'

/** One entry per rule, written as `isViolated && 'message'`. */
type Violations = readonly (string | false)[]
type ViewOf<K extends ManifestObject['kind']> = Extract<ManifestObject, { kind: K }>['view']

/** Returns the message of the first violated rule. Without `cluster`, the object is checked as a new one. */
export function whyServerRefuses(value: Plain, object: ManifestObject, cluster: ClusterFacts | undefined): string | undefined {
  return [...checkMetadata(value), ...checkSpec(value, object, cluster)].find((violation) => violation !== false)
}

function checkSpec(value: Plain, { kind, view }: ManifestObject, cluster: ClusterFacts | undefined): Violations {
  switch (kind) {
    case 'Service':
      return checkService(value, view, cluster)
    case 'AddressReservation':
      return checkReservation(view, cluster)
    case 'AddressQuota':
      return [
        !view.spec.namespaces &&
          !view.spec.namespaceSelectors &&
          'spec: needs namespaces or namespaceSelectors; [{}] selects all',
        view.spec.ipv4 === undefined && view.spec.ipv6 === undefined && 'spec: needs ipv4 or ipv6',
      ]
    case 'BGPPeer':
      return checkPeer(view, cluster)
    case 'BGPAdvertisement': {
      const aggregates = view.spec.aggregationLength !== 32 || view.spec.aggregationLengthV6 !== 128
      const selects = view.spec.serviceSelectors.length > 0
      return [aggregates && selects && 'spec: serviceSelectors and aggregationLength are mutually exclusive']
    }
    default:
      return []
  }
}

/** A label's value, or a key without its prefix: at most 63 characters, alphanumeric at both ends. */
const NAME = '[A-Za-z0-9](?:[-\\w.]{0,61}[A-Za-z0-9])?'
const QUALIFIED_NAME = new RegExp(`^(?:${dnsName}/)?${NAME}$`)
const LABEL_VALUE = new RegExp(`^(?:${NAME})?$`)

function checkMetadata(value: Plain): Violations {
  const keys = Object.keys(at(value, 'metadata', 'annotations') ?? {})
  return [
    ...keys.map(
      (key) => !QUALIFIED_NAME.test(key.toLowerCase()) && `metadata.annotations: ${JSON.stringify(key)} is not a valid key`,
    ),
    ...checkLabels(value, 'metadata', 'labels'),
  ]
}

function checkLabels(value: Plain, ...path: readonly string[]): Violations {
  return Object.entries(at(value, ...path) ?? {}).flatMap(([key, text]) => [
    !QUALIFIED_NAME.test(key) && `${path.join('.')}: ${JSON.stringify(key)} is not a valid key`,
    !LABEL_VALUE.test(String(text)) && `${path.join('.')}.${key}: a label has at most 63 letters, digits, and inner -, _ or .`,
  ])
}

const portNumber = (min: 0 | 1) => z.int().min(min).max(65_535)
/** A named targetPort: empty, or up to 15 lower-case letters, digits and single inner hyphens, with at least one letter. */
const portName = z
  .string()
  .regex(/^$|^(?=.{1,15}$)(?=.*[a-z])[a-z0-9]+(-[a-z0-9]+)*$/, 'is no port name: write numbers without quotes')

const servicePort = z.object({
  name: dnsLabel.or(z.literal('')).default(''),
  protocol: z.enum(['TCP', 'UDP', 'SCTP']).default('TCP'),
  port: portNumber(1),
  targetPort: z.union([portNumber(0), portName]).optional(),
  nodePort: portNumber(0).optional(),
})

const loadBalancerSchema = z.object({
  spec: z.object({
    ports: z.array(servicePort, 'a load balancer needs a port').min(1, 'a load balancer needs a port'),
    clusterIP: z
      .string()
      .refine((text) => text === '' || parseIp(text), 'must be an address: a load balancer cannot be headless')
      .optional(),
    ipFamilies: z.array(z.string().toLowerCase()).default([]),
    ipFamilyPolicy: z.string().optional(),
    loadBalancerClass: z.string().regex(QUALIFIED_NAME, 'is not a name such as example.com/lan').optional(),
    loadBalancerSourceRanges: z.array(z.string().trim().refine(parseCidr, 'is not a CIDR')).optional(),
    externalIPs: z.array(z.string().refine(parseIp, 'is not an address')).optional(),
    sessionAffinity: z.enum(['None', 'ClientIP', '']).optional(),
    internalTrafficPolicy: z.enum(['Cluster', 'Local']).optional(),
    allocateLoadBalancerNodePorts: z.boolean().optional(),
  }),
})

function checkService(value: Plain, view: ServiceView, cluster: ClusterFacts | undefined): Violations {
  if (!view.isLoadBalancer) return []
  const parsed = parseAs(loadBalancerSchema, value)
  if ('invalid' in parsed) return [parsed.invalid]
  const { ports, ipFamilies, ipFamilyPolicy } = parsed.object.spec
  const names = new Set(ports.map(({ name }) => name))
  const existing = cluster?.services.get(view.key)
  // The default ServiceCIDR shows the cluster's families. If it is unknown, both are assumed, so that nothing is refused in
  // error.
  const clusterFamilies: readonly string[] = cluster?.serviceCidrs?.get('kubernetes')?.map(({ family }) => family) ?? [
    'ipv4',
    'ipv6',
  ]
  const neededFamilies = ipFamilyPolicy === 'RequireDualStack' ? ['ipv4', 'ipv6'] : ipFamilies
  const isSingleStack = (ipFamilyPolicy ?? existing?.familyPolicy ?? 'SingleStack') === 'SingleStack'
  return [
    ...checkLabels(value, 'spec', 'selector'),
    ports.length > 1 && (names.has('') || names.size < ports.length) && 'spec.ports: each of several ports needs its own name',
    // The view has each pair of protocol and port only once.
    view.ports.length < ports.length && 'spec.ports: a port is listed twice',
    new Set(ipFamilies).size < ipFamilies.length && 'spec.ipFamilies: a family is listed twice',
    !existing &&
      ipFamilies.length > 1 &&
      isSingleStack &&
      'spec.ipFamilyPolicy: two families need PreferDualStack or RequireDualStack',
    neededFamilies.some((family) => !clusterFamilies.includes(family)) &&
      `spec.ipFamilies: the cluster has only ${clusterFamilies}`,
    ...(existing === undefined ? [] : checkServiceEdit(existing, view, ipFamilies[0])),
  ]
}

function checkServiceEdit(existing: ServiceView, view: ServiceView, primaryFamily: string | undefined): Violations {
  const immutable = (field: string) => `${field} cannot change: delete the Service and create it again`
  return [
    existing.isLoadBalancer && existing.loadBalancerClass !== view.loadBalancerClass && immutable('spec.loadBalancerClass'),
    isChanged(existing.clusterIps?.[0], view.clusterIps?.[0]) && immutable('spec.clusterIP'),
    isChanged(existing.primaryFamily, primaryFamily) && immutable('the first of spec.ipFamilies'),
  ]
}

/** Whether an immutable field changes. Adding it or leaving it out is no change. */
function isChanged(before: unknown, after: unknown): boolean {
  return before !== undefined && after !== undefined && !isDeepStrictEqual(before, after)
}

/** Repeats the CEL rules of kinds/src/clarion/address-reservation.ts. Change both together. */
function checkReservation({ name, spec }: ViewOf<'AddressReservation'>, cluster: ClusterFacts | undefined): Violations {
  const { mode, addresses, fromPool, allow, autoBind, expires } = spec
  return [
    (addresses === undefined) === (fromPool === undefined) && 'spec: needs either addresses or fromPool',
    !(addresses ?? []).every(isAddressEntry) && 'spec.addresses: each must be an address, a range or a CIDR',
    mode !== 'Static' && (allow ?? autoBind ?? expires) !== undefined && 'spec: allow, autoBind and expires are for mode Static',
    mode !== 'Static' && spec.autoBindNamespaces !== undefined && 'spec: autoBindNamespaces is for mode Static',
    (allow ?? []).some((rule) => !rule.namespaces && !rule.namespaceSelector) &&
      'spec.allow: needs namespaces or a namespaceSelector',
    fromPool !== undefined && !fromPool.ipv4 && !fromPool.ipv6 && 'spec.fromPool: must request at least one address',
    isChanged(cluster?.reservations.get(name)?.spec.fromPool, fromPool) &&
      'spec.fromPool cannot change: create another reservation',
  ]
}

/** Mirrors the CEL rule for an entry of `spec.addresses`. CEL refuses IPv4-mapped addresses such as ::ffff:192.0.2.1. */
function isAddressEntry(entry: string): boolean {
  if (/::ffff:.*\./i.test(entry)) return false
  return entry.includes('-') ? entry.split('-').every((end) => parseIp(end.trim())) : Boolean(parseIp(entry) ?? parseCidr(entry))
}

function checkPeer({ name, spec }: ViewOf<'BGPPeer'>, cluster: ClusterFacts | undefined): Violations {
  const existing = cluster?.config.bgp?.peers.find((peer) => peer.name === name)
  const seconds = Math.trunc(parseDuration(spec.connectTime ?? '1s') ?? 0) / 1_000
  return [
    !(Number.isInteger(seconds) && seconds >= 1 && seconds <= 65_535) && 'spec.connectTime: whole seconds from 1s to 65535s',
    isChanged(existing?.spec.enableGracefulRestart, spec.enableGracefulRestart) && 'spec.enableGracefulRestart cannot change',
  ]
}
