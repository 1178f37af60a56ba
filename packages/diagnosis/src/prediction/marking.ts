/**
 * Predicts whether the controller would mark a Service's pods on a dead node NotReady (--mark-pods-of-lost-nodes), which takes
 * them out of the Service before Kubernetes notices the loss. It uses the controller's own rule to choose the pods.
 */
import {
  choosePods,
  isTooManyLost,
  type PodChoice,
  type ServiceKey,
  type ServiceView,
  spareUpdating,
  stoppedSpeakers,
} from '@clarion/core'
import type { InstalledProgram } from '../cluster/installation.ts'
import { readSwitch, type Site, sendsHeartbeats } from './site.ts'

const MIN_SPEAKERS = 3
const WITH_CHART = { turnOn: 'set the chart’s markPodsOfLostNodes.enabled', namespaces: 'markPodsOfLostNodes.namespaces' }
const WITH_MANIFEST = {
  turnOn: 'apply clarion-marking.yaml, or add the kustomize component mark-pods-of-lost-nodes',
  namespaces: 'the controller’s --mark-pods-in',
}

/** Why the pods would not be marked. There is no remedy if no setting would make marking help this Service. */
export interface Obstacle {
  readonly why: string
  readonly remedy?: string
}

/** Returns the first obstacle, or undefined if all of the Service's pods on `dead` would be marked. */
export function findMarkingObstacle(site: Site, service: ServiceView, dead: string): Obstacle | undefined {
  const { speakers, controllers, connection } = site
  // The instance label shows an installation by Helm, where the fix is a value of the chart.
  const advice = speakers.get(dead)?.labels['app.kubernetes.io/instance'] === undefined ? WITH_MANIFEST : WITH_CHART
  const marking = controllers.filter((controller) => readSwitch(controller, 'mark-pods-of-lost-nodes'))
  const [survivor] = marking.filter(({ node }) => node !== dead)
  const reporters = [...speakers].filter(
    ([node, speaker]) => node !== dead && sendsHeartbeats(speaker) && readSwitch(speaker, 'report-lost-nodes'),
  )
  // Without the installation's pods, `speakers` is empty however many run.
  if (connection.installation === undefined) return { why: 'marking pods NotReady does not work in folder mode' }
  if (!connection.installation.isKnown) return { why: 'it is not known whether pods are marked NotReady' }
  if (speakers.size < MIN_SPEAKERS) return { why: 'marking pods NotReady needs three speakers' }
  if (!speakers.has(dead))
    return { why: 'marking pods NotReady needs a speaker on that node', remedy: `run a speaker on ${dead}` }
  if (marking.length === 0)
    return { why: 'marking pods NotReady is off', remedy: `turn on marking pods NotReady: ${advice.turnOn}` }
  if (survivor === undefined)
    return { why: 'the only controller runs there too', remedy: 'run two controllers on different nodes' }
  if (reporters.length < MIN_SPEAKERS - 1 || !sendsHeartbeats(speakers.get(dead)))
    return { why: 'the speakers do not report the loss', remedy: 'run all speakers with heartbeats and --report-lost-nodes' }
  const silent = listSilentSpeakers(site)
  if (silent.size > 0 && isTooManyLost(dead, silent, connection.facts))
    return {
      why: 'marking pods NotReady refuses to act while so many speakers are down',
      remedy: 'repair the speakers that do not run',
    }
  if (connection.facts.blockedNodes?.includes(dead))
    return { why: 'the controller cannot probe that node', remedy: 'let the controller’s pods reach TCP port 7946 of all nodes' }

  const namespaces = listMarkedNamespaces(survivor)
  const cacheKey = `${service.namespace} ${dead}`
  const choicesByService = site.markedPods.get(cacheKey) ?? choosePodsByService(site, service.namespace, dead, namespaces)
  site.markedPods.set(cacheKey, choicesByService)
  const pods = choicesByService.get(service.key) ?? []
  const sparedPod = pods.find(({ spared }) => spared !== undefined)
  if (pods.length === 0) return { why: 'its endpoints name no pods to mark' }
  if (sparedPod?.spared === 'NamespaceNotListed')
    return { why: 'marking pods NotReady leaves its namespace out', remedy: `add ${service.namespace} to ${advice.namespaces}` }
  if (sparedPod?.spared === 'WorkloadsUnread')
    return { why: 'DaemonSets or StatefulSets cannot be listed, and marking pods NotReady spares those in an update' }
  if (sparedPod?.spared === 'WorkloadUpdating')
    return {
      why: `marking pods NotReady spares ${sparedPod.pod.name} during its update`,
      remedy: 'finish or undo the rolling update',
    }
  return sparedPod && { why: `marking pods NotReady spares ${sparedPod.pod.name}, the last pod of a Service` }
}

/** Returns the namespaces in which the controller marks pods. An empty list means all. */
function listMarkedNamespaces({ flags, env }: InstalledProgram): readonly string[] {
  const split = (names = '') => names.split(',').flatMap((name) => name.trim() || [])
  const listed = split(flags.get('mark-pods-in'))
  const withApplications = split(flags.get('mark-cluster-ip-pods-in') ?? env.get('CLARION_MARK_CLUSTER_IP_PODS_IN'))
  return listed.length === 0 ? [] : [...listed, ...withApplications]
}

/** Returns the nodes that the speakers report as lost already, because the node or its speaker is down. */
function listSilentSpeakers({ connection: { facts } }: Site): ReadonlySet<string> {
  const withSpeaker = facts.speakers.values().map(({ node }) => node)
  return new Set([...stoppedSpeakers(facts.speakers), ...withSpeaker.filter((node) => facts.nodes.get(node)?.notReady)])
}

/** Runs the controller's rule for a whole namespace, because it spares a pod that is the last one of any Service. */
function choosePodsByService(
  { backends, connection, facts: { lbClass } }: Site,
  namespace: string,
  dead: string,
  namespaces: readonly string[],
): ReadonlyMap<ServiceKey, readonly PodChoice[]> {
  const slices = backends.slices.get(namespace) ?? []
  const { services, nodes, speakers } = connection.facts
  const byIndex = new Map(slices.map((slice, i) => [`${i}`, slice]))
  // The pods of a LoadBalancer Service are chosen alike whether or not its namespace's ClusterIP Services are covered.
  const facts = { services, applicationServices: new Map(), nodes, speakers, reports: new Map(), slices: byIndex, isStale: false }
  const workloads = backends.workloads && (backends.workloads.get(namespace) ?? [])
  const choices = choosePods(dead, new Set([dead]), facts, { lbClass, namespaces, clusterIpNamespaces: [] }).map((choice) =>
    spareUpdating(choice, workloads),
  )
  const byUid = new Map(choices.map((choice) => [choice.pod.uid, choice]))
  const choicesByService = new Map<ServiceKey, readonly PodChoice[]>()
  for (const { service, backends: pods } of slices) {
    const own = pods.flatMap(({ pod }) => (pod && byUid.get(pod.uid)) ?? [])
    if (own.length > 0) choicesByService.set(service, [...(choicesByService.get(service) ?? []), ...own])
  }
  return choicesByService
}
