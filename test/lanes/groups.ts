/**
 * Jest loads all modules anew for each file, which takes longer than most unit tests. So when a whole lane runs, the files of a package run in
 * groups. Jest is given the first file of a group, and load-group.ts adds the tests of the others.
 */
import { type Tally, TIMED_OUT } from './tally.ts'

/** The further files of each group, by its first file. */
export type Groups = Readonly<Record<string, readonly string[]>>

/** Larger groups would leave a worker idle at the end. */
const MAX_FILES = 16

/**
 * Hooks outside of `describe`, mocks and changes of the process would reach the other files. Tests of the heap would measure them, and
 * Jest would look for snapshots beside the first file.
 */
const NEEDS_OWN_CONTEXT = /^(before|after)(Each|All)\(|\bjest\.|\bprocess\.|\bglobalThis\b|\bgc\b|\btoMatchSnapshot\b/m

export const packageOf = (path: string): string => path.split('/').slice(0, 2).join('/')

export function groupFiles(files: readonly string[], readSource: (file: string) => string): Groups {
  const runsAlone = (file: string): boolean => file.endsWith('.slow.test.ts') || NEEDS_OWN_CONTEXT.test(readSource(file))
  const groups: Record<string, readonly string[]> = {}
  for (const related of Map.groupBy(files, (file) => (runsAlone(file) ? file : packageOf(file))).values()) {
    for (const [i, file] of related.entries()) if (i % MAX_FILES === 0) groups[file] = related.slice(i + 1, i + MAX_FILES)
  }
  return groups
}

/**
 * The files of a group that fails run again one by one, which names the right file. A test that then passes has met the state that another
 * file has leaked. That is a failure too, unless the test had only timed out.
 */
export async function runGroups(groups: Groups, run: (groups: Groups) => Promise<Tally>): Promise<Tally> {
  const together = await run(groups)
  const listGroupOf = (failure: string): readonly string[] => {
    const first = fileOf(failure)
    return groups[first]?.length ? [first, ...groups[first]] : []
  }
  const { inGroup = [], final = [] } = Object.groupBy(together.failures, (failure) =>
    listGroupOf(failure).length > 0 ? 'inGroup' : 'final',
  )
  if (inGroup.length === 0) return together
  const alone = await run(Object.fromEntries(inGroup.flatMap(listGroupOf).map((file) => [file, []])))
  const failingFiles = new Set(alone.failures.map(fileOf))
  const onlyInGroup = inGroup.filter((failure) => !listGroupOf(failure).some((file) => failingFiles.has(file)))
  const { timedOut = [], disturbed = [] } = Object.groupBy(onlyInGroup, (failure) =>
    failure.endsWith(TIMED_OUT) ? 'timedOut' : 'disturbed',
  )
  return {
    ...together,
    passed: together.passed + alone.passed,
    failures: [
      ...final,
      ...alone.failures,
      ...disturbed.map((failure) => `the group of ${failure}, although its files pass alone`),
    ],
    retried: timedOut.map((failure) => `the group of ${failure}`),
  }
}

const fileOf = (failure: string): string => failure.split(': ', 1).join()

/** Returns the further files of a group, inside Jest. */
export function findCompanions(first: string): readonly string[] {
  const groups: Groups = JSON.parse(process.env.CLARION_GROUPS ?? '{}')
  return groups[first] ?? []
}
