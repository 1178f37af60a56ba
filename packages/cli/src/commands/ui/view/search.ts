import { joinFirstFew, lookUpAddress } from '@clarion/core'
import { parseIp } from '@clarion/inet'
import { type Cell, formatCount, SERVICE_STATES, type ServiceFilter, type Table } from '@clarion/ui'
import { describeAddressUse } from './address-map.ts'
import { code, link, plain, soft, tabulate } from './cells.ts'
import { describeIps, hasPort, listServices } from './services.ts'
import type { Survey } from './survey.ts'

const MAX_HITS = 50

/**
 * Searches names and addresses for the text, and Services also by port and state. The best hit comes first, because Enter opens
 * it.
 */
export function findSubjects(text: string, survey: Survey): Table {
  const search = readSearch(text, survey)
  const { query, isWholeIp } = search
  const services = findServices(search, survey)
  const rows = [...findUnusedAddress(query, survey), ...(isWholeIp ? [] : findByName(query, survey)), ...services.rows]
  const title = rows.length === 0 ? 'Nothing has this name, address or port.' : `${formatCount(rows.length)} found`
  const ranked = rows.map((row) => ({ row, rank: rankHit(row, query) })).sort((a, b) => b.rank - a.rank)
  const hits = tabulate(title, ranked, ({ row }) => row, MAX_HITS)
  // `rest` is the filter with which the page links to the table of Services.
  return services.rows.length > 0 ? { ...hits, rest: services.filter } : hits
}

interface Search {
  readonly query: string
  readonly port?: string | undefined
  /** The query is an IP that was pasted, so it is not the beginning of a longer one that is still being typed. */
  readonly isWholeIp: boolean
}

/**
 * Reduces what people paste to a name or an address: a URL with or without its scheme, `192.0.2.1/32`, `[2001:db8::1]:80`, or a
 * Service's name in the cluster's DNS, such as `web.shop.svc`.
 */
function readSearch(text: string, survey: Survey): Search {
  const typed = text.trim().toLowerCase()
  // A range of a pool or a reservation would otherwise be read as an IP with a path.
  if (typed.includes('/') && findByName(typed, survey).length > 0) return { query: typed, isWholeIp: false }
  const [, ofUrl] = /^[a-z][\w+.-]*:\/\/(?:[^/@]*@)?([^/?#]+)/.exec(typed) ?? []
  // The name of a Service has a slash too, but neither a dot nor a colon before it.
  const [beforePath = ''] = typed.split(/[/?#]/)
  const authority = ofUrl ?? (/[.:]/.test(beforePath) ? beforePath : typed)
  const [, ipv6, other, port] = /^(?:\[([^\]]+)\]|([^:]*\.[^:]*))(?::(\d+))?$/.exec(authority) ?? []
  const host = ipv6 ?? other ?? authority
  const ip = parseIp(host)
  if (ip !== undefined) return { query: ip, port, isWholeIp: ip !== typed }
  const [name, namespace] = host.split('.')
  const key = `${namespace}/${name}`
  return { query: survey.connection.facts.services.has(key) ? key : host, port, isWholeIp: false }
}

const contains = (text: string, query: string): boolean => query !== '' && text.includes(query)

/** Returns the matching Services, and the filter that comes closest to showing them in the table of Services. */
function findServices(
  { query, port, isWholeIp }: Search,
  survey: Survey,
): { readonly rows: Table['rows']; readonly filter: Partial<ServiceFilter> } {
  const state = SERVICE_STATES.find((name) => name.toLowerCase() === query)
  const all = listServices(survey)
  const matchesAddress = (address: string) => (isWholeIp ? address === query : contains(address, query))
  const named = all.filter(({ view }) => contains(view.key, query) || view.ips.some(matchesAddress))
  // The port chooses among Services that share an IP. If none has it, all are listed, because the port may be the mistake.
  const withPort = named.filter(({ view }) => hasPort(view, port ?? ''))
  const byName = withPort.length > 0 ? withPort : named
  const byPort = all.filter(({ view }) => hasPort(view, query))
  const byState = all.filter((service) => service.state === state)
  const services = new Set([...byPort, ...byState, ...byName])
  const rows = Array.from(services, ({ view, owner }) => [link('service', view.key), describeIps(view), owner])
  if (state !== undefined) return { rows, filter: { state } }
  return { rows, filter: byPort.length > byName.length ? { port: query } : { text: query } }
}

/** A used address needs no row of its own, because its Services are hits. */
function findUnusedAddress(query: string, { allocation: { pools } }: Survey): Table['rows'] {
  const ip = parseIp(query)
  const entry = ip && pools && lookUpAddress(pools.plan, ip)
  if (entry?.pool === undefined || entry.stretch.state === 'used') return []
  return [[link('address', query), link('pool', entry.pool.name), soft(describeAddressUse(entry))]]
}

/** Finds nodes, pools, reservations and BGP peers. Pools and reservations also match by the text of their ranges. */
function findByName(query: string, { allocation: { pools }, speakers }: Survey): Table['rows'] {
  const matches = (text: string) => contains(text, query)
  const rows: Cell[][] = []
  for (const node of new Set(speakers.nodes.map(({ name }) => name))) {
    if (matches(node)) rows.push([link('node', node), plain(''), soft('node')])
  }
  for (const { view: pool } of pools?.plan.pools ?? []) {
    if ([pool.name, ...pool.written].some(matches))
      rows.push([link('pool', pool.name), code(joinFirstFew(pool.written, ', ')), soft('pool')])
  }
  for (const { name, entries } of pools?.index.constraints.reserved.all() ?? []) {
    const ranges = entries.map(({ written }) => written)
    if ([name, ...ranges].some(matches))
      rows.push([link('reservation', name), code(joinFirstFew(ranges, ', ')), soft('reservation')])
  }
  for (const peer of new Set(speakers.sessions.map((session) => session.peer))) {
    if (matches(peer)) rows.push([link('peer', peer), plain(''), soft('BGP peer')])
  }
  return rows
}

/**
 * An exact match ranks highest, and then a match at the end. So a search for "2.1" lists 192.0.2.1 before 192.0.2.10.
 *
 * This reads the displayed text: the first cell must be the name, and a Service's second cell its IPs as `describeIps` joins
 * them.
 */
function rankHit([name, addresses]: readonly Cell[], query: string): number {
  const ips = name?.kind === 'service' ? (addresses?.text.split(', ') ?? []) : []
  const texts = [name?.text, ...ips]
  if (texts.includes(query)) return 2
  return texts.some((text) => text?.endsWith(query)) ? 1 : 0
}
