/**
 * Connects to the ports of some Services, as a client would. It also tries the node, to learn what the results prove.
 *
 * For example, shop/web has the ports 80 and 443, and only 80 answers. `tryAddress` connects to both, and meanwhile checks that this machine
 * reaches the node that gets the traffic. `examinePort` then collects clues about 443, such as whether its node port works. sweep.ts decides
 * when each Service is tried, and effort.ts with how many connections.
 */
import type { ServiceKey, ServiceView, SpeakerState } from '@clarion/core'
import { familyOf, type Ip } from '@clarion/inet'
import { countOf } from '@clarion/ui'
import { readApiGroups } from '../cluster/cni-policies.ts'
import type { ClusterConnection } from '../cluster/connection.ts'
import { listOwnAddresses } from '../cluster/dial.ts'
import { findPolicy } from '../cluster/network-policies.ts'
import { countPodsByNode } from '../cluster/ready-pods.ts'
import { endpointsLackPort, openLists, readSpec, type ServiceSpec } from '../cluster/service-objects.ts'
import { nameSome } from '../cluster/speaker-answers.ts'
import { nodeWithTraffic, type OwnerReport } from '../ownership/owners.ts'
import type { Site } from '../prediction/site.ts'
import { compareNodes } from './compare-nodes.ts'
import { choosePorts, countDials, type FollowUp, planFollowUp, type TriedPort, tryPorts } from './effort.ts'
import { chooseRequest, exchange } from './exchange.ts'
import { joinFamilies } from './families.ts'
import { countNeededDials, dialRepeatedly } from './shares.ts'
import { type Depth, type OnProgress, SAMPLE_SIZE, sweepServices } from './sweep.ts'
import { type Failure, isAccepted, isErratic, isTried, type Share, type Trial, type Untried } from './trial.ts'
import { findNode, findVantage, listNodeIps, type NodeAddress, reachNode } from './vantage.ts'

export const PORTS_UNREAD = 'its ports could not be read from the API server'
const ONE_CONNECTION = `Beyond a sample of ${SAMPLE_SIZE}, each Service got only one connection.`

interface TrialContext {
  readonly states: readonly SpeakerState[]
  readonly owners: readonly OwnerReport[]
  /**
   * Ports whose servers ban clients are tried only for these Services, even if a later round of `doctor --wait` samples others.
   */
  readonly sample: readonly ServiceKey[]
  /** Only this port is tried. */
  readonly port?: number | undefined
  /** The model of the cluster that `compareNodes` needs. Without it, the nodes are not compared. */
  readonly site?: Site | undefined
  readonly onProgress?: OnProgress | undefined
}

/** The trials of one `tryServices` share these values. */
interface Run extends TrialContext, Pick<Trial, 'own' | 'vantage'> {
  readonly facts: ClusterConnection['facts']
  /** Lists objects at the API server. */
  readonly list: ReturnType<typeof openLists>
  /** Requests the API groups when a failure first needs them. */
  readApiGroups(): ReturnType<typeof readApiGroups>
  readonly exchange: typeof exchange
  /** Whether this machine reaches the node. Each node is tried only once. */
  reachNode(node: NodeAddress): Promise<boolean>
}

/** One IP of a Service, and the node that gets its traffic. */
interface Subject {
  readonly service: ServiceView
  readonly spec: ServiceSpec
  readonly address: Ip
  readonly node: NodeAddress | undefined
}

/** Tests the Services. To test only some IPs of a Service, pass a copy with fewer `ips`. */
export async function tryServices(
  services: readonly ServiceView[],
  { client, facts }: ClusterConnection,
  context: TrialContext,
  network = { exchange, reachNode },
): Promise<readonly (Trial | Untried)[]> {
  if (client === undefined) return services.map((service) => ({ service, untried: 'a folder has no proxy' }))
  const own = listOwnAddresses()
  const reachabilityByIp = new Map<string, Promise<boolean>>()
  let apiGroups: ReturnType<typeof readApiGroups> | undefined
  const run: Run = {
    ...context,
    facts,
    own,
    vantage: findVantage(facts, own, process.env),
    list: openLists(client),
    readApiGroups() {
      apiGroups ??= readApiGroups(client)
      return apiGroups
    },
    exchange: network.exchange,
    reachNode(node) {
      const reaching = reachabilityByIp.get(node.ip) ?? network.reachNode(node)
      reachabilityByIp.set(node.ip, reaching)
      return reaching
    },
  }
  return await sweepServices(services, (service, depth) => tryService(service, depth, run), context.onProgress)
}

/** Tests the IPs of the families that this machine has. If it has none of them, the first IP is tried anyway. */
async function tryService(service: ServiceView, depth: Depth, run: Run): Promise<Trial | Untried> {
  const usable = service.ips.filter((address) => run.own.some(({ ip }) => familyOf(ip) === familyOf(address)))
  const addresses = usable.length > 0 ? usable.slice(0, 2) : service.ips.slice(0, 1)
  const [first, second] = await Promise.all(addresses.map((address) => tryAddress(service, address, depth, run)))
  if (first === undefined) return { service, untried: 'it has no IP' }
  if (!isTried(first)) return first
  return joinFamilies(service.ips, first, second !== undefined && isTried(second) ? second : undefined)
}

