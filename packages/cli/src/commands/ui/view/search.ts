import { few, lookUpAddress } from '@clarion/core'
import { parseIp } from '@clarion/inet'
import { type Cell, formatCount, SERVICE_STATES, type Subject, type Table } from '@clarion/ui'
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
  const { allocation, speakers } = survey
  const query = text.trim().toLowerCase()
  const matches = (name: string) => query !== '' && name.includes(query)
  const named = (kind: Subject['kind'], names: readonly string[], what: Cell) =>
    [...new Set(names)].filter(matches).map((name) => [link(kind, name), plain(''), what])
  const ip = parseIp(query)
  const planned = ip && allocation.pools && lookUpAddress(allocation.pools.plan, ip)
  const reservations = [...(allocation.pools?.index.constraints.reserved.all() ?? [])]
  const state = SERVICE_STATES.find((known) => known.toLowerCase() === query)
  const all = listServices(survey)
  const byName = all.filter(({ view }) => matches(view.key) || view.ips.some((address) => matches(address) || address === ip))
  const byPort = all.filter(({ view }) => hasPort(view, query))
  const services = new Set([...byPort, ...all.filter((service) => service.state === state), ...byName])
  const rest = state !== undefined ? { state } : byPort.length > byName.length ? { port: query } : { text: query }
  const rows = [
    ...(planned?.pool !== undefined && planned.stretch.state !== 'used'
      ? [[link('address', query), link('pool', planned.pool.name), soft(describeAddressUse(planned))]]
      : []),
    ...named(
      'node',
      speakers.nodes.map(({ name }) => name),
      soft('node'),
    ),
    ...(allocation.pools?.plan.pools ?? [])
      .filter(({ view }) => [view.name, ...view.written].some(matches))
      .map(({ view }) => [link('pool', view.name), code(few(view.written, ', ')), soft('pool')]),
    ...reservations
      .map(({ name, entries }) => ({ name, ranges: entries.map(({ written }) => written) }))
      .filter(({ name, ranges }) => [name, ...ranges].some(matches))
      .map(({ name, ranges }) => [link('reservation', name), code(few(ranges, ', ')), soft('reservation')]),
    ...named(
      'peer',
      speakers.sessions.map(({ peer }) => peer),
      soft('BGP peer'),
    ),
    ...Array.from(services, ({ view, owner }) => [link('service', view.key), describeIps(view), owner]),
  ]
  const rank = ([name, address]: readonly Cell[]) =>
    Math.max(
      ...[name?.text, ...(name?.kind === 'service' ? (address?.text.split(', ') ?? []) : [])].map(
        (cellText) => Number(cellText === query) + Number(cellText?.endsWith(query)),
      ),
    )
  const title = rows.length === 0 ? 'Nothing has this name, address or port.' : `${formatCount(rows.length)} found`
  const ranked = rows.map((row) => ({ row, rank: rank(row) })).sort((a, b) => b.rank - a.rank)
  return { ...tabulate(title, ranked, ({ row }) => row, MAX_HITS), ...(services.size > 0 && { rest }) }
}
