/** Turns the status of BGP sessions into the reports that this node's ConfigurationState shows for each peer. */
import type { BgpConfig, BgpReason, NodeUnfit, PoolView, SessionReport } from '@clarion/core'
import type { Family } from '@clarion/inet'
import type { BfdStatus, PeerStatus } from '../../bgp-protocol.ts'
import type { NodePeer } from './resolve-peers.ts'

export interface Session extends NodePeer {
  /** The last report of the worker about a dialled peer. */
  readonly status: PeerStatus | undefined
  /** In milliseconds since the epoch. */
  readonly establishedAt: number | undefined
}

export const sessionId = ({ name, gateway = '' }: PeerStatus): string => `${name} ${gateway}`

export function familiesWithPools(pools: readonly PoolView[], { advertisements }: BgpConfig): ReadonlySet<Family> {
  const advertised = pools.filter(({ name }) => advertisements.some((advertisement) => advertisement.pools.has(name)))
  return new Set(advertised.flatMap(({ cidrs }) => cidrs.map(({ family }) => family)))
}

/**
 * Merges the sessions of one BGPPeer, which has several if it dials several gateways, into one report. The peer counts as established if
 * any session is, and the report's reason is that of the worst session.
 */
export function describePeer(
  sessions: readonly [Session, ...Session[]],
  unfit: NodeUnfit | undefined,
  needed: ReadonlySet<Family>,
): SessionReport {
  const first = describeSession(sessions[0], unfit, needed)
  const gateways = sessions.flatMap(({ status }) => status?.gateway ?? [])
  if (gateways.length === 0) return first
  if (gateways.length === 1) return { ...first, gateways }
  const all = sessions.map((session) => describeSession(session, unfit, needed))
  const up = all.filter(({ established }) => established)
  const worst = all.find(({ established }) => !established) ?? all.find(({ reason }) => reason !== 'Established') ?? first
  return {
    peer: first.peer,
    established: up.length > 0,
    reason: worst.reason,
    families: [...new Set(up.flatMap(({ families }) => families))].sort(),
    gateways,
    // `all` and `gateways` have the same order, because each session of a default-gateway peer has a gateway.
    detail: all.flatMap(({ detail }, i) => (detail === '' ? [] : `${gateways[i]}: ${detail}`)).join('; '),
    since: up.length > 0 ? Math.min(...up.flatMap(({ since }) => since ?? [])) : undefined,
  }
}

/**
 * Describes one session for the ConfigurationState. Counters and attempts are left out, so that only a real change causes a write. `unfit`
 * is the reason why this node sends no routes, if there is one. `needed` has the IP families of the advertised pools.
 */
export function describeSession(
  { view, fault, status, establishedAt }: Session,
  unfit?: NodeUnfit,
  needed?: ReadonlySet<Family>,
): SessionReport {
  if (status?.state !== 'Established')
    return describeDown(view.name, fault ?? status?.down?.reason ?? 'Connecting', status?.down?.detail)
  // An unnumbered peer offers both families by default, so an unusable family is reported only if an advertised pool needs it.
  const unusable = status.unusable.filter(({ family }) => !('interface' in view.at) || needed?.has(family))
  const raisedHold = status.hasRaisedHold ? 'DefaultHoldTimeRefused' : undefined
  const shortcoming: BgpReason | undefined = unfit ?? unusable[0]?.reason ?? fault ?? status.bfd?.reason ?? raisedHold
  const details = [
    ...unusable.map(({ family }) => `no ${family}`),
    ...(status.bfd === undefined ? [] : [describeBfd(status.bfd)]),
    ...(status.gracefulRestart ? ['graceful restart'] : []),
  ]
  const families = unfit === undefined ? status.families : []
  return {
    peer: view.name,
    established: true,
    reason: shortcoming ?? 'Established',
    families,
    detail: details.join(', '),
    since: establishedAt,
  }
}

export function describeDown(peer: string, reason: BgpReason, detail = ''): SessionReport {
  return { peer, established: false, reason, families: [], detail }
}

const describeBfd = ({ state, detectionMs }: BfdStatus): string => (state === 'Up' ? `BFD up (${detectionMs} ms)` : 'BFD down')
