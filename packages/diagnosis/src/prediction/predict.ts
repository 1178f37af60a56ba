/**
 * Predicts what the death of a node costs a Service's clients. The longest of three outages counts:
 *
 *     the way in       the IP must move, or the router must drop the route             entrances.ts
 *     the dead pods    with the policy Cluster, the other nodes keep sending to them   marking.ts can end that early
 *     nothing is left  no other node has a pod, or may announce
 */
import { peersInCondition, readConfig, type ServiceView } from '@clarion/core'
import { BGP_KINDS } from '@clarion/kinds'
import { API_SERVER_SERVICE } from '../cluster/api-server-service.ts'
import type { ClusterConnection } from '../cluster/connection.ts'
import { checkableConfig, isHandled } from '../cluster/decide.ts'
import { isUnread } from '../cluster/reading.ts'
import { type Entrance, findEntrances } from './entrances.ts'
import { findMarkingObstacle } from './marking.ts'
import { isWorse, type NodeFailure, type Outage } from './outage.ts'
import { chooseEndpoints, type Endpoint, fetchBackends, KUBERNETES } from './read-backends.ts'
import { describeSite, type Site, stopsControlPlane } from './site.ts'

/** bench/results/deaths.md has the measurements. */
const MARKED_SECONDS = 3
/** etcd and kube-controller-manager may have to elect new leaders first. */
const MARKED_CONTROL_PLANE_SECONDS = 21
/** The default of kube-controller-manager's --node-monitor-grace-period. */
const NOTICED_SECONDS = 50
/** Pods tolerate an unreachable node for five minutes by default. */
const REPLACED_SECONDS = NOTICED_SECONDS + 300
/** The other API servers take a dead one out of the endpoints when its lease has run out. */
const API_SERVER_LEASE_SECONDS = 15
const ZONE_LABEL = 'topology.kubernetes.io/zone'
const SET_LOCAL =
  'set externalTrafficPolicy: Local in the Service. Its pods then see the clients’ IPs, which any NetworkPolicy must admit'

/** Without `node`, each Service gets the node whose loss is worst. The Services of other load balancers are left out. */
export async function predictNodeFailures(
  connection: ClusterConnection,
  views: readonly ServiceView[],
  node?: string,
): Promise<readonly NodeFailure[]> {
  const ours = views.filter((view) => isHandled(view, connection))
  const site = await readSite(connection, ours)
  return ours.map((view) => {
    const predicted = typeof site === 'string' ? cannotTell(site) : predict(site, view, node)
    return { service: view.key, node: node ?? null, ...predicted }
  })
}

/** Returns a sentence if a part of the cluster cannot be seen. */
async function readSite(connection: ClusterConnection, views: readonly ServiceView[]): Promise<Site | string> {
  const { facts, unread, client, installation } = connection
  const blind = ['Node', 'Pod', 'EndpointSlice'].find((kind) => unread.has(kind))
  if (blind !== undefined) return `${blind}s cannot be listed`
  if (client === undefined || !installation?.programs.some(({ role }) => role === 'speaker')) return 'no speaker is installed'
  const read = readConfig(checkableConfig(facts.config, unread), facts)
  if ('faults' in read || read.bgpFaults.length > 0) return 'the configuration has faults, so the speakers may use an older one'
  const backends = await fetchBackends(connection, client, views)
  return isUnread(backends) ? backends.failure : describeSite(connection, read.config, backends)
}

const cannotTell = (why: string): Outage => ({ outcome: 'CannotTell', seconds: Infinity, share: 1, why, remedy: null })
const harmless = (outcome: Outage['outcome'], why: string): Outage => ({ outcome, seconds: 0, share: 0, why, remedy: null })
const UNAFFECTED = harmless('Unaffected', 'its traffic does not use that node')

