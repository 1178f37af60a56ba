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

export type Check =
  | 'cluster'
  | 'controller'
  | 'configuration'
  | 'speakers'
  | 'limits'
  | 'ring'
  | 'heartbeats'
  | 'carrier'
  | 'owners'
  | 'bgp'
  | 'neighbours'
  | 'netbox'
  | 'gossip-port'
  | 'node'
  | 'packet-socket'
  | 'netlink'
  | 'ipv6'
  | 'strict-arp'
  | 'rp-filter'
  | 'cpu'
  | 'arp'
  | 'icmp'
  | 'route'

export const ok = (check: Check, message: string): Finding => ({ check, level: 'ok', message, remedy: null })
export const skipped = (check: Check, message: string): Finding => ({ check, level: 'skipped', message, remedy: null })
export const problem = (check: Check, message: string, remedy: string): Finding => ({ check, level: 'problem', message, remedy })

export function renderFindings(findings: readonly Finding[], paint: Paint): string {
  const mark = { ok: paint.good('ok     '), problem: paint.bad('PROBLEM'), skipped: paint.dim('skipped') }
  const lines = findings.map(({ check, level, message, remedy }) => {
    const help = remedy === null ? '' : `${' '.repeat(23)}${paint.dim('what helps:')} ${remedy}\n`
    return `${mark[level]}  ${check.padEnd(14)}${message}\n${help}`
  })
  const problems = findings.filter(({ level }) => level === 'problem').length
  return `${lines.join('')}\n${problems === 0 ? 'No problem was found.' : `${problems} ${problems === 1 ? 'problem was' : 'problems were'} found.`}\n`
}
