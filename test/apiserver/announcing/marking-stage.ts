/** An API server with the rights and the policy of early marking. The tests play the kubelets and the controller of EndpointSlices. */

import { NAMESPACE } from '@clarion/lab/cluster/manifests'
import { conditionsOf } from '../../../packages/kinds/src/metallb/configuration-state.ts'
import { type PlainObject, textAt } from '../../../packages/kinds/src/plain.ts'
import { askKubectl } from '../kubernetes/ask-kubectl.ts'
import { openHelm } from '../kubernetes/helm.ts'
import { type ApiServerLane, MERGE } from '../support/lane.ts'
import { listOf, type Stage } from '../support/stage.ts'

export const podsAt = (namespace = 'default'): string => `/api/v1/namespaces/${namespace}/pods`

/** Returns the objects that only the option adds to the chart. */
export function renderMarking(
  { lifetime }: Stage,
  namespaces: readonly string[],
  enabled = true,
): Promise<readonly PlainObject[]> {
  const values = { markPodsOfLostNodes: { enabled, namespaces }, controller: { serviceAccount: { name: 'controller' } } }
  return openHelm(NAMESPACE, lifetime).template('clarion', values, ['--show-only', 'templates/mark-pods.yaml'])
}

export function applyObjects({ server }: ApiServerLane, items: readonly PlainObject[]): void {
  askKubectl(server)(['apply', '--validate=false', '-f', '-'], JSON.stringify({ apiVersion: 'v1', kind: 'List', items }))
}

export function setReady({ admin }: ApiServerLane, name: string, namespace?: string): Promise<PlainObject> {
  const conditions = ['Initialized', 'Ready', 'ContainersReady'].map((type) => ({ type, status: 'True' }))
  const status = { phase: 'Running', podIP: '10.1.0.1', conditions }
  return admin('PATCH', `${podsAt(namespace)}/${name}/status`, { status }, MERGE)
}

/** Makes a ready pod, and returns its entry for an EndpointSlice. */
export async function makeBackend(lane: ApiServerLane, name: string, nodeName: string, namespace?: string): Promise<PlainObject> {
  const spec = { nodeName, containers: [{ name: 'app', image: 'none' }] }
  await lane.admin('POST', podsAt(namespace), { metadata: { name, labels: { app: 'web' } }, spec })
  const uid = textAt(await setReady(lane, name, namespace), 'metadata', 'uid') ?? ''
  return { addresses: ['10.1.0.1'], nodeName, conditions: { ready: true }, targetRef: { kind: 'Pod', name, uid } }
}

export async function makeSlice(
  { admin }: ApiServerLane,
  service: string,
  endpoints: readonly PlainObject[],
  labels: PlainObject = {},
  namespace = 'default',
): Promise<void> {
  const metadata = { name: service, labels: { 'kubernetes.io/service-name': service, ...labels } }
  await admin('POST', `/apis/discovery.k8s.io/v1/namespaces/${namespace}/endpointslices`, {
    metadata,
    addressType: 'IPv4',
    endpoints,
  })
}

export async function listMarked({ admin }: ApiServerLane, namespace?: string): Promise<readonly (string | undefined)[]> {
  const isMark = ({ type, status, reason }: PlainObject) => type === 'Ready' && status === 'False' && reason === 'ClarionNodeLost'
  const pods = listOf(await admin('GET', podsAt(namespace)))
  return pods.filter((pod) => conditionsOf(pod).some(isMark)).map((pod) => textAt(pod, 'metadata', 'name'))
}
