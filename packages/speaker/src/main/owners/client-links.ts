/**
 * Tells the links on which clients ask for an address from the node's other links. Speakers elect an owner on each LAN, so after a
 * fault n1 may still answer on the management network, while n2 has taken the address on the LAN of its clients.
 */
import { BITS, cidrOf, cidrText, familyOf, ipToInt } from '@clarion/inet'
import type { Link } from '@clarion/link/rules'
import type { ClientLink, OwnerChange } from '../../protocol.ts'

/** Returns the link on which clients get their answers, with the node that gives them. It is undefined if no node does. */
export function findAnsweredLink({
  owner,
  standsInFor,
  link = '',
  linkOwners = new Map(),
  clientLinks,
}: OwnerChange): ClientLink | undefined {
  if (clientLinks !== undefined) {
    const answered = clientLinks.filter((clientLink) => clientLink.owner !== undefined)
    return answered.find((clientLink) => clientLink.owner === owner) ?? answered[0]
  }
  if (owner === undefined) return undefined
  const owned = [...linkOwners].flatMap(([name, linkOwner]) => (linkOwner === owner ? name : []))
  return { name: owned.includes(link) ? link : (owned[0] ?? link), owner, standsInFor }
}

const MAX_SUBNETS = 4

/** Lists a link's first subnets. A link-local address and a host address say nothing about its LAN. */
export function listSubnets({ addresses }: Link): readonly string[] {
  const onLan = addresses.filter(({ ip, prefixLength }) => !ip.startsWith('fe80:') && prefixLength < BITS[familyOf(ip)])
  const subnets = onLan.map(({ ip, prefixLength }) => cidrText(cidrOf(familyOf(ip), ipToInt(ip), prefixLength)))
  return [...new Set(subnets)].slice(0, MAX_SUBNETS)
}
