/** Reads the objects of other programs in the cluster that can keep traffic from an announced address. */

import type { ClusterFacts } from '@clarion/cluster'
import { type Fits, type MisfitsOf, textAt, type V1DaemonSet, type V1Node } from '@clarion/kinds'
import { type ApiClient, readObjects } from '@clarion/kube'
import * as z from 'zod'
import { isUnread, type Reading } from './reading.ts'

const texts = z.array(z.string()).default([])
const dictionary = z.record(z.string(), z.string()).default({})
const metadata = z.object({ name: z.string().default(''), namespace: z.string().default(''), labels: dictionary })
const container = z.object({
  image: z.string().default(''),
  command: texts,
  args: texts,
  env: z.array(z.object({ name: z.string(), value: z.string().optional() })).default([]),
})
const toleration = z.object({ key: z.string(), operator: z.string(), value: z.string(), effect: z.string() }).partial()
const pod = z.object({
  containers: z.array(container),
  tolerations: z.array(toleration).default([]),
  nodeSelector: dictionary,
  affinity: z.object({ nodeAffinity: z.unknown().optional() }).optional(),
})
const daemonSet = z.object({ metadata, spec: z.object({ template: z.object({ metadata, spec: pod }) }) })
const taint = z.object({ key: z.string(), value: z.string().optional(), effect: z.string() })
const node = z.object({
  metadata: metadata.extend({ annotations: dictionary }),
  spec: z.object({ taints: z.array(taint).default([]) }),
})

export type DaemonSet = z.output<typeof daemonSet>
export type Container = z.output<typeof container>
export type Taint = z.output<typeof taint>
export type Toleration = z.output<typeof toleration>

/** The settings of the programs that run beside Clarion, such as the CNI. */
export interface Neighbours {
  readonly daemonSets: readonly DaemonSet[]
  /** Cilium's settings, or a message that says why they could not be read. It is undefined without Cilium. */
  readonly cilium: Cilium | string | undefined
  /** The taints by node. Nodes are read only if one has no speaker, or kube-router runs. */
  readonly taints: ReadonlyMap<string, readonly Taint[]>
  /** The routers in kube-router's annotations of Nodes. */
  readonly annotatedRouters: readonly CniRouter[]
}

export interface Cilium {
  /** The data of the ConfigMap `cilium-config`. */
  readonly config: Readonly<Record<string, string>>
  /** The names of its CiliumLoadBalancerIPPools, if it assigns IPs to Services without a class. */
  readonly pools: readonly string[]
  /** The names of its CiliumL2AnnouncementPolicies, if it answers ARP. */
  readonly announcementPolicies: readonly string[]
}

