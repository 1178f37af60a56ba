/**
 * Finds live gossip members that have a NIC in the subnet of one of our links, but whose heartbeats do not arrive there. If the switch
 * isolates the nodes' ports, every candidate answers for the same address. No rule can prevent that, because a split LAN looks the same,
 * so the operator must be told.
 */
import type { Link } from '@clarion/link/rules'
import type { Clock } from '@clarion/program'
import type { UnheardMember } from '../../protocol.ts'
import { NO_SUBNET, subnetOf } from '../gossip/meta.ts'
import type { Speakers } from '../gossip/speakers.ts'
import type { Election } from './election.ts'
import { expectsClients, type Links } from './links.ts'
import { REPORT_UNHEARD_AFTER_MS } from './timing.ts'

/**
 * Only this many of the addresses that this node owns on a link are examined, which is enough to show which nodes are candidates on a link.
 */
const ADDRESSES_LOOKED_AT = 200

export interface UnheardDeps {
  readonly clock: Clock
  readonly links: Pick<Links, 'withHeartbeats'>
  readonly speakers: Pick<Speakers, 'others' | 'sendsHeartbeats' | 'nicsOf'>
  readonly election: Pick<Election, 'table' | 'rules' | 'livesOn'>
}

export class Unheard {
  readonly #deps: UnheardDeps
  /** Maps `node/interface` to the time at which `read` first found the member unheard. */
  #since: ReadonlyMap<string, number> = new Map()

  constructor(deps: UnheardDeps) {
    this.#deps = deps
  }

  /**
   * Returns the members that have been unheard in every call for at least REPORT_UNHEARD_AFTER_MS. Each call updates that record, so it
   * must be called regularly.
   */
  read(): readonly UnheardMember[] {
    const now = this.#deps.clock.now()
    const found = this.#deps.links.withHeartbeats.flatMap((link) =>
      this.#findOn(link).map((node) => ({ node, interface: link.name })),
    )
    const keyOf = (member: UnheardMember): string => `${member.node}/${member.interface}`
    this.#since = new Map(found.map(keyOf).map((key) => [key, this.#since.get(key) ?? now]))
    return found.filter((member) => now - (this.#since.get(keyOf(member)) ?? now) >= REPORT_UNHEARD_AFTER_MS)
  }

  /** Returns the unheard members on the link that are candidates for an address which this node owns there. */
  #findOn(link: Link): readonly string[] {
    const { links, speakers, election } = this.#deps
    const unheard = (node: string): boolean => speakers.sendsHeartbeats(node) === true && !election.livesOn(link.index, node)
    const isNear = (node: string): boolean =>
      speakers.nicsOf(node).some(({ subnet }) => subnet !== NO_SUBNET && subnet === subnetOf(link))
    const nodes = [...new Set(speakers.others().values())].filter((node) => unheard(node) && isNear(node))
    if (nodes.length === 0) return nodes
    const held = Iterator.from(election.rules.heldOn(link.index)).take(ADDRESSES_LOOKED_AT)
    const entries = [...held]
      .flatMap((address) => election.table.get(address) ?? [])
      .filter(({ address, interfaces }) => interfaces !== 'all' || expectsClients(link, address, links.withHeartbeats))
    return nodes.filter((node) => entries.some(({ candidates }) => candidates.includes(node)))
  }
}
