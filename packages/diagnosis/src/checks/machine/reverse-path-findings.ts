/** Finds links of this machine on which a speaker would answer, while the kernel drops what the clients then send. */
import { announce, interfacesOn, type TableEntry } from '@clarion/core'
import { familyOf } from '@clarion/inet'
import { type CountingLinks, findNeededFilter, judgeLink, type Link, type ReversePathFilter } from '@clarion/link/rules'
import type { ClusterConnection } from '../../cluster/connection.ts'
import { decideCluster, rank, toAnnounceFacts } from '../../cluster/decide.ts'
import { type Finding, ok, problem, skipped } from '../finding.ts'
import { CONF, type ReadText, settingOf } from './node-findings.ts'

/** An address, and the interfaces that its advertisements select on this node. */
export type Selection = Pick<TableEntry, 'address' | 'interfaces'>

const FILTERS: readonly ReversePathFilter[] = ['off', 'strict', 'loose']

/** Lists the addresses for which the node may have to answer, also those that another node has now. */
export function listSelections(connection: ClusterConnection, name: string | undefined): readonly Selection[] {
  const { services, nodes } = connection.facts
  const node = nodes.get(name ?? '')
  const config = node && decideCluster(connection).config
  if (node === undefined || config === undefined) return []
  return [...services.keys()].flatMap((key) => {
    const decided = announce({ ...toAnnounceFacts(connection, config), ignoreExcludeLB: true }, key, rank)
    return 'why' in decided ? [] : decided.ips.map((address) => ({ address, interfaces: interfacesOn(decided, node) }))
  })
}

/** With BGP, and if no address is known, clients may come by any link. */
export function reversePathFindings(
  read: ReadText,
  links: CountingLinks | undefined,
  selections: readonly Selection[],
  usesBgp = false,
): readonly Finding[] {
  if (links === undefined) return [skipped('rp-filter', 'the links cannot be listed')]
  if (links.counting.length < 2) return [ok('rp-filter', 'fewer than two links announce, so it has no effect')]
  const readFilter = (name: string) => Number.parseInt(read(`${CONF}/${name}/rp_filter`) ?? '', 10)
  const all = readFilter('all')
  if (Number.isNaN(all)) return [skipped('rp-filter', `${CONF}/all/rp_filter cannot be read`)]
  const withClients = new Set(selections.flatMap((selection) => findLinksWithClients(links, selection)))
  const findings = links.counting.flatMap((link) => {
    const value = Math.max(all, readFilter(link.name) || 0) // the kernel takes the higher one (ip-sysctl)
    const needed = findNeededFilter(link, FILTERS[value] ?? 'loose')
    if (needed === 'loose' && (withClients.has(link) || usesBgp || selections.length === 0)) return reportStrictFilter(link)
    return needed === 'off' && withClients.has(link) ? reportMissingAddress(link, value) : []
  })
  return findings.length > 0 ? findings : [ok('rp-filter', 'it lets the packets of clients pass on all announcing links')]
}

/** Clients are on the links that an advertisement names. Without names they are in the subnet of the address, or else anywhere. */
function findLinksWithClients({ counting, onlyByName }: CountingLinks, { address, interfaces }: Selection): readonly Link[] {
  if (familyOf(address) !== 'ipv4') return []
  if (interfaces !== 'all') return counting.filter(({ name }) => interfaces.includes(name))
  const selected = counting.filter(({ index, carrier }) => carrier && !onlyByName.has(index))
  const inSubnet = selected.filter((link) => judgeLink(link, address) === 'InSubnet')
  return inSubnet.length > 0 ? inSubnet : selected
}

const reportStrictFilter = ({ name }: Link): Finding =>
  problem(
    'rp-filter',
    `${name} drops packets that arrive on another link than the answer leaves by (rp_filter 1)`,
    `sysctl ${settingOf('ipv4', name, 'rp_filter=2')}`,
  )

const reportMissingAddress = ({ name }: Link, value: number): Finding =>
  problem(
    'rp-filter',
    `${name} has no IPv4 address, so it drops the packets of clients whose answer leaves by another link (rp_filter ${value})`,
    `if ${name} has no clients, leave it out of spec.interfaces of the L2Advertisement. Otherwise give it an address, or run ` +
      `sysctl ${settingOf('ipv4', 'all', 'rp_filter=0')} ${settingOf('ipv4', name, 'rp_filter=0')}`,
  )
