/** Checks the two sysctls with which a node drops the packets of clients: rp_filter and forwarding. */
import { familyOf } from '@clarion/inet'
import { type CountingLinks, evaluateLink, findNeededFilter, type Link, type ReversePathFilter } from '@clarion/link/rules'
import type { Machine, ReadText, Selection } from '../../evidence/machine.ts'
import { type Finding, note, ok, problem, skipped } from '../finding.ts'
import { IPV4_CONF_PATH, settingOf } from './kernel.ts'

/** The index is the value of the sysctl rp_filter. */
const FILTERS: readonly ReversePathFilter[] = ['off', 'strict', 'loose']

/**
 * Finds the announcing interfaces (`links.counting`) whose reverse-path filter would drop packets of clients. With BGP, or if no
 * IP is known, clients may arrive on any of them.
 */
export function reversePathFindings(
  read: ReadText,
  links: CountingLinks | undefined,
  selections: readonly Selection[],
  usesBgp = false,
): readonly Finding[] {
  if (links === undefined) return [skipped('the interfaces cannot be listed')]
  if (links.counting.length < 2) return [ok('fewer than two interfaces announce, so it has no effect')]
  const readFilter = (name: string) => Number.parseInt(read(`${IPV4_CONF_PATH}/${name}/rp_filter`) ?? '', 10)
  const all = readFilter('all')
  if (Number.isNaN(all)) return [skipped(`${IPV4_CONF_PATH}/all/rp_filter cannot be read`)]
  const clientLinks = new Set(selections.flatMap((selection) => findLinksWithClients(links, selection)))
  const findings = links.counting.flatMap((link) => {
    const value = Math.max(all, readFilter(link.name) || 0) // the kernel takes the higher one (ip-sysctl)
    const neededFilter = findNeededFilter(link, FILTERS[value] ?? 'loose')
    if (neededFilter === 'loose' && (clientLinks.has(link) || usesBgp || selections.length === 0)) return reportStrictFilter(link)
    return neededFilter === 'off' && clientLinks.has(link) ? reportMissingAddress(link, value) : []
  })
  return findings.length > 0 ? findings : [ok('it lets the packets of clients pass on all announcing interfaces')]
}

/** Clients are on the links that an advertisement names. Without names they are in the subnet of the address, or else anywhere. */
function findLinksWithClients({ counting, onlyByName }: CountingLinks, { address, interfaces }: Selection): readonly Link[] {
  if (familyOf(address) !== 'ipv4') return []
  if (interfaces !== 'all') return counting.filter(({ name }) => interfaces.includes(name))
  const selected = counting.filter(({ index, carrier }) => carrier && !onlyByName.has(index))
  const inSubnet = selected.filter((link) => evaluateLink(link, address) === 'InSubnet')
  return inSubnet.length > 0 ? inSubnet : selected
}

const reportStrictFilter = ({ name }: Link): Finding =>
  problem(
    `${name} drops packets that arrive on another interface than the answer leaves by (rp_filter 1)`,
    `sysctl ${settingOf('ipv4', name, 'rp_filter=2')}`,
  )

const reportMissingAddress = ({ name }: Link, value: number): Finding =>
  problem(
    `${name} has no IPv4 address, so it drops the packets of clients whose answer leaves by another interface (rp_filter ${value})`,
    `if ${name} has no clients, leave it out of spec.interfaces of the L2Advertisement. Otherwise give it an address, or run ` +
      `sysctl ${settingOf('ipv4', 'all', 'rp_filter=0')} ${settingOf('ipv4', name, 'rp_filter=0')}`,
  )

/**
 * Checks that IP forwarding is on. Disabled forwarding is only a note, because proxies in eBPF or Open vSwitch, and pods on the
 * host network, do not need it.
 */
export function checkForwarding({ here, read, links, selections, usesBgp }: Machine): readonly Finding[] {
  if (here === undefined || links === undefined) return []
  const clientLinks = new Set(selections.flatMap((selection) => findLinksWithClients(links, selection)))
  const used = links.counting.filter((link) => clientLinks.has(link) || usesBgp || selections.length === 0)
  const findings = used.map(({ name }) => checkForwardingSetting(read, 'ipv4', name))
  // For IPv6 only the setting `all` decides (ip-sysctl).
  if (selections.some(({ address }) => familyOf(address) === 'ipv6')) findings.push(checkForwardingSetting(read, 'ipv6', 'all'))
  return findings
}

function checkForwardingSetting(read: ReadText, family: 'ipv4' | 'ipv6', link: string): Finding {
  const setting = settingOf(family, link, 'forwarding')
  const value = read(`/proc/sys/net/${family}/conf/${link}/forwarding`)
  const name = family === 'ipv4' ? link : 'IPv6'
  if (value === undefined) return skipped(`${setting} cannot be read`)
  if (value.trim() !== '0') return ok(`the kernel forwards the packets of ${name}`)
  const line = `forwarding is off for ${name}, so clients do not reach pods, unless the service proxy uses eBPF or Open vSwitch`
  return { ...note(line, `on OpenShift set ipForwarding: Global, and elsewhere run: sysctl ${setting}=1`), name, line }
}
