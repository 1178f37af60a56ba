/**
 * Tells the links on which clients ask for an address from the node's other links. Speakers elect an owner on each LAN, so after a
 * fault n1 may still answer on the management network, while n2 has taken the address on the LAN of its clients.
 */
import { BITS, cidrOf, cidrText, familyOf, type Ip, ipToInt } from '@clarion/inet'
import { isInSubnet, type Link } from '@clarion/link/rules'

/** Returns the links in the address's subnet. It returns none if all links are alike in that, because nothing tells them apart then. */
export function listClientLinks(address: Ip, links: readonly Link[]): readonly Link[] {
  if (links.length < 2) return []
  const inSubnet = links.filter((link) => isInSubnet(link, address))
  return inSubnet.length < links.length ? inSubnet : []
}

/**
 * Whether the election uses these links for the address: one has an owner, or none has a carrier. Otherwise the L2Advertisement may
 * name other interfaces, which lead to the clients without an address in their subnet.
 */
export const areInElection = (links: readonly Link[], linkOwners: ReadonlyMap<string, string> | undefined): boolean =>
  links.length > 0 && (links.some(({ name }) => linkOwners?.has(name)) || links.every(({ carrier }) => !carrier))

const MAX_SUBNETS = 4

/** Lists a link's first subnets. A link-local address and a host address say nothing about its LAN. */
export function listSubnets({ addresses }: Link): readonly string[] {
  const onLan = addresses.filter(({ ip, prefixLength }) => !ip.startsWith('fe80:') && prefixLength < BITS[familyOf(ip)])
  const subnets = onLan.map(({ ip, prefixLength }) => cidrText(cidrOf(familyOf(ip), ipToInt(ip), prefixLength)))
  return [...new Set(subnets)].slice(0, MAX_SUBNETS)
}
