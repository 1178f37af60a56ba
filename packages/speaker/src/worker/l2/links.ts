/** The links of this node by their roles in layer 2: which may answer, which carry heartbeats, and which one leads to the other nodes. */
import type { TableDelta, TableEntry } from '@clarion/core'
import type { FailoverLink } from '@clarion/heartbeat'
import { familyOf, type Ip, type Mac } from '@clarion/inet'
import { canAsk, findGatewayToAsk, findRoute, hasAddress, isInSubnet, type Link, lacksIpv6, rankLink } from '@clarion/link/rules'

/** Names come from advertisements. With more of them, all links count as selected. */
const MAX_SELECTED = 1_000
/** A bridge on a VLAN on a bond is three links deep. */
const MAX_DEPTH = 4
/** Addresses come and go. */
const MAX_ROUTES = 20_000

export interface HostLinks {
  /** The links that may announce. */
  readonly counting: readonly Link[]
  /** The ports of bridges and bonds. */
  readonly ports: readonly Link[]
  /** All links that may not announce, ports included. */
  readonly ignored: readonly Link[]
  /** The indexes of counting links that answer only where an advertisement names them. */
  readonly onlyByName?: ReadonlySet<number>
}

export interface LinkChange {
  /** Announcing links that have got their carrier, by index. */
  readonly returned: readonly number[]
  /** No link had a carrier before. */
  readonly wasCut: boolean
  /** A port of a bridge or bond has got its carrier. */
  readonly isPortBack: boolean
  /** A link has another name, or may answer for other addresses than before. */
  readonly isReassigned: boolean
}

export class Links {
  host: HostLinks = { counting: [], ports: [], ignored: [] }
  /** Gossip has an address at which the others reach this node. */
  isReachable = true
  announcing: readonly Link[] = []
  withHeartbeats: readonly Link[] = []
  /** The link of the gossip address: the way to the pods of other nodes. */
  nodeLink: Link | undefined
  #byIndex: ReadonlyMap<number, Link> = new Map()
  #unrestricted: ReadonlySet<number> = new Set()
  #ports: readonly Link[] = []
  /** A link stays selected, or the last Service without endpoints would make this node look lost there. */
  readonly #named = new Set<string>()
  #selectsAll = false
  readonly #routes = new Map<Ip, number | undefined>()
  readonly #toRouters = new Set<string>()

