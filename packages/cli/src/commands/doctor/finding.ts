import { countOf } from '@clarion/ui'
import { nameSome } from '../../cluster/speaker-answers.ts'
import type { Paint } from '../../output/paint.ts'
import type { Attempt } from '../../reports/connect/try-services.ts'

/** One finding of the doctor, as a value. `-o json` prints it. */
export interface Finding {
  readonly check: Check
  /** Skipped: the check was not possible from here, and the message has the reason. */
  readonly level: 'ok' | 'problem' | 'skipped'
  readonly message: string
  /** For a problem: the remedy. */
  readonly remedy: string | null
}

/** The order of the findings: a check comes after those whose problems can cause its own. The last ones warn of later outages. */
const CHECKS = [
  'cluster',
  'controller',
  'speakers',
  'carrier',
  'neighbours',
  'ring',
  'heartbeats',
  'webhook',
  'configuration',
  'bgp',
  'services',
  'node',
  'packet-socket',
  'netlink',
  'ipv6',
  'strict-arp',
  'rp-filter',
  'owners',
  'arp',
  'connect',
  'icmp',
  'route',
  'gossip-port',
  'marking',
  'limits',
  'cpu',
  'netbox',
] as const

export type Check = (typeof CHECKS)[number]

/** The result of the command. `-o json` prints it. */
export interface Examination {
  readonly findings: readonly Finding[]
  /** The Services that have no address, or that no node announces. */
  readonly down: readonly string[]
  /** The number of the other Services. */
  readonly announced: number
  /** One for each sampled Service. */
  readonly connections: readonly Attempt[]
}

export const inOrder = (findings: readonly Finding[]): readonly Finding[] =>
  findings.toSorted((a, b) => CHECKS.indexOf(a.check) - CHECKS.indexOf(b.check))

export const ok = (check: Check, message: string): Finding => ({ check, level: 'ok', message, remedy: null })
export const skipped = (check: Check, message: string): Finding => ({ check, level: 'skipped', message, remedy: null })
export const problem = (check: Check, message: string, remedy: string): Finding => ({ check, level: 'problem', message, remedy })

/** Without `-o wide`, the other checks appear only with a problem. */
const MAIN_CHECKS: readonly Check[] = ['cluster', 'connect', 'controller', 'speakers', 'services', 'owners']
const MOST_HARMLESS_LINES = 12

function shorten(findings: readonly Finding[]): readonly Finding[] {
  const harmless = MAIN_CHECKS.flatMap((main) => findings.filter(({ check, level }) => check === main && level !== 'problem'))
  return findings.filter((one) => one.level === 'problem' || harmless.slice(0, MOST_HARMLESS_LINES).includes(one))
}

export function renderFindings(examination: Examination, isWide: boolean, paint: Paint): string {
  const mark = { ok: paint.good('ok     '), problem: paint.bad('PROBLEM'), skipped: paint.dim('skipped') }
  const shown = isWide ? examination.findings : shorten(examination.findings)
  const hidden = examination.findings.length - shown.length
  const lines = shown.map(({ check, level, message, remedy }) => {
    const help = remedy === null ? '' : `${' '.repeat(23)}${paint.dim('what helps:')} ${remedy}\n`
    return `${mark[level]}  ${check.padEnd(14)}${message}\n${help}`
  })
  const more = hidden === 0 ? '' : `${paint.dim(`-o wide shows ${countOf(hidden, 'more finding')}.`)}\n`
  return `${lines.join('')}${more}\n${sumUp(examination)}\n`
}

function sumUp({ findings, down, announced, connections }: Examination): string {
  const problems = findings.filter(({ level }) => level === 'problem').length
  const unchecked = new Set(findings.filter(({ level }) => level === 'skipped').map(({ check }) => check))
  return [
    ...(down.length === 0
      ? []
      : [`${down.length} ${down.length === 1 ? 'Service is' : 'Services are'} down: ${nameSome(down)}.`]),
    problems === 0 ? 'No problem was found.' : `${problems} ${problems === 1 ? 'problem was' : 'problems were'} found.`,
    ...(announced === 0 ? [] : [countConnections(connections, announced)]),
    ...(unchecked.size === 0 ? [] : [`Not checked, or only in part: ${[...unchecked].join(', ')}.`]),
  ].join(' ')
}

function countConnections(attempts: readonly Attempt[], announced: number): string {
  const { Reached = [], Failed = [] } = Object.groupBy(attempts, ({ result }) => result)
  const untried = announced - Reached.length - Failed.length
  return `${countOf(Reached.length, 'Service was', 'Services were')} reached, ${Failed.length} failed, and ${untried} could not be tried.`
}
