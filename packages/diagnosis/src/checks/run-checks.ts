/**
 * Runs the table of checks, and puts each finding under its cause.
 *
 * Each row of table.ts looks for one `kind` of fault. Several rows can share a `check`, which is the name that `doctor` prints.
 *
 * For example, a default-deny policy keeps the controller from the API server. It then makes no gossip key, the speakers wait, and no
 * Service gets an IP. The problems are `no-leader` and `gossip-key`. Gossip is not checked, and each Service stands under `no-leader`.
 *
 * The level is decided here too. A problem is a failure that was seen (`Row.isSeen`), such as an IP that does not serve, or a
 * part of Clarion that is down. A mere suspicion, as from a setting, is a warning, unless it explains such a failure. So a spare
 * NIC without a cable is a warning until a Service is not announced because of it.
 */

import { nameSome } from '../cluster/speaker-answers.ts'
import type { Evidence } from '../evidence/evidence.ts'
import { type Finding, isProblem, note, skipped } from './finding.ts'
import { CHECKS, type CheckKind } from './table.ts'

/** A finding, with the row of table.ts that produced it (`kind`) and its causes. */
export interface CheckFinding extends Finding {
  readonly kind: CheckKind
  /** The root problems that explain this finding. They have no cause themselves. It is printed under the first. */
  readonly causes: readonly CheckFinding[]
}

/** The problems that one row of table.ts has found. `byName` groups them by the object that they are about. */
interface Problems {
  readonly all: readonly CheckFinding[]
  readonly byName: ReadonlyMap<string | undefined, readonly CheckFinding[]>
}

const isObservedFailure = (finding: Finding, kind: CheckKind): boolean => isProblem(finding) && CHECKS[kind].isSeen === true

export function runChecks(evidence: Evidence, { onlyLocal = false } = {}): readonly CheckFinding[] {
  const findings = findWithCauses(evidence, onlyLocal)
  const rootCauses = new Set(findings.flatMap(({ causes }) => causes))
  const isUnproven = (finding: CheckFinding): boolean =>
    isProblem(finding) && !isObservedFailure(finding, finding.kind) && !rootCauses.has(finding)
  return findings.map((finding) => (isUnproven(finding) ? { ...finding, level: 'warning' } : finding))
}

/** Runs the rows in their order. Each row can depend on the problems of the rows before it. */
function findWithCauses(evidence: Evidence, onlyLocal: boolean): readonly CheckFinding[] {
  const problems = new Map<string, Problems>()
  const failedChecks = new Set<string>()
  const kinds = (Object.keys(CHECKS) as CheckKind[]).filter((kind) => !onlyLocal || CHECKS[kind].isLocal)
  const isInScope = ({ is: subjectKind, name = '' }: Finding): boolean => subjectKind !== 'service' || evidence.includes(name)
  return kinds.flatMap((kind) => {
    const { check, find, needs, otherwise } = CHECKS[kind]
    const addKindAndCauses = (finding: Finding): CheckFinding => ({
      ...finding,
      kind,
      causes: findCauses(finding, kind, problems, evidence),
    })
    const failedPrerequisite = needs?.find((needed) => problems.has(needed))
    if (failedPrerequisite !== undefined) {
      // `otherwise` makes a row's "ok" line. A row that is silent when it passes is also skipped silently.
      if (otherwise === undefined) return []
      return addKindAndCauses(skipped(`solve the problem of the check "${CHECKS[failedPrerequisite].check}" first`))
    }
    const findings = find(evidence).filter(isInScope).map(addKindAndCauses)
    const all = findings.filter(isProblem)
    if (all.length > 0) {
      problems.set(kind, { all, byName: Map.groupBy(all, ({ name }) => name) })
      failedChecks.add(check)
    }
    if (failedChecks.has(check) || otherwise === undefined) return findings
    return [...findings, ...otherwise(evidence).map(addKindAndCauses)]
  })
}

