/**
 * Cilium's BGP objects. A CiliumBGPClusterConfig lists peers, each peer names a CiliumBGPPeerConfig, and that selects
 * CiliumBGPAdvertisements by their labels. In metallb.io the advertisement names its peers.
 */
import { matches, parseSelector } from '@clarion/core'
import * as z from 'zod'
import {
  draftPeer,
  LISTENING_PORT_REFUSAL,
  labelSelector,
  named,
  noteLeftOut,
  type ObjectsOfKind,
  type ReaderResult,
  type Refused,
  seconds,
  toObjectName,
  unreadable,
} from './conversion.ts'
import { VIRTUAL_LABEL_PREFIX } from './read-cilium.ts'

const BGP_PORT = 179

const number = z.number().optional()
const texts = z.array(z.string()).default([])

const peer = z.strictObject({
  name: z.string(),
  peerAddress: z.string().optional(),
  peerASN: number,
  peerConfigRef: z.object({ name: z.string() }).optional(),
  autoDiscovery: z.unknown().optional(),
})
const instance = z.strictObject({ name: z.string(), localASN: z.number(), localPort: number, peers: z.array(peer).default([]) })
const clusterConfig = z.object({
  metadata: named,
  spec: z.strictObject({ nodeSelector: labelSelector.optional(), bgpInstances: z.array(instance) }),
})

const peerSettings = z.strictObject({
  transport: z.strictObject({ peerPort: number, localPort: number }).optional(),
  timers: z
    .strictObject({ holdTimeSeconds: seconds, keepAliveTimeSeconds: seconds, connectRetryTimeSeconds: seconds })
    .optional(),
  authSecretRef: z.string().optional(),
  gracefulRestart: z.strictObject({ enabled: z.boolean(), restartTimeSeconds: number }).optional(),
  ebgpMultihop: z.number().default(1),
  families: z
    .array(z.object({ afi: z.enum(['ipv4', 'ipv6']), safi: z.literal('unicast'), advertisements: labelSelector.optional() }))
    .default([]),
})
const peerConfig = z.object({ metadata: named, spec: peerSettings })

const advertisementEntry = z.object({
  advertisementType: z.string(),
  service: z.strictObject({ addresses: texts, aggregationLengthIPv4: number, aggregationLengthIPv6: number }).optional(),
  selector: labelSelector.optional(),
  attributes: z
    .strictObject({
      localPreference: number,
      communities: z.strictObject({ standard: texts, wellKnown: texts, large: texts }).optional(),
    })
    .optional(),
})
type AdvertisementEntry = z.output<typeof advertisementEntry>
const advertisement = z.object({ metadata: named, spec: z.strictObject({ advertisements: z.array(advertisementEntry) }) })

/** One peer of a CiliumBGPClusterConfig, joined with its CiliumBGPPeerConfig. It becomes a BGPPeer. */
interface Session {
  readonly name: string
  readonly myASN: number
  readonly peerASN: number
  readonly peerAddress: string
  readonly settings: z.output<typeof peerSettings>
}

function sessionsOf(
  { metadata, spec }: z.output<typeof clusterConfig>,
  objectsOfKind: ObjectsOfKind,
): readonly (Session | Refused)[] {
  const configs = objectsOfKind('CiliumBGPPeerConfig').flatMap((object) => peerConfig.safeParse(object).data ?? [])
  return spec.bgpInstances.flatMap(({ name: instance, localASN: myASN, peers }) =>
    peers.map(({ name, peerAddress, peerASN, peerConfigRef: ref }): Session | Refused => {
      if (!peerAddress || !peerASN)
        return { why: 'FieldWithoutEquivalent', message: `peer ${name} discovers its address or its AS number` }
      const settings = ref ? configs.find((config) => config.metadata.name === ref.name)?.spec : peerSettings.parse({})
      if (!settings)
        return { why: 'ReferenceMissing', message: `peer ${name} needs CiliumBGPPeerConfig/${ref?.name}, which was not read` }
      const path = spec.bgpInstances.length > 1 ? [metadata.name, instance, name] : [metadata.name, name]
      return { name: toObjectName(path.join('-')), myASN, peerASN, peerAddress, settings }
    }),
  )
}

export function readCiliumPeers(object: unknown, objectsOfKind: ObjectsOfKind): readonly ReaderResult[] {
  const { data, error } = clusterConfig.safeParse(object)
  if (error) return [unreadable(error)]
  const { nodeSelector, bgpInstances } = data.spec
  const peers = sessionsOf(data, objectsOfKind).flatMap((session) =>
    'why' in session ? session : draftSession(session, nodeSelector),
  )
  return [...peers, ...(bgpInstances.some(({ localPort }) => localPort) ? [LISTENING_PORT_REFUSAL] : [])]
}

