/** Connects to the TCP ports of some Services, as a client would. It also tries the node, to learn what the results prove. */
import type { ServiceView, SpeakerState } from '@clarion/core'
import { familyOf, type Ip } from '@clarion/inet'
import type { ClusterConnection } from '../cluster/connection.ts'
import { listOwnAddresses } from '../cluster/dial.ts'
import { countPodsByNode } from '../cluster/ready-pods.ts'
import {
  endpointsLackPort,
  findPolicy,
  openLists,
  readSpec,
  type ServicePort,
  type ServiceSpec,
} from '../cluster/service-objects.ts'
import { indexAnswering } from '../cluster/speaker-answers.ts'
import type { OwnerReport } from '../reports/owners.ts'
import { judgeTrial, leaveUntried } from './judge-trial.ts'
import { countNeededDials, dialOften, MOST_DIALS } from './shares.ts'
import { type Attempt, type Failure, isAccepted, isErratic, type KnownFaults, type PortResult } from './trial.ts'
import { findNode, findVantage, type NodeAddress, reachNode } from './vantage.ts'

export const MOST_PORTS = 16

/** The addresses in `view.ips` are those that may be tried. The connections do not wait for `known`. */
export async function tryServices(
  views: readonly ServiceView[],
  { client, facts }: ClusterConnection,
  states: readonly SpeakerState[],
  owners: readonly OwnerReport[],
  known?: KnownFaults | Promise<KnownFaults>,
): Promise<readonly Attempt[]> {
  if (client === undefined) return views.map(({ key }) => leaveUntried(key, 'a folder has no proxy'))
  const [answering, own, list] = [indexAnswering(states), listOwnAddresses(), openLists(client)]
  const vantage = findVantage(facts, own, process.env)
  const reached = new Map<string, Promise<boolean>>()

  function reachOnce(node: NodeAddress): Promise<boolean> {
    const reaching = reached.get(node.ip) ?? reachNode(node)
    reached.set(node.ip, reaching)
    return reaching
  }

  async function examinePort(
    view: ServiceView,
    spec: ServiceSpec,
    { result, tried, accepted, ...port }: ServicePort & PortResult,
    dials: number,
    node?: NodeAddress,
  ): Promise<Failure> {
    const [atNodePort, lacksPort, policy] = await Promise.all([
      // A node port that misses a broken pod would put the blame on the network, so it gets twice the connections.
      node && port.nodePort ? dialOften(node.ip, port.nodePort, 2 * dials) : undefined,
      endpointsLackPort(view, port, list),
      findPolicy(view, spec.selector, list),
    ])
    return { port, result, tried, accepted, atNodePort, lacksPort, policy, sourceRanges: spec.sourceRanges }
  }

  async function tryService(view: ServiceView): Promise<Attempt> {
    const address = view.ips.find((one) => own.some(({ ip }) => familyOf(ip) === familyOf(one))) ?? view.ips[0]
    if (address === undefined) return leaveUntried(view.key, 'it has no IP')
    const spec = await readSpec(view, list)
    if (spec === undefined) return leaveUntried(view.key, 'the API server did not give its ports in time')
    if (spec.tcpPorts.length === 0) return leaveUntried(view.key, 'it has no TCP port')
    const owner = owners.find((one) => one.address === address && one.node !== null)
    const pods = countPodsByNode(facts.endpoints.get(view.key))
    const [anyNode = ''] = [...pods.keys(), ...facts.nodes.keys()]
    const node = findNode(owner?.standsInFor ?? owner?.node ?? anyNode, address, facts)
    const reaching = node !== undefined && reachOnce(node)
    const needed = view.onlyLocalEndpoints && owner !== undefined ? 1 : countNeededDials([...pods.values()])
    const dials = spec.hasAffinity ? 1 : needed
    const tried = await tryPorts(address, spec.tcpPorts.slice(0, MOST_PORTS), dials)
    const closed = tried.find(isErratic) ?? tried.find((one) => !isAccepted(one))
    const hasNodePort = node !== undefined && familyOf(node.ip) === familyOf(address)
    const failure = closed && (await examinePort(view, spec, closed, dials, hasNodePort ? node : undefined))
    return judgeTrial({
      service: view,
      address,
      ports: tried.map(({ port, result, tried, accepted }) => ({ port, result, tried, accepted })),
      untriedPorts: spec.tcpPorts.length - tried.length,
      own,
      vantage,
      node,
      reachesNode: (await reaching) || Boolean(failure?.atNodePort?.accepted),
      unproven: listUnproven(view, spec, needed),
      isRouted: owner === undefined,
      inSubnet: answering.get(address)?.[0]?.inSubnet,
      known: (await known)?.get(view.key),
      failure,
    })
  }
  return await Promise.all(views.map(tryService))
}

/** Each port gets one connection. Then the lowest port that worked and the lowest that failed get the others. */
async function tryPorts(
  address: Ip,
  ports: readonly ServicePort[],
  dials: number,
): Promise<readonly (ServicePort & PortResult)[]> {
  const first = await Promise.all(ports.map(async (one) => ({ ...one, ...(await dialOften(address, one.port, 1)) })))
  const chosen = [first.find(isAccepted), first.find((one) => !isAccepted(one))]
  return Promise.all(
    first.map(async (one) => (chosen.includes(one) ? { ...one, ...(await dialOften(address, one.port, dials, one)) } : one)),
  )
}

function listUnproven({ key, ports }: ServiceView, { hasAffinity }: ServiceSpec, neededDials: number): readonly string[] {
  const isTooFew = neededDials > (hasAffinity ? 1 : MOST_DIALS)
  const why = hasAffinity
    ? 'its session affinity sends this machine to one pod'
    : `${MOST_DIALS} connections are too few for its pods`
  return [
    'No data was sent, so an MTU problem would not show.',
    ...(ports.some((port) => !port.startsWith('TCP/')) ? ['Only TCP was tested.'] : []),
    ...(isTooFew ? [`A broken node of ${key} may have been missed, because ${why}.`] : []),
  ]
}
