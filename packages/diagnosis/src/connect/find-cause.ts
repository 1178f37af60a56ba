/**
 * Names the place at which a connection fails, and the one test that narrows it down.
 *
 *     this machine ── Way ──▶ Node (proxy, firewall, pod network) ──▶ Pod (port)
 *
 * "Way" is the network path. The node port leads to the same pods, but by the node's own IP. So if all connections to the node
 * port work from outside the cluster, the fault is probably on the path to the external IP.
 */
import { BITS, cidrContains, familyOf, type Ip, ipFromInt, ipToInt } from '@clarion/inet'
import { nameNodes } from '../words/name-nodes.ts'
import { type Failure, isAccepted, isErratic, isOpen, type Share, type Trial } from './trial.ts'

export const PLACES = { Way: 'the network path to the node', Node: 'the node or the pod network', Pod: 'the pod’s port' } as const
export const OUTSIDE_SUBNETS = 'the IP is in no subnet of the nodes'
const ROUTED_ON_LINK = 'only BGP announces the IP, but it is in this machine’s subnet, where clients ask no router'
const ADD_LAYER2 = 'create an L2Advertisement that lists its pool, or give the Service an IP of a pool in another subnet'
const AVOID_IP =
  'take the IP out of its pool, and out of the Service if that requests it. avoidBuggyIPs: true takes .0 and .255 out of a pool'
const READ_RESULT = 'docs/reference/troubleshooting.md#results-of-the-next-test explains the result'

export interface Cause {
  readonly place: keyof typeof PLACES
  readonly because: string
  readonly remedy: string
  /** Set if the IP is in the wrong subnet for the way in which it is announced. */
  readonly subnetFault?: 'OutsideSubnets' | 'RoutedOnLink'
}

/** Returns this machine's address in the subnet of `ip`. */
export const findOwnIpInSubnet = (own: Trial['own'], ip: Ip | undefined): Ip | undefined =>
  ip && own.find(({ subnet }) => cidrContains(subnet, ip))?.ip

/** Returns the most likely cause. If a policy could explain the failure as well, it says which ones could not be read. */
export function findCause(trial: Trial, failure: Failure): Cause {
  const cause = locateFault(trial, failure)
  const mayBePolicy = cause.place !== 'Way' && !failure.lacksPort
  if (!mayBePolicy || failure.whyPolicyUnknown === undefined) return cause
  return { ...cause, because: `${cause.because}, and ${failure.whyPolicyUnknown}` }
}

/** Known mistakes come first, then a difference between nodes, and last the node port's result. */
function locateFault(trial: Trial, failure: Failure): Cause {
  const { port, result, comparison } = failure
  const atNodePort = failure.atNodePort?.result
  if (failure.lacksPort && atNodePort !== 'accepted') {
    const remedy = `set targetPort to the name or number of a container port. In an EndpointSlice of your own, name the port as the Service does: ${kubectlDescribe(trial)}`
    return { place: 'Pod', because: `no endpoint has its port (targetPort ${port.targetPort})`, remedy }
  }
  const unusable = whyUnusable(trial, failure)
  if (unusable !== undefined) return { place: 'Way', because: unusable, remedy: AVOID_IP }
  const isOutside = trial.vantage === 'outside'
  const isSilent = result !== 'refused' && !trial.ports.some(isOpen)
  // Even a node needs some route to the IP before its proxy sees the connection.
  const needsRoute = isOutside || result === 'unreachable'
  if (needsRoute && isSilent && isOutsideSubnets(trial))
    return { place: 'Way', because: OUTSIDE_SUBNETS, remedy: adviseOnPool(trial), subnetFault: 'OutsideSubnets' }
  if (isOutside && isSilent && trial.isRouted && findOwnIpInSubnet(trial.own, trial.address) !== undefined)
    return { place: 'Way', because: ROUTED_ON_LINK, remedy: ADD_LAYER2, subnetFault: 'RoutedOnLink' }
  if (comparison !== undefined) {
    const { failing, serving, firstAid } = comparison
    const test = adviseOnNode(trial, failure)
    const because = `node port ${port.nodePort} fails on ${nameNodes(failing)}, and works on ${nameNodes(serving)}`
    return { place: 'Node', because, remedy: firstAid === undefined ? test : `${firstAid}. To find the cause: ${test}` }
  }
  const because = describeNodePort(trial, failure)
  if (isOutside && atNodePort === 'accepted') return { place: 'Way', because, remedy: adviseOnNetworkPath(trial, failure) }
  if (atNodePort === 'accepted') return { place: 'Node', because, remedy: adviseOnNode(trial, failure) }
  const cause: Cause =
    result === 'refused'
      ? { place: 'Pod', because, remedy: adviseOnPods(trial, failure) }
      : { place: 'Node', because, remedy: adviseOnNode(trial, failure) }
  return failure.policy?.admitsNobody ? blamePolicy(failure, cause) : cause
}

/**
 * Blames a NetworkPolicy that admits nobody. The fix of `otherwise` is appended, because the policy may be right and the
 * targetPort wrong, and some CNIs enforce no policy. It advises a new policy, because a rule in the present one would open every
 * pod that it selects.
 */
function blamePolicy({ policy, port: { targetPort } }: Failure, otherwise: Cause): Cause {
  const open = `if targetPort ${targetPort} is right, add a NetworkPolicy that selects only these pods, and admits your clients to that port, and with externalTrafficPolicy: Cluster the nodes too`
  return {
    place: 'Pod',
    because: `${policy?.name} admits no client to port ${targetPort}`,
    remedy: `${open}. If that does not help, ${otherwise.remedy}`,
  }
}

