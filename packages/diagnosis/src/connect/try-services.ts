/** Connects to the ports of some Services, as a client would. It also tries the node, to learn what the results prove. */
import type { ServiceKey, ServiceView, SpeakerState } from '@clarion/core'
import { familyOf, type Ip } from '@clarion/inet'
import { countOf } from '@clarion/ui'
import type { ClusterConnection } from '../cluster/connection.ts'
import { listOwnAddresses } from '../cluster/dial.ts'
import { findPolicy } from '../cluster/network-policies.ts'
import { isUnread } from '../cluster/reading.ts'
import { countPodsByNode } from '../cluster/ready-pods.ts'
import { endpointsLackPort, openLists, readSpec, type ServicePort, type ServiceSpec } from '../cluster/service-objects.ts'
import { indexAnswering, nameSome } from '../cluster/speaker-answers.ts'
import type { Site } from '../prediction/site.ts'
import type { OwnerReport } from '../reports/owners.ts'
import { compareNodes } from './compare-nodes.ts'
import { chooseRequest, type ExchangeResult, exchange, mayBanClients } from './exchange.ts'
import { joinFamilies } from './families.ts'
import { countNeededDials, dialRepeatedly, stagger } from './shares.ts'
import { type Depth, type OnProgress, SAMPLE_SIZE, sweepServices } from './sweep.ts'
import { type Failure, isAccepted, isErratic, isTried, type Share, type Trial, type Untried } from './trial.ts'
import { findNode, findVantage, type NodeAddress, reachNode } from './vantage.ts'

export const MAX_PORTS = 16
export const PORTS_UNREAD = 'its ports could not be read from the API server'
/** If only one port is tried, TCP ports are preferred in this order, and UDP comes last. A reply to TLS proves the most. */
const REQUESTS_BY_PREFERENCE = ['tls', 'http', 'dns', 'none']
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

type TriedPort = Share & { readonly port: ServicePort }

