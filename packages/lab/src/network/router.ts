/** A router between the LAN and a client in another subnet. Like hardware, it keeps its neighbours for four hours. */
import type { Lifetime } from '../machine/lifetime.ts'
import { ipBatch, run } from '../machine/run.ts'
import { addNamespace, DOCUMENTATION, type Host, type Lan, type LanPrefixes, setSysctl } from './topology.ts'

/** The subnet of routed clients. */
export const FAR: LanPrefixes = { ipv4: '198.51.100', ipv6: '2001:db8:2:0', pools: [] }
const ENTRY_LASTS_S = 4 * 3_600

export interface LanRouter {
  readonly ns: string
  readonly client: Host
  /** Makes the router ignore gratuitous ARP and unsolicited NAs. It then learns only from packets that are meant for itself. */
  dropAnnouncements(): void
  limitArp(perSecond: number): void
  /** Returns the MAC of each address in its table for the LAN. */
  readNeighbours(): ReadonlyMap<string, string>
}

/** Adds a router, and makes it the default gateway of all nodes. In IPv6 they reach it at fe80::1. */
export function addRouter(lan: Lan, lifetime: Lifetime): LanRouter {
  const ns = addNamespace(lan, 'gw', lifetime)
  ipBatch(lan.switchNs, [`link add p-gw master br0 up type veth peer name eth0 netns ${ns}`])
  const client = addClient(lan, { name: 'far', number: 10, subnet: FAR, behind: ns }, lifetime)
  ipBatch(ns, [...beGateway('eth0', DOCUMENTATION), ...beGateway(client.port, FAR)])
  startForwarding(ns)
  for (const family of ['ipv4', 'ipv6']) {
    setSysctl(ns, `${family}/neigh/eth0/base_reachable_time_ms`, 1_000 * ENTRY_LASTS_S)
    setSysctl(ns, `${family}/neigh/eth0/delay_first_probe_time`, ENTRY_LASTS_S)
  }
  for (const node of lan.nodes) routeByDefault(node, DOCUMENTATION)
  const dropAtCpu = (family: 'arp' | 'ip6', rule: string): void => {
    const chain = `chain input { type filter hook input priority 0; iifname "eth0" ${rule} drop; }`
    run('ip', ['netns', 'exec', ns, 'nft', '-f', '-'], `table ${family} hardened { ${chain}; }`)
  }
  return {
    ns,
    client,
    dropAnnouncements() {
      dropAtCpu('arp', `arp daddr ip != ${DOCUMENTATION.ipv4}.1`)
      dropAtCpu('ip6', 'ip6 daddr ff02::1')
      dropAtCpu('ip6', 'icmpv6 type nd-router-solicit')
    },
    limitArp: (perSecond) => dropAtCpu('arp', `limit rate over ${perSecond}/second burst 10 packets`),
    readNeighbours() {
      const entries = run('ip', ['-n', ns, 'neigh', 'show', 'dev', 'eth0']).matchAll(/^(\S+) lladdr (\S+)/gm)
      return new Map(Array.from(entries, ([, address = '', mac = '']) => [address, mac]))
    },
  }
}

interface ClientPlace {
  readonly name: string
  /** The two digits in which the client's MAC and IPs end. */
  readonly number: number
  readonly subnet: LanPrefixes
  /** The namespace of the router or leaf that the client is plugged into. */
  readonly behind: string
}

export function addClient(lan: Lan, { name, number, subnet, behind }: ClientPlace, lifetime: Lifetime): Host {
  const ns = addNamespace(lan, name, lifetime)
  const [mac, ip, ip6] = [`02:00:00:00:01:${number}`, `${subnet.ipv4}.${number}`, `${subnet.ipv6}::${number}`]
  const client = { name, ns, mac, ip, ip6, port: `p-${name}` }
  ipBatch(behind, [`link add ${client.port} up type veth peer name eth0 address ${mac} netns ${ns}`])
  ipBatch(ns, ['link set eth0 up', `address add ${ip}/24 dev eth0`, `address add ${ip6}/64 dev eth0 nodad`])
  routeByDefault(client, subnet)
  return client
}

/** Returns the commands of `ip` that give an interface the addresses of a subnet's gateway. */
export const beGateway = (device: string, { ipv4, ipv6 }: LanPrefixes): readonly string[] => [
  `link set ${device} up`,
  ...[`${ipv4}.1/24`, `${ipv6}::1/64`, 'fe80::1/64'].map((address) => `address add ${address} dev ${device}`),
]

export function routeByDefault({ ns }: Host, { ipv4 }: LanPrefixes): void {
  ipBatch(ns, [`route add default via ${ipv4}.1`, 'route add ::/0 via fe80::1 dev eth0'])
}

export function startForwarding(ns: string): void {
  for (const name of ['ipv4/ip_forward', 'ipv6/conf/all/forwarding']) setSysctl(ns, name, 1)
}
