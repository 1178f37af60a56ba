import { DONE } from '@clarion/cluster'
import type { Outcome, ServiceKey } from '@clarion/core'
import { labelValue, textAt } from '@clarion/kinds'
import { isFailure } from '../client/failure.ts'

/** A selector with so many names fits into the 8 kB that proxies commonly permit for a URL. */
const MAX_NAMES_PER_SELECTOR = 100

interface FormerStatusesOptions {
  readonly node: string
  readonly hash: (text: string) => string
  /** Lists the status objects, or returns the failure. */
  readonly list: (labelSelector: string) => Promise<readonly unknown[] | Outcome>
  /** Deletes a status object, and retries while `isLeft` is true. Returns the outcome of the first try. */
  readonly remove: (item: unknown, isLeft: () => boolean) => Promise<Outcome>
}

/** The Services that this node has taken over, and the nodes that may have announced them before. */
interface Takeover {
  readonly nodes: Iterable<string>
  readonly services: Iterable<ServiceKey>
}

/** Deletes the status objects of a Service's former owners after this node has taken over. A dead node cannot delete its own. */
export class FormerStatuses {
  readonly #options: FormerStatusesOptions
  readonly #announcedHere = new Set<ServiceKey>()
  /** For each Service, the nodes that may have left a status, as values of the label metallb.io/node. */
  readonly #leftBy = new Map<ServiceKey, ReadonlySet<string>>()
  /** The entries of `#leftBy` whose statuses were not listed yet. */
  readonly #unlisted = new Map<ServiceKey, ReadonlySet<string>>()

  constructor(options: FormerStatusesOptions) {
    this.#options = options
  }

  /**
   * Records whether this node announces the Service. Call it before our own status is written, which may wait behind a request
   * that hangs.
   */
  noteAnswering(service: ServiceKey, answers: boolean): void {
    if (answers) return void this.#announcedHere.add(service)
    this.#announcedHere.delete(service)
    this.#leftBy.delete(service)
    this.#unlisted.delete(service)
  }

  /** Records whose statuses `remove` shall delete. It replaces a Service's earlier list, because one of those nodes may be back. */
  note({ nodes, services }: Takeover): void {
    const labels = new Set(Array.from(nodes, (node) => labelValue(node, this.#options.hash)))
    for (const service of services) {
      if (!this.#announcedHere.has(service)) continue
      this.#leftBy.set(service, labels)
      this.#unlisted.set(service, labels)
    }
  }

  /**
   * Lists and deletes the leftover statuses. A deletion queues behind our own writes, and is skipped if this node has lost the
   * Service by then.
   */
  async remove(): Promise<Outcome> {
    const { list, remove } = this.#options
    const due = new Map(this.#unlisted)
    const isLeftover = (item: unknown): boolean => this.#leftBy.get(serviceOf(item))?.has(labelOf(item, 'node')) === true
    for (const selector of this.#listSelectors()) {
      const items = await list(selector)
      if (isFailure(items)) return items
      const leftovers = items.filter((item) => due.has(serviceOf(item)) && isLeftover(item))
      await Promise.all(leftovers.map((item) => remove(item, () => isLeftover(item))))
    }
    // A Service that `note` has recorded again during these requests has another set of nodes, and stays for the next call.
    for (const [service, nodes] of due) if (this.#unlisted.get(service) === nodes) this.#unlisted.delete(service)
    return DONE
  }

  /**
   * Builds label selectors by node or by Service, whichever are fewer. So a hundred Services need one request, however many nodes
   * are absent.
   */
  #listSelectors(): readonly string[] {
    const { node: self, hash } = this.#options
    const nodes = new Set([...new Set(this.#unlisted.values())].flatMap((labels) => [...labels]))
    const services = new Set(this.#unlisted.keys().map((service) => service.slice(service.indexOf('/') + 1)))
    const [label, names] = nodes.size <= services.size ? ['node', [...nodes]] : ['service-name', [...services]]
    const selectors: string[] = []
    while (names.length > 0)
      selectors.push(
        `metallb.io/${label} in (${names.splice(0, MAX_NAMES_PER_SELECTOR)}),metallb.io/node!=${labelValue(self, hash)}`,
      )
    return selectors
  }
}

const labelOf = (object: unknown, label: string): string => textAt(object, 'metadata', 'labels', `metallb.io/${label}`) ?? ''

/**
 * Returns the Service of a status object from its labels. `status` is set by a second write, which a dying node may not have
 * made.
 */
export const serviceOf = (object: unknown): ServiceKey =>
  `${labelOf(object, 'service-namespace')}/${labelOf(object, 'service-name')}`
