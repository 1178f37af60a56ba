/** Features and settings of this machine's kernel, as far as announced addresses depend on them. */
import { familyOf, type Ip } from '@clarion/inet'
import type { LinkFault } from '@clarion/link/net'
import { type Finding, ok, problem, skipped } from '../finding.ts'

/** The text of a file; undefined if it cannot be read. */
export type ReadText = (path: string) => string | undefined

export const CONF = '/proc/sys/net/ipv4/conf'

export function nodeFindings(read: ReadText): readonly Finding[] {
  return [strictArp(read), cpu(read)]
}

export function runsIpvs(read: ReadText): boolean {
  return read('/sys/class/net/kube-ipvs0/ifindex') !== undefined
}

/** In ipvs mode every node has every address on kube-ipvs0, and its kernel answers ARP for it unless a setting prevents that. */
function strictArp(read: ReadText): Finding {
  if (!runsIpvs(read)) return ok('strict-arp', 'kube-proxy does not run ipvs here')
  const [ignore, announce] = ['arp_ignore', 'arp_announce'].map((name) => number(read(`${CONF}/all/${name}`)))
  if (ignore === undefined || announce === undefined) return skipped('strict-arp', `${CONF}/all cannot be read`)
  const remedy = 'set strictARP: true in the ConfigMap kube-proxy (mode ipvs), and restart kube-proxy'
  if (ignore < 1 || announce < 2) {
    return problem(
      'strict-arp',
      `kube-proxy runs ipvs, and the kernel answers ARP for all Services (arp_ignore ${ignore}, arp_announce ${announce})`,
      remedy,
    )
  }
  return ok('strict-arp', 'kube-proxy runs ipvs, and the kernel does not answer ARP for Services')
}

/** sysctl(8): a dot in a name of a link is written as a slash. */
export function settingOf(family: 'ipv4' | 'ipv6', link: string, setting: string): string {
  return `net.${family}.conf.${link.replaceAll('.', '/')}.${setting}`
}

/** cgroup v2, cpu.stat: this process shares its group with the speaker when it runs in the speaker's container. */
function cpu(read: ReadText): Finding {
  const stat = read('/sys/fs/cgroup/cpu.stat')
  const throttled = number(/^nr_throttled (\d+)$/m.exec(stat ?? '')?.[1])
  if (throttled === undefined)
    return skipped('cpu', 'this control group has no CPU statistics; run clarion doctor in the speaker’s container')
  const remedy = 'remove the CPU limit of this container: a throttled speaker answers late'
  return throttled === 0
    ? ok('cpu', 'this control group has not been throttled')
    : problem('cpu', `this control group was throttled ${throttled} times`, remedy)
}

function number(text: string | undefined): number | undefined {
  return text === undefined || !/^\d+\s*$/.test(text) ? undefined : Number(text)
}

type Refused = Pick<LinkFault, 'message' | 'errno'> | undefined

export interface Sockets {
  readonly packet: Refused
  readonly netlink: Refused
}

/** `links`: the names of the announcing ones. `announced`: addresses of the cluster. */
export function kernelFindings(
  sockets: Sockets,
  read: ReadText,
  links: readonly string[],
  announced: readonly Ip[],
): readonly Finding[] {
  return [packetSocket(sockets.packet), netlink(sockets.netlink), ...ipv6(read, links, announced)]
}

function packetSocket(refused: Refused): Finding {
  if (refused === undefined) return ok('packet-socket', 'packet sockets can be opened')
  if (refused.errno === 'EPERM')
    return skipped('packet-socket', 'packet sockets need CAP_NET_RAW, which this process does not have; a speaker has it')
  if (refused.errno !== 'EAFNOSUPPORT') return skipped('packet-socket', refused.message)
  const remedy = 'run modprobe af_packet, or use a kernel with CONFIG_PACKET, or allow socket(AF_PACKET) in the seccomp profile'
  return problem('packet-socket', 'the kernel has no packet sockets, which a speaker needs to answer ARP (EAFNOSUPPORT)', remedy)
}

function netlink(refused: Refused): Finding {
  if (refused === undefined) return ok('netlink', 'links can be listed and watched')
  if (refused.errno === undefined) return skipped('netlink', refused.message)
  const remedy =
    'allow socket(AF_NETLINK) in the seccomp profile or the sandbox of this container: a speaker finds its links with it'
  return problem('netlink', refused.message, remedy)
}

/** It matters if a Service has an IPv6 address. */
function ipv6(read: ReadText, links: readonly string[], announced: readonly Ip[]): readonly Finding[] {
  const isNeeded = announced.some((ip) => familyOf(ip) === 'ipv6')
  const off = (message: string, remedy: string) =>
    isNeeded
      ? problem('ipv6', `Services have IPv6 addresses, and ${message}`, remedy)
      : ok('ipv6', `${message}; no Service has such an address`)
  if (read('/proc/net/if_inet6') === undefined)
    return [off('this kernel has no IPv6', 'boot without ipv6.disable=1, on a kernel with CONFIG_IPV6')]
  const dark = links.filter((link) => isOff(read, link))
  if (dark.length === 0) return [ok('ipv6', 'IPv6 is on')]
  return dark.map((link) => off(`IPv6 is off on ${link}`, `sysctl ${settingOf('ipv6', link, 'disable_ipv6=0')}`))
}

const isOff = (read: ReadText, link: string): boolean => read(`/proc/sys/net/ipv6/conf/${link}/disable_ipv6`)?.trim() === '1'
