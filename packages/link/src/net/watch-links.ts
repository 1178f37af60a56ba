/**
 * Watches the node's interfaces by netlink, much like a Kubernetes informer. It requests a dump of all links (a "listing"),
 * applies the events that follow, and repeats the dump from time to time.
 */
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
  /** Gets every link of this network namespace by its index: first when all are known, then after every change. */
  readonly onChange: (links: ReadonlyMap<number, Link>) => void
  /** Reports an error, after which the watch continues. */
  readonly onFault: (fault: LinkFault) => void
  /** Ends the watch. */
  readonly signal: AbortSignal
  readonly clock?: Clock | undefined
}

/** Throws LinkFault if netlink is not available. `memoryHost` has an implementation in memory. */
export type WatchLinks = (options: WatchLinksOptions) => void

/** All links are listed this often even without events: events can be lost silently. */
const RELIST_INTERVAL_MS = 10_000
/** The delay after a failed listing. The kernel may still be busy with the last one (EBUSY), or many links may be changing. */
const RETRY_MS = 100
/**
 * A listing without a reply is repeated after this time. A full queue drops the reply too, and the kernel reports only its first
 * loss (net/netlink/af_netlink.c, NETLINK_S_CONGESTED).
 */
const REPLY_TIMEOUT_MS = 1_000

/** Lists the links, then follows their events (rtnetlink(7)): up, carrier, MAC, name, master, removal; addresses and default routes. */
export const watchLinks: WatchLinks = (options) => {
  let links: ReadonlyMap<number, Link> | undefined
  let settings: ReadonlyMap<number, IpSettings> | undefined
  const reportMerged = () => {
    if (links === undefined || settings === undefined) return
    const merged = new Map(links)
    for (const [index, ipSettings] of settings) {
      const link = links.get(index)
      if (link !== undefined) merged.set(index, { ...link, ...ipSettings })
    }
    options.onChange(merged)
  }
  // Each watch has its own socket, so that the event of a pulled cable does not wait behind a long dump of routes.
  watchLinksAlone(openNetlink, {
    ...options,
    onChange(latest) {
      links = latest
      reportMerged()
    },
  })
  watchIpSettings(openNetlink, {
    ...options,
    onChange(latest) {
      settings = latest
      reportMerged()
    },
  })
}

/** Watches the links without their addresses and routes. */
export function watchLinksAlone(
  open: OpenNetlink,
  { onChange, onFault, signal, clock = backgroundClock }: WatchLinksOptions,
): void {
  if (signal.aborted) return
  let table = NO_LINKS
  let lastReported: ReadonlyMap<number, Link> | undefined
  let sequence = 0
  let cancelTimer: () => void = () => {}

  /** Schedules the next dump: after REPLY_TIMEOUT_MS if the kernel has not begun to reply, and else at the usual interval. */
  const restartReplyTimeout = () => {
    cancelTimer()
    cancelTimer = clock.after(REPLY_TIMEOUT_MS, () => {
      if (table.listing?.begun === false) requestDump()
      else cancelTimer = clock.after(RELIST_INTERVAL_MS - REPLY_TIMEOUT_MS, requestDump)
    })
  }
  const requestDump = () => {
    restartReplyTimeout()
    table = startListing(table, ++sequence)
    if (!netlink.send(encodeLinkDump(sequence))) retryDumpSoon()
  }
  const retryDumpSoon = () => {
    cancelTimer()
    cancelTimer = clock.after(RETRY_MS, requestDump)
  }
  const netlink = open(RTMGRP_LINK, {
    onDatagram(bytes) {
      const messages = decodeNetlink(bytes)
      if (isDrop(messages))
        return onFault(new LinkFault('LINKS_UNKNOWN', `The kernel told of links in a way we do not know: ${messages.drop}.`))
      const changes = applyLinkMessages(table, messages)
      table = changes.table
      if (changes.listed === 'again') retryDumpSoon()
      // Parts of an earlier dump (`multi`) still arrive, so the reply to our request is queued behind them, and gets more time.
      // If each timeout requested yet another dump, a slow reader would never finish one.
      else if (table.listing?.begun === false && messages.some(({ multi }) => multi)) restartReplyTimeout()
      // The first report waits for a complete dump.
      if (lastReported === undefined && changes.listed !== 'whole') return
      const { added, removed, changed } = diffLinks(lastReported ?? new Map(), table.links)
      if (lastReported !== undefined && added.length + removed.length + changed.length === 0) return
      lastReported = table.links
      onChange(lastReported)
    },
    /** ENOBUFS: the queue was full, and further messages are lost (netlink(7)). */
    onError(errno) {
      if (errno !== 'ENOBUFS') onFault(new LinkFault('LINKS_UNKNOWN', `Reading news of links failed: ${errno}.`, errno))
      retryDumpSoon()
    },
  })
  signal.addEventListener(
    'abort',
    () => {
      cancelTimer()
      netlink.close()
    },
    { once: true },
  )
  requestDump()
}
