/**
 * A second router beside the first, and a client that learns by BGP which of them can reach a Service, as an upstream router would.
 *
 *     far ── 198.51.100.0/24 ── tor-a ── 192.0.2.0/24 ── the nodes, whose replies go through tor-a
 *     far ── 198.19.0.0/24 ──── tor-b ──┘
 */
import type { BgpCluster } from '@clarion/lab/bgp/bgp-cluster'
import { bgpPeer } from '@clarion/lab/bgp/objects'
import { becomes, ROUTER } from '@clarion/lab/bgp/routed-lan'
import { type Router, type RouterKind, startRouter } from '@clarion/lab/bgp/routers'
import { UDP_PORT } from '@clarion/lab/cluster/manifests'
import type { ConnectionsResult } from '@clarion/lab/instruments/connections'
import { startConnections } from '@clarion/lab/instruments/instruments'
import { ipBatch } from '@clarion/lab/machine/run'
import { type Host, setSysctl } from '@clarion/lab/network/topology'

export const NAMES = ['tor-a', 'tor-b'] as const
export type Name = (typeof NAMES)[number]
const LINKS = { 'tor-a': '198.51.100', 'tor-b': '198.19.0' } as const
const CLIENT = '198.51.100.2'
export const HELD = 20

export interface Tor extends Router {
  /** Prints the configuration of this router's peer, fills in the password, and loads it. */
  reload(password?: string): void
  /** Loads the text of a second cluster too. */
  add(text: string): void
  /** Stops offering routes to the client, as an operator does before maintenance. */
  drain(): void
}

export const hostOf = ({ lan }: BgpCluster, name: Name): Host => (name === 'tor-a' ? lan.router : lan.watcher)

/** The peer of the manual's first example. */
export const peerOf = (cluster: BgpCluster, name: Name, spec: object = {}): object =>
  bgpPeer({ peerAddress: hostOf(cluster, name).ip, holdTime: '9s', enableGracefulRestart: true, ...spec }, name, {
    'clarion.dev/graceful-restart-seconds': '30',
  })

/** The router's session with the client. Its sessions with the nodes come from `clarion peers --router-config`. */
function uplinkOf(kind: RouterKind, name: Name): string {
  const far = `${LINKS[name]}.2`
  if (kind === 'bird')
    return `protocol bgp uplink { local as 64500; neighbor ${far} as 64501; passive; ipv4 { import none; export all; }; }\n`
  const neighbor = ['remote-as 64501', 'passive'].map((setting) => ` neighbor ${far} ${setting}\n`).join('')
  const family = ` address-family ipv4 unicast\n  neighbor ${far} route-map all out\n exit-address-family\n`
  return `route-map all permit 10\nexit\nrouter bgp 64500\n${neighbor}${family}exit\n`
}

/** Starts both routers for the cluster's present BGPPeers, and the client's BIRD. */
export async function startTwoRouters(
  cluster: BgpCluster,
  kind: RouterKind,
  password = '',
): Promise<Readonly<Record<Name, Tor>>> {
  const { lan, lifetime } = cluster
  ipBatch(lan.far.ns, [
    `link add eth2 type veth peer name eth1 netns ${lan.watcher.ns}`,
    `address add ${LINKS['tor-b']}.2/24 dev eth2`,
    'link set eth2 up',
    `route replace default via ${ROUTER.farIp} src ${CLIENT}`,
  ])
  ipBatch(lan.watcher.ns, [`address add ${LINKS['tor-b']}.1/24 dev eth1`, 'link set eth1 up'])
  for (const { ns } of [lan.watcher, lan.far])
    for (const name of ['ipv4/ip_forward', 'ipv4/fib_multipath_hash_policy']) setSysctl(ns, name, 1)

  const startTor = async (name: Name): Promise<Tor> => {
    const print = (secret: string): string =>
      cluster.clarion('peers', name, '--router-config', kind).replaceAll('<password>', secret) + uplinkOf(kind, name)
    const router = await startRouter(kind, hostOf(cluster, name), print(password), lifetime)
    const drain = kind === 'bird' ? ['disable uplink'] : ['configure', 'router bgp', `neighbor ${LINKS[name]}.2 shutdown`]
    return {
      ...router,
      reload: (secret = password) => router.load(print(secret)),
      // BIRD takes the first paragraph only once.
      add: (text) => router.load(kind === 'frr' ? text : print(password) + text.slice(text.indexOf('\n\n'))),
      drain: () => void router.command(...drain),
    }
  }
  const routers = { 'tor-a': await startTor('tor-a'), 'tor-b': await startTor('tor-b') }
  const sessions = NAMES.map(
    (name) =>
      `protocol bgp { local as 64501; neighbor ${LINKS[name]}.1 as 64500; connect delay time 1; ipv4 { import all; export none; }; }`,
  )
  const kernel = `protocol kernel { merge paths on; ipv4 { export filter { krt_prefsrc = ${CLIENT}; accept; }; }; }`
  await startRouter('bird', lan.far, ['protocol device {}', kernel, ...sessions].join('\n'), lifetime)
  return routers
}

/** Resolves when the client sends to exactly these routers, and each of them to exactly these nodes. */
export async function reaches(
  cluster: BgpCluster,
  ip: string,
  nodes: readonly Host[],
  names: readonly Name[] = NAMES,
): Promise<void> {
  const { lan } = cluster
  const hops = () => [lan.far, ...names.map((name) => hostOf(cluster, name))].map((host) => lan.nextHops(`${ip}/32`, host))
  await becomes(hops, [names.map((name) => `${LINKS[name]}.1`).sort(), ...names.map(() => nodes.map((node) => node.ip))])
}

/** Opens 20 connections a second while `procedure` runs, beside 20 that stay open. */
export async function connectionsDuring(
  { lan, lifetime }: BgpCluster,
  address: string,
  procedure: () => Promise<unknown>,
): Promise<ConnectionsResult> {
  const connections = await startConnections(lan.far, { address, port: UDP_PORT, rate: 20, held: HELD }, lifetime)
  await procedure()
  const result = await connections.stop()
  const { opened, answered, slow, heldLost } = result
  console.log(
    `  figures: ${opened - answered} of ${opened} new connections failed, ${slow} were slow, and open ones broke ${heldLost} times`,
  )
  return result
}
