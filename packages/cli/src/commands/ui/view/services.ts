/** The table of Services. It is filtered, sorted and paged here, so the page gets only the rows that it shows. */
import type { ServiceView } from '@clarion/core'
import { countReadyPods, joinEvidence, nameSome, nodeWithTraffic } from '@clarion/diagnosis'
import { familyOf, ipToInt } from '@clarion/inet'
import type { Cell, Choice, Route, ServiceColumn, ServiceFilter, ServiceState, ServiceTable } from '@clarion/ui'
import { countOf } from '@clarion/ui'
import { bad, code, compare, link, plain, soft, tabulatePage } from './cells.ts'
import type { Survey } from './survey.ts'

export interface ListedService {
  readonly view: ServiceView
  readonly state: ServiceState
  /** The pool of the Service's first address. It is empty if there is no address, or no pool has it. */
  readonly pool: string
  /** That pool. For a pending Service these are the pools for which it waits, and for one that loses its IP the pool that gave it. */
  readonly pools: readonly string[]
  /** The cell of the column "Node": the announcing node, or else the Service's state. */
  readonly owner: Cell
  /** Set if the controller delays or holds the release of its IP. `mark` is for the table. */
  readonly loss: { readonly mark: string; readonly message: string } | undefined
}

const MAX_PORTS = 6
const IPV6_SORT_OFFSET = 2n ** 32n

export function listServices({ allocation, speakers, services, inspection }: Survey): readonly ListedService[] {
  const ownersByService = Map.groupBy(speakers.owners, ({ service }) => service)
  const toListed = (view: ServiceView, state: ServiceState, owner: Cell): ListedService => {
    const [ip] = view.ips
    const pool = (ip && allocation.pools?.index.poolAt(ip)?.name) ?? ''
    const loss = findLoss(view, allocation)
    const pools = allocation.awaitedPools.get(view.key) ?? [(loss && view.allocatedFromPool) ?? pool]
    return { view, state, owner, pool, pools, loss }
  }
  const listAnnounced = (view: ServiceView): ListedService => {
    const owners = ownersByService.get(view.key) ?? []
    const nodes = [...new Set(owners.flatMap((owner) => nodeWithTraffic(owner) ?? []))]
    const isRouted = nodes.length === 0 && owners.some(({ from }) => from === 'bgp')
    return isRouted
      ? toListed(view, 'announced by BGP', soft('by BGP'))
      : toListed(view, 'announced by a node', describeNodes(nodes))
  }
  const isScaledDown = ({ key }: ServiceView) => inspection?.workloads.get(key)?.is === 'scaled to zero'
  return [
    ...services.waiting.map((view) => toListed(view, 'pending', plain(''))),
    ...services.unanswered.map((view) => toListed(view, 'not announced', bad('not announced'))),
    ...services.idle.map((view) =>
      toListed(view, 'no ready pod', isScaledDown(view) ? soft('scaled to zero') : bad('no ready pod')),
    ),
    ...services.announced.map(listAnnounced),
  ]
}

function findLoss({ key }: ServiceView, { delayed, releaseHold, refusals }: Survey['allocation']): ListedService['loss'] {
  const delay = delayed.get(key)
  if (delay !== undefined) return { mark: 'about to lose it', message: delay }
  if (!releaseHold?.lost.has(key)) return undefined
  return { mark: 'release held', message: refusals.get(key)?.message ?? releaseHold.because }
}

/** Several nodes answer if the IPs of a dual-stack Service have parted, or if the speakers do not hear each other. */
function describeNodes(nodes: readonly string[]): Cell {
  const [node] = nodes
  if (node === undefined) return soft('none')
  return nodes.length === 1 ? link('node', node) : plain(nameSome(nodes))
}

export function tabulateServices(route: Route, survey: Survey): ServiceTable {
  const all = listServices(survey)
  const { deadNodes } = joinEvidence(survey, survey.inspection)
  const countPods: CountPods = (view) => describePods(view, survey, deadNodes)
  const sign = route.isDescending ? -1 : 1
  const sorted = all
    .filter(matchesFilter(route))
    .map((service) => ({ service, rank: SORT_KEYS[route.sort](service, countPods) }))
    .sort((a, b) => sign * compareSortKeys(a.rank, b.rank) || (a.service.view.key < b.service.view.key ? -1 : 1))
  const toRow = ({ view, pool, owner, loss }: ListedService): readonly Cell[] => [
    link('service', view.key),
    { ...describeIps(view), ...(loss && { after: loss.mark }) },
    plain(describePorts(view)),
    pool === '' ? plain('') : link('pool', pool),
    countPods(view),
    plain(describePolicy(view)),
    owner,
  ]
  return {
    ...tabulatePage('Services', sorted, ({ service }) => toRow(service), route.page),
    all: all.length,
    namespaces: countValues(all.map(({ view }) => view.namespace)),
    pools: countValues(all.flatMap(({ pools }) => pools)),
    states: countValues(all.map(({ state }) => state)),
  }
}

