/**
 * Names the place at which a connection fails, with the usual causes there.
 *
 *     this machine ── Way ──▶ Node (proxy, firewall, pod network) ──▶ Pod (port)
 *
 * The node port leads to the same pods, but by the node's own address. If it works, only the way of the external IP is left.
 */
import { cidrContains, familyOf, type Ip } from '@clarion/inet'
import { nameSome } from '../../cluster/speaker-answers.ts'
import { type Failure, isAccepted, type Trial } from './trial.ts'

export const PLACES = { Way: 'the network path to the node', Node: 'the node or the pod network', Pod: 'the pod’s port' } as const
export const OUTSIDE_SUBNETS = 'the IP is in no subnet of the nodes'

export interface Cause {
  readonly place: keyof typeof PLACES
  readonly because: string
  readonly remedy: string
}

/** Returns this machine's address in the subnet of `ip`. */
export const findNeighbour = (own: Trial['own'], ip: Ip | undefined): Ip | undefined =>
  ip && own.find(({ subnet }) => cidrContains(subnet, ip))?.ip

export function findCause(trial: Trial, failure: Failure): Cause {
  const { port, result, atNodePort } = failure
  const describe = `kubectl -n ${trial.service.namespace} describe service ${trial.service.name}`
  if (failure.lacksPort && atNodePort !== 'accepted') {
    const remedy = `set targetPort to the name or number of a container port. In an EndpointSlice of your own, name the port as the Service does: ${describe}`
    return { place: 'Pod', because: `no endpoint has its port (targetPort ${port.targetPort})`, remedy }
  }
  const isOutside = trial.vantage === 'outside'
  const isSilent = result !== 'refused' && !trial.ports.some(isAccepted)
  // Even a node needs some route to the IP before its proxy sees the connection.
  const needsRoute = isOutside || result === 'unreachable'
  if (needsRoute && isSilent && isOutsideSubnets(trial))
    return { place: 'Way', because: OUTSIDE_SUBNETS, remedy: adviseOnPool(trial) }
  const because = describeNodePort(trial, failure)
  if (isOutside && atNodePort === 'accepted') return { place: 'Way', because, remedy: adviseOnWay(trial, failure) }
  if (result !== 'refused' || atNodePort === 'accepted') return { place: 'Node', because, remedy: adviseOnNode(trial) }
  return {
    place: 'Pod',
    because,
    remedy: `check that the pods listen on port ${port.targetPort}, and not only on 127.0.0.1: ${describe}`,
  }
}

/** Without the speaker's word, a machine on the nodes' LAN knows their subnet. In IPVS mode a node has the IP itself, as a /32. */
export function isOutsideSubnets({ isRouted, inSubnet, own, node, address }: Trial): boolean {
  const isNear = own.some(({ ip, subnet }) => ip !== address && cidrContains(subnet, address))
  if (isRouted || isNear) return false
  return inSubnet === undefined ? findNeighbour(own, node?.ip) !== undefined : !inSubnet
}

const adviseOnPool = ({ node, address }: Trial): string =>
  `give the pool free IPs of the subnet of ${node?.ip}, or route the pool to the nodes’ LAN. To see the present route: ip route get ${address}`

const adviseOnFilter = ({ node }: Trial): string =>
  `If ${node?.name} has several interfaces, run clarion doctor there: a strict rp_filter drops packets with asymmetric routes`

function adviseOnWay(trial: Trial, { port }: Failure): string {
  const { address, node, isRouted, ports } = trial
  if (ports.some(isAccepted)) return `open port ${port.port} in the firewalls between this machine and ${node?.name}`
  if (isOutsideSubnets(trial)) return adviseOnPool(trial)
  if (isRouted) return `check that the routers accept and use the route (traceroute ${address}). ${adviseOnFilter(trial)}`
  const probe = familyOf(address) === 'ipv4' ? `arping -c 3 ${address}` : `ndisc6 -m ${address} INTERFACE`
  return [
    `check that only ${node?.name} answers on its LAN (${probe})`,
    'Wi-Fi, a firewall, or the anti-spoofing of a switch or hypervisor may block the IP (docs/network.md)',
    adviseOnFilter(trial),
    'If only some connections fail, check the pod network (CNI)',
  ].join('. ')
}

function adviseOnNode(trial: Trial): string {
  const { vantage, node, service, podNodes } = trial
  const name = vantage === 'outside' ? node?.name : 'this node'
  const others = podNodes.filter((one) => one !== name)
  return [
    `check that kube-proxy runs on ${name}, and that the firewall there forwards packets (iptables -vnL FORWARD)`,
    service.onlyLocalEndpoints
      ? 'Check that kube-proxy uses the name of the Node object (--hostname-override)'
      : `Check the pod network (CNI) from ${name} to ${nameSome(others) || 'the pods'}`,
    ...(vantage === 'outside' ? [adviseOnFilter(trial)] : []),
  ].join('. ')
}

function describeNodePort({ node }: Trial, { port, atNodePort }: Failure): string {
  if (atNodePort === undefined) return 'no node port could be tried to confirm that'
  const words = { accepted: 'works', refused: 'refuses', 'timed out': 'times out', unreachable: 'is unreachable' }
  return `node port ${port.nodePort} of ${node?.name} ${words[atNodePort]}`
}
