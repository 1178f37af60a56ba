/** The findings of `doctor` for a person. */

import { type Attempt, type Check, type Examination, type Finding, isErratic } from '@clarion/diagnosis'
import { countOf } from '@clarion/ui'
import type { Paint } from '../../output/paint.ts'

/** Without `-o wide`, the other checks are left out if they are ok or skipped. */
const MAIN_CHECKS: readonly Check[] = ['cluster', 'connect', 'controller', 'speakers', 'services', 'owners']
const MOST_HARMLESS_LINES = 12

function shorten(findings: readonly Finding[]): readonly Finding[] {
  const isHarmless = ({ level }: Finding) => level === 'ok' || level === 'skipped'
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
  const lines = shown.map(({ check, level, message, remedy }) => {
    const help = remedy === null ? '' : `${' '.repeat(23)}${paint.dim('Fix:')} ${remedy}\n`
    return `${mark[level]}  ${check.padEnd(14)}${message}\n${help}`
  })
  const more = hidden === 0 ? '' : `${paint.dim(`-o wide shows ${countOf(hidden, 'more finding')}.`)}\n`
  return `${lines.join('')}${more}\n${sumUp(examination, isWide)}\n`
}

function sumUp({ verdict, findings, announced, connections }: Examination, isWide: boolean): string {
  const unchecked = new Set(findings.filter(({ level }) => level === 'skipped').map(({ check }) => check))
  return [
    verdict.message,
    ...(connections.length === 0 ? [] : [countConnections(connections, announced)]),
    ...(verdict.unproven ?? []),
    ...(unchecked.size === 0 || !isWide ? [] : [`Not checked, or only in part: ${[...unchecked].join(', ')}.`]),
  ].join(' ')
}

function countConnections(attempts: readonly Attempt[], announced: number): string {
  const reached = attempts.filter(({ verdict }) => verdict.outcome === 'Works').length
  const failed = attempts.filter(({ result }) => result === 'Failed').length
  const erratic = attempts.filter(({ ports }) => ports.some(isErratic)).length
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
