/**
 * Builds the data of the UI's main page from the cluster's state. Long lists are cut, so that it stays small with many Services.
 */

import {
  areOwnersKnown,
  describeCause,
  hasOtherAnnouncer,
  isFaulty,
  MAX_NAMED,
  type Move,
  type NodeReport,
  nameNodes,
  nodeWithTraffic,
  type OwnerReport,
  type PeerSession,
} from '@clarion/diagnosis'
import {
  type AddressRow,
  type AttentionItem,
  countOf,
  formatCount,
  MAX_CARDS,
  markAsOld,
  type NodeCard,
  type PeerRow,
  type SessionCount,
  type Table,
  type Verdict,
  type View,
} from '@clarion/ui'
import { code, compare, link, soft, tabulate } from './cells.ts'
import { describeMove, isFresh } from './moves.ts'
import { listPools } from './pools.ts'
import type { Survey } from './survey.ts'
import {
  findNodeStates,
  groupTroubles,
  listFindings,
  listHeadlines,
  listProblems,
  listReadFailures,
  listWarnings,
  type Trouble,
} from './troubles.ts'

const MAX_HEADLINES = 3
const MAX_NEEDS_OF_A_KIND = 5
const MAX_MOVES = 12
const MAX_ADDRESSES_ON_CARD = 12
const CARDS_IN_ROW = 3
const ZONE_LABEL = 'topology.kubernetes.io/zone'

/**
 * While the API server is unreachable, this returns `lastView`, marked as "not live", which the page shows in grey, below a banner.
 * A view gets that mark too while no speaker answers.
 */
export function buildView(survey: Survey, lastView: View | undefined, now: number): View {
  const { connection, allocation, speakers } = survey
  const findings = listFindings(survey)
  const warnings = listWarnings(survey, findings)
  const readFailures = listReadFailures(survey)
  const moves = speakers.moves.slice(0, MAX_MOVES)
  const isHistoryCut = speakers.moves.length > MAX_MOVES
  const oldestShownAt = moves.at(-1)?.at ?? null
  const verdict = evaluateCluster(survey, listHeadlines(survey, findings), warnings, readFailures)
  const untestedNote = survey.services.announced.length === 0 ? '' : ' No connection was tested: clarion doctor does that.'
  const view: View = {
    revision: now,
    cluster: connection.place,
    pace: connection.polled.size > 0 ? 'every 10 s' : 'live',
    verdict: { ...verdict, more: verdict.more + untestedNote },
    needs: [...listProblems(findings), warnings, readFailures].flatMap(listNeeds),
    moves: moves.map((move) => describeMove(move, now)),
    movesSince: isHistoryCut ? oldestShownAt : (speakers.movesSince ?? oldestShownAt),
    limits: speakers.notes,
    nodes: listNodes(survey, findNodeStates(findings), now),
    routed: { ...tabulateRouted(survey), rest: { state: 'announced by BGP' } },
    pools: listPools(survey) ?? lastView?.pools ?? [],
    arePoolsOld: allocation.pools === undefined,
    reservations: allocation.reservations,
    quotas: allocation.quotas,
    peers: listPeers(survey),
  }
  if (connection.whyUnreachable === undefined) return markIfSpeakersAreSilent(view, survey)
  const since = new Date(connection.answeredAt ?? now).toISOString()
  const more = `${connection.whyUnreachable} The page shows the last known state.`
  return markAsOld(lastView ?? view, { title: 'Not known since', since, more })
}

function markIfSpeakersAreSilent(view: View, { speakers: { silentSince, unheardSince } }: Survey): View {
  const since = silentSince ?? unheardSince
  if (since === undefined) return view
  const more =
    silentSince === null
      ? 'The page began to ask them then. It shows what they have last reported to the cluster.'
      : 'The nodes are shown as they were then, and the owners as the speakers have last reported them to the cluster.'
  return markAsOld(view, { title: 'No speaker has answered since', since, more })
}

/**
 * Chooses the page's headline. It is green only if the needed kinds were read, the checks have run, and the speakers answer now,
 * or another program announces.
 */
