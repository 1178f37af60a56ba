/** Renders the findings of `clarion doctor` as text. */

import { type Attempt, type Examination, type FindingLine, isErratic, nameSome } from '@clarion/diagnosis'
import { countOf } from '@clarion/ui'
import type { Paint } from '../../output/paint.ts'
import { wrapWords } from '../../output/wrap.ts'

/** Without `-o wide`, an ok or skipped finding is printed only if its check is in this list, or if it has a `cause`. */
const MAIN_CHECKS: readonly string[] = ['cluster', 'connect', 'controller', 'speakers', 'services', 'owners']
const MAX_HARMLESS_LINES = 12
/** This many lines of findings, with the summary below them, fill a screen of 24 lines. */
const MAX_LINES = 19
/** Without `-o wide`, the summary names at most this many things that the connection test could not prove. */
const MAX_UNPROVEN = 3
const INDENT_COLUMNS = 23
const MIN_TEXT_COLUMNS = 30

const isHarmless = ({ level, cause }: FindingLine): boolean => cause === undefined && (level === 'ok' || level === 'skipped')

/** A finding with a `cause` follows from another problem, so it counts as a fault whatever its level. */
const isFault = ({ level, cause }: FindingLine): boolean => level === 'problem' || level === 'warning' || cause !== undefined

/** Every fault is shown. Notes, and then the main checks that have passed, get the rest of the screen. */
function fitToScreen(findings: readonly FindingLine[], countLines: (finding: FindingLine) => number): readonly FindingLine[] {
  const notes = findings.filter((finding) => !isFault(finding) && !isHarmless(finding))
  const harmless = MAIN_CHECKS.flatMap((main) => findings.filter((finding) => finding.check === main && isHarmless(finding)))
  const shown = new Set(findings.filter(isFault))
  let lines = shown.values().reduce((sum, finding) => sum + countLines(finding), 0)
  for (const finding of [...notes, ...harmless.slice(0, MAX_HARMLESS_LINES)]) {
    lines += countLines(finding)
    if (lines <= MAX_LINES) shown.add(finding)
  }
  return findings.filter((finding) => shown.has(finding))
}

function renderFinding({ check, level, message, remedy, cause }: FindingLine, paint: Paint): readonly string[] {
  const mark = {
    ok: paint.good('ok     '),
    note: 'note   ',
    warning: paint.strong('WARNING'),
    problem: paint.bad('PROBLEM'),
    skipped: paint.dim('skipped'),
  }
  const width = Math.max(MIN_TEXT_COLUMNS, (paint.columns ?? Infinity) - INDENT_COLUMNS)
  const fix =
    remedy === null ? [] : wrapWords(`Fix: ${remedy}`, width).map((line) => line.replace(/^Fix:/, (word) => paint.dim(word)))
  const head = `${cause === undefined ? mark[level] : '  hence'}  ${check.padEnd(14)}`
  return [...wrapWords(message, width), ...fix].map((line, i) => (i === 0 ? head : ' '.repeat(INDENT_COLUMNS)) + line)
}

export function renderFindings(examination: Examination, isWide: boolean, paint: Paint): string {
  const { findings } = examination
  const shown = isWide ? findings : fitToScreen(findings, (finding) => renderFinding(finding, paint).length)
  const hidden = findings.filter((finding) => !shown.includes(finding))
  const more = `-o wide shows ${countOf(hidden.length, 'more finding')}.`
  return [
    ...shown.flatMap((finding) => renderFinding(finding, paint)),
    ...(hidden.length === 0 ? [] : [paint.dim(more)]),
    '',
    ...wrapWords(renderSummary(examination, isWide), paint.columns ?? Infinity),
    '',
  ].join('\n')
}

function renderSummary({ verdict, announced, connections }: Examination, isWide: boolean): string {
  const { checks, services } = verdict.untested
  const { unproven = [] } = verdict
  const shownUnproven = isWide ? unproven : unproven.slice(0, MAX_UNPROVEN)
  const failed = connections.filter((connection) => connection.verdict.outcome === 'Fails').map(({ service }) => service)
  const sentences = [verdict.message]
  if (connections.length > 0) {
    sentences.push(describeConnectionCounts(connections, announced))
    if (services.length > 0) sentences.push(`Not tested: ${nameSome(services)}.`)
  }
  if (isWide && failed.length > 0) sentences.push(`Failed: ${failed.join(', ')}.`)
  sentences.push(...shownUnproven)
  if (shownUnproven.length < unproven.length) sentences.push('-o wide names further limits of the test.')
  if (isWide && checks.length > 0) sentences.push(`Not checked, or only in part: ${checks.join(', ')}.`)
  return sentences.join(' ')
}

/** Counts the Services by the result of their connection test. `announced` is the number of all announced Services. */
function describeConnectionCounts(connectionTests: readonly Attempt[], announced: number): string {
  const reached = connectionTests.filter(({ verdict }) => verdict.outcome === 'Works').length
  const failed = connectionTests.filter(({ result }) => result === 'Failed').length
  // An erratic port accepts only some connections. It does not count if a rate limit seems to be the cause (`isLimited`).
  const erratic = connectionTests.filter(({ ports }) => ports.some((port) => isErratic(port) && !port.isLimited)).length
  const tried = connectionTests.filter(({ result }) => result !== 'Untried').length
  const counts = {
    reachable: reached,
    'reachable only sometimes': erratic,
    failed,
    inconclusive: tried - reached - erratic - failed,
    'not tested': announced - tried,
  }
  return `Announced Services: ${Object.entries(counts)
    .flatMap(([word, n]) => (n === 0 ? [] : `${n} ${word}`))
    .join(', ')}.`
}
