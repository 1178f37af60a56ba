/** Arranges the findings for "Needs attention", and adds the things that the page cannot see. */

import type { Unread } from '@clarion/cluster'
import {
  adviseOnMissingCrd,
  arrangeByCause,
  CHECKS,
  type Found,
  hasOtherAnnouncer,
  isProblem,
  joinEvidence,
  MAX_NAMED,
  runChecks,
  URGENCIES,
} from '@clarion/diagnosis'
import { isBgpKind } from '@clarion/kinds'
import type { Cell, Need } from '@clarion/ui'
import { code, link, plain } from './cells.ts'
import type { Survey } from './survey.ts'

export interface Trouble {
  readonly name: Cell
  readonly state: string
  readonly since?: string | null
  readonly message: string
  readonly remedy: string
  readonly command?: string
}

export const listFindings = (survey: Survey): readonly Found[] => runChecks(joinEvidence(survey, survey.inspection))

/** The state of each node about which a check has something to say. Its first finding counts, because that explains the others. */
export const findNodeStates = (found: readonly Found[]): ReadonlyMap<string, string> =>
  new Map(found.toReversed().flatMap(({ is, name, state }) => (is === 'node' && name && state ? [[name, state]] : [])))

/** The sentences of the verdict, the most urgent first. */
export function listHeadlines(survey: Survey, found: readonly Found[]): readonly string[] {
  const byKind = [...Map.groupBy(found.filter(isProblem), ({ kind }) => kind)]
  return URGENCIES.flatMap((wanted) =>
    byKind.flatMap(([kind, problems]) => {
      const [urgency, write] = CHECKS[kind].headline ?? ['risk', () => `The check ${CHECKS[kind].check} fails`]
      return urgency === wanted ? write(problems, survey) : []
    }),
  )
}

/** Each group has the problems of one kind, and follows the group of its cause. */
export const listProblems = (found: readonly Found[]): readonly (readonly Trouble[])[] =>
  arrangeByCause(found.filter(isProblem)).map((group) => group.map(showTrouble))

function showTrouble({
  kind,
  name = CHECKS[kind].check,
  is,
  state = '',
  since = null,
  message,
  remedy: own,
  causes: [cause],
}: Found): Trouble {
  const whole = cause ? `solve its cause first: ${cause.name}, ${cause.state}` : (own ?? '')
  const [remedy = '', command] = kind === 'held-release' ? whole.split(/ (?=kubectl )/) : [whole]
  return {
    name: is === undefined ? plain(name) : is === 'address' ? code(name) : link(is, name),
    state: since === null ? state : `${state}${kind === 'waiting' ? ', age' : ' for'}`,
    since,
    message,
    remedy,
    ...(command !== undefined && { command }),
  }
}

/** The findings that are no problems, and yet have a fix. A workload that was not read yet is left out. */
export const listWarnings = ({ inspection }: Survey, found: readonly Found[]): readonly Trouble[] =>
  found
    .filter(
      (finding) =>
        !isProblem(finding) &&
        finding.remedy !== null &&
        (finding.kind !== 'idle' || inspection?.workloads.has(finding.name ?? '')),
    )
    .map(showTrouble)

const bindRole = (role: string): string => `bind the role ${role} to your account: docs/command-line.md#rights has the commands`

/** The things that the page cannot see. The role clarion-view omits BGPPeers on purpose, and sessions are known without them. */
export function findDoubts(survey: Survey): readonly Trouble[] {
  const { unread, client, lease } = survey.connection
  const kinds = [...unread.values()].filter(({ unread: kind }) => kind === 'BGPAdvertisement' || !isBgpKind(kind))
  const ofLease = {
    name: plain('Lease'),
    state: 'not read',
    message: 'you may not get the Lease that names the leading controller',
    remedy: bindRole('clarion-view'),
  }
  return [
    ...kinds.map((failure) => describeUnread(failure, survey)),
    ...(client !== undefined && lease === undefined ? [ofLease] : []),
    ...findUnasked(survey),
  ]
}

function describeUnread({ unread, why, message }: Unread, { connection }: Survey): Trouble {
  const about = { name: plain(unread), state: 'not read' }
  if (why === 'Forbidden') return { ...about, message: 'you may not list these objects', remedy: bindRole('clarion-view') }
  if (why === 'Missing')
    return {
      ...about,
      message: 'the API server lacks their CRD',
      remedy: adviseOnMissingCrd(unread, connection.installation?.programs),
    }
  return { ...about, message, remedy: 'wait: the list is requested again' }
}

function findUnasked({ connection, speakers: { isForbidden, isLive, silent, nodes } }: Survey): readonly Trouble[] {
  const { namespace, unread, client } = connection
  const all = { name: plain('Speakers'), state: 'not asked' }
  if (unread.has('Pod') || hasOtherAnnouncer(connection)) return []
  if (isForbidden)
    return [{ ...all, message: `you may not forward ports of pods in ${namespace}`, remedy: bindRole('clarion-ask-speakers') }]
  if (!isLive && nodes.length + silent.length === 0)
    return [{ ...all, message: 'no pod of a speaker was found', remedy: 'start the speakers, or check --speaker-labels' }]
  const excused = new Set(nodes.filter(({ lost, standIns }) => lost !== null || standIns.length > 0).map(({ name }) => name))
  for (const { node, stoppedBy } of connection.facts.speakers.values()) if (stoppedBy !== undefined) excused.add(node)
  const remedy =
    client === undefined
      ? 'run clarion ui on a machine with a speaker'
      : 'check that the pod of the speaker runs, and that the API server reaches its kubelet'
  return silent
    .filter(({ from }) => !excused.has(from))
    .map(({ from, failure }) => ({ name: plain(from), state: 'speaker does not answer', message: failure, remedy }))
}

/** A reason may quote an annotation of any length. */
const LONGEST_REASON = 600

/** Troubles with the same words become one entry, with the time of the oldest. */
export function groupTroubles(troubles: readonly Trouble[]): readonly Need[] {
  const groups = Map.groupBy(troubles, ({ state, message, remedy }) => `${state} ${message} ${remedy}`)
  return [...groups.values()].flatMap((alike) =>
    alike.slice(0, 1).map(({ state, message, remedy, command }) => ({
      names: alike.slice(0, MAX_NAMED).map(({ name }) => name),
      others: Math.max(0, alike.length - MAX_NAMED),
      state,
      since: alike.flatMap(({ since }) => since ?? []).sort()[0] ?? null,
      why: message.length > LONGEST_REASON ? `${message.slice(0, LONGEST_REASON)}…` : message,
      helps: remedy,
      command,
    })),
  )
}