function draftSession({ name, settings, ...endpoints }: Session, nodeSelector: object | undefined): readonly ReaderResult[] {
  const { transport, timers, gracefulRestart, ebgpMultihop, families, authSecretRef } = settings
  const otherFamily = endpoints.peerAddress.includes(':') ? 'ipv4' : 'ipv6'
  const spec = {
    ...endpoints,
    peerPort: transport?.peerPort,
    holdTime: timers?.holdTimeSeconds,
    keepaliveTime: timers?.keepAliveTimeSeconds,
    connectTime: timers?.connectRetryTimeSeconds,
    enableGracefulRestart: gracefulRestart?.enabled,
    ebgpMultiHop: (ebgpMultihop > 1 && endpoints.myASN !== endpoints.peerASN) || undefined,
    dualStackAddressFamily: families.some(({ afi, advertisements }) => afi === otherFamily && advertisements) || undefined,
    nodeSelectors: nodeSelector && [nodeSelector],
  }
  const leftOut = {
    'transport.localPort': transport?.localPort !== BGP_PORT && transport?.localPort,
    'the TTL in ebgpMultihop': spec.ebgpMultiHop,
  }
  return [
    ...draftPeer(name, spec, authSecretRef, gracefulRestart?.restartTimeSeconds),
    ...noteLeftOut(`BGPPeer/${name}`, leftOut),
  ]
}

/** Only validates a CiliumBGPPeerConfig. Its settings are converted with each peer that names it. */
export function readCiliumPeerConfig(object: unknown): readonly Refused[] {
  const { data, error } = peerConfig.safeParse(object)
  if (error) return [unreadable(error)]
  const selectors = new Set(
    data.spec.families.flatMap(({ advertisements }) => (advertisements ? JSON.stringify(advertisements) : [])),
  )
  const message = 'its families select different advertisements, and a BGPAdvertisement applies to both'
  return selectors.size > 1 ? [{ why: 'FieldWithoutEquivalent', message }] : []
}

export function readCiliumAdvertisement(object: unknown, objectsOfKind: ObjectsOfKind): readonly ReaderResult[] {
  const { data, error } = advertisement.safeParse(object)
  if (error) return [unreadable(error)]
  const { name, labels } = data.metadata
  const peers = objectsOfKind('CiliumBGPClusterConfig')
    .flatMap((object) => clusterConfig.safeParse(object).data ?? [])
    .flatMap((config) => sessionsOf(config, objectsOfKind))
    .flatMap((session) => ('why' in session || !selectsAdvertisement(session, labels) ? [] : session.name))
  // A BGPAdvertisement that names no peer would be for all of them.
  if (peers.length === 0) return [{ why: 'ReferenceMissing', message: 'no converted peer selects it' }]
  return data.spec.advertisements.flatMap((advertisement, i) =>
    (advertisement.service?.addresses ?? [advertisement.advertisementType]).map((type): ReaderResult => {
      if (type === 'LoadBalancerIP') return draftAdvertisement(advertisement, i === 0 ? name : `${name}-${i + 1}`, peers)
      return { why: 'OtherRoutes', message: `${type}: Clarion announces only the addresses of load balancers` }
    }),
  )
}

function selectsAdvertisement({ settings }: Session, labels: Readonly<Record<string, string>>): boolean {
  return settings.families.some(({ advertisements }) => {
    const selector = advertisements && parseSelector(advertisements)
    return selector !== undefined && !('fault' in selector) && matches(selector, new Map(Object.entries(labels)))
  })
}

function draftAdvertisement(
  { service, selector, attributes }: AdvertisementEntry,
  name: string,
  peers: readonly string[],
): ReaderResult {
  if (selector === undefined) return { why: 'NoAddresses', message: 'without a selector it selects no Service' }
  const keys = [...Object.keys(selector.matchLabels ?? {}), ...(selector.matchExpressions ?? []).map(({ key }) => key)]
  if (keys.some((key) => key.startsWith(VIRTUAL_LABEL_PREFIX)))
    return {
      why: 'PinnedOtherwise',
      message: `a BGPAdvertisement selects Services by their labels, not by ${VIRTUAL_LABEL_PREFIX}*`,
    }
  const { communities, localPreference } = attributes ?? {}
  const spec = {
    peers,
    serviceSelectors: keys.length > 0 ? [selector] : undefined,
    aggregationLength: service?.aggregationLengthIPv4,
    aggregationLengthV6: service?.aggregationLengthIPv6,
    localPref: localPreference,
    communities: communities && [
      ...communities.standard.map(toColonNotation),
      ...communities.wellKnown.map((community) => WELL_KNOWN_COMMUNITIES.get(community) ?? community),
      ...communities.large.map((community) => `large:${community}`),
    ],
  }
  return { kind: 'BGPAdvertisement', name, spec }
}

/** Cilium also accepts a standard community as one 32-bit number. metallb.io needs its two halves, as in `65000:100`. */
function toColonNotation(community: string): string {
  return /^\d+$/.test(community) ? `${Number(community) >>> 16}:${Number(community) & 0xffff}` : community
}

/** IANA's values for the names of communities. Any other name is passed on, and the validation of the result reports it. */
const WELL_KNOWN_COMMUNITIES: ReadonlyMap<string, string> = new Map([
  ['planned-shut', '65535:0'],
  ['no-llgr', '65535:7'],
  ['blackhole', '65535:666'],
  ['no-export', '65535:65281'],
  ['no-advertise', '65535:65282'],
  ['no-export-subconfed', '65535:65283'],
  ['no-peer', '65535:65284'],
])
