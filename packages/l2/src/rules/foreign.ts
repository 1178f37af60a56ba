import type { Ip, Mac } from '@clarion/inet'
import { includes, type Table } from './table.ts'

/** The least time between two reports of one kind for an address and link. */
const QUIET_MS = 1_000

/** A report that another machine uses one of our addresses. */
export interface Foreign {
  readonly address: Ip
  readonly mac: Mac
  readonly link: string
  /** Set if the machine has answered a request of this node. Otherwise it has sent the frame unasked. */
  readonly isAnswer?: true
}

/** A frame in which a machine says that it has an address: any ARP frame, by its sender fields, or a neighbour advertisement. */
export interface LanClaim {
  readonly senderIp: Ip
  readonly senderMac: Mac
  /** The machine answers as a proxy: its neighbour advertisement does not override a known entry (RFC 4861 §7.2.8). */
  readonly isProxy?: boolean
  /** The frame answers a request of this node, so frames pass both ways. */
  readonly isAnswer?: boolean
}

/**
 * Notices other machines that use an announced address. Per address and link, it reports one answer and one other frame a second at most.
 */
export interface ForeignWatch {
  /** Returns the report for a frame, if one is due. `ours` has the MACs of all our links, because two of them may be on one LAN. */
  see(lanClaim: LanClaim, link: string, table: Table, ours: ReadonlySet<Mac>, now: number): Foreign | undefined
  /** Forgets an address that is no longer announced. */
  forget(address: Ip): void
}

export function createForeignWatch(): ForeignWatch {
  const reported = new Map<Ip, Map<string, number>>() // Keyed only by our own addresses, so outsiders cannot make it grow.
  return {
    see({ senderIp: address, senderMac: mac, isAnswer }, link, table, ours, now) {
      const links = table.get(address)
      if (links === undefined || !includes(links, link) || ours.has(mac)) return undefined
      // Answers and other frames are rate-limited separately, so that a flood of announcements cannot hide an answer.
      const kind = isAnswer ? `answer ${link}` : link
      const last = reported.get(address)?.get(kind)
      if (last !== undefined && now - last < QUIET_MS) return undefined
      reported.set(address, (reported.get(address) ?? new Map()).set(kind, now))
      return { address, mac, link, ...(isAnswer && { isAnswer }) }
    },
    forget(address) {
      reported.delete(address)
    },
  }
}
