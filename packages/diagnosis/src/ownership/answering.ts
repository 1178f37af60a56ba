/** Finds the speakers that answer for each IP where its clients ask. */
import type { AddressState, AnnouncingNode, LinkState, OwnerState } from '@clarion/core'
import { cidrContains, type Ip, parseCidr } from '@clarion/inet'
import type { Absences } from './absences.ts'
import { isHeardAfter } from './testimony.ts'

/** The reports of the speakers that answer, by IP. */
export type Answering = ReadonlyMap<string, readonly AddressState[]>

export function findAnswering(absences: Absences): Answering {
  const reports = [...absences.heard].flatMap(([node, { addresses }]) =>
    // The only speaker that can be asked also reports the IPs of other nodes, whose interfaces it does not know.
    [...addresses.values()].filter((report) => report.owner !== node || answersClients(report, node, absences)),
  )
  const answering = Map.groupBy(reports, ({ address }) => address)
  for (const [address, all] of answering) {
    if (all.length === 1) continue
    const onClientLan = all.filter((report) => !isFromOtherSubnet(report, all))
    answering.set(
      address,
      onClientLan.filter((report) => !onClientLan.some((other) => isOutdated(report, other, absences))),
    )
  }
  return answering
}

/** A node that is cut off answers for every IP, but no client hears it. Nor does a client ask on a link in another subnet. */
function answersClients(
  { interfaces, subnetInterfaces }: Pick<AddressState, 'interfaces' | 'subnetInterfaces'>,
  node: string,
  { gone, cutOff }: Absences,
): boolean {
  const leadsToClients = (link: string): boolean =>
    !cutOff.get(node)?.includes(link) && (subnetInterfaces?.includes(link) ?? true)
  return !gone.has(node) && interfaces.some(leadsToClients)
}

/** Applies the same to a ServiceL2Status, which does not say which of its interfaces are in the IP's subnet. */
export function isOutOfReach({ node, interfaces = [] }: AnnouncingNode, address: Ip, absences: Absences): boolean {
  if (!absences.cutOff.has(node)) return absences.gone.has(node)
  const links = absences.heard.get(node)?.speaker.links ?? []
  const subnetInterfaces = links.filter((link) => hasSubnetOf(address, link)).map(({ name }) => name)
  return !answersClients({ interfaces, subnetInterfaces }, node, absences)
}

const hasSubnetOf = (address: Ip, { subnets = [] }: LinkState): boolean =>
  subnets.map(parseCidr).some((subnet) => subnet !== undefined && cidrContains(subnet, address))

/** Whether a living node took the IP later, and the former owner has not been heard since. It may have lost its power. */
function isOutdated(report: AddressState, other: AddressState, { missed, heard }: Absences): boolean {
  if (other.since <= report.since || missed.has(other.owner ?? '')) return false
  return !isHeardAfter(heard.get(report.owner ?? '') ?? { heardAt: 0 }, other.since)
}

/**
 * Whether a report comes from outside the IP's subnet, while one of the `answering` nodes is inside. Such a report does not
 * count: nodes in two routed subnets elect an owner on each LAN, but clients send ARP requests only in the IP's subnet.
 */
export const isFromOtherSubnet = ({ address, inSubnet }: OwnerState, answering: readonly OwnerState[]): boolean =>
  inSubnet === false && answering.some((other) => other.address === address && other.inSubnet === true)

/** Whether a speaker's report names the node as the IP's owner, or as the owner on one of that speaker's links (`holders`). */
export const namesOwner = ({ owner, holders = [] }: OwnerState, node: string | null): boolean =>
  owner === node || holders.some((linkOwner) => linkOwner.node === node)

/** An IP for which several nodes answer without knowing of each other. Owners on different links do know of each other. */
export interface Disagreement {
  readonly address: string
  readonly nodes: readonly string[]
}

export function listDisagreements(answering: Answering): readonly Disagreement[] {
  const isRival = (a: AddressState, b: AddressState) => a !== b && !namesOwner(a, b.owner) && !namesOwner(b, a.owner)
  return [...answering].flatMap(([address, reports]) => {
    const rivals = reports.filter((report) => reports.some((other) => isRival(report, other)))
    return rivals.length === 0 ? [] : { address, nodes: rivals.flatMap(({ owner }) => owner ?? []) }
  })
}

/**
 * Lists the nodes on both sides of a split whose clients' side is not known. A speaker that has started during the split has never heard
 * the other side, and so misses nobody. The split then shows only in that both answer for an IP in its subnet, and one misses the other.
 */
export function listUndecided(answering: Answering, { undecided, heard }: Absences): readonly string[] {
  const missesInSubnet = ({ owner, subnetInterfaces = [] }: AddressState, other: AddressState): boolean =>
    (heard.get(owner ?? '')?.speaker.links ?? []).some(
      ({ name, misses = [] }) => subnetInterfaces.includes(name) && misses.includes(other.owner ?? ''),
    )
  const areApart = (a: AddressState, b: AddressState): boolean =>
    a.inSubnet === true && b.inSubnet === true && (missesInSubnet(a, b) || missesInSubnet(b, a))
  const rivals = [...answering.values()].flatMap((reports) =>
    reports.filter((report) => reports.some((other) => other !== report && areApart(report, other))),
  )
  return [...new Set([...undecided, ...rivals.flatMap(({ owner }) => owner ?? [])])].sort()
}
