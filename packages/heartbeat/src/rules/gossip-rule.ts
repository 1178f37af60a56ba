/**
 * MetalLB's election: the first candidate that gossip considers alive owns the address. It applies only if that candidate or this speaker
 * sends no heartbeats, as during a migration from MetalLB. Otherwise settle.ts decides.
 */
import type { Ip } from '@clarion/inet'
import type { Heartbeat, NodeId } from '../wire/heartbeat.ts'
import type { ByGossip, Common, GossipMembers } from './common.ts'
import { HAND_OVER_MS } from './timing.ts'

/** When this many senders of heartbeats are remembered, those that are neither candidates nor members any more are forgotten. */
const MAX_HEARD = 1_000

interface GossipRuleOptions extends Pick<Common, 'table' | 'electsByHeartbeat'> {
  readonly self: NodeId
  readonly listUsedNodes: () => ReadonlySet<NodeId>
}

export class GossipRule {
  /** The owner of each address that this election decides. Addresses that heartbeats decide have no entry. */
  readonly owners = new Map<Ip, ByGossip>()
  /** Gossip's view of the nodes. Until `setMembers` is called, no node is alive. */
  members: GossipMembers = { isAlive: () => false }
  readonly #options: GossipRuleOptions
  /** The nodes whose heartbeats were heard. This set is used only if no gossip metadata says which speakers send heartbeats. */
  readonly #heard = new Set<NodeId>()
  /** The nodes whose heartbeats say that they are leaving, while gossip still lists them as alive. */
  readonly #leaving = new Set<NodeId>()

  constructor(options: GossipRuleOptions) {
    this.#options = options
  }

  setMembers(members: GossipMembers): void {
    this.members = members
    for (const node of this.#leaving) if (!members.isAlive(node)) this.#leaving.delete(node)
  }

  /**
   * Records whether the sender is leaving, and returns true if that has changed. A leaving node is skipped in the election. It is forgotten
   * here once gossip no longer lists it as alive, even if more of its heartbeats arrive.
   */
  noteLeaving({ kind, node, leaving }: Heartbeat): boolean {
    if (kind === 'list') return false // A `list` frame may relay the flags of another speaker.
    const isLeaving = leaving && node !== this.#options.self && this.members.isAlive(node)
    if (isLeaving === this.#leaving.has(node)) return false
    if (isLeaving) this.#leaving.add(node)
    else this.#leaving.delete(node)
    return true
  }

  /**
   * Records that the node sends heartbeats, and returns true if that is new. A dead candidate must stay recorded: without gossip it may
   * count as alive, and this election would then give it addresses.
   */
  noteSender(node: NodeId): boolean {
    if (this.members.sendsHeartbeats !== undefined || this.#heard.has(node)) return false
    if (this.#heard.size >= MAX_HEARD) {
      const used = this.#options.listUsedNodes()
      for (const heard of this.#heard) if (!used.has(heard)) this.#heard.delete(heard)
    }
    this.#heard.add(node)
    return true
  }

  /** Runs the election for the address, and returns whether its entry in `owners` has changed. */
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

/** The state of one address on one link. */
export interface OnOwnLink {
  readonly isHeld: boolean
  /** The link has a carrier, and this speaker is ready and not leaving. */
  readonly isServing: boolean
  /** When another machine last announced the address while we held it. */
  readonly announcedByOtherAt: number
}

/** A successor's announcement counts even if it arrives this long before gossip tells us that the address has moved. */
const EARLY_ANNOUNCEMENT_MS = 500

/** Returns what one link must do to follow the election, or undefined for nothing. */
export function followGossip(
  { self, byGossip, electsByHeartbeat }: Pick<Common, 'self' | 'byGossip' | 'electsByHeartbeat'>,
  address: Ip,
  { isHeld, isServing, announcedByOtherAt }: OnOwnLink,
  now: number,
): 'take' | 'stop' | undefined {
  const { owner, since = now } = byGossip.get(address) ?? {}
  if (owner === self.node) return !isHeld && isServing ? 'take' : undefined
  if (!isHeld) return undefined
  // A leaving speaker answers until its successor announces the address (link-rules.ts), or until its process ends.
  if (self.leaving) return undefined
  if (!electsByHeartbeat) return 'stop'
  // The successor may learn of the change after us, so we keep answering until it announces the address, or for HAND_OVER_MS.
  const hasSuccessorAnnounced = announcedByOtherAt >= since - EARLY_ANNOUNCEMENT_MS
  return hasSuccessorAnnounced || now - since > HAND_OVER_MS ? 'stop' : undefined
}
