import { isDeepStrictEqual } from 'node:util'
import type { Collection } from '@clarion/kinds'
import { at, findOtherWriter, textAt } from '@clarion/kinds'
import { Reflector, TIMING } from '../watch/reflector.ts'
import { isNewer, type Sink } from '../watch/store.ts'
import type { Follower } from '../watch/watch-named.ts'
import { Repairs } from './repairs.ts'

/** The delay before a repair. It lets our own writes of an object finish, whose intermediate states can look like damage. */
const RESTORE_AFTER_MS = 2_000

/** An object as we last wrote it. */
interface Kept {
  readonly uid: string | undefined
  readonly version: string
  readonly restore: () => void
  readonly isIntact: (object: unknown) => boolean
}

/** Watches the status objects of this program, and has them written again when somebody else deletes or overwrites them. */
export class Restorer {
  readonly #follower: Follower
  readonly #reflector: Reflector
  readonly #repairs: Repairs
  readonly #reportFight: (writer: string | undefined) => void
  readonly #isLeader: () => boolean
  /** The protected objects, by name. */
  readonly #kept = new Map<string, Kept>()
  /** The names of the protected objects that were deleted or rolled back. */
  readonly #gone = new Set<string>()
  /**
   * The latest version of each object that failed `isIntact`. It may be a step of our own writes, so it is checked again after
   * the delay.
   */
  readonly #suspects = new Map<string, unknown>()
  #isWatching = false
  #onUnkept: (object: unknown) => void = () => {}
  #cancelRestore: (() => void) | undefined

  /**
   * `reportFight` is called if somebody undoes each repair. While `isLeader` is false, a changed object is forgotten instead of
   * repaired, because the next leader has written it.
   */
  constructor(
    follower: Follower,
    collection: Collection,
    reportFight: (writer: string | undefined) => void = () => {},
    isLeader = () => true,
  ) {
    this.#isLeader = isLeader
    this.#follower = follower
    this.#repairs = new Repairs(follower.clock)
    this.#reportFight = reportFight
    // Failures of this watch are ignored, because the writes already report an outage.
    this.#reflector = new Reflector({ ...follower, collection, sink: this.#createSink(), timing: TIMING, onTrouble() {} })
  }

  /**
   * Protects the object that a write has returned: `restore` is called if it is deleted or fails `isIntact`, which by default
   * compares the status. The first call starts the watch. See `shareWatch` for the exceptions.
   */
  keep(name: string, object: unknown, restore: () => void, isIntact = hasStatus(at(object, 'status'))): void {
    // The response to our write can arrive after the watch has reported the deletion. So only a new uid cancels the pending
    // repair.
    if (this.#kept.get(name)?.uid !== uidOf(object)) this.#gone.delete(name)
    this.#kept.set(name, { uid: uidOf(object), version: versionOf(object), restore, isIntact })
    if (!this.#isWatching) void this.#reflector.run()
    this.#isWatching = true
  }

  /** Sets the one listener, which gets each listed object that `keep` does not protect. */
  onUnkept(listener: (object: unknown) => void): void {
    this.#onUnkept = listener
  }

  /**
   * Returns a sink that feeds both `other` and this restorer, which then starts no watch of its own. This is for objects that the
   * operator creates, so a deleted one is forgotten instead of restored.
   */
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
    let listedUids: Set<string | undefined> | undefined
    let isRewound = false
    return {
      begin(rewound) {
        listedUids = new Set()
        isRewound = rewound
      },
      put: (object, listVersion) => {
        listedUids?.add(uidOf(object))
        const name = nameOf(object)
        const kept = this.#kept.get(name)
        if (kept === undefined && listVersion !== undefined) this.#onUnkept(object)
        // A list that should have our write, and has an older version, comes from a restored etcd.
        const mustBeListed = kept !== undefined && listVersion !== undefined && (isRewound || !isNewer(kept.version, listVersion))
        if (mustBeListed && isNewer(kept.version, versionOf(object))) this.#noteGone(name)
        if (kept?.isIntact(object) !== false) return void this.#suspects.delete(name)
        this.#suspects.set(name, object)
        this.#restoreSoon()
      },
      end: (listVersion) => {
        for (const [name, { uid, version }] of this.#kept) {
          const isNewerThanList = !isRewound && isNewer(version, listVersion)
          if (!isNewerThanList && !listedUids?.has(uid)) this.#noteGone(name)
        }
        listedUids = undefined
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
      const overwritten = [...this.#suspects.keys()].filter((name) => this.#isOverwritten(name))
      for (const name of new Set([...this.#gone, ...overwritten])) this.#restore(name, findOtherWriter(this.#suspects.get(name)))
      this.#gone.clear()
      this.#suspects.clear()
    })
  }

  #restore(name: string, writer: string | undefined): void {
    if (!this.#isLeader()) this.forget(name)
    const kept = this.#kept.get(name)
    const repair = {
      object: name,
      content: '', // Constant, so that all repairs of this object count towards one backoff.
      again: () => this.#restore(name, writer),
      report: () => this.#reportFight(writer),
    }
    if (kept === undefined || this.#repairs.holdsBack(repair)) return
    this.#repairs.done(repair)
    kept.restore()
  }

  #isOverwritten(name: string): boolean {
    const kept = this.#kept.get(name)
    const suspect = this.#suspects.get(name)
    return kept !== undefined && isNewer(versionOf(suspect), kept.version) && !kept.isIntact(suspect)
  }
}

const uidOf = (object: unknown): string | undefined => textAt(object, 'metadata', 'uid')
const nameOf = (object: unknown): string => textAt(object, 'metadata', 'name') ?? ''
const versionOf = (object: unknown): string => textAt(object, 'metadata', 'resourceVersion') ?? '0'

const hasStatus =
  (status: unknown) =>
  (object: unknown): boolean =>
    isDeepStrictEqual(at(object, 'status'), status)
