/**
 * Runs the table of checks, and puts each finding under its cause.
 *
 * A default-deny policy keeps the controller from the API server, for example. So it makes no gossip key, the speakers wait, and no Service
 * gets an address. The problems are `no-leader` and `gossip-key`. Gossip is not checked, and each waiting Service stands under `no-leader`.
 *
 * The level is decided here too. A problem is a failure that was seen: an IP of a Clarion Service that should serve does not, a part of
 * Clarion is down or refuses its configuration, or Clarion reports that a configured way of failover is broken. What only follows from
 * settings, or from a probe of this machine, is a warning, unless it explains such a failure. So a NIC without a cable is a warning until
 * a Service is not announced because of it.
 */

import { nameSome } from '../cluster/speaker-answers.ts'
import type { Evidence } from '../evidence/evidence.ts'
import { type Finding, isProblem, note, skipped } from './finding.ts'
import { CHECKS, type CheckKind } from './table.ts'

export interface Found extends Finding {
  readonly kind: CheckKind
  /** The problems that explain it. They have no cause themselves. */
  readonly causes: readonly Found[]
}

/** The problems of one row. */
interface Problems {
  readonly all: readonly Found[]
  readonly byName: ReadonlyMap<string | undefined, readonly Found[]>
}

const isFailure = (finding: Finding, kind: CheckKind): boolean => isProblem(finding) && CHECKS[kind].isSeen === true

export function runChecks(evidence: Evidence, { onlyLocal = false } = {}): readonly Found[] {
  const found = findWithCauses(evidence, onlyLocal)
  const explaining = new Set(found.flatMap(({ causes }) => causes))
  const isUnproven = (finding: Found): boolean =>
    isProblem(finding) && !isFailure(finding, finding.kind) && !explaining.has(finding)
  return found.map((finding) => (isUnproven(finding) ? { ...finding, level: 'warning' } : finding))
}

function findWithCauses(evidence: Evidence, onlyLocal: boolean): readonly Found[] {
  const problems = new Map<string, Problems>()
  const failed = new Set<string>()
  const kinds = (Object.keys(CHECKS) as CheckKind[]).filter((kind) => !onlyLocal || CHECKS[kind].isLocal)
  return kinds.flatMap((kind) => {
    const { check, find, needs, otherwise } = CHECKS[kind]
    const place = (finding: Finding): Found => ({ ...finding, kind, causes: findCauses(finding, kind, problems, evidence) })
    const obstacle = needs?.find((needed) => problems.has(needed))
    if (obstacle !== undefined)
      return otherwise ? place(skipped(`solve the problem of the check "${CHECKS[obstacle].check}" first`)) : []
    const found = find(evidence)
      .filter(({ is, name = '' }) => is !== 'service' || evidence.includes(name))
      .map(place)
    const all = found.filter(isProblem)
    if (all.length > 0) {
      problems.set(kind, { all, byName: Map.groupBy(all, ({ name }) => name) })
      failed.add(check)
    }
    return failed.has(check) || otherwise === undefined ? found : [...found, ...otherwise(evidence).map(place)]
  })
}

function findCauses(
  finding: Finding,
  kind: CheckKind,
  problems: ReadonlyMap<string, Problems>,
  evidence: Evidence,
): readonly Found[] {
  const isRemark = finding.name === undefined && finding.remedy === null
  if (isRemark || finding.level === 'skipped') return []
  for (const [earlier, explains] of Object.entries(CHECKS[kind].causes ?? {})) {
    const known = problems.get(earlier)
    const mayExplain = CHECKS[earlier as CheckKind].isSeen || isFailure(finding, kind)
    const subjects = known && mayExplain && explains(finding, evidence)
    if (!subjects) continue
    const causes = subjects === true ? known.all : subjects.flatMap((name) => known.byName.get(name) ?? [])
    if (causes[0] !== undefined) return causes[0].causes.length > 0 ? causes[0].causes : causes
  }
  return []
}

/** Each group has the findings of one kind. Those with a cause follow the group of that cause. */
export function arrangeByCause(found: readonly Found[]): readonly (readonly Found[])[] {
  const byCause = Map.groupBy(found, ({ causes }) => causes[0]?.kind)
  const groupUnder = (cause?: CheckKind) => Map.groupBy(byCause.get(cause) ?? [], ({ kind }) => kind)
  return [...groupUnder()].flatMap(([kind, own]) => [own, ...groupUnder(kind).values()])
}

/** One line of `doctor`. `-o json` prints it. */
export interface FindingLine extends Pick<Finding, 'level' | 'message' | 'remedy'> {
  readonly check: string
  /** The check whose problem explains this line. */
  readonly cause?: string
}

export const writeLines = (found: readonly Found[]): readonly FindingLine[] => arrangeByCause(found).flatMap(joinAlike)

function groupAlike(found: readonly Found[]): readonly (readonly Found[])[] {
  const likenessOf = ({ kind, level, causes, likeness, line, state, message, remedy }: Found): string =>
    causes.length > 0 ? `${kind} hence ${state ?? message}` : `${kind} ${level} ${likeness ?? line ?? [state, message, remedy]}`
  return [...Map.groupBy(found, likenessOf).values()]
}

/** Findings with the same words become one line, which names their subjects. */
export function joinAlike(found: readonly Found[]): readonly FindingLine[] {
  return groupAlike(found).flatMap((alike) => {
    const names = [...new Set(alike.flatMap(({ name }) => name ?? []))]
    return alike.slice(0, 1).map((first) => writeLine(first, names))
  })
}

function writeLine(
  { kind, level, causes: [cause], state, why, line, message, remedy }: Found,
  names: readonly string[],
): FindingLine {
  const { check } = CHECKS[kind]
  const seen = state && `${nameSome(names)}: ${state}`
  const named = line === undefined && names.length > 0 ? `${nameSome(names)}: ${message}` : message
  // Scripts know these levels: a connection under a cause has always been a note, and any other consequence a skipped check.
  if (cause) return { check, ...(kind === 'connect' ? note : skipped)(seen ?? named), cause: CHECKS[cause.kind].check }
  if (line === undefined && seen)
    return { check, level, message: `${seen}${why === undefined ? '' : ` (${why})`}: ${message}`, remedy }
  if (line === undefined) return { check, level, message: named, remedy }
  const likewise = names.length > 1 ? `. Likewise: ${nameSome(names.slice(1))}` : ''
  return { check, level, message: line + likewise, remedy }
}
