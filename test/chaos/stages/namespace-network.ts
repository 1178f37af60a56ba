/**
 * The network of a history in network namespaces: one for the switches, and one for each router and node. The cards of the clients
 * and of the laptop are in the namespace of this process, which must have no other way out.
 */
import { writeFileSync } from 'node:fs'
import type { Mac } from '@clarion/inet'
import type { Lifetime } from '@clarion/lab/machine/lifetime'
import { ipBatch, run } from '@clarion/lab/machine/run'
import { assertIsolated } from '@clarion/lab/network/isolation'
import { namespaceName } from '@clarion/lab/network/leftovers'
import { setSysctl } from '@clarion/lab/network/topology'
import { openPacketSocket } from '@clarion/link/net'
import type { Link } from '@clarion/link/rules'
import { encodeEthernet } from '@clarion/link/wire'
import { aLink } from '../../../packages/link/src/testing/links.ts'
import type { Facts } from '../history.ts'
import {
  allCards,
  type Card,
  ETHERTYPE_HEARTBEAT,
  GATEWAY,
  gatewaysOf,
  gossipAddress,
  gossipCard,
  HEAVY_LOSS_PERCENT,
  hasCarrier,
  hostCard,
  isNode,
  LOSS_PERCENT,
  lossyCards,
  macOf,
  nextRoutersOf,
  numberOf,
  OVERLAY_PACKET_EVERY_MS,
  passes,
  ROUTE_TABLES,
  routersOf,
  type Traffic,
} from '../network.ts'

const ETHERTYPE_IPV4 = 0x0800
const GOSSIP_PORT = 7946
const TUNNEL_PORT = 4790

const MATCHES: readonly (readonly [Traffic, string])[] = [
  ['other', ''],
  ['heartbeats', `ether type ${ETHERTYPE_HEARTBEAT}`],
  ['multicast', `ether type ${ETHERTYPE_HEARTBEAT} ether daddr & 01:00:00:00:00:00 == 01:00:00:00:00:00`],
  ['gossip', `meta l4proto { tcp, udp } th dport { ${GOSSIP_PORT}, ${TUNNEL_PORT} }`],
  ['gossip', `tcp sport ${GOSSIP_PORT}`],
]

export const namespaceOf = (machine: string): string => namespaceName('chaos', machine)
const SWITCH = namespaceOf('switch')
const portOf = ({ machine, name }: Card) => `${machine}-${name}`

/** Returns the links of the clients and the laptop. */
export function buildNetwork(setting: Facts, lifetime: Lifetime): ReadonlyMap<string, Link> {
  assertIsolated()
  writeFileSync('/proc/sys/net/ipv6/conf/default/disable_ipv6', '1') // The kernel must not speak for the clients.
  for (const ns of ['switch', ...routersOf(setting), ...setting.nodes].map(namespaceOf)) {
    run('ip', ['netns', 'add', ns])
    lifetime.onEnd(() => run('ip', ['netns', 'del', ns]))
    setSysctl(ns, 'ipv4/conf/all/arp_ignore', 1)
    setSysctl(ns, 'ipv6/conf/default/router_solicitations', 0)
  }
  setSysctl(SWITCH, 'ipv6/conf/default/disable_ipv6', 1)
  for (const node of setting.all('without-ipv6').flat()) setSysctl(namespaceOf(node), 'ipv6/conf/default/disable_ipv6', 1)
  ipBatch(
    SWITCH,
    ['lan', 'cluster'].map((name) => `link add name ${name} up type bridge forward_delay 0 mcast_snooping 0`),
  )
  const links = new Map<string, Link>()
  for (const card of allCards(setting)) {
    if (isNode(card.machine) || routersOf(setting).includes(card.machine)) addCard(setting, card)
    else links.set(card.machine, addOwnLink(card.machine, card.mac, `${portOf(card)} netns ${SWITCH}`, lifetime))
    ipBatch(SWITCH, [`link set ${portOf(card)} master ${card.network} up`])
  }
  for (const node of setting.nodes) {
    if (setting.has('overlay')) addOverlay(node, lifetime)
    if (setting.has('tunnel')) addTunnel(setting, node)
  }
  return links
}

