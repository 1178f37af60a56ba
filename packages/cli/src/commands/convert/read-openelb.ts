/**
 * Converts OpenELB's objects. An Eip is a range of addresses, a BgpPeer is a router, and the BgpConf has the local settings of
 * all BGP sessions.
 */
import { BITS, familyOf, parseIp } from '@clarion/inet'
import { at } from '@clarion/kinds'
import * as z from 'zod'
import {
  DISABLED_POOL_MESSAGE,
  draftPeer,
  LISTENING_PORT_REFUSAL,
  labelSelector,
  named,
  noteLeftOut,
  noteRestriction,
  type ObjectsOfKind,
  type ReaderResult,
  type Refused,
  readPools,
  refuseIf,
  seconds,
  unreadable,
} from './conversion.ts'

const DEFAULT_EIP = 'eip.openelb.kubesphere.io/is-default-eip'

const eip = z.object({
  metadata: z.object({ name: z.string(), annotations: z.record(z.string(), z.string()).default({}) }),
  spec: z.strictObject({
    address: z.string(),
    protocol: z.enum(['bgp', 'layer2', 'vip', '']).default('bgp'),
    interface: z.string().default(''),
    disable: z.boolean().default(false),
    usingKnownIPs: z.boolean().default(false),
    priority: z.number().default(0),
    namespaces: z.array(z.string()).default([]),
    namespaceSelector: z.record(z.string(), z.string()).default({}),
  }),
})

type Eip = z.output<typeof eip>

export const readEip = (object: unknown, objectsOfKind: ObjectsOfKind): readonly ReaderResult[] =>
  readPools(eip, object, (data) => convertEip(data, objectsOfKind))

function convertEip({ metadata: { name, annotations }, spec }: Eip, objectsOfKind: ObjectsOfKind): readonly ReaderResult[] {
  const { protocol, priority, namespaces, namespaceSelector: matchLabels } = spec
  const isOnLan = protocol === 'layer2' || protocol === 'vip'
  // `can_reach:IP` chooses the interface by a route instead of by its name.
  const isByReach = spec.interface.includes(':')
  const hasSelector = Object.keys(matchLabels).length > 0
  const isDefault = annotations[DEFAULT_EIP] === 'true'
  // The default Eip serves every namespace, whichever it names.
  const isBound = !isDefault && (namespaces.length > 0 || hasSelector)
  const serviceAllocation = {
    priority: convertPriority(priority, objectsOfKind),
    namespaces: namespaces.length > 0 ? namespaces : undefined,
    namespaceSelectors: hasSelector ? [{ matchLabels }] : undefined,
  }
  const unboundNote = `Eip/${name} serves every namespace${isDefault ? ', because it is the default' : ' on request'}`
  return [
    {
      name,
      addresses: [withPrefixLength(spec.address)],
      autoAssign: (isDefault || isBound) && !spec.disable, // A Service must request any other Eip by name.
      interfaces: spec.interface === '' || isByReach ? [] : [spec.interface],
      serviceAllocation: isBound ? serviceAllocation : undefined,
      routes: isOnLan ? undefined : [{}], // Undefined gives an L2Advertisement, and [{}] a default BGPAdvertisement.
    },
    ...(isBound ? [noteRestriction(name)] : noteLeftOut(unboundNote, { priority, namespaces, namespaceSelector: hasSelector })),
    ...refuseIf(protocol === 'vip', 'VipMode', 'Clarion runs no keepalived, so the pool is announced in layer 2'),
    ...refuseIf(
      isOnLan && isByReach,
      'InterfaceByReach',
      `${spec.interface} is left out, so the pool is announced on all interfaces`,
    ),
    ...refuseIf(spec.disable, 'PoolDisabled', DISABLED_POOL_MESSAGE),
    ...refuseIf(spec.usingKnownIPs, 'KnownIPs', 'usingKnownIPs is left out'),
  ]
}

/** The lowest number wins in both programs. But an IPAddressPool with 0 comes last, so all numbers rise until the lowest is 1. */
function convertPriority(priority: number, objectsOfKind: ObjectsOfKind): number | undefined {
  const priorities = objectsOfKind('Eip').map((object) => Number(at(object, 'spec', 'priority')) || 0)
  return priorities.some(Boolean) ? priority + 1 - Math.min(1, ...priorities) : undefined
}

/** OpenELB writes a single address without a length. */
function withPrefixLength(address: string): string {
  const ip = parseIp(address)
  return ip === undefined ? address : `${ip}/${BITS[familyOf(ip)]}`
}

const feature = z.looseObject({ enabled: z.boolean().optional() })
const restart = feature.extend({ restartTime: z.number().optional() }).optional()
const ignored = z.unknown().optional()

