import { countOf } from '@clarion/ui'
import type { Evidence } from '../../evidence/evidence.ts'
import type { ClusterSurvey } from '../../evidence/survey.ts'
import type { PeerSession } from '../../reports/peers.ts'
import { mayBeIntended } from '../../reports/peers.ts'
import { nameNodes } from '../../words/name-nodes.ts'
import { type Finding, ok, skipped } from '../finding.ts'

/** Whether the BGP session has a problem that the operator cannot have intended. */
export const isFaulty = ({ problem }: PeerSession): boolean => problem !== null && !mayBeIntended(problem.why)

/** Reports the BGP sessions with a problem. Those with the same peer and reason become one finding, which names their nodes. */
export function checkSessions({ speakers: { sessions } }: Evidence): readonly Finding[] {
  if (sessions.length > 0 && sessions.every(({ problem }) => problem === null)) return [ok('all reported sessions are up')]
  const groups = Map.groupBy(sessions, ({ peer, problem }) => `${peer} ${problem?.why}`)
  return [...groups.values()].flatMap((group) => {
    const [first] = group
    if (!first?.problem) return []
    const { peer: name, since, detail, problem } = first
    const state = `${first.state.toLowerCase()} on ${nameNodes(group.map(({ node }) => node))}`
    const message = detail === '' ? problem.message : `${problem.message} (${detail})`
    const line = `BGPPeer ${name} on ${group.map(({ node }) => node).join(', ')}: ${message}`
    return isFaulty(first) ? { level: 'problem', name, is: 'peer', state, since, ...problem, message, line } : skipped(line)
  })
}

/** Writes the headline for the web page. It counts sessions, because one finding can stand for many. */
export function sumUpSessions(_: unknown, { speakers }: ClusterSurvey): string {
  const faulty = speakers.sessions.filter(isFaulty)
  const how = faulty.every(({ state }) => state === 'Down') ? 'down' : 'not in order'
  return `${countOf(faulty.length, 'BGP session is', 'BGP sessions are')} ${how}`
}
