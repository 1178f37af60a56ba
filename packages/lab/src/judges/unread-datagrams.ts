import { readFileSync } from 'node:fs'

/**
 * Datagrams of this network namespace, of both families, that arrived and were dropped because a program did not read fast enough: on a
 * busy machine this is a meter's own loss, and not the network's. `read` reads the files of another namespace.
 */
export function unreadDatagrams(read = (file: string) => readFileSync(file, 'utf8')): number {
  const [, names = '', values = ''] = /^(Udp: .*)\n(Udp: .*)$/m.exec(read('/proc/net/snmp')) ?? []
  const v6 = Number(/^Udp6RcvbufErrors\s+(\d+)$/m.exec(read('/proc/net/snmp6'))?.[1] ?? 0)
  return Number(values.split(' ')[names.split(' ').indexOf('RcvbufErrors')]) + v6
}
