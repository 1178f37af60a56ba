/** Builds the tables of pods and events for the details of a Service. */
import type { ServiceView } from '@clarion/core'
import { age, joinEvidence, openLists, readServiceEvents, readServicePods, type ServicePod } from '@clarion/diagnosis'
import { printable } from '@clarion/program/printable'
import type { Cell, Table } from '@clarion/ui'
import { bad, compare, link, plain, soft, tabulate } from './cells.ts'
import type { Survey } from './survey.ts'
import { findNodeStates, listFindings } from './troubles.ts'

const MAX_EVENTS = 8
const MAX_EVENT_CHARS = 600

/** Returns no tables while the API server is unreachable, or for a folder-based cluster, which has neither pods nor events. */
export async function tabulateBackends(service: ServiceView | undefined, survey: Survey): Promise<readonly Table[]> {
  const { client, whyUnreachable } = survey.connection
  if (service === undefined || client === undefined || whyUnreachable !== undefined) return []
  const list = openLists(client)
  const [pods, events] = await Promise.all([readServicePods(service, list), readServiceEvents(service, list)])
  const eventRows = events
    ?.slice(0, MAX_EVENTS)
    .map(({ at, isWarning, reason, message }) => [
      (isWarning ? bad : plain)(reason),
      soft(`${age(at, Date.now())} ago`),
      plain(printable(message, MAX_EVENT_CHARS)),
    ])
  const unreadableRows = (kinds: string) => [
    [soft(`They could not be read. This needs permission to list ${kinds} in ${service.namespace}.`)],
  ]
  return [
    tabulate('Pods by node', pods ? listPodRows(pods, survey) : unreadableRows('EndpointSlices'), (row) => row),
    tabulate('Recent events', eventRows ?? unreadableRows('events'), (row) => row),
  ]
}

/** Lists the pods on troubled nodes first, so that they are on the first page even for a large Service. */
function listPodRows(pods: readonly ServicePod[], survey: Survey): readonly (readonly Cell[])[] {
  const { deadNodes } = joinEvidence(survey, survey.inspection)
  const nodeStates = findNodeStates(listFindings(survey))
  const nodesWithReport = new Set(survey.speakers.nodes.flatMap(({ name, version }) => (version === null ? [] : name)))
  const toRow = ({ name, node, state }: ServicePod): readonly Cell[] => {
    const podCells = [(state === 'ready' ? plain : bad)(state), plain(name)]
    if (node === undefined) return [soft('no node'), ...podCells]
    if (deadNodes.has(node)) return [{ ...link('node', node), look: 'bad', after: 'lost' }, bad('unreachable'), plain(name)]
    const after = nodeStates.get(node) ?? (nodesWithReport.has(node) ? 'no fault known' : 'not asked')
    return [{ ...link('node', node), after, ...(nodeStates.has(node) && { look: 'bad' as const }) }, ...podCells]
  }
  const isTroubled = ({ node = '' }: ServicePod) => Number(deadNodes.has(node) || nodeStates.has(node))
  return pods
    .toSorted((a, b) => isTroubled(b) - isTroubled(a) || compare(a.node ?? '', b.node ?? '') || compare(a.name, b.name))
    .map(toRow)
}
