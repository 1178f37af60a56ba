/** Arranges the troubles for "Needs attention", and adds the things that the page cannot see. */

import type { Unread } from '@clarion/cluster'
import {
  type Trouble as Found,
  findTroubles,
  hasOtherAnnouncer,
  isFaulty,
  listLost,
  MOST_NAMED,
  type TroubleKind,
} from '@clarion/diagnosis'
import { isBgpKind } from '@clarion/kinds'
import { type Cell, countOf, type Need } from '@clarion/ui'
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

/** The troubles of one kind, and their sentence in the verdict. */
export interface Problem {
  readonly headline: string
  /** The verdict begins with the lowest: a symptom is more urgent than its cause. */
  readonly urgency: number
  readonly troubles: readonly Trouble[]
}

type Headline = (troubles: readonly Found[], survey: Survey) => string

const counted =
  (one: string, many: string): Headline =>
  ({ length }) =>
    countOf(length, one, many)

/** The most urgent comes first. The other kinds are no problems for `doctor` either. */
const HEADLINES = new Map<TroubleKind, Headline>([
  ['held-release', ({ length }) => `The addresses of ${countOf(length, 'Service')} would be released`],
  ['no-pools', () => 'There are no address pools'],
  ['waiting', counted('Service waits', 'Services wait')],
  ['unanswered', counted('Service is not announced', 'Services are not announced')],
  ['idle', counted('Service has no ready pod', 'Services have no ready pod')],
  ['other-allocator', () => 'Cilium assigns IPs too'],
  ['other-class', counted('Service has no load balancer', 'Services have no load balancer')],
  ['external-ip', counted('Service lists an IP that nobody announces', 'Services list IPs that nobody announces')],
  ['doubled', counted('address has several owners', 'addresses have several owners')],
  ['conflict', counted('address is used by another machine', 'addresses are used by other machines')],
  ['lost', (lost) => (lost.length === 1 ? `Node ${lost[0]?.name} is lost` : `${lost.length} nodes are lost`)],
  ['lost-pods', counted('Service has pods on a lost node', 'Services have pods on a lost node')],
  ['unsteady', counted('node is lost again and again', 'nodes are lost again and again')],
  ['gossip-key', counted('speaker lacks the gossip key', 'speakers lack the gossip key')],
  ['speaker', counted('speaker does not work', 'speakers do not work')],
  ['gossip', counted('speaker is outside gossip', 'speakers are outside gossip')],
  ['heartbeats', counted('speaker misses heartbeats', 'speakers miss heartbeats')],
  ['link', counted('node has a fault', 'nodes have faults')],
  ['refused', counted('request is refused', 'requests are refused')],
  ['configuration', ({ length }) => `The configuration has ${countOf(length, 'fault')}`],
  ['no-leader', () => 'No controller leads'],
  ['controller', () => 'The controller cannot do its work'],
  ['session', (_, survey) => sumUpSessions(survey)],
  ['warning', ({ length }) => `The configuration has ${countOf(length, 'probable mistake')}`],
  ['marking', () => 'Early marking is blocked'],
])

/** The inspection may be older than the speakers' report, so it does not count for a node that has come or gone since. */
export function listTroubles({ inspection, ...survey }: Survey): readonly Found[] {
  const lost = listLost(survey.speakers.nodes)
  const deadNodes = new Set(lost.filter((node) => inspection?.deadNodes?.has(node)))
  const states = inspection?.states?.filter(({ node }) => !lost.includes(node)) ?? []
  return findTroubles({ ...survey, workloads: new Map(), ...inspection, deadNodes, states })
}

/** Causes come before their consequences. */
export function findProblems(survey: Survey, found = listTroubles(survey)): readonly Problem[] {
  const ofTroubles = [...Map.groupBy(found, ({ kind }) => kind)].flatMap(([kind, alike]) => {
    const headline = HEADLINES.get(kind)?.(alike, survey)
    return headline === undefined
      ? []
      : { headline, urgency: [...HEADLINES.keys()].indexOf(kind), troubles: alike.map(showTrouble) }
  })
  const troubles = (survey.inspection?.problems ?? []).map(
    ({ check, message, remedy }): Trouble => ({ name: plain(check), state: 'check failed', message, remedy: remedy ?? '' }),
  )
  const headline = countOf(troubles.length, 'check of doctor fails', 'checks of doctor fail')
  return troubles.length === 0 ? ofTroubles : [...ofTroubles, { headline, urgency: HEADLINES.size, troubles }]
}

function showTrouble({ kind, name, is, state, since = null, message, remedy: whole }: Found): Trouble {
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

function sumUpSessions({ speakers }: Survey): string {
  const faulty = speakers.sessions.filter(isFaulty)
  const how = faulty.every(({ state }) => state === 'Down') ? 'down' : 'not in order'
  return `${countOf(faulty.length, 'BGP session is', 'BGP sessions are')} ${how}`
}

const bindRole = (role: string): string => `bind the role ${role} to your account: docs/command-line.md#rights has the commands`

/** The things that the page cannot see. The role clarion-view omits BGPPeers on purpose, and sessions are known without them. */
export function findDoubts(survey: Survey, found: readonly Found[]): readonly Trouble[] {
  const { unread, client, lease } = survey.connection
  const kinds = [...unread.values()].filter(({ unread: kind }) => kind === 'BGPAdvertisement' || !isBgpKind(kind))
  const ofLease = {
    name: plain('Lease'),
    state: 'not read',
    message: 'you may not get the Lease that names the leading controller',
    remedy: bindRole('clarion-view'),
  }
  const unjudged = found.filter(({ kind, name }) => kind === 'idle-unjudged' && survey.inspection?.workloads?.has(name))
  return [
    ...unjudged.map(showTrouble),
    ...kinds.map(describeUnread),
    ...(client !== undefined && lease === undefined ? [ofLease] : []),
    ...findUnasked(survey),
  ]
}

function describeUnread({ unread, why, message }: Unread): Trouble {
  const about = { name: plain(unread), state: 'not read' }
  if (why === 'Forbidden') return { ...about, message: 'you may not list these objects', remedy: bindRole('clarion-view') }
  if (why === 'Missing') return { ...about, message: 'the API server lacks their CRD', remedy: 'apply manifests/clarion.yaml' }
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
      names: alike.slice(0, MOST_NAMED).map(({ name }) => name),
      others: Math.max(0, alike.length - MOST_NAMED),
      state,
      since: alike.flatMap(({ since }) => since ?? []).sort()[0] ?? null,
      why: message.length > LONGEST_REASON ? `${message.slice(0, LONGEST_REASON)}…` : message,
      helps: remedy,
      command,
    })),
  )
}