function evaluateCluster(
  survey: Survey,
  headlines: readonly string[],
  warnings: readonly Trouble[],
  readFailures: readonly Trouble[],
): Verdict {
  const { connection, allocation, speakers, services, inspection } = survey
  const hasUnreported = headlines.length === 0 && services.unanswered.length > 0
  // `isBlind`: a kind that the allocator needs is unreadable.
  const isUnchecked = allocation.isBlind || (hasUnreported && !areOwnersKnown(survey))
  if (isUnchecked) return { level: 'unknown', title: 'Not known', more: 'Objects that the verdict needs cannot be read.' }
  const summary = sumUpServices(services.announced.length, allocation.services.length, speakers.isLive)
  const idleNote =
    services.idle.length === 0 ? '' : ` ${countOf(services.idle.length, 'Service has', 'Services have')} no ready pod.`
  // The owners of both sides of a split count as announcing, so the summary would claim too much.
  const doubt = speakers.undecided && 'It is not known which nodes the clients reach'
  if (headlines.length > 0)
    return { level: 'bad', title: `${headlines.slice(0, MAX_HEADLINES).join('. ')}.`, more: `${doubt ?? summary}.` }
  if (doubt !== undefined) return { level: 'unknown', title: doubt, more: `The LAN is split.${idleNote}` }
  // No check calls these an outage, as while another load balancer may announce them.
  if (hasUnreported) return { level: 'unknown', title: summary, more: `No speaker reports the others yet.${idleNote}` }
  const isInspected = inspection !== undefined && services.idle.every(({ key }) => inspection.workloads.has(key))
  if (!isInspected) return { level: 'unknown', title: summary, more: `Some checks have not run yet.${idleNote}` }
  if (warnings.length > 0) return { level: 'unknown', title: summary, more: `Something may need attention.${idleNote}` }
  if (hasOtherAnnouncer(connection) && readFailures.length === 0)
    return {
      level: 'well',
      title: 'No Service waits for an address',
      more: `Another program announces the addresses.${idleNote}`,
    }
  if (!speakers.isLive)
    return {
      level: 'unknown',
      title: summary,
      more: `No speaker can be asked, so this is their last report to the cluster.${idleNote}`,
    }
  if (readFailures.length > 0)
    return { level: 'unknown', title: summary, more: `A part of the cluster cannot be checked.${idleNote}` }
  return { level: 'well', title: summary, more: `Nothing waits.${idleNote}` }
}

function sumUpServices(announced: number, all: number, isLive: boolean): string {
  if (all === 0) return 'No Service asks for an address'
  const whole = all === 1 ? 'The only Service' : `All ${formatCount(all)} Services`
  const subject = announced === all ? whole : `${formatCount(announced)} of ${countOf(all, 'Service')}`
  const isOne = announced === 1 || all === 1
  return isLive ? `${subject} ${isOne ? 'is' : 'are'} announced` : `${subject} ${isOne ? 'is' : 'are'} reported as announced`
}

/**
 * Turns the troubles of one kind into entries of "Needs attention". Surplus entries are merged into one, so that they cannot push
 * other kinds off the page.
 */
function listNeeds(troubles: readonly Trouble[]): readonly AttentionItem[] {
  const needs = groupTroubles(troubles)
  if (needs.length <= MAX_NEEDS_OF_A_KIND) return needs
  const surplus = needs.slice(MAX_NEEDS_OF_A_KIND - 1)
  const names = surplus.flatMap((need) => need.names).slice(0, MAX_NAMED)
  const others = surplus.reduce((sum, need) => sum + need.names.length + need.others, 0) - names.length
  const words = { why: `there are ${formatCount(surplus.length)} further reasons`, helps: 'open a name, or run clarion doctor' }
  return [...needs.slice(0, MAX_NEEDS_OF_A_KIND - 1), { names, others, state: '', since: null, ...words }]
}

