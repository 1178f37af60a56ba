import { DONE } from '@clarion/cluster'
import type { Outcome, ServiceKey } from '@clarion/core'
import { labelValue, textAt } from '@clarion/kinds'
import type { Latest } from './order.ts'

/** A selector with so many names fits into the 8 kB that proxies commonly permit for a URL. */
const NAMES_IN_SELECTOR = 100

interface FormerStatusesOptions {
  readonly node: string
  readonly hash: (text: string) => string
  readonly list: (labelSelector: string) => Promise<readonly unknown[] | Outcome>
  readonly remove: (name: string) => Promise<Outcome>
}

interface Left {
  readonly nodes: Iterable<string>
  readonly services: Iterable<ServiceKey>
}

export class FormerStatuses {
  readonly #options: FormerStatusesOptions
  readonly #answered = new Set<ServiceKey>()
  /** The labels of the nodes that may have left a status, for each Service. An entry stays until its removal has succeeded. */
  readonly #leftBy = new Map<ServiceKey, ReadonlySet<string>>()

  constructor(options: FormerStatusesOptions) {
    this.#options = options
  }

  /** It is called at once, because our own write or deletion may wait behind a request that hangs. */
  noteAnswering(service: ServiceKey, answers: boolean): void {
    if (answers) return void this.#answered.add(service)
    this.#answered.delete(service)
    this.#leftBy.delete(service)
  }

  /** The newest list of nodes counts, because an earlier one may have come back. */
  note({ nodes, services }: Left): void {
    const labels = new Set(Array.from(nodes, (node) => labelValue(node, this.#options.hash)))
    for (const service of services) if (this.#answered.has(service)) this.#leftBy.set(service, labels)
  }

  /** The deletions queue behind our own writes, and each goes only if this node still answers by then. */
  async remove(latest: Pick<Latest, 'pace'>): Promise<Outcome> {
    const { list, remove } = this.#options
    const due = [...this.#leftBy]
    const isLeft = (item: unknown): boolean => this.#leftBy.get(serviceOf(item))?.has(labelOf(item, 'node')) === true
    const removeIfLeft = async (item: unknown): Promise<Outcome> => {
      const name = textAt(item, 'metadata', 'name')
      return name !== undefined && isLeft(item) ? remove(name) : DONE
    }
    for (const selector of this.#listSelectors()) {
      const items = await list(selector)
      if ('done' in items) return items
      const outcomes = await Promise.all(items.filter(isLeft).map((item) => latest.pace(() => removeIfLeft(item))))
      const failure = outcomes.find(({ done }) => !done)
      if (failure !== undefined) return failure
    }
    for (const [service, nodes] of due) if (this.#leftBy.get(service) === nodes) this.#leftBy.delete(service)
    return DONE
  }

  /** Selects by the nodes or by the Services, whichever are fewer. So absent nodes never cost more than one request for a hundred Services. */
  #listSelectors(): readonly string[] {
    const { node: self, hash } = this.#options
    const nodes = new Set([...new Set(this.#leftBy.values())].flatMap((labels) => [...labels]))
    const services = new Set(this.#leftBy.keys().map((service) => service.slice(service.indexOf('/') + 1)))
    const [label, names] = nodes.size <= services.size ? ['node', [...nodes]] : ['service-name', [...services]]
    const selectors: string[] = []
    while (names.length > 0)
      selectors.push(`metallb.io/${label} in (${names.splice(0, NAMES_IN_SELECTOR)}),metallb.io/node!=${labelValue(self, hash)}`)
    return selectors
  }
}

const labelOf = (object: unknown, label: string): string => textAt(object, 'metadata', 'labels', `metallb.io/${label}`) ?? ''

/** An object gets its status in a second write, so a node that died in between has left only the labels. */
const serviceOf = (object: unknown): ServiceKey => `${labelOf(object, 'service-namespace')}/${labelOf(object, 'service-name')}`