const bgpConf = z.object({
  metadata: z.object({ name: z.literal('default', 'OpenELB reads only the BgpConf with the name default') }),
  spec: z.strictObject({
    as: z.number(),
    routerId: ignored,
    listenPort: z.number().default(0),
    policy: z.string().optional(),
    gracefulRestart: restart,
    listenAddresses: ignored,
    families: ignored,
    useMultiplePaths: ignored,
  }),
})

const bgpPeer = z.object({
  metadata: named,
  spec: z.strictObject({
    conf: z.strictObject({
      peerAs: z.number(),
      localAs: z.number().optional(),
      neighborAddress: z.string().optional(),
      neighborInterface: z.string().optional(),
      authPassword: z.string().optional(),
      description: ignored,
    }),
    timers: z
      .object({ config: z.looseObject({ holdTime: seconds, keepaliveInterval: seconds, connectRetry: seconds }).default({}) })
      .optional(),
    transport: z.strictObject({ remotePort: z.number().optional(), passiveMode: z.boolean().optional() }).optional(),
    // OpenELB needs addPaths because one speaker sends the routes of all nodes. Here each node sends its own.
    afiSafis: z.array(z.looseObject({ config: z.object({ family: z.object({ afi: z.string() }) }).optional() })).default([]),
    ebgpMultihop: feature.optional(),
    gracefulRestart: restart,
    nodeSelector: labelSelector.optional(),
  }),
})

/**
 * Only reports the settings of a BgpConf that are lost. `readBgpPeer` copies its AS number and graceful restart into each peer.
 */
export function readBgpConf(object: unknown): readonly ReaderResult[] {
  const { data, error } = bgpConf.safeParse(object)
  if (error) return [unreadable(error)]
  const policy: Refused = {
    why: 'RoutingPolicy',
    message: 'spec.policy: set attributes in a BGPAdvertisement, and filter at the router',
  }
  const { routerId, listenAddresses, families, useMultiplePaths } = data.spec
  return [
    ...noteLeftOut('BgpConf/default', { routerId, listenAddresses, families, useMultiplePaths }),
    ...(data.spec.listenPort > 0 ? [LISTENING_PORT_REFUSAL] : []),
    ...(data.spec.policy ? [policy] : []),
  ]
}

export function readBgpPeer(object: unknown, objectsOfKind: ObjectsOfKind): ReaderResult | readonly ReaderResult[] {
  const { data, error } = bgpPeer.safeParse(object)
  if (error) return unreadable(error)
  const [localConf] = objectsOfKind('BgpConf').flatMap((object) => bgpConf.safeParse(object).data?.spec ?? [])
  if (localConf === undefined)
    return { why: 'ReferenceMissing', message: 'its AS number is in BgpConf/default, which was not read' }
  const { name } = data.metadata
  const { conf, timers, transport, afiSafis, ebgpMultihop, gracefulRestart, nodeSelector } = data.spec
  const {
    enabled: enableGracefulRestart,
    restartTime,
    ...otherRestartFields
  } = gracefulRestart ?? localConf.gracefulRestart ?? {}
  const { enabled: ebgpMultiHop, ...otherMultihopFields } = ebgpMultihop ?? {}
  const { holdTime, keepaliveInterval, connectRetry, ...otherTimers } = timers?.config ?? {}
  const otherFamily = conf.neighborAddress?.includes(':') ? 'AFI_IP' : 'AFI_IP6'
  const spec = {
    myASN: localConf.as,
    localASN: conf.localAs === localConf.as ? undefined : conf.localAs,
    peerASN: conf.peerAs,
    peerAddress: conf.neighborAddress,
    interface: conf.neighborInterface,
    peerPort: transport?.remotePort,
    holdTime,
    keepaliveTime: keepaliveInterval,
    connectTime: connectRetry,
    ebgpMultiHop,
    enableGracefulRestart,
    dualStackAddressFamily: afiSafis.some(({ config }) => config?.family.afi === otherFamily) || undefined,
    nodeSelectors: nodeSelector && [nodeSelector],
  }
  return [
    ...draftPeer(name, spec, conf.authPassword ? `${name}-password` : undefined, restartTime),
    ...noteLeftOut(`BGPPeer/${name}`, {
      ...otherRestartFields,
      ...otherMultihopFields,
      ...otherTimers,
      mpGracefulRestart: afiSafis.map((afiSafi) => afiSafi.mpGracefulRestart),
    }),
    { note: `the router of BGPPeer/${name} must accept a session from each selected node, which has its own router ID` },
    ...(transport?.passiveMode ? [LISTENING_PORT_REFUSAL] : []),
  ]
}
