/**
 * Deletes the ServiceL2Status objects of an address's former owners, because a dead node cannot delete its own. A deletion is scheduled only
 * when the worker reports this node as the owner, or when a gossip member is lost. A node that is alive behind a partition restores its
 * status, and then both statuses stay, because both nodes answer.
 *
 * A node that is cut off from the LAN takes every address for which it is a candidate, while the real owners go on serving. So the
 * clean-up for an address waits until clients are known to reach this node on its link, and is dropped if this node has given the address
 * back by then.
 */
import type { Effect, ServiceKey } from '@clarion/core'
import type { Ip } from '@clarion/inet'
import type { Clock } from '@clarion/program'
import type { Counters, OwnerChange } from '../../protocol.ts'

/**
 * The clean-up waits at least this long, so that this node has time to write its own statuses, and a living former owner to delete its
 * own.
 */
const GATHER_MS = 500

export interface FormerOwnersOptions {
  readonly clock: Clock
  /** The Services for which this node answers with the address. */
  readonly servicesAt: (address: Ip) => Iterable<ServiceKey>
  /** Returns the nodes that have a speaker pod, but show no sign of life. Such a node may have died before this speaker started. */
  readonly absentNodes: () => readonly string[]
  /** Returns the interfaces on which this node answers for the address. */
  readonly interfaces: (address: Ip) => readonly string[]
  /** Whether there are at least two other speakers, and gossip reaches none. Without heartbeats, that is the only sign of being cut off. */
  readonly isAlone: () => boolean
  readonly perform: (effect: Effect) => Promise<void>
}

export class FormerOwners {
  readonly #options: FormerOwnersOptions
  /** The addresses to clean up after, each with the nodes that are known to have had it. `at` is the earliest time for the clean-up. */
  readonly #due = new Map<Ip, { readonly nodes: ReadonlySet<string>; readonly at: number }>()

  constructor(options: FormerOwnersOptions) {
    this.#options = options
  }

  /**
   * Schedules the clean-up after this node has taken an address. A stand-in, which answers with the MAC of a node whose speaker is absent,
   * causes none, because clients still use that node. A node that still answers on another link does not count as a former owner.
   */
  noteTakeover({ address, owner, before, member, standsInFor, linkOwners }: OwnerChange): void {
    if (standsInFor !== undefined) return
    const answering = new Set([owner, ...(linkOwners?.values() ?? [])])
    this.note(
      address,
      [before, member].flatMap((node) => (node === undefined || answering.has(node) ? [] : node)),
    )
  }

  /** Schedules a clean-up, or adds nodes to the scheduled one. An empty list is useful too, because `absentNodes` are added later. */
  note(address: Ip, nodes: readonly string[]): void {
    const { nodes: known = [], at = this.#options.clock.now() + GATHER_MS } = this.#due.get(address) ?? {}
    this.#due.set(address, { nodes: new Set([...known, ...nodes]), at })
  }

  stop(): void {
    this.#due.clear()
  }

  /** Performs the clean-ups that are due, as one effect however many nodes are absent. It runs with the worker's counters, every second. */
  deleteDue({ heardNodes = [], interfacesReachingClients }: Pick<Counters, 'heardNodes' | 'interfacesReachingClients'>): void {
    const { clock, servicesAt, interfaces, isAlone, absentNodes, perform } = this.#options
    // `interfacesReachingClients` is undefined if heartbeats are off.
    const reachesClients = (address: Ip): boolean =>
      interfacesReachingClients === undefined
        ? !isAlone()
        : interfaces(address).some((name) => interfacesReachingClients.includes(name))
    const services = new Set<ServiceKey>()
    const formerOwners = new Set<string>()
    for (const [address, { nodes, at }] of this.#due) {
      const answered = [...servicesAt(address)]
      if (answered.length === 0) {
        this.#due.delete(address) // This node no longer answers for the address, so the clean-up is dropped.
        continue
      }
      if (clock.now() < at || !reachesClients(address)) continue
      this.#due.delete(address)
      for (const service of answered) services.add(service)
      for (const node of nodes) formerOwners.add(node)
    }
    if (services.size === 0) return
    const nodes = [...new Set([...formerOwners, ...absentNodes()])].filter((node) => !heardNodes.includes(node))
    if (nodes.length > 0) void perform({ do: 'delete-former-l2-statuses', nodes, services: [...services] })
  }
}
