/**
 * A dead node cannot delete its ServiceL2Status, so the new owner does that. Only a takeover or the loss of a member causes a deletion. A
 * node that lives behind a partition restores its status, and then both stay, because both nodes answer.
 */
import type { Effect, ServiceKey } from '@clarion/core'
import type { Ip } from '@clarion/inet'
import type { Clock } from '@clarion/program'
import type { OwnerChange } from '../../protocol.ts'

/** By then this node has written its own statuses, and a living former owner has deleted its. */
const GATHER_MS = 1_000

export interface FormerOwnersOptions {
  readonly clock: Clock
  /** The Services for which this node answers with the address. */
  readonly servicesAt: (address: Ip) => Iterable<ServiceKey>
  /** The nodes that have a speaker's pod, and give no sign of life. One of them may have died before this speaker started. */
  readonly absentNodes: () => readonly string[]
  readonly perform: (effect: Effect) => Promise<void>
}

export class FormerOwners {
  readonly #options: FormerOwnersOptions
  /** The addresses to clean up after, each with the nodes that are known to have had it. */
  #due = new Map<Ip, readonly string[]>()
  #cancel: (() => void) | undefined

  constructor(options: FormerOwnersOptions) {
    this.#options = options
  }

  /** Clients still use the node for which this one stands in, and a node that answers on another link is no former owner. */
  noteTakeover({ address, owner, before, member, standsInFor, holders }: OwnerChange): void {
    if (standsInFor !== undefined) return
    const answering = new Set([owner, ...(holders?.values() ?? [])])
    this.note(
      address,
      [before, member].flatMap((node) => (node === undefined || answering.has(node) ? [] : node)),
    )
  }

  note(address: Ip, nodes: readonly string[]): void {
    this.#due.set(address, [...(this.#due.get(address) ?? []), ...nodes])
    this.#cancel ??= this.#options.clock.after(GATHER_MS, () => this.#deleteStatuses())
  }

  stop(): void {
    this.#cancel?.()
  }

  #deleteStatuses(): void {
    const { servicesAt, absentNodes, perform } = this.#options
    const [due, absent] = [[...this.#due], new Set(absentNodes())]
    this.#due = new Map()
    this.#cancel = undefined
    for (const node of new Set([...absent, ...due.flatMap(([, nodes]) => nodes)])) {
      const its = due.filter(([, nodes]) => absent.has(node) || nodes.includes(node))
      const services = [...new Set(its.flatMap(([address]) => [...servicesAt(address)]))]
      if (services.length > 0) void perform({ do: 'delete-former-l2-statuses', node, services })
    }
  }
}
