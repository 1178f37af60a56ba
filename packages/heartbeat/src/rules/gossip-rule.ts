/**
 * MetalLB's rule: the first candidate that lives by gossip owns the address. It applies only if that node or this one sends no heartbeats,
 * as during a migration. Otherwise settle.ts decides.
 */
import type { Ip } from '@clarion/inet'
import type { Heartbeat, NodeId } from '../wire/heartbeat.ts'
import type { ByGossip, Common, GossipMembers } from './common.ts'

/** With so many heard nodes, the replaced ones are forgotten. */
const MAX_HEARD = 1_000

interface GossipRuleOptions extends Pick<Common, 'table' | 'electsByHeartbeat'> {
  readonly self: NodeId
  readonly listUsedNodes: () => ReadonlySet<NodeId>
}

export class GossipRule {
  /** It has an entry for each address that this rule decides. */
  readonly owners = new Map<Ip, ByGossip>()
  members: GossipMembers = { isAlive: () => false }
  readonly #options: GossipRuleOptions
  /** Nodes whose heartbeats were heard, while gossip does not tell which speakers send them. */
  readonly #heard = new Set<NodeId>()
  /** Nodes whose heartbeats report that they are leaving, until gossip knows it too. */
  readonly #leaving = new Set<NodeId>()

  constructor(options: GossipRuleOptions) {
    this.#options = options
  }

  setMembers(members: GossipMembers): void {
    this.members = members
    for (const node of this.#leaving) if (!members.isAlive(node)) this.#leaving.delete(node)
  }

  /** Returns whether the sender has begun or ceased to leave. Its last heartbeats may come after its leave in gossip. */
  noteLeaving({ kind, node, leaving }: Heartbeat): boolean {
    if (kind === 'list') return false // A piece of a list may have the flags of another member.
    const isLeaving = leaving && node !== this.#options.self && this.members.isAlive(node)
    if (isLeaving === this.#leaving.has(node)) return false
    if (isLeaving) this.#leaving.add(node)
    else this.#leaving.delete(node)
    return true
  }

  /** Returns whether it is news that the node sends heartbeats. A dead candidate must stay known, or this rule would give it addresses. */
  noteSender(node: NodeId): boolean {
    if (this.members.sendsHeartbeats !== undefined || this.#heard.has(node)) return false
    if (this.#heard.size >= MAX_HEARD) {
      const used = this.#options.listUsedNodes()
      for (const heard of this.#heard) if (!used.has(heard)) this.#heard.delete(heard)
    }
    this.#heard.add(node)
    return true
  }

  /** Returns whether the owner has changed. */
  electOwner(address: Ip, now: number): boolean {
    const { self, table, electsByHeartbeat } = this.#options
    const { sendsHeartbeats = (node) => this.#heard.has(node) } = this.members
    const first = table.get(address)?.candidates.find((node) => this.members.isAlive(node) && !this.#leaving.has(node))
    const heartbeatsDecide = first === undefined || (electsByHeartbeat && (first === self || sendsHeartbeats(first)))
    const owner = heartbeatsDecide ? undefined : first
    if (owner === this.owners.get(address)?.owner) return false
    if (owner === undefined) this.owners.delete(address)
    else this.owners.set(address, { owner, since: now })
    return true
  }
}
