import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import type { Serial } from '@clarion/cluster'
import { DONE, refuse } from '@clarion/cluster'
import type { Outcome } from '@clarion/core'
import type { PlainObject } from '@clarion/kinds'
import { codeOf, isAbsence, messageOf } from '@clarion/program/error-of'
import { stringify } from 'yaml'
import type { Stamp } from '../files.ts'
import { readFileText, writeAtomically } from '../files.ts'
import type { Lock } from './lock.ts'
import { parseStateFile } from './state-files.ts'

/** Matches the paths that may be written. It excludes `..`, so that no object's name can lead out of the state folder. */
const STATE_FILE = /^\.clarion(?:\/[a-z0-9](?:[-a-z0-9]|\.(?=[a-z0-9]))*)+\.yaml$/

/** Says what to do with a file: write this object if it differs, remove the file, or leave it alone and return this Outcome. */
export type Edit = { readonly write: PlainObject } | { readonly remove: true } | Outcome

export interface StoreOptions {
  readonly root: string
  readonly lock: Lock
  readonly serial: Serial
  /**
   * Called with a file's object, or undefined if there is none, before each edit and after its change. This keeps the facts equal
   * to the disk.
   */
  readonly onObject: (path: string, object: PlainObject | undefined) => void
  /** Called after a write, so that the next scan does not take it for somebody else's change. */
  readonly onWritten: (path: string, stamp: Stamp) => void
}

/** Edits the state files by read, modify and atomic write. */
export class StateStore {
  readonly #options: StoreOptions

  constructor(options: StoreOptions) {
    this.#options = options
  }

  /** Reads the file, passes its object to `edit`, and applies the result. Edits of one file wait for each other. Never rejects. */
  edit(path: string, edit: (now: PlainObject | undefined) => Edit): Promise<Outcome> {
    return this.#options.serial.run(path, async () => {
      try {
        return await this.#edit(path, edit)
      } catch (error) {
        return refuse('Unavailable', `${path}: ${messageOf(error)}`)
      }
    })
  }

  async #edit(path: string, edit: (current: PlainObject | undefined) => Edit): Promise<Outcome> {
    const { root, lock, onObject, onWritten } = this.#options
    if (!STATE_FILE.test(path)) return refuse('Invalid', `${JSON.stringify(path)} is not the path of an object`)
    if (!(await lock.isHeld()))
      return refuse('Unavailable', 'the lock of the state folder was lost; another process may write there')
    const fullPath = join(root, path)
    const current = await readObject(fullPath)
    if (current === 'unreadable') return refuse('Conflict', `${path} cannot be read: fix or remove it`)
    onObject(path, current)
    const wanted = edit(current)
    if ('done' in wanted) return wanted
    if ('remove' in wanted) {
      await rm(fullPath, { force: true })
      onObject(path, undefined)
      return DONE
    }
    if (isDeepStrictEqual(current, wanted.write)) return DONE
    try {
      const text = stringify(wanted.write, { lineWidth: 0, aliasDuplicateObjects: false })
      onWritten(path, await writeAtomically(fullPath, text, { create: current === undefined }))
    } catch (error) {
      if (codeOf(error) === 'EEXIST') return refuse('Conflict', `${path} appeared meanwhile`)
      throw error
    }
    onObject(path, wanted.write)
    return DONE
  }
}

async function readObject(path: string): Promise<PlainObject | undefined | 'unreadable'> {
  try {
    const parsed = parseStateFile(await readFileText(path))
    return 'object' in parsed ? parsed.object : 'unreadable'
  } catch (error) {
    if (isAbsence(error)) return undefined
    throw error
  }
}
