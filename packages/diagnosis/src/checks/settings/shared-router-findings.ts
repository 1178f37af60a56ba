/**
 * A router takes one session from each address, and a speaker leaves an existing session of the CNI alone. After a boot there is none yet,
 * so only the objects show the conflict.
 */
import { cidrContains, parseIp } from '@clarion/inet'
import { isPlainObject, textAt } from '@clarion/kinds'
import type { ClusterConnection } from '../../cluster/connection.ts'
import { listSessions } from '../../reports/peers.ts'
import { type Finding, problem, skipped } from '../finding.ts'

const CALICO_AT = '/apis/crd.projectcalico.org/v1'
const REMEDY =
  'unless the two select different nodes, use another router, or give each node a second address and a BGPPeer with that sourceAddress, and make the router passive for it: docs/bgp.md#run-beside-calico-or-kube-router'

export async function calicoFindings(connection: ClusterConnection): Promise<readonly Finding[]> {
  const { client } = connection
  if (client === undefined || listPeersFromNodeAddress(connection).length === 0) return []
  // Every account may ask whether the group exists. A refused list does not tell.
  if (!(await client.request({ method: 'GET', path: CALICO_AT })).ok) return []
  const answer = await client.request({ method: 'GET', path: `${CALICO_AT}/bgppeers` })
  if (!answer.ok)
    return [skipped('bgp', `Calico may peer with the same routers, and its BGPPeers cannot be read: ${answer.message}`)]
  const items = isPlainObject(answer.body) && Array.isArray(answer.body.items) ? answer.body.items : []
  const rivals = items.map((item) => ({
    setting: `BGPPeer ${textAt(item, 'metadata', 'name')}`,
    address: withoutPort(textAt(item, 'spec', 'peerIP') ?? ''),
  }))
  return sharedRouterFindings(connection, 'Calico', rivals)
}

/** A router of the CNI, and the setting that names it. */
export interface Rival {
  readonly setting: string
  readonly address: string
}

export function sharedRouterFindings(connection: ClusterConnection, cni: string, rivals: readonly Rival[]): readonly Finding[] {
  return listPeersFromNodeAddress(connection).flatMap(({ name, router }) => {
    const rival = rivals.find(({ address }) => parseIp(address.trim()) === router)
    if (rival === undefined) return []
    const both = `BGPPeer ${name} and ${cni}'s ${rival.setting} both name ${router}`
    return problem(
      'bgp',
      `${both}. If the speaker connects first after a boot, ${cni} gets no session, and the pod network can fail`,
      REMEDY,
    )
  })
}

/** The peers that speakers dial from the node's own address, as the CNI does. */
function listPeersFromNodeAddress(connection: ClusterConnection) {
  const { config, nodes } = connection.facts
  const sessions = listSessions(connection)
  const dormant = sessions.filter((session) => session.problem?.why === 'PeerDormant')
  const networks = [...nodes.values()].flatMap((node) => node.networks ?? [])
  return (config.bgp?.peers ?? []).flatMap(({ name, spec }) => {
    const source = parseIp(spec.sourceAddress ?? '')
    const hasOwnSource = source !== undefined && !networks.some((network) => cidrContains(network, source))
    if (hasOwnSource || dormant.some(({ peer }) => peer === name)) return []
    const gateways = new Set(sessions.flatMap(({ peer, gateways = [] }) => (peer === name ? gateways : [])))
    const routers = (gateways.size > 0 ? [...gateways] : [spec.peerAddress ?? '']).flatMap((text) => parseIp(text) ?? [])
    return routers.map((router) => ({ name, router }))
  })
}

/** Calico also takes 192.0.2.1:179 and [2001:db8::1]:179. */
const withoutPort = (text: string): string => text.replace(/^(?:\[(.*)\]|([\d.]+)):\d+$/, '$1$2')
