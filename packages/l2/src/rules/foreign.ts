import type { Ip, Mac } from '@clarion/inet'
import { includes, type Table } from './table.ts'

const QUIET_MS = 1_000

/** Another machine claims an address of ours. */
export interface Foreign {
  readonly address: Ip
  readonly mac: Mac
  readonly link: string
  /** It has answered a request of this node. Missing: it has spoken unasked. */
  readonly isAnswer?: true
}

/** A machine claims an address. */
export interface LanClaim {
  readonly senderIp: Ip
  readonly senderMac: Mac
  /** It answers for others: a neighbour advertisement that does not replace a known entry (RFC 4861 §7.2.8). */
  readonly isProxy?: boolean
  /** It answers a request of this node, so frames pass both ways. */
  readonly isAnswer?: boolean
}

/** Notices foreign owners of announced addresses, and reports each address at most once a second on a link: answers apart from other claims. */
export interface ForeignWatch {
  /** `ours`: the MACs of all our links, because two of them may be on one LAN. `now` in ms. */
  see(lanClaim: LanClaim, link: string, table: Table, ours: ReadonlySet<Mac>, now: number): Foreign | undefined
  /** No longer announced: forget it. */
  forget(address: Ip): void
}

export function createForeignWatch(): ForeignWatch {
  const reported = new Map<Ip, Map<string, number>>() // only addresses in the table: a stranger cannot make it grow
  return {
    see({ senderIp: address, senderMac: mac, isAnswer }, link, table, ours, now) {
      const links = table.get(address)
      if (links === undefined || !includes(links, link) || ours.has(mac)) return undefined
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
