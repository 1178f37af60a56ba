/** The other speakers of the cluster, as gossip and the list of pods show them: which exist, which are alive, and their MACs. */
import type { Ip, Mac } from '@clarion/inet'
import type { Clock } from '@clarion/program'
import type { Member } from 'memberlist-ts'
import { decodeMeta, type Nic, type SpeakerMeta } from './meta.ts'
import { createPodMembers, type PodMembers } from './pod-members.ts'

/** A speaker answers for a second after its leave. */
const LEAVING_MS = 1_500
/** MACs and names come from outside. */
const MAX_REMEMBERED = 10_000

/** The speakers that should be members. */
export interface ListedPeers {
  readonly addresses: readonly string[]
  readonly own?: Ip | undefined
  /** The node at each address, where a pod names it. */
  readonly nodes?: ReadonlyMap<string, string> | undefined
}

export class Speakers {
  readonly pods: PodMembers
  readonly hasGossip: boolean
  listed: ListedPeers = { addresses: [] }
  readonly #self: string
  readonly #clock: Clock
  #members: ReadonlyMap<string, SpeakerMeta & Pick<Member, 'address'>> = new Map()
  /** A MAC stays known when gossip loses its node: that node may still answer on the LAN. */
  readonly #nodeByMac = new Map<Mac, string>()
  readonly #leftAt = new Map<string, number>()
  #nodesWithPod: readonly string[] = []

  constructor(self: string, hasGossip: boolean, clock: Clock) {
    this.#self = self
    this.#clock = clock
    this.hasGossip = hasGossip
    this.pods = createPodMembers(self)
  }

  setMembers(members: readonly Member[]): void {
    const others = members.filter(({ name }) => name !== this.#self)
    this.#members = new Map(others.map(({ name, address, meta }) => [name, { address, ...decodeMeta(meta) }]))
    for (const [name, { nics }] of this.#members) for (const { mac } of nics) this.learnMac(mac, name)
  }

  learnMac(mac: Mac, node: string): void {
    if (node !== this.#self) remember(this.#nodeByMac, mac, node)
  }

  /** A terminating pod is the only sign of a leave that gossip does not carry. */
  setPods(pods: ReadonlyMap<string, boolean>): void {
    for (const node of this.#nodesWithPod) if (!pods.has(node)) this.noteLeave(node)
    this.#nodesWithPod = [...pods.keys()]
    this.pods.update(pods)
  }

  noteLeave(node: string): void {
    remember(this.#leftAt, node, this.#clock.now())
  }

  nodeOf = (mac: Mac): string | undefined => this.#nodeByMac.get(mac)

  isAlive = (node: string): boolean => (this.hasGossip ? node === this.#self || this.#members.has(node) : this.pods.isAlive(node))

  isLeaving = (node: string): boolean =>
    !this.#members.has(node) && this.#clock.now() - (this.#leftAt.get(node) ?? Number.NEGATIVE_INFINITY) < LEAVING_MS

  /** undefined: the node is no gossip member. */
  sendsHeartbeats = (node: string): boolean | undefined => this.#members.get(node)?.sendsHeartbeats

  nicsOf = (node: string): readonly Nic[] => this.#members.get(node)?.nics ?? []

  get allSendHeartbeats(): boolean {
    return this.#members.values().every(({ sendsHeartbeats }) => sendsHeartbeats)
  }

  /** Only gossip can show it. Speakers that order the candidates differently would each wait for the other. */
  get allKnowPreferences(): boolean {
    return this.hasGossip && this.#members.values().every(({ knowsPreferences }) => knowsPreferences)
  }

  /** An earlier release would take an address back to its terminating pod. Speakers without heartbeats take none from a living holder. */
  get allKnowTerminating(): boolean {
    return this.#members.values().every(({ sendsHeartbeats, knowsTerminating }) => knowsTerminating || !sendsHeartbeats)
  }

  /** The number of speakers that run or have a pod, with this one. */
  get count(): number {
    return Math.max(this.#members.size + 1, this.#nodesWithPod.length)
  }

  /** Gossip reaches no other speaker. */
  get isAlone(): boolean {
    return this.hasGossip && this.#members.size === 0
  }

  /** The nodes of all other speakers that may run, by their addresses. The address stands for a node whose name is not known. */
  others(): ReadonlyMap<string, string> {
    const { addresses, nodes } = this.listed
    const others = new Map(addresses.map((address) => [address, nodes?.get(address) ?? address]))
    for (const [name, { address }] of this.#members) others.set(address, name)
    return others
  }
}

function remember<K, V>(known: Map<K, V>, key: K, value: V): void {
  known.set(key, value)
  if (known.size > MAX_REMEMBERED) for (const oldest of known.keys().take(1)) known.delete(oldest)
}
