import { isDeepStrictEqual } from 'node:util'
import type { Collection } from '@clarion/kinds'
import { at, findOtherWriter, textAt } from '@clarion/kinds'
import { Reflector, TIMING } from '../watch/reflector.ts'
import { isNewer, type Sink } from '../watch/store.ts'
import type { Follower } from '../watch/watch-named.ts'
import { Repairs } from './repairs.ts'

/** Our own writes of an object are over by then. */
const RESTORE_AFTER_MS = 2_000

interface Kept {
  readonly uid: string | undefined
  readonly version: string
  readonly restore: () => void
  readonly isIntact: (object: unknown) => boolean
}

/** Watches the objects in which a program reports, and has them written again when somebody else deletes or overwrites them. */
export class Restorer {
  readonly #follower: Follower
  readonly #reflector: Reflector
  readonly #repairs: Repairs
  readonly #report: (writer: string | undefined) => void
  readonly #leads: () => boolean
  readonly #kept = new Map<string, Kept>()
  readonly #gone = new Set<string>()
  /** The last version of objects that did not look intact. It may be a step of our own writes, so it is evaluated again after the pause. */
  readonly #doubted = new Map<string, unknown>()
  #isWatching = false
  #onUnkept: (object: unknown) => void = () => {}
  #cancelRestore: (() => void) | undefined

  /** `report` is called if somebody undoes each repair. A program that does not lead forgets a changed object, because its successor has written it. */
  constructor(
    follower: Follower,
    collection: Collection,
    report: (writer: string | undefined) => void = () => {},
    leads = () => true,
  ) {
    this.#leads = leads
    this.#follower = follower
    this.#repairs = new Repairs(follower.clock)
    this.#report = report
    // The writes report a server that is away, so this watch stays quiet.
    this.#reflector = new Reflector({ ...follower, collection, sink: this.#createSink(), timing: TIMING, onTrouble() {} })
  }

  /** Keeps the object that the server has answered with, by default with that status. The watch begins with the first one. */
  keep(name: string, object: unknown, restore: () => void, isIntact = hasStatus(at(object, 'status'))): void {
    // The answer to our write can arrive after the watch has reported the object's deletion. Only a new object makes up for that.
    if (this.#kept.get(name)?.uid !== uidOf(object)) this.#gone.delete(name)
    this.#kept.set(name, { uid: uidOf(object), version: versionOf(object), restore, isIntact })
    if (!this.#isWatching) void this.#reflector.run()
    this.#isWatching = true
  }

  /** Sets the one listener, which gets each object of a list that is not kept. */
  onUnkept(listener: (object: unknown) => void): void {
    this.#onUnkept = listener
  }

  /** Reads along with the watch that feeds this sink, and starts none itself. Such objects are the operator's, so a deleted one is forgotten. */
  shareWatch(other: Sink): Sink {
    const own = this.#createSink()
    this.#isWatching = true
    return {
      begin(rewound) {
        other.begin(rewound)
        own.begin(rewound)
      },
      put(object, listVersion) {
        other.put(object, listVersion)
        own.put(object, listVersion)
      },
      end(listVersion) {
        other.end(listVersion)
        own.end(listVersion)
      },
      remove: (object) => {
        other.remove(object)
        this.forget(nameOf(object))
      },
    }
  }

  forget(name: string): void {
    this.#kept.delete(name)
  }

  close(): void {
    this.#reflector.stop()
    this.#cancelRestore?.()
    this.#repairs.stop()
  }

  #createSink(): Sink {
    let listed: Set<string | undefined> | undefined
    let isRewound = false
    return {
      begin(rewound) {
        listed = new Set()
        isRewound = rewound
      },
      put: (object, listVersion) => {
        listed?.add(uidOf(object))
        const name = nameOf(object)
        const kept = this.#kept.get(name)
        if (kept === undefined && listVersion !== undefined) this.#onUnkept(object)
        // A list that should have our write, and has an older version, comes from a restored etcd.
        const mustBeListed = kept !== undefined && listVersion !== undefined && (isRewound || !isNewer(kept.version, listVersion))
        if (mustBeListed && isNewer(kept.version, versionOf(object))) this.#noteGone(name)
        if (kept?.isIntact(object) !== false) return void this.#doubted.delete(name)
        this.#doubted.set(name, object)
        this.#restoreSoon()
      },
      end: (listVersion) => {
        for (const [name, { uid, version }] of this.#kept) {
          const isNewerThanList = !isRewound && isNewer(version, listVersion)
          if (!isNewerThanList && !listed?.has(uid)) this.#noteGone(name)
        }
        listed = undefined
      },
      remove: (object) => {
        const name = nameOf(object)
        if (this.#kept.get(name)?.uid === uidOf(object)) this.#noteGone(name)
      },
    }
  }

  #noteGone(name: string): void {
    this.#gone.add(name)
    this.#restoreSoon()
  }

  #restoreSoon(): void {
    this.#cancelRestore ??= this.#follower.clock.after(RESTORE_AFTER_MS, () => {
      this.#cancelRestore = undefined
      const overwritten = [...this.#doubted.keys()].filter((name) => this.#isOverwritten(name))
      for (const name of new Set([...this.#gone, ...overwritten])) this.#restore(name, findOtherWriter(this.#doubted.get(name)))
      this.#gone.clear()
      this.#doubted.clear()
    })
  }

  #restore(name: string, writer: string | undefined): void {
    if (!this.#leads()) this.forget(name)
    const kept = this.#kept.get(name)
    const repair = { object: name, content: '', again: () => this.#restore(name, writer), report: () => this.#report(writer) }
    if (kept === undefined || this.#repairs.holdsBack(repair)) return
    this.#repairs.done(repair)
    kept.restore()
  }

  #isOverwritten(name: string): boolean {
    const [kept, seen] = [this.#kept.get(name), this.#doubted.get(name)]
    return kept !== undefined && isNewer(versionOf(seen), kept.version) && !kept.isIntact(seen)
  }
}

const uidOf = (object: unknown): string | undefined => textAt(object, 'metadata', 'uid')
const nameOf = (object: unknown): string => textAt(object, 'metadata', 'name') ?? ''
const versionOf = (object: unknown): string => textAt(object, 'metadata', 'resourceVersion') ?? '0'

const hasStatus =
  (status: unknown) =>
  (object: unknown): boolean =>
    isDeepStrictEqual(at(object, 'status'), status)
