/** Checks what becomes of packets that no Service port takes: pings, and packets for a closed port. */
import { spawnSync } from 'node:child_process'
import { run, SYSTEM_ENV } from '../machine/run.ts'
import type { Host } from '../network/topology.ts'

type Place = Pick<Host, 'ns'>

const CLOSED_PORT = 9

export const runNft = ({ ns }: Place, ...args: readonly string[]): string => run('ip', ['netns', 'exec', ns, 'nft', ...args])

export const loadRules = ({ ns }: Place, rules: string): string => run('ip', ['netns', 'exec', ns, 'nft', '-f', '-'], rules)

/** Whether two pings get exactly two replies from the address, without duplicates, errors or redirects. */
export function answersPing({ ns }: Place, address: string): boolean {
  const words = ['netns', 'exec', ns, 'ping', '-n', '-c', '2', '-i', '0.05', '-W', '1', address]
  const lines = spawnSync('ip', words, { encoding: 'utf8', timeout: 10_000, env: SYSTEM_ENV }).stdout.split('\n')
  const heard = lines.filter((line) => line.includes('icmp_seq'))
  return heard.length === 2 && heard.every((line) => line.includes(`bytes from ${address}: `))
}

/**
 * Sends one datagram to a closed port, and counts how often the router forwards it. More than once shows a loop. No wait is
 * needed, because veth links deliver within the system call.
 */
export function countCrossings(client: Place, router: Place, address: string): number {
  loadRules(
    router,
    `table inet crossings { chain count { type filter hook forward priority 0; udp dport ${CLOSED_PORT} counter; }; }`,
  )
  run('ip', ['netns', 'exec', client.ns, 'bash', '--norc', '-c', `echo > /dev/udp/${address}/${CLOSED_PORT}`])
  const counted = runNft(router, 'list table inet crossings')
  runNft(router, 'delete table inet crossings')
  return Number(/packets (\d+)/.exec(counted)?.[1])
}

/** Whether a connection to a closed port is refused, which proves that packets pass in both directions. */
export function reachesKernel({ ns }: Place, address: string): boolean {
  const words = ['netns', 'exec', ns, 'timeout', '3', 'bash', '--norc', '-c', `: > /dev/tcp/${address}/${CLOSED_PORT}`]
  return spawnSync('ip', words, { encoding: 'utf8', env: SYSTEM_ENV }).stderr.includes('Connection refused')
}
