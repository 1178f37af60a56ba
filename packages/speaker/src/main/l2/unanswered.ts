/**
 * Finds the Services that no node answers for, with the reason. One speaker reports each of them: the owner, which alone knows why it is
 * silent, or without an owner the first gossip member by the hash that elects owners.
 */

import type { ClusterFacts } from '@clarion/cluster'
import {
  elect,
  inElectionOrder,
  interfacesOn,
  ownFault,
  type Rank,
  type ServiceKey,
  type Unanswered,
  unanswered,
  unansweredText,
} from '@clarion/core'
import type { Ip } from '@clarion/inet'
import type { Link } from '@clarion/link/rules'
import type { Clock, Log } from '@clarion/program'
import type { AnnouncementDecision } from './decider.ts'
import type { Observed } from './observed.ts'

/** A reason is reported when two checks in a row find it: a planned move is over by then. */
const LOOK_MS = 2_500
/** Above this number, Services without an answer get no reason; `clarion explain` has it. */
const MAX_UNANSWERED = 1_000

const REMOVE_FROM_LINK =
  'remove the address from that interface if a former load balancer has left it there, and otherwise take it out of the pool'

const hasIp = ({ addresses }: Link, ip: Ip): boolean => addresses.some((own) => own.ip === ip)

export interface UnansweredOptions {
  readonly node: string
  readonly rank: Rank
  readonly clock: Clock
  readonly log: Log
  readonly facts: Pick<ClusterFacts, 'services' | 'speakers' | 'nodes'>
  readonly decisions: () => ReadonlyMap<ServiceKey, AnnouncementDecision>
  readonly configLoaded: () => boolean
  /** Whether only BGPAdvertisements cover the Service. Layer 2 has nothing to report about it then. */
  readonly isLeftToBgp?: (service: ServiceKey, pool: string) => boolean
  readonly observed: Pick<Observed, 'members' | 'heardNodes' | 'links' | 'interfaces' | 'owner' | 'conflict'>
  /** Without gossip, speakers are known by their pods. */
  readonly gossip: boolean
}

export interface UnansweredServices {
  /** The reasons may have changed: checks soon. */
  markDirty(): void
  /** Why no node answers for a Service with this decision. */
  why(decision: AnnouncementDecision): Unanswered | undefined
  /** The same as a sentence, if this speaker must report it. */
  text(service: ServiceKey): string | undefined
  /** Sets the one listener, which hears of each Service whose text has changed. */
  onChange(listener: (service: ServiceKey) => void): void
}

export function createUnanswered(options: UnansweredOptions): UnansweredServices {
  const { node, rank, clock, log, facts, decisions, configLoaded, observed, gossip } = options
  const said = new Map<ServiceKey, string>()
  let seen: ReadonlyMap<ServiceKey, string> = new Map()
  let isDue = false
  let changed = (_: ServiceKey): void => {}

  const markDirty = () => {
    if (isDue) return
    isDue = true
    clock.after(LOOK_MS, look)
  }

  const fault = (decision: AnnouncementDecision): Parameters<typeof unanswered>[2] => {
    if (!configLoaded()) return { node, why: 'ConfigNotLoaded' }
    if ('why' in decision || decision.ips.some((ip) => observed.interfaces(ip).length > 0)) return undefined
    const { counting } = observed.links()
    const self = facts.nodes.get(node)
    const interfaces = self === undefined ? 'all' : interfacesOn(decision, self)
    const [silent] = decision.ips.flatMap((ip) => observed.owner(ip)?.silent ?? [])
    const why = ownFault(interfaces, counting) ?? silent
    if (why === undefined) return undefined
    if (why === 'AddressConflict')
      return { node, why, machines: [...new Set(decision.ips.flatMap((ip) => observed.conflict(ip)?.mac ?? []))] }
    return { node, why, ...(why === 'InterfaceMissing' && interfaces !== 'all' && { interfaces }) }
  }

  const speakers = (): ReadonlySet<string> =>
    new Set(
      gossip
        ? [...(observed.members() ?? []), ...(observed.heardNodes() ?? [])]
        : [node, ...Array.from(facts.speakers.values(), (speaker) => speaker.node)],
    )
  /** The worker knows best. Without an owner there, the first living candidate says why it does not answer. */
  const ownerOf = (decision: AnnouncementDecision, alive: ReadonlySet<string>) =>
    'why' in decision
      ? undefined
      : (decision.ips.flatMap((ip) => observed.owner(ip)?.owner ?? [])[0] ?? elect(decision.candidates, alive))

  /** Heartbeats name an address of each interface, and no other node takes such an address. Only this node knows the interface. */
  const whyLeftToKernel = (decision: AnnouncementDecision): Unanswered | undefined => {
    if ('why' in decision) return undefined
    const [message] = decision.ips.flatMap((ip) => {
      const link = observed.owner(ip)?.owner ? undefined : observed.links().counting.find((one) => hasIp(one, ip))
      return link ? `node ${node} has ${ip} on its interface ${link.name}, so the other nodes do not answer for it` : []
    })
    return message === undefined ? undefined : { why: 'AddressConflict', message, remedy: REMOVE_FROM_LINK }
  }

  const why = (decision: AnnouncementDecision): Unanswered | undefined => {
    const alive = speakers()
    const owner = ownerOf(decision, alive)
    const own = !configLoaded() || owner === node ? fault(decision) : undefined
    return unanswered(decision, owner === undefined ? alive : new Set([owner, ...alive]), own) ?? whyLeftToKernel(decision)
  }

  /** Whether this speaker reports it, and no other one. */
  const speaksFor = (service: ServiceKey, decision: AnnouncementDecision): boolean => {
    const [address] = facts.services.get(service)?.ips ?? []
    if (address === undefined || ('why' in decision && decision.why === 'OtherClass')) return false
    if ('why' in decision && 'pool' in decision && options.isLeftToBgp?.(service, decision.pool)) return false
    const alive = speakers()
    const first = ownerOf(decision, alive) ?? inElectionOrder(address, [...alive], rank)[0]
    return node === first || whyLeftToKernel(decision) !== undefined
  }

  const look = () => {
    isDue = false
    const now = new Map<ServiceKey, string>()
    for (const [service, decision] of decisions()) {
      const reason = speaksFor(service, decision) ? why(decision) : undefined
      if (reason === undefined) continue
      const text = unansweredText(reason)
      now.set(service, text)
      if (now.size === MAX_UNANSWERED) break
      if (text === said.get(service)) continue
      if (text !== seen.get(service)) {
        markDirty()
        continue
      }
      said.set(service, text)
      log.info('no node answers', { op: 'announce', service, reason: reason.why, error: reason.message, remedy: reason.remedy })
      changed(service)
    }
    for (const service of said.keys()) {
      if (now.has(service)) continue
      said.delete(service)
      changed(service)
      const decision = decisions().get(service)
      if (decision !== undefined && why(decision) === undefined)
        log.info('a node answers again', { op: 'announce', service, owner: ownerOf(decision, speakers()) })
    }
    seen = now
  }

  /** A reason ends as soon as a node answers, and not at the next check. */
  const text = (service: ServiceKey): string | undefined => {
    const decision = said.has(service) ? decisions().get(service) : undefined
    return decision && why(decision) && said.get(service)
  }

  return { markDirty, why, text, onChange: (listener) => (changed = listener) }
}
