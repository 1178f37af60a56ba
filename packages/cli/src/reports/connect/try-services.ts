/** Opens one connection to each TCP port of some Services, as a client would. It also tries the node, to learn what the results prove. */
import type { ServiceView, SpeakerState } from '@clarion/core'
import { familyOf } from '@clarion/inet'
import type { ClusterConnection } from '../../cluster/connection.ts'
import { dial, listOwnAddresses } from '../../cluster/dial.ts'
import {
  endpointsLackPort,
  findPolicy,
  openLists,
  readSpec,
  type ServicePort,
  type ServiceSpec,
} from '../../cluster/service-objects.ts'
import { indexAnswering } from '../../cluster/speaker-answers.ts'
import { findConflict } from '../address-faults.ts'
import type { OwnerReport } from '../owners.ts'
import { judgeTrial, leaveUntried } from './judge-trial.ts'
import { type Attempt, type Failure, isAccepted, type PortResult } from './trial.ts'
import { DIAL_WITHIN_MS, findNode, findVantage, type NodeAddress, reachNode } from './vantage.ts'

export const MOST_PORTS = 16

/** The addresses in `view.ips` are those that may be tried. */
export async function tryServices(
  views: readonly ServiceView[],
  { client, facts }: ClusterConnection,
  states: readonly SpeakerState[],
  owners: readonly OwnerReport[],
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
    port: ServicePort & PortResult,
    node?: NodeAddress,
  ): Promise<Failure> {
    const [atNodePort, lacksPort, policy] = await Promise.all([
      node && port.nodePort ? dial(node.ip, port.nodePort, DIAL_WITHIN_MS) : undefined,
      endpointsLackPort(view, port, list),
      findPolicy(view, spec.selector, list),
    ])
    return { port, result: port.result, atNodePort, lacksPort, policy, sourceRanges: spec.sourceRanges }
  }

  async function tryService(view: ServiceView): Promise<Attempt> {
    const address = view.ips.find((one) => own.some(({ ip }) => familyOf(ip) === familyOf(one))) ?? view.ips[0]
    if (address === undefined) return leaveUntried(view.key, 'it has no IP')
    const spec = await readSpec(view, list)
    if (spec === undefined) return leaveUntried(view.key, 'the API server did not give its ports in time')
    if (spec.tcpPorts.length === 0) return leaveUntried(view.key, 'it has no TCP port')
    const owner = owners.find((one) => one.address === address && one.node !== null)
    const podNodes = [...new Set(facts.endpoints.get(view.key)?.flatMap(({ servingNodes }) => servingNodes))]
    const [anyNode = ''] = [...podNodes, ...facts.nodes.keys()]
    const node = findNode(owner?.standsInFor ?? owner?.node ?? anyNode, address, facts)
    const reaching = node !== undefined && reachOnce(node)
    const tryPort = async (one: ServicePort) => ({ ...one, result: await dial(address, one.port, DIAL_WITHIN_MS) })
    const tried = await Promise.all(spec.tcpPorts.slice(0, MOST_PORTS).map(tryPort))
    const closed = tried.find((one) => !isAccepted(one))
    const hasNodePort = node !== undefined && familyOf(node.ip) === familyOf(address)
    const failure = closed && (await examinePort(view, spec, closed, hasNodePort ? node : undefined))
    return judgeTrial({
      service: view,
      address,
      ports: tried.map(({ port, result }) => ({ port, result })),
      untriedPorts: spec.tcpPorts.length - tried.length,
      own,
      vantage,
      node,
      reachesNode: (await reaching) || failure?.atNodePort === 'accepted',
      podNodes,
      isRouted: owner === undefined,
      inSubnet: answering.get(address)?.[0]?.inSubnet,
      isContested: owner !== undefined && findConflict(owner, facts) !== undefined,
      failure,
    })
  }
  return await Promise.all(views.map(tryService))
}
