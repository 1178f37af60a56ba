import { readFileSync } from 'node:fs'

/**
 * Counts the UDP datagrams, IPv4 and IPv6, that this network namespace has dropped because a receive buffer was full. On a busy
 * machine they are a meter's own loss, and not the network's. Pass `read` to count in another namespace.
 */
export function unreadDatagrams(read = (file: string) => readFileSync(file, 'utf8')): number {
  // The file has two lines for UDP: the names of the counters, and then their values.
  const [, names = '', values = ''] = /^(Udp: .*)\n(Udp: .*)$/m.exec(read('/proc/net/snmp')) ?? []
  const v6 = Number(/^Udp6RcvbufErrors\s+(\d+)$/m.exec(read('/proc/net/snmp6'))?.[1] ?? 0)
  return Number(values.split(' ')[names.split(' ').indexOf('RcvbufErrors')]) + v6
}
