/** Whether early marking would take the pods of a dead node out of a Service. The controller's own rule chooses the pods. */
import { choosePods, type ServiceView } from '@clarion/core'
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
    ([node, one]) => node !== dead && sendsHeartbeats(one) && readSwitch(one, 'report-lost-nodes'),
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
  const slices = site.backends.slices.get(view.namespace) ?? []
  const { services, nodes, speakers: speakerPods } = connection.facts
  const facts = {
    services,
    nodes,
    speakers: speakerPods,
    reports: new Map(),
    slices: new Map(slices.map((one, i) => [`${i}`, one])),
    isStale: false,
  }
  const own = new Set(
    slices.flatMap(({ service, backends }) => (service === view.key ? backends.map(({ pod }) => pod?.uid) : [])),
  )
  const pods = choosePods(dead, new Set([dead]), facts, { lbClass: site.facts.lbClass, namespaces }).filter(({ pod }) =>
    own.has(pod.uid),
  )
  const kept = pods.find(({ spared }) => spared !== undefined)
  if (pods.length === 0) return { why: 'its endpoints name no pods to mark' }
  if (kept?.spared === 'NamespaceNotListed')
    return { why: 'marking pods NotReady leaves its namespace out', remedy: `add ${view.namespace} to ${how.namespaces}` }
  return kept && { why: `marking pods NotReady spares ${kept.pod.name}, the last pod of a Service` }
}
