/** Collects the planted bugs. Each replaces a quoted passage of the source, and names the tests that must then fail. */
import { existsSync, globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { ROOT } from '../../scripts/tools.ts'
import { ALLOCATION_MUTANTS } from './allocation.ts'
import { FAILOVER_MUTANTS } from './failover.ts'
import type { Mutant } from './mutant.ts'
import { OUTAGE_MUTANTS } from './outages.ts'
import { RATE_MUTANTS } from './rate.ts'
import { SOCKET_MUTANTS } from './sockets.ts'
import { VIEW_MUTANTS } from './views.ts'

const LISTS = {
  'allocation.ts': ALLOCATION_MUTANTS,
  'failover.ts': FAILOVER_MUTANTS,
  'outages.ts': OUTAGE_MUTANTS,
  'rate.ts': RATE_MUTANTS,
  'sockets.ts': SOCKET_MUTANTS,
  'views.ts': VIEW_MUTANTS,
}

export const MUTANTS: readonly Mutant[] = Object.values(LISTS).flat()

/** The entries that a change has outdated, each with a sentence that names its list and the remedy. */
export function findStaleMutants(): ReadonlyMap<Mutant, string> {
  const testFiles = globSync(['packages/*/src/**/*.test.ts', 'test/**/*.test.ts'], { cwd: ROOT })
  const stale = new Map<Mutant, string>()
  for (const [list, mutants] of Object.entries(LISTS)) {
    for (const mutant of mutants) {
      const fault = whyStale(mutant, testFiles)
      if (fault !== undefined) stale.set(mutant, `test/mutants/${list}: "${mutant.name}" ${fault}, or delete the entry.`)
    }
  }
  return stale
}

function whyStale({ file, find, tests }: Mutant, testFiles: readonly string[]): string | undefined {
  const path = join(ROOT, file)
  if (!existsSync(path)) return `names ${file}, which is gone. Update "file"`
  const count = readFileSync(path, 'utf8').split(find).length - 1
  if (count !== 1) return `quotes text that occurs ${count} times in ${file}. Update "find" and "replace"`
  const missing = tests.find((pattern) => !testFiles.some((test) => new RegExp(pattern).test(test)))
  return missing && `names the test ${missing}, which is gone. Update "tests"`
}
