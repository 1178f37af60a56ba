/** Nodes of a LAN as the cluster has them: Node objects, their speakers' pods, and Services with an endpoint on each. */

import { HTTP_PORT, NAMESPACE, SPEAKER_LABELS } from '@clarion/lab/cluster/manifests'
import type { Host } from '@clarion/lab/network/topology'
import { textAt } from '../../../packages/kinds/src/plain.ts'
import { type ApiServerLane, MERGE, METALLB_AT } from './lane.ts'
import { listOf, type Stage } from './stage.ts'

/** A node and the pod of its speaker, running at the node's address. */
export async function makeNode({ admin }: ApiServerLane, { name, ip }: Host): Promise<void> {
  const pods = `/api/v1/namespaces/${NAMESPACE}/pods`
  const labels = Object.fromEntries(SPEAKER_LABELS.split(',').map((label) => label.split('=')))
  await admin('POST', '/api/v1/nodes', { metadata: { name } })
  await admin('POST', pods, {
    metadata: { name: `speaker-${name}`, labels },
    spec: { nodeName: name, containers: [{ name: 'speaker', image: 'none' }] },
  })
  const status = { phase: 'Running', podIP: ip, podIPs: [{ ip }] }
  await admin('PATCH', `${pods}/speaker-${name}/status`, { status }, MERGE)
}

/** A Service with an endpoint on each of the nodes. */
export async function makeServed(
  { lane, makeService }: Pick<Stage, 'lane' | 'makeService'>,
  name: string,
  nodes: readonly Host[],
): Promise<void> {
  const ports = [{ name: 'http', protocol: 'TCP', port: HTTP_PORT }]
  await makeService(name, { ports })
  await lane.admin('POST', '/apis/discovery.k8s.io/v1/namespaces/default/endpointslices', {
    metadata: { name: `${name}-1`, labels: { 'kubernetes.io/service-name': name } },
    addressType: 'IPv4',
    ports,
    endpoints: nodes.map((node) => ({ addresses: [node.ip], nodeName: node.name, conditions: { ready: true } })),
  })
}

/** Nodes that report an answer for the Service. */
export async function saidToAnswer({ lane }: Stage, name: string): Promise<readonly (string | undefined)[]> {
  const path = `${METALLB_AT}/servicel2statuses?labelSelector=metallb.io%2Fservice-name%3D${name}`
  return listOf(await lane.admin('GET', path)).map((one) => textAt(one, 'status', 'node'))
}
