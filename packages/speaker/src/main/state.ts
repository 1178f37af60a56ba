/**
 * Builds the bodies of `/state` and `/explain` (the types are in core's announce/speaker-state.ts) on request. Long lists are truncated.
 *
 * `observed` has the worker's reports. A decision (l2/decider.ts) has a Service's candidate nodes, or, with the field `why`, the reason why
 * it is not announced. `counting` links are the interfaces that may announce, and a link owner is the node that is elected for an address
 * on one of them.
 *
 * The bodies are JSON, so a field that is undefined is left out, and one that is null is sent. speaker-state.ts says what each means.
 */
import {
  type AddressState,
  type CandidateState,
  explain,
  type LinkState,
  type MovePolicy,
  type OwnerState,
  type ServiceKey,
  type ServiceState,
  type Some,
  type SpeakerState,
  STATE_VERSION,
  type Unanswered,
} from '@clarion/core'
import { familyOf, type Ip } from '@clarion/inet'
import { hasAddress, isInSubnet, type Link } from '@clarion/link/rules'
import type { PeerStatus } from '../bgp-protocol.ts'
import type { AnnouncementDecision } from './l2/decider.ts'
import type { Observed, Owned } from './l2/observed.ts'
import { listSubnets } from './owners/client-links.ts'

const MAX_ADDRESSES = 2_000
const MAX_NODES = 1_000
const MAX_LINKS = 200

export interface StateOptions {
  readonly node: string
  readonly version: string
  /** Whether gossip is on. If it is off, these pages show every candidate as alive. */
  readonly gossip: boolean
  readonly movePolicy?: MovePolicy
  readonly observed: Observed
  /** Returns the reasons why the speaker is not ready. */
  readonly missing: () => readonly string[]
  readonly decisions: () => ReadonlyMap<ServiceKey, AnnouncementDecision>
  /** Returns why no node answers for a Service with this decision, or undefined if this speaker knows no such reason. */
  readonly unanswered: (decision: AnnouncementDecision) => Unanswered | undefined
  readonly sessions?: () => readonly PeerStatus[]
  readonly wallNow: () => number
}

export interface State {
  speaker(): SpeakerState
  /** Returns the state of one Service, or undefined if this speaker knows no LoadBalancer Service of that name. */
  service(key: ServiceKey): ServiceState | undefined
}

export function createState({
  node,
  version,
  gossip,
  movePolicy,
  observed,
  missing,
  decisions,
  unanswered,
  sessions,
  wallNow,
}: StateOptions): State {
  const started = stamp(wallNow())
  const commonFields = () => ({ apiVersion: STATE_VERSION, node, version, at: stamp(wallNow()) }) as const

  return {
    speaker() {
      const heardNodes = observed.heardNodes()
      const ownedHere = [...observed.owners()].filter(({ owner }) => owner === node)
      return {
        ...commonFields(),
        kind: 'SpeakerState',
        started,
        missing: missing(),
        members: gossip ? truncate(observed.members() ?? [], MAX_NODES) : null,
        ...(heardNodes !== undefined && {
          heartbeatsFrom: truncate(heardNodes, MAX_NODES),
          unheard: truncate(observed.unheard(), MAX_NODES),
          losses: observed.losses(),
          slowInterfaces: observed.slowInterfaces().slice(0, MAX_LINKS),
        }),
        lost: listLost(node, observed),
        health: observed.health(),
        // The addresses of the speakers that still use the key of a replaced gossip Secret.
        onFormerKey: observed.onFormerKey().slice(0, MAX_NODES),
        ...(sessions !== undefined && { sessions: truncate(sessions(), MAX_LINKS) }),
        routerNotAnswering: truncate(observed.ignoredRequests(), MAX_ADDRESSES, ({ link, ...request }) => ({
          ...request,
          interface: link,
        })),
        links: describeLinks(observed),
        addresses: truncate(ownedHere, MAX_ADDRESSES, (owned) => describeAddress(owned, node, observed)),
      }
    },
    service(key) {
      const decision = decisions().get(key)
      if (decision === undefined) return undefined
      const head = { ...commonFields(), kind: 'ServiceState', service: key, unanswered: unanswered(decision) ?? null } as const
      if ('why' in decision) {
        const nobody = { pool: null, advertisements: [], candidates: truncate([], 0), addresses: [], interfaces: [] }
        return { ...head, refused: decision.why, ...nobody }
      }
      const owners = decision.ips.flatMap((ip) => observed.owner(ip) ?? [])
      const alive = new Set(gossip ? [...(observed.members() ?? []), ...(observed.heardNodes() ?? [])] : decision.candidates)
      const rankOf = new Map(decision.candidates.map((name, i) => [name, i + 1]))
      // Null: the worker has reported that no node owns the address. Undefined: there is no report, so `explain` predicts the owner.
      const reportedOwner = owners[0] && (owners[0].owner ?? null)
      return {
        ...head,
        refused: null,
        pool: decision.pool,
        advertisements: decision.advertisements.map(({ name }) => name),
        candidates: truncate(
          explain(decision, alive, reportedOwner, movePolicy),
          MAX_NODES,
          (candidate): CandidateState => ({
            node: candidate.node,
            rank: rankOf.get(candidate.node) ?? null,
            standing: candidate.standing,
          }),
        ),
        addresses: owners.map((owned) => describeServiceAddress(owned, node, observed)),
        interfaces: [...new Set(decision.ips.flatMap((ip) => observed.interfaces(ip)))].sort(),
      }
    },
  }
}

