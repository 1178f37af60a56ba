import type { Attempt, Verdict } from '../connect/trial.ts'

/** One finding of the doctor, as a value. `-o json` prints it. */
export interface Finding {
  readonly check: Check
  /**
   * Only a problem changes the exit code. A warning is a failure that may be intended, or only this machine's. A note is no fault. A skipped
   * check was not possible from here, and the message has the reason.
   */
  readonly level: 'ok' | 'note' | 'warning' | 'problem' | 'skipped'
  readonly message: string
  /** Every problem has one. */
  readonly remedy: string | null
}

/** The order of the findings: a check comes after those whose problems can cause its own. The last ones warn of later outages. */
const CHECKS = [
  'cluster',
  'pods',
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
  readonly verdict: Verdict
  readonly findings: readonly Finding[]
  /** The Services that have no address, or that no node announces. */
  readonly down: readonly string[]
  /** The number of announced Services. */
  readonly announced: number
  /** One for each sampled Service. */
  readonly connections: readonly Attempt[]
}

export const inOrder = (findings: readonly Finding[]): readonly Finding[] =>
  findings.toSorted((a, b) => CHECKS.indexOf(a.check) - CHECKS.indexOf(b.check))

export const ok = (check: Check, message: string): Finding => ({ check, level: 'ok', message, remedy: null })
export const skipped = (check: Check, message: string): Finding => ({ check, level: 'skipped', message, remedy: null })
export const note = (check: Check, message: string): Finding => ({ check, level: 'note', message, remedy: null })
export const warning = (check: Check, message: string, remedy: string): Finding => ({ check, level: 'warning', message, remedy })
export const problem = (check: Check, message: string, remedy: string): Finding => ({ check, level: 'problem', message, remedy })

export const isProblem = ({ level }: Finding): boolean => level === 'problem'
