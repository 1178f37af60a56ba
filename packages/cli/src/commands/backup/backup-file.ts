/**
 * Writes a backup to its file. A nightly job also runs after an accident, and must not replace the only file that can undo it. So the former
 * file stays, under a dated name, unless the new backup continues it.
 */
import { randomUUID } from 'node:crypto'
import { lstat, rename, rm, writeFile } from 'node:fs/promises'
import { readFiles } from '@clarion/diagnosis'
import { type FoundObjects, objectsOf } from '@clarion/folder'
import { at, type Plain, parseYaml, textAt } from '@clarion/kinds'
import { CommandRefused } from '@clarion/program'
import { messageOf } from '@clarion/program/error-of'

const OWNER_ONLY_MODE = 0o600
/** The parser takes 100,000 objects, and an AddressClaim has about 600 bytes. */
const MAX_BACKUP_MIB = 128
const MAX_BACKUP_BYTES = MAX_BACKUP_MIB * 2 ** 20

/** Reads the objects of a backup, which may be larger than a manifest. */
export async function readBackupObjects(path: string): Promise<FoundObjects> {
  return objectsOf(await readFiles([path], MAX_BACKUP_BYTES))
}

/** Refuses a backup for standard output that a restore could not read. */
export function checkPrintedBackup(text: string, objectCount: number): void {
  const refuse = (why: string | undefined) =>
    new CommandRefused(`No backup was printed, because a restore could not read it: ${why}.`)
  if (Buffer.byteLength(text) > MAX_BACKUP_BYTES) throw refuse(`larger than ${MAX_BACKUP_MIB} MiB`)
  const { objects, unread } = objectsOf({ files: new Map([['-', parseYaml(text)]]), unread: [] })
  if (objects.length !== objectCount) throw refuse(unread[0]?.message)
}

/**
 * Replaces the file only after the new backup is on disk, and all its objects have been read back. Returns the new name of the former file,
 * or null if that was not kept.
 */
export async function writeBackupFile(file: string, text: string, objectCount: number): Promise<string | null> {
  const tempFile = `${file}.${randomUUID()}`
  try {
    const former = await lstat(file).catch(() => undefined)
    if (former?.isFile() === false) throw new Error('it is no regular file')
    await writeFile(tempFile, text, { mode: OWNER_ONLY_MODE, flag: 'wx', flush: true })
    const { objects, unread } = await readBackupObjects(tempFile)
    if (objects.length !== objectCount) throw new Error(`a restore could not read it: ${unread[0]?.message}`)

    const keepsFormer = former !== undefined && former.size > 0 && !(await isContinuedBy(file, objects))
    const formerFile = keepsFormer ? `${file}.${former.mtime.toISOString().replaceAll(':', '')}` : null
    if (formerFile !== null) await rename(file, formerFile)
    await rename(tempFile, file)
    return formerFile
  } catch (error) {
    await rm(tempFile, { force: true }).catch(() => {})
    throw new CommandRefused(`${file} cannot be written: ${messageOf(error).replaceAll(tempFile, file)}.`)
  }
}

/**
 * Whether the cluster still has every range of the former file's pools, and at least one of its Services. A rebuilt cluster has none,
 * because its Services have other uids. Single Services come and go every day, and keeping a file for each would fill the disk.
 */
async function isContinuedBy(formerFile: string, objects: readonly Plain[]): Promise<boolean> {
  const former = await readBackupObjects(formerFile)
  const [ranges, services] = [new Set(listRanges(objects)), new Set(listServiceUids(objects))]
  const [rangesBefore, servicesBefore] = [listRanges(former.objects), listServiceUids(former.objects)]
  const isBackup = former.unread.length === 0 && rangesBefore.length > 0
  const hasServices = servicesBefore.length === 0 || servicesBefore.some((uid) => services.has(uid))
  return isBackup && hasServices && rangesBefore.every((range) => ranges.has(range))
}

/** Lists each entry of spec.addresses with the name of its pool. */
function listRanges(objects: readonly Plain[]): readonly string[] {
  const pools = objects.filter((object) => textAt(object, 'kind') === 'IPAddressPool')
  return pools.flatMap((pool) => listInSpec(pool, 'addresses').map((range) => `${textAt(pool, 'metadata', 'name')} ${range}`))
}

function listServiceUids(objects: readonly Plain[]): readonly (string | undefined)[] {
  return objects.flatMap((object) => listInSpec(object, 'holders').map((holder) => textAt(holder, 'uid')))
}

function listInSpec(object: Plain, field: string): readonly unknown[] {
  const list = at(object, 'spec', field)
  return Array.isArray(list) ? list : []
}
