/** The findings of `doctor` for a person. */

import { type Attempt, type Examination, type FindingLine, isErratic, nameSome } from '@clarion/diagnosis'
import { countOf } from '@clarion/ui'
import type { Paint } from '../../output/paint.ts'

/** Without `-o wide`, the other checks are left out if they are ok or skipped. */
const MAIN_CHECKS: readonly string[] = ['cluster', 'connect', 'controller', 'speakers', 'services', 'owners']
const MOST_HARMLESS_LINES = 12

function shorten(findings: readonly FindingLine[]): readonly FindingLine[] {
  const isHarmless = ({ level, cause }: FindingLine) => cause === undefined && (level === 'ok' || level === 'skipped')
  const harmless = MAIN_CHECKS.flatMap((main) => findings.filter((one) => one.check === main && isHarmless(one)))
  return findings.filter((one) => !isHarmless(one) || harmless.slice(0, MOST_HARMLESS_LINES).includes(one))
}

export function renderFindings(examination: Examination, isWide: boolean, paint: Paint): string {
  const mark = {
    ok: paint.good('ok     '),
    note: 'note   ',
    warning: paint.strong('WARNING'),
    problem: paint.bad('PROBLEM'),
    skipped: paint.dim('skipped'),
  }
  const shown = isWide ? examination.findings : shorten(examination.findings)
  const hidden = examination.findings.length - shown.length
  const lines = shown.map(({ check, level, message, remedy, cause }) => {
    const help = remedy === null ? '' : `${' '.repeat(23)}${paint.dim('Fix:')} ${remedy}\n`
    return `${cause === undefined ? mark[level] : '  hence'}  ${check.padEnd(14)}${message}\n${help}`
  })
  const more = hidden === 0 ? '' : `${paint.dim(`-o wide shows ${countOf(hidden, 'more finding')}.`)}\n`
  return `${lines.join('')}${more}\n${sumUp(examination, isWide)}\n`
}

function sumUp({ verdict, announced, connections }: Examination, isWide: boolean): string {
  const { checks, services } = verdict.untested
  return [
    verdict.message,
    ...(connections.length === 0 ? [] : [countConnections(connections, announced)]),
    ...(connections.length === 0 || services.length === 0 ? [] : [`Not tested: ${nameSome(services)}.`]),
    ...(verdict.unproven ?? []),
    ...(checks.length === 0 || !isWide ? [] : [`Not checked, or only in part: ${checks.join(', ')}.`]),
  ].join(' ')
}

function countConnections(attempts: readonly Attempt[], announced: number): string {
  const reached = attempts.filter(({ verdict }) => verdict.outcome === 'Works').length
  const failed = attempts.filter(({ result }) => result === 'Failed').length
  const erratic = attempts.filter(({ ports }) => ports.some((port) => isErratic(port) && !port.isLimited)).length
  const tried = attempts.filter(({ result }) => result !== 'Untried').length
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
