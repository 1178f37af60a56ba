/** Plants a bug in a copy of the tree, and runs its tests there. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { JEST_ENV, ROOT, TOOL_ENV } from '../../../scripts/tools.ts'
import { collectTally, TIMED_OUT } from '../../lanes/tally.ts'
import type { Mutant } from '../mutant.ts'

const COPIED = ['packages', 'test', 'scripts', 'docs', 'charts', 'kustomize', 'package.json', 'jest.config.mjs']
const LEFT_OUT: ReadonlySet<string> = new Set(['lan', 'apiserver'].map((name) => join(ROOT, 'test', name)))
const LONGEST_RUN_MS = 300_000
/** The run without a bug covers the tests of all bugs. */
const LONGEST_CONTROL_RUN_MS = 1_800_000
const UNTIL_FIRST_FAILURE = [
  '--bail',
  '--env=./test/mutants/run/first-failure.mjs',
  '--setupFiles=./test/mutants/run/no-shrinking.ts',
]

/** The copy is removed when this process ends. */
export function copyTree(): string {
  const folder = mkdtempSync(join(tmpdir(), 'clarion-mutants-'))
  process.once('exit', () => rmSync(folder, { recursive: true, force: true }))
  for (const name of COPIED) {
    cpSync(join(ROOT, name), join(folder, name), {
      recursive: true,
      verbatimSymlinks: true,
      filter: (path) => !LEFT_OUT.has(path),
    })
  }
  symlinkSync(join(ROOT, '.git'), join(folder, '.git')) // Tests find the last release by its commit.
  // Copies share only the store: the links to the packages themselves must lead into the copy.
  const modules = join(folder, 'node_modules')
  cpSync(join(ROOT, 'node_modules'), modules, {
    recursive: true,
    verbatimSymlinks: true,
    filter: (path) => !['.pnpm', '.cache'].includes(basename(path)),
  })
  symlinkSync(join(ROOT, 'node_modules', '.pnpm'), join(modules, '.pnpm'))
  return folder
}

/** Returns the failures as `FILE: TEST`, or as `FILE` if the file could not be loaded. A run that hangs is a failure too. */
async function runJest(folder: string, args: readonly string[], timeoutMs: number): Promise<readonly string[]> {
  const { failures } = await collectTally('jest', async (env) => {
    const child = spawn(
      join(ROOT, 'node_modules', '.bin', 'jest'),
      ['--runInBand', `--cacheDirectory=${folder}/cache`, ...args],
      {
        cwd: folder,
        env: { ...TOOL_ENV, ...JEST_ENV, NODE_COMPILE_CACHE: join(folder, 'cache'), ...env },
        stdio: 'ignore',
        timeout: timeoutMs,
        killSignal: 'SIGKILL',
      },
    )
    const [code] = await once(child, 'close')
    return code ?? 1
  })
  return failures
}

export type Verdict = { readonly noticedBy: string } | 'survived' | 'could not be planted'

export async function plantBug(folder: string, { file, find, replace, tests }: Mutant, withinMs: number): Promise<Verdict> {
  const path = join(folder, file)
  const parts = existsSync(path) ? readFileSync(path, 'utf8').split(find) : []
  if (parts.length !== 2) return 'could not be planted'
  writeFileSync(path, parts.join(replace))
  try {
    const timeoutMs = Math.ceil(Math.min(withinMs, LONGEST_RUN_MS))
    const [noticedBy] = await runJest(folder, [...UNTIL_FIRST_FAILURE, '--', ...tests], timeoutMs)
    return noticedBy === undefined ? 'survived' : { noticedBy }
  } finally {
    writeFileSync(path, parts.join(find))
  }
}

const escapePattern = (text: string): string => text.replaceAll(/[\\^$.*+?()[\]{}|]/g, '\\$&')

/**
 * A test that always fails would notice every bug. This runs the tests that noticed one again, without a bug, and returns their failures.
 * Whole files run only where no single test was named, or where a test does not pass alone.
 */
export async function findFalseAlarms(folder: string, noticed: ReadonlyMap<Mutant, string>): Promise<readonly string[]> {
  const [files, names, whole] = [new Set<string>(), new Set<string>(), new Set<string>()]
  for (const [{ tests }, failure] of noticed) {
    const [, file, name] = /^(\S+\.test\.ts): ([ -~]*)/.exec(failure.replace(TIMED_OUT, '')) ?? []
    if (file === undefined || name === undefined) for (const pattern of tests) whole.add(pattern)
    else {
      files.add(file)
      names.add(escapePattern(name))
    }
  }
  const run = (args: readonly string[]) => runJest(folder, args, LONGEST_CONTROL_RUN_MS)
  const passAlone = files.size === 0 || (await run(['-t', `^(${[...names].join('|')})`, ...files])).length === 0
  const patterns = passAlone ? [...whole] : [...whole, ...files]
  return patterns.length === 0 ? [] : run(patterns)
}
