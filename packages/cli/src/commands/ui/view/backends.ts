/** The pods and the events in the details of a Service. */
import type { ServiceView } from '@clarion/core'
import { age, joinEvidence, openLists, readServiceEvents, readServicePods, type ServicePod } from '@clarion/diagnosis'
import { printable } from '@clarion/program/printable'
import type { Cell, Table } from '@clarion/ui'
import { bad, compare, link, plain, soft, tabulate } from './cells.ts'
import type { Survey } from './survey.ts'
import { findNodeStates, listFindings } from './troubles.ts'

const MAX_EVENTS = 8
const LONGEST_EVENT = 600

/** A folder has neither. */
export async function tabulateBackends(view: ServiceView | undefined, survey: Survey): Promise<readonly Table[]> {
  const { client, away } = survey.connection
  if (view === undefined || client === undefined || away !== undefined) return []
  const list = openLists(client)
  const [pods, events] = await Promise.all([readServicePods(view, list), readServiceEvents(view, list)])
  const ofEvents = events
    ?.slice(0, MAX_EVENTS)
    .map(({ at, isWarning, reason, message }) => [
      (isWarning ? bad : plain)(reason),
      soft(`${age(at, Date.now())} ago`),
      plain(printable(message, LONGEST_EVENT)),
    ])
  const explainGap = (kinds: string) => [
    [soft(`They could not be read. This needs permission to list ${kinds} in ${view.namespace}.`)],
  ]
  return [
    tabulate('Pods by node', pods ? listPodRows(pods, survey) : explainGap('EndpointSlices'), (row) => row),
    tabulate('Recent events', ofEvents ?? explainGap('events'), (row) => row),
  ]
}

/** The nodes that need attention come first, because a large Service has several pages. */
function listPodRows(pods: readonly ServicePod[], survey: Survey): readonly (readonly Cell[])[] {
  const { deadNodes } = joinEvidence(survey, survey.inspection)
  const states = findNodeStates(listFindings(survey))
  const heard = new Set(survey.speakers.nodes.flatMap(({ name, version }) => (version === null ? [] : name)))
  const toRow = ({ name, node, state }: ServicePod): readonly Cell[] => {
    const ofPod = [(state === 'ready' ? plain : bad)(state), plain(name)]
    if (node === undefined) return [soft('no node'), ...ofPod]
    if (deadNodes.has(node)) return [{ ...link('node', node), look: 'bad', after: 'lost' }, bad('unreachable'), plain(name)]
    const after = states.get(node) ?? (heard.has(node) ? 'no fault known' : 'not asked')
    return [{ ...link('node', node), after, ...(states.has(node) && { look: 'bad' as const }) }, ...ofPod]
  }
  const isTroubled = ({ node = '' }: ServicePod) => Number(deadNodes.has(node) || states.has(node))
  return pods
    .toSorted((a, b) => isTroubled(b) - isTroubled(a) || compare(a.node ?? '', b.node ?? '') || compare(a.name, b.name))
    .map(toRow)
}
