import { type Move, nameNodes } from '@clarion/diagnosis'
import { countOf, type MoveRow } from '@clarion/ui'

/** The UI highlights a move of addresses between nodes for this long. */
const FRESH_MS = 10 * 60_000

export const isFresh = ({ at }: Move, now: number): boolean => now - Date.parse(at) < FRESH_MS

export function describeMove(move: Move, now: number): MoveRow {
  const { id, at, to, outageMs, isUnconfirmed, addresses } = move
  const services = [...new Set(addresses.map(({ service }) => service))]
  const others = services.length > 1 ? ` and ${countOf(services.length - 1, 'more Service')}` : ''
  return {
    id,
    at,
    what: describeCause(move),
    to: `${services[0]}${others} went to ${nameNodes(to)}${isUnconfirmed ? ', if clients could reach it' : ''}`,
    outage: describeOutage(outageMs),
    isFresh: isFresh(move, now),
  }
}

export const describeOutage = (ms: number | null): string | null => (ms === null ? null : `${(ms / 1_000).toFixed(2)} s outage`)

function describeCause({ because, from, to }: Move): string {
  switch (because) {
    case 'MemberLost':
      return `${nameNodes(from)} was lost`
    case 'HolderUnhealthy':
      return `${nameNodes(from)} was unhealthy`
    case 'PodsTerminating':
      return `The pods on ${nameNodes(from)} were terminating`
    case 'StandInTimeUp':
      return `The speaker of ${nameNodes(from)} stayed away`
    case 'MemberLeft':
      return `${nameNodes(from)} left, as planned`
    case 'BetterCandidate':
    case 'MemberJoined':
    case 'Started':
    case 'LinksBack':
      return `${nameNodes(to)} ranks higher, and took over`
    default:
      return `${nameNodes(from)} handed over`
  }
}
