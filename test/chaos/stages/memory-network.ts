/** The network of a history in memory: the links of each machine, the switches, and gossip over the same cables. */
import { isDeepStrictEqual } from 'node:util'
import { type Ip, type Mac, u8, u16 } from '@clarion/inet'
import type { Link, MemoryPort } from '@clarion/link'
import { memoryLan } from '@clarion/link/net'
import type { Clock } from '@clarion/program'
import { memoryNetwork, memoryTransport, type TransportFactory } from 'memberlist-ts'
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
  isTunnelDown,
  LONG_QUEUE_MS,
  LOSS_PERCENT,
  linkLocalOf,
  lossyCards,
  macOf,
  nextRoutersOf,
  numberOf,
  OVERLAY_PACKET_EVERY_MS,
  passes,
  ROUTE_TABLES,
  type Traffic,
} from '../network.ts'
import { ArpCounter } from './arp-counter.ts'
import { CachingSwitch, type Handling } from './caching-switch.ts'
import { filterOfRouter } from './router-filter.ts'

const [ROUTER_MAC, FAR_CLIENT_MAC] = [hostCard('router').mac, hostCard('c2').mac]
const GOSSIP_LATENCY_MS = 1
const SWITCH_FRAME_EVERY_MS = 2_000
/** No packet socket reads this frame, but the link counts it. */
const IP_PACKET = new Uint8Array(60)

export class MemoryNetwork {
  readonly arp = new ArpCounter()
  /** It gets a frame once for each port that the switch might send it to. */
  onFrame: ((frame: Uint8Array) => void) | undefined
  readonly #clock: Clock
  readonly #cards = new Map<string, { readonly card: Card; readonly port: MemoryPort }>()
  readonly #devices = new Map<string, readonly MemoryPort[]>()
  /** The MACs that the frames of each MAC reach. Computing them for each frame would be slow. */
  readonly #ways = new Map<string, Record<Traffic, ReadonlySet<string>>>()
  readonly #setting: Facts
  readonly #random: () => number
  readonly #cachingSwitch = new CachingSwitch()
  /** The switch shows a broadcast once for each receiver. */
  readonly #handled = new WeakMap<Uint8Array, Handling>()
  /** The deliveries that wait in each stalled card, by its MAC. */
  readonly #queues = new Map<string, (() => void)[]>()
  #slowMacs: readonly string[] = []
  #isLossy = false
  #lossyMacs: readonly string[] = []

