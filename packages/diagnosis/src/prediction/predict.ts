/**
 * Predicts what the death of a node costs a Service's clients. The longest of three outages counts:
 *
 *     the way in       the IP must move, or the router must drop the route             entrances.ts
 *     the dead pods    with the policy Cluster, the other nodes keep sending to them   marking.ts can end that early
 *     nothing is left  no other node has a pod, or may announce
 */
import { anybodyServes, peersInCondition, readConfig, type ServiceView } from '@clarion/core'
import { BGP_KINDS } from '@clarion/kinds'
import { API_SERVER_SERVICE } from '../cluster/api-server-service.ts'
import type { ClusterConnection } from '../cluster/connection.ts'
import { checkableConfig, isHandled } from '../cluster/decide.ts'
import { isUnread } from '../cluster/reading.ts'
import { isReportedAnnounced } from '../cluster/statuses.ts'
import { type Entrance, findEntrances } from './entrances.ts'
import { findMarkingObstacle } from './marking.ts'
import { isWorse, type NodeFailure, type Outage } from './outage.ts'
import { chooseEndpoints, ENDPOINT_SLICE_CONTROLLER, type Endpoint, fetchBackends } from './read-backends.ts'
import { describeSite, type Site, stopsControlPlane } from './site.ts'

/** How long the controller needs to mark the pods of a dead node NotReady. bench/results/deaths.md has the measurements. */
const MARKED_SECONDS = 3
/**
 * How long dead pods stay in use, although the controller marks them NotReady, if their node also ran a control plane. etcd and
 * kube-controller-manager may have to elect new leaders first.
 */
const MARKED_CONTROL_PLANE_SECONDS = 21
/** How long Kubernetes needs to notice a dead node: the default of kube-controller-manager's --node-monitor-grace-period. */
const NOTICED_SECONDS = 50
/** Pods tolerate an unreachable node for five minutes by default. */
const REPLACED_SECONDS = NOTICED_SECONDS + 300
/** The other API servers take a dead one out of the endpoints when its lease has run out. */
const API_SERVER_LEASE_SECONDS = 15
const ZONE_LABEL = 'topology.kubernetes.io/zone'
const SET_LOCAL =
  'set externalTrafficPolicy: Local in the Service. Its pods then see the clients’ IPs, which any NetworkPolicy must admit'

/** Predicts each Service's outage if `node` dies, or else for its worst node. Services of other load balancers are left out. */
export async function predictNodeFailures(
  connection: ClusterConnection,
  services: readonly ServiceView[],
  node?: string,
): Promise<readonly NodeFailure[]> {
  const ours = services.filter((service) => isHandled(service, connection))
  const site = await readSite(connection, ours)
  return ours.map((service) => {
    const predicted = typeof site === 'string' ? cannotTell(site) : predict(site, service, node)
    return { service: service.key, node: node ?? null, ...predicted }
  })
}

/** Reads the model of the cluster, or returns a message that says why no prediction is possible. */
async function readSite(connection: ClusterConnection, services: readonly ServiceView[]): Promise<Site | string> {
  const { facts, unread, client, installation } = connection
  const unreadKind = ['Node', 'Pod', 'EndpointSlice'].find((kind) => unread.has(kind))
  if (unreadKind !== undefined) return `${unreadKind}s cannot be listed`
  if (client === undefined || !installation?.programs.some(({ role }) => role === 'speaker')) return 'no speaker is installed'
  const read = readConfig(checkableConfig(facts.config, unread), facts)
  if ('faults' in read || read.bgpFaults.length > 0) return 'the configuration has faults, so the speakers may use an older one'
  const backends = await fetchBackends(connection, client, services)
  return isUnread(backends) ? backends.failure : describeSite(connection, read.config, backends)
}

const cannotTell = (why: string): Outage => ({ outcome: 'CannotTell', seconds: Infinity, share: 1, why, remedy: null })
const harmless = (outcome: Outage['outcome'], why: string): Outage => ({ outcome, seconds: 0, share: 0, why, remedy: null })
const UNAFFECTED = harmless('Unaffected', 'its traffic does not use that node')

function predict(site: Site, service: ServiceView, named: string | undefined): Outage & { readonly node?: string } {
  const isBgpHidden = [...BGP_KINDS, 'ConfigurationState'].some((kind) => site.connection.unread.get(kind)?.why === 'Forbidden')
  if (isBgpHidden && peersInCondition(service) !== undefined)
    return cannotTell('BGP announces it, and its peers cannot be listed')
  const entrances = findEntrances(site, service)
  if (entrances.length === 0) return predictWithoutEntrance(site, service)
  const podNodes = site.backends.ready.get(service.key)?.flatMap(({ nodeName }) => nodeName ?? []) ?? []
  const nodes = named === undefined ? [...new Set([...entrances.flatMap(({ used }) => used), ...podNodes])].sort() : [named]
  const predictLoss = createLossPredictor(site, service, entrances)
  return nodes.map((node) => ({ node, ...predictLoss(node) })).reduce((a, b) => (isWorse(b, a) ? b : a))
}

