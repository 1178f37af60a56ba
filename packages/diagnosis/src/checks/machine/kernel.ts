/** Features and settings of this machine's kernel, as far as announced addresses depend on them. */
import { familyOf } from '@clarion/inet'
import { isUnread } from '../../cluster/reading.ts'
import type { Evidence } from '../../evidence/evidence.ts'
import type { Machine, ReadText } from '../../evidence/machine.ts'
import { type Finding, isProblem, ok, problem, skipped } from '../finding.ts'

export const IPV4_CONF_PATH = '/proc/sys/net/ipv4/conf'

export function describeMachine({ machine }: Evidence): readonly Finding[] {
  if (isUnread(machine)) return [skipped(machine.failure)]
  return machine.here ? [] : [skipped('no speaker runs on this machine: the findings below are about this machine alone')]
}

/** Turns problems into skipped checks if this machine is not a node: a laptop's settings say nothing about the cluster. */
export const excuseOutsideCluster = (findings: readonly Finding[], { isElsewhere }: Machine): readonly Finding[] =>
  findings.map((finding) =>
    isElsewhere && isProblem(finding)
      ? skipped(`${finding.message}. That is no problem, because this machine is not a node`)
      : finding,
  )

/** In ipvs mode every node has every address on kube-ipvs0, and its kernel answers ARP for it unless a setting prevents that. */
export function checkStrictArp({ read }: Pick<Machine, 'read'>): Finding {
  if (read('/sys/class/net/kube-ipvs0/ifindex') === undefined) return ok('kube-proxy does not run ipvs here')
  const [ignore, announce] = ['arp_ignore', 'arp_announce'].map((name) => parseCount(read(`${IPV4_CONF_PATH}/all/${name}`)))
  if (ignore === undefined || announce === undefined) return skipped(`${IPV4_CONF_PATH}/all cannot be read`)
  const remedy = 'set strictARP: true in the ConfigMap kube-proxy (mode ipvs), and restart kube-proxy'
  if (ignore < 1 || announce < 2) {
    return problem(
      `kube-proxy runs ipvs, and the kernel answers ARP for all Services (arp_ignore ${ignore}, arp_announce ${announce})`,
      remedy,
    )
  }
  return ok('kube-proxy runs ipvs, and the kernel does not answer ARP for Services')
}

/** Returns the sysctl name of an interface's setting. A dot in the interface's name is written as a slash (sysctl(8)). */
export function settingOf(family: 'ipv4' | 'ipv6', link: string, setting: string): string {
  return `net.${family}.conf.${link.replaceAll('.', '/')}.${setting}`
}

/** Checks for CPU throttling in cpu.stat of cgroup v2. In the speaker's container, this process shares the speaker's cgroup. */
export function checkCpu({ read }: Pick<Machine, 'read'>): Finding {
  const stat = read('/sys/fs/cgroup/cpu.stat')
  const throttled = parseCount(/^nr_throttled (\d+)$/m.exec(stat ?? '')?.[1])
  if (throttled === undefined)
    return skipped('this control group has no CPU statistics; run clarion doctor in the speaker’s container')
  const remedy = 'remove the CPU limit of this container: a throttled speaker answers late'
  return throttled === 0
    ? ok('this control group has not been throttled')
    : problem(`this control group was throttled ${throttled} times`, remedy)
}

function parseCount(text: string | undefined): number | undefined {
  return text === undefined || !/^\d+\s*$/.test(text) ? undefined : Number(text)
}

export function checkPacketSocket({ packetFault: fault }: Machine): Finding {
  if (fault === undefined) return ok('packet sockets can be opened')
  if (fault.errno === 'EPERM')
    return skipped('packet sockets need CAP_NET_RAW, which this process does not have; a speaker has it')
  if (fault.errno !== 'EAFNOSUPPORT') return skipped(fault.message)
  const remedy = 'run modprobe af_packet, or use a kernel with CONFIG_PACKET, or allow socket(AF_PACKET) in the seccomp profile'
  return problem('the kernel has no packet sockets, which a speaker needs to answer ARP (EAFNOSUPPORT)', remedy)
}

export function checkNetlink({ netlinkFault: fault }: Machine): Finding {
  if (fault === undefined) return ok('interfaces can be listed and watched')
  if (fault.errno === undefined) return skipped(fault.message)
  const remedy =
    'allow socket(AF_NETLINK) in the seccomp profile or the sandbox of this container: a speaker finds its interfaces with it'
  return problem(fault.message, remedy)
}

/** Checks that IPv6 is enabled. Disabled IPv6 is a problem only if a Service has an IPv6 address. */
export function checkIpv6({ read, links }: Machine, { allocation }: Evidence): readonly Finding[] {
  const isNeeded = allocation.services.some(({ ips }) => ips.some((ip) => familyOf(ip) === 'ipv6'))
  const off = (message: string, remedy: string) =>
    isNeeded ? problem(`Services have IPv6 addresses, and ${message}`, remedy) : ok(`${message}; no Service has such an address`)
  if (read('/proc/net/if_inet6') === undefined)
    return [off('this kernel has no IPv6', 'boot without ipv6.disable=1, on a kernel with CONFIG_IPV6')]
  const linksWithoutIpv6 = links?.counting.map(({ name }) => name).filter((link) => isIpv6Disabled(read, link)) ?? []
  if (linksWithoutIpv6.length === 0) return [ok('IPv6 is on')]
  return linksWithoutIpv6.map((link) => off(`IPv6 is off on ${link}`, `sysctl ${settingOf('ipv6', link, 'disable_ipv6=0')}`))
}

const isIpv6Disabled = (read: ReadText, link: string): boolean =>
  read(`/proc/sys/net/ipv6/conf/${link}/disable_ipv6`)?.trim() === '1'
