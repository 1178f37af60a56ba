/** The form of a row in the table of checks, and the pieces from which rows are made. */

import { countOf } from '@clarion/ui'
import { isUnread } from '../cluster/reading.ts'
import type { Evidence } from '../evidence/evidence.ts'
import type { Machine } from '../evidence/machine.ts'
import type { ClusterSurvey } from '../evidence/survey.ts'
import type { Finding } from './finding.ts'
import { excuseOutsideCluster } from './machine/kernel.ts'

type Find = (evidence: Evidence) => readonly Finding[]
type Headline = (problems: readonly Finding[], survey: ClusterSurvey) => string

/** Says which problems of an earlier row explain a finding: all of them, none, or those with these subjects. */
export type Explains = (finding: Finding, evidence: Evidence) => boolean | readonly string[]

/** The page's verdict begins with the most urgent: a symptom comes before its cause. */
export const URGENCIES = ['imminent', 'outage', 'fault', 'risk'] as const

export interface Row<Kind extends string> {
  /** The name that `doctor` prints. Scripts depend on it, and several rows may share it. */
  readonly check: string
  readonly find: Find
  /** Its problems are failures that were seen. Those of any other row become warnings, unless they explain such a failure. */
  readonly isSeen?: true
  /** The urgency of its problems, and their sentence in the page's verdict. It is left out if the page can never show one. */
  readonly headline?: readonly [(typeof URGENCIES)[number], Headline]
  /** A finding that one of these explains is listed under it, without its own fix. The first that fits counts. */
  readonly causes?: Partial<Record<Kind, Explains>>
  /** The row is skipped after a problem of these, because it would find only their consequences. A row with `otherwise` says so. */
  readonly needs?: readonly Kind[]
  /** The text to show if no row of this name has found a problem so far. */
  readonly otherwise?: Find
  /** Its notes and warnings about these subjects keep the verdict from being "Works". */
  readonly doubt?: (names: string) => string
  /** The subjects of its problems are Services that serve no client. */
  readonly isDown?: true
  /** Its problems can leave a Service without an IP or an owner, so `explain` may name them as the reason. */
  readonly stopsServices?: true
  /** `explain` has a section that says this in full, so it prints no note. */
  readonly hasSection?: true
  /** It needs only this machine, so it also runs with the account of a speaker. */
  readonly isLocal?: true
}

export const defineChecks = <Kind extends string>(rows: Record<Kind, Row<NoInfer<Kind>>>): Readonly<Record<Kind, Row<Kind>>> =>
  rows

export const counted =
  (singular: string, many: string): Headline =>
  ({ length }) =>
    countOf(length, singular, many)

export const always: Explains = () => true
export const sameSubject: Explains = ({ name }) => (name === undefined ? [] : [name])
export const itsAddress: Explains = ({ name = '' }, { connection }) => connection.facts.services.get(name)?.ips ?? []
export const forReason =
  (...reasons: readonly (string | undefined)[]): Explains =>
  ({ why }) =>
    reasons.includes(why)

type FindOnMachine = (machine: Machine, evidence: Evidence) => Finding | readonly Finding[]

/** The row of a check of this machine. */
export function onMachine(check: string, findOnMachine: FindOnMachine): Omit<Row<never>, 'causes'> {
  const find: Find = (evidence) => (isUnread(evidence.machine) ? [] : [findOnMachine(evidence.machine, evidence)].flat())
  return { check, find, isLocal: true }
}

/** The row of a check whose problems count only if this machine may be a node. */
export const onNode = (check: string, findOnMachine: FindOnMachine): Omit<Row<never>, 'causes'> =>
  onMachine(check, (machine, evidence) => excuseOutsideCluster([findOnMachine(machine, evidence)].flat(), machine))
