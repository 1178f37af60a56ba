/** Nodes that each have a BGPPeer and a BGPAdvertisement of their own, and whose speakers report a session. */
import { configurationStateObject } from '../../packages/kinds/src/metallb/configuration-state.ts'
import type { PlainObject } from '../../packages/kinds/src/plain.ts'
import type { BareClient } from '../../test/apiserver/support/bare-client.ts'
import { each, MERGE, well } from './services.ts'
import { SYSTEM } from './setting.ts'

const AT_ONCE = 16
const pathOf = (version: string, plural: string): string => `/apis/metallb.io/${version}/namespaces/${SYSTEM}/${plural}`

export function peerOfNode(number: number, myASN = 64_512): PlainObject {
  const [node, peerAddress] = [`r${number}`, `10.1.${number >> 8}.${number & 255}`]
  return {
    apiVersion: 'metallb.io/v1beta2',
    kind: 'BGPPeer',
    metadata: { name: node, namespace: SYSTEM },
    spec: { myASN, peerASN: 64_500, peerAddress, nodeSelectors: [{ matchLabels: { rack: node } }] },
  }
}

export async function createRoutedNodes(admin: BareClient, count: number): Promise<void> {
  await each([...Array(count).keys()], AT_ONCE, async (number) => {
    const name = `r${number}`
    const status = { addresses: [{ type: 'InternalIP', address: `10.2.${number >> 8}.${number & 255}` }] }
    await well(admin, 'POST', '/api/v1/nodes', { metadata: { name, labels: { rack: name } }, status })
    await well(admin, 'POST', pathOf('v1beta2', 'bgppeers'), peerOfNode(number))
    await well(admin, 'POST', pathOf('v1beta1', 'bgpadvertisements'), {
      apiVersion: 'metallb.io/v1beta1',
      kind: 'BGPAdvertisement',
      metadata: { name },
      spec: { peers: [name], nodeSelectors: [{ matchLabels: { rack: name } }] },
    })
    await reportSession(admin, name)
  })
}

async function reportSession(admin: BareClient, node: string): Promise<void> {
  const name = `speaker-${node}`
  const sessions = [{ peer: node, established: true, reason: 'Established', families: ['ipv4'], detail: '' }] as const
  const state = configurationStateObject(
    { do: 'write-configuration-state', name, result: 'Valid', errors: [], warnings: [], sessions },
    { namespace: SYSTEM, since: Date.now(), hash: String },
  )
  const path = pathOf('v1beta1', 'configurationstates')
  await well(admin, 'POST', path, state)
  await well(admin, 'PATCH', `${path}/${name}/status`, state, MERGE)
}
