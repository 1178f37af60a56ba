import { createHash } from 'node:crypto'
import { link, lstat, mkdir, readFile, rename, rm, writeFile } from 'node:fs/promises'
import { hostname } from 'node:os'
import { dirname, join } from 'node:path'
import { codeOf, isAbsence, StartRefused } from '@clarion/program/error-of'

/** The right to write in a directory, held by one process at a time. */
export interface Lock {
  /** The pid of the dead process from which the lock was taken over, if any. */
  readonly takenFrom: number | undefined
  /** False if somebody has removed or replaced the lock file. Another process may then write, and this one must not. */
  isHeld(): Promise<boolean>
  release(): Promise<void>
}

/** Another process has the lock. The message is for the person who started the program. */
export class LockedError extends StartRefused {}

interface Holder {
  readonly host: string
  readonly pid: number
  /** The boot ID and the process's start time, which tell the holder from a later process with the same pid. */
  readonly started: string
}

/** Takes the file `lock` in the directory, if necessary from a dead process. Rejects with LockedError if its holder may be alive. */
export async function takeLock(directory: string): Promise<Lock> {
  await mkdir(directory, { recursive: true })
  const path = join(directory, 'lock')
  const token = String(process.hrtime.bigint())
  const ownText = JSON.stringify({ host: hostname(), pid: process.pid, started: await processStartOf(process.pid), token })
  // The "candidate" is our complete lock file under a temporary name. Linking it to `path` takes the lock.
  const candidatePath = join(directory, `.lock.${process.pid}.${token}.tmp`)
  await writeFile(candidatePath, ownText, { flag: 'wx' })
  try {
    let takenFrom: number | undefined
    while (!(await tryLink(candidatePath, path))) {
      const text = await readLockInTheWay(path)
      if (text === undefined) continue // The holder has just released it.
      const holder = parseHolder(text)
      await refuseIfAlive(holder, path)
      if (await replaceDead(path, text, candidatePath)) {
        takenFrom = holder?.pid
        break
      }
    }
    return {
      takenFrom,
      isHeld: async () => (await readIfExists(path)) === ownText,
      release: async () => {
        if ((await readIfExists(path)) === ownText) await rm(path, { force: true })
      },
    }
  } finally {
    await rm(candidatePath, { force: true })
  }
}

/**
 * Replaces a dead process's lock file by the candidate. Several processes may try at once, so each must first take a second lock,
 * named after the dead one's text. Returns false if another process has already replaced the file, and rejects if one is just
 * doing so.
 */
export async function replaceDead(path: string, deadText: string, candidatePath: string): Promise<boolean> {
  const takeoverLock = join(dirname(path), `.lock.${createHash('sha256').update(deadText).digest('hex').slice(0, 16)}.taking`)
  if (!(await tryLink(candidatePath, takeoverLock))) {
    const text = await readLockInTheWay(takeoverLock)
    if (text === undefined) return false
    await refuseIfAlive(parseHolder(text), takeoverLock)
    throw new LockedError(`a process died while it took ${path} over; remove ${takeoverLock}`)
  }
  try {
    if ((await readIfExists(path)) !== deadText) return false
    await rename(candidatePath, path)
    return true
  } finally {
    await rm(takeoverLock, { force: true })
  }
}

/**
 * Creates `path` as a hard link, or returns false if it exists. Unlike a newly written file, a link appears atomically with its
 * content.
 */
async function tryLink(candidatePath: string, path: string): Promise<boolean> {
  try {
    await link(candidatePath, path)
    return true
  } catch (error) {
    if (codeOf(error) === 'EEXIST') return false
    throw error
  }
}

async function refuseIfAlive(holder: Holder | undefined, path: string): Promise<void> {
  // An unparsable lock file has no living holder.
  if (holder === undefined) return
  if (holder.host !== hostname()) {
    throw new LockedError(`${path} is held by process ${holder.pid} on ${holder.host}; if that one is gone, remove the file`)
  }
  if ((await processStartOf(holder.pid)) === holder.started) {
    throw new LockedError(`process ${holder.pid} writes here already (${path}); stop it first`)
  }
}

/**
 * Reads the file that has made `tryLink` fail, or returns undefined if it has gone since. A dangling symbolic link also reads as
 * gone, but would fail every further try, so it is refused.
 */
async function readLockInTheWay(path: string): Promise<string | undefined> {
  const text = await readIfExists(path)
  if (text !== undefined) return text
  const entry = await lstat(path).catch(() => undefined)
  if (entry?.isSymbolicLink()) throw new LockedError(`${path} is a symbolic link that leads nowhere; remove it`)
  return undefined
}

async function readIfExists(path: string): Promise<string | undefined> {
  try {
    return await readFile(path, 'utf8')
  } catch (error) {
    if (isAbsence(error)) return undefined
    throw error
  }
}

function parseHolder(text: string): Holder | undefined {
  try {
    const value: unknown = JSON.parse(text)
    if (typeof value !== 'object' || value === null) return undefined
    if (!('host' in value && 'pid' in value && 'started' in value)) return undefined
    const { host, pid, started } = value
    return typeof host === 'string' && typeof pid === 'number' && typeof started === 'string' ? { host, pid, started } : undefined
  } catch {
    return undefined
  }
}

/** Returns `Holder.started` for a pid, or undefined if there is no such process. Without /proc, it can only say `alive`. */
async function processStartOf(pid: number): Promise<string | undefined> {
  const boot = await readIfExists('/proc/sys/kernel/random/boot_id')
  if (boot === undefined) return isAlive(pid) ? 'alive' : undefined
  const stat = await readIfExists(`/proc/${pid}/stat`)
  // The second field is the command in parentheses and may contain anything; starttime is field 22 (proc_pid_stat(5)).
  const started = stat?.slice(stat.lastIndexOf(')') + 2).split(' ')[19]
  return started === undefined ? undefined : `${boot.trim()}:${started}`
}

function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0)
    return true
  } catch (error) {
    return codeOf(error) === 'EPERM'
  }
}
