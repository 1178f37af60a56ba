/** An earlier release, built from this repository's own history: the start of an upgrade, and the target of a roll-back. */
import { spawnSync } from 'node:child_process'
import { existsSync, mkdirSync, renameSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { cacheFolder } from '../machine/cache-folder.ts'
import { run } from '../machine/run.ts'

/** The commit of each version. */
export const RELEASES = {
  '0.1': '3359be8',
  '0.2': 'aefe146',
  '0.3': '5bc1f88',
  '0.4': 'a29b015',
  '0.5': '89e586f',
  '0.6': 'e847c0f',
  '0.7': 'd1fb213',
  '0.8': 'b8ba0c9',
  '0.9': '90e5e9c',
  '0.10': '252f7a8',
  '0.11': 'e21e836',
  '0.12': '643d0be',
  '0.13': '9fd55d3',
}
/** The release that clusters run before this one. */
export const RELEASED = RELEASES['0.13']
export const OLDER_RELEASES: readonly string[] = Object.values(RELEASES).filter((commit) => commit !== RELEASED)
/** They have `clarion backup`, but no late restore. */
export const RELEASES_WITHOUT_MOVES = [RELEASES['0.5'], RELEASES['0.6']]
/** Its claims record no requests. */
export const RELEASE_WITHOUT_REQUESTS = RELEASES['0.12']
export const RELEASE_WITHOUT_GATEWAYS = RELEASES['0.4']
/** Its configuration for FRR numbers the rules of the prefix list. */
export const RELEASE_WITH_NUMBERED_RULES = RELEASES['0.12']
export const RELEASE_WITHOUT_BGP = RELEASES['0.2']
const ROOT = join(import.meta.dirname, '..', '..', '..', '..')
const LONGEST = 600_000 // ms, with packages to fetch

export interface Release {
  readonly commit: string
  /** Its files, as they were committed. */
  readonly folder: string
  /** Its bundles. */
  readonly dist: string
}

const commitOf = (name: string): string | undefined => {
  const { status, stdout } = spawnSync('git', ['-C', ROOT, 'rev-parse', '--verify', '--quiet', `${name}^{commit}`], {
    encoding: 'utf8',
  })
  return status === 0 ? stdout.trim() : undefined
}

/** Why it cannot be built here, in one sentence; undefined if it can. */
export const whyNoRelease = (name = RELEASED): string | undefined =>
  commitOf(name) === undefined
    ? `Commit ${name} is not in this clone (shallow, or an archive): \`git fetch --unshallow\` brings it.`
    : undefined

/** Builds it once into the user's cache, keyed by the commit. Needs the network the first time. Throws with one sentence. */
export function earlierRelease(progress: (line: string) => void, name = RELEASED): Release {
  const commit = commitOf(name)
  if (commit === undefined) throw new Error(whyNoRelease(name))
  const folder = cacheFolder('releases', commit)
  const release = { commit, folder, dist: join(folder, 'dist') }
  if (existsSync(folder)) return release
  progress(`building release ${name} …`)
  const begun = performance.now()
  const fresh = `${folder}.${process.pid}`
  mkdirSync(fresh, { recursive: true })
  try {
    run('sh', ['-c', 'git -C "$1" archive "$2" | tar -x -C "$3"', 'sh', ROOT, commit, fresh])
    npm(fresh, ['run', '-s', 'build'])
    if (!existsSync(folder)) renameSync(fresh, folder) // another run may have been faster
  } finally {
    rmSync(fresh, { recursive: true, force: true })
  }
  progress(`built release ${name} in ${Math.round((performance.now() - begun) / 1_000)} s`)
  return release
}

/** Its image as an archive, made by its own scripts. */
export function imageOf({ folder, dist }: Release): string {
  const archive = join(dist, 'image.tar')
  if (!existsSync(archive)) npm(folder, ['run', '-s', 'image', '--', '--archive', archive])
  return archive
}

function npm(cwd: string, args: readonly string[]): void {
  const { status, stderr } = spawnSync('npm', args, { cwd, encoding: 'utf8', timeout: LONGEST })
  if (status !== 0) throw new Error(`npm ${args.join(' ')} in ${cwd} failed: ${stderr.trim().split('\n').at(-1)}`)
}

// Tests skip a release that is missing, so `.ci/run` starts this file to fail instead. A shallow clone first fetches its history.
if (import.meta.main) {
  if (whyNoRelease(RELEASES['0.1']) !== undefined)
    spawnSync('git', ['-C', ROOT, 'fetch', '--unshallow'], { stdio: 'inherit', timeout: LONGEST })
  const reasons = Object.values(RELEASES).flatMap((commit) => whyNoRelease(commit) ?? [])
  for (const reason of reasons) console.error(reason)
  process.exitCode = reasons.length === 0 ? 0 : 1
}
