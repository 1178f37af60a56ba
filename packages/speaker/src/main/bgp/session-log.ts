/**
 * Logs BGP and BFD sessions by comparing successive status reports. So a peer that stays down for one reason is logged once, and every
 * flap is logged. The pauses between connection attempts limit the rate of these lines.
 */
import type { Log } from '@clarion/program'
import type { PeerStatus } from '../../bgp-protocol.ts'
import { sessionId } from './session-report.ts'

export function logSessionChanges(before: readonly PeerStatus[], after: readonly PeerStatus[], log: Log): void {
  for (const { name: peer, address: peerAddress, gateway } of before) {
    const isDialled = after.some(({ name, address }) => name === peer && address === peerAddress)
    if (gateway !== undefined && !isDialled) log.info('gateway no longer dialled', { peer, peerAddress })
  }
  const known = new Map(before.map((status) => [sessionId(status), status]))
  for (const status of after) logSessionChange(known.get(sessionId(status)), status, log)
}

/** Logs what has changed in one session. The log fields `event` and `op` have the same values as in MetalLB. */
export function logSessionChange(before: PeerStatus | undefined, after: PeerStatus, log: Log): void {
  const { name: peer, address: peerAddress, down, families, gracefulRestart, bfd } = after
  const info = (msg: string, fields: object) => log.info(msg, { peer, peerAddress, ...fields })
  const warn = (msg: string, fields: object) => log.warn(msg, { peer, peerAddress, ...fields })

  // `down` has the reason why a session is not established, and is undefined while it is.
  const wasUp = before !== undefined && before.down === undefined
  const isUp = down === undefined
  if (isUp && !wasUp) info('BGP session established', { event: 'sessionUp', families, gracefulRestart })
  if (!isUp && wasUp) warn('BGP session down', { event: 'sessionDown', ...down })
  const hasNewFailure = !isUp && !wasUp && down.reason !== 'Connecting' && down.detail !== before?.down?.detail
  if (hasNewFailure) warn('failed to connect to peer', { op: 'connect', reason: down.reason, detail: down.detail })

  for (const unusable of after.unusable) {
    const wasUnusable = before?.unusable.some(({ family }) => family === unusable.family)
    if (!wasUnusable) warn('address family not announced', unusable)
  }

  if (bfd === undefined) return
  const isBfdUnchanged = before?.bfd !== undefined && bfd.reason === before.bfd.reason
  if (isBfdUnchanged) return
  if (bfd.state === 'Up') info('BFD session up', { multihop: bfd.multihop })
  else if (before?.bfd?.state === 'Up' || bfd.reason === 'BfdPortTaken') warn('BFD session down', { reason: bfd.reason })
}
