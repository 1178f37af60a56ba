/**
 * A LAN with a router r, and a client behind it that reaches the pools only by the router's routes.
 *
 *     far ── 198.51.100.0/24 ── r ── 192.0.2.0/24 ── eth0 of n1, n2 …    management, gossip, and peers with an address
 *                               r ── n1-up_1 ─────── up_1 of n1          two uplinks for each node, with link-local addresses only
 *                               r ── n1-up_2 ─────── up_2 of n1
 */
import assert from 'node:assert/strict'
import { isDeepStrictEqual } from 'node:util'
import { eventually } from '../machine/eventually.ts'
import { ipBatch, run } from '../machine/run.ts'
import { buildLan, DOCUMENTATION, type Host, type Lan, type LanOptions, setSysctl } from '../network/topology.ts'

export const ROUTED_POOLS = ['203.0.113.0/24', '198.18.0.0/16', '2001:db8:f::/64']
/** The router's addresses on the LAN, and on its other link. */
export const ROUTER = { ip: '192.0.2.8', ip6: '2001:db8:1::8', farIp: '198.51.100.1' }

/** The names have an underscore, because Node.js rejects such a name as an IPv6 zone and the speaker must cope with that. */
export const UPLINKS = ['up_1', 'up_2'] as const
export type Uplink = (typeof UPLINKS)[number]

/** Returns the name of the router's port for a node's uplink. */
export const portOf = (node: Host, uplink: Uplink): string => `${node.name}-${uplink}`
/** Returns the link-local address that the node's uplink derives from its MAC. */
export const linkLocalOn = (node: Host, uplink: Uplink): string => `fe80::ff:fe00:${uplink.at(-1)}${node.mac.slice(-2)}`

export function addUplink(router: Host, node: Host, uplink: Uplink): void {
  const [mac, port] = [`02:00:00:00:0${uplink.at(-1)}:${node.mac.slice(-2)}`, portOf(node, uplink)]
  ipBatch(node.ns, [`link add ${uplink} address ${mac} type veth peer name ${port} netns ${router.ns}`, `link set ${uplink} up`])
  ipBatch(router.ns, [`link set ${port} up`])
}

export interface RoutedLan extends Lan {
  readonly router: Host
  readonly far: Host
  /** The sorted next hops of a prefix in the router's kernel. */
  nextHops(prefix: string, at?: Host): readonly string[]
  /** Resolves when exactly these nodes are the next hops of an IPv4 prefix. */
  routedTo(prefix: string, nodes: readonly Host[], withinMs?: number): Promise<void>
}

export function buildRoutedLan(options: Pick<LanOptions, 'prefix' | 'nodes' | 'lifetime'>): RoutedLan {
  const network = { ...DOCUMENTATION, ipv6: '2001:db8:1', pools: [...DOCUMENTATION.pools, ...ROUTED_POOLS] }
  const lan = buildLan({ ...options, others: ['r', 'far'], network })
  const [router, far] = lan.others
  assert.ok(router !== undefined && far !== undefined)
  ipBatch(far.ns, [
    'link delete eth0',
    `link add eth0 type veth peer name eth1 netns ${router.ns}`,
    'address add 198.51.100.2/24 dev eth0',
    'link set eth0 up',
    `route add default via ${ROUTER.farIp}`,
  ])
  ipBatch(router.ns, [`address add ${ROUTER.farIp}/24 dev eth1`, 'link set eth1 up'])
  for (const name of ['ipv4/ip_forward', 'ipv6/conf/all/forwarding', 'ipv4/fib_multipath_hash_policy'])
    setSysctl(router.ns, name, 1)
  for (const { ns } of lan.nodes) ipBatch(ns, [`route add 198.51.100.0/24 via ${router.ip}`])
  for (const node of lan.nodes) for (const uplink of UPLINKS) addUplink(router, node, uplink)
  const nextHops = (prefix: string, at = router) => {
    const shown = run('ip', ['-n', at.ns, prefix.includes(':') ? '-6' : '-4', 'route', 'show', prefix])
    return Array.from(shown.matchAll(/via (?:inet6 )?(\S+)/g), ([, hop = '']) => hop).sort()
  }
  return {
    ...lan,
    router,
    far,
    nextHops,
    routedTo: (prefix, nodes, withinMs) =>
      becomes(
        () => nextHops(prefix),
        nodes.map(({ ip }) => ip),
        withinMs,
      ),
  }
}

/** Polls `read` until it returns `wanted`. On timeout the error shows the difference. */
export async function becomes<T>(read: () => T, wanted: T, withinMs?: number): Promise<void> {
  await eventually('a state', async () => isDeepStrictEqual(read(), wanted), withinMs).catch(() =>
    assert.deepEqual(read(), wanted),
  )
}
