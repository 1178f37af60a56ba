/**
 * Reads which BGP sessions frr-k8s runs, and which of its objects were installed with MetalLB. The migration's steps need both.
 */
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
  /** The objects of frr-k8s that were installed with MetalLB, and would go with it. A separately installed frr-k8s has none. */
  readonly bundled: readonly AnyObject[]
  /** The FRRConfigurations that MetalLB has written. */
  readonly generated: readonly FrrConfiguration[]
  /** All other FRRConfigurations. If there are any, frr-k8s must stay installed. */
  readonly handwritten: readonly FrrConfiguration[]
  /** Whether MetalLB has BGPPeers, and leaves their sessions to frr-k8s. */
  readonly runsSessions: boolean
  readonly nodes: readonly PeeredNode[]
}

export interface PeeredNode {
  readonly name: string
  /** The names of the node's BGPPeers, by which Clarion reports its sessions. */
  readonly peers: readonly string[]
  /** The node's BGP neighbours, by which FRR reports its sessions. */
  readonly routers: readonly string[]
}

interface FrrK8sReading {
  /** This is undefined if nothing is known to need frr-k8s. The migration may then delete it at any time. */
  readonly frrK8s?: FrrK8s
  readonly unread: readonly string[]
}

type Client = Pick<ApiClient, 'request'>

const RBAC = 'rbac.authorization.k8s.io/v1'
const USUAL_POD_LABELS = { app: 'frr-k8s' }

export async function readFrrK8s(
  client: Client,
  comparison: Comparison,
  inventory: Inventory,
  { facts, unread: unreadKinds }: Pick<ClusterConnection, 'facts' | 'unread'>,
): Promise<FrrK8sReading> {
  const speaker = findWorkload(comparison.live, 'speaker')
  const namespace = speaker?.flags.get('frrk8s-namespace') || speaker?.env.get('FRRK8S_NAMESPACE') || comparison.live.namespace
  const runsSessions = speaker?.env.get('METALLB_BGP_TYPE') === 'frr-k8s' && Boolean(facts.config.bgp?.peers.length)
  const configurations = await readFrrConfigurations(client)
  if ('failure' in configurations) return { unread: runsSessions ? [`frr-k8s' sessions: ${configurations.failure}`] : [] }
  const { generated = [], handwritten = [] } = Object.groupBy(configurations, (configuration) =>
    configuration.node !== undefined && configuration.namespace === namespace ? 'generated' : 'handwritten',
  )
  if (!runsSessions && handwritten.length === 0) return { unread: [] }
  const { objects, unread } = await readFrrK8sObjects(client, namespace, listNextObjects(comparison))
  const daemonSet = objects.find(({ kind }) => kind === 'DaemonSet')
  const isBundled = daemonSet !== undefined && namespace === comparison.live.namespace && comesWithMetalLB(daemonSet, inventory)
  const frrK8s = {
    namespace,
    podLabels: daemonSet ? workloadObject.parse(daemonSet).spec.selector.matchLabels : USUAL_POD_LABELS,
    bundled: isBundled ? objects.filter((object) => comesWithMetalLB(object, inventory)) : [],
    generated,
    handwritten,
    runsSessions,
    nodes: listPeeredNodes(generated, facts),
  }
  // Nodes and Pods must be readable. Otherwise the nodes could count as gone, and the steps would end all sessions at once.
  const readFailures = runsSessions ? ['Node', 'Pod'].flatMap((kind) => unreadKinds.get(kind) ?? []) : []
  return { frrK8s, unread: [...unread, ...readFailures.map(({ message }) => `the nodes of frr-k8s' sessions: ${message}`)] }
}

/**
 * Whether the object was installed with MetalLB. kubectl leaves no mark, so for a MetalLB that no tool prunes, every object
 * counts that neither Helm nor an operator owns.
 */