const PEERS_ANNOTATION = 'kube-router.io/peers'
const FORMER_PEERS_ANNOTATION = 'kube-router.io/peer.ips'
/** Captures the address of each `remoteip: ADDRESS` in PEERS_ANNOTATION, with or without quotes. */
const REMOTE_IP = /\bremoteip["']?\s*:\s*["']?([\da-f.:]+)/gi
/** Calico keeps its objects in one of these, depending on its release and its settings. */
const CALICO_GROUPS = ['/apis/crd.projectcalico.org/v1', '/apis/projectcalico.org/v3']

export const listKubeRouters = (daemonSets: readonly DaemonSet[]): readonly Container[] =>
  daemonSets
    .flatMap(({ spec }) => spec.template.spec.containers)
    .filter(({ image }) => /(^|\/)kube-router[:@]?[^/]*$/.test(image))

export async function readNeighbours(client: ApiClient, facts: ClusterFacts): Promise<Reading<Neighbours>> {
  const withSpeaker = new Set(Array.from(facts.speakers.values(), (speaker) => speaker.node))
  const lacksSpeaker = [...facts.nodes.keys()].some((name) => !withSpeaker.has(name))
  const daemonSets = await listParsed(client, '/apis/apps/v1/daemonsets', daemonSet)
  if (typeof daemonSets === 'string') return { failure: daemonSets }
  const hasKubeRouter = listKubeRouters(daemonSets).length > 0
  const nodes = lacksSpeaker || hasKubeRouter ? await listParsed(client, '/api/v1/nodes', node) : []
  if (typeof nodes === 'string') return { failure: nodes }
  const agent = daemonSets.find((daemonSet) => daemonSet.metadata.labels['k8s-app'] === 'cilium')
  return {
    daemonSets,
    cilium: agent && (await readCilium(client, agent.metadata.namespace)),
    taints: new Map(nodes.map((node) => [node.metadata.name, node.spec.taints])),
    annotatedRouters: nodes.flatMap((node) => listAnnotatedRouters(node.metadata.annotations)),
  }
}

/**
 * Lists the routers in kube-router's annotations of a Node. PEERS_ANNOTATION wins over the former one. It is YAML that also holds
 * passwords, so only the addresses are taken from it.
 */
function listAnnotatedRouters(annotations: Readonly<Record<string, string>>): readonly CniRouter[] {
  const peers = annotations[PEERS_ANNOTATION]
  if (peers !== undefined)
    return Array.from(peers.matchAll(REMOTE_IP), ([, address = '']) => ({ setting: `annotation ${PEERS_ANNOTATION}`, address }))
  const addresses = annotations[FORMER_PEERS_ANNOTATION]?.split(',') ?? []
  return addresses.map((address) => ({ setting: `annotation ${FORMER_PEERS_ANNOTATION}`, address }))
}

async function readCilium(client: ApiClient, namespace: string): Promise<Neighbours['cilium']> {
  const configMap = await getParsed(
    client,
    `/api/v1/namespaces/${namespace}/configmaps/cilium-config`,
    z.object({ data: dictionary }),
  )
  if (typeof configMap === 'string') return configMap
  const config = configMap.data
  const assigns = config['enable-lb-ipam'] !== 'false' && (config['default-lb-service-ipam'] ?? 'lbipam') === 'lbipam'
  const announces = config['enable-l2-announcements'] === 'true'
  const pools = assigns ? await listCiliumNames(client, 'ciliumloadbalancerippools') : []
  if (typeof pools === 'string') return pools
  const announcementPolicies = announces ? await listCiliumNames(client, 'ciliuml2announcementpolicies') : []
  return typeof announcementPolicies === 'string' ? announcementPolicies : { config, pools, announcementPolicies }
}

/** Lists the names of one kind of Cilium's objects, or returns an error message. The API version depends on Cilium's release. */
async function listCiliumNames(client: ApiClient, plural: string): Promise<readonly string[] | string> {
  for (const version of ['v2', 'v2alpha1']) {
    const answer = await readObjects(client, `/apis/cilium.io/${version}/${plural}`)
    if ('objects' in answer) return answer.objects.map((object) => textAt(object, 'metadata', 'name') ?? '')
    if (answer.status !== 404) return answer.failure
  }
  return []
}

/** A router with which the CNI peers, and the CNI's setting that names it. */
export interface CniRouter {
  readonly setting: string
  readonly address: string
}

export async function readCalicoRouters(client: ApiClient): Promise<Reading<readonly CniRouter[]>> {
  for (const group of CALICO_GROUPS) {
    const routers = await readCalicoGroup(client, group)
    if (isUnread(routers) || routers.length > 0) return routers
  }
  return []
}

async function readCalicoGroup(client: ApiClient, group: string): Promise<Reading<readonly CniRouter[]>> {
  // Discovery comes first, because every account may use it. A forbidden list would not tell whether Calico is installed.
  const answer = await client.request({ method: 'GET', path: group })
  if (!answer.ok) return answer.status === 404 ? [] : { failure: answer.message }
  const peers = await listParsed(
    client,
    `${group}/bgppeers`,
    z.object({ metadata, spec: z.object({ peerIP: z.string().default('') }).prefault({}) }),
  )
  if (typeof peers === 'string') return { failure: peers }
  return peers.map((peer) => ({ setting: `BGPPeer ${peer.metadata.name}`, address: withoutPort(peer.spec.peerIP) }))
}

/** Calico also takes 192.0.2.1:179 and [2001:db8::1]:179. */
const withoutPort = (text: string): string => text.replace(/^(?:\[(.*)\]|([\d.]+)):\d+$/, '$1$2')

/** Returns the objects, or an error message. */
async function listParsed<T>(client: ApiClient, path: string, item: z.ZodType<T>): Promise<readonly T[] | string> {
  const answer = await readObjects(client, path)
  if ('failure' in answer) return answer.failure
  return z.array(item).safeParse(answer.objects).data ?? `the answer for ${path} has an unknown form`
}

async function getParsed<T extends object>(client: ApiClient, path: string, schema: z.ZodType<T>): Promise<T | string> {
  const answer = await client.request({ method: 'GET', path })
  return answer.ok ? (schema.safeParse(answer.body).data ?? `the answer for ${path} has an unknown form`) : answer.message
}

/** This type compiles only if the schemas above agree with Kubernetes' own types. */
export type Misfits = [Fits<MisfitsOf<typeof daemonSet, V1DaemonSet>>, Fits<MisfitsOf<typeof node, V1Node>>]