  /** Computes the roles from `host`. `isHeartbeatsOnly`: no speaker takes this node's addresses only because gossip has lost it. */
  update(gossipAddress: string | undefined, isHeartbeatsOnly: boolean): LinkChange {
    const { counting, ports, ignored, onlyByName } = this.host
    const links = this.isReachable || isHeartbeatsOnly ? counting : counting.map((link) => ({ ...link, carrier: false }))
    const unrestricted = new Set(links.flatMap(({ index }) => (onlyByName?.has(index) ? [] : index)))
    const isReassigned = ({ index, name }: Link): boolean =>
      (this.#byIndex.has(index) || index === this.nodeLink?.index) &&
      (this.at(index)?.name !== name || this.#unrestricted.has(index) !== unrestricted.has(index))
    const change = {
      returned: returned(links, this.announcing),
      wasCut: !this.hasCarrier,
      isPortBack: returned(ports, this.#ports).length > 0,
      isReassigned:
        links.some(isReassigned) || ignored.some(({ index }) => index === this.nodeLink?.index && this.#byIndex.has(index)),
    }
    this.announcing = links
    this.#routes.clear()
    this.#byIndex = new Map(links.map((link) => [link.index, link]))
    this.#unrestricted = unrestricted
    this.#ports = ports
    this.nodeLink = [...links, ...ignored].find(({ addresses }) => addresses.some(({ ip }) => ip === gossipAddress))
    this.withHeartbeats = this.#findHeartbeatLinks()
    return change
  }

  /** Notes the links that advertisements select. True: there are new ones. */
  select(deltas: readonly TableDelta[]): boolean {
    const [size, selectedAll] = [this.#named.size, this.#selectsAll]
    for (const delta of deltas) {
      const interfaces = delta.do === 'set' ? delta.entry.interfaces : []
      if (interfaces === 'all' || this.#named.size > MAX_SELECTED) this.#selectsAll = true
      else for (const name of interfaces) this.#named.add(name)
    }
    return this.#named.size > size || this.#selectsAll !== selectedAll
  }

  /** Notes the link of a BGP session. A node that hears the others there, and not on the way, knows that it is isolated. True: it is new. */
  selectToRouter(local: Ip): boolean {
    const name = this.announcing.find(({ addresses }) => addresses.some(({ ip }) => ip === local))?.name
    if (name === undefined || this.#toRouters.has(name)) return false
    this.#toRouters.add(name)
    return true
  }

  /** The interfaces that advertisements have named. */
  get selectedNames(): ReadonlySet<string> {
    return this.#named
  }

  at = (index: number): Link | undefined => this.#byIndex.get(index)
  named = (name: string): Link | undefined => this.announcing.find((link) => link.name === name)
  /** No link has the index 0. */
  indexOf = (name: string): number => this.named(name)?.index ?? 0
  nameOf = (index: number): string => (this.at(index) ?? (index === this.nodeLink?.index ? this.nodeLink : undefined))?.name ?? ''

  /** Whether an address with these interfaces may be answered on the link. */
  permits = (interfaces: TableEntry['interfaces'], index: number): boolean =>
    interfaces === 'all' ? this.#unrestricted.has(index) : interfaces.includes(this.at(index)?.name ?? '')

  /** Returns the facts of the links with heartbeats. Their own address is one of IPv4 if possible, because a firewall rarely drops ARP. */
  describeForElection(): readonly FailoverLink[] {
    return this.withHeartbeats.map((link) => ({
      index: link.index,
      carrier: link.carrier,
      address: (link.addresses.find(({ ip }) => familyOf(ip) === 'ipv4') ?? link.addresses[0])?.ip,
      lacksIpv6: lacksIpv6(link),
      canAsk: (ip) => canAsk(link, ip),
      hasGateway: findGatewayToAsk(link) !== undefined,
      hasClients: hasAddress(link) || this.#named.has(link.name),
      gapMs: this.#gapOf(link),
    }))
  }

  /** A bond answers with the MACs of its ports. */
  isOurs = (mac: Mac): boolean => [...this.announcing, ...this.#ports].some((link) => link.mac === mac)

  isGateway = (address: Ip): boolean => this.announcing.some(({ gateways }) => gateways.includes(address))

  get hasCarrier(): boolean {
    return this.announcing.some(({ carrier }) => carrier)
  }

  rank = (index: number, address: Ip): number => {
    const link = this.at(index)
    return link === undefined ? Number.MAX_SAFE_INTEGER : rankLink(link, address, this.routeTo(address))
  }

  /** The link by which this node reaches a neighbour with the address. Each decision about an address asks, so the answers are kept. */
  routeTo = (address: Ip): number | undefined => {
    if (this.announcing.length < 2) return undefined
    if (this.#routes.size > MAX_ROUTES) this.#routes.clear()
    if (!this.#routes.has(address)) this.#routes.set(address, findRoute(this.announcing, address))
    return this.#routes.get(address)
  }

  lacksIpv6(index: number): boolean {
    const link = this.at(index)
    return link !== undefined && lacksIpv6(link)
  }

  isInSubnet(index: number, address: Ip): boolean {
    const link = this.at(index)
    return link !== undefined && isInSubnet(link, address)
  }

  /** Returns the time for which a bond below the link may drop its frames. */
  #gapOf({ index, parent, kind, bondDelayMs }: Link, depth = MAX_DEPTH): number {
    if (bondDelayMs !== undefined || depth === 0) return bondDelayMs ?? 0
    const isBelow = (link: Link): boolean => link.master === index || (link.index === parent && kind !== 'veth')
    const below = [...this.host.counting, ...this.host.ignored].filter(isBelow)
    return below.reduce((max, link) => Math.max(max, this.#gapOf(link, depth - 1)), 0)
  }

  /** The selected links, the way, and the links to routers. A node without the first two sends on all links, so that the others still know it. */
  #findHeartbeatLinks(): readonly Link[] {
    const selected = this.announcing.filter(({ name }) => this.#selectsAll || this.#named.has(name))
    const links =
      this.nodeLink === undefined || !isEthernet(this.nodeLink) ? selected : [...new Set([...selected, this.nodeLink])]
    const toRouters = this.announcing.filter(({ name }) => this.#toRouters.has(name))
    return links.length > 0 ? [...new Set([...links, ...toRouters])] : this.announcing
  }
}

/** Tunnels such as WireGuard, loopback and InfiniBand carry no heartbeats. */
const isEthernet = ({ up, broadcast, noArp, mac }: Link): boolean => up && broadcast && !noArp && mac !== '00:00:00:00:00:00'

const returned = (now: readonly Link[], before: readonly Link[]): readonly number[] =>
  now.flatMap(({ index, carrier }) => (carrier && !before.some((link) => link.index === index && link.carrier) ? index : []))
