/** One archive for a person who helps from outside. */
import { writeFile } from 'node:fs/promises'
import { promisify } from 'node:util'
import { gzip } from 'node:zlib'
import { connectClient, findInstallation, settingsOf } from '@clarion/diagnosis'
import { CommandRefused, type TarEntry, tar, VERSION } from '@clarion/program'
import type { CommonOptions } from '../../options.ts'
import { collect } from './collect.ts'

export interface DiagnoseOptions extends CommonOptions {
  readonly archive?: string
  readonly lines: number
}

export interface DiagnoseReport {
  readonly archive: string
  readonly files: readonly string[]
  readonly missing: readonly string[]
}

const OWNERS_ONLY = 0o600

/** It works without Clarion: none of its kinds must exist. */
export async function diagnose(options: DiagnoseOptions): Promise<DiagnoseReport> {
  const { cluster, lines } = options
  if (cluster.at === 'folder') throw new CommandRefused('A folder of manifests is already complete: archive the folder itself.')
  const client = await connectClient(options)
  try {
    const { namespace, lbClass, healthPort } = settingsOf(await findInstallation(client, options), options)
    const at = new Date().toISOString()
    const { files, missing } = await collect({ client, namespace, lbClass, lines, healthPort })
    if (!files.has('version.json')) throw new CommandRefused(`The cluster cannot be read: ${missing[0] ?? 'it says nothing'}.`)
    const name = `clarion-diagnose-${at.slice(0, 19).replaceAll(/\D/g, '')}`
    const about = `clarion ${VERSION}, ${at}, namespace ${namespace}\n${missing.map((line) => `not read: ${line}\n`).join('')}`
    const all = [...files, ['about.txt', about] as const]
    const entries = all.map(
      ([file, text]): TarEntry => ({ kind: 'file', path: `${name}/${file}`, mode: OWNERS_ONLY, bytes: Buffer.from(text) }),
    )
    const archive = options.archive ?? `${name}.tar.gz`
    await writeFile(archive, await promisify(gzip)(tar(entries)), { mode: OWNERS_ONLY }).catch((error: unknown) => {
      throw new CommandRefused(`${archive} cannot be written: ${error instanceof Error ? error.message : String(error)}.`)
    })
    return { archive, files: all.map(([file]) => file).sort(), missing }
  } finally {
    client.close()
  }
}

export function renderDiagnosis({ archive, files, missing }: DiagnoseReport): string {
  const not = missing.length === 0 ? '' : `Not read (about.txt lists it too):\n${missing.map((line) => `  ${line}\n`).join('')}`
  return `${not}${archive}: ${files.length} files. Passwords, tokens and keys are removed where their name or form shows them; check the archive before you share it.\n`
}
