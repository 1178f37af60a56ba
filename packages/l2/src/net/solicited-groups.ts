/**
 * Joins the solicited-node multicast groups of a link's announced IPv6 addresses. Addresses with the same last three bytes share a group.
 *
 * Clients send their neighbour solicitations to these groups. The addresses are on no interface, so the kernel does not join them itself.
 */
import type { Ip, Mac } from '@clarion/inet'
import { solicitedNodeGroup } from '../wire/ndp.ts'
import type { LinkSocket } from './link-socket.ts'

export interface SolicitedGroups {
  add(address: Ip): void
  delete(address: Ip): void
  /** Joins all groups again, after the link's socket was reopened. */
  joinAgain(): void
}

export function createSolicitedGroups({ join, leave }: Pick<LinkSocket, 'join' | 'leave'>): SolicitedGroups {
  const addresses = new Map<Mac, Set<Ip>>()
  return {
    add(address) {
      const group = solicitedNodeGroup(address).mac
      const sharing = addresses.get(group) ?? new Set()
      addresses.set(group, sharing.add(address))
      if (sharing.size === 1) join(group)
    },
    delete(address) {
      const group = solicitedNodeGroup(address).mac
      const sharing = addresses.get(group)
      if (sharing?.delete(address) !== true || sharing.size > 0) return
      addresses.delete(group)
      leave(group)
    },
    joinAgain() {
      for (const group of addresses.keys()) join(group)
    },
  }
}
