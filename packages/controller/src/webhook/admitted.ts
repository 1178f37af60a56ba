/**
 * Remembers the objects that this webhook has just admitted. The API server stores an object only after all webhooks have answered, so no
 * list shows it at first. Without this memory, two overlapping pools that are created at the same moment would both be admitted.
 */
import { type ConfigItem, type ConfigKind, type ConfigLists, withItems } from '@clarion/kube'

/** An admitted object is forgotten after this time. By then it is usually stored, or another webhook has refused it. */
export const REMEMBERED_MS = 2_000
const MAX_REMEMBERED = 1_000

/** Where the objects of a kind come from. Those of the watch cache have no resourceVersion. */
export type ListSource = 'ApiServer' | 'WatchCache'

interface Allowed {
  readonly kind: ConfigKind
  readonly name: string
  readonly item: ConfigItem
  /** The resourceVersion of the stored object that this one replaces, or the empty string for a new object. */
  readonly replaces: string
  readonly until: number
}

export class Admitted {
  readonly #allowed = new Map<string, Allowed>()

  /** Remembers an admitted object. Beyond MAX_REMEMBERED the oldest one is forgotten. */
  remember(kind: ConfigKind, name: string, item: ConfigItem, replaces: string, now: number): void {
    const key = `${kind}/${name}`
    this.#allowed.delete(key)
    this.#allowed.set(key, { kind, name, item, replaces, until: now + REMEMBERED_MS })
    const [oldest] = this.#allowed.keys()
    if (this.#allowed.size > MAX_REMEMBERED && oldest !== undefined) this.#allowed.delete(oldest)
  }

  /**
   * Returns the lists plus the admitted objects that they do not show yet. Only the kinds in `sources` get them. An object is
   * forgotten once the API server lists another version of it, or its time is over.
   */
  addTo(lists: ConfigLists, sources: ReadonlyMap<ConfigKind, ListSource>, now: number): ConfigLists {
    const unstored = new Map<ConfigKind, [string, ConfigItem][]>()
    for (const [key, { kind, name, item, replaces, until }] of this.#allowed) {
      const isExpired = now >= until
      if (!sources.has(kind) && !isExpired) continue
      const storedVersion = lists[kind].get(name)?.version ?? ''
      const isStored = sources.get(kind) === 'ApiServer' && storedVersion !== replaces
      if (isExpired || isStored) {
        this.#allowed.delete(key)
        continue
      }
      const items = unstored.get(kind) ?? []
      items.push([name, item])
      unstored.set(kind, items)
    }
    return [...unstored].reduce((merged, [kind, items]) => withItems(merged, kind, items), lists)
  }
}