function describeServiceAddress(owned: Owned, node: string, observed: Observed): ServiceState['addresses'][number] {
  const isUnanswered = owned.owner === node && observed.interfaces(owned.address).length === 0
  const machine = observed.conflict(owned.address)
  const conflict = machine && { mac: machine.mac, interface: machine.link, ...(machine.node && { node: machine.node }) }
  return {
    ...ownerState(owned, observed.links().counting),
    ...(isUnanswered && { answered: false }),
    ...(conflict && { conflict }),
  }
}

export const listLost = (self: string, { silent }: Observed): NonNullable<SpeakerState['lost']> =>
  [...silent.lost()].flatMap(([node, since]) => (node === self ? [] : { node, since: stamp(since) }))

export function describeLinks(observed: Observed): Some<LinkState> {
  const { counting, ignored } = observed.links()
  const isReached = (address: Ip): boolean => counting.some((link) => link.carrier && isInSubnet(link, address))
  /** Whether the link's subnet contains an owned address that no link with a carrier can reach. */
  const isNeeded = (link: Link): boolean =>
    hasAddress(link) && Iterator.from(observed.owners()).some(({ address }) => isInSubnet(link, address) && !isReached(address))
  const used = counting.map((link): LinkState => {
    const { name, carrier, mac } = link
    const misses = listMissed(name, observed)
    const subnets = listSubnets(link)
    return {
      name,
      carrier,
      refused: null,
      mac,
      ...(!carrier && isNeeded(link) && { isNeeded: true }),
      ...(subnets.length > 0 && { subnets }),
      ...(misses.length > 0 && { misses }),
      reachesClients: observed.reachesClients(name),
    }
  })
  return truncate([...used, ...ignored.map(({ name, mac, why }) => ({ name, carrier: null, refused: why, mac }))], MAX_LINKS)
}

/** Lists the nodes whose heartbeats have stopped on the link, and those that should be heard there but never were. */
function listMissed(link: string, { silent, unheard, heardNodes, reachesClients }: Observed): readonly string[] {
  const stopped = silent.onLinks().flatMap((silence) => (silence.link === link ? silence.node : []))
  const inSubnet = unheard().flatMap((member) => (member.interface === link ? member.node : []))
  const heardHere = new Set(silent.heardOn(link))
  // No node is expected on a device of the pod network.
  const isLan = heardHere.size > 0 || reachesClients(link) === true
  const heardElsewhere = isLan ? (heardNodes() ?? []).filter((node) => !heardHere.has(node)) : []
  return [...new Set([...stopped, ...inSubnet, ...heardElsewhere])]
}

/**
 * Describes an address and the interfaces on which this node answers for it. The worker reports those a moment after the owner, so until
 * then the interfaces on which this node is the link owner are shown.
 */
export function describeAddress(owned: Owned, node: string, observed: Observed): AddressState {
  const { service, address, ownFault, linkOwners = [], clientLinks } = owned
  const answering = observed.interfaces(address)
  const isAwaited = answering.length === 0 && ownFault === undefined
  const interfaces = isAwaited ? [...linkOwners].flatMap(([link, linkOwner]) => (linkOwner === node ? link : [])) : answering
  return {
    ...ownerState(owned, observed.links().counting),
    service,
    interfaces,
    ...(clientLinks && { subnetInterfaces: clientLinks.map(({ name }) => name) }),
  }
}

const ownerState = (
  { address, owner, since, because, member, standsInFor, linkOwners = new Map() }: Owned,
  links: readonly Link[],
): OwnerState => ({
  address,
  owner: owner ?? null,
  since: stamp(since),
  because,
  // The other node that `because` refers to, such as the one that was lost.
  member: member ?? null,
  standsInFor,
  inSubnet: findInSubnet(address, links),
  ...(new Set(linkOwners.values()).size > 1 && {
    holders: Array.from(linkOwners, ([name, node]) => ({ interface: name, node })),
  }),
})

/**
 * Whether the address is in the subnet of one of the links. Returns undefined if that cannot be told: a NIC without an address, or without
 * IPv6 for an IPv6 address, may still be on the right LAN.
 */
function findInSubnet(address: Ip, links: readonly Link[]): boolean | undefined {
  if (links.some((link) => isInSubnet(link, address))) return true
  const hidesSubnet = ({ addresses }: Link): boolean =>
    addresses.every(({ ip }) => ip.startsWith('fe80:')) ||
    (familyOf(address) === 'ipv6' && addresses.every(({ ip }) => familyOf(ip) === 'ipv4'))
  return links.length === 0 || links.some((link) => link.carrier && hidesSubnet(link)) ? undefined : false
}

export const stamp = (ms: number): string => new Date(ms).toISOString()

function truncate<T>(all: readonly T[], max: number): Some<T>
function truncate<T, U>(all: readonly T[], max: number, make: (item: T) => U): Some<U>
function truncate<T, U>(all: readonly T[], max: number, make?: (item: T) => U): Some<T | U> {
  const first = all.slice(0, max)
  return { items: make === undefined ? first : first.map(make), more: all.length - first.length }
}
