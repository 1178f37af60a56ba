/**
 * `npm run test:mutants -- [--recent] [--seconds N] [PART…]` plants bugs one by one, and shows that the tests notice each. A bug that
 * survives is a failure, and so is one whose code has changed.
 *
 * PART is a part of a bug's name, or of the path of its file. `--recent` chooses the bugs in files that changed of late. After `--seconds` the
 * tests are stopped, and the rest is named.
 */
import { availableParallelism } from 'node:os'
import { readArguments } from '../../scripts/arguments.ts'
import { findRecentFiles } from '../lanes/changed-files.ts'
import { formatTally } from '../lanes/tally.ts'
import type { Mutant } from './mutant.ts'
import { findStaleMutants, MUTANTS } from './mutants.ts'
import { copyTree, findFalseAlarms, plantBug } from './run/plant.ts'

const MAX_COPIES = 4

const USAGE = `npm run test:mutants -- [--recent] [--seconds N] [PART…]

Plants the bugs with PART in their name or path, by default all, and expects a failing test for each.`

const { values, positionals: parts } = readArguments(USAGE, {
  allowPositionals: true,
  options: { recent: { type: 'boolean' }, seconds: { type: 'string', default: 'Infinity' } },
})
const budgetMs = Number(values.seconds) * 1_000
if (!(budgetMs > 0)) throw new Error(`--seconds must be a positive number, not "${values.seconds}"`)
const named = MUTANTS.filter(({ name, file }) => parts.length === 0 || parts.some((part) => `${file} ${name}`.includes(part)))
if (named.length === 0) throw new Error(`no bug has ${parts.join(' or ')} in its name or path`)

const stale = findStaleMutants()
const chosen = values.recent ? findRecentFiles().flatMap((path) => named.filter(({ file }) => file === path)) : named
const waiting = chosen.filter((mutant) => !stale.has(mutant))
const failures = named.flatMap((mutant) => stale.get(mutant) ?? [])
let passed = 0
for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => process.exit(1))
console.log(`${waiting.length} of ${MUTANTS.length} bugs are chosen`)
await Promise.all(Array.from({ length: Math.min(waiting.length, availableParallelism(), MAX_COPIES) }, plantWaitingBugs))

if (waiting.length > 0) console.log(`Left out after ${values.seconds} s:`)
for (const [file, left] of Map.groupBy(waiting, ({ file }) => file)) console.log(`  ${left.length} in ${file}`)
const skipped = waiting.length > 0 ? [{ name: `${waiting.length} planted bugs`, reason: 'the time was up' }] : []
console.log(formatTally({ passed, failures, skipped, retried: [] }))
process.exitCode = failures.length === 0 ? 0 : 1

async function plantWaitingBugs(): Promise<void> {
  const folder = copyTree()
  const noticed = new Map<Mutant, string>()
  while (performance.now() < budgetMs) {
    const mutant = waiting.shift()
    if (mutant === undefined) break
    const started = performance.now()
    const verdict = await plantBug(folder, mutant, budgetMs - started)
    if (performance.now() >= budgetMs) {
      waiting.push(mutant)
      break
    }
    const title = `${mutant.name} (${((performance.now() - started) / 1_000).toFixed(1)} s)`
    if (typeof verdict === 'string') {
      failures.push(`${mutant.name}: ${verdict}`)
      console.log(`✗ ${title}: ${verdict}`)
    } else {
      noticed.set(mutant, verdict.noticedBy)
      console.log(`✓ ${title}: ${verdict.noticedBy}`)
    }
  }
  passed += noticed.size
  for (const name of await findFalseAlarms(folder, noticed)) failures.push(`without any planted bug: ${name}`)
}
