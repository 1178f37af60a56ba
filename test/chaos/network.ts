/** The cards and switches that the facts describe. Both stages build this network, and the oracle reads it. */
import { type Facts, isAmong } from './history.ts'

export type Network = 'lan' | 'cluster'
/** `multicast` stands for heartbeats to the group, and `heartbeats` for those to one member. */
export type Traffic = 'heartbeats' | 'multicast' | 'gossip' | 'other'

export interface Card {
  readonly machine: string
  readonly name: string
  readonly network: Network
  readonly mac: string
  /** An IPv4 address in a /24 and an IPv6 address in a /64. A spare card has none, and neither has one on a `lan-without-address`. */
  readonly ips: readonly string[]
}

export const CLIENTS = ['c1', 'c2']
export const GATEWAY = { ipv4: '192.0.2.1', ipv6: '2001:db8:1::1' }
export const ROUTE_TABLES = { main: 254, other: 100 }
export const AS_NUMBERS = { nodes: 64_512, router: 64_500 }
export const ETHERTYPE_HEARTBEAT = 0x88b5
export const OVERLAY_PACKET_EVERY_MS = 2_000
export const LONG_QUEUE_MS = { heartbeats: 150, gossip: 1_000 }
export const LOSS_PERCENT = 5
export const HEAVY_LOSS_PERCENT = 90

const HOSTS: Readonly<Record<string, number>> = { router: 1, c1: 2, c2: 3, laptop: 4, router2: 5 }

export const routersOf = (facts: Facts): readonly string[] => (facts.has('second-router') ? ['router', 'router2'] : ['router'])

/** The client c1 then learns of a move only when the router does. */
export const isBehindRouter = (facts: Facts): boolean => facts.has('router-drops-announcements') || facts.has('router-limits-arp')

/** Machines have the lower addresses of the LAN. */
export const isInPool = (ip: string): boolean =>
  /^2001:db8:1::\w{3,}$/.test(ip) || Number(/^192\.0\.2\.(\d+)$/.exec(ip)?.[1]) >= 28

export const isNode = (machine: string): boolean => !(machine in HOSTS)

/** The addresses of a machine end in its number: n3 has 192.0.2.13 and 02:00:00:00:00:13. */
export const numberOf = (machine: string): number => HOSTS[machine] ?? 10 + Number(machine.slice(1))
export const macOf = (machine: string, card: number): string =>
  `02:00:00:00:0${card}:${String(numberOf(machine)).padStart(2, '0')}`

function cardOn(network: Network, machine: string, name: string): Card {
  const prefixes = network === 'lan' ? ['192.0.2.', '2001:db8:1::'] : ['198.51.100.', '2001:db8:2::']
  const ips = prefixes.map((prefix) => prefix + numberOf(machine))
  return { machine, name, network, mac: macOf(machine, network === 'lan' ? 0 : 1), ips }
}

/** The kernel derives this address from the MAC (RFC 4291, appendix A). */
export const linkLocalOf = ({ mac }: Card): string => `fe80::ff:fe00:${mac.slice(-4).replace(':', '').replace(/^0+/, '')}`

export const hostCard = (host: string): Card => cardOn('lan', host, 'eth0')
export const lanInterface = (facts: Facts): string => (facts.has('two-networks') ? 'eth1' : 'eth0')
export const lanCard = (facts: Facts, node: string): Card => ({
  ...cardOn('lan', node, lanInterface(facts)),
  ...(facts.has('lan-without-address') && facts.has('two-networks') && { ips: [] }),
})
export const gossipCard = (facts: Facts, node: string): Card =>
  cardOn(facts.has('two-networks') ? 'cluster' : 'lan', node, 'eth0')

export const gossipAddress = (facts: Facts, node: string): string =>
  facts.has('tunnel') ? `203.0.113.${numberOf(node)}` : (gossipCard(facts, node).ips[0] ?? '')

