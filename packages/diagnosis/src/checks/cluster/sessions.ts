import { findIdlePeers } from '@clarion/core'
import { countOf } from '@clarion/ui'
import type { Evidence } from '../../evidence/evidence.ts'
import type { ClusterSurvey } from '../../evidence/survey.ts'
import type { PeerSession } from '../../reports/peers.ts'
import { IDLE_PEER_REMEDY, mayBeIntended } from '../../reports/peers.ts'
import { nameNodes } from '../../words/name-nodes.ts'
import { type Finding, ok, skipped, warning } from '../finding.ts'

/** The session works, and only a later one may suffer. */
const isOnlyAtRisk = ({ problem }: PeerSession): boolean => problem?.why === 'DefaultHoldTimeRefused'

/** Whether the BGP session has a problem that the operator cannot have intended. */
export const isFaulty = (session: PeerSession): boolean =>
  session.problem !== null && !mayBeIntended(session.problem.why) && !isOnlyAtRisk(session)

export function checkSessions(evidence: Evidence): readonly Finding[] {
  const { sessions } = evidence.speakers
  const findings = [...findSessionFaults(sessions), ...warnOfIdlePeers(evidence)]
  return sessions.length > 0 && findings.length === 0 ? [ok('all reported sessions are up')] : findings
}

/** Reports the BGP sessions with a problem. Those with the same peer and reason become one finding, which names their nodes. */
function findSessionFaults(sessions: readonly PeerSession[]): readonly Finding[] {
  const groups = Map.groupBy(sessions, ({ peer, problem }) => `${peer} ${problem?.why}`)
  return [...groups.values()].flatMap((group) => {
    const [first] = group
    if (!first?.problem) return []
    const { peer: name, since, detail, problem } = first
    const state = `${first.state.toLowerCase()} on ${nameNodes(group.map(({ node }) => node))}`
    const message = detail === '' ? problem.message : `${problem.message} (${detail})`
    const line = `BGPPeer ${name} on ${group.map(({ node }) => node).join(', ')}: ${message}`
    if (isOnlyAtRisk(first)) return { level: 'warning', name, is: 'peer', ...problem, line }
    return isFaulty(first) ? { level: 'problem', name, is: 'peer', state, since, ...problem, message, line } : skipped(line)
  })
}

/** Warns of peers whose sessions are up, but can never carry a route. Such a router looks like a spare, and is none. */
function warnOfIdlePeers({ allocation: { config }, connection, speakers }: Evidence): readonly Finding[] {
  const connected = new Set(speakers.sessions.flatMap(({ peer, state }) => (state === 'Up' ? peer : [])))
  if (config === undefined || connected.size === 0) return []
  return findIdlePeers(config, connection.facts.nodes)
    .filter(({ name }) => connected.has(name))
    .map(({ name }) => {
      const message = 'its sessions are up, but no BGPAdvertisement gives it a route'
      return {
        ...warning(message, IDLE_PEER_REMEDY),
        name,
        is: 'peer',
        state: 'without routes',
        line: `BGPPeer ${name}: ${message}`,
      }
    })
}

/** Writes the headline for the web page. It counts sessions, because one finding can stand for many. */
export function sumUpSessions(_: unknown, { speakers }: ClusterSurvey): string {
  const faulty = speakers.sessions.filter(isFaulty)
  const how = faulty.every(({ state }) => state === 'Down') ? 'down' : 'not in order'
  return `${countOf(faulty.length, 'BGP session is', 'BGP sessions are')} ${how}`
}
