import type { BGPAdvertisementSpec, CommunitySpec, IPAddressPoolSpec, L2AdvertisementSpec, ServiceKey } from '@clarion/core'
import type * as z from 'zod'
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
 * Every kind that the programs read or write, by its name: its path, the schema that reads it, and its view. A kind of the same name in
 * another group (Knative's Service) is ignored.
 */
export const KINDS = {
  Service: kind('v1', 'services', serviceSchema, viewService),
  EndpointSlice: kind('discovery.k8s.io/v1', 'endpointslices', endpointSliceSchema, viewEndpoints),
  Node: kind('v1', 'nodes', nodeSchema, viewNode),
  ServiceCIDR: kind('networking.k8s.io/v1', 'servicecidrs', serviceCidrSchema, viewServiceCidr),
  Namespace: kind('v1', 'namespaces', namespaceSchema, viewNamespace),
  Pod: kind('v1', 'pods', podSchema, viewSpeakerPod),
  Secret: kind('v1', 'secrets', secretSchema, viewGossipSecret),
  IPAddressPool: kind('metallb.io/v1beta1', 'ipaddresspools', ipAddressPoolSchema, viewConfig<IPAddressPoolSpec>),
  L2Advertisement: kind('metallb.io/v1beta1', 'l2advertisements', l2AdvertisementSchema, viewConfig<L2AdvertisementSpec>),
  BGPAdvertisement: kind('metallb.io/v1beta1', 'bgpadvertisements', bgpAdvertisementSchema, viewConfig<BGPAdvertisementSpec>),
  BGPPeer: kind('metallb.io/v1beta2', 'bgppeers', bgpPeerSchema, viewBgpPeer),
  BFDProfile: kind('metallb.io/v1beta1', 'bfdprofiles', bfdProfileSchema, viewBfdProfile),
  Community: kind('metallb.io/v1beta1', 'communities', communitySchema, viewConfig<CommunitySpec>),
  ServiceL2Status: kind('metallb.io/v1beta1', 'servicel2statuses', serviceL2StatusSchema, viewL2Status),
  ServiceBGPStatus: kind('metallb.io/v1beta1', 'servicebgpstatuses', serviceBGPStatusSchema, ({ status }) => status),
  ConfigurationState: kind('metallb.io/v1beta1', 'configurationstates', configurationStateSchema, viewSpeakerReport),
  AddressClaim: kind('clarion.dev/v1alpha1', 'addressclaims', addressClaimSchema, viewClaim),
  AddressReservation: kind('clarion.dev/v1alpha1', 'addressreservations', addressReservationSchema, viewReservation),
  AddressQuota: kind('clarion.dev/v1alpha1', 'addressquotas', addressQuotaSchema, viewQuota),
}

export type Kind = keyof typeof KINDS
export type ObjectOf<K extends Kind> = z.output<(typeof KINDS)[K]['schema']>

interface Invalid {
  readonly invalid: string
}

function kind<S extends z.ZodType, V, More extends readonly unknown[]>(
  apiVersion: string,
  plural: string,
  schema: S,
  view: (object: z.output<S>, ...more: More) => V,
) {
  return {
    apiVersion,
    plural,
    schema,
    /** An object from a server or a manifest, and its view; or its faults. */
    read(value: unknown, ...more: More): { readonly object: z.output<S>; readonly view: Exclude<V, Invalid> } | Invalid {
      const read = parseAs(schema, value)
      if ('invalid' in read) return read
      const made = view(read.object, ...more)
      return isInvalid(made) ? made : { object: read.object, view: made as Exclude<V, Invalid> }
    },
  }
}

function isInvalid(made: unknown): made is Invalid {
  return typeof made === 'object' && made !== null && 'invalid' in made
}

const SCHEMAS: { readonly [K in Kind]: { readonly schema: z.ZodType<ObjectOf<K>> } } = KINDS

/** Reads an object of a kind without unknown fields, or returns its faulty fields as the message of an ObjectFault. */
export function parseKind<K extends Kind>(kind: K, value: unknown): { readonly object: ObjectOf<K> } | Invalid {
  const read = parseAs<z.ZodType<ObjectOf<K>>>(SCHEMAS[kind].schema, value)
  return 'invalid' in read ? { invalid: `${kind} ${read.invalid}` } : read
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

/** Kinds that a program watches. The others are only written. */
export type WatchedKind = Exclude<Kind, 'ServiceBGPStatus'>

/** The kinds that each program needs. */
export const CONTROLLER_KINDS: readonly WatchedKind[] = [
  'Service',
  'IPAddressPool',
  'L2Advertisement',
  'AddressClaim',
  'AddressReservation',
  'AddressQuota',
  'Namespace',
  'ServiceL2Status',
  'Node', // for BGP: the nodes on which peers meet; and for addresses that a pool should not contain, as the next one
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

/** Kinds that are read, but not waited for: no address depends on them. */
export function isAwaited(kind: WatchedKind): boolean {
  return kind !== 'ServiceL2Status' && !isBgpKind(kind)
}

/** Kinds that a program tries to read before it starts, and does without if that fails. Speakers need the nodes. */
export function isAdvisory(kind: WatchedKind, kinds: readonly WatchedKind[]): boolean {
  return kind === 'ServiceCIDR' || (kind === 'Node' && !kinds.includes('EndpointSlice'))
}

/** Kinds that may be missing in a cluster: a server without the kind has no objects of it. */
export const OPTIONAL_KINDS: readonly WatchedKind[] = ['AddressReservation', 'AddressQuota', 'ServiceCIDR']

export interface Collection {
  readonly path: string
  /** Selectors that the server applies. */
  readonly query: Readonly<Record<string, string>>
  /** An object often has ten kilobytes or more, so a list begins with a small page. */
  readonly hasLargeObjects?: boolean
}

export interface Scope {
  /** Our namespace. */
  readonly namespace: string
  /** Label selector of the speakers' pods, as text. */
  readonly speakerSelector: string
  /** Name of the gossip Secret. */
  readonly secretName: string
}

/** The selection of a kind's objects. */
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
