/**
 * A LAN on one machine: a switch (a bridge in a namespace of its own), nodes n1 … nN, a client c and a watcher w. Nothing outside is touched.
 *
 *      n1        n2        n3        c         w       each a network namespace with one interface, eth0
 *      │eth0     │eth0     │eth0     │eth0     │eth0
 *      │p-n1     │p-n2     │p-n3     │p-c      │p-w    the switch's ports
 *     ─┴─────────┴─────────┴─────────┴─────────┴─  br0
 */

import type { Lifetime } from '../machine/lifetime.ts'
import { ipBatch, run, succeeds } from '../machine/run.ts'
import { namespaceName, removeLeftovers } from './leftovers.ts'

export interface LanOptions {
  /** The prefix of its namespaces' names: one for each program that builds LANs. */
  readonly prefix: string
  /** How many nodes, 1 to 89. */
  readonly nodes: number
  /** Names of further machines, without a role on the LAN; at most eight. */
  readonly others?: readonly string[]
  readonly lifetime: Lifetime
  readonly network?: LanPrefixes
}

export interface LanPrefixes {
  /** The first 24 bits of the LAN's IPv4 addresses, and the first 64 of its IPv6 addresses. */
  readonly ipv4: string
  readonly ipv6: string
  /**
   * The CIDRs for Service IPs. Every node accepts packets for them, but no kernel answers ARP or NDP for them. Pools for layer 2
   * lie in the LAN's subnets, and those for BGP outside.
   */
  readonly pools: readonly string[]
}

/** Addresses for documentation (RFC 5737, RFC 3849): leaked packets of a lab can be recognized. */
export const DOCUMENTATION: LanPrefixes = {
  ipv4: '192.0.2',
  ipv6: '2001:db8:1:0',
  pools: ['192.0.2.128/25', '2001:db8:1:0:8000::/80'],
}

/** A machine on the LAN. */
export interface Host {
  readonly name: string
  /** Its network namespace. */
  readonly ns: string
  readonly mac: string
  readonly ip: string
  readonly ip6: string
  /** The end of its cable on the switch. */
  readonly port: string
}

export interface Lan {
  readonly nodes: readonly Host[]
  readonly client: Host
  /**
   * The host that polls Service IPs by ARP. The client cannot do that: its kernel would learn from the answers, and hide a
   * missing gratuitous ARP.
   */
  readonly watcher: Host
  readonly others: readonly Host[]
  /** Namespace of the bridge. */
  readonly switchNs: string
  /** The node of that name; throws if there is none. */
  node(name: string): Host
  /** Removes the namespaces. It does not stop the processes in them. */
  destroy(): void
}

/** Fixed MACs and addresses make captures readable: n3 is 192.0.2.13, 2001:db8:1::13, 02:00:00:00:00:13. */
function host(name: string, last: number, prefix: string, network: LanPrefixes): Host {
  const ns = namespaceName(prefix, name)
  return {
    name,
    ns,
    mac: `02:00:00:00:00:${String(last).padStart(2, '0')}`,
    ip: `${network.ipv4}.${last}`,
    ip6: `${network.ipv6}::${last}`,
    port: `p-${name}`,
  }
}

/**
 * Returns the routes by which a node accepts packets for all pool addresses, as kube-proxy does for Service IPs. SYSCTLS keeps
 * the kernel from using them in ARP, like kube-proxy's strictARP, so the speakers decide which node gets the packets.
 */
const standInForKubeProxy = (pools: readonly string[]) => pools.map((pool) => `route add local ${pool} dev lo`)

const SYSCTLS: Readonly<Record<string, number>> = {
  'ipv4/conf/all/arp_ignore': 1,
  'ipv4/conf/all/arp_announce': 2,
  'ipv6/conf/all/accept_dad': 0, // no second of waiting until an IPv6 address may be used
  'ipv6/conf/default/accept_dad': 0,
  'ipv6/conf/all/accept_ra': 0,
}

/** Sets a sysctl below /proc/sys/net in a namespace; the name with slashes. */
export function setSysctl(ns: string, name: string, value: number | string): void {
  run('ip', ['netns', 'exec', ns, 'sh', '-c', `echo ${value} > /proc/sys/net/${name}`])
}