  constructor(setting: Facts, clock: Clock, random: () => number) {
    this.#random = random
    this.#setting = setting
    this.#clock = clock
    const [routerTakes, suppresses] = [filterOfRouter(setting, clock), setting.has('arp-suppression')]
    const forwards = (from: Link, to: Link, frame: Uint8Array): boolean => {
      this.arp.count(from.mac, frame, clock.now())
      this.onFrame?.(frame)
      const queue = this.#queues.get(from.mac)
      const isLate = trafficOf(frame) !== 'other' && this.#slowMacs.includes(from.mac)
      if (queue === undefined && !isLate) return crosses(from, to, frame)
      const deliver = (): void => void (crosses(from, to, frame) && this.#cards.get(to.mac)?.port.arrive(frame))
      if (queue === undefined) clock.after(LONG_QUEUE_MS.heartbeats, deliver)
      else queue.push(deliver)
      return false
    }
    const crosses = (from: Link, to: Link, frame: Uint8Array): boolean => {
      if (suppresses && this.#isSuppressed(from, to, frame)) return false
      if (!this.#passes(from.mac, to.mac, trafficOf(frame)) || this.#loses(from.mac, to.mac)) return false
      return to.mac !== ROUTER_MAC || routerTakes(frame)
    }
    const switches = { lan: memoryLan(clock, forwards), cluster: memoryLan(clock, forwards) }
    for (const card of allCards(setting)) {
      const link = aLink({
        index: 2 + this.portsOf(card.machine).length,
        name: card.name,
        mac: card.mac as Mac,
        addresses: [...card.ips, ...(setting.has('without-ipv6', card.machine) ? [] : [linkLocalOf(card)])].map(inSubnet),
        routed: (card.ips.length > 0 ? card.ips : gatewaysOf(setting, card)).map(inSubnet),
        gateways: gatewaysOf(setting, card) as readonly Ip[],
      })
      this.#cards.set(card.mac, { card, port: switches[card.network].attach(link) })
    }
    if (setting.has('switch-frames')) for (const { port } of this.cards) this.#feed(port, SWITCH_FRAME_EVERY_MS)
    for (const node of setting.nodes) {
      const overlay = setting.has('overlay') ? [this.#addOverlay(node)] : []
      this.#devices.set(node, setting.has('tunnel') ? [...overlay, this.#addTunnel(node)] : overlay)
    }
  }

  get cards(): Iterable<{ readonly card: Card; readonly port: MemoryPort }> {
    return this.#cards.values()
  }

  portsOf(machine: string): readonly MemoryPort[] {
    const cards = [...this.cards].filter(({ card }) => card.machine === machine)
    return [...cards.map(({ port }) => port), ...(this.#devices.get(machine) ?? [])]
  }

  become(facts: Facts): void {
    this.#isLossy = facts.has('loss')
    this.#lossyMacs = lossyCards(facts).map(({ mac }) => mac)
    const cards = allCards(facts)
    this.#slowMacs = cards.flatMap(({ machine, mac }) => (facts.has('long-queue', machine) ? mac : []))
    for (const from of cards) {
      const reached = (traffic: Traffic) => new Set(cards.filter((to) => passes(facts, from, to, traffic)).map(({ mac }) => mac))
      const multicast = reached('multicast')
      for (const { machine, mac } of cards) if (!isNode(machine)) multicast.delete(mac) // Only nodes read heartbeats.
      this.#ways.set(from.mac, {
        multicast,
        heartbeats: reached('heartbeats'),
        gossip: reached('gossip'),
        other: reached('other'),
      })
    }
    for (const { card, port } of this.cards) {
      this.#setStalled(card.mac, card.network === 'lan' && facts.has('stalled', card.machine))
      const carrier = hasCarrier(facts, card)
      if (carrier !== port.link.carrier) port.change({ carrier })
      if (facts.has('bgp-gateway') && gatewaysOf(facts, card).includes(GATEWAY.ipv4)) this.#routeByDefault(facts, card, port)
    }
    for (const node of facts.has('tunnel') ? facts.nodes : []) {
      const [tunnel, carrier] = [this.#devices.get(node)?.at(-1), !isTunnelDown(facts, node)]
      if (carrier !== tunnel?.link.carrier) tunnel?.change({ carrier })
    }
  }

  /** `deliver` runs the arrival of a packet at a node: a paused speaker gets it later, but its kernel accepts connections. */
  openGossip(deliver: (node: string, arrive: () => void) => void): TransportFactory {
    const setting = this.#setting
    const cards = new Map(setting.nodes.map((node) => [gossipAddress(setting, node), gossipCard(setting, node)]))
    const network = memoryNetwork({ clock: this.#clock, random: this.#random })
    network.lan.carry = (kind, source, destination, arrive, isHandshake) => {
      const [from, to] = [cards.get(source.address), cards.get(destination.address)]
      if (from === undefined || to === undefined) return
      const cross = (): void => {
        if (!this.#passes(from.mac, to.mac, 'gossip')) return
        if (kind === 'packet' && this.#loses(from.mac, to.mac)) return
        this.#cards.get(to.mac)?.port.arrive(IP_PACKET)
        if (setting.has('tunnel')) this.#devices.get(to.machine)?.at(-1)?.arrive(IP_PACKET)
        if (kind === 'stream' && !this.#passes(to.mac, from.mac, 'gossip')) return
        if (isHandshake) arrive()
        else deliver(to.machine, arrive)
      }
      const queue = this.#queues.get(from.mac)
      if (queue !== undefined) queue.push(cross)
      else this.#clock.after(this.#slowMacs.includes(from.mac) ? LONG_QUEUE_MS.gossip : GOSSIP_LATENCY_MS, cross)
    }
    return memoryTransport(network)
  }

  #setStalled(mac: string, isStalled: boolean): void {
    const queue = this.#queues.get(mac) ?? []
    if (isStalled) return void this.#queues.set(mac, queue)
    this.#queues.delete(mac)
    for (const deliver of queue) this.#clock.after(0, deliver)
  }

  #routeByDefault(facts: Facts, { machine }: Card, port: MemoryPort): void {
    const via = (router: string, table: number) => ({ ip: hostCard(router).ips[0] as Ip, table, metric: 0 })
    const main = nextRoutersOf(facts, machine).map((router) => via(router, ROUTE_TABLES.main))
    const defaultRoutes = [via('router', ROUTE_TABLES.other), ...main]
    if (!isDeepStrictEqual(defaultRoutes, port.link.defaultRoutes)) port.change({ defaultRoutes })
  }

  /** The cache is beside the router, so a node that is cut off from the router does not reach it. */
  #isSuppressed(from: Link, to: Link, frame: Uint8Array): boolean {
    const sender = this.#cards.get(from.mac)
    if (sender === undefined || !isNode(sender.card.machine) || !this.#passes(from.mac, ROUTER_MAC, 'other')) return false
    const known = this.#handled.get(frame)
    const { answer, reaches } = known ?? this.#cachingSwitch.handle(frame)
    this.#handled.set(frame, { reaches })
    if (answer !== undefined && this.#passes(ROUTER_MAC, from.mac, 'other'))
      this.#clock.after(0, () => sender.port.arrive(answer))
    return reaches === 'nobody' || (reaches === 'leaf' && to.mac === FAR_CLIENT_MAC)
  }

  #passes(fromMac: string, toMac: string, traffic: Traffic): boolean {
    return this.#ways.get(fromMac)?.[traffic].has(toMac) === true
  }

  #loses(fromMac: string, toMac: string): boolean {
    if (this.#lossyMacs.includes(toMac)) return 100 * this.#random() < HEAVY_LOSS_PERCENT
    if (!this.#isLossy || ![fromMac, toMac].every((mac) => isNode(this.#cards.get(mac)?.card.machine ?? ''))) return false
    return 100 * this.#random() < LOSS_PERCENT
  }

  #addOverlay(node: string): MemoryPort {
    const addresses = [inSubnet(`10.244.${numberOf(node)}.1`)]
    const port = memoryLan(this.#clock).attach(
      aLink({ index: 8, name: 'overlay0', kind: 'vxlan', mac: macOf(node, 3) as Mac, addresses }),
    )
    this.#feed(port, OVERLAY_PACKET_EVERY_MS)
    return port
  }

  #feed(port: MemoryPort, everyMs: number): void {
    if (port.link.carrier) port.arrive(IP_PACKET)
    this.#clock.after(everyMs, () => this.#feed(port, everyMs))
  }

  #addTunnel(node: string): MemoryPort {
    const withoutEthernet = { mac: '00:00:00:00:00:00' as Mac, noArp: true, broadcast: false }
    const addresses = [inSubnet(gossipAddress(this.#setting, node))]
    return memoryLan(this.#clock).attach(aLink({ index: 9, name: 'wg0', kind: 'wireguard', addresses, ...withoutEthernet }))
  }
}

function trafficOf(frame: Uint8Array): Traffic {
  if (u16(frame, 12) !== ETHERTYPE_HEARTBEAT) return 'other'
  return (u8(frame, 0) & 1) === 1 ? 'multicast' : 'heartbeats'
}

const inSubnet = (ip: string) => ({ ip: ip as Ip, prefixLength: ip.includes(':') ? 64 : 24 })
