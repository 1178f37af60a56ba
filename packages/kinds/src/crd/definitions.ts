import type * as z from 'zod'
import { addressClaimSchema } from '../clarion/address-claim.ts'
import { addressQuotaSchema } from '../clarion/address-quota.ts'
import { addressReservationSchema } from '../clarion/address-reservation.ts'
import { bfdProfileSchema } from '../metallb/bfd-profile.ts'
import { bgpAdvertisementSchema } from '../metallb/bgp-advertisement.ts'
import { bgpPeerSchema } from '../metallb/bgp-peer.ts'
import { bgpPeerV1beta1Schema } from '../metallb/bgp-peer-v1beta1.ts'
import { communitySchema } from '../metallb/community.ts'
import { configurationStateSchema } from '../metallb/configuration-state.ts'
import { ipAddressPoolSchema } from '../metallb/ip-address-pool.ts'
import { l2AdvertisementSchema } from '../metallb/l2-advertisement.ts'
import { serviceBGPStatusSchema } from '../metallb/service-bgp-status.ts'
import { serviceL2StatusSchema } from '../metallb/service-l2-status.ts'

const text = (name: string, jsonPath: string): Column => ({ name, jsonPath, type: 'string' })
const flag = (name: string, jsonPath: string): Column => ({ name, jsonPath, type: 'boolean' })
const integer = (name: string, jsonPath: string): Column => ({ name, jsonPath, type: 'integer' })
const age = (name: string, jsonPath: string): Column => ({ name, jsonPath, type: 'date' })
const wide = (column: Column): Column => ({ ...column, priority: 10 })

/** Returns the JSONPath of the reason of the condition with this type. */
const reasonOf = (type: string) => `.status.conditions[?(@.type=="${type}")].reason`

const metallb = { group: 'metallb.io', scope: 'Namespaced', hasStatusSubresource: true } as const
const v1beta1 = { name: 'v1beta1', stored: true } as const

const peerColumns = [
  text('Address', '.spec.peerAddress'),
  text('ASN', '.spec.peerASN'),
  text('BFD Profile', '.spec.bfdProfile'),
  text('Multi Hops', '.spec.ebgpMultiHop'),
]
const poolColumns = [
  text('IPAddressPools', '.spec.ipAddressPools'),
  text('IPAddressPool Selectors', '.spec.ipAddressPoolSelectors'),
]
const nodeSelectorsColumn = wide(text('Node Selectors', '.spec.nodeSelectors'))
const serviceColumns = [text('Service Name', '.status.serviceName'), text('Service Namespace', '.status.serviceNamespace')]

/**
 * Clarion's CRDs. The metallb.io kinds match MetalLB's own CRDs in `kubectl get`: they have the same columns, and no short names
 * or categories (metallb-compatibility.md#objects).
 */
