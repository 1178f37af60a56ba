import type { LinkMessage } from '../wire/link-message.ts'
import type { NetlinkMessage } from '../wire/netlink.ts'
import type { Link } from './link.ts'

/** The links from netlink's messages so far, and the listing in progress. */
export interface LinkTable {
  readonly links: ReadonlyMap<number, Link>
  readonly listing: Listing | undefined
}

/** A netlink dump of all links that is in progress. */
interface Listing {
  readonly sequence: number
  /**
   * The dump's first reply was read. Events before it are older than the dump, because the socket keeps the order. They do not
   * prove that a link exists: a full queue may have lost the event of its removal.
   */
  readonly begun: boolean
  /** The links that the dump or an event has named since the dump began. All others are deleted when it ends. */
  readonly named: ReadonlySet<number>
  readonly interrupted: boolean
}

/** The result of a datagram. `listed` is 'whole' if it completed a listing, and 'again' if the listing must be repeated. */
export interface LinkChanges {
  readonly table: LinkTable
  readonly listed: 'whole' | 'again' | undefined
}

export const NO_LINKS: LinkTable = { links: new Map(), listing: undefined }

/** Notes that a listing was requested with this sequence number. An unfinished one is abandoned. */
export function startListing(table: LinkTable, sequence: number): LinkTable {
  return { ...table, listing: { sequence, begun: false, named: new Set(), interrupted: false } }
}

/** Applies one datagram. Events and the parts of a dump (`multi`) come through the same socket, in the kernel's order. */
export function applyLinkMessages(table: LinkTable, messages: readonly NetlinkMessage[]): LinkChanges {
  const links = new Map(table.links)
  const named = new Set(table.listing?.named)
  let { listing } = table
  let listed: LinkChanges['listed']
  for (const message of messages) {
    const isReply = message.multi || message.kind === 'error' // The sequence number alone would not tell: events can have one.
    const belongsToListing = listing !== undefined && isReply && message.sequence === listing.sequence
    if (listing !== undefined && belongsToListing) {
      listing = { ...listing, begun: true, interrupted: listing.interrupted || message.interrupted }
    }
    if (message.kind === 'link') {
      if (message.multi && !belongsToListing) continue // from an abandoned listing: older than the known state
      links.set(message.link.index, linkOf(message.link))
      if (listing?.begun) named.add(message.link.index)
    } else if (message.kind === 'link-gone') {
      links.delete(message.link.index)
    } else if (belongsToListing && (message.kind === 'done' || message.kind === 'error')) {
      listed = listing?.interrupted || message.errno !== 0 ? 'again' : 'whole'
      if (listed === 'whole') for (const index of links.keys()) if (!named.has(index)) links.delete(index)
      listing = undefined
    }
  }
  return { table: { links, listing: listing && { ...listing, named } }, listed }
}

/** Drops the fields that a `Link` lacks. Addresses and routes start empty, because they have messages of their own. */
function linkOf({ operState: _state, cable: _cable, ...link }: LinkMessage): Link {
  return { ...link, addresses: [], gateways: [] }
}
