/**
 * Names the place at which a connection fails, and says whether this machine may judge it.
 *
 *     this machine ── Way ──▶ Node (proxy, firewall) ──▶ Pod (port)
 *
 * The node port leads to the same pods, but by the node's own address. If it works, only the way of the external IP is left.
 */
import type { ServiceView } from '@clarion/core'
import { cidrContains, familyOf, type Ip } from '@clarion/inet'
import type { DialResult, OwnAddress } from '../../cluster/dial.ts'
import type { ServicePort } from './read-ports.ts'

export interface Failure {
  readonly service: Pick<ServiceView, 'key' | 'namespace' | 'name' | 'onlyLocalEndpoints'>
  readonly address: Ip
  readonly port: ServicePort
  readonly result: Exclude<DialResult, 'accepted'>
  /** The owner. A routed address has none, so this is a node with a pod of the Service. */
  readonly node: { readonly name: string; readonly ip: Ip } | undefined
  readonly isRouted: boolean
  /** The owner's speaker says whether its node has the address's subnet. */
  readonly inSubnet: boolean | undefined
  readonly atNodePort: DialResult | undefined
  /** The results at the ports of gossip and kubelet, which no proxy forwards. */
  readonly atNode: readonly DialResult[]
  readonly lacksPort: boolean
  readonly policy: string | undefined
  readonly own: readonly OwnAddress[]
  readonly isOnNode: boolean
}

export const PLACES = { Way: 'the way to the node', Node: 'the node’s proxy or firewall', Pod: 'the pod’s port' } as const

export interface Cause {
  readonly place: keyof typeof PLACES
  readonly because: string
  readonly remedy: string
}

const findNeighbour = (own: readonly OwnAddress[], ip: Ip | undefined): Ip | undefined =>
  ip && own.find(({ subnet }) => cidrContains(subnet, ip))?.ip

/** A firewall between networks may refuse in the node's name, so a refusal counts only on the node's LAN. */
export function reachesNode({ atNode, atNodePort, own, node }: Failure): boolean {
  const results = [...atNode, atNodePort]
  return results.includes('accepted') || (results.includes('refused') && findNeighbour(own, node?.ip) !== undefined)
}

/** Says why the failure may be no fault. */
export function findExcuse(failure: Failure): string | undefined {
  const { service, address, port, node, own, policy, atNodePort } = failure
  // Cilium's Gateway works with endpoints that lack its ports, but those have numbers.
  if (failure.lacksPort && typeof port.targetPort === 'string') return undefined
  if (!reachesNode(failure)) return 'this machine does not reach the nodes either'
  if (!own.some(({ ip }) => familyOf(ip) === familyOf(address))) return 'this machine has no address of its family'
  const source = findNeighbour(own, address)
  const isAllowed = port.sourceRanges.some((range) => range.length === 0 || (source && cidrContains(range, source)))
  if (port.sourceRanges.length > 0 && !isAllowed) return 'spec.loadBalancerSourceRanges may exclude this machine'
  if (policy !== undefined && atNodePort !== 'accepted') return `${policy} may exclude this machine`
  if (failure.isOnNode && service.onlyLocalEndpoints) return 'with externalTrafficPolicy: Local, some proxies serve no node'
  const isOnOtherLan = failure.inSubnet === true && source === undefined && findNeighbour(own, node?.ip) !== undefined
  return isOnOtherLan && atNodePort !== 'refused' ? 'the IP is on another network of the nodes than this machine' : undefined
}

export function findCause(failure: Failure): Cause {
  const { service, port, result, atNodePort } = failure
  const describe = `kubectl -n ${service.namespace} describe service ${service.name}`
  if (failure.lacksPort && atNodePort !== 'accepted') {
    const remedy = `give targetPort the name or number of a port of the pods, or name the port of the EndpointSlice as in the Service: ${describe}`
    return { place: 'Pod', because: `no endpoint has its port (targetPort ${port.targetPort})`, remedy }
  }
  const isOnWay = atNodePort === 'accepted' || (result !== 'refused' && isOutsideSubnets(failure))
  // A node's own proxy forwards its connections, so they take no way.
  if (isOnWay && !failure.isOnNode) return blameWay(failure)
  if (result !== 'refused' || atNodePort === 'accepted') return blameNode(failure)
  const remedy = `check that the pods listen on port ${port.targetPort}, and not only on 127.0.0.1: ${describe}`
  return { place: 'Pod', because: describeNodePort(failure), remedy }
}

/** Without the speaker's word, a machine on the nodes' LAN knows their subnet. */
function isOutsideSubnets({ isRouted, inSubnet, own, node, address }: Failure): boolean {
  if (isRouted || findNeighbour(own, address) !== undefined) return false
  return inSubnet === undefined ? findNeighbour(own, node?.ip) !== undefined : !inSubnet
}

function blameWay(failure: Failure): Cause {
  const { address, node, isRouted } = failure
  if (isOutsideSubnets(failure)) {
    const remedy = `give the pool free IPs of the subnet of ${node?.ip}, or route the pool to the nodes’ LAN: ip route get ${address}`
    return { place: 'Way', because: 'the IP is in no subnet of the nodes', remedy }
  }
  const probe = familyOf(address) === 'ipv4' ? `arping -c 3 ${address}` : `ndisc6 -m ${address} INTERFACE`
  const remedy = isRouted
    ? `check that the routers accept and use the route: traceroute ${address}`
    : `check that only ${node?.name} answers on its LAN, and that switch and hypervisor let the IP pass (docs/network.md): ${probe}`
  const otherwise = 'If other connections to this IP work, look at the node’s proxy and the pod network'
  return { place: 'Way', because: describeNodePort(failure), remedy: `${remedy}. ${otherwise}` }
}

function blameNode(failure: Failure): Cause {
  const name = failure.isOnNode ? 'this node' : failure.node?.name
  const further = failure.service.onlyLocalEndpoints ? 'knows the node by this name (--hostname-override)' : 'reaches the pods'
  const remedy = `check that kube-proxy runs on ${name} and ${further}, and that the firewall there forwards: iptables -vnL FORWARD`
  return { place: 'Node', because: describeNodePort(failure), remedy }
}

function describeNodePort({ node, port, atNodePort }: Failure): string {
  if (atNodePort === undefined) return `${node?.name} answers, and there is no node port to compare with`
  const words = { accepted: 'works', refused: 'refuses', 'timed out': 'times out', unreachable: 'is rejected' }
  return `${node?.name} answers, and its node port ${port.nodePort} ${words[atNodePort]}`
}
