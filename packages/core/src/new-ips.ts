/**
 * What the controller and the speakers tell each other about a new IP, so that a Service does not take the IP of another machine. A file
 * server has 192.0.2.40, the lowest free IP of a pool:
 *
 *     controller   writes .40 into the status of shop/web, and marks it as new      allocate/mark-new-ips.ts
 *     speaker      probes .40, hears the file server, and does not announce it      heartbeat, rules/lan/new-addresses.ts
 *     speaker      reports in its ConfigurationState that it declines .40
 *     controller   moves shop/web to .41, which it marks as new again               allocate/replace-declined.ts
 *     speaker      probes .41, hears nobody, and announces it
 *     controller   removes the mark in the write of the condition Announced
 *
 * A free IP costs no write and no wait: nobody confirms it. A mark also ends by itself, and the IP is then announced whoever answers.
 * Times are in milliseconds since the epoch.
 */
import type { Ip } from '@clarion/inet'
import { coverage } from './announce/coverage.ts'
import type { Configuration, ServiceView } from './facts.ts'

/** The controller replaces an IP for at most this long after it has chosen it. */
export const REPLACE_WITHIN_MS = 45_000
/** Speakers withhold a declined IP for at most this long. It is longer, so that a slow write does not move an IP that is announced by then. */
export const WITHHOLD_WITHIN_MS = 60_000
/** A mark from further in the future is forged, or a clock is wrong. It is ignored, because it would not end in time. */
const MAX_CLOCK_SKEW_MS = 15_000

/**
 * A search declines at most so many IPs. The next one is announced without asking. The number suffices for the devices of a home, to which
 * a DHCP server may have leased the pool's first IPs.
 */
export const MAX_DECLINED = 29

/** Whether a mark with the time `at` is younger than `ms`. */
export function isWithin(ms: number, at: number, now: number): boolean {
  return at - MAX_CLOCK_SKEW_MS <= now && now < at + ms
}

/** Returns the IPs of a Service that were marked as new less than `ms` ago. An IP that the Service requests is never new. */
export function findNewIps({ newIps: mark, ips, request }: ServiceView, ms: number, now: number): readonly Ip[] {
  if (mark === undefined || request.ips.length > 0 || !isWithin(ms, mark.at, now)) return []
  return mark.ips.filter((ip) => ips.includes(ip))
}

/** Whether a BGPAdvertisement covers the Service. Its routes wait for no probe, so its IPs are never new. */
export function isRouted(service: ServiceView, pool: string, { bgp }: Pick<Configuration, 'bgp'>): boolean {
  return coverage(service, pool, { l2Advertisements: [], bgp })?.by === 'OnlyBGP'
}
