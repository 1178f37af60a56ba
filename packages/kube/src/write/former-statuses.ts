import { DONE } from '@clarion/cluster'
import type { Outcome, ServiceKey } from '@clarion/core'
import { labelValue, textAt } from '@clarion/kinds'

/** A selector with so many names fits into the 8 kB that proxies commonly permit for a URL. */
const NAMES_IN_SELECTOR = 100

interface FormerStatusesOptions {
  readonly node: string
  readonly hash: (text: string) => string
  readonly list: (labelSelector: string) => Promise<readonly unknown[] | Outcome>
  /** Returns the outcome of the first try, and repeats the deletion while the object is left. */
  readonly remove: (item: unknown, isLeft: () => boolean) => Promise<Outcome>
}

interface Left {
  readonly nodes: Iterable<string>
  readonly services: Iterable<ServiceKey>
}

export class FormerStatuses {
  readonly #options: FormerStatusesOptions
  readonly #answered = new Set<ServiceKey>()
  /** The labels of the nodes that may have left a status, for each Service. */
  readonly #leftBy = new Map<ServiceKey, ReadonlySet<string>>()
  /** The entries of `#leftBy` whose statuses were not listed yet. */
  readonly #unlisted = new Map<ServiceKey, ReadonlySet<string>>()

  constructor(options: FormerStatusesOptions) {
    this.#options = options
  }

  /** It is called at once, because our own write or deletion may wait behind a request that hangs. */
  noteAnswering(service: ServiceKey, answers: boolean): void {
    if (answers) return void this.#answered.add(service)
    this.#answered.delete(service)
    this.#leftBy.delete(service)
    this.#unlisted.delete(service)
  }

  /** The newest list of nodes counts, because an earlier one may have come back. */
  note({ nodes, services }: Left): void {
    const labels = new Set(Array.from(nodes, (node) => labelValue(node, this.#options.hash)))
    for (const service of services) {
      if (!this.#answered.has(service)) continue
      this.#leftBy.set(service, labels)
      this.#unlisted.set(service, labels)
    }
  }

  /** The deletions queue behind our own writes, and each goes only if this node still answers by then. */
  async remove(): Promise<Outcome> {
    const { list, remove } = this.#options
    const due = new Map(this.#unlisted)
    const isLeft = (item: unknown): boolean => this.#leftBy.get(serviceOf(item))?.has(labelOf(item, 'node')) === true
    for (const selector of this.#listSelectors()) {
      const items = await list(selector)
      if ('done' in items) return items
      const left = items.filter((item) => due.has(serviceOf(item)) && isLeft(item))
      await Promise.all(left.map((item) => remove(item, () => isLeft(item))))
    }
    for (const [service, nodes] of due) if (this.#unlisted.get(service) === nodes) this.#unlisted.delete(service)
    return DONE
  }

  /** Selects by the nodes or by the Services, whichever are fewer. So absent nodes never cost more than one request for a hundred Services. */
  #listSelectors(): readonly string[] {
    const { node: self, hash } = this.#options
    const nodes = new Set([...new Set(this.#unlisted.values())].flatMap((labels) => [...labels]))
    const services = new Set(this.#unlisted.keys().map((service) => service.slice(service.indexOf('/') + 1)))
    const [label, names] = nodes.size <= services.size ? ['node', [...nodes]] : ['service-name', [...services]]
    const selectors: string[] = []
    while (names.length > 0)
      selectors.push(`metallb.io/${label} in (${names.splice(0, NAMES_IN_SELECTOR)}),metallb.io/node!=${labelValue(self, hash)}`)
    return selectors
  }
}

const labelOf = (object: unknown, label: string): string => textAt(object, 'metadata', 'labels', `metallb.io/${label}`) ?? ''

/** An object gets its status in a second write, so a node that died in between has left only the labels. */
export const serviceOf = (object: unknown): ServiceKey =>
  `${labelOf(object, 'service-namespace')}/${labelOf(object, 'service-name')}`
