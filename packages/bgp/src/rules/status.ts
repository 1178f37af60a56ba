/** The state of a peer as people see it, and the reasons why a session is down. */
import type { Family, Ip } from '@clarion/inet'
import { describeNotification, type ErrorName, errorName, type Notification } from '../wire/notification.ts'

/** RFC 4271 §8.2.2 */
export type SessionState = 'Idle' | 'Connect' | 'Active' | 'OpenSent' | 'OpenConfirm' | 'Established'

export type DownReason =
  | 'Connecting' // The first attempt has not ended yet.
  | 'SessionHeldByAnother' // Another daemon of this node has a session with the peer, or had one in the last 120 s.
  | 'InterfaceMissing' // The interface or VRF is missing, or an unnumbered peer's interface is down or has no usable address.
  | 'NoRouterHeard' // No router advertisement came on the interface of an unnumbered peer.
  | 'SourceAddressMissing'
  | 'PasswordUnusable' // It has more than 80 bytes, or the kernel lacks TCP MD5.
  | 'NoRoute' // The node has no usable route to the peer, a policy forbids the connection, or nobody answers ARP for it.
  | 'NoAnswer' // The password is wrong, a filter drops the packets, or the peer is off.
  | 'ConnectionRefused'
  | 'ClosedBeforeOpen' // The router does not know this node as a neighbour, has shut it down, or pauses after an error.
  | 'NoOpen' // TCP has connected, and the router sends nothing.
  | 'PeerASNWrong' // The router has another AS than `peerASN`.
  | 'OwnASNRefused' // The router expects another AS than `myASN`.
  | 'RouterIDRefused'
  | 'HoldTimeRefused'
  | 'CapabilityRefused' // Mostly the router has none of the session's address families.
  | 'RoleRequired' // The router insists on the roles of RFC 9234.
  | 'PrefixLimitReached'
  | 'ShutDownByPeer'
  | 'NotificationReceived' // The router sent any other NOTIFICATION.
  | 'FaultyMessage'
  | 'HoldTimerExpired'
  | 'PeerNotReading'
  | 'BfdDown'
  | 'ConnectionLost'
  | 'InternalError'

/** Totals since the peer was added. */
export interface MessageCounts {
  readonly open: number
  readonly update: number
  readonly notification: number
  readonly keepalive: number
  readonly routeRefresh: number
}

export interface Down {
  readonly reason: DownReason
  /** An explanation for people, in printable characters. It may quote the router. */
  readonly detail: string
  /** With SessionHeldByAnother: the other session exists now, and has outlasted FOREIGN_LASTING_MS. */
  readonly isLasting?: boolean
}

export interface SessionStatus {
  /** The peer's address. For an unnumbered peer it is undefined until a router is heard or dialled. */
  readonly address: Ip | undefined
  readonly state: SessionState
  /** Why the session is down. It stays during the next attempt, and stopping the peer does not set it. */
  readonly down: Down | undefined
  /** The families whose routes the session carries now. */
  readonly families: readonly Family[]
  /** The families that are configured for an established session, and that it cannot carry. */
  readonly unusable: readonly { readonly family: Family; readonly reason: 'FamilyNotAgreed' | 'NoNextHop' }[]
  /** The router keeps this node's routes during a restart. */
  readonly gracefulRestart: boolean
  /** The node offers more than the default hold time, because the router has refused that. */
  readonly hasRaisedHold: boolean
  /** All routes were sent once in this session. */
  readonly endOfRibSent: boolean
  readonly routesSent: number
  readonly routesPending: number
  readonly sent: MessageCounts
  readonly received: MessageCounts
}

const BY_ERROR: Partial<Record<ErrorName, DownReason>> = {
  'bad peer AS': 'OwnASNRefused',
  'bad BGP identifier': 'RouterIDRefused',
  'unacceptable hold time': 'HoldTimeRefused',
  'unsupported capability': 'CapabilityRefused',
  'role mismatch': 'RoleRequired',
  'hold timer expired': 'HoldTimerExpired',
  'maximum number of prefixes reached': 'PrefixLimitReached',
  'administrative shutdown': 'ShutDownByPeer',
  'peer de-configured': 'ShutDownByPeer',
  'connection rejected': 'ClosedBeforeOpen',
  'BFD down': 'BfdDown',
}

export function downByNotification(received: Notification): Down {
  const name = errorName(received)
  return {
    reason: (name && BY_ERROR[name]) ?? 'NotificationReceived',
    detail: `the router sent ${describeNotification(received)}`,
  }
}

const BY_ERRNO: Readonly<Record<string, Down>> = {
  ECONNREFUSED: { reason: 'ConnectionRefused', detail: 'nothing listens on the port, or a firewall rejects the connection' },
  ECONNRESET: { reason: 'ClosedBeforeOpen', detail: 'the router closed the connection without an OPEN' },
  ETIMEDOUT: { reason: 'NoAnswer', detail: 'the router does not answer the TCP handshake' },
  ENETUNREACH: { reason: 'NoRoute', detail: 'the node has no route to the router' },
  EHOSTUNREACH: { reason: 'NoRoute', detail: 'no machine answers at the address of the router' },
  EINVAL: { reason: 'NoRoute', detail: 'the route is a black hole, or the address is link-local and needs an interface' },
  EACCES: { reason: 'NoRoute', detail: 'a route or policy of the node prohibits the connection' },
  EPERM: { reason: 'NoRoute', detail: 'a route or policy of the node prohibits the connection' },
  EAFNOSUPPORT: { reason: 'NoRoute', detail: 'the node has no IPv6' },
  EADDRNOTAVAIL: { reason: 'SourceAddressMissing', detail: 'the node does not have the source address' },
  ENODEV: { reason: 'InterfaceMissing', detail: 'the node does not have the interface or VRF' },
  ENOPROTOOPT: { reason: 'PasswordUnusable', detail: 'the kernel has no TCP MD5' },
}

/** Why a connection failed before the router's OPEN. */
export const downByErrno = (errno: string): Down => BY_ERRNO[errno] ?? { reason: 'InternalError', detail: errno }

const DISAGREEMENTS: ReadonlySet<DownReason> = new Set<DownReason>([
  'PeerASNWrong',
  'OwnASNRefused',
  'RouterIDRefused',
  'HoldTimeRefused',
  'CapabilityRefused',
  'RoleRequired',
  'PrefixLimitReached',
  'ShutDownByPeer',
  'NotificationReceived',
  'FaultyMessage',
])

/** Whether the reason is a disagreement in BGP, which shows that a router has answered. */
export const hasAnswered = ({ reason }: Down): boolean => DISAGREEMENTS.has(reason)

/**
 * Chooses the reason to show after a failed attempt. After an error, routers refuse connections for minutes, which must not hide
 * the cause. So an earlier disagreement stays the reason, and any other end of the last session is added to the detail.
 */
export function mostTellingDown(before: Down | undefined, latest: Down, lastEnd: Down | undefined): Down {
  if (latest === before || (latest.reason !== 'ClosedBeforeOpen' && latest.reason !== 'ConnectionRefused')) return latest
  if (before !== undefined && hasAnswered(before)) return before
  return lastEnd === undefined ? latest : { ...latest, detail: `${latest.detail}; the last session ended with ${lastEnd.reason}` }
}
