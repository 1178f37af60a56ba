/** Reads the table of docs/reference/frames.md, and puts the lines of tcpdump into its words. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Host } from '@clarion/lab/network/topology'
import { ROOT } from '../../scripts/tools.ts'

/** The columns frame, from, about and to. One that does not apply is empty. */
export type Frame = readonly [kind: string, from: string, about: string, to: string]

export interface Row {
  readonly purpose: string
  covers(frame: Frame): boolean
}

export function readRows(): readonly Row[] {
  const lines = readFileSync(join(ROOT, 'docs/reference/frames.md'), 'utf8').split('\n')
  const [, ...rows] = lines.filter((line) => line.startsWith('| '))
  return rows.map((line) => {
    const [, purpose = '', ...cells] = line.split('|').map((cell) => cell.trim().replaceAll('`', ''))
    const isListed = (word: string, column: number): boolean =>
      cells[column]?.split(', ').some((listed) => word === listed || word.startsWith(`${listed} `)) === true
    return { purpose, covers: (frame) => frame.every(isListed) }
  })
}

const KINDS: readonly (readonly [kind: string, pattern: RegExp])[] = [
  ['ARP request', /Request who-has (?<about>\S+).* tell (?<from>\S+),/],
  ['ARP reply', /Reply (?<from>(?<about>\S+)) is-at/],
  ['NS', /(?<from>\S+) > \S+ ICMP6, neighbor solicitation, who has (?<about>\S+),/],
  ['NA', /(?<from>\S+) > \S+ ICMP6, neighbor advertisement, tgt is (?<about>\S+),/],
  ['RS', /(?<from>\S+) > (?<about>\S+): ICMP6, router solicitation/],
  ['MLD report', /(?<from>\S+) > \S+ HBH ICMP6, multicast listener report/],
  ['ping', /(?<from>\S+) > (?<about>\S+): ICMP6?,? echo request/],
  ['TCP', /(?<from>\S+)\.\d+ > (?<about>\S+)\.(?<number>\d+): Flags/],
  ['UDP', /(?<from>\S+)\.\d+ > (?<about>\S+)\.(?<number>\d+): UDP/],
  ['EtherType', /ethertype .*?\((?<number>0x\w+)\)/],
]

/** The line is one of `tcpdump -ten`. `nameOf` returns the table's word for an IP, and `machines` are all of the LAN. */
export function parseFrame(line: string, nameOf: (ip: string) => string, machines: readonly Pick<Host, 'mac' | 'ip'>[]): Frame {
  const [source, , destination = ''] = line.split(/,? /)
  const isToAll = /^(ff:ff:ff:ff:ff:ff|33:33:00:00:00:01|33:33:ff:)/.test(destination)
  const to = machines.some(({ mac }) => mac === destination) ? 'one MAC' : destination
  const [kind, pattern] = KINDS.find(([, one]) => one.test(line)) ?? ['unknown']
  const { from = '', about = '', number = '' } = pattern?.exec(line)?.groups ?? {}
  const isAboutItself = machines.some(({ mac, ip }) => mac === source && ip === about)
  return [`${kind} ${number}`.trim(), nameOf(from), isAboutItself ? 'itself' : nameOf(about), isToAll ? 'all' : to]
}
