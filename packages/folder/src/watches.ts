import { type FSWatcher, watch } from 'node:fs'
import { join } from 'node:path'
import type { Clock } from '@clarion/program/clock'
import { messageOf } from '@clarion/program/error-of'
import type { FolderLog } from './folder-options.ts'

/** A batch ends after `quiet` milliseconds without a new event, and at the latest `maxDelay` milliseconds after its first. */
export interface Pace {
  readonly quiet: number
  readonly maxDelay: number
}

/** Manifests wait longer, because an editor writes in pieces. A half-written file could be valid YAML that lacks objects. */
export const MANIFEST_PACE: Pace = { quiet: 50, maxDelay: 500 }
/** State files need almost no wait, because they are written atomically. */
export const STATE_FILE_PACE: Pace = { quiet: 5, maxDelay: 50 }

/** Collects the paths of file events, and reports them in batches. */
export class Debouncer {
  readonly #clock: Clock
  readonly #pace: Pace
  readonly #onFlush: (paths: ReadonlySet<string>) => void
  #paths = new Set<string>()
  #firstAddedAt = 0
  #cancelTimer: (() => void) | undefined

  constructor(clock: Clock, pace: Pace, onFlush: (paths: ReadonlySet<string>) => void) {
    this.#clock = clock
    this.#pace = pace
    this.#onFlush = onFlush
  }

  add(path: string): void {
    const now = this.#clock.now()
    if (this.#paths.size === 0) this.#firstAddedAt = now
    this.#paths.add(path)
    this.#cancelTimer?.()
    this.#cancelTimer = this.#clock.after(
      Math.max(0, Math.min(this.#pace.quiet, this.#firstAddedAt + this.#pace.maxDelay - now)),
      () => {
        const paths = this.#paths
        this.#paths = new Set()
        this.#onFlush(paths)
      },
    )
  }

  stop(): void {
    this.#cancelTimer?.()
  }
}

/**
 * Keeps one fs.watch per directory. Node's recursive watch will not do: on Linux it watches each file, and loses one that is
 * replaced by a rename. A failed watch, as at the system's limit, is only logged, because the callers also rescan periodically.
 */
export class Watches {
  readonly #root: string
  readonly #onChange: (path: string) => void
  readonly #log: (line: FolderLog) => void
  readonly #watchers = new Map<string, FSWatcher>()

  constructor(root: string, onChange: (path: string) => void, log: (line: FolderLog) => void) {
    this.#root = root
    this.#onChange = onChange
    this.#log = log
  }

  enter(directory: string): void {
    try {
      const watcher = watch(join(this.#root, directory), (_, name) => {
        // Hidden names are ignored as temporary files, except our `.clarion` and `..data`. A mounted ConfigMap changes `..data`,
        // and its whole directory with it.
        if (name === null || name === '..data') this.#onChange(directory)
        else if (!name.startsWith('.') || name === '.clarion') this.#onChange(directory === '' ? name : `${directory}/${name}`)
      })
      watcher.on('error', (error) => this.#dropFailedWatch(directory, error))
      this.#watchers.set(directory, watcher)
    } catch (error) {
      this.#dropFailedWatch(directory, error)
    }
  }

  leave(directory: string): void {
    this.#watchers.get(directory)?.close()
    this.#watchers.delete(directory)
  }

  close(): void {
    for (const directory of [...this.#watchers.keys()]) this.leave(directory)
  }

  #dropFailedWatch(directory: string, error: unknown): void {
    this.leave(directory)
    const where = join(this.#root, directory)
    this.#log({
      level: 'warn',
      msg: `${where} cannot be watched; changes are seen when it is looked at again`,
      error: messageOf(error),
    })
  }
}
