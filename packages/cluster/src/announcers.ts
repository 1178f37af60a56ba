import { type AnnouncingNode, compact, type ServiceKey } from '@clarion/core'
import type { L2StatusView } from '@clarion/kinds'

/**
 * An index of the nodes that announce each Service, built from ServiceL2Status objects. There should be one object per Service
 * and node. If a restarted speaker has not removed its old one yet, the name that sorts last wins. A speaker's reason why no node
 * announces a Service is indexed too, as an entry without interfaces.
 */
export class Announcers {
  /** The announcing nodes of each Service, sorted by name. */
  readonly byService = new Map<ServiceKey, readonly AnnouncingNode[]>()
  /** The entries by ID: those of real objects, and those that `setUnanswered` makes up. */
  readonly #objects = new Map<string, L2StatusView>()
  readonly #idsByService = new Map<ServiceKey, readonly string[]>()
  /** For each reporting node, its reasons why Services are not announced. */
  readonly #unanswered = new Map<string, ReadonlyMap<ServiceKey, string>>()

  /** Replaces a speaker's reasons why Services are not announced. Returns the Services whose reason changed. */
  setUnanswered(node: string, reasons: ReadonlyMap<ServiceKey, string> = new Map()): readonly ServiceKey[] {
    const before = this.#unanswered.get(node) ?? new Map<ServiceKey, string>()
    if (reasons.size === 0) this.#unanswered.delete(node)
    else this.#unanswered.set(node, reasons)
    const changed = [...new Set([...before.keys(), ...reasons.keys()])].filter((key) => before.get(key) !== reasons.get(key))
    for (const service of changed) {
      const unanswered = reasons.get(service)
      // The leading space sorts this ID before every object's, so that a ServiceL2Status of the same node wins.
      this.set(` ${node} ${service}`, unanswered === undefined ? undefined : { service, node, interfaces: undefined, unanswered })
    }
    return changed
  }

  /** Updates one ServiceL2Status, or removes it if `view` is undefined. Returns the Services that it is or was about. */
  set(id: string, view: L2StatusView | undefined): readonly ServiceKey[] {
    const before = this.#objects.get(id)
    if (view === undefined) this.#objects.delete(id)
    else this.#objects.set(id, view)
    const services = new Set([before?.service, view?.service].filter((key) => key !== undefined))
    for (const key of services) this.#rebuildService(key, id, view?.service === key)
    return [...services]
  }

  /** Recomputes a Service's announcers after the entry `id` has joined it, changed, or left it. */
  #rebuildService(key: ServiceKey, id: string, belongsToService: boolean): void {
    const otherIds = (this.#idsByService.get(key) ?? []).filter((objectId) => objectId !== id)
    const ids = belongsToService ? otherIds.concat(id).sort() : otherIds
    if (ids.length === 0) {
      this.#idsByService.delete(key)
      this.byService.delete(key)
      return
    }
    this.#idsByService.set(key, ids)
    const views = ids.flatMap((objectId) => this.#objects.get(objectId) ?? [])
    const byNode = new Map(views.map(({ service: _, ...announcer }) => [announcer.node, announcer]))
    const announcers = [...byNode.values()].sort((a, b) => (a.node < b.node ? -1 : 1))
    this.byService.set(key, compact(announcers))
  }
}