export const DEFINITIONS = [
  {
    ...metallb,
    kind: 'IPAddressPool',
    plural: 'ipaddresspools',
    versions: [
      {
        ...v1beta1,
        schema: ipAddressPoolSchema,
        columns: [
          flag('Auto Assign', '.spec.autoAssign'),
          flag('Avoid Buggy IPs', '.spec.avoidBuggyIPs'),
          text('Addresses', '.spec.addresses'),
        ],
      },
    ],
  },
  {
    ...metallb,
    kind: 'L2Advertisement',
    plural: 'l2advertisements',
    versions: [
      {
        ...v1beta1,
        schema: l2AdvertisementSchema,
        columns: [...poolColumns, text('Interfaces', '.spec.interfaces'), nodeSelectorsColumn],
      },
    ],
  },
  {
    ...metallb,
    kind: 'BGPAdvertisement',
    plural: 'bgpadvertisements',
    versions: [
      {
        ...v1beta1,
        schema: bgpAdvertisementSchema,
        columns: [...poolColumns, text('Peers', '.spec.peers'), nodeSelectorsColumn],
      },
    ],
  },
  {
    // The conversion webhook is needed because a missing timer means "off" in v1beta1, but the default in v1beta2. A client that
    // writes v1beta1 back loses the newer fields, with or without it.
    ...metallb,
    kind: 'BGPPeer',
    plural: 'bgppeers',
    conversion: { namespace: 'metallb-system', service: 'metallb-webhook-service', path: '/convert' },
    versions: [
      {
        name: 'v1beta1',
        stored: false,
        deprecated: 'v1beta1 is deprecated, please use v1beta2',
        schema: bgpPeerV1beta1Schema,
        columns: peerColumns,
      },
      { name: 'v1beta2', stored: true, schema: bgpPeerSchema, columns: peerColumns },
    ],
  },
  {
    ...metallb,
    kind: 'BFDProfile',
    plural: 'bfdprofiles',
    versions: [
      {
        ...v1beta1,
        schema: bfdProfileSchema,
        columns: [
          flag('Passive Mode', '.spec.passiveMode'),
          integer('Transmit Interval', '.spec.transmitInterval'),
          integer('Receive Interval', '.spec.receiveInterval'),
          integer('Multiplier', '.spec.detectMultiplier'),
        ],
      },
    ],
  },
  { ...metallb, kind: 'Community', plural: 'communities', versions: [{ ...v1beta1, schema: communitySchema, columns: [] }] },
  {
    ...metallb,
    kind: 'ServiceL2Status',
    plural: 'servicel2statuses',
    versions: [
      { ...v1beta1, schema: serviceL2StatusSchema, columns: [text('Allocated Node', '.status.node'), ...serviceColumns] },
    ],
  },
  {
    ...metallb,
    kind: 'ServiceBGPStatus',
    plural: 'servicebgpstatuses',
    versions: [{ ...v1beta1, schema: serviceBGPStatusSchema, columns: [text('Node', '.status.node'), ...serviceColumns] }],
  },
  {
    ...metallb,
    kind: 'ConfigurationState',
    plural: 'configurationstates',
    versions: [
      {
        ...v1beta1,
        schema: configurationStateSchema,
        columns: [
          text('Result', '.status.result'),
          text('ErrorSummary', '.status.errorSummary'),
          age('Age', '.metadata.creationTimestamp'),
        ],
      },
    ],
  },
  {
    group: 'clarion.dev',
    kind: 'AddressClaim',
    plural: 'addressclaims',
    scope: 'Cluster',
    hasStatusSubresource: false,
    versions: [
      {
        name: 'v1alpha1',
        stored: true,
        schema: addressClaimSchema,
        columns: [
          text('Address', '.spec.address'),
          text('Pool', '.spec.pool'),
          text('Holders', '.spec.holders[*].allHolders'),
          text('Phase', '.status.phase'),
          age('Since', '.status.since'),
          wide(text('Rests For', '.status.restingFor.name')),
          wide(text('Until', '.status.restsUntil')),
        ],
      },
    ],
  },
  {
    // Reservations are cluster-scoped like claims, because the permission to write in one namespace must not allow reserving IPs.
    group: 'clarion.dev',
    kind: 'AddressReservation',
    plural: 'addressreservations',
    scope: 'Cluster',
    hasStatusSubresource: true,
    versions: [
      {
        name: 'v1alpha1',
        stored: true,
        schema: addressReservationSchema,
        columns: [
          text('Mode', '.spec.mode'),
          text('First Range', '.status.addresses[0].address'),
          text('Holder', '.status.heldBy'),
          text('Ready', reasonOf('Ready')),
          wide(text('Conflict', reasonOf('Conflict'))),
          wide(text('Addresses', '.spec.addresses')),
          wide(text('Chosen', '.status.chosen')),
          age('Age', '.metadata.creationTimestamp'),
        ],
      },
    ],
  },
  {
    group: 'clarion.dev',
    kind: 'AddressQuota',
    plural: 'addressquotas',
    scope: 'Cluster',
    hasStatusSubresource: true,
    versions: [
      {
        name: 'v1alpha1',
        stored: true,
        schema: addressQuotaSchema,
        columns: [
          text('Scope', '.spec.scope'),
          integer('IPv4', '.spec.ipv4'),
          integer('IPv6', '.spec.ipv6'),
          text('Fullest', '.status.used[0].namespace'),
          integer('Used IPv4', '.status.used[0].ipv4'),
          integer('Used IPv6', '.status.used[0].ipv6'),
          text('Ready', reasonOf('Ready')),
          age('Age', '.metadata.creationTimestamp'),
        ],
      },
    ],
  },
] as const satisfies readonly Definition[]

/** The definition of a custom resource: its schemas, and the other fields of the CRD. */
export interface Definition {
  readonly group: string
  readonly kind: string
  readonly plural: string
  readonly scope: 'Namespaced' | 'Cluster'
  readonly hasStatusSubresource: boolean
  readonly versions: readonly Version[]
  /** The webhook that converts between versions. Without one, the API server changes only `apiVersion`. */
  readonly conversion?: ConversionWebhook
}

/** The Service of a conversion webhook. The namespace is the one that Clarion's plain manifest installs into. */
export interface ConversionWebhook {
  readonly namespace: string
  readonly service: string
  readonly path: string
}

export interface Version {
  readonly name: string
  /** The schema of the whole object. It parses objects, and the CRD's OpenAPI schema is generated from it. */
  readonly schema: z.ZodType
  readonly columns: readonly Column[]
  /** Whether this is the storage version. */
  readonly stored: boolean
  /** The API server's warning to clients that use the version. */
  readonly deprecated?: string
}

/** A column of `kubectl get`. */
export interface Column {
  readonly name: string
  readonly jsonPath: string
  readonly type: 'boolean' | 'date' | 'integer' | 'string'
  /** A column with a priority above 0 is shown only with `-o wide`. */
  readonly priority?: number
}
