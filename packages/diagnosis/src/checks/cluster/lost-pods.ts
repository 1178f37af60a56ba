import { ifRead } from '../../cluster/reading.ts'
import { listServicesOnDeadNodes } from '../../evidence/dead-nodes.ts'
import type { Evidence } from '../../evidence/evidence.ts'
import { describeOutage } from '../../prediction/outage.ts'
import { predictLostPods } from '../../prediction/predict.ts'
import { assumeBackends } from '../../prediction/read-backends.ts'
import { describeSite } from '../../prediction/site.ts'
import { nameNodes } from '../../words/name-nodes.ts'
import { type Finding, problem } from '../finding.ts'

const SEE_PLAN = 'clarion plan --node-failure shows how to shorten such outages (docs/layer2.md#when-a-node-dies)'

/** Finds the Services that still send connections to a dead node. The prediction says how many, and for how long. */
export function findLostPods(evidence: Evidence): readonly Finding[] {
  const { connection, allocation, speakers, deadNodes, backends } = evidence
  if (deadNodes.size === 0) return []
  const config = allocation.config ?? { pools: [], l2Advertisements: [], bgp: undefined }
  // The dead nodes are modelled as still alive, so that the prediction can simulate their death.
  const site = describeSite(connection, config, ifRead(backends) ?? assumeBackends(connection.facts), deadNodes)
  const livingNodes = [...connection.facts.nodes.keys()].filter((node) => !deadNodes.has(node))
  const owners = Map.groupBy(speakers.owners, ({ service }) => service)
  return listServicesOnDeadNodes(evidence, deadNodes).flatMap((service) => {
    const readyEndpoints = site.backends.ready.get(service.key) ?? []
    const deadPodNodes = [...deadNodes].filter((node) => readyEndpoints.some(({ nodeName }) => nodeName === node)).sort()
    const livingOwners = owners.get(service.key)?.flatMap(({ node }) => (node === null || deadNodes.has(node) ? [] : node))
    // Traffic enters at the IP's owner. Without a living owner, as with BGP, it is assumed to enter at every living node.
    const outage = predictLostPods(site, service)(deadPodNodes, livingOwners?.length ? livingOwners : livingNodes)
    if (outage === undefined) return []
    const lost = `${nameNodes(deadPodNodes)} ${deadPodNodes.length === 1 ? 'is' : 'are'} lost`
    const message = `${lost}, and connections to the pods there fail: ${describeOutage(outage)} (${outage.why})`
    const remedy = `${Number.isFinite(outage.seconds) ? 'wait, or ' : ''}bring the node back. ${SEE_PLAN}`
    return { ...problem(message, remedy), name: service.key, is: 'service', state: 'pods on a lost node' }
  })
}
