import { nameSome } from '../../cluster/speaker-answers.ts'
import type { Paint } from '../../output/paint.ts'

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
}

export const inOrder = (findings: readonly Finding[]): readonly Finding[] =>
  findings.toSorted((a, b) => CHECKS.indexOf(a.check) - CHECKS.indexOf(b.check))

export const ok = (check: Check, message: string): Finding => ({ check, level: 'ok', message, remedy: null })
export const skipped = (check: Check, message: string): Finding => ({ check, level: 'skipped', message, remedy: null })
export const problem = (check: Check, message: string, remedy: string): Finding => ({ check, level: 'problem', message, remedy })

export function renderFindings(examination: Examination, paint: Paint): string {
  const mark = { ok: paint.good('ok     '), problem: paint.bad('PROBLEM'), skipped: paint.dim('skipped') }
  const lines = examination.findings.map(({ check, level, message, remedy }) => {
    const help = remedy === null ? '' : `${' '.repeat(23)}${paint.dim('what helps:')} ${remedy}\n`
    return `${mark[level]}  ${check.padEnd(14)}${message}\n${help}`
  })
  return `${lines.join('')}\n${sumUp(examination)}\n`
}

function sumUp({ findings, down }: Examination): string {
  const problems = findings.filter(({ level }) => level === 'problem').length
  const unchecked = new Set(findings.filter(({ level }) => level === 'skipped').map(({ check }) => check))
  return [
    ...(down.length === 0
      ? []
      : [`${down.length} ${down.length === 1 ? 'Service is' : 'Services are'} down: ${nameSome(down)}.`]),
    problems === 0 ? 'No problem was found.' : `${problems} ${problems === 1 ? 'problem was' : 'problems were'} found.`,
    ...(unchecked.size === 0 ? [] : [`Not checked, or only in part: ${[...unchecked].join(', ')}.`]),
  ].join(' ')
}
