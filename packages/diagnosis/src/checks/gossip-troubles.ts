/** Finds the troubles between speakers. Only the speakers know them. */
import { describeLosses, type SpeakerState, UNSTEADY_REMEDY } from '@clarion/core'
import { gossipPorts } from '../cluster/gossip-ports.ts'
import { nameSome } from '../cluster/speaker-answers.ts'
import type { Evidence } from '../evidence/evidence.ts'
import { findCause, type Trouble, type TroubleKind } from './trouble.ts'

/** Returns the kind of trouble that would make the check find nothing but its consequences. */
export const whyGossipUnchecked = (found: readonly Trouble[]): TroubleKind | undefined => findCause(found, 'gossip-key')
export const whyHeartbeatsUnchecked = (found: readonly Trouble[]): TroubleKind | undefined =>
  findCause(found, 'gossip-key', 'gossip')

/** The speakers that answered, without those that are not ready or have no carrier. */
export function listFitSpeakers({ states = [] }: Evidence): readonly SpeakerState[] {
  return states.filter(({ missing, links }) => missing.length === 0 && links.items.some(({ carrier }) => carrier))
}

/** Every speaker should have all others among its gossip members. */
export function findGossipTroubles(evidence: Evidence, found: readonly Trouble[]): readonly Trouble[] {
  if (whyGossipUnchecked(found) !== undefined) return []
  const gossiping = listFitSpeakers(evidence).flatMap(({ node, members }) =>
    members?.more === 0 ? { node, members: new Set(members.items) } : [],
  )
  const apart = gossiping.flatMap(({ node, members }) =>
    gossiping.filter((other) => !members.has(other.node)).map((other) => [node, other.node] as const),
  )
  const ports = gossipPorts(evidence.connection.facts.speakers.values())
  const words = {
    state: 'outside gossip',
    message: 'its speaker cannot exchange gossip (memberlist) with other speakers',
    remedy: `open port ${ports}, TCP and UDP, between the nodes in both directions`,
  }
  return findOutsiders(apart).map((name) => ({ kind: 'gossip', name, is: 'node', ...words }))
}

/** Takes pairs of nodes that cannot talk, and returns the nodes that are in the most pairs. Both sides of a pair blame the other. */
export function findOutsiders(pairs: readonly (readonly [string, string])[]): readonly string[] {
  const distinct = new Map(pairs.map((pair) => [pair.toSorted().join(), pair]))
  const counts = Map.groupBy([...distinct.values()].flat(), (node) => node)
  const most = Math.max(...Array.from(counts.values(), ({ length }) => length))
  return [...counts].flatMap(([node, { length }]) => (length === most ? node : [])).sort()
}

const UNHEARD_REMEDY =
  'check their cables, and let EtherType 0x88B5 pass. If the switch isolates the ports of the nodes, each node answers for every address: ' +
  'let these ports reach each other, or set speaker.fastFailureDetection=false (docs/network.md)'

export function findHeartbeatTroubles(evidence: Evidence, found: readonly Trouble[]): readonly Trouble[] {
  const unsteady = evidence.speakers.unsteady.map(({ node: name, count }): Trouble => {
    const words = { state: 'lost again and again', message: describeLosses(count), remedy: UNSTEADY_REMEDY }
    return { kind: 'unsteady', name, is: 'node', ...words }
  })
  if (whyHeartbeatsUnchecked(found) !== undefined) return unsteady
  const fit = listFitSpeakers(evidence)
  const hasSenders = fit.filter(({ heartbeatsFrom }) => heartbeatsFrom !== undefined).length > 1
  const troubled = new Set(found.filter(({ kind }) => kind !== 'marking').map(({ name }) => name))
  const deaf = fit.flatMap(({ node: name, heartbeatsFrom, unheard: all }): readonly Trouble[] => {
    const unheard = all?.items.filter(({ node }) => !troubled.has(node)) ?? []
    const hearsNobody = hasSenders && heartbeatsFrom?.items.length === 0
    if (!hearsNobody && unheard.length === 0) return []
    const links = nameSome([...new Set(unheard.map((one) => one.interface))])
    const whom = hearsNobody ? 'any other node' : `${nameSome([...new Set(unheard.map(({ node }) => node))])} on ${links}`
    const message = `it hears no heartbeats of ${whom}, so failover takes seconds`
    return [
      {
        kind: 'heartbeats',
        name,
        is: 'node',
        state: 'no heartbeats',
        why: 'HeartbeatsNotHeard',
        message,
        remedy: UNHEARD_REMEDY,
      },
    ]
  })
  return [...deaf, ...unsteady]
}
