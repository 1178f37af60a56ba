import { isDeepStrictEqual } from 'node:util'
import type { ClusterHealth, EmptiedKind, StaleKind, StaleReason } from '@clarion/cluster'

/** Tracks which kinds have a broken watch, and which have lost all their objects at once. */
export class Health {
  readonly #stale = new Map<string, StaleKind>()
  readonly #emptied = new Map<string, EmptiedKind>()
  readonly #wallNow: () => number
  readonly #onChange: (stale: StaleKind | undefined, kind: string) => void

  /** Every kind is stale until its first list. `onChange` is called when a kind's state changes, not for each failure. */
  constructor(kinds: readonly string[], wallNow: () => number, onChange: (stale: StaleKind | undefined, kind: string) => void) {
    this.#wallNow = wallNow
    this.#onChange = onChange
    for (const kind of kinds) this.#stale.set(kind, { kind, why: 'NotRead', message: 'not read yet', since: wallNow() })
  }

  stale(kind: string, why: StaleReason, message: string): void {
    const before = this.#stale.get(kind)
    if (before?.why === why) return
    const entry = { kind, why, message, since: before?.since ?? this.#wallNow() }
    this.#stale.set(kind, entry)
    this.#onChange(entry, kind)
  }

  current(kind: string): void {
    if (this.#stale.delete(kind)) this.#onChange(undefined, kind)
  }

  /**
   * Records that a relist has found all objects of the kind gone. Undefined means that it has objects again. `rewound` means that
   * the server's resourceVersion went back, as after a restore of etcd, or that an optional kind has become absent.
   */
  emptied(kind: string, lost: Pick<EmptiedKind, 'lost' | 'rewound'> | undefined): void {
    const entry = lost === undefined ? undefined : { kind, ...lost, since: this.#wallNow() }
    if (isDeepStrictEqual(entry, this.#emptied.get(kind))) return
    if (entry === undefined) this.#emptied.delete(kind)
    else this.#emptied.set(kind, entry)
    this.#onChange(this.#stale.get(kind), kind)
  }

  get(): ClusterHealth {
    return { stale: [...this.#stale.values()], emptied: [...this.#emptied.values()] }
  }
}