function matchesFilter({ text, namespace, inPool, state, port }: ServiceFilter): (service: ListedService) => boolean {
  const part = text.trim().toLowerCase()
  const wantedPort = port.trim()
  return (service) =>
    (namespace === '' || service.view.namespace === namespace) &&
    (inPool === '' || service.pools.includes(inPool)) &&
    (state === '' || service.state === state) &&
    (wantedPort === '' || hasPort(service.view, wantedPort)) &&
    (service.view.key.includes(part) || service.view.ips.some((ip) => ip.includes(part)))
}

/** Whether the Service has a port that matches `wanted`, such as `53`, `udp` or `53/UDP`. */
export function hasPort({ ports }: ServiceView, wanted: string): boolean {
  const parts = wanted.toUpperCase().split('/').filter(Boolean)
  return parts.length > 0 && ports.some((port) => parts.every((part) => port.split('/').includes(part)))
}

type CountPods = (view: ServiceView) => Cell
type SortKey = string | bigint

const SORT_KEYS: Readonly<Record<ServiceColumn, (service: ListedService, countPods: CountPods) => SortKey>> = {
  Service: ({ view }) => view.key,
  // Pending Services come first, and IPv6 last.
  'External IP': ({
    view: {
      ips: [ip],
    },
  }) => (ip === undefined ? -1n : ipToInt(ip) + (familyOf(ip) === 'ipv6' ? IPV6_SORT_OFFSET : 0n)),
  Ports: ({ view }) => describePorts(view),
  Pool: ({ pool }) => pool,
  'Ready pods': ({ view }, countPods) => countPods(view).text,
  Policy: ({ view }) => describePolicy(view),
  Node: ({ owner }) => owner.text,
}

function compareSortKeys(a: SortKey, b: SortKey): number {
  if (a === b) return 0
  if (typeof a === 'string' && typeof b === 'string') return compare(a, b)
  return a < b ? -1 : 1
}

const countValues = (values: readonly string[]): readonly Choice[] =>
  Array.from(Map.groupBy(values, String), ([value, equal]) => ({ value, count: equal.length }))
    .filter(({ value }) => value !== '')
    .sort((a, b) => compare(a.value, b.value))

/** Counts the ready pods. If Kubernetes still lists some on dead nodes, the cell is red and reads like "2 of 3". */
function describePods(view: ServiceView, { connection: { facts, unread } }: Survey, deadNodes: ReadonlySet<string>): Cell {
  if (unread.has('EndpointSlice')) return plain('unknown')
  const slices = facts.endpoints.get(view.key) ?? []
  const { count, nodes } = countReadyPods(view, slices, deadNodes)
  const withDeadNodes = countReadyPods(view, slices)
  // The count is null if pods cannot be counted: with dual stack, or with endpoints that have no node.
  const text = count?.toString() ?? (nodes.length === 0 ? 'external' : `on ${countOf(nodes.length, 'node')}`)
  if (nodes.length === withDeadNodes.nodes.length) return plain(text)
  return bad(withDeadNodes.count === null ? text : `${text} of ${withDeadNodes.count}`)
}

const describePolicy = ({ onlyLocalEndpoints }: ServiceView): string => (onlyLocalEndpoints ? 'Local' : 'Cluster')

/** `rankHit` in search.ts splits this cell's text at ", ", so change both together. */
export const describeIps = ({ ips }: ServiceView): Cell => (ips.length === 0 ? bad('pending') : code(ips.join(', ')))

/** Lists the first ports as kubectl writes them, `80/TCP`. A ServiceView has them as `TCP/80`. */
export function describePorts({ ports }: ServiceView): string {
  const shownPorts = ports.slice(0, MAX_PORTS).map((port) => port.replace(/(.*)\/(.*)/, '$2/$1'))
  return `${shownPorts.sort(compare).join(', ')}${ports.length > MAX_PORTS ? ` and ${ports.length - MAX_PORTS} more` : ''}`
}
