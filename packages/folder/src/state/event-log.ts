import { readdir, stat } from 'node:fs/promises'
import { join } from 'node:path'
import type { Outcome, RecordEvent, RecordOperatorEvent } from '@clarion/core'
import { type EventSource, eventAbout, eventKey, eventObject, mergePatch, repeatedEventPatch } from '@clarion/kinds'
import { isAbsence } from '@clarion/program/error-of'
import type { Hash } from '../manifests/admit.ts'
import { ownFile, STATE } from './state-files.ts'
import type { StateStore } from './state-store.ts'

const MAX_EVENTS = 1000

export interface EventLogOptions {
  readonly root: string
  readonly writer: string
  readonly namespace: string
  readonly store: StateStore
  readonly hash: Hash
  readonly wallNow: () => number
}

/**
 * Writes a program's Events as files. A repeated event raises the count in its file. Beyond MAX_EVENTS, the least recent ones are
 * deleted.
 */
export class EventLog {
  readonly #options: EventLogOptions
  /** The events' files, with the least recently written one first. */
  readonly #paths: Set<string>

  private constructor(options: EventLogOptions, paths: Iterable<string>) {
    this.#options = options
    this.#paths = new Set(paths)
  }

  static async open(options: EventLogOptions): Promise<EventLog> {
    const directory = `${STATE}/${options.writer}/events`
    const fullPath = join(options.root, directory)
    const files: { path: string; changedAt: number }[] = []
    for (const name of await namesIn(fullPath)) {
      if (!name.endsWith('.yaml')) continue
      const { mtimeMs } = await stat(join(fullPath, name))
      files.push({ path: `${directory}/${name}`, changedAt: mtimeMs })
    }
    files.sort((a, b) => a.changedAt - b.changedAt)
    return new EventLog(
      options,
      files.map(({ path }) => path),
    )
  }

  async record(event: RecordEvent | RecordOperatorEvent): Promise<Outcome> {
    const { writer, store, hash, wallNow } = this.#options
    const source: EventSource = writer === 'controller' ? 'metallb-controller' : 'metallb-speaker'
    const about = eventAbout(event, this.#options.namespace)
    const name = `${about.name}.${hash(eventKey(event)).slice(0, 16)}`
    const path = ownFile(writer, 'events', `${about.namespace}.${name}`)
    const outcome = await store.edit(path, (existing) => {
      const time = wallNow()
      if (existing === undefined) return { write: eventObject(event, { name, about, source, instance: writer }, time) }
      return {
        write: mergePatch(existing, repeatedEventPatch(event, typeof existing.count === 'number' ? existing.count : 1, time)),
      }
    })
    if (!outcome.done) return outcome
    this.#paths.delete(path)
    this.#paths.add(path)
    for (const oldest of this.#paths) {
      if (this.#paths.size <= MAX_EVENTS) break
      this.#paths.delete(oldest)
      await store.edit(oldest, () => ({ remove: true }))
    }
    return outcome
  }
}

async function namesIn(directory: string): Promise<readonly string[]> {
  try {
    return await readdir(directory)
  } catch (error) {
    if (isAbsence(error)) return []
    throw error
  }
}
