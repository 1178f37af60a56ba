/**
 * What an API server refuses although it fits our schemas: Kubernetes' rules for metadata and Services, the CEL rules of the CRDs, and
 * changes of immutable fields. A folder that is the cluster has none of these rules. test/apiserver/commands/plan.test.ts compares them with a server.
 */
import { isDeepStrictEqual } from 'node:util'
import type { ClusterFacts } from '@clarion/cluster'
import { parseDuration, type ServiceView } from '@clarion/core'
import { parseCidr, parseIp } from '@clarion/inet'
import { at, dnsLabel, dnsName, type Plain, parseAs } from '@clarion/kinds'
import * as z from 'zod'
import type { ManifestObject } from './read-manifest.ts'

/** Each rule is false or the message of its violation. */
type Violations = readonly (string | false)[]
type ViewOf<K extends ManifestObject['kind']> = Extract<ManifestObject, { kind: K }>['view']

/** Returns the first violated rule. Without a cluster, every object is new. */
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

const NAME = '[A-Za-z0-9](?:[-\\w.]{0,61}[A-Za-z0-9])?'
const KEY = new RegExp(`^(?:${dnsName}/)?${NAME}$`)
const LABEL_VALUE = new RegExp(`^(?:${NAME})?$`)

function checkMetadata(value: Plain): Violations {
  const keys = Object.keys(at(value, 'metadata', 'annotations') ?? {})
  return [
    ...keys.map((key) => !KEY.test(key.toLowerCase()) && `metadata.annotations: ${JSON.stringify(key)} is not a valid key`),
    ...checkLabels(value, 'metadata', 'labels'),
  ]
}

function checkLabels(value: Plain, ...path: readonly string[]): Violations {
  return Object.entries(at(value, ...path) ?? {}).flatMap(([key, text]) => [
    !KEY.test(key) && `${path.join('.')}: ${JSON.stringify(key)} is not a valid key`,
    !LABEL_VALUE.test(String(text)) && `${path.join('.')}.${key}: a label has at most 63 letters, digits, and inner -, _ or .`,
  ])
}

const portNumber = (min: 0 | 1) => z.int().min(min).max(65_535)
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

const loadBalancer = z.object({
  spec: z.object({
    ports: z.array(servicePort, 'a load balancer needs a port').min(1, 'a load balancer needs a port'),
    clusterIP: z
      .string()
      .refine((text) => text === '' || parseIp(text), 'must be an address: a load balancer cannot be headless')
      .optional(),
    ipFamilies: z.array(z.string().toLowerCase()).default([]),
    ipFamilyPolicy: z.string().optional(),
    loadBalancerClass: z.string().regex(KEY, 'is not a name such as example.com/lan').optional(),
    loadBalancerSourceRanges: z.array(z.string().trim().refine(parseCidr, 'is not a CIDR')).optional(),
    externalIPs: z.array(z.string().refine(parseIp, 'is not an address')).optional(),
    sessionAffinity: z.enum(['None', 'ClientIP', '']).optional(),
    internalTrafficPolicy: z.enum(['Cluster', 'Local']).optional(),
    allocateLoadBalancerNodePorts: z.boolean().optional(),
  }),
})

function checkService(value: Plain, view: ServiceView, cluster: ClusterFacts | undefined): Violations {
  if (!view.isLoadBalancer) return []
  const read = parseAs(loadBalancer, value)
  if ('invalid' in read) return [read.invalid]
  const { ports, ipFamilies, ipFamilyPolicy } = read.object.spec
  const names = new Set(ports.map(({ name }) => name))
  const there = cluster?.services.get(view.key)
  const served: readonly string[] = cluster?.serviceCidrs?.get('kubernetes')?.map(({ family }) => family) ?? ['ipv4', 'ipv6']
  const needed = ipFamilyPolicy === 'RequireDualStack' ? ['ipv4', 'ipv6'] : ipFamilies
  const isSingleStack = (ipFamilyPolicy ?? there?.familyPolicy ?? 'SingleStack') === 'SingleStack'
  return [
    ...checkLabels(value, 'spec', 'selector'),
    ports.length > 1 && (names.has('') || names.size < ports.length) && 'spec.ports: each of several ports needs its own name',
    view.ports.length < ports.length && 'spec.ports: a port is listed twice',
    new Set(ipFamilies).size < ipFamilies.length && 'spec.ipFamilies: a family is listed twice',
    !there &&
      ipFamilies.length > 1 &&
      isSingleStack &&
      'spec.ipFamilyPolicy: two families need PreferDualStack or RequireDualStack',
    needed.some((family) => !served.includes(family)) && `spec.ipFamilies: the cluster has only ${served}`,
    ...(there === undefined ? [] : checkServiceEdit(there, view, ipFamilies[0])),
  ]
}

function checkServiceEdit(there: ServiceView, view: ServiceView, primaryFamily: string | undefined): Violations {
  const immutable = (field: string) => `${field} cannot change: delete the Service and create it again`
  return [
    there.isLoadBalancer && there.loadBalancerClass !== view.loadBalancerClass && immutable('spec.loadBalancerClass'),
    isChanged(there.clusterIps?.[0], view.clusterIps?.[0]) && immutable('spec.clusterIP'),
    isChanged(there.primaryFamily, primaryFamily) && immutable('the first of spec.ipFamilies'),
  ]
}

/** An immutable field may be added or left out. */
function isChanged(before: unknown, after: unknown): boolean {
  return before !== undefined && after !== undefined && !isDeepStrictEqual(before, after)
}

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

/** CEL accepts no IPv4 address in the notation of IPv6. */
function isAddressEntry(entry: string): boolean {
  if (/::ffff:.*\./i.test(entry)) return false
  return entry.includes('-') ? entry.split('-').every((end) => parseIp(end.trim())) : Boolean(parseIp(entry) ?? parseCidr(entry))
}

function checkPeer({ name, spec }: ViewOf<'BGPPeer'>, cluster: ClusterFacts | undefined): Violations {
  const there = cluster?.config.bgp?.peers.find((peer) => peer.name === name)
  const seconds = Math.trunc(parseDuration(spec.connectTime ?? '1s') ?? 0) / 1_000
  return [
    !(Number.isInteger(seconds) && seconds >= 1 && seconds <= 65_535) && 'spec.connectTime: whole seconds from 1s to 65535s',
    isChanged(there?.spec.enableGracefulRestart, spec.enableGracefulRestart) && 'spec.enableGracefulRestart cannot change',
  ]
}
