import type { Link } from '@clarion/link/rules'

/** A protocol by which the fast worker attracts traffic to this node: layer 2 or BGP. */
export interface Announcer<Message> {
  handle(message: Message): void
  /** Takes all interfaces of this host, by index. It is called whenever any of them changes. */
  setLinks(links: ReadonlyMap<number, Link>): void
  /** Hands the traffic over to other nodes, within a bounded time. */
  leave(): Promise<void>
  /** Stops without informing other nodes. */
  close(): void
}