const kubectlDescribe = ({ service }: Trial): string => `kubectl -n ${service.namespace} describe service ${service.name}`

const adviseOnPods = (trial: Trial, { port }: Failure): string =>
  `check that all pods listen on port ${port.targetPort}, and not only on 127.0.0.1: ${kubectlDescribe(trial)}`

/**
 * Explains a failure of all ports by the IP being the network or broadcast address of this machine's subnet. Hosts should not
 * have those, unless the subnet has at most two addresses (RFC 3021, RFC 4291 §2.6.1). Returns undefined if that is no likely
 * cause.
 */
export function whyUnusable({ own, address, ports }: Trial, { atNodePort }: Failure): string | undefined {
  const lan = own.find(({ subnet }) => cidrContains(subnet, address) && subnet.length < BITS[subnet.family] - 1)
  if (lan === undefined || ports.some(isOpen)) return undefined
  const { family, first, length } = lan.subnet
  const offset = ipToInt(address) - first
  const name = `${ipFromInt(first, family)}/${length}`
  if (family === 'ipv4' && offset === 2n ** BigInt(BITS.ipv4 - length) - 1n) return `the IP is the broadcast address of ${name}`
  // Some systems do reach the network address. So it is not blamed if the node port fails too.
  return offset === 0n && (atNodePort === undefined || isAccepted(atNodePort))
    ? `the IP is the network address of ${name}`
    : undefined
}

/**
 * Whether a layer 2 IP is in no subnet of the nodes. If the owner's speaker has not said so, a machine on the nodes' LAN judges
 * by its own subnet. It ignores the IP itself, which a node in IPVS mode has as a /32.
 */
export function isOutsideSubnets({ isRouted, inSubnet, own, node, address }: Trial): boolean {
  const isInOwnSubnet = own.some(({ ip, subnet }) => ip !== address && cidrContains(subnet, address))
  if (isRouted || isInOwnSubnet) return false
  return inSubnet === undefined ? findOwnIpInSubnet(own, node?.ip) !== undefined : !inSubnet
}

const adviseOnPool = ({ node, address }: Trial): string =>
  `give the pool free IPs of the subnet of ${node?.ip}, or route the pool to the nodes’ LAN. To see the present route: ip route get ${address}`

/** Returns the next step for a Service whose node port works, while its external IP fails. */
function adviseOnNetworkPath(trial: Trial, failure: Failure): string {
  const { address, node, isRouted, ports } = trial
  if (!isOpen(failure) && ports.some(isOpen))
    return `open port ${failure.port.port} in the firewalls between this machine and ${node?.name}`
  if (isOutsideSubnets(trial)) return adviseOnPool(trial)
  if (isRouted) {
    const filter = `check that the router has a route to ${address}, because its filter drops a new range until you load the text of clarion peers --router-config`
    return `${filter}. If it has one, see which way the packets go: traceroute ${address}`
  }
  const probe = familyOf(address) === 'ipv4' ? `arping -c 3 ${address}` : `ndisc6 -m ${address} INTERFACE`
  if (isOpen(failure) || failure.result === 'refused') return `on the nodes’ LAN, check that only ${node?.name} answers: ${probe}`
  const capture = `connect again while ${node?.name} runs: tcpdump -eni any host ${address}. ${READ_RESULT}`
  const mayBeUnusable = /\.(0|255)$/.test(address) && findOwnIpInSubnet(trial.own, address) === undefined
  return mayBeUnusable ? `if it is the first or last IP of the nodes’ subnet, ${AVOID_IP}. Otherwise ${capture}` : capture
}

/** Returns the next step for a fault between a node and the pods. */
function adviseOnNode({ vantage, node, service }: Trial, failure: Failure): string {
  const name = vantage === 'outside' ? (failure.comparison?.failing[0] ?? node?.name ?? 'a node') : 'this node'
  const worksSometimes = [failure, failure.atNodePort ?? failure].some(isErratic)
  if (service.onlyLocalEndpoints && service.healthCheckNodePort !== undefined && !worksSometimes)
    return `on ${name}, ask the service proxy whether it knows a local pod: curl --max-time 5 localhost:${service.healthCheckNodePort}/healthz. ${READ_RESULT}`
  const pods = `kubectl -n ${service.namespace} get endpointslices -l kubernetes.io/service-name=${service.name} -o yaml`
  return `from ${name}, connect to port ${failure.port.targetPort} of each pod (${pods}). ${READ_RESULT}`
}

function describeNodePort({ node }: Trial, { port, atNodePort: share }: Failure): string {
  if (share === undefined) return 'no node port could be tried to confirm that'
  const words = { accepted: 'works', refused: 'refuses', 'timed out': 'times out', unreachable: 'is unreachable' }
  const symptom = isErratic(share) ? 'fails sometimes' : words[share.result]
  return `node port ${port.nodePort} of ${node?.name} ${symptom}${describeShare(share)}`
}

/** Returns a suffix such as " (3 of 8 connections work)". It is empty for a single connection, and if none worked. */
export function describeShare(share: Share): string {
  return share.tried === 1 || !isOpen(share)
    ? ''
    : ` (${share.accepted} of ${share.tried} connections${isAccepted(share) ? '' : ' work'})`
}