/** Predicts the outage of a Service that no node should announce. Speakers may still do so, as during a release hold. */
function predictWithoutEntrance({ connection: { facts } }: Site, service: ServiceView): Outage {
  const isReported = isReportedAnnounced(service.key, facts) || peersInCondition(service) !== undefined
  return isReported && anybodyServes(facts.endpoints.get(service.key) ?? [])
    ? cannotTell('it is reported as announced, although the present configuration does not provide for that')
    : harmless('NotAnnounced', 'no node announces it')
}

function createLossPredictor(site: Site, service: ServiceView, entrances: readonly Entrance[]): (dead: string) => Outage {
  const predictPodLoss = predictLostPods(
    site,
    service,
    service.onlyLocalEndpoints ? undefined : adviseOnService(site, service, entrances),
  )
  const evaluateEntrance = (dead: string, { used, usedWithout, switchFrom }: Entrance): readonly Outage[] => {
    const remainingNodes = usedWithout(dead)
    const podOutage = predictPodLoss([dead], remainingNodes)
    if (remainingNodes.length === 0) return [podOutage ?? predictLastEntranceLoss(service)]
    return [used.includes(dead) ? switchFrom(dead) : [], podOutage ?? []].flat()
  }
  return (dead) =>
    entrances.flatMap((entrance) => evaluateEntrance(dead, entrance)).reduce((a, b) => (isWorse(b, a) ? b : a), UNAFFECTED)
}

/** Returns the outage while traffic enters at `entryNodes`, or undefined if no connection goes to a pod on a dead node. */
type PredictPodLoss = (dead: readonly string[], entryNodes: readonly string[]) => Outage | undefined

/**
 * Creates a predictor for the connections that go to pods on dead nodes. `serviceFix` is a change of the Service that would avoid
 * them, and is preferred to other fixes.
 */
export function predictLostPods(site: Site, service: ServiceView, serviceFix?: string): PredictPodLoss {
  const ready = site.backends.ready.get(service.key) ?? []
  const endpointsByEntryNode = new Map<string, typeof ready>()
  return (dead, entryNodes) => {
    const isDead = ({ nodeName = '' }: Endpoint): boolean => dead.includes(nodeName)
    const failingShareAt = (entryNode: string): number => {
      const chosen =
        endpointsByEntryNode.get(entryNode) ??
        chooseEndpoints(ready, entryNode, site.facts.nodes.get(entryNode)?.labels.get(ZONE_LABEL))
      endpointsByEntryNode.set(entryNode, chosen)
      return chosen.filter(isDead).length / chosen.length
    }
    const lost = ready.filter(isDead)
    const [node] = dead
    if (node === undefined || lost.length === 0) return undefined
    const losesAllPods = lost.length === ready.length
    // With externalTrafficPolicy: Local, a living node sends nothing to pods on other nodes.
    if (!losesAllPods && (service.onlyLocalEndpoints || entryNodes.length === 0)) return undefined
    const share = losesAllPods ? 1 : entryNodes.reduce((sum, entryNode) => sum + failingShareAt(entryNode), 0) / entryNodes.length
    if (share === 0) return undefined
    if (service.key === API_SERVER_SERVICE) return predictApiServerLoss(share, losesAllPods || stopsControlPlane(site, node))
    const unmanaged = lost.find(({ manager }) => manager !== ENDPOINT_SLICE_CONTROLLER)
    if (unmanaged !== undefined) return predictUnmanagedEndpointLoss(unmanaged, losesAllPods, share, serviceFix)
    return losesAllPods
      ? predictTotalPodLoss(site, service, node, lost)
      : predictPartialPodLoss(site, service, node, share, serviceFix)
  }
}

/**
 * Predicts the outage of default/kubernetes. The policy Local is no fix: its endpoints name no nodes, so none would announce it.
 */
function predictApiServerLoss(share: number, stopsKubernetes: boolean): Outage {
  if (!stopsKubernetes) {
    const why = 'the other API servers wait until its lease ends'
    return { outcome: 'ShareFailsUntilNoticed', seconds: API_SERVER_LEASE_SECONDS, share, why, remedy: null }
  }
  return {
    outcome: 'DownUntilNodeReturns',
    seconds: Infinity,
    share: 1,
    why: 'Kubernetes stops too',
    remedy: 'run three control planes',
  }
}

/** Predicts the outage for an EndpointSlice that a person or another controller (`manager`) writes. */
function predictUnmanagedEndpointLoss(
  { manager }: Endpoint,
  losesAllPods: boolean,
  share: number,
  serviceFix: string | undefined,
): Outage {
  const remedy = serviceFix ?? null
  if (manager !== undefined)
    return { ...cannotTell(`only ${manager} can take the dead endpoints out of its EndpointSlice`), share, remedy }
  const outcome = losesAllPods ? 'DownUntilNodeReturns' : 'ShareFailsUntilNodeReturns'
  return { outcome, seconds: Infinity, share, why: 'Kubernetes does not update its EndpointSlice', remedy }
}

