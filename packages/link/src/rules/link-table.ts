import type { LinkMessage } from '../wire/link-message.ts'
import type { NetlinkMessage } from '../wire/netlink.ts'
import type { Link } from './link.ts'

/** The links from netlink's messages so far, and the listing in progress. */
export interface LinkTable {
  readonly links: ReadonlyMap<number, Link>
  readonly listing: Listing | undefined
}

interface Listing {
  readonly sequence: number
  /**
   * Its first answer was read. Earlier messages may have waited long, for links whose removal met a full queue: they are older than the
   * list, because the socket keeps the order.
   */
  readonly begun: boolean
  /** In the list, or with an event since it began: all other links are gone when it ends. */
  readonly named: ReadonlySet<number>
  readonly interrupted: boolean
}

/** The result of a datagram: 'whole' when a listing succeeded, 'again' when it must be repeated. */
export interface LinkChanges {
  readonly table: LinkTable
  readonly listed: 'whole' | 'again' | undefined
}

export const NO_LINKS: LinkTable = { links: new Map(), listing: undefined }

/** A listing was requested with this number; the former one is forgotten. */
export function startListing(table: LinkTable, sequence: number): LinkTable {
  return { ...table, listing: { sequence, begun: false, named: new Set(), interrupted: false } }
}

/** Applies one datagram. Events and lists come through the same socket, in the kernel's order. */
export function applyLinkMessages(table: LinkTable, messages: readonly NetlinkMessage[]): LinkChanges {
  const links = new Map(table.links)
  const named = new Set(table.listing?.named)
  let { listing } = table
  let listed: LinkChanges['listed']
  for (const message of messages) {
    const answers = message.multi || message.kind === 'error' // events may carry the number of the request that caused them
    const ofListing = listing !== undefined && answers && message.sequence === listing.sequence
    if (listing !== undefined && ofListing) {
      listing = { ...listing, begun: true, interrupted: listing.interrupted || message.interrupted }
    }
    if (message.kind === 'link') {
      if (message.multi && !ofListing) continue // from an abandoned listing: older than the known state
      links.set(message.link.index, linkOf(message.link))
      if (listing?.begun) named.add(message.link.index)
    } else if (message.kind === 'link-gone') {
      links.delete(message.link.index)
    } else if (ofListing && (message.kind === 'done' || message.kind === 'error')) {
      listed = listing?.interrupted || message.errno !== 0 ? 'again' : 'whole'
      if (listed === 'whole') for (const index of links.keys()) if (!named.has(index)) links.delete(index)
      listing = undefined
    }
  }
  return { table: { links, listing: listing && { ...listing, named } }, listed }
}

/** Without objects that only netlink counts as links. Addresses and routes have messages of their own. */
function linkOf({ operState: _state, cable: _cable, ...link }: LinkMessage): Link {
  return { ...link, addresses: [], gateways: [] }
}