function setSysctls(ns: string) {
  const script = Object.entries(SYSCTLS).map(([name, value]) => `echo ${value} > /proc/sys/net/${name}`)
  run('ip', ['netns', 'exec', ns, 'sh', '-c', `set -e; ${script.join('; ')}`])
}

function addHost(h: Host, switchNs: string, pools: readonly string[]) {
  run('ip', ['netns', 'add', h.ns])
  setSysctls(h.ns)
  ipBatch(undefined, [`link add eth0 netns ${h.ns} type veth peer name ${h.port} netns ${switchNs}`])
  ipBatch(switchNs, [`link set ${h.port} master br0`, `link set ${h.port} up`])
  ipBatch(h.ns, [
    'link set lo up',
    `link set eth0 address ${h.mac}`,
    `address add ${h.ip}/24 dev eth0`,
    'link set eth0 up',
    `address add ${h.ip6}/64 dev eth0 nodad`,
    ...standInForKubeProxy(pools),
  ])
}

/** Builds a LAN; it is removed by `destroy`, by the end of the lifetime, and after a failure half way. Throws CommandFailed. */
export function buildLan({ prefix, nodes: count, others: names = [], lifetime, network = DOCUMENTATION }: LanOptions): Lan {
  removeLeftovers(prefix)
  const switchNs = namespaceName(prefix, 'sw')
  const nodes = Array.from({ length: count }, (_, i) => host(`n${i + 1}`, i + 11, prefix, network))
  const client = host('c', 10, prefix, network)
  const watcher = host('w', 9, prefix, network)
  const others = names.map((name, i) => host(name, 8 - i, prefix, network))
  const roleless = [client, watcher, ...others]
  const destroy = lifetime.onEnd(() => {
    for (const ns of [...nodes, ...roleless].map((h) => h.ns).concat(switchNs)) succeeds('ip', ['netns', 'del', ns])
  })
  try {
    run('ip', ['netns', 'add', switchNs])
    setSysctl(switchNs, 'ipv6/conf/default/disable_ipv6', 1) // a switch has no addresses, and needs no routers
    // No spanning tree, no waiting: a port forwards as soon as its cable is in.
    ipBatch(switchNs, [
      'link set lo up',
      'link add br0 type bridge stp_state 0 forward_delay 0 mcast_snooping 0',
      'link set br0 up',
    ])
    for (const node of nodes) addHost(node, switchNs, network.pools)
    for (const host of roleless) addHost(host, switchNs, [])
  } catch (failure) {
    destroy()
    throw failure
  }
  return {
    nodes,
    client,
    watcher,
    others,
    switchNs,
    node(name) {
      const found = nodes.find((n) => n.name === name)
      if (found === undefined) throw new Error(`this LAN has no node ${name}`)
      return found
    },
    destroy,
  }
}

/** Makes a further namespace, without cables, that is named like those of the LAN. */
export function addNamespace({ switchNs }: Lan, name: string, lifetime: Lifetime): string {
  const ns = switchNs.replace(/sw$/, name)
  run('ip', ['netns', 'add', ns])
  lifetime.onEnd(() => void succeeds('ip', ['netns', 'del', ns]))
  setSysctls(ns)
  ipBatch(ns, ['link set lo up'])
  return ns
}

/** The first 24 bits of the cluster network's addresses (TEST-NET-2 of RFC 5737). */
const CLUSTER_NETWORK = '198.51.100'

/**
 * Adds a network between the nodes, on eth1 and a second switch, so that the LAN is only for clients. Returns the same nodes with
 * their MAC, IPv4 address and port on that network.
 */
export function addClusterNetwork({ nodes, switchNs }: Lan): readonly Host[] {
  ipBatch(switchNs, ['link add br1 type bridge stp_state 0 forward_delay 0 mcast_snooping 0', 'link set br1 up'])
  return nodes.map((node) => {
    const port = `q-${node.name}`
    const mac = node.mac.replace(/^02:00/, '02:01')
    const ip = node.ip.replace(/^.*(?=\.)/, CLUSTER_NETWORK)
    ipBatch(undefined, [`link add eth1 netns ${node.ns} type veth peer name ${port} netns ${switchNs}`])
    ipBatch(switchNs, [`link set ${port} master br1`, `link set ${port} up`])
    ipBatch(node.ns, [`link set eth1 address ${mac}`, `address add ${ip}/24 dev eth1`, 'link set eth1 up'])
    return { ...node, mac, ip, port }
  })
}
