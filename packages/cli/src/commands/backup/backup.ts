/** Saves the configuration, and which Service has which address, in one file. The file is complete, or it is not written. */
import { randomUUID } from 'node:crypto'
import { lstat, rename, rm, writeFile } from 'node:fs/promises'
import { connectClient, findInstallation, readFiles, settingsOf } from '@clarion/diagnosis'
import { objectsOf } from '@clarion/folder'
import type { ApiClient } from '@clarion/kube'
import { inNamespace, listSaved, passwordSecretsOf, SAVED_KINDS, type Saved, type SavedKind } from '@clarion/kube/backup'
import { CommandRefused } from '@clarion/program'
import { stringify } from 'yaml'
import type { CommonOptions } from '../../options.ts'

export interface BackupOptions extends CommonOptions {
  readonly secrets: boolean
}

export interface BackupReport {
  readonly file: string
  /** The number of objects of each kind that has any. */
  readonly saved: Readonly<Record<string, number>>
  /** BGPPeers name these Secrets, and the file does not have them. */
  readonly secretsLeftOut: readonly string[]
  /** The cluster has no CRD for these kinds, as before a migration from MetalLB. */
  readonly unknownKinds: readonly string[]
}

const OWNERS_ONLY = 0o600

export async function backUp(file: string, options: BackupOptions): Promise<BackupReport> {
  if (options.cluster.at === 'folder')
    throw new CommandRefused('A folder of manifests is its own backup: copy it with its .clarion.')
  const client = await connectClient(options)
  try {
    const { namespace } = settingsOf(await findInstallation(client, options), options)
    const { saved, unknownKinds } = await readSaved(client, namespace)
    if (!saved.some(({ kind }) => kind === 'IPAddressPool'))
      throw new CommandRefused(`There is no IPAddressPool in the namespace ${namespace}, so no backup was written.`)
    const needed = passwordSecretsOf(saved)
    const all = [...saved, ...(options.secrets ? await readSecrets(client, namespace, needed) : [])]
    await writeWhole(file, all, namespace)
    const counts = Array.from(
      Map.groupBy(all, ({ kind }) => kind),
      ([kind, those]) => [kind, those.length],
    )
    return { file, saved: Object.fromEntries(counts), secretsLeftOut: options.secrets ? [] : needed, unknownKinds }
  } finally {
    client.close()
  }
}

/** Reads all kinds but Secrets. */
export async function readSaved(
  client: Pick<ApiClient, 'request'>,
  namespace: string,
): Promise<{ readonly saved: readonly Saved[]; readonly unknownKinds: readonly SavedKind[] }> {
  const lists: (readonly Saved[])[] = []
  const unknownKinds: SavedKind[] = []
  for (const kind of SAVED_KINDS.filter((one) => one !== 'Secret')) {
    const listed = await listSaved(client, kind, namespace)
    if (!('ok' in listed)) lists.push(listed)
    else if (listed.status === 404) unknownKinds.push(kind)
    else throw new CommandRefused(`The ${kind} objects cannot be read, so nothing was written: ${listed.message}.`)
  }
  return { saved: lists.flat(), unknownKinds }
}

async function readSecrets(client: ApiClient, namespace: string, names: readonly string[]): Promise<readonly Saved[]> {
  const secrets: Saved[] = []
  for (const name of names) {
    const found = await listSaved(client, 'Secret', namespace, name)
    const refuse = (why: string) => new CommandRefused(`A BGPPeer needs the Secret ${name}, which ${why}. No backup was written.`)
    if ('ok' in found) throw refuse(`cannot be read: ${found.message}`)
    if (found.length === 0) throw refuse('does not exist')
    secrets.push(...found)
  }
  return secrets
}

/** An earlier backup of this name stays until the new one is on the disk and was read back. */
async function writeWhole(file: string, all: readonly Saved[], namespace: string): Promise<void> {
  // `kind` comes last, as kubectl prints it. So a file that was cut off is no List, and a restore refuses it.
  const list = { apiVersion: 'v1', items: all.map((saved) => inNamespace(saved, namespace)), kind: 'List' }
  const text = stringify(list, { version: '1.1', aliasDuplicateObjects: false, lineWidth: 0 })
  const draft = `${file}.${randomUUID()}`
  try {
    if ((await lstat(file).catch(() => undefined))?.isFile() === false) throw new Error('it is no regular file')
    await writeFile(draft, text, { mode: OWNERS_ONLY, flag: 'wx', flush: true })
    const { objects, unread } = objectsOf(await readFiles([draft]))
    if (objects.length !== all.length) throw new Error(`a restore could not read it: ${unread[0]?.message}`)
    await rename(draft, file)
  } catch (error) {
    await rm(draft, { force: true }).catch(() => {})
    throw new CommandRefused(
      `${file} cannot be written: ${(error instanceof Error ? error.message : String(error)).replaceAll(draft, file)}.`,
    )
  }
}

export function renderBackup({ file, saved, secretsLeftOut, unknownKinds }: BackupReport): string {
  const counts = Object.entries(saved).map(([kind, count]) => `${count} ${kind}`)
  return [
    `Saved in ${file}: ${counts.join(', ')}.`,
    ...(secretsLeftOut.length > 0
      ? [`Left out: the Secrets ${secretsLeftOut.join(', ')}, which BGPPeers need. --secrets saves them.`]
      : []),
    ...(unknownKinds.length > 0 ? [`The cluster does not have the kinds ${unknownKinds.join(', ')}.`] : []),
  ].join('\n')
}