/** Returns the root causes of a finding. They come from the first earlier row that explains it, by the `causes` of its own row. */
function findCauses(
  finding: Finding,
  kind: CheckKind,
  problems: ReadonlyMap<string, Problems>,
  evidence: Evidence,
): readonly CheckFinding[] {
  const isRemark = finding.name === undefined && finding.remedy === null
  if (isRemark || finding.level === 'skipped') return []
  for (const [earlier, explains] of Object.entries(CHECKS[kind].causes ?? {})) {
    const earlierProblems = problems.get(earlier)
    // A row without `isSeen` only suspects a fault. Such a suspicion can explain an observed failure, but not another suspicion.
    const mayExplain = CHECKS[earlier as CheckKind].isSeen || isObservedFailure(finding, kind)
    if (earlierProblems === undefined || !mayExplain) continue
    // `explains` selects none of that row's problems (false), all (true), or those about certain objects (their names).
    const subjects = explains(finding, evidence)
    if (!subjects) continue
    const causes = subjects === true ? earlierProblems.all : subjects.flatMap((name) => earlierProblems.byName.get(name) ?? [])
    // A cause that has causes itself is replaced by them, so that only roots remain.
    const roots = new Set(causes.flatMap((cause) => (cause.causes.length > 0 ? cause.causes : cause)))
    if (roots.size > 0) return [...roots]
  }
  return []
}

/** Groups the findings by their row, in the order for printing: a group with a cause follows the group of that cause. */
export function arrangeByCause(findings: readonly CheckFinding[]): readonly (readonly CheckFinding[])[] {
  const byCause = Map.groupBy(findings, ({ causes }) => causes[0]?.kind)
  const groupUnder = (cause?: CheckKind) => Map.groupBy(byCause.get(cause) ?? [], ({ kind }) => kind)
  return [...groupUnder()].flatMap(([kind, own]) => [own, ...groupUnder(kind).values()])
}

/** One line of `doctor`. `-o json` prints it. */
export interface FindingLine extends Pick<Finding, 'level' | 'message' | 'remedy'> {
  readonly check: string
  /** The check whose problem explains this line. */
  readonly cause?: string
}

export const writeLines = (findings: readonly CheckFinding[]): readonly FindingLine[] =>
  arrangeByCause(findings).flatMap(mergeIntoLines)

function groupAlike(findings: readonly CheckFinding[]): readonly (readonly CheckFinding[])[] {
  const groupKeyOf = ({ kind, level, causes, groupKey, line, state, message, remedy }: CheckFinding): string => {
    // Under a cause, neither the level nor the fix is printed, so they do not separate lines.
    if (causes.length > 0) return `${kind} hence ${state ?? message}`
    return `${kind} ${level} ${groupKey ?? line ?? [state, message, remedy]}`
  }
  return [...Map.groupBy(findings, groupKeyOf).values()]
}

/** Merges findings with the same words or `groupKey` into one line, which names their subjects. */
export function mergeIntoLines(findings: readonly CheckFinding[]): readonly FindingLine[] {
  return groupAlike(findings).flatMap((alike) => {
    const names = [...new Set(alike.flatMap(({ name }) => name ?? []))]
    return alike.slice(0, 1).map((first) => writeLine(first, names))
  })
}

/**
 * Words one line for the findings about `names`:
 *
 *     under a cause            shop/web: not announced
 *     with a `state`           shop/web: not announced (NoEndpoints): MESSAGE
 *     with only a message      shop/web: MESSAGE
 *     with a complete `line`   LINE. Likewise: shop/api
 */
function writeLine(
  { kind, level, causes: [cause], state, why, line, message, remedy }: CheckFinding,
  names: readonly string[],
): FindingLine {
  const { check } = CHECKS[kind]
  const symptom = state && `${nameSome(names)}: ${state}`
  const messageWithNames = line === undefined && names.length > 0 ? `${nameSome(names)}: ${message}` : message
  // Scripts depend on these levels: under a cause, a test connection is a note, and any other finding a skipped check.
  if (cause)
    return { check, ...(kind === 'connect' ? note : skipped)(symptom ?? messageWithNames), cause: CHECKS[cause.kind].check }
  if (line === undefined && symptom)
    return { check, level, message: `${symptom}${why === undefined ? '' : ` (${why})`}: ${message}`, remedy }
  if (line === undefined) return { check, level, message: messageWithNames, remedy }
  const likewise = names.length > 1 ? `. Likewise: ${nameSome(names.slice(1))}` : ''
  return { check, level, message: line + likewise, remedy }
}
