import type { Evidence } from '../evidence/evidence.ts'
import type { PeerSession } from '../reports/peers.ts'
import { mayBeMeant } from '../reports/peers.ts'
import { nameNodes } from '../words/name-nodes.ts'
import type { Trouble } from './trouble.ts'

export const isFaulty = ({ problem }: PeerSession): boolean => problem !== null && !mayBeMeant(problem.why)

/** The sessions of one peer that fail for one reason are one trouble. */
export function findSessionTroubles({ speakers }: Evidence): readonly Trouble[] {
  const groups = Map.groupBy(speakers.sessions.filter(isFaulty), ({ peer, problem }) => `${peer} ${problem?.why}`)
  return [...groups.values()].flatMap((alike) => {
    const [first] = alike
    if (!first?.problem) return []
    const { peer: name, since, detail, problem } = first
    const state = `${first.state.toLowerCase()} on ${nameNodes(alike.map(({ node }) => node))}`
    const message = detail === '' ? problem.message : `${problem.message} (${detail})`
    return { kind: 'session', name, is: 'peer', state, since, ...problem, message }
  })
}
