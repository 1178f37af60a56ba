import { ifRead } from '../../cluster/reading.ts'
import { listExposed } from '../../evidence/dead-nodes.ts'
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
  const site = describeSite(connection, config, ifRead(backends) ?? assumeBackends(connection.facts), deadNodes)
  const living = [...connection.facts.nodes.keys()].filter((node) => !deadNodes.has(node))
  const owners = Map.groupBy(speakers.owners, ({ service }) => service)
  return listExposed(evidence, deadNodes).flatMap((view) => {
    const ready = site.backends.ready.get(view.key) ?? []
    const dead = [...deadNodes].filter((node) => ready.some(({ nodeName }) => nodeName === node)).sort()
    const entries = owners.get(view.key)?.flatMap(({ node }) => (node === null || deadNodes.has(node) ? [] : node))
    const outage = predictLostPods(site, view)(dead, entries?.length ? entries : living)
    if (outage === undefined) return []
    const lost = `${nameNodes(dead)} ${dead.length === 1 ? 'is' : 'are'} lost`
    const message = `${lost}, and connections to the pods there fail: ${describeOutage(outage)} (${outage.why})`
    const remedy = `${Number.isFinite(outage.seconds) ? 'wait, or ' : ''}bring the node back. ${SEE_PLAN}`
    return { ...problem(message, remedy), name: view.key, is: 'service', state: 'pods on a lost node' }
  })
}