function predict(site: Site, view: ServiceView, named: string | undefined): Outage & { readonly node?: string } {
  const isBgpHidden = [...BGP_KINDS, 'ConfigurationState'].some((kind) => site.connection.unread.get(kind)?.why === 'Forbidden')
  if (isBgpHidden && peersInCondition(view) !== undefined) return cannotTell('BGP announces it, and its peers cannot be listed')
  const entrances = findEntrances(site, view)
  if (entrances.length === 0) return harmless('NotAnnounced', 'no node announces it')
  const podNodes = site.backends.ready.get(view.key)?.flatMap(({ nodeName }) => nodeName ?? []) ?? []
  const nodes = named === undefined ? [...new Set([...entrances.flatMap(({ used }) => used), ...podNodes])].sort() : [named]
  const predictLoss = createLossPredictor(site, view, entrances)
  return nodes.map((node) => ({ node, ...predictLoss(node) })).reduce((a, b) => (isWorse(b, a) ? b : a))
}

function createLossPredictor(site: Site, view: ServiceView, entrances: readonly Entrance[]): (dead: string) => Outage {
  const losePods = predictLostPods(site, view, view.onlyLocalEndpoints ? undefined : adviseOnService(site, view, entrances))
  const evaluateEntrance = (dead: string, { used, usedWithout, switchFrom }: Entrance): readonly Outage[] => {
    const left = usedWithout(dead)
    const ofPods = losePods([dead], left)
    if (left.length === 0) return [ofPods ?? loseLastEntrance(view)]
    return [used.includes(dead) ? switchFrom(dead) : [], ofPods ?? []].flat()
  }
  return (dead) =>
    entrances.flatMap((entrance) => evaluateEntrance(dead, entrance)).reduce((a, b) => (isWorse(b, a) ? b : a), UNAFFECTED)
}

type LosePods = (dead: readonly string[], entries: readonly string[]) => Outage | undefined

/** Predicts what the pods on dead nodes cost while traffic enters at other nodes. `doctor` asks the same once a node has died. */
export function predictLostPods(site: Site, view: ServiceView, ownFix?: string): LosePods {
  const ready = site.backends.ready.get(view.key) ?? []
  const chosenBy = new Map<string, typeof ready>()
  return (dead, entries) => {
    const isDead = ({ nodeName = '' }: Endpoint): boolean => dead.includes(nodeName)
    const shareAt = (entry: string): number => {
      const chosen = chosenBy.get(entry) ?? chooseEndpoints(ready, entry, site.facts.nodes.get(entry)?.labels.get(ZONE_LABEL))
      chosenBy.set(entry, chosen)
      return chosen.filter(isDead).length / chosen.length
    }
    const lost = ready.filter(isDead)
    const [node] = dead
    if (node === undefined || lost.length === 0) return undefined
    const isAll = lost.length === ready.length
    if (!isAll && (view.onlyLocalEndpoints || entries.length === 0)) return undefined
    const share = isAll ? 1 : entries.reduce((sum, entry) => sum + shareAt(entry), 0) / entries.length
    if (share === 0) return undefined
    if (view.key === API_SERVER_SERVICE) return loseApiServer(share, isAll || stopsControlPlane(site, node))
    const unmanaged = lost.find(({ manager }) => manager !== KUBERNETES)
    if (unmanaged !== undefined) return loseOwnEndpoints(unmanaged, isAll, share, ownFix)
    return isAll ? loseAllPods(site, view, node, lost) : loseSomePods(site, view, node, share, ownFix)
  }
}

