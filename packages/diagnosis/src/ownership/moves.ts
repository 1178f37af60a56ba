/** Tells the moves that clients have seen from those that only a speaker believes in. */
import type { AddressMove } from '@clarion/core'
import { parseIp } from '@clarion/inet'
import type { ClusterConnection } from '../cluster/connection.ts'
import type { Absences } from './absences.ts'
import type { Testimony } from './testimony.ts'

export const isFalseMove = (move: AddressMove, absences: Absences, connection: ClusterConnection): boolean =>
  isMoveToCutOffNode(move, absences) ||
  isFirstPlacement(move, connection) ||
  isDeletion(move, connection) ||
  isDeclined(move, connection)

/**
 * Whether the move happened only in the eyes of a node that was cut off, and so took all IPs. Its speaker withdraws such a move when
 * the cut ends. Until then the other speakers show the cut, or the former owner shows that it has had the IP throughout.
 */
function isMoveToCutOffNode({ address, from, to, at, doubt }: AddressMove, { missed, gone, cutOff, heard }: Absences): boolean {
  if (doubt === 'Withdrawn') return true
  if (doubt === 'Unconfirmed' && cutOff.has(to)) return true
  const takerLostAt = missed.get(to) ?? null
  const isTakerSuspect = doubt === 'Unconfirmed' || (takerLostAt !== null && takerLostAt <= at && !missed.has(from))
  return isTakerSuspect && !gone.has(from) && hasServedSince(heard.get(from), address, at)
}

/** Whether the node has had the IP since before `time`. That proves nothing if it doubts that clients reach it. */
function hasServedSince(testimony: Testimony | undefined, address: string, time: string): boolean {
  const report = testimony?.addresses.get(address)
  if (testimony === undefined || report?.owner !== testimony.speaker.node || report.since >= time) return false
  const interfaces = report.subnetInterfaces ?? report.interfaces
  return testimony.speaker.links.some(({ name, reachesClients }) => interfaces.includes(name) && reachesClients !== false)
}

/**
 * A new Service has found its owner within this time: its creation time has whole seconds, the controller needs a moment, and the
 * best candidate then has 3 s to take the IP.
 */
const PLACED_WITHIN_MS = 10_000

/**
 * Whether the move only took a new IP to its best candidate. Speakers omit such moves themselves, unless they have just started.
 */
function isFirstPlacement({ service, at, because }: AddressMove, { facts }: ClusterConnection): boolean {
  const ageMs = Date.parse(at) - (facts.services.get(service)?.created ?? 0)
  return because === 'BetterCandidate' && Math.abs(ageMs) < PLACED_WITHIN_MS
}

/** Moves for these reasons tell the history of a node, so they stay when their Service is gone. */
const CAUSED_BY_NODE: ReadonlySet<string> = new Set(['MemberLost', 'MemberLeft', 'HolderUnhealthy'])

/**
 * Whether the move may be a side effect of a deletion: its Service is gone now, and its reason is not in CAUSED_BY_NODE. If the
 * owner learns of a deletion first, another node takes the IP briefly.
 */
function isDeletion({ service, because }: AddressMove, { facts, unread }: ClusterConnection): boolean {
  return !unread.has('Service') && !facts.services.has(service) && !CAUSED_BY_NODE.has(because)
}

/** Whether another machine has the IP. The node that finds that out gives the IP up, and the next one probes it, but none announces it. */
function isDeclined({ address }: AddressMove, { facts }: ClusterConnection): boolean {
  const ip = parseIp(address)
  return ip !== undefined && facts.claims.get(ip)?.cooldown?.declinedTo !== undefined
}
