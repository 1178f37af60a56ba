/** `npm run test:due`: lists the steps of `.ci/run --full` that the next release still needs, beside `.ci/run --release`. */
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { RELEASED } from '@clarion/lab/cluster/release'
import { readArguments } from '../../scripts/arguments.ts'
import { ROOT } from '../../scripts/tools.ts'
import { findChangedSince, isLaterCommit, readFileAt } from '../lanes/changed-files.ts'
import { isPageOfManual, readRunnableParts, selectExercised } from './exercised.ts'
import { readImports } from './imports.ts'
import { listSteps, type Step } from './steps.ts'

const USAGE = `npm run test:due -- [COMMIT]

Lists the steps of .ci/run --full that have not passed since the last release, or whose code has changed since they passed.
.ci/run records each pass in .ci/passed.tsv. COMMIT names instead a commit on which all steps have passed, as in the weekly workflow.`

const { positionals: [allPassedAt] = [] } = readArguments(USAGE, { allowPositionals: true, options: {} })
if (allPassedAt !== undefined && !isLaterCommit(allPassedAt, RELEASED)) {
  console.error(`${allPassedAt} is no commit of this clone after the last release, ${RELEASED}.`)
  process.exit(2)
}

/** Returns the commit on which each step has last passed. */
function readPasses(): ReadonlyMap<string, string> {
  const lines = readFileSync(join(ROOT, '.ci', 'passed.tsv'), 'utf8').matchAll(/^(.+)\t(\w+)$/gm)
  return new Map(Array.from(lines, ([, step = '', commit = '']) => [step, commit]))
}

function hasOnlyNewProse(path: string, commit: string): boolean {
  if (!isPageOfManual(path)) return false
  const page = existsSync(join(ROOT, path)) ? readFileSync(join(ROOT, path), 'utf8') : ''
  return readRunnableParts(page) === readRunnableParts(readFileAt(commit, path))
}

function whyDue(name: string, step: Step): string | undefined {
  const commit = allPassedAt ?? passes.get(name)
  if (commit === undefined || !isLaterCommit(commit, RELEASED)) return 'has not passed since the last release'
  const changed = selectExercised(findChangedSince(commit), step, imports).filter((path) => !hasOnlyNewProse(path, commit))
  if (changed.length === 0) return undefined
  const others = changed.length > 1 ? ` and ${changed.length - 1} more` : ''
  return `changed since ${commit}: ${changed[0]}${others}`
}

const steps = Object.entries(listSteps())
const passes = readPasses()
const imports = await readImports(steps.flatMap(([, { entries }]) => entries))
const due = steps.map(([name, step]) => ({ name, reason: whyDue(name, step) })).filter(({ reason }) => reason !== undefined)

const width = Math.max(...steps.map(([name]) => name.length))
for (const { name, reason } of due) console.log(`${name.padEnd(width)}  ${reason}`)
if (due.length > 0) console.log(`\n.ci/run --full ${due.map(({ name }) => `'${name}'`).join(' ')}`)
else console.log('No step is due. Run .ci/run --release on the last commit.')
process.exitCode = due.length > 0 ? 1 : 0
