/**
 * A dead node cannot delete its ServiceL2Status, so the new owner does that. Only a takeover or the loss of a member causes a deletion. A
 * node that lives behind a partition restores its status, and then both stay, because both nodes answer.
 *
 * A node that is cut off takes all addresses blindly, while their owners go on serving. So the clean-up for an address waits until the election
 * is sure of its link, and is forgotten if the address has gone back by then.
 */
import type { Effect, ServiceKey } from '@clarion/core'
import type { Ip } from '@clarion/inet'
import type { Clock } from '@clarion/program'
import type { Counters, OwnerChange } from '../../protocol.ts'

/** By then this node has written its own statuses, and a living former owner has deleted its. */
const GATHER_MS = 500

export interface FormerOwnersOptions {
  readonly clock: Clock
  /** The Services for which this node answers with the address. */
  readonly servicesAt: (address: Ip) => Iterable<ServiceKey>
  /** The nodes that have a speaker's pod, and give no sign of life. One of them may have died before this speaker started. */
  readonly absentNodes: () => readonly string[]
  readonly interfaces: (address: Ip) => readonly string[]
  /** Gossip reaches none of two or more other speakers. Without heartbeats, only that shows a cut. */
  readonly isAlone: () => boolean
  readonly perform: (effect: Effect) => Promise<void>
}

export class FormerOwners {
  readonly #options: FormerOwnersOptions
  /** The addresses to clean up after, each with the nodes that are known to have had it. */
  readonly #due = new Map<Ip, { readonly nodes: ReadonlySet<string>; readonly at: number }>()

  constructor(options: FormerOwnersOptions) {
    this.#options = options
  }

  /** Clients still use the node for which this one stands in, and a node that answers on another link is no former owner. */
  noteTakeover({ address, owner, before, member, standsInFor, linkOwners }: OwnerChange): void {
    if (standsInFor !== undefined) return
    const answering = new Set([owner, ...(linkOwners?.values() ?? [])])
    this.note(
      address,
      [before, member].flatMap((node) => (node === undefined || answering.has(node) ? [] : node)),
    )
  }

  note(address: Ip, nodes: readonly string[]): void {
    const { nodes: known = [], at = this.#options.clock.now() + GATHER_MS } = this.#due.get(address) ?? {}
    this.#due.set(address, { nodes: new Set([...known, ...nodes]), at })
  }

  stop(): void {
    this.#due.clear()
  }

  /** The worker sends these facts every second. All due addresses share one effect, however many nodes are absent. */
  deleteDue({ heardNodes = [], interfacesReachingClients }: Pick<Counters, 'heardNodes' | 'interfacesReachingClients'>): void {
    const { clock, servicesAt, interfaces, isAlone, absentNodes, perform } = this.#options
    const reachesClients = (address: Ip): boolean =>
      interfacesReachingClients === undefined
        ? !isAlone()
        : interfaces(address).some((name) => interfacesReachingClients.includes(name))
    const [services, former] = [new Set<ServiceKey>(), new Set<string>()]
    for (const [address, { nodes, at }] of this.#due) {
      const answered = [...servicesAt(address)]
      if (answered.length > 0 && (clock.now() < at || !reachesClients(address))) continue
      this.#due.delete(address)
      for (const service of answered) services.add(service)
      for (const node of answered.length > 0 ? nodes : []) former.add(node)
    }
    if (services.size === 0) return
    const nodes = [...new Set([...former, ...absentNodes()])].filter((node) => !heardNodes.includes(node))
    if (nodes.length > 0) void perform({ do: 'delete-former-l2-statuses', nodes, services: [...services] })
  }
}
