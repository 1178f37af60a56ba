import type { BigIntStats, Dirent } from 'node:fs'
import { lstat, readdir, stat } from 'node:fs/promises'
import { join } from 'node:path'
import { isAbsence, messageOf } from '@clarion/program/error-of'
import { type Stamp, stampOf } from './files.ts'

/** A difference that a scan has found. A new file is `changed` too. Paths are relative to the root, whose own path is empty. */
export type TreeChange =
  | { readonly path: string; readonly is: 'changed' | 'gone' | 'readable' }
  | { readonly path: string; readonly is: 'unreadable'; readonly message: string }

export interface TreeOptions {
  readonly root: string
  /** Whether to enter a directory. */
  readonly descends: (path: string) => boolean
  /** Whether to track a file. */
  readonly wants: (path: string) => boolean
  /** Called for a new directory before it is listed, so that a watch that starts here misses nothing. */
  readonly entered?: (path: string) => void
  /** Called when a directory is gone or replaced. */
  readonly left?: (path: string) => void
}

interface Directory {
  /** Device and inode: a recreated directory is another one, and needs another watch. */
  readonly id: string
  /** The names of its tracked files and subdirectories. */
  readonly names: Set<string>
}

/**
 * Finds the changed files below a directory, by comparing their "stamps" (inode, size and mtime) with those of the last scan. A
 * stamp that is marked `young` is not trusted, so its file is reported again even if the stamp is equal. The caller decides when
 * to scan.
 */
export class Tree {
  readonly #options: TreeOptions
  readonly #files = new Map<string, Stamp>()
  readonly #directories = new Map<string, Directory>()
  readonly #unreadable = new Set<string>()

  constructor(options: TreeOptions) {
    this.#options = options
  }

  scanAll(): Promise<readonly TreeChange[]> {
    return this.scan([''])
  }

  /** Scans these files or directories recursively. */
  async scan(paths: Iterable<string>): Promise<readonly TreeChange[]> {
    const changes: TreeChange[] = []
    for (const path of paths) await this.#scanPath(path, changes)
    return changes
  }

  /** Records this program's own write, so that the next scan does not report it. */
  noteOwnWrite(path: string, stamp: Stamp): void {
    this.#files.set(path, { ...stamp, young: false })
    this.#addToParent(path)
  }

  /**
   * Makes the next scan report the file as changed. An unreadable file needs this, because corrected permissions do not change
   * its stamp.
   */
  markDirty(path: string): void {
    const stamp = this.#files.get(path)
    if (stamp !== undefined) this.#files.set(path, { ...stamp, young: true })
  }

  async #scanPath(path: string, changes: TreeChange[]): Promise<void> {
    const fullPath = join(this.#options.root, path)
    let stats: BigIntStats
    try {
      stats = await (path === '' ? stat(fullPath, { bigint: true }) : lstat(fullPath, { bigint: true }))
      // Symlinks to directories are skipped, because they could form a cycle. Those to files are followed, as a mounted ConfigMap
      // needs.
      const target = stats.isSymbolicLink() ? await stat(fullPath, { bigint: true }) : undefined
      if (target?.isDirectory()) return this.#forget(path, changes)
      stats = target ?? stats
    } catch (error) {
      return this.#handleError(path, error, changes)
    }
    if (stats.isDirectory()) {
      if (this.#files.has(path)) this.#forget(path, changes)
      if (this.#options.descends(path)) await this.#scanDirectory(path, `${stats.dev}:${stats.ino}`, changes)
    } else {
      if (this.#directories.has(path)) this.#forget(path, changes)
      // Only regular files count, because reading a pipe might never end.
      if (stats.isFile() && this.#options.wants(path)) this.#compareStamp(path, stampOf(stats), changes)
    }
  }

  #compareStamp(path: string, stamp: Stamp, changes: TreeChange[]): void {
    const previous = this.#files.get(path)
    this.#files.set(path, stamp)
    this.#addToParent(path)
    this.#clearUnreadable(path, changes)
    if (previous === undefined || previous.id !== stamp.id || previous.young) changes.push({ path, is: 'changed' })
  }

  async #scanDirectory(path: string, id: string, changes: TreeChange[]): Promise<void> {
    const previous = this.#directories.get(path)
    if (previous?.id !== id) {
      if (previous !== undefined) this.#options.left?.(path)
      this.#directories.set(path, { id, names: new Set(previous?.names) })
      this.#addToParent(path)
      this.#options.entered?.(path)
    }
    let entries: Dirent[]
    try {
      entries = await readdir(join(this.#options.root, path), { withFileTypes: true })
    } catch (error) {
      return this.#handleError(path, error, changes)
    }
    this.#clearUnreadable(path, changes)
    const names = new Set(entries.map(({ name }) => name))
    for (const name of previous?.names ?? []) if (!names.has(name)) this.#forget(childPath(path, name), changes)
    for (const entry of entries) {
      const child = childPath(path, entry.name)
      if (entry.isDirectory() ? this.#options.descends(child) : this.#options.wants(child)) await this.#scanPath(child, changes)
    }
  }

  #addToParent(path: string): void {
    if (path !== '') this.#directories.get(parentOf(path))?.names.add(nameOf(path))
  }

  #forget(path: string, changes: TreeChange[]): void {
    this.#clearUnreadable(path, changes)
    this.#directories.get(parentOf(path))?.names.delete(nameOf(path))
    if (this.#files.delete(path)) changes.push({ path, is: 'gone' })
    const directory = this.#directories.get(path)
    if (directory === undefined) return
    this.#directories.delete(path)
    this.#options.left?.(path)
    for (const name of directory.names) this.#forget(childPath(path, name), changes)
  }

  /** Forgets a path that no longer exists. After any other error, or if the root is missing, the known files stay tracked. */
  #handleError(path: string, error: unknown, changes: TreeChange[]): void {
    const isTracked = this.#files.has(path) || this.#directories.has(path) || this.#options.wants(path)
    if (path !== '' && isAbsence(error)) this.#forget(path, changes)
    else if (path === '' || isTracked) {
      this.#unreadable.add(path)
      changes.push({ path, is: 'unreadable', message: messageOf(error) })
    }
  }

  #clearUnreadable(path: string, changes: TreeChange[]): void {
    if (this.#unreadable.delete(path)) changes.push({ path, is: 'readable' })
  }
}

function childPath(directory: string, name: string): string {
  return directory === '' ? name : `${directory}/${name}`
}

function parentOf(path: string): string {
  return path.slice(0, Math.max(path.lastIndexOf('/'), 0))
}

function nameOf(path: string): string {
  return path.slice(path.lastIndexOf('/') + 1)
}
