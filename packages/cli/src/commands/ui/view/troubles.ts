/** Lists the troubles that need attention. Reasons and remedies are those of `explain` and `peers`. */
import { describeLosses, readUnanswered, type ServiceView, standingRemedy, UNSTEADY_REMEDY } from '@clarion/core'
import { isBgpKind, type Unread } from '@clarion/kube'
import { type Cell, countOf, type Need } from '@clarion/ui'
import { mayBeMeant } from '../../doctor/session-findings.ts'
import { computedPart } from '../../explain/announcement-part.ts'
import { bgpPart } from '../../explain/bgp-part.ts'
import { whyNotYet } from '../../explain/explain-service.ts'
import { usesLayer2 } from '../../explain/explanation.ts'
import { remedyFor } from '../../explain/remedies.ts'
import type { PeerSession } from '../../peers/peers.ts'
import { code, link, MOST_NAMED, nameNodes, plain } from './cells.ts'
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
  readonly troubles: readonly Trouble[]
}

/** An election costs a hash for each node, so further Services wait for the reason that their speakers write. */
const MOST_ELECTIONS = 100
/** A Service in a folder without a creationTimestamp gets one in 1970. */
const EARLIEST_CREATION = Date.UTC(2000)
const UNREPORTED = { message: 'no speaker reports that it answers', remedy: 'open the Service to see the standing of each node' }

const FINDERS = [
  findHeldRelease,
  findNoPools,
  findWaiting,
  findUnanswered,
  findDoubled,
  findLost,
  findUnsteady,
  findUnfit,
  findRefused,
  findFaults,
  findNoLeader,
  findSessionsDown,
]

/** The most urgent comes first. */
export const findProblems = (survey: Survey): readonly Problem[] =>
  FINDERS.map((find) => find(survey)).filter(({ troubles }) => troubles.length > 0)

const counted = (troubles: readonly Trouble[], one: string, many: string): Problem => ({
  headline: countOf(troubles.length, one, many),
  troubles,
})

function findHeldRelease({ allocation: { pools, blocked } }: Survey): Problem {
  const { message = '', remedy: whole = '' } = pools?.held ?? {}
  const [remedy = '', command = ''] = whole.split(/ (?=kubectl )/)
  const keys = pools === undefined ? [] : [...(blocked?.lost.keys() ?? [])]
  return {
    headline: `The addresses of ${countOf(keys.length, 'Service')} would be released`,
    troubles: keys.map((key) => ({ name: link('service', key), state: 'release held', message, remedy, command })),
  }
}

function findNoPools({ connection: { namespace }, allocation }: Survey): Problem {
  const words = { message: 'no Service can get an address', remedy: remedyFor({ why: 'NoPools' }, namespace) }
  const troubles = allocation.pools?.rows.length === 0 ? [{ name: plain('Address pools'), state: 'none', ...words }] : []
  return { headline: 'There are no address pools', troubles }
}

function findWaiting({ connection, allocation, services }: Survey): Problem {
  const unwritten = { message: whyNotYet(connection), remedy: 'if this lasts, read the log of the controller' }
  const troubles = (allocation.isBlind ? [] : services.waiting).map(({ key, created }) => ({
    name: link('service', key),
    ...(created > EARLIEST_CREATION
      ? { state: 'no address, age', since: new Date(created).toISOString() }
      : { state: 'no address' }),
    ...(allocation.refusals.get(key) ?? unwritten),
  }))
  return counted(troubles, 'Service waits', 'Services wait')
}

/** Such a Service keeps its address for now. Without pools the rules refuse every Service, and that has an entry of its own. */
function findRefused({ allocation: { services, refusals, pools } }: Survey): Problem {
  const troubles = (pools === undefined ? [] : services).flatMap(({ key, ips }) => {
    const reason = ips.length > 0 ? refusals.get(key) : undefined
    if (reason === undefined || reason.why === 'MassReleaseHeld') return []
    return { name: link('service', key), state: 'request refused', ...reason }
  })
  return counted(troubles, 'request is refused', 'requests are refused')
}

function findUnanswered({ connection, allocation, services, speakers }: Survey): Problem {
  const { facts, unread, settings } = connection
  const options = { lbClass: settings.lbClass, ignoreExcludeLB: settings.ignoreExcludeLb, at: '' }
  const readReported = ({ key, announcedCondition }: ServiceView) =>
    readUnanswered(
      facts.announced.get(key)?.find(({ unanswered }) => unanswered)?.unanswered ?? announcedCondition?.message ?? '',
    )
  const computeReason = (view: ServiceView, i: number) => {
    if (i >= MOST_ELECTIONS || allocation.isBlind) return null
    const announcement = computedPart(view.key, connection, allocation, options)
    const bgp = bgpPart(view, connection, allocation, options)
    return usesLayer2({ bgp, announcement }) ? announcement.no : bgp?.no
  }
  const areOwnersKnown = speakers.isLive || !unread.has('ServiceL2Status')
  const troubles = (areOwnersKnown ? services.unanswered : []).map((view, i) => ({
    name: link('service', view.key),
    state: 'not announced',
    ...(readReported(view) ?? computeReason(view, i) ?? UNREPORTED),
  }))
  return counted(troubles, 'Service is not announced', 'Services are not announced')
}