/** Tests the ports of one IP, and collects clues about one port that fails. */
async function tryAddress(service: ServiceView, address: Ip, depth: Depth, run: Run): Promise<Trial | Untried> {
  const spec = await readSpec(service, run.list)
  if (spec === undefined) return { service, untried: PORTS_UNREAD }
  const wanted = spec.ports.filter(({ port }) => run.port === undefined || port === run.port)
  if (wanted.length === 0) return { service, untried: `it has no port ${run.port}` }
  const testable = wanted.filter((port) => chooseRequest(port) !== undefined)
  if (testable.length === 0) return { service, untried: 'only TCP and DNS can be tested' }
  const { chosen, spared, allMayBan } = choosePorts(testable, depth, run.sample.includes(service.key))
  if (chosen.length === 0) return { service, untried: 'its server may ban clients that do not log in', sparedPorts: spared }

  const { node, isRouted, neededDials } = findTrafficPath(service, address, run)
  const reachingNode = node === undefined ? undefined : run.reachNode(node) // This runs while the ports are tried.
  const dials = countDials(depth, neededDials, spec.hasAffinity)
  const tried = await tryPorts((port) => run.exchange(address, port.port, port), chosen, dials)
  const failed = choosePortToExamine(tried)
  const failure = failed && (await examinePort({ service, spec, address, node }, failed, planFollowUp(failed, depth, dials), run))
  return {
    service,
    address,
    ports: tried.map(({ port: { port, protocol }, ...share }) => ({ port, protocol, ...share })),
    untriedPorts: testable.length - tried.length,
    sparedPorts: spared,
    allPortsMayBan: allMayBan,
    own: run.own,
    vantage: run.vantage,
    node,
    reachesNode: (await reachingNode) || Boolean(failure?.atNodePort?.accepted),
    unproven:
      depth === 'one connection' ? [ONE_CONNECTION] : listUnproven(service.key, { ...spec, ports: wanted }, tried, neededDials),
    isRouted,
    inSubnet: isInOwnersSubnet(address, run),
    failure,
  }
}

/** Whether the IP is in a subnet of its owner, if the owner's speaker has said so. */
function isInOwnersSubnet(address: Ip, { owners, states }: Run): boolean | undefined {
  const owner = owners.find((candidate) => candidate.address === address)?.node
  const reports = states.find(({ node }) => node === owner)?.addresses.items
  return reports?.find((report) => report.address === address)?.inSubnet
}

interface TrafficPath extends Pick<Trial, 'isRouted'> {
  /** The node that gets the traffic. Without a layer 2 owner, it is any node, and at best one with a pod. */
  readonly node: NodeAddress | undefined
  /** How many connections it takes to reach the pods of each node. */
  readonly neededDials: number
}

function findTrafficPath(service: ServiceView, address: Ip, { owners, facts }: Run): TrafficPath {
  const owner = owners.find((candidate) => candidate.address === address && candidate.node !== null)
  const pods = countPodsByNode(facts.endpoints.get(service.key))
  const [anyNode = ''] = [...pods.keys(), ...facts.nodes.keys()]
  const node = findNode((owner && nodeWithTraffic(owner)) ?? anyNode, address, facts)
  // With externalTrafficPolicy: Local in layer 2, all connections stay on the owner, so more would reach no other node.
  const neededDials = service.onlyLocalEndpoints && owner !== undefined ? 1 : countNeededDials([...pods.values()])
  return { node, isRouted: owner === undefined, neededDials }
}

/** Chooses the failed port that says most, at best one that works sometimes. UDP comes last: it may go unanswered on purpose. */
function choosePortToExamine(ports: readonly TriedPort[]): TriedPort | undefined {
  const failed = ports.filter((port) => !isAccepted(port))
  const tcpFailures = failed.filter(({ port }) => port.protocol === 'TCP')
  return tcpFailures.find(isErratic) ?? tcpFailures[0] ?? failed[0]
}

/** Collects the clues to why a port failed: its node port, the EndpointSlices and the network policies. */
async function examinePort(
  { service, spec, address, node }: Subject,
  failed: TriedPort,
  { nodePort, dialsPerNode, mayCompareNodes }: FollowUp,
  { facts, list, readApiGroups, site, vantage, exchange }: Run,
): Promise<Failure> {
  const { port } = failed
  function tryNodePort(at: NodeAddress | undefined): Promise<Share> | undefined {
    if (at === undefined || !nodePort || familyOf(at.ip) !== familyOf(address)) return undefined
    return dialRepeatedly(() => exchange(at.ip, nodePort, port), dialsPerNode)
  }
  const atTrafficNode = tryNodePort(node)
  const tryNode = (name: string) => (name === node?.name ? atTrafficNode : tryNodePort(findNode(name, address, facts)))
  const destination = { selector: spec.selector, port, family: familyOf(address) }
  const [atNodePort, comparison, lacksPort, policies] = await Promise.all([
    atTrafficNode,
    site && mayCompareNodes && vantage === 'outside' ? compareNodes(site, service, tryNode) : undefined,
    endpointsLackPort(service, port, list),
    readApiGroups().then((apiGroups) => findPolicy(service, destination, { list, apiGroups, nodeIps: listNodeIps(facts) })),
  ])
  return { ...failed, atNodePort, comparison, lacksPort, ...policies, sourceRanges: spec.sourceRanges }
}

/** Words the faults that these connections could not have shown. */
function listUnproven(
  key: ServiceKey,
  { hasAffinity, ports }: ServiceSpec,
  results: readonly Share[],
  neededDials: number,
): readonly string[] {
  const max = Math.max(...results.map(({ tried }) => tried))
  const untested = ports.filter((port) => !chooseRequest(port)).map(({ port, protocol }) => `${port}/${protocol}`)
  const why = hasAffinity
    ? 'its session affinity sends this machine to one pod'
    : `${countOf(max, 'connection is', 'connections are')} too few for its pods`
  const messages: string[] = []
  if (results.some(({ reply }) => reply === 'acknowledged')) messages.push('Ports of unknown protocols got no data.')
  if (untested.length > 0) messages.push(`Port ${nameSome(untested)} of ${key} was not tested.`)
  if (neededDials > max) messages.push(`A broken node of ${key} may have been missed, because ${why}.`)
  return messages
}