/** Sets all cables and replaces all filters. */
export function changeNetwork(facts: Facts): void {
  const cards = allCards(facts)
  const pairs = cards.flatMap((from) =>
    cards.filter((to) => to !== from && to.network === from.network).map((to) => ({ from, to })),
  )
  const rules = MATCHES.flatMap(([traffic, match]) =>
    pairs
      .filter(({ from, to }) => !passes(facts, from, to, traffic))
      .map(({ from, to }) => `iifname "${portOf(from)}" oifname "${portOf(to)}" ${match} drop`),
  )
  const nodePorts = cards.filter(({ machine }) => isNode(machine)).map((card) => `"${portOf(card)}"`)
  const loss = `iifname { ${nodePorts} } oifname { ${nodePorts} } numgen random mod 100 < ${LOSS_PERCENT} drop`
  const script = [
    'flush ruleset',
    'table bridge faults {',
    'chain cut {',
    'type filter hook forward priority 0',
    ...rules,
    ...(facts.has('loss') ? [loss] : []),
    ...lossyCards(facts).map((card) => `oifname "${portOf(card)}" numgen random mod 100 < ${HEAVY_LOSS_PERCENT} drop`),
    '}',
    '}',
    '',
  ]
  run('ip', ['netns', 'exec', SWITCH, 'nft', '-f', '-'], script.join('\n'))
  ipBatch(
    SWITCH,
    cards.map((card) => `link set ${portOf(card)} ${hasCarrier(facts, card) ? 'up' : 'down'}`),
  )
  if (facts.has('bgp-gateway')) for (const card of cards) routeByDefault(facts, card)
}

/** The kernel lists the other table first, so layer 2 goes on probing the first router. */
function routeByDefault(facts: Facts, card: Card): void {
  if (!gatewaysOf(facts, card).includes(GATEWAY.ipv4)) return
  const hops = nextRoutersOf(facts, card.machine).map((router) => `nexthop via ${hostCard(router).ips[0]} dev ${card.name}`)
  ipBatch(namespaceOf(card.machine), [
    `route replace default via ${GATEWAY.ipv4} dev ${card.name} table ${ROUTE_TABLES.other}`,
    `route replace default ${hops.join(' ') || `dev ${card.name}`}`,
  ])
}

function addCard(setting: Facts, card: Card): void {
  const { machine, name, mac, ips } = card
  ipBatch(namespaceOf(machine), [
    'link set lo up',
    `link add name ${name} address ${mac} up type veth peer name ${portOf(card)} netns ${SWITCH}`,
    ...ips.map((ip) => (ip.includes(':') ? `address add ${ip}/64 dev ${name} nodad` : `address add ${ip}/24 dev ${name}`)),
    ...gatewaysOf(setting, card).map(
      (ip) => `route add ${ip.includes(':') ? '::/0' : 'default'} via ${ip} dev ${name}${ips.length === 0 ? ' onlink' : ''}`,
    ),
  ])
}

function addOwnLink(name: string, mac: string, peer: string, lifetime: Lifetime): Link {
  ipBatch(undefined, [`link add name ${name} address ${mac} up type veth peer name ${peer}`])
  lifetime.onEnd(() => run('ip', ['link', 'del', name]))
  return aLink({ index: Number.parseInt(run('ip', ['link', 'show', name]), 10), name, mac: mac as Mac })
}

/** This process plays the pods at the other end of the device. */
function addOverlay(node: string, lifetime: Lifetime): void {
  const [ns, destination] = [namespaceOf(node), macOf(node, 3) as Mac]
  const link = addOwnLink(`pods-${node}`, macOf(node, 4), `overlay0 netns ${ns}`, lifetime)
  ipBatch(ns, [`link set overlay0 address ${destination} up`, `address add 10.244.${numberOf(node)}.1/24 dev overlay0`])
  const socket = openPacketSocket(link, { etherType: ETHERTYPE_IPV4, onFrame() {}, onDrop() {}, onClosed() {} })
  const packet = encodeEthernet({ destination, source: link.mac, etherType: ETHERTYPE_IPV4, payload: new Uint8Array(46) })
  const timer = setInterval(() => socket.send(packet), OVERLAY_PACKET_EVERY_MS)
  lifetime.onEnd(() => {
    clearInterval(timer)
    socket.close()
  })
}

/** A VXLAN-GPE device has no Ethernet, like WireGuard's, and more kernels have it. */
function addTunnel(setting: Facts, node: string): void {
  const routeTo = (other: string) =>
    `route add ${gossipAddress(setting, other)} encap ip id 1 dst ${gossipCard(setting, other).ips[0]} dev wg0`
  ipBatch(namespaceOf(node), [
    `link add wg0 mtu 1420 up type vxlan gpe external dstport ${TUNNEL_PORT}`,
    `address add ${gossipAddress(setting, node)}/24 dev wg0`,
    ...setting.nodes.filter((other) => other !== node).map(routeTo),
  ])
}
