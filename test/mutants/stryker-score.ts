/** Stryker's own score counts a time-out as a success, so a slow machine raises it. This one counts only failed tests. */

interface Mutation {
  readonly status: string
  readonly statusReason?: string
  readonly location: { readonly start: { readonly line: number } }
}

/** The part of Stryker's JSON report that the score needs. */
interface Report {
  readonly files: Readonly<Record<string, { readonly mutants: readonly Mutation[] }>>
}

/** Stryker has stopped the run, or Jest has stopped a test. */
const hasTimedOut = ({ status, statusReason = '' }: Mutation): boolean =>
  status === 'Timeout' || statusReason.includes('Exceeded timeout of')

export function describeScore({ files }: Report): string {
  const all = Object.entries(files).flatMap(([file, { mutants }]) => mutants.map((mutation) => ({ ...mutation, file })))
  const noticed = all.filter((mutation) => mutation.status === 'Killed' && !hasTimedOut(mutation))
  const undecided = all
    .filter(hasTimedOut)
    .map(({ file, location }) => `${file}:${location.start.line}: timed out. The mutation hangs, or this machine is too busy.`)
  return [...undecided, `The tests noticed ${noticed.length} of ${all.length} mutations.`].join('\n')
}