function predictLastEntranceLoss({ key, onlyLocalEndpoints }: ServiceView): Outage {
  const remedy = `let a second node ${onlyLocalEndpoints ? 'with a pod ' : ''}announce it: clarion explain ${key} shows why none may`
  return { outcome: 'NoOtherNode', seconds: Infinity, share: 1, why: 'no other node may announce it', remedy }
}

/** Guesses whether a pod belongs to a StatefulSet, which numbers its pods. Other pods' names end in five random characters. */
const isNumbered = ({ targetRef }: Endpoint): boolean => /-\d{1,4}$/.test(targetRef?.name ?? '')

function predictTotalPodLoss(site: Site, service: ServiceView, dead: string, pods: readonly Endpoint[]): Outage {
  const selected = site.backends.selected.get(service.key)
  const remedy = {
    'one pod': 'it selects one pod, so give clients a Service that selects pods on two nodes',
    DaemonSet: 'let its DaemonSet select a second node',
    other: 'run its pods on two nodes (docs/recipes.md#spread-pods-over-nodes)',
  }[selected ?? 'other']
  const why = 'all its pods run there'
  const untilNodeReturns = (more: string): Outage => ({
    outcome: 'DownUntilNodeReturns',
    seconds: Infinity,
    share: 1,
    why: `${why}, and ${more}`,
    remedy,
  })
  if (stopsControlPlane(site, dead)) return untilNodeReturns('Kubernetes stops too')
  if (selected === 'DaemonSet') return untilNodeReturns('a DaemonSet does not move them')
  if (selected === 'one pod' || pods.every(isNumbered)) return untilNodeReturns('a StatefulSet does not replace them')
  return { outcome: 'DownUntilPodReplaced', seconds: REPLACED_SECONDS, share: 1, why, remedy }
}

function predictPartialPodLoss(
  site: Site,
  service: ServiceView,
  dead: string,
  share: number,
  serviceFix: string | undefined,
): Outage {
  const untilNodeReturns = (why: string, remedy: string): Outage => ({
    outcome: 'ShareFailsUntilNodeReturns',
    seconds: Infinity,
    share,
    why,
    remedy: serviceFix ?? remedy,
  })
  if (site.backends.neverUnready.has(service.key))
    return untilNodeReturns(
      'publishNotReadyAddresses keeps its dead pods in use',
      'remove publishNotReadyAddresses from the Service, unless its pods find each other through it',
    )
  if (stopsControlPlane(site, dead))
    return untilNodeReturns(
      'Kubernetes stops too, so its dead pods stay in use',
      'run no pods of it there, or run three control planes',
    )
  const obstacle = findMarkingObstacle(site, service, dead)
  if (obstacle !== undefined) {
    const remedy =
      serviceFix ?? obstacle.remedy ?? 'run a pod on every node, and set trafficDistribution: PreferSameNode in the Service'
    return {
      outcome: 'ShareFailsUntilNoticed',
      seconds: NOTICED_SECONDS,
      share,
      why: `its dead pods stay in use: ${obstacle.why}`,
      remedy,
    }
  }
  const isControlPlane = site.controlPlanes.includes(dead) || site.etcdMembers.includes(dead)
  const seconds = isControlPlane ? MARKED_CONTROL_PLANE_SECONDS : MARKED_SECONDS
  const why = isControlPlane
    ? 'marking pods NotReady may wait for the other control planes'
    : 'the controller marks its dead pods NotReady'
  return { outcome: 'ShareFailsUntilMarked', seconds, share, why, remedy: serviceFix ?? null }
}

/**
 * Advises a field of the Service that keeps traffic on the node at which it enters, so that no node forwards to a dead one. That
 * needs pods on at least two nodes that may announce the Service.
 */
function adviseOnService(site: Site, service: ServiceView, entrances: readonly Entrance[]): string | undefined {
  const asLocal = findEntrances(site, { ...service, onlyLocalEndpoints: true })
  if (asLocal.length < entrances.length || asLocal.some(({ eligible }) => eligible.length < 2)) return undefined
  if (!isShared(site, service) && !asLocal.some(({ isAggregated }) => isAggregated)) return SET_LOCAL
  const hasPodsEverywhere = asLocal.every(({ eligible }, i) => eligible.length === entrances[i]?.eligible.length)
  return hasPodsEverywhere ? 'set trafficDistribution: PreferSameNode in the Service' : undefined
}

/** Services with the policy Local share an IP only if they have the same selector, so a change of the policy could cost the IP. */
const isShared = ({ connection }: Site, { ips }: ServiceView): boolean =>
  ips.some((ip) => (connection.facts.claims.get(ip)?.holders.length ?? 0) > 1)
