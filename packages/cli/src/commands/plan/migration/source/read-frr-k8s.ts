/** Reads what the steps must know of frr-k8s: which sessions it runs, and which of its objects have come with MetalLB. */
import type { ClusterFacts } from '@clarion/cluster'
import { peersOn, readConfig } from '@clarion/core'
import { type ClusterConnection, type FrrConfiguration, readFrrConfigurations } from '@clarion/diagnosis'
import type { ApiClient } from '@clarion/kube'
import type { Comparison } from '../installed/compare-installed.ts'
import { findNamesake, findWorkload } from '../installed/installed.ts'
import { type AnyObject, anyObject, nameOf, workloadObject } from '../installed/objects.ts'
import { type Query, readQueries } from '../installed/read-installed.ts'
import { listNextObjects } from './next-objects.ts'
import type { Inventory } from './read-inventory.ts'
import { CRD, findSource, isInSource } from './source.ts'

export interface FrrK8s {
  readonly namespace: string
  readonly podLabels: Readonly<Record<string, string>>
  /** These have come with MetalLB, and would go with it. There are none if frr-k8s has its own installation. */
  readonly bundled: readonly AnyObject[]
  /** MetalLB has written these. */
  readonly generated: readonly FrrConfiguration[]
  /** frr-k8s must stay for these. */
  readonly handwritten: readonly FrrConfiguration[]
  /** Whether MetalLB has BGPPeers, and leaves their sessions to frr-k8s. */
  readonly runsSessions: boolean
  readonly nodes: readonly PeeredNode[]
}

export interface PeeredNode {
  readonly name: string
  /** Clarion reports a session by the name of its BGPPeer, and FRR by its router. */
  readonly peers: readonly string[]
  readonly routers: readonly string[]
}

interface FrrK8sReading {
  /** It is undefined if nothing needs frr-k8s. The migration may then delete it at any time. */
  readonly frrK8s?: FrrK8s
  readonly unread: readonly string[]
}

type Client = Pick<ApiClient, 'request'>

const RBAC = 'rbac.authorization.k8s.io/v1'
const USUAL_POD_LABELS = { app: 'frr-k8s' }

export async function readFrrK8s(
  client: Client,
  compared: Comparison,
  inventory: Inventory,
  { facts, unread: unreadKinds }: Pick<ClusterConnection, 'facts' | 'unread'>,
): Promise<FrrK8sReading> {
  const speaker = findWorkload(compared.live, 'speaker')
  const namespace = speaker?.flags.get('frrk8s-namespace') || speaker?.env.get('FRRK8S_NAMESPACE') || compared.live.namespace
  const runsSessions = speaker?.env.get('METALLB_BGP_TYPE') === 'frr-k8s' && Boolean(facts.config.bgp?.peers.length)
  const configurations = await readFrrConfigurations(client)
  if ('failure' in configurations) return { unread: runsSessions ? [`frr-k8s' sessions: ${configurations.failure}`] : [] }
  const { generated = [], handwritten = [] } = Object.groupBy(configurations, (configuration) =>
    configuration.node !== undefined && configuration.namespace === namespace ? 'generated' : 'handwritten',
  )
  if (!runsSessions && handwritten.length === 0) return { unread: [] }
  const { objects, unread } = await readParts(client, namespace, listNextObjects(compared))
  const daemonSet = objects.find(({ kind }) => kind === 'DaemonSet')
  const isBundled = daemonSet !== undefined && namespace === compared.live.namespace && comesWithMetalLB(daemonSet, inventory)
  const frrK8s = {
    namespace,
    podLabels: daemonSet ? workloadObject.parse(daemonSet).spec.selector.matchLabels : USUAL_POD_LABELS,
    bundled: isBundled ? objects.filter((object) => comesWithMetalLB(object, inventory)) : [],
    generated,
    handwritten,
    runsSessions,
    nodes: listPeeredNodes(generated, facts),
  }
  // An unread node would count as gone, and the steps would end all sessions at once.
  const blind = runsSessions ? ['Node', 'Pod'].flatMap((kind) => unreadKinds.get(kind) ?? []) : []
  return { frrK8s, unread: [...unread, ...blind.map(({ message }) => `the nodes of frr-k8s' sessions: ${message}`)] }
}