/** Returns the cards in the order of their indexes. */
export function cardsOf(facts: Facts, node: string): readonly Card[] {
  const lan = lanCard(facts, node)
  const onLan = facts.has('spare-card', node) ? [{ ...lan, name: 'spare', mac: macOf(node, 2), ips: [] }, lan] : [lan]
  const cards = facts.has('two-networks') ? [gossipCard(facts, node), ...(facts.has('off-lan', node) ? [] : onLan)] : onLan
  return facts.has('without-ipv6', node) ? cards.map((card) => ({ ...card, ips: card.ips.slice(0, 1) })) : cards
}

export const allCards = (facts: Facts): readonly Card[] => [
  ...facts.nodes.flatMap((node) => cardsOf(facts, node)),
  ...[...routersOf(facts), ...CLIENTS, 'laptop'].map(hostCard),
]

export function gatewaysOf(facts: Facts, { machine, network, name }: Card): readonly string[] {
  if (!isNode(machine) || network !== 'lan' || name === 'spare') return []
  const hasFamily = (family: string) => family === 'ipv4' || !facts.has('without-ipv6', machine)
  return Object.entries(GATEWAY).flatMap(([family, ip]) => (facts.has('gateway', family) && hasFamily(family) ? [ip] : []))
}

/** The routers to which the node's default route of IPv4 leads, if a BGPPeer means them. */
export function nextRoutersOf(facts: Facts, node: string): readonly string[] {
  const [via = 'router'] = facts.all('bgp-via', node).at(-1) ?? []
  if (!facts.has('gateway', 'ipv4') || !cardsOf(facts, node).some(({ network }) => network === 'lan')) return []
  return routersOf(facts).filter((router) => via === router || via === 'both')
}

export const hasCarrier = (facts: Facts, { machine, network }: Card): boolean =>
  !facts.has('power-off', machine) && !facts.has('cable-out', machine, network)

export const lossyCards = (facts: Facts): readonly Card[] =>
  allCards(facts).filter(({ machine, network }) => network === 'lan' && facts.has('lossy', machine))

export const isTunnelDown = (facts: Facts, node: string): boolean => facts.has('tunnel') && facts.has('tunnel-down', node)

/** Whether a frame that one card sends arrives at the other. */
export function passes(facts: Facts, from: Card, to: Card, traffic: Traffic = 'other'): boolean {
  const { network } = from
  const isCut = ({ machine, name }: Card) =>
    facts.has('uplink-cut', machine, network) || (name === 'spare' && facts.has('spare-cut', machine))
  const isConnected = (card: Card) => hasCarrier(facts, card) && !isCut(card)
  if (to.network !== network || !isConnected(from) || !isConnected(to)) return false
  const [a, b] = [from.machine, to.machine]
  if (network === 'lan' && (facts.has('stalled', a) || facts.has('deaf', b) || facts.has('deaf-client', b))) return false
  if (facts.has('silent-gateway') && [a, b].includes('router')) return false
  const isSplitOff = (machine: string, side?: string) => (isNode(machine) ? isAmong(machine, side) : machine.endsWith('2'))
  if (facts.all('split', network).some(([side]) => isSplitOff(a, side) !== isSplitOff(b, side))) return false
  const isInside = (machine: string, side?: string) => network === 'lan' && isNode(machine) && isAmong(machine, side)
  if (facts.all('island').some(([side]) => isInside(a, side) !== isInside(b, side))) return false
  if (!isNode(a) || !isNode(b)) return true
  if (network === 'lan' && facts.has('isolated-ports')) return false
  const isRouted = network === 'cluster' && facts.all('rack').some(([rack]) => isAmong(a, rack) !== isAmong(b, rack))
  if (isRouted && traffic !== 'gossip') return false
  if (traffic === 'gossip' && [a, b].some((node) => isTunnelDown(facts, node) || facts.has('without-ip', node))) return false
  if (traffic === 'heartbeats' && facts.has('without-lists', b)) return false
  const filters = [...facts.all('filter', traffic), ...(traffic === 'multicast' ? facts.all('filter', 'heartbeats') : [])]
  return !filters.some(
    ([left, way, right]) => (isAmong(a, left) && isAmong(b, right)) || (way === '<>' && isAmong(b, left) && isAmong(a, right)),
  )
}
