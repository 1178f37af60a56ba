/** The speaker's answers to `/state` and `/explain` (core, announce/speaker-state.ts). Computed when asked, bounded. */
import {
  type AddressState,
  type CandidateState,
  explain,
  type LinkState,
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

const MAX_ADDRESSES = 2_000
const MAX_NODES = 1_000
const MAX_LINKS = 200

export interface StateOptions {
  readonly node: string
  readonly version: string
  /** Without gossip every speaker counts as alive. */
  readonly gossip: boolean
  readonly observed: Observed
  readonly missing: () => readonly string[]
  readonly decisions: () => ReadonlyMap<ServiceKey, AnnouncementDecision>
  /** Why no node answers. */
  readonly unanswered: (decision: AnnouncementDecision) => Unanswered | undefined
  readonly sessions?: () => readonly PeerStatus[]
  readonly wallNow: () => number
}

export interface State {
  speaker(): SpeakerState
  /** Undefined: it knows no load balancer of this name. */
  service(key: ServiceKey): ServiceState | undefined
}

export function createState({
  node,
  version,
  gossip,
  observed,
  missing,
  decisions,
  unanswered,
  sessions,
  wallNow,
}: StateOptions): State {
  const started = stamp(wallNow())
  const said = () => ({ apiVersion: STATE_VERSION, node, version, at: stamp(wallNow()) }) as const

  return {
    speaker() {
      const heardNodes = observed.heardNodes()
      const mine = [...observed.owners()].filter(({ owner }) => owner === node)
      return {
        ...said(),
        kind: 'SpeakerState',
        started,
        missing: missing(),
        members: gossip ? some(observed.members() ?? [], MAX_NODES) : null,
        ...(heardNodes !== undefined && {
          heartbeatsFrom: some(heardNodes, MAX_NODES),
          unheard: some(observed.unheard(), MAX_NODES),
          losses: observed.losses(),
          slowInterfaces: observed.slowInterfaces().slice(0, MAX_LINKS),
        }),
        health: observed.health(),
        onFormerKey: observed.onFormerKey().slice(0, MAX_NODES),
        ...(sessions !== undefined && { sessions: some(sessions(), MAX_LINKS) }),
        routerNotAnswering: some(observed.ignoredRequests(), MAX_ADDRESSES, ({ link, ...request }) => ({
          ...request,
          interface: link,
        })),
        links: describeLinks(observed),
        addresses: some(mine, MAX_ADDRESSES, (owned) => describeAddress(owned, node, observed)),
      }
    },
    service(key) {
      const decision = decisions().get(key)
      if (decision === undefined) return undefined
      const head = { ...said(), kind: 'ServiceState', service: key, unanswered: unanswered(decision) ?? null } as const
      if ('why' in decision) {
        const nobody = { pool: null, advertisements: [], candidates: some([], 0), addresses: [], interfaces: [] }
        return { ...head, refused: decision.why, ...nobody }
      }
      const owners = decision.ips.flatMap((ip) => observed.owner(ip) ?? [])
      const alive = new Set(gossip ? [...(observed.members() ?? []), ...(observed.heardNodes() ?? [])] : decision.candidates)
      const rankOf = new Map(decision.candidates.map((name, i) => [name, i + 1]))
      return {
        ...head,
        refused: null,
        pool: decision.pool,
        advertisements: decision.advertisements.map(({ name }) => name),
        candidates: some(
          explain(decision, alive, owners[0] && (owners[0].owner ?? null)),
          MAX_NODES,
          (one): CandidateState => ({ node: one.node, rank: rankOf.get(one.node) ?? null, standing: one.standing }),
        ),
        addresses: owners.map((owned) => {
          const isSilent = owned.owner === node && observed.interfaces(owned.address).length === 0
          const machine = observed.conflict(owned.address)
          const conflict = machine && { mac: machine.mac, interface: machine.link, ...(machine.node && { node: machine.node }) }
          return {
            ...ownerState(owned, observed.links().counting),
            ...(isSilent && { answered: false }),
            ...(conflict && { conflict }),
          }
        }),
        interfaces: [...new Set(decision.ips.flatMap((ip) => observed.interfaces(ip)))].sort(),
      }
    },
  }
}

export function describeLinks(observed: Observed): Some<LinkState> {
  const { counting, ignored } = observed.links()
  const isReached = (address: Ip): boolean => counting.some((link) => link.carrier && isInSubnet(link, address))
  const isNeeded = (link: Link): boolean =>
    hasAddress(link) && Iterator.from(observed.owners()).some(({ address }) => isInSubnet(link, address) && !isReached(address))
  const used = counting.map((link) => {
    const { name, carrier, mac } = link
    return { name, carrier, refused: null, mac, ...(!carrier && isNeeded(link) && { isNeeded: true }) }
  })
  return some([...used, ...ignored.map(({ name, mac, why }) => ({ name, carrier: null, refused: why, mac }))], MAX_LINKS)
}

/** The worker reports the answering links a moment after the owner. Until then they are the links on which this node holds the address. */
export function describeAddress(owned: Owned, node: string, observed: Observed): AddressState {
  const { service, address, silent, linkOwners = [] } = owned
  const answering = observed.interfaces(address)
  const isAwaited = answering.length === 0 && silent === undefined
  const interfaces = isAwaited ? [...linkOwners].flatMap(([link, linkOwner]) => (linkOwner === node ? link : [])) : answering
  return { ...ownerState(owned, observed.links().counting), service, interfaces }
}

const ownerState = (
  { address, owner, since, because, member, standsInFor, linkOwners = new Map() }: Owned,
  links: readonly Link[],
): OwnerState => ({
  address,
  owner: owner ?? null,
  since: stamp(since),
  because,
  member: member ?? null,
  standsInFor,
  inSubnet: findInSubnet(address, links),
  ...(new Set(linkOwners.values()).size > 1 && {
    holders: Array.from(linkOwners, ([name, node]) => ({ interface: name, node })),
  }),
})

/** A card without an address, or without IPv6, may be on the address's LAN, so it leaves the question open. */
function findInSubnet(address: Ip, links: readonly Link[]): boolean | undefined {
  if (links.some((link) => isInSubnet(link, address))) return true
  const hidesSubnet = ({ addresses }: Link): boolean =>
    addresses.every(({ ip }) => ip.startsWith('fe80:')) ||
    (familyOf(address) === 'ipv6' && addresses.every(({ ip }) => familyOf(ip) === 'ipv4'))
  return links.length === 0 || links.some((link) => link.carrier && hidesSubnet(link)) ? undefined : false
}

export const stamp = (ms: number): string => new Date(ms).toISOString()

function some<T>(all: readonly T[], max: number): Some<T>
function some<T, U>(all: readonly T[], max: number, make: (one: T) => U): Some<U>
function some<T, U>(all: readonly T[], max: number, make?: (one: T) => U): Some<T | U> {
  const first = all.slice(0, max)
  return { items: make === undefined ? first : first.map(make), more: all.length - first.length }
}