/** kubectl leaves no mark, so without a source an object counts unless Helm or an operator owns it. */
function comesWithMetalLB(object: AnyObject, { source, helm }: Inventory): boolean {
  if (source !== undefined) return isInSource(object, source) && !helm?.ofParent.has(nameOf(object))
  return findSource(object, 'Helm') === undefined && object.metadata.ownerReferences.length === 0
}

/** The chart and the manifest have no label in common, but all names contain frr-k8s. So can the names of MetalLB's own objects. */
async function readParts(
  client: Client,
  namespace: string,
  ofMetalLB: readonly AnyObject[],
): Promise<{ readonly objects: readonly AnyObject[]; readonly unread: readonly string[] }> {
  const listed = await readQueries(client, queryParts(namespace), { isMetadataOnly: true })
  const named = listed.objects
    .map((object) => anyObject.parse(object))
    .filter((object) => /frr-?k8s/.test(object.metadata.name) && !findNamesake(ofMetalLB, object))
  // frr-k8s fills its empty Secret again, so the way back does not need the content.
  const { secrets = [], others = [] } = Object.groupBy(named, ({ kind }) => (kind === 'Secret' ? 'secrets' : 'others'))
  const whole = await readQueries(
    client,
    others.map(({ apiVersion, kind, metadata }) => ({ apiVersion, kind, ...metadata })),
  )
  return {
    objects: [...whole.objects.map((object) => anyObject.parse(object)), ...secrets],
    unread: [...listed.unread, ...whole.unread].map(([kind, why]) => `frr-k8s' ${kind} objects: ${why}`),
  }
}

const queryParts = (namespace: string): readonly Query[] => [
  ...['DaemonSet', 'Deployment'].map((kind) => ({ apiVersion: 'apps/v1', kind, namespace })),
  ...['ConfigMap', 'Service', 'ServiceAccount'].map((kind) => ({ apiVersion: 'v1', kind, namespace })),
  ...['Role', 'RoleBinding'].map((kind) => ({ apiVersion: RBAC, kind, namespace })),
  ...['ClusterRole', 'ClusterRoleBinding'].map((kind) => ({ apiVersion: RBAC, kind })),
  { apiVersion: 'admissionregistration.k8s.io/v1', kind: 'ValidatingWebhookConfiguration' },
  { apiVersion: 'apiextensions.k8s.io/v1', kind: CRD },
  { apiVersion: 'v1', kind: 'Secret', namespace, name: 'frr-k8s-webhook-server-cert' },
]

/** An FRRConfiguration outlives its node and its speaker. Nobody would take its sessions over, so no step may wait for them. */
function listPeeredNodes(
  generated: readonly FrrConfiguration[],
  { config, nodes, speakers }: ClusterFacts,
): readonly PeeredNode[] {
  const read = readConfig(config, { nodes })
  const bgp = 'config' in read ? read.config.bgp : undefined
  const withSpeaker = new Set(Array.from(speakers.values(), ({ node }) => node))
  return generated.flatMap(({ node: name = '', routers }) => {
    const node = nodes.get(name)
    const lacksSpeaker = withSpeaker.size > 0 && !withSpeaker.has(name) // If none is found, the labels are probably wrong.
    if (node === undefined || lacksSpeaker || routers.length === 0) return []
    // If the configuration is refused, the steps wait for every peer, which is safer than waiting for none.
    const selected = bgp === undefined ? [] : peersOn(bgp, node)
    const peers = selected.length > 0 ? selected : (config.bgp?.peers ?? [])
    return { name, routers, peers: peers.map((peer) => peer.name) }
  })
}

export const isRemoved = ({ bundled, handwritten }: FrrK8s): boolean => bundled.length > 0 && handwritten.length === 0
