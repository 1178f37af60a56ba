/** Opens one TCP connection to each of some Services, as a client would. After a failure it also tries the node. */
import type { ServiceView, SpeakerState } from '@clarion/core'
import { BITS, familyOf, type Ip, ipFromInt } from '@clarion/inet'
import type { ClusterFacts } from '@clarion/kube'
import type { ClusterConnection } from '../../cluster/connection.ts'
import { dial, listOwnAddresses } from '../../cluster/dial.ts'
import { GOSSIP_PORT } from '../../cluster/gossip-ports.ts'
import { indexAnswering } from '../../cluster/speaker-answers.ts'
import type { OwnerReport } from '../owners.ts'
import { type Cause, type Failure, findCause, findExcuse, PLACES, reachesNode } from './judge-failure.ts'
import { endpointsLackPort, findPolicy, listUntil, readPort } from './read-ports.ts'

const KUBELET_PORT = 10_250
const ALL_WITHIN_MS = 2_900
const READ_WITHIN_MS = 1_000
/** TCP repeats a lost SYN after one second. */
const DIAL_WITHIN_MS = 1_300

/** `-o json` prints it. */
export interface Attempt {
  readonly service: string
  /** `Untried` includes failures that may be no fault. */
  readonly result: 'Reached' | 'Failed' | 'Untried'
  readonly place: Cause['place'] | null
  readonly message: string
  readonly remedy: string | null
}

/** The addresses in `view.ips` are those that may be tried. */
export async function tryServices(
  views: readonly ServiceView[],
  { client, facts }: ClusterConnection,
  states: readonly SpeakerState[],
  owners: readonly OwnerReport[],
): Promise<readonly Attempt[]> {
  if (client === undefined) return views.map((view) => leaveUntried(view, 'a folder has no proxy'))
  const [answering, own] = [indexAnswering(states), listOwnAddresses()]
  const isOnNode = facts.speakers.values().some((pod) => own.some(({ ip }) => ip === pod.ip))
  const deadline = performance.now() + ALL_WITHIN_MS
  const [listFirst, list] = [listUntil(client, performance.now() + READ_WITHIN_MS), listUntil(client, deadline)]
  const dialInTime = (ip: Ip, port: number) => dial(ip, port, Math.min(DIAL_WITHIN_MS, deadline - performance.now()))

  async function tryService(view: ServiceView): Promise<Attempt> {
    const address = view.ips.find((one) => own.some(({ ip }) => familyOf(ip) === familyOf(one))) ?? view.ips[0]
    if (address === undefined) return leaveUntried(view, 'it has no IP')
    if (!hasTcpPort(view)) return leaveUntried(view, 'it has no TCP port')
    const port = await readPort(view, listFirst)
    if (port === undefined) return leaveUntried(view, 'the API server did not give its ports in time')
    const result = await dialInTime(address, port.port)
    if (result === 'accepted') {
      const message = `${address} accepts a connection to port ${port.port}${isOnNode ? ' from this node, which does not test the LAN' : ''}`
      return { service: view.key, result: 'Reached', place: null, message, remedy: null }
    }
    const owner = owners.find((one) => one.address === address && one.node !== null)
    const serving = facts.endpoints.get(view.key)?.flatMap(({ servingNodes }) => servingNodes)
    const node = findNode(owner?.standsInFor ?? owner?.node ?? serving?.[0] ?? '', address, facts)
    const [atNodePort, atNode, lacksPort, policy] = await Promise.all([
      node && port.nodePort && familyOf(node.ip) === familyOf(address) ? dialInTime(node.ip, port.nodePort) : undefined,
      node ? Promise.all([node.port, KUBELET_PORT].map((one) => dialInTime(node.ip, one))) : [],
      endpointsLackPort(view, port, list),
      findPolicy(view, port, list),
    ])
    const surroundings = { own, isOnNode, isRouted: owner === undefined, inSubnet: answering.get(address)?.[0]?.inSubnet }
    return describeFailure({ service: view, address, port, result, node, atNodePort, atNode, lacksPort, policy, ...surroundings })
  }
  return await Promise.all(views.map(tryService))
}

export const hasTcpPort = ({ ports }: ServiceView): boolean => ports.some((port) => port.startsWith('TCP/'))

function leaveUntried({ key }: Pick<ServiceView, 'key'>, message: string): Attempt {
  return { service: key, result: 'Untried', place: null, message, remedy: null }
}

/** The node's addresses of the wanted family come first. */
function findNode(
  name: string,
  address: Ip,
  { nodes, speakers }: ClusterFacts,
): (Failure['node'] & { readonly port: number }) | undefined {
  const pod = speakers.values().find(({ node }) => node === name)
  const hosts = (nodes.get(name)?.networks ?? []).filter(({ family, length }) => length === BITS[family])
  const ips = [pod?.ip, ...hosts.map(({ first, family }) => ipFromInt(first, family))].filter((ip) => ip !== undefined)
  const ip = ips.find((one) => familyOf(one) === familyOf(address)) ?? ips[0]
  return ip && { name, ip, port: pod?.gossipPort ?? GOSSIP_PORT }
}

function describeFailure(failure: Failure): Attempt {
  const { service, address, port, result } = failure
  const symptom = `the connection to ${address} port ${port.port} ${SYMPTOMS[result]}`
  const { place, because, remedy } = findCause(failure)
  const excuse = findExcuse(failure)
  if (excuse === undefined)
    return { service: service.key, result: 'Failed', place, message: `${symptom}. Look at ${PLACES[place]}: ${because}`, remedy }
  return leaveUntried(service, `${symptom}, but ${excuse}${reachesNode(failure) ? `. Otherwise look at ${PLACES[place]}` : ''}`)
}

const SYMPTOMS = { refused: 'is refused', 'timed out': 'times out', unreachable: 'finds no route' } as const
