import type { BGPAdvertisementSpec, CommunitySpec, IPAddressPoolSpec, L2AdvertisementSpec, ServiceKey } from '@clarion/core'
import * as z from 'zod'
import { addressClaimSchema, viewClaim } from './clarion/address-claim.ts'
import { addressQuotaSchema, viewQuota } from './clarion/address-quota.ts'
import { addressReservationSchema, viewReservation } from './clarion/address-reservation.ts'
import { parseAs, viewConfig } from './fields.ts'
import { endpointSliceSchema, SERVICE_OF_SLICE, viewEndpoints } from './kubernetes/endpoint-slice.ts'
import { namespaceSchema, viewNamespace } from './kubernetes/namespace.ts'
import { nodeSchema, viewNode } from './kubernetes/node.ts'
import { podSchema, viewSpeakerPod } from './kubernetes/pod.ts'
import { secretSchema, viewGossipSecret } from './kubernetes/secret.ts'
import { serviceSchema, viewService } from './kubernetes/service.ts'
import { serviceCidrSchema, viewServiceCidr } from './kubernetes/service-cidr.ts'
import { bfdProfileSchema, viewBfdProfile } from './metallb/bfd-profile.ts'
import { bgpAdvertisementSchema } from './metallb/bgp-advertisement.ts'
import { bgpPeerSchema, viewBgpPeer } from './metallb/bgp-peer.ts'
import { communitySchema } from './metallb/community.ts'
import { configurationStateSchema, viewSpeakerReport } from './metallb/configuration-state.ts'
import { ipAddressPoolSchema } from './metallb/ip-address-pool.ts'
import { l2AdvertisementSchema } from './metallb/l2-advertisement.ts'
import { serviceBGPStatusSchema } from './metallb/service-bgp-status.ts'
import { serviceL2StatusSchema, viewL2Status } from './metallb/service-l2-status.ts'
import { keyParts } from './plain.ts'

/**
 * The kinds that the programs read or write, each with its API version, its schema, and the function that builds its "view", the
 * compact form that core works on. A kind of the same name in another group, such as Knative's Service, is not meant.
 *
 * Services and claims come in thousands, so their schemas are compiled, which nearly halves the time to read one.
 */
export const KINDS = {
  Service: defineKind('v1', 'services', z.compile(serviceSchema), viewService),
  EndpointSlice: defineKind('discovery.k8s.io/v1', 'endpointslices', endpointSliceSchema, viewEndpoints),
  Node: defineKind('v1', 'nodes', nodeSchema, viewNode),
  ServiceCIDR: defineKind('networking.k8s.io/v1', 'servicecidrs', serviceCidrSchema, viewServiceCidr),
  Namespace: defineKind('v1', 'namespaces', namespaceSchema, viewNamespace),
  Pod: defineKind('v1', 'pods', podSchema, viewSpeakerPod),
  Secret: defineKind('v1', 'secrets', secretSchema, viewGossipSecret),
  IPAddressPool: defineKind('metallb.io/v1beta1', 'ipaddresspools', ipAddressPoolSchema, viewConfig<IPAddressPoolSpec>),
  L2Advertisement: defineKind('metallb.io/v1beta1', 'l2advertisements', l2AdvertisementSchema, viewConfig<L2AdvertisementSpec>),
  BGPAdvertisement: defineKind(
    'metallb.io/v1beta1',
    'bgpadvertisements',
    bgpAdvertisementSchema,
    viewConfig<BGPAdvertisementSpec>,
  ),
  BGPPeer: defineKind('metallb.io/v1beta2', 'bgppeers', bgpPeerSchema, viewBgpPeer),
  BFDProfile: defineKind('metallb.io/v1beta1', 'bfdprofiles', bfdProfileSchema, viewBfdProfile),
  Community: defineKind('metallb.io/v1beta1', 'communities', communitySchema, viewConfig<CommunitySpec>),
  ServiceL2Status: defineKind('metallb.io/v1beta1', 'servicel2statuses', serviceL2StatusSchema, viewL2Status),
  ServiceBGPStatus: defineKind('metallb.io/v1beta1', 'servicebgpstatuses', serviceBGPStatusSchema, ({ status }) => status),
  ConfigurationState: defineKind('metallb.io/v1beta1', 'configurationstates', configurationStateSchema, viewSpeakerReport),
  AddressClaim: defineKind('clarion.dev/v1alpha1', 'addressclaims', z.compile(addressClaimSchema), viewClaim),
  AddressReservation: defineKind('clarion.dev/v1alpha1', 'addressreservations', addressReservationSchema, viewReservation),
  AddressQuota: defineKind('clarion.dev/v1alpha1', 'addressquotas', addressQuotaSchema, viewQuota),
}

export type Kind = keyof typeof KINDS
export type ObjectOf<K extends Kind> = z.output<(typeof KINDS)[K]['schema']>

interface Invalid {
  readonly invalid: string
}

function defineKind<S extends z.ZodType, V, ViewArgs extends readonly unknown[]>(
  apiVersion: string,
  plural: string,
  schema: S,
  toView: (object: z.output<S>, ...more: ViewArgs) => V,
) {
  return {
    apiVersion,
    plural,
    schema,
    /** Parses a raw object and builds its view, or returns why it is invalid. */
    read(value: unknown, ...viewArgs: ViewArgs): { readonly object: z.output<S>; readonly view: Exclude<V, Invalid> } | Invalid {
      const parsed = parseAs(schema, value)
      if ('invalid' in parsed) return parsed
      const result = toView(parsed.object, ...viewArgs)
      return isInvalid(result) ? result : { object: parsed.object, view: result as Exclude<V, Invalid> }
    },
  }
}

