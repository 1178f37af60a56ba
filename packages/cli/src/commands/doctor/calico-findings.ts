/** A speaker leaves an existing session of Calico alone. After a boot there is none yet, so only the objects show the conflict. */
import { cidrContains, parseIp } from '@clarion/inet'
import { isPlainObject, textAt } from '@clarion/kube'
import type { ClusterConnection } from '../../cluster/connection.ts'
import { listSessions } from '../../reports/peers.ts'
import { type Finding, problem, skipped } from './finding.ts'

const CALICO_AT = '/apis/crd.projectcalico.org/v1'
const REMEDY =
  'unless the two select different nodes, use another router, or give each node a second address and a BGPPeer with that sourceAddress, and make the router passive for it: docs/bgp.md#run-beside-calico'

export async function calicoFindings(connection: ClusterConnection): Promise<readonly Finding[]> {
  const { client } = connection
  const ours = listPeersFromNodeAddress(connection)
  if (client === undefined || ours.length === 0) return []
  // Every account may ask whether the group exists. A refused list does not tell.
  if (!(await client.request({ method: 'GET', path: CALICO_AT })).ok) return []
  const answer = await client.request({ method: 'GET', path: `${CALICO_AT}/bgppeers` })
  if (!answer.ok)
    return [skipped('bgp', `Calico may peer with the same routers, and its BGPPeers cannot be read: ${answer.message}`)]
  const items = isPlainObject(answer.body) && Array.isArray(answer.body.items) ? answer.body.items : []
  return ours.flatMap(({ name, router }) => {
    const rival = items.find((item) => parseIp(withoutPort(textAt(item, 'spec', 'peerIP') ?? '')) === router)
    if (rival === undefined) return []
    const both = `BGPPeer ${name} and Calico's BGPPeer ${textAt(rival, 'metadata', 'name')} both name ${router}`
    return problem(
      'bgp',
      `${both}: after a boot the speaker may dial first, and keep Calico's pod routes from the router`,
      REMEDY,
    )
  })
}

/** The peers that speakers dial from the node's own address, as Calico does. */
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