function listNodes({ connection, speakers }: Survey, states: ReadonlyMap<string, string>, now: number): readonly NodeCard[] {
  const ownersByNode = Map.groupBy(speakers.owners, nodeWithTraffic)
  const sessionsByNode = Map.groupBy(speakers.sessions, ({ node }) => node)
  const reports = new Map(speakers.nodes.map((node) => [node.name, node]))
  const names = [...new Set([...reports.keys(), ...ownersByNode.keys()])].filter((name) => name !== null)
  const recentMoves = speakers.moves.filter((move) => isFresh(move, now))
  // More rows of cards get fewer addresses each, so that all nodes stay on the first screen.
  const maxAddresses = MAX_ADDRESSES_ON_CARD / Math.ceil(names.length / CARDS_IN_ROW)
  return names.sort(compare).map((name) => {
    const report = reports.get(name)
    const sessions = sessionsByNode.get(name)
    const byAddress = Map.groupBy(ownersByNode.get(name) ?? [], ({ address }) => address)
    return {
      name,
      zone: connection.facts.nodes.get(name)?.labels.get(ZONE_LABEL) ?? null,
      links: report === undefined ? '' : describeLinks(report),
      isCordoned: connection.facts.nodes.get(name)?.unschedulable === true,
      isLost: report !== undefined && report.lost !== null,
      trouble: states.get(name) ?? null,
      sessions: sessions === undefined ? null : countSessions(sessions),
      count: byAddress.size,
      rows: names.length > MAX_CARDS ? [] : listAddresses(name, byAddress, recentMoves).slice(0, maxAddresses),
    }
  })
}

function describeLinks({ links, standIns }: NodeReport): string {
  if (standIns.length > 0) return `speaker restarts; proxy ARP by ${nameNodes(standIns)}`
  const used = links.filter(({ carrier }) => carrier).map(({ name }) => name)
  return used.length > MAX_NAMED ? countOf(used.length, 'interface') : used.join(', ')
}

/** Lists a node's addresses, first those that have recently moved there. */
function listAddresses(
  node: string,
  byAddress: ReadonlyMap<string, readonly OwnerReport[]>,
  recentMoves: readonly Move[],
): readonly AddressRow[] {
  const arrivals = recentMoves.toReversed().flatMap(({ addresses }) => addresses.filter(({ to }) => to === node))
  const cameFrom = new Map(arrivals.map(({ address, from }) => [address, from]))
  return Array.from(byAddress, ([address, owners]) => ({
    address,
    services: [...new Set(owners.map(({ service }) => service))],
    from: cameFrom.get(address) ?? null,
  })).sort((a, b) => Number(a.from === null) - Number(b.from === null) || compare(a.address, b.address))
}

/** Has a row for each Service, because "and 3 more" links to the table of Services. */
function tabulateRouted({ speakers }: Survey): Table {
  const routed = speakers.owners.filter(({ from }) => from === 'bgp')
  const toRow = ([service, owners]: [string, readonly OwnerReport[]]) => [
    code(owners.map(({ address }) => address).join(', ')),
    link('service', service),
    soft([...new Set(owners.map(describeCause))].join(', ')),
  ]
  return tabulate('Announced only by BGP', [...Map.groupBy(routed, ({ service }) => service)], toRow, MAX_ADDRESSES_ON_CARD)
}

const countSessions = (sessions: readonly PeerSession[]): SessionCount => ({
  up: sessions.filter(({ state }) => state === 'Up').length,
  all: sessions.length,
  isBad: sessions.some(isFaulty),
})

function describeRouter(name: string, { allocation }: Survey): string {
  const peer = allocation.config?.bgp?.peers.find((candidate) => candidate.name === name)
  if (peer === undefined) return ''
  const { at, peerASN } = peer
  if ('address' in at) return `${at.address}, AS ${peerASN}`
  if ('interface' in at) return `${at.interface}, AS ${peerASN}`
  return `${at.gateway} gateway, AS ${peerASN}`
}

const listPeers = (survey: Survey): readonly PeerRow[] =>
  Array.from(
    Map.groupBy(survey.speakers.sessions, ({ peer }) => peer),
    ([name, sessions]) => ({ name, router: describeRouter(name, survey), ...countSessions(sessions) }),
  ).sort((a, b) => Number(b.isBad) - Number(a.isBad) || a.up / a.all - b.up / b.all)
