/** `clarion diagnose` writes a support bundle: an archive of objects and logs, for a helper who has no access to the cluster. */
import { open } from 'node:fs/promises'
import { promisify } from 'node:util'
import { gzip } from 'node:zlib'
import { connectClient, locateInstallation } from '@clarion/diagnosis'
import { CommandRefused, type TarEntry, tar, VERSION } from '@clarion/program'
import type { CommonOptions } from '../../options.ts'
import { type Collected, collect } from './collect.ts'

export interface DiagnoseOptions extends CommonOptions {
  readonly archive?: string
  /** How many lines are taken from the end of each log. */
  readonly lines: number
}

export interface DiagnoseReport extends Omit<Collected, 'files'> {
  readonly archive: string
  readonly files: readonly string[]
}

const OWNER_ONLY_MODE = 0o600

/** Writes the archive. This also works in a cluster that lacks Clarion's CRDs. */
export async function diagnose(options: DiagnoseOptions): Promise<DiagnoseReport> {
  const { cluster, lines } = options
  if (cluster.at === 'folder') throw new CommandRefused('A folder of manifests is already complete: archive the folder itself.')
  const client = await connectClient(options)
  try {
    const { settings } = await locateInstallation(client, options)
    const timestamp = new Date().toISOString()
    const { files, ...gaps } = await collect(client, settings, lines)
    const name = `clarion-diagnose-${timestamp.slice(0, 19).replaceAll(/\D/g, '')}`
    const about = `clarion ${VERSION}, ${timestamp}, namespace ${settings.namespace}\n${renderGaps(gaps)}`
    const allFiles = [...files, ['about.txt', about] as const]
    const entries = allFiles.map(
      ([file, text]): TarEntry => ({ kind: 'file', path: `${name}/${file}`, mode: OWNER_ONLY_MODE, bytes: Buffer.from(text) }),
    )
    const archive = options.archive ?? `${name}.tar.gz`
    await writeForOwner(archive, await promisify(gzip)(tar(entries))).catch((error: unknown) => {
      throw new CommandRefused(`${archive} cannot be written: ${error instanceof Error ? error.message : String(error)}.`)
    })
    return { archive, files: allFiles.map(([file]) => file).sort(), ...gaps }
  } finally {
    client.close()
  }
}

/** Writes a file that only its owner may read, even if it exists already. A device or a pipe keeps its mode. */
async function writeForOwner(path: string, bytes: Uint8Array): Promise<void> {
  const file = await open(path, 'w', OWNER_ONLY_MODE)
  try {
    const stats = await file.stat()
    // Some file systems have no modes, and refuse the change.
    if (stats.isFile()) await file.chmod(OWNER_ONLY_MODE).catch(() => {})
    await file.writeFile(bytes)
  } finally {
    await file.close()
  }
}

const renderGaps = ({ missing, leftOut }: Omit<Collected, 'files'>): string =>
  [...missing.map((line) => `not read: ${line}\n`), ...leftOut.map((line) => `left out: ${line}\n`)].join('')

export function renderDiagnosis({ archive, files, ...gaps }: DiagnoseReport): string {
  return `${renderGaps(gaps)}${archive}: ${files.length} files. Passwords, tokens and keys are removed where their name or form shows them; check the archive before you share it.\n`
}