function findDoubled({ speakers }: Survey): Problem {
  const troubles = speakers.disagreements.map(({ address, nodes }) => ({
    name: code(address),
    state: 'several owners',
    message: `${nameNodes(nodes)} answer at the same time`,
    remedy: 'see why their speakers do not hear each other: clarion doctor',
  }))
  return counted(troubles, 'address has several owners', 'addresses have several owners')
}

function findLost({ speakers }: Survey): Problem {
  const troubles = speakers.nodes.flatMap(({ name, lost, links }) => {
    if (lost === null) return []
    const isCut = links.some(({ carrier }) => carrier === false) && !links.some(({ carrier }) => carrier)
    const words = isCut
      ? { message: 'none of its interfaces has a carrier', remedy: standingRemedy('LinksCut') }
      : { message: 'the other nodes do not hear its speaker', remedy: standingRemedy('NoSpeaker') }
    return { name: link('node', name), state: lost.since === null ? 'lost' : 'lost for', since: lost.since, ...words }
  })
  return {
    headline: troubles.length === 1 ? `Node ${troubles[0]?.name.text} is lost` : `${troubles.length} nodes are lost`,
    troubles,
  }
}

function findUnsteady({ speakers }: Survey): Problem {
  const troubles = speakers.unsteady.map(({ node, count }) => ({
    name: link('node', node),
    state: 'lost again and again',
    message: describeLosses(count),
    remedy: UNSTEADY_REMEDY,
  }))
  return counted(troubles, 'node is lost again and again', 'nodes are lost again and again')
}

function findUnfit({ speakers }: Survey): Problem {
  const troubles = speakers.nodes
    .filter(({ lost }) => lost === null)
    .flatMap(({ name: node, links, missing }) => {
      const name = link('node', node)
      const dark = links.filter(({ carrier }) => carrier === false).map((one) => one.name)
      const remedy = `${standingRemedy('LinksCut')}, or exclude an unused interface in the ConfigMap metallb-excludel2`
      if (dark.length > 0) return { name, state: 'link down', message: `there is no carrier on ${dark.join(', ')}`, remedy }
      if (missing.length === 0) return []
      return {
        name,
        state: 'speaker not ready',
        message: missing.join(', '),
        remedy: 'if this lasts, read the log of its speaker',
      }
    })
  return counted(troubles, 'node has a fault', 'nodes have faults')
}

function findFaults({ connection, allocation: { faults, bgpFaults, isBlind } }: Survey): Problem {
  const remedy = 'correct it: docs/reference.md#configuration-faults lists each fault with its remedy'
  const refused = isBlind ? [] : [...faults, ...bgpFaults]
  const troubles = [
    ...refused.map(({ object, message }) => ({ name: plain(object), state: 'refused', message, remedy })),
    ...connection.facts.faults.map(({ where, message }) => ({ name: plain(where), state: 'unreadable', message, remedy })),
  ]
  return { headline: `The configuration has ${countOf(troubles.length, 'fault')}`, troubles }
}

function findNoLeader({ connection: { lease, namespace } }: Survey): Problem {
  const message = 'no controller renews the Lease, so new Services get no address'
  const remedy = `see why its pod does not run: kubectl -n ${namespace} get pods`
  const troubles =
    lease === 'absent' || lease?.holder === '' ? [{ name: plain('Controller'), state: 'absent', message, remedy }] : []
  return { headline: 'No controller leads', troubles }
}

export const isFaulty = ({ problem }: PeerSession): boolean => problem !== null && !mayBeMeant(problem.why)

function findSessionsDown({ speakers }: Survey): Problem {
  const faulty = speakers.sessions.filter(isFaulty)
  const troubles = [...Map.groupBy(faulty, ({ peer, problem }) => `${peer} ${problem?.why}`).values()].flatMap((alike) => {
    const [first] = alike
    if (!first?.problem) return []
    const state = `${first.state.toLowerCase()} on ${nameNodes(alike.map(({ node }) => node))}`
    return {
      name: link('peer', first.peer),
      state: first.since === null ? state : `${state} for`,
      since: first.since,
      ...first.problem,
      message: first.detail === '' ? first.problem.message : `${first.problem.message} (${first.detail})`,
    }
  })
  const how = faulty.every(({ state }) => state === 'Down') ? 'down' : 'not in order'
  return { headline: `${countOf(faulty.length, 'BGP session is', 'BGP sessions are')} ${how}`, troubles }
}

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
  return [...kinds.map(describeUnread), ...(client !== undefined && lease === undefined ? [ofLease] : []), ...findUnasked(survey)]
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
  if (unread.has('Pod')) return []
  if (isForbidden)
    return [{ ...all, message: `you may not forward ports of pods in ${namespace}`, remedy: bindRole('clarion-ask-speakers') }]
  if (!isLive && nodes.length + silent.length === 0)
    return [{ ...all, message: 'no pod of a speaker was found', remedy: 'start the speakers, or check --speaker-labels' }]
  const excused = new Set(nodes.filter(({ lost, standIns }) => lost !== null || standIns.length > 0).map(({ name }) => name))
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
