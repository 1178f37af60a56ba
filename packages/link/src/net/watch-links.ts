import { isDrop } from '@clarion/inet'
import { backgroundClock, type Clock } from '@clarion/program/clock'
import { diffLinks } from '../rules/diff-links.ts'
import type { IpSettings, Link } from '../rules/link.ts'
import { applyLinkMessages, NO_LINKS, startListing } from '../rules/link-table.ts'
import { decodeNetlink, encodeLinkDump, RTMGRP_LINK } from '../wire/netlink.ts'
import { LinkFault } from './link-fault.ts'
import { type OpenNetlink, openNetlink } from './open-netlink.ts'
import { watchIpSettings } from './watch-ip-settings.ts'

export interface WatchLinksOptions {
  /** Every link of this network namespace by its index; first when all are known, then on every change. */
  readonly onChange: (links: ReadonlyMap<number, Link>) => void
  /** A fault; the watch continues. */
  readonly onFault: (fault: LinkFault) => void
  /** Ends the watch. */
  readonly signal: AbortSignal
  readonly clock?: Clock | undefined
}

/** Throws LinkFault if netlink is not available. Its memory twin: `memoryHost`. */
export type WatchLinks = (options: WatchLinksOptions) => void

/** All links are listed this often even without events: events can be lost silently. */
const LIST_AGAIN_MS = 10_000
/** After a failed listing: the kernel may still be busy with the last one (EBUSY), or links come and go in crowds. */
const RETRY_MS = 100
/** If the queue was full the answer is lost too, and only the first loss is reported (net/netlink/af_netlink.c, NETLINK_S_CONGESTED). */
const UNANSWERED_MS = 1_000

/** Lists the links, then follows their events (rtnetlink(7)): up, carrier, MAC, name, master, removal; addresses and default routes. */
export const watchLinks: WatchLinks = (options) => {
  let links: ReadonlyMap<number, Link> | undefined
  let settings: ReadonlyMap<number, IpSettings> | undefined
  const tell = () => {
    if (links === undefined || settings === undefined) return
    const known = new Map(links)
    for (const [index, ofLink] of settings) {
      const link = links.get(index)
      if (link !== undefined) known.set(index, { ...link, ...ofLink })
    }
    options.onChange(known)
  }
  // Two sockets: the event of a pulled cable does not wait behind a long list of routes.
  watchLinksAlone(openNetlink, {
    ...options,
    onChange(now) {
      links = now
      tell()
    },
  })
  watchIpSettings(openNetlink, {
    ...options,
    onChange(now) {
      settings = now
      tell()
    },
  })
}

/** The links without their IP settings, over any netlink. */
export function watchLinksAlone(
  open: OpenNetlink,
  { onChange, onFault, signal, clock = backgroundClock }: WatchLinksOptions,
): void {
  if (signal.aborted) return
  let table = NO_LINKS
  let told: ReadonlyMap<number, Link> | undefined
  let sequence = 0
  let cancel: () => void = () => {}

  const awaitAnswer = () => {
    cancel()
    cancel = clock.after(UNANSWERED_MS, () => {
      if (table.listing?.begun === false) list()
      else cancel = clock.after(LIST_AGAIN_MS - UNANSWERED_MS, list)
    })
  }
  const list = () => {
    awaitAnswer()
    table = startListing(table, ++sequence)
    if (!netlink.send(encodeLinkDump(sequence))) listSoon()
  }
  const listSoon = () => {
    cancel()
    cancel = clock.after(RETRY_MS, list)
  }
  const netlink = open(RTMGRP_LINK, {
    onDatagram(bytes) {
      const messages = decodeNetlink(bytes)
      if (isDrop(messages))
        return onFault(new LinkFault('LINKS_UNKNOWN', `The kernel told of links in a way we do not know: ${messages.drop}.`))
      const changes = applyLinkMessages(table, messages)
      table = changes.table
      if (changes.listed === 'again') listSoon()
      // The answer waits behind an abandoned list. Another request would abandon it too, and a slow reader would never catch up.
      else if (table.listing?.begun === false && messages.some(({ multi }) => multi)) awaitAnswer()
      if (told === undefined && changes.listed !== 'whole') return
      const { added, removed, changed } = diffLinks(told ?? new Map(), table.links)
      if (told !== undefined && added.length + removed.length + changed.length === 0) return
      told = table.links
      onChange(told)
    },
    /** ENOBUFS: the queue was full, and further messages are lost (netlink(7)). */
    onError(errno) {
      if (errno !== 'ENOBUFS') onFault(new LinkFault('LINKS_UNKNOWN', `Reading news of links failed: ${errno}.`, errno))
      listSoon()
    },
  })
  signal.addEventListener(
    'abort',
    () => {
      cancel()
      netlink.close()
    },
    { once: true },
  )
  list()
}
