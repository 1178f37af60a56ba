import { type Family, type Ip, isDrop } from '@clarion/inet'
import { backgroundClock, type Clock } from '@clarion/program/clock'
import { sameIpSettings } from '../rules/diff-links.ts'
import { type IpSettings, MAX_ADDRESSES } from '../rules/link.ts'
import type { AddressMessage, DefaultRoute, GatewayMessage, LinkAddress } from '../wire/address-message.ts'
import {
  decodeNetlink,
  encodeAddressDump,
  encodeRouteDump,
  type NetlinkMessage,
  RTMGRP_ADDRESSES,
  RTMGRP_ROUTES,
} from '../wire/netlink.ts'
import { LinkFault } from './link-fault.ts'
import type { OpenNetlink } from './open-netlink.ts'

export interface WatchIpSettingsOptions {
  /** Gets the settings by link index: first when all are known, then after every change. */
  readonly onChange: (settings: ReadonlyMap<number, IpSettings>) => void
  readonly onFault: (fault: LinkFault) => void
  readonly signal: AbortSignal
  readonly clock?: Clock | undefined
}

/** The settings are relisted after this time even without an event, which can be lost silently. PAUSE_FACTOR may extend it. */
const RELIST_INTERVAL_MS = 10_000
/** Events come in bursts. The first causes a listing at once, and later listings begin at least this far apart. */
const MIN_LIST_INTERVAL_MS = 1_000
/**
 * The next listing waits at least this many times the duration of the last one, to bound the CPU use. A router may have a million
 * routes, and an IPVS node 10,000 addresses.
 */
const PAUSE_FACTOR = 20
/**
 * After this long without a reply the listing restarts. A full queue has lost the reply, or the kernel is busy with a former
 * dump.
 */
const REPLY_TIMEOUT_MS = 1_000

interface CollectedSettings {
  readonly addresses: LinkAddress[]
  readonly gateways: Ip[]
  defaultRoutes?: DefaultRoute[]
  routed?: LinkAddress[]
}

/** A listing in progress. It consists of three netlink dumps: addresses, IPv4 routes and IPv6 routes. */
interface Listing {
  readonly sequence: number
  /** The dumps that are still to be requested. The kernel runs one at a time for each socket. */
  readonly next: readonly ('addresses' | Family)[]
  /** The settings so far, by link index. */
  readonly found: Map<number, CollectedSettings>
  /** The subnets that have a route so far. */
  readonly subnets: Set<string>
  /** The kernel's tables changed during a dump (NLM_F_DUMP_INTR). */
  readonly interrupted: boolean
}

/**
 * Watches the addresses and routes of all links. An event only triggers new dumps, because events do not show the whole state.
 */