function comesWithMetalLB(object: AnyObject, { source, helm }: Inventory): boolean {
  if (source !== undefined) return isInSource(object, source) && !helm?.ofParent.has(nameOf(object))
  return findSource(object, 'Helm') === undefined && object.metadata.ownerReferences.length === 0
}

/**
 * Finds the objects of frr-k8s by their names, because its chart and its manifest have no label in common. `metalLBObjects` are
 * excluded, because their names can contain "frr-k8s" too.
 */
async function readFrrK8sObjects(
  client: Client,
  namespace: string,
  metalLBObjects: readonly AnyObject[],
): Promise<{ readonly objects: readonly AnyObject[]; readonly unread: readonly string[] }> {
  const listed = await readQueries(client, frrK8sQueries(namespace), { isMetadataOnly: true })
  const matching = listed.objects
    .map((object) => anyObject.parse(object))
    .filter((object) => /frr-?k8s/.test(object.metadata.name) && !findNamesake(metalLBObjects, object))
  // The Secret's content is not read. After a rollback, frr-k8s fills the empty Secret again.
  const { secrets = [], others = [] } = Object.groupBy(matching, ({ kind }) => (kind === 'Secret' ? 'secrets' : 'others'))
  const complete = await readQueries(
    client,
    others.map(({ apiVersion, kind, metadata }) => ({ apiVersion, kind, ...metadata })),
  )
  return {
    objects: [...complete.objects.map((object) => anyObject.parse(object)), ...secrets],
    unread: [...listed.unread, ...complete.unread].map(([kind, why]) => `frr-k8s' ${kind} objects: ${why}`),
  }
}

const frrK8sQueries = (namespace: string): readonly Query[] => [
  ...['DaemonSet', 'Deployment'].map((kind) => ({ apiVersion: 'apps/v1', kind, namespace })),
  ...['ConfigMap', 'Service', 'ServiceAccount'].map((kind) => ({ apiVersion: 'v1', kind, namespace })),
  ...['Role', 'RoleBinding'].map((kind) => ({ apiVersion: RBAC, kind, namespace })),
  ...['ClusterRole', 'ClusterRoleBinding'].map((kind) => ({ apiVersion: RBAC, kind })),
  { apiVersion: 'admissionregistration.k8s.io/v1', kind: 'ValidatingWebhookConfiguration' },
  { apiVersion: 'apiextensions.k8s.io/v1', kind: CRD },
  { apiVersion: 'v1', kind: 'Secret', namespace, name: 'frr-k8s-webhook-server-cert' },
]

/**
 * Lists the nodes whose sessions must pass from frr-k8s to Clarion. It skips FRRConfigurations whose node or speaker is gone:
 * nobody would take those sessions over, so a step that waited for them would fail.
 */
function listPeeredNodes(
  generated: readonly FrrConfiguration[],
  { config, nodes, speakers }: ClusterFacts,
): readonly PeeredNode[] {
  const result = readConfig(config, { nodes })
  const bgp = 'config' in result ? result.config.bgp : undefined
  const withSpeaker = new Set(Array.from(speakers.values(), ({ node }) => node))
  return generated.flatMap(({ node: name = '', routers }) => {
    const node = nodes.get(name)
    const lacksSpeaker = withSpeaker.size > 0 && !withSpeaker.has(name) // If none is found, the labels are probably wrong.
    if (node === undefined || lacksSpeaker || routers.length === 0) return []
    // If the configuration is refused or no peer selects the node, the steps wait for every peer, which is safer than waiting for
    // none.
    const selected = bgp === undefined ? [] : peersOn(bgp, node)
    const peers = selected.length > 0 ? selected : (config.bgp?.peers ?? [])
    return { name, routers, peers: peers.map((peer) => peer.name) }
  })
}

/** Whether the migration removes frr-k8s. */
export const isRemoved = ({ bundled, handwritten }: FrrK8s): boolean => bundled.length > 0 && handwritten.length === 0