function isInvalid(result: unknown): result is Invalid {
  return typeof result === 'object' && result !== null && 'invalid' in result
}

const SCHEMAS: { readonly [K in Kind]: { readonly schema: z.ZodType<ObjectOf<K>> } } = KINDS

/** Parses an object and drops its unknown fields, or returns a message that names the kind and the invalid fields. */
export function parseKind<K extends Kind>(kind: K, value: unknown): { readonly object: ObjectOf<K> } | Invalid {
  const parsed = parseAs<z.ZodType<ObjectOf<K>>>(SCHEMAS[kind].schema, value)
  return 'invalid' in parsed ? { invalid: `${kind} ${parsed.invalid}` } : parsed
}

/** The path of a kind's objects at an API server: in one namespace, or in all. */
export function pathOf(kind: Kind, namespace?: string): string {
  const { apiVersion, plural } = KINDS[kind]
  const group = apiVersion.includes('/') ? `/apis/${apiVersion}` : `/api/${apiVersion}`
  return namespace === undefined ? `${group}/${plural}` : `${group}/namespaces/${namespace}/${plural}`
}

export function servicePath(key: ServiceKey): string {
  const { namespace, name } = keyParts(key)
  return `${pathOf('Service', namespace)}/${name}`
}

export function withQuery(path: string, query: Readonly<Record<string, string>>): string {
  const text = new URLSearchParams(query).toString()
  return text === '' ? path : `${path}?${text}`
}

/** The BGP kinds. No address depends on them, and a cluster need not have them. */
export const BGP_KINDS = ['BGPAdvertisement', 'BGPPeer', 'BFDProfile', 'Community'] as const satisfies readonly Kind[]
export type BgpKind = (typeof BGP_KINDS)[number]

export function isBgpKind(kind: string): kind is BgpKind {
  return BGP_KINDS.some((bgpKind) => bgpKind === kind)
}

/** The kinds that can be in the watch cache. */
export type WatchedKind = Exclude<Kind, 'ServiceBGPStatus'>

export const CONTROLLER_KINDS: readonly WatchedKind[] = [
  'Service',
  'IPAddressPool',
  'L2Advertisement',
  'AddressClaim',
  'AddressReservation',
  'AddressQuota',
  'Namespace',
  'ServiceL2Status',
  // Nodes show which BGPPeers meet on one node. Together with ServiceCIDRs, they also show IPs that a pool should not contain.
  'Node',
  'ServiceCIDR',
  ...BGP_KINDS,
]
export const SPEAKER_KINDS: readonly WatchedKind[] = [
  'Service',
  'EndpointSlice',
  'Node',
  'Pod',
  'Secret',
  'IPAddressPool',
  'L2Advertisement',
]

/**
 * Whether a program's start waits for this kind's first list. IPs can be assigned without ServiceL2Status and BGP objects. Some
 * failures end the wait too: see `skipInitialList` in kube/src/api-cluster.ts.
 */
export function isAwaited(kind: WatchedKind): boolean {
  return kind !== 'ServiceL2Status' && !isBgpKind(kind)
}

/**
 * Whether any failure of this kind's first list ends the wait for it at the start. That holds for ServiceCIDRs, and for Nodes
 * except in a speaker, which is recognised by EndpointSlice among its `kinds`.
 */
export function isAdvisory(kind: WatchedKind, kinds: readonly WatchedKind[]): boolean {
  return kind === 'ServiceCIDR' || (kind === 'Node' && !kinds.includes('EndpointSlice'))
}

/** The kinds that a cluster may lack, besides BGP_KINDS. Their watches treat a 404 as an empty list. */
export const OPTIONAL_KINDS: readonly WatchedKind[] = ['AddressReservation', 'AddressQuota', 'ServiceCIDR']

export interface Collection {
  readonly path: string
  /** Selectors that the server applies. */
  readonly query: Readonly<Record<string, string>>
  /** An object often has ten kilobytes or more, so a list begins with a small page. */
  readonly hasLargeObjects?: boolean
}

export interface Scope {
  /** The namespace in which Clarion is installed. */
  readonly namespace: string
  /** Label selector of the speakers' pods, as text. */
  readonly speakerSelector: string
  /** Name of the gossip Secret. */
  readonly secretName: string
}

/**
 * Returns the path and selectors for listing and watching a kind. `servicesIn` restricts Services and their slices to one
 * namespace.
 */
export function collectionOf(
  kind: WatchedKind,
  { namespace, speakerSelector, secretName }: Scope,
  servicesIn?: string,
): Collection {
  switch (kind) {
    case 'Service':
      return { path: pathOf(kind, servicesIn), query: { fieldSelector: 'spec.type=LoadBalancer' } }
    case 'EndpointSlice':
      return {
        path: pathOf(kind, servicesIn),
        query: { labelSelector: `${SERVICE_OF_SLICE},!service.kubernetes.io/headless` },
        hasLargeObjects: true,
      }
    case 'Node':
      return { path: pathOf(kind), query: {}, hasLargeObjects: true }
    case 'ServiceCIDR':
    case 'Namespace':
    case 'AddressClaim':
    case 'AddressReservation':
    case 'AddressQuota':
      return { path: pathOf(kind), query: {} }
    case 'Pod':
      return { path: pathOf(kind, namespace), query: { labelSelector: speakerSelector }, hasLargeObjects: true }
    case 'Secret':
      return { path: pathOf(kind, namespace), query: { fieldSelector: `metadata.name=${secretName}` } }
    default:
      return { path: pathOf(kind, namespace), query: {} }
  }
}
