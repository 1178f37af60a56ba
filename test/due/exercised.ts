/** Decides whether a step exercises a changed file. */
import { packageOf } from '../lanes/groups.ts'
import { type Imports, listReached } from './imports.ts'
import { MANUAL, type Step } from './steps.ts'

/** A change of a dependency or of Node concerns every step. */
const USED_BY_ALL = ['package.json', 'pnpm-lock.yaml', 'pnpm-workspace.yaml']

export const isPageOfManual = (path: string): boolean => path === 'README.md' || /^docs\/.*\.md$/.test(path)

/** The tests run only the blocks and the markers of a page, so an edit of its prose needs no step. */
export const readRunnableParts = (page: string): string => (page.match(/```.*?```|<!-- handbook.*?-->/gs) ?? []).join('\n')

/**
 * A step exercises a whole package, or a folder of test/, if it imports one file of it. That errs on the safe side, because imports do not show
 * the C sources, the data and the programs that lie there too.
 */
export function selectExercised(changed: readonly string[], { entries, reads }: Step, imports: Imports): readonly string[] {
  const reached = listReached(entries, imports)
  const folders = new Set([...Array.from(reached, packageOf), ...reads])
  const isExercised = (path: string): boolean => {
    if (isPageOfManual(path)) return reads.includes(MANUAL)
    if (path.endsWith('.md') || path.startsWith('test/lanes/times/')) return false
    if (path.endsWith('.test.ts')) return reached.has(path)
    return USED_BY_ALL.includes(path) || [...folders].some((folder) => `${path}/`.startsWith(`${folder}/`))
  }
  return changed.filter(isExercised)
}