/** The policy Local is never a fix here: the endpoints name no nodes, so no node would announce the IP. */
function loseApiServer(share: number, stopsKubernetes: boolean): Outage {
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

function loseOwnEndpoints({ manager }: Endpoint, isAll: boolean, share: number, ownFix: string | undefined): Outage {
  const remedy = ownFix ?? null
  if (manager !== undefined)
    return { ...cannotTell(`only ${manager} can take the dead endpoints out of its EndpointSlice`), share, remedy }
  const outcome = isAll ? 'DownUntilNodeReturns' : 'ShareFailsUntilNodeReturns'
  return { outcome, seconds: Infinity, share, why: 'Kubernetes does not update its EndpointSlice', remedy }
}

function loseLastEntrance({ key, onlyLocalEndpoints }: ServiceView): Outage {
  const remedy = `let a second node ${onlyLocalEndpoints ? 'with a pod ' : ''}announce it: clarion explain ${key} shows why none may`
  return { outcome: 'NoOtherNode', seconds: Infinity, share: 1, why: 'no other node may announce it', remedy }
}

/** A StatefulSet numbers its pods. The random end of other pods' names has five characters. */
const isNumbered = ({ targetRef }: Endpoint): boolean => /-\d{1,4}$/.test(targetRef?.name ?? '')

function loseAllPods(site: Site, view: ServiceView, dead: string, pods: readonly Endpoint[]): Outage {
  const selected = site.backends.selected.get(view.key)
  const remedy = {
    'one pod': 'it selects one pod, so give clients a Service that selects pods on two nodes',
    DaemonSet: 'let its DaemonSet select a second node',
    other: 'run its pods on two nodes (docs/recipes.md#spread-pods-over-nodes)',
  }[selected ?? 'other']
  const why = 'all its pods run there'
  const endless = (more: string): Outage => ({
    outcome: 'DownUntilNodeReturns',
    seconds: Infinity,
    share: 1,
    why: `${why}, and ${more}`,
    remedy,
  })
  if (stopsControlPlane(site, dead)) return endless('Kubernetes stops too')
  if (selected === 'DaemonSet') return endless('a DaemonSet does not move them')
  if (selected === 'one pod' || pods.every(isNumbered)) return endless('a StatefulSet does not replace them')
  return { outcome: 'DownUntilPodReplaced', seconds: REPLACED_SECONDS, share: 1, why, remedy }
}

function loseSomePods(site: Site, view: ServiceView, dead: string, share: number, ownFix: string | undefined): Outage {
  const endless = (why: string, remedy: string): Outage => ({
    outcome: 'ShareFailsUntilNodeReturns',
    seconds: Infinity,
    share,
    why,
    remedy: ownFix ?? remedy,
  })
  if (site.backends.neverUnready.has(view.key))
    return endless(
      'publishNotReadyAddresses keeps its dead pods in use',
      'remove publishNotReadyAddresses from the Service, unless its pods find each other through it',
    )
  if (stopsControlPlane(site, dead))
    return endless('Kubernetes stops too, so its dead pods stay in use', 'run no pods of it there, or run three control planes')
  const obstacle = findMarkingObstacle(site, view, dead)
  if (obstacle !== undefined) {
    const remedy =
      ownFix ?? obstacle.remedy ?? 'run a pod on every node, and set trafficDistribution: PreferSameNode in the Service'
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
  return { outcome: 'ShareFailsUntilMarked', seconds, share, why, remedy: ownFix ?? null }
}

/** One field of the Service that keeps its traffic on the node at which it enters, if its pods run where that needs them. */
function adviseOnService(site: Site, view: ServiceView, now: readonly Entrance[]): string | undefined {
  const asLocal = findEntrances(site, { ...view, onlyLocalEndpoints: true })
  if (asLocal.length < now.length || asLocal.some(({ eligible }) => eligible.length < 2)) return undefined
  if (!isShared(site, view) && !asLocal.some(({ isAggregated }) => isAggregated)) return SET_LOCAL
  const hasPodsEverywhere = asLocal.every(({ eligible }, i) => eligible.length === now[i]?.eligible.length)
  return hasPodsEverywhere ? 'set trafficDistribution: PreferSameNode in the Service' : undefined
}

/** Services with the policy Local share an IP only if they have the same selector, so a change of the policy could cost the IP. */
const isShared = ({ connection }: Site, { ips }: ServiceView): boolean =>
  ips.some((ip) => (connection.facts.claims.get(ip)?.holders.length ?? 0) > 1)
