/** Three speakers on a LAN and a controller, at an API server that forwards ports to the speakers. */
import { join } from 'node:path'
import { type PlainObject, textAt } from '@clarion/kinds'
import { NAMESPACE } from '@clarion/lab/cluster/manifests'
import { relayHealthPort } from '@clarion/lab/instruments/instruments'
import type { Program } from '@clarion/lab/machine/processes'
import { type Faults, faultsOf } from '@clarion/lab/network/faults'
import { buildLan, type Lan } from '@clarion/lab/network/topology'
import { MERGE, METALLB_AT, serviceObject } from '../support/lane.ts'
import { makeNode } from '../support/nodes.ts'
import { startPortCarrier } from '../support/port-carrier.ts'
import { makeReachable } from '../support/reach.ts'
import { ROLES } from '../support/roles.ts'
import { openStage, POOLS_AT, type Stage } from '../support/stage.ts'

export interface SmallCluster extends Stage {
  readonly lan: Lan
  readonly faults: Faults
  readonly speakers: readonly Program[]
  /** Creates the Service NAMESPACE/NAME with a ready endpoint. */
  addService(key: string, annotations?: PlainObject): Promise<void>
}

const READY = { within: 60_000 }
const CLARION_AT = '/apis/clarion.dev/v1alpha1'
export const RBAC = 'rbac.authorization.k8s.io'
export const VIEWER_ROLES = ROLES.filter(({ metadata }) => /^clarion-(view|ask-speakers)$/.test(textAt(metadata, 'name') ?? ''))
export const FROM_FULL_POOL = { 'metallb.io/address-pool': 'dmz' }

/** The last byte of each Service's address, and its ports. */
const SERVICES: Readonly<Record<string, readonly [number, ...string[]]>> = {
  'ingress/public': [128, '80/TCP', '443/TCP'],
  'shop/api': [129, '443/TCP'],
  'dns/resolver': [131, '53/UDP'],
  'shop/web': [132, '80/TCP', '443/TCP'],
  'git/ssh': [133, '22/TCP'],
  'media/stream': [134, '1935/TCP'],
  'monitoring/grafana': [135, '443/TCP'],
  'iot/mqtt': [136, '1883/TCP', '8883/TCP'],
  'registry/images': [137, '443/TCP'],
  'shop/search': [138, '9200/TCP'],
  'vpn/gateway': [200, '51820/UDP'],
  'mail/smtp': [201, '25/TCP', '587/TCP'],
}

/** Returns the nodes of a Service's pods, or undefined for an endpoint outside the cluster. */
type PlacePods = (key: string) => readonly string[] | undefined

/**
 * Without `placePods`, each Service has one endpoint outside the cluster, which no node's death affects. By default no address
 * fails back, so none moves unless a test makes it move.
 */
export async function openSmallCluster(placePods?: PlacePods, returnAfter = 'never'): Promise<SmallCluster> {
  const stage = await openStage(['192.0.2.128/26'])
  const { lane, lifetime, programs } = stage
  const lan = buildLan({ prefix: 'clarion-ui', nodes: 3, lifetime })
  await Promise.all([configure(stage), registerNodes(stage, lan)])
  const controller = await programs.controller({ args: ['--ml-secret-name', 'memberlist'] })
  await controller.log.message('gossip secret created', READY)
  const speakers = lan.nodes.map((node) =>
    programs.speaker(node, lane.server.kubeconfig('speaker'), [`--failover-return-after=${returnAfter}`]),
  )
  await Promise.all(speakers.map(({ log }) => log.message('joined', READY)))
  for (const [key, [last]] of Object.entries(SERVICES))
    await addService(stage, key, { 'metallb.io/loadBalancerIPs': `192.0.2.${last}` }, placePods?.(key))
  return {
    ...stage,
    lan,
    speakers,
    faults: faultsOf(lan),
    addService: (key, annotations) => addService(stage, key, annotations, placePods?.(key)),
  }
}

export async function bindViewerRoles(stage: Stage, user: string): Promise<void> {
  for (const { kind, metadata } of VIEWER_ROLES) await bindRole(stage, String(kind), textAt(metadata, 'name') ?? '', user)
}

export function bindRole({ lane }: Stage, kind: string, name: string, user: string): Promise<unknown> {
  const path = kind === 'Role' ? `namespaces/${NAMESPACE}/rolebindings` : 'clusterrolebindings'
  const binding = { roleRef: { apiGroup: RBAC, kind, name }, subjects: [{ apiGroup: RBAC, kind: 'User', name: user }] }
  return lane.admin('POST', `/apis/${RBAC}/v1/${path}`, { metadata: { name }, ...binding })
}

async function configure({ lane: { admin }, makePool }: Stage): Promise<void> {
  const create = (path: string, kind: string, name: string, spec: PlainObject) =>
    admin('POST', path, { apiVersion: path.split('/').slice(2, 4).join('/'), kind, metadata: { name }, spec })
  await admin('DELETE', `${POOLS_AT}/web`)
  await makePool('lan', ['192.0.2.128/26'])
  await makePool('dmz', ['192.0.2.200/31'], { autoAssign: false })
  await create(`${METALLB_AT}/l2advertisements`, 'L2Advertisement', 'all', {})
  await create(`${CLARION_AT}/addressreservations`, 'AddressReservation', 'printers', {
    mode: 'Exclude',
    addresses: ['192.0.2.184/29'],
  })
  await create(`${CLARION_AT}/addressquotas`, 'AddressQuota', 'teams', {
    scope: 'EachNamespace',
    namespaceSelectors: [{}],
    ipv4: 8,
  })
}

async function registerNodes({ lane, lifetime }: Stage, { nodes }: Lan): Promise<void> {
  const { server } = lane
  const socketOf = (pod: string) => join(server.folder, `${pod.replace(`${NAMESPACE}/speaker-`, '')}.sock`)
  const { port: Port } = await startPortCarrier(server, socketOf, lifetime)
  const status = { addresses: [{ type: 'InternalIP', address: '127.0.0.1' }], daemonEndpoints: { kubeletEndpoint: { Port } } }
  await makeReachable(server.port, nodes, join(server.folder, 'reach'), lifetime)
  for (const node of nodes) {
    await relayHealthPort(node, server.folder, lifetime)
    await makeNode(lane, node)
    await lane.admin('PATCH', `/api/v1/nodes/${node.name}/status`, { status }, MERGE)
  }
}

async function addService({ lane }: Stage, key: string, annotations: PlainObject = {}, nodes?: readonly string[]): Promise<void> {
  const [namespace = '', name = ''] = key.split('/')
  const [, ...texts] = SERVICES[key] ?? [0, '443/TCP']
  const ports = texts.map((text, i) => ({ name: `port-${i}`, port: Number.parseInt(text, 10), protocol: text.slice(-3) }))
  await lane.ask('POST', '/api/v1/namespaces', { metadata: { name: namespace } }) // It may exist already.
  await lane.admin('POST', `/apis/discovery.k8s.io/v1/namespaces/${namespace}/endpointslices`, {
    metadata: { name, labels: { 'kubernetes.io/service-name': name } },
    addressType: 'IPv4',
    endpoints: (nodes ?? [undefined]).map((nodeName, i) => ({
      addresses: [`198.51.100.${i + 1}`],
      conditions: { ready: true },
      ...(nodeName && { nodeName }),
    })),
  })
  await lane.admin('POST', `/api/v1/namespaces/${namespace}/services`, {
    ...serviceObject(name, { ports }),
    metadata: { name, annotations },
  })
}
