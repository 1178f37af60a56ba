import { countOf } from '@clarion/ui'
import type { Evidence } from '../../evidence/evidence.ts'
import type { ClusterSurvey } from '../../evidence/survey.ts'
import type { PeerSession } from '../../reports/peers.ts'
import { mayBeMeant } from '../../reports/peers.ts'
import { nameNodes } from '../../words/name-nodes.ts'
import { type Finding, ok, skipped } from '../finding.ts'

export const isFaulty = ({ problem }: PeerSession): boolean => problem !== null && !mayBeMeant(problem.why)

/** The sessions of one peer that fail for one reason are one finding. */
export function checkSessions({ speakers: { sessions } }: Evidence): readonly Finding[] {
  if (sessions.length > 0 && sessions.every(({ problem }) => problem === null)) return [ok('all reported sessions are up')]
  const groups = Map.groupBy(sessions, ({ peer, problem }) => `${peer} ${problem?.why}`)
  return [...groups.values()].flatMap((alike) => {
    const [first] = alike
    if (!first?.problem) return []
    const { peer: name, since, detail, problem } = first
    const state = `${first.state.toLowerCase()} on ${nameNodes(alike.map(({ node }) => node))}`
    const message = detail === '' ? problem.message : `${problem.message} (${detail})`
    const line = `BGPPeer ${name} on ${alike.map(({ node }) => node).join(', ')}: ${message}`
    return isFaulty(first) ? { level: 'problem', name, is: 'peer', state, since, ...problem, message, line } : skipped(line)
  })
}

export function sumUpSessions(_: unknown, { speakers }: ClusterSurvey): string {
  const faulty = speakers.sessions.filter(isFaulty)
  const how = faulty.every(({ state }) => state === 'Down') ? 'down' : 'not in order'
  return `${countOf(faulty.length, 'BGP session is', 'BGP sessions are')} ${how}`
}
