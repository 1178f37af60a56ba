/** What has changed in this tree, according to git. Nothing has changed in a source archive. */
import { spawnSync } from 'node:child_process'
import { ROOT } from '../../scripts/tools.ts'

const RECENT_SECONDS = 24 * 3_600

function readGit(...args: readonly string[]): readonly string[] {
  const { status, stdout } = spawnSync('git', args, { cwd: ROOT, encoding: 'utf8', maxBuffer: 2 ** 26 })
  return status === 0 ? stdout.split('\n').filter((line) => line !== '') : []
}

const findUncommitted = (): readonly string[] => [
  ...readGit('diff', '--name-only', 'HEAD'),
  ...readGit('ls-files', '--others', '--exclude-standard'),
]

/** Returns the uncommitted files, or in a clean tree those of the last commit. */
export function findFilesInWork(): readonly string[] {
  const uncommitted = findUncommitted()
  return uncommitted.length > 0 ? uncommitted : readGit('diff', '--name-only', 'HEAD~', 'HEAD')
}

/** Returns the files changed since the day before the last commit, the latest change first. */
export function findRecentFiles(): readonly string[] {
  const [lastCommitAt] = readGit('log', '-1', '--format=%ct')
  const committed = readGit('log', `--max-age=${Number(lastCommitAt) - RECENT_SECONDS}`, '--name-only', '--format=')
  return [...new Set([...findUncommitted(), ...committed])]
}

/** Returns `PATH:FIRST-LAST` for each run of new lines, and `PATH` for each file that git does not know. */
export function findChangedLines(base: string): readonly string[] {
  const ranges = [...readGit('ls-files', '--others', '--exclude-standard')]
  let path = ''
  for (const line of readGit('diff', '--unified=0', '--no-prefix', '--no-color', base, '--')) {
    if (line.startsWith('+++ ')) path = line.slice(4)
    const [, first, count = '1'] = /^@@ \S+ \+(\d+)(?:,(\d+))? @@/.exec(line) ?? []
    if (first !== undefined && count !== '0') ranges.push(`${path}:${first}-${Number(first) + Number(count) - 1}`)
  }
  return ranges
}

/** Returns the files in which this tree differs from the commit. A renamed file counts under both names. */
export const findChangedSince = (commit: string): readonly string[] => [
  ...readGit('diff', '--name-only', '--no-renames', commit, '--'),
  ...readGit('ls-files', '--others', '--exclude-standard'),
]

/** Whether this clone has the commit, and it descends from the earlier one. */
export const isLaterCommit = (commit: string, earlier: string): boolean =>
  readGit('rev-list', '--max-count=1', '--ancestry-path', `${earlier}..${commit}`, '--').length > 0

/** Returns the text that a file had in the commit, or '' if it did not exist. */
export const readFileAt = (commit: string, path: string): string =>
  spawnSync('git', ['show', `${commit}:${path}`], { cwd: ROOT, encoding: 'utf8' }).stdout