/** Tests the Services. To test only some IPs of a Service, pass a copy with fewer `ips`. */
export async function tryServices(
  services: readonly ServiceView[],
  { client, facts }: ClusterConnection,
  { states, owners, sample, port: only, site, onProgress }: TrialContext,
  network = { exchange, reachNode },
): Promise<readonly (Trial | Untried)[]> {
  if (client === undefined) return services.map((service) => ({ service, untried: 'a folder has no proxy' }))
  const answering = indexAnswering(states)
  const own = listOwnAddresses()
  const list = openLists(client)
  const vantage = findVantage(facts, own, process.env)
  const reachabilityByIp = new Map<string, Promise<boolean>>()

  function reachOnce(node: NodeAddress): Promise<boolean> {
    const reaching = reachabilityByIp.get(node.ip) ?? network.reachNode(node)
    reachabilityByIp.set(node.ip, reaching)
    return reaching
  }

  /** Collects the clues to why a port failed: its node port, the EndpointSlices and the network policies. */
  async function examinePort(
    service: ServiceView,
    spec: ServiceSpec,
    failed: TriedPort,
    { address, node, dials, depth }: { address: Ip; node: NodeAddress | undefined; dials: number; depth: Depth },
  ): Promise<Failure> {
    const { port, isLimited } = failed
    const nodePort = isLimited || depth === 'one connection' ? undefined : port.nodePort
    // A node port that misses a broken pod would put the blame on the network, so it gets twice the connections.
    const tryNodePort = (at: NodeAddress | undefined) =>
      at && nodePort && familyOf(at.ip) === familyOf(address)
        ? dialRepeatedly(() => network.exchange(at.ip, nodePort, port), mayBanClients(port) ? 1 : 2 * dials)
        : undefined
    const ownerResult = tryNodePort(node)
    const tryNode = (name: string) => (name === node?.name ? ownerResult : tryNodePort(findNode(name, address, facts)))
    const mayCompare = depth === 'each node' && vantage === 'outside' && !mayBanClients(port)
    const [atNodePort, comparison, lacksPort, reading] = await Promise.all([
      ownerResult,
      site && mayCompare ? compareNodes(site, service, tryNode) : undefined,
      endpointsLackPort(service, port, list),
      findPolicy(service, { selector: spec.selector, port, family: familyOf(address) }, list),
    ])
    const policies = reading && isUnread(reading) ? { policy: undefined, whyPolicyUnknown: reading.failure } : { policy: reading }
    return { ...failed, atNodePort, comparison, lacksPort, ...policies, sourceRanges: spec.sourceRanges }
  }

  async function tryService(service: ServiceView, depth: Depth): Promise<Trial | Untried> {
    // Only the IP families that this machine has are tried. If it has none of them, the first IP is tried anyway.
    const [first = service.ips[0], second] = service.ips.filter((serviceIp) =>
      own.some(({ ip }) => familyOf(ip) === familyOf(serviceIp)),
    )
    if (first === undefined) return { service, untried: 'it has no IP' }
    const [trial, other] = await Promise.all([tryAddress(service, first, depth), second && tryAddress(service, second, depth)])
    return isTried(trial) ? joinFamilies(service.ips, trial, other && isTried(other) ? other : undefined) : trial
  }

  /** Tests the ports of one IP, and collects clues about one port that fails. */
  async function tryAddress(service: ServiceView, address: Ip, depth: Depth): Promise<Trial | Untried> {
    const leaveOut = (untried: string): Untried => ({ service, untried })
    const spec = await readSpec(service, list)
    if (spec === undefined) return leaveOut(PORTS_UNREAD)
    const wanted = spec.ports.filter(({ port }) => only === undefined || port === only)
    const testable = wanted.filter(chooseRequest)
    if (testable.length === 0) return leaveOut(wanted.length === 0 ? `it has no port ${only}` : 'only TCP and DNS can be tested')
    const mayRiskBan = depth === 'each node' && sample.includes(service.key)
    const sparedPorts = mayRiskBan ? [] : testable.filter(mayBanClients)
    const ports = testable.filter((port) => !sparedPorts.includes(port))
    if (ports.length === 0) return { ...leaveOut('its server may ban clients that do not log in'), sparedPorts }

    const owner = owners.find((candidate) => candidate.address === address && candidate.node !== null)
    const pods = countPodsByNode(facts.endpoints.get(service.key))
    const [anyNode = ''] = [...pods.keys(), ...facts.nodes.keys()]
    // The node to test is the one that gets the traffic. While a speaker restarts, another answers with its MAC (`standsInFor`).
    // Without a layer 2 owner, a node with a pod is preferred.
    const node = findNode(owner?.standsInFor ?? owner?.node ?? anyNode, address, facts)
    const reaching = node !== undefined && reachOnce(node)
    // With externalTrafficPolicy: Local in layer 2, all connections stay on the owner, so more would reach no other node.
    const neededDials = service.onlyLocalEndpoints && owner !== undefined ? 1 : countNeededDials([...pods.values()])
    const dials = spec.hasAffinity || depth !== 'each node' ? 1 : neededDials
    const chosen =
      depth === 'one connection' ? ports.toSorted((a, b) => ratePort(a) - ratePort(b)).slice(0, 1) : ports.slice(0, MAX_PORTS)
    const tried = await tryPorts((port) => network.exchange(address, port.port, port), chosen, dials)

    const portToExamine = choosePortToExamine(tried)
    const failure = portToExamine && (await examinePort(service, spec, portToExamine, { address, node, dials, depth }))
    return {
      service,
      address,
      ports: tried.map(({ port: { port, protocol }, ...share }) => ({ port, protocol, ...share })),
      untriedPorts: testable.length - tried.length,
      sparedPorts,
      allPortsMayBan: ports.every(mayBanClients),
      own,
      vantage,
      node,
      reachesNode: (await reaching) || Boolean(failure?.atNodePort?.accepted),
      unproven:
        depth === 'one connection' ? [ONE_CONNECTION] : listUnproven(service.key, { ...spec, ports: wanted }, tried, neededDials),
      isRouted: owner === undefined,
      inSubnet: answering.get(address)?.[0]?.inSubnet,
      failure,
    }
  }
  return await sweepServices(services, tryService, onProgress)
}

/** Chooses the failed port that says most, at best one that works sometimes. UDP comes last: it may go unanswered on purpose. */
function choosePortToExamine(ports: readonly TriedPort[]): TriedPort | undefined {
  const failed = ports.filter((port) => !isAccepted(port))
  const tcpFailures = failed.filter(({ port }) => port.protocol === 'TCP')
  return tcpFailures.find(isErratic) ?? tcpFailures[0] ?? failed[0]
}

const ratePort = (port: ServicePort): number =>
  port.protocol === 'UDP' ? REQUESTS_BY_PREFERENCE.length : REQUESTS_BY_PREFERENCE.indexOf(chooseRequest(port) ?? 'none')

/**
 * Each port gets one connection. Then the lowest port that worked and the lowest that failed are brought to about `dials`. Ports
 * whose servers may ban clients get no more.
 */
async function tryPorts(
  dialOnce: (port: ServicePort) => Promise<ExchangeResult>,
  ports: readonly ServicePort[],
  dials: number,
): Promise<readonly TriedPort[]> {
  const firstAttempts = await stagger(ports, async (port) => ({ port, ...(await dialOnce(port)) }))
  const repeatable = firstAttempts.filter(({ port }) => !mayBanClients(port))
  const chosen = [repeatable.find(isAccepted), repeatable.find((attempt) => !isAccepted(attempt))]
  return Promise.all(
    firstAttempts.map(async (attempt) => ({
      port: attempt.port,
      ...(await dialRepeatedly(() => dialOnce(attempt.port), chosen.includes(attempt) ? dials : 1, [attempt])),
    })),
  )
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
