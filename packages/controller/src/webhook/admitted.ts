/**
 * Objects that this replica accepted a moment ago and that no list may show yet: an API server stores an object after its webhooks have
 * answered. So only one of two overlapping objects that come at once is accepted.
 */
import { type ConfigItem, type ConfigKind, type ConfigLists, withItems } from '@clarion/kube'

/** Other webhooks have mostly answered by then; an object that they refused is forgotten. */
export const REMEMBERED_MS = 2_000
const MAX_REMEMBERED = 1_000

interface Allowed {
  readonly kind: ConfigKind
  readonly name: string
  readonly item: ConfigItem
  /** The version that it replaces. */
  readonly replaces: string
  readonly until: number
}

export class Admitted {
  readonly #allowed = new Map<string, Allowed>()

  /** Above the limit the oldest is forgotten. */
  remember(kind: ConfigKind, name: string, item: ConfigItem, replaces: string, now: number): void {
    const key = `${kind}/${name}`
    this.#allowed.delete(key)
    this.#allowed.set(key, { kind, name, item, replaces, until: now + REMEMBERED_MS })
    const [oldest] = this.#allowed.keys()
    if (this.#allowed.size > MAX_REMEMBERED && oldest !== undefined) this.#allowed.delete(oldest)
  }

  /** The lists with the accepted objects. Objects that the lists already have, or have in a newer version, are forgotten. */
  over(lists: ConfigLists, listed: readonly ConfigKind[], now: number): ConfigLists {
    const coming = new Map<ConfigKind, [string, ConfigItem][]>()
    for (const [key, { kind, name, item, replaces, until }] of this.#allowed) {
      if (!listed.includes(kind) && now < until) continue
      const stored = lists[kind].get(name)?.version ?? ''
      if (now >= until || stored !== replaces) this.#allowed.delete(key)
      else if (!coming.get(kind)?.push([name, item])) coming.set(kind, [[name, item]])
    }
    return [...coming].reduce((over, [kind, items]) => withItems(over, kind, items), lists)
  }
}
