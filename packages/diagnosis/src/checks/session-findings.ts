import type { ClusterConnection } from '../cluster/connection.ts'
import { listSessions, mayBeMeant } from '../reports/peers.ts'
import { type Finding, ok, problem, skipped } from './finding.ts'

/** One finding for each peer and reason among the reported BGP sessions. */
export function sessionFindings(connection: ClusterConnection): readonly Finding[] {
  const sessions = listSessions(connection)
  const alike = Map.groupBy(sessions, (session) => `${session.peer} ${session.problem?.why}`)
  const findings = [...alike.values()].flatMap((those) => {
    const [first] = those
    if (!first?.problem) return []
    const { why, message, remedy } = first.problem
    const text = `BGPPeer ${first.peer} on ${those.map(({ node }) => node).join(', ')}: ${message}${first.detail && ` (${first.detail})`}`
    return mayBeMeant(why) ? skipped('bgp', text) : problem('bgp', text, remedy)
  })
  return findings.length > 0 || sessions.length === 0 ? findings : [ok('bgp', 'all reported sessions are up')]
}
