/** The table of Services. It is filtered, sorted and paged here, so the page gets only the rows that it shows. */
import type { ServiceView } from '@clarion/core'
import { countReadyPods, joinEvidence } from '@clarion/diagnosis'
import { familyOf, ipToInt } from '@clarion/inet'
import type { Cell, Choice, Route, ServiceColumn, ServiceFilter, ServiceState, ServiceTable } from '@clarion/ui'
import { countOf } from '@clarion/ui'
import { bad, code, compare, link, plain, soft, tabulatePage } from './cells.ts'
import { nodeWithTraffic, type Survey } from './survey.ts'

export interface ListedService {
  readonly view: ServiceView
  readonly state: ServiceState
  /** It is empty without an address, or if no pool has the address. */
  readonly pool: string
  /** The node that announces it, or else its state. */
  readonly owner: Cell
}

const MAX_PORTS = 6
const AFTER_IPV4 = 2n ** 32n

export function listServices({ allocation, speakers, services, inspection }: Survey): readonly ListedService[] {
  const owners = new Map(speakers.owners.toReversed().map((owner) => [owner.service, owner]))
  const list = (view: ServiceView, state: ServiceState, owner: Cell): ListedService => {
    const [ip] = view.ips
    return { view, state, owner, pool: (ip && allocation.pools?.index.poolAt(ip)?.name) ?? '' }
  }
  const listAnnounced = (view: ServiceView): ListedService => {
    const owner = owners.get(view.key)
    if (owner?.from === 'bgp') return list(view, 'announced by BGP', soft('by BGP'))
    const node = owner && nodeWithTraffic(owner)
    return list(view, 'announced by a node', node ? link('node', node) : soft('none'))
  }
  const isScaledDown = ({ key }: ServiceView) => inspection?.workloads.get(key)?.is === 'scaled to zero'
  return [
    ...services.waiting.map((view) => list(view, 'pending', plain(''))),
    ...services.unanswered.map((view) => list(view, 'not announced', bad('not announced'))),
    ...services.idle.map((view) => list(view, 'no ready pod', isScaledDown(view) ? soft('scaled to zero') : bad('no ready pod'))),
    ...services.announced.map(listAnnounced),
  ]
}

export function tabulateServices(route: Route, survey: Survey): ServiceTable {
  const all = listServices(survey)
  const { deadNodes } = joinEvidence(survey, survey.inspection)
  const countPods: CountPods = (view) => describePods(view, survey, deadNodes)
  const sign = route.isDescending ? -1 : 1
  const shown = all
    .filter(passes(route))
    .map((service) => ({ service, rank: RANKS[route.sort](service, countPods) }))
    .sort((a, b) => sign * compareRanks(a.rank, b.rank) || (a.service.view.key < b.service.view.key ? -1 : 1))
  const toRow = ({ view, pool, owner }: ListedService): readonly Cell[] => [
    link('service', view.key),
    describeIps(view),
    plain(describePorts(view)),
    pool === '' ? plain('') : link('pool', pool),
    countPods(view),
    plain(describePolicy(view)),
    owner,
  ]
  return {
    ...tabulatePage('Services', shown, ({ service }) => toRow(service), route.page),
    all: all.length,
    namespaces: countValues(all.map(({ view }) => view.namespace)),
    pools: countValues(all.map(({ pool }) => pool)),
    states: countValues(all.map(({ state }) => state)),
  }
}

function passes({ text, namespace, inPool, state, port }: ServiceFilter): (service: ListedService) => boolean {
  const [part, wantedPort] = [text.trim().toLowerCase(), port.trim()]
  return (service) =>
    (namespace === '' || service.view.namespace === namespace) &&
    (inPool === '' || service.pool === inPool) &&
    (state === '' || service.state === state) &&
    (wantedPort === '' || hasPort(service.view, wantedPort)) &&
    (service.view.key.includes(part) || service.view.ips.some((ip) => ip.includes(part)))
}

/** `wanted` is a number, a protocol, or both with a slash between them. */
export function hasPort({ ports }: ServiceView, wanted: string): boolean {
  const parts = wanted.toUpperCase().split('/').filter(Boolean)
  return parts.length > 0 && ports.some((port) => parts.every((part) => port.split('/').includes(part)))
}

type CountPods = (view: ServiceView) => Cell
type Rank = string | bigint

const RANKS: Readonly<Record<ServiceColumn, (service: ListedService, countPods: CountPods) => Rank>> = {
  Service: ({ view }) => view.key,
  // Pending Services come first, and IPv6 last.
  'External IP': ({
    view: {
      ips: [ip],
    },
  }) => (ip === undefined ? -1n : ipToInt(ip) + (familyOf(ip) === 'ipv6' ? AFTER_IPV4 : 0n)),
  Ports: ({ view }) => describePorts(view),
  Pool: ({ pool }) => pool,
  'Ready pods': ({ view }, countPods) => countPods(view).text,
  Policy: ({ view }) => describePolicy(view),
  Node: ({ owner }) => owner.text,
}

function compareRanks(a: Rank, b: Rank): number {
  if (a === b) return 0
  if (typeof a === 'string' && typeof b === 'string') return compare(a, b)
  return a < b ? -1 : 1
}

const countValues = (values: readonly string[]): readonly Choice[] =>
  Array.from(Map.groupBy(values, String), ([value, equal]) => ({ value, count: equal.length }))
    .filter(({ value }) => value !== '')
    .sort((a, b) => compare(a.value, b.value))

function describePods(view: ServiceView, { connection: { facts, unread } }: Survey, deadNodes: ReadonlySet<string>): Cell {
  if (unread.has('EndpointSlice')) return plain('unknown')
  const slices = facts.endpoints.get(view.key) ?? []
  const [{ count, nodes }, believed] = [countReadyPods(view, slices, deadNodes), countReadyPods(view, slices)]
  const text = count?.toString() ?? (nodes.length === 0 ? 'external' : `on ${countOf(nodes.length, 'node')}`)
  if (nodes.length === believed.nodes.length) return plain(text)
  return bad(believed.count === null ? text : `${text} of ${believed.count}`)
}

const describePolicy = ({ onlyLocalEndpoints }: ServiceView): string => (onlyLocalEndpoints ? 'Local' : 'Cluster')

export const describeIps = ({ ips }: ServiceView): Cell => (ips.length === 0 ? bad('pending') : code(ips.join(', ')))

/** kubectl writes a port as `80/TCP`. */
export function describePorts({ ports }: ServiceView): string {
  const some = ports.slice(0, MAX_PORTS).map((port) => port.replace(/(.*)\/(.*)/, '$2/$1'))
  return `${some.sort(compare).join(', ')}${ports.length > MAX_PORTS ? ` and ${ports.length - MAX_PORTS} more` : ''}`
}
