/** Programs from conda-forge, installed once into the cache. */
import { spawnSync } from 'node:child_process'
import { existsSync, rmSync } from 'node:fs'
import { join } from 'node:path'

const INSTALLED_WITHIN_MS = 600_000

export interface CondaInstallation {
  readonly prefix: string
  readonly packages: readonly string[]
  readonly programs: readonly string[]
}

/** Returns the folder of the programs, or undefined without micromamba. Throws if the installation fails. */
export function installFromConda(
  { prefix, packages, programs }: CondaInstallation,
  progress: (line: string) => void,
): string | undefined {
  const folder = join(prefix, 'bin')
  if (programs.every((name) => existsSync(join(folder, name)))) return folder
  if (spawnSync('micromamba', ['--version']).status !== 0) return undefined
  progress(`Installing ${packages.join(', ')} from conda-forge …`)
  rmSync(prefix, { recursive: true, force: true })
  const args = ['create', '-q', '-y', '-p', prefix, '--override-channels', '-c', 'conda-forge', ...packages]
  const { status, stderr } = spawnSync('micromamba', args, { encoding: 'utf8', timeout: INSTALLED_WITHIN_MS })
  if (status !== 0) throw new Error(`micromamba could not install ${packages.join(', ')}: ${stderr.trim()}`)
  return folder
}