export function watchIpSettings(
  open: OpenNetlink,
  { onChange, onFault, signal, clock = backgroundClock }: WatchIpSettingsOptions,
): void {
  if (signal.aborted) return
  let lastReported: ReadonlyMap<number, IpSettings> | undefined
  let listing: Listing | undefined
  let sequence = 0
  let startedAt = 0
  let notBefore = 0
  /** There was an event, or a lost one, since the listing began. */
  let isOutdated = false
  let cancelTimer = () => {}

  /** Schedules a new listing, in place of the scheduled one. While a listing runs, this serves as its timeout. */
  const listAfter = (ms: number) => {
    cancelTimer()
    cancelTimer = clock.after(ms, () => {
      isOutdated = false
      startedAt = clock.now()
      requestNextDump({ sequence, next: ['addresses', 'ipv4', 'ipv6'], found: new Map(), subnets: new Set(), interrupted: false })
    })
  }
  const onNotification = () => {
    if (listing === undefined && !isOutdated) listAfter(Math.max(0, notBefore - clock.now()))
    isOutdated = true
  }
  const requestNextDump = ({ next: [dump, ...next], ...rest }: Listing) => {
    if (dump === undefined) return finishListing(rest)
    listing = { ...rest, next, sequence: ++sequence }
    netlink.send(dump === 'addresses' ? encodeAddressDump(sequence) : encodeRouteDump(sequence, dump))
    listAfter(REPLY_TIMEOUT_MS)
  }
  const finishListing = ({ found, interrupted }: Omit<Listing, 'next'>) => {
    listing = undefined
    const now = clock.now()
    notBefore = Math.max(startedAt + MIN_LIST_INTERVAL_MS, now + PAUSE_FACTOR * (now - startedAt))
    listAfter(isOutdated || interrupted ? notBefore - now : Math.max(RELIST_INTERVAL_MS, notBefore - now))
    // An interrupted dump may lack objects that existed all the time, so it is reported only if nothing was reported yet.
    if (lastReported !== undefined && (interrupted || sameSettings(lastReported, found))) return
    lastReported = found
    onChange(found)
  }
  const handleMessage = (message: NetlinkMessage) => {
    if (!message.multi && message.kind !== 'error') return onNotification()
    if (listing === undefined || message.sequence !== listing.sequence) return // a late reply to an earlier dump
    if (message.interrupted) listing = { ...listing, interrupted: true }
    if (message.kind === 'address') {
      const { linkIndex, ...address } = message.address
      const { addresses } = settingsOfLink(listing, linkIndex)
      if (addresses.length < MAX_ADDRESSES) addresses.push(address)
    } else if (message.kind === 'route') {
      for (const gateway of message.gateways) addGateway(listing, gateway)
      if (message.subnet !== undefined) addRoute(listing, message.subnet)
    } else if (message.kind === 'done' || message.kind === 'error') requestNextDump(listing) // A dump fails if the kernel lacks that family.
  }
  const netlink = open(RTMGRP_ADDRESSES | RTMGRP_ROUTES, {
    onDatagram(bytes) {
      const messages = decodeNetlink(bytes)
      if (isDrop(messages)) {
        onFault(new LinkFault('LINKS_UNKNOWN', `The kernel told of addresses in a way we do not know: ${messages.drop}.`))
        onNotification()
        return
      }
      for (const message of messages) handleMessage(message)
      if (listing !== undefined) listAfter(REPLY_TIMEOUT_MS)
    },
    /** ENOBUFS: the queue was full, and further messages are lost (netlink(7)). */
    onError(errno) {
      if (errno !== 'ENOBUFS') onFault(new LinkFault('LINKS_UNKNOWN', `Reading news of addresses failed: ${errno}.`, errno))
      onNotification()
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
  listAfter(0)
}

function addGateway(listing: Listing, { linkIndex, isGeneral, ...route }: GatewayMessage): void {
  const settings = settingsOfLink(listing, linkIndex)
  const { gateways, defaultRoutes = [] } = settings
  if (gateways.length < MAX_ADDRESSES && !gateways.includes(route.ip)) gateways.push(route.ip)
  if (isGeneral && defaultRoutes.length < MAX_ADDRESSES) settings.defaultRoutes = [...defaultRoutes, route]
}

/** Records only the first route to each subnet, because the kernel lists them in the order in which it prefers them. */
function addRoute(listing: Listing, { linkIndex, ...subnet }: AddressMessage): void {
  const [settings, name] = [settingsOfLink(listing, linkIndex), `${subnet.ip}/${subnet.prefixLength}`]
  const { routed = [] } = settings
  if (listing.subnets.has(name) || routed.length >= MAX_ADDRESSES) return
  listing.subnets.add(name)
  settings.routed = [...routed, subnet]
}

function settingsOfLink({ found }: Listing, linkIndex: number) {
  const settings = found.get(linkIndex) ?? { addresses: [], gateways: [] }
  found.set(linkIndex, settings)
  return settings
}

function sameSettings(a: ReadonlyMap<number, IpSettings>, b: ReadonlyMap<number, IpSettings>): boolean {
  return (
    a.size === b.size &&
    a.entries().every(([index, settings]) => {
      const other = b.get(index)
      return other !== undefined && sameIpSettings(settings, other)
    })
  )
}
