import * as z from 'zod'
import { asn, namespacedMeta, noStatus, parseAs, stringMap } from '../fields.ts'
import { isPlainObject, type Plain, type PlainObject } from '../plain.ts'

const text = (description: string) => z.string().describe(description).optional()

/** The node selector of v1beta1. Unlike in metav1.LabelSelector, every expression must have values. */
const nodeSelector = z.object({
  matchLabels: stringMap.describe('Labels with the value each must have.').optional(),
  matchExpressions: z
    .array(
      z.object({
        key: z.string().describe('A label.'),
        operator: z.string().describe('In, NotIn, Exists or DoesNotExist.'),
        values: z.array(z.string()).min(1).describe('Values for the operator.'),
      }),
    )
    .describe('Conditions, all of which must hold.')
    .optional(),
})

/** metallb.io/v1beta1 BGPPeer, deprecated. It is served for old clients; programs read v1beta2. */
export const bgpPeerV1beta1Schema = z
  .object({
    metadata: namespacedMeta,
    spec: z
      .object({
        myASN: asn(0).describe('AS number of this end.'),
        peerASN: asn(0).describe('AS number of the peer.'),
        peerAddress: z.string().describe('Address of the peer.'),
        sourceAddress: text('Address of this end, to connect from.'),
        peerPort: z.int().min(0).max(16_384).describe('TCP port of the peer; 0 or none: 179.').optional(),
        holdTime: text('Silence after which the peer counts as gone, such as 90s; 0s or at least 3s.'),
        keepaliveTime: text('Time between keepalives, such as 30s.'),
        routerID: text('BGP identifier of this end, written as an IPv4 address.'),
        nodeSelectors: z
          .array(nodeSelector)
          .describe('Labels of the nodes that peer; any selector may match. Empty: every node.')
          .default([]),
        password: text('Password of TCP MD5 signatures.'),
        bfdProfile: text('Name of the BFDProfile of the session; absent: no BFD.'),
        ebgpMultiHop: z.boolean().describe('Whether routers may lie between this end and a peer of another AS.').optional(),
      })
      .describe('The session.')
      .optional(),
    status: noStatus,
  })
  .describe('A router that nodes open a BGP session with. Deprecated: use v1beta2.')

const V1BETA1 = 'metallb.io/v1beta1'
const V1BETA2 = 'metallb.io/v1beta2'

const V1BETA1_FIELDS = [
  'myASN',
  'peerASN',
  'peerAddress',
  'sourceAddress',
  'peerPort',
  'holdTime',
  'keepaliveTime',
  'routerID',
  'nodeSelectors',
  'password',
  'bfdProfile',
  'ebgpMultiHop',
]
/** Values for the fields that v1beta1 requires and v1beta2 does not. */
const V1BETA1_DEFAULTS: PlainObject = { peerASN: 0, peerAddress: '' }

/**
 * Converts a BGPPeer to the API version `to`. A missing timer in v1beta1 means off, so v1beta2 gets 0s. Fields that v1beta1 lacks
 * are dropped and not saved in annotations, so a client that writes v1beta1 back loses them.
 */
export function convertBgpPeer(object: PlainObject, to: string): { readonly object: PlainObject } | { readonly invalid: string } {
  const { apiVersion: from, kind } = object
  if (kind !== 'BGPPeer') return { invalid: `only a BGPPeer is converted, not a ${String(kind)}` }
  if (from === to) return { object }
  if (from === V1BETA1 && to === V1BETA2)
    return { object: { ...object, apiVersion: V1BETA2, ...convertSpec(object, upgradeSpec) } }
  if (from === V1BETA2 && to === V1BETA1)
    return { object: { ...object, apiVersion: V1BETA1, ...convertSpec(object, downgradeSpec) } }
  return { invalid: `a BGPPeer is not converted from ${String(from)} to ${to}` }
}

export const isOldBgpPeer = ({ apiVersion, kind }: PlainObject): boolean => apiVersion === V1BETA1 && kind === 'BGPPeer'

/** Checks a manifest in v1beta1, drops the fields that this version lacks, and converts it. */
export function readOldBgpPeer(object: PlainObject): ReturnType<typeof convertBgpPeer> {
  const parsed = parseAs(bgpPeerV1beta1Schema, object)
  return 'invalid' in parsed ? parsed : convertBgpPeer({ ...object, ...convertSpec(object, downgradeSpec) }, V1BETA2)
}

function convertSpec({ spec }: PlainObject, convert: (spec: PlainObject) => PlainObject): PlainObject {
  return isPlainObject(spec) ? { spec: convert(spec) } : {}
}

/** Port 0 means the default port in v1beta1, and is invalid in v1beta2. */
function upgradeSpec({ peerPort, ...spec }: PlainObject): PlainObject {
  return { holdTime: '0s', keepaliveTime: '0s', ...spec, ...(peerPort ? { peerPort } : {}) }
}

function downgradeSpec(spec: PlainObject): PlainObject {
  const fields: [string, Plain][] = V1BETA1_FIELDS.flatMap((name) => (spec[name] === undefined ? [] : [[name, spec[name]]]))
  return { ...V1BETA1_DEFAULTS, ...Object.fromEntries(fields) }
}
