/** The speaker builds its OPEN, and derives the session's terms from the peer's (RFC 4271 §6.2). */
import { type Family, familyOf, type Ip } from '@clarion/inet'
import { type ErrorName, type Notification, notification } from '../wire/notification.ts'
import type { Open } from '../wire/open.ts'
import { familiesOf, holdSeconds, ownAs, type PeerConfig, restartSeconds } from './peer-config.ts'
import type { Down, DownReason } from './status.ts'

/** The parameters of a session, as they follow from both OPENs. */
export interface Agreement {
  readonly ownAs: number
  readonly isInternal: boolean
  /** With 0 there is no hold timer, and no KEEPALIVE after the first. */
  readonly holdMs: number
  readonly families: readonly Family[]
  readonly fourOctetAs: boolean
  readonly extendedNextHop: boolean
  readonly gracefulRestart: boolean
}

export interface Refusal {
  readonly down: Down
  readonly answer: Notification
}

/** Builds our OPEN. Set `restarted` if this process has had no session with the peer yet. */
export function offerOpen(config: PeerConfig, local: Ip, identifier: Ip, restarted: boolean): Open {
  const families = familiesOf(config)
  return {
    type: 'open',
    as: ownAs(config),
    holdSeconds: holdSeconds(config),
    identifier,
    families,
    routeRefresh: true,
    fourOctetAs: true,
    extendedNextHop: familyOf(local) === 'ipv6' && families.includes('ipv4'),
    gracefulRestart: config.gracefulRestart ? { restarted, seconds: restartSeconds(config) } : undefined,
  }
}

export function negotiate(ours: Open, theirs: Open, peerASN: PeerConfig['peerASN']): Agreement | Refusal {
  const isInternal = theirs.as === ours.as
  const isExpectedAs = peerASN === theirs.as || peerASN === (isInternal ? 'internal' : 'external')
  if (!isExpectedAs || theirs.as === 0)
    return refuse('PeerASNWrong', 'bad peer AS', `the router has AS ${theirs.as}, and the BGPPeer says ${peerASN}`)
  if (theirs.identifier === '0.0.0.0' || (isInternal && theirs.identifier === ours.identifier))
    return refuse(
      'RouterIDRefused',
      'bad BGP identifier',
      `the router has the ID ${theirs.identifier}, and this node ${ours.identifier}`,
    )
  if (theirs.holdSeconds === 1 || theirs.holdSeconds === 2)
    return refuse('HoldTimeRefused', 'unacceptable hold time', `the router asks for a hold time of ${theirs.holdSeconds} s`)
  return {
    ownAs: ours.as,
    isInternal,
    holdMs: 1_000 * Math.min(ours.holdSeconds, theirs.holdSeconds),
    families: ours.families.filter((family) => theirs.families.includes(family)),
    fourOctetAs: theirs.fourOctetAs,
    extendedNextHop: ours.extendedNextHop && theirs.extendedNextHop,
    gracefulRestart: ours.gracefulRestart !== undefined && theirs.gracefulRestart !== undefined,
  }
}

const refuse = (reason: DownReason, error: ErrorName, detail: string): Refusal => ({
  down: { reason, detail },
  answer: notification(error),
})
