/** Whether early marking would take the pods of a dead node out of a Service. The controller's own rule chooses the pods. */
import { choosePods, type PodChoice, type ServiceKey, type ServiceView } from '@clarion/core'
import { readSwitch, type Site, sendsHeartbeats } from './site.ts'

const FEWEST_SPEAKERS = 3
const WITH_CHART = { turnOn: 'set the chart’s markPodsOfLostNodes.enabled', namespaces: 'markPodsOfLostNodes.namespaces' }
const WITH_MANIFEST = {
  turnOn: 'apply clarion-marking.yaml, or add the kustomize component mark-pods-of-lost-nodes',
  namespaces: 'the controller’s --mark-pods-in',
}

/** Why marking cannot act. Without a remedy it is of no use to this Service. */
export interface Obstacle {
  readonly why: string
  readonly remedy?: string
}

export function findMarkingObstacle(site: Site, view: ServiceView, dead: string): Obstacle | undefined {
  const { speakers, controllers, connection } = site
  const how = speakers.get(dead)?.labels['app.kubernetes.io/instance'] === undefined ? WITH_MANIFEST : WITH_CHART
  const marking = controllers.filter((controller) => readSwitch(controller, 'mark-pods-of-lost-nodes'))
  const [survivor] = marking.filter(({ node }) => node !== dead)
  const reporters = [...speakers].filter(
    ([node, speaker]) => node !== dead && sendsHeartbeats(speaker) && readSwitch(speaker, 'report-lost-nodes'),
  )
  if (speakers.size < FEWEST_SPEAKERS) return { why: 'marking pods NotReady needs three speakers' }
  if (!speakers.has(dead))
    return { why: 'marking pods NotReady needs a speaker on that node', remedy: `run a speaker on ${dead}` }
  if (marking.length === 0) return { why: 'marking pods NotReady is off', remedy: `turn on marking pods NotReady: ${how.turnOn}` }
  if (survivor === undefined)
    return { why: 'the only controller runs there too', remedy: 'run two controllers on different nodes' }
  if (reporters.length < FEWEST_SPEAKERS - 1 || !sendsHeartbeats(speakers.get(dead)))
    return { why: 'the speakers do not report the loss', remedy: 'run all speakers with heartbeats and --report-lost-nodes' }
  if (connection.facts.blockedNodes?.includes(dead))
    return { why: 'the controller cannot probe that node', remedy: 'let the controller’s pods reach TCP port 7946 of all nodes' }

  const namespaces = (survivor.flags.get('mark-pods-in') ?? '').split(',').flatMap((name) => name.trim() || [])
  const place = `${view.namespace} ${dead}`
  const chosen = site.markedPods.get(place) ?? choosePodsByService(site, view.namespace, dead, namespaces)
  site.markedPods.set(place, chosen)
  const pods = chosen.get(view.key) ?? []
  const kept = pods.find(({ spared }) => spared !== undefined)
  if (pods.length === 0) return { why: 'its endpoints name no pods to mark' }
  if (kept?.spared === 'NamespaceNotListed')
    return { why: 'marking pods NotReady leaves its namespace out', remedy: `add ${view.namespace} to ${how.namespaces}` }
  return kept && { why: `marking pods NotReady spares ${kept.pod.name}, the last pod of a Service` }
}

/** A pod can be the last one of another Service, so the rule needs all slices of the namespace. */
function choosePodsByService(
  { backends, connection, facts: { lbClass } }: Site,
  namespace: string,
  dead: string,
  namespaces: readonly string[],
): ReadonlyMap<ServiceKey, readonly PodChoice[]> {
  const slices = backends.slices.get(namespace) ?? []
  const { services, nodes, speakers } = connection.facts
  const byIndex = new Map(slices.map((slice, i) => [`${i}`, slice]))
  const facts = { services, nodes, speakers, reports: new Map(), slices: byIndex, isStale: false }
  const choices = choosePods(dead, new Set([dead]), facts, { lbClass, namespaces })
  const byUid = new Map(choices.map((choice) => [choice.pod.uid, choice]))
  const chosen = new Map<ServiceKey, readonly PodChoice[]>()
  for (const { service, backends: pods } of slices) {
    const own = pods.flatMap(({ pod }) => (pod && byUid.get(pod.uid)) ?? [])
    if (own.length > 0) chosen.set(service, [...(chosen.get(service) ?? []), ...own])
  }
  return chosen
}
