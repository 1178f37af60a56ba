/**
 * A "row" is one entry of `CHECKS` in table.ts. This file has its type, and helpers that build one. A row looks for one kind of
 * fault, and may name earlier rows as its causes. For example, the row `waiting` finds Services without an IP, and `no-leader`
 * can be the cause of that.
 */

import { countOf } from '@clarion/ui'
import { isUnread } from '../cluster/reading.ts'
import type { Evidence } from '../evidence/evidence.ts'
import type { Machine } from '../evidence/machine.ts'
import type { ClusterSurvey } from '../evidence/survey.ts'
import type { Finding } from './finding.ts'
import { excuseOutsideCluster } from './machine/kernel.ts'

type Find = (evidence: Evidence) => readonly Finding[]
type Headline = (problems: readonly Finding[], survey: ClusterSurvey) => string

/** Says which problems of an earlier row explain a finding: all (true), none (false), or those whose `name` is in the list. */
export type Explains = (finding: Finding, evidence: Evidence) => boolean | readonly string[]

/** The order of the headlines on the web page, most urgent first. An outage comes before the fault that causes it. */
export const URGENCIES = ['imminent', 'outage', 'fault', 'risk'] as const

export interface Row<Kind extends string> {
  /** The name that `doctor` prints. Scripts depend on it, and several rows may share it. */
  readonly check: string
  readonly find: Find
  /**
   * The row's problems are observed failures. Without this flag they become warnings, unless they explain an observed failure.
   */
  readonly isSeen?: true
  /** The urgency of the row's problems, and their headline on the web page. The default is a risk, "The check … fails". */
  readonly headline?: readonly [(typeof URGENCIES)[number], Headline]
  /**
   * The earlier rows that can explain this row's findings. The first match counts: the finding is listed under that cause,
   * without its own fix.
   */
  readonly causes?: Partial<Record<Kind, Explains>>
  /**
   * The row is skipped if one of these rows has a problem, because it would find only the consequences. The skip is reported if
   * the row has `otherwise`.
   */
  readonly needs?: readonly Kind[]
  /**
   * Returns the findings to add, usually an "ok". It is skipped once this row or an earlier one with its `check` has a problem.
   */
  readonly otherwise?: Find
  /**
   * Words what the row's notes and warnings leave open, such as "Perhaps no load balancer announces shop/web." If `doctor` finds
   * no problem, it adds this sentence to its verdict, which then cannot be "Works".
   */
  readonly doubt?: (names: string) => string
  /** The row's problems name Services that serve no client. */
  readonly isDown?: true
  /** The row's problems can leave a Service without an IP or an owner, so `explain` may name them as the reason. */
  readonly stopsServices?: true
  /** `explain` has a section of its own for this topic, so it does not repeat the row's findings as notes. */
  readonly hasSection?: true
  /** The row also runs with the few permissions of a speaker's account. Most such rows check this machine. */
  readonly isLocal?: true
}

/** Returns the rows unchanged. It makes the compiler check that `causes` and `needs` name existing rows. */
export const defineChecks = <Kind extends string>(rows: Record<Kind, Row<NoInfer<Kind>>>): Readonly<Record<Kind, Row<Kind>>> =>
  rows

/** Makes a headline that counts the problems' subjects, such as "3 Services wait". One subject can have several problems. */
export const counted =
  (singular: string, many: string): Headline =>
  (problems) =>
    countOf(new Set(problems.map((problem) => problem.name ?? problem)).size, singular, many)

export const always: Explains = () => true
export const sameSubject: Explains = ({ name }) => (name === undefined ? [] : [name])
/** Explains a finding about a Service by a problem with one of that Service's IPs. */
export const itsAddress: Explains = ({ name = '' }, { connection }) => connection.facts.services.get(name)?.ips ?? []
/**
 * Builds an entry of `causes`: the earlier row's problems explain a finding if that finding's `why` is among `reasons`. Pass
 * `undefined` to match findings without a `why`.
 */
export const forReason =
  (...reasons: readonly (string | undefined)[]): Explains =>
  ({ why }) =>
    reasons.includes(why)

type FindOnMachine = (machine: Machine, evidence: Evidence) => Finding | readonly Finding[]

/** Builds a row that checks the machine on which the command runs. It finds nothing if that machine was not probed. */
export function onMachine(check: string, findOnMachine: FindOnMachine): Omit<Row<never>, 'causes'> {
  const find: Find = (evidence) => (isUnread(evidence.machine) ? [] : [findOnMachine(evidence.machine, evidence)].flat())
  return { check, find, isLocal: true }
}

/** Like `onMachine`, but problems become skipped checks if the machine is known not to be a node. */
export const onNode = (check: string, findOnMachine: FindOnMachine): Omit<Row<never>, 'causes'> =>
  onMachine(check, (machine, evidence) => excuseOutsideCluster([findOnMachine(machine, evidence)].flat(), machine))
