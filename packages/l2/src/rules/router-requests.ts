/**
 * Tells the router of a takeover by a request for its own address. Some routers drop announcements, or accept only a few each second, but
 * still learn the sender of such a request (RFC 826; RFC 4861 §7.2.3). So the owner sends one from the announced address, and the router's
 * answer acknowledges it.
 *
 *     requests ── some lack an answer ──▶ back-off ──▶ a probe from the node's own address ── the router answers ──▶ those requests again
 *
 * The probe keeps a node that is cut off from repeating its requests, and it tells a dead router from an anti-spoofing filter.
 *
 * That filter is reported as `routerNotAnswering` after 8 to 15 s. router-prefixes.ts has a further condition for link-local routers.
 *
 * The answer for an IPv6 address also reaches the node's kernel. If the kernel forwards, it solicits the IP three times and drops the
 * packet. These frames create no entry on other nodes, so a move causes no loop. Two nodes can still learn each other as the neighbour for
 * the IP, from a ping or from a leaf's cache. They then pass the answer back and forth until its hop limit ends, like any packet that
 * belongs to no Service. The table of `clarion pools -o nftables` drops it at once.
 *
 * This file only keeps the state. link-schedule.ts asks `next` for the next frame, and reports it with `noteRequest` or
 * `noteProbe`.
 */
import { cidrContains, cidrOf, familyOf, type Ip, ipToInt } from '@clarion/inet'
import type { Link } from '@clarion/link/rules'

/**
 * Requests and updates wait this long, so that they follow the first frames of all addresses that move together. Those frames cannot wait
 * for a budget, so they must be counted first.
 */
export const AFTER_FIRST_FRAMES_MS = 5
/** How long a probe in the form of a client's request waits for answers. */
export const PROBE_MS = 300
/** The pause before the router is probed. It doubles with each probe, up to LONGEST_BACKOFF_MS. */
const FIRST_BACKOFF_MS = 200
const LONGEST_BACKOFF_MS = 8_000
/** An unacknowledged request is repeated for this long after the takeover or correction that caused it. */
const REPEAT_FOR_MS = 60_000
/** A Linux router forgets an unused entry after this time (gc_stale_time). */
const ENTRY_LASTS_MS = 60_000
/** A router that has acknowledged some requests this recently is probably rate-limiting the others. */
const LIMITING_FOR_MS = 1_000
/** An address is reported as ignored once the router has answered this many probes without acknowledging a request in between. */
const MAX_IGNORED = 5

/**
 * Each request may create an entry in the router, and Linux has room for 1,024. The speakers share half of that (`shareRouterEntries`).
 */
export const MAX_ROUTER_ENTRIES = 512
/** A speaker may exceed its share by this many addresses that clients have asked for. The router probably has their entries already. */
const MAX_REQUESTED_ENTRIES = 256

/** Returns the number of addresses for which one speaker may send requests to a router within a minute. */
export function shareRouterEntries(
  cluster: { readonly addresses: number; readonly speakers: number },
  isRequested: boolean,
): number {
  // If the entries suffice for all addresses of the cluster, the speakers need not divide them.
  const sharing = cluster.addresses > MAX_ROUTER_ENTRIES ? cluster.speakers : 1
  return Math.floor(MAX_ROUTER_ENTRIES / sharing) + (isRequested ? MAX_REQUESTED_ENTRIES : 0)
}

/**
 * Returns the gateway to tell about the address: one in the address's subnet, because other routers would log the request. A link-local
 * gateway counts as being in every IPv6 subnet of its link.
 */
export function findRouter({ addresses, routed = [], gateways }: Link, address: Ip): Ip | undefined {
  if (gateways.length === 0 || gateways.includes(address)) return undefined
  const subnets = [...addresses, ...routed]
    .map(({ ip, prefixLength }) => cidrOf(familyOf(ip), ipToInt(ip), prefixLength))
    .filter((subnet) => cidrContains(subnet, address))
  const isLinkLocal = (gateway: Ip): boolean => familyOf(address) === 'ipv6' && gateway.startsWith('fe80:')
  return gateways.find((gateway) => subnets.some((subnet) => isLinkLocal(gateway) || cidrContains(subnet, gateway)))
}

interface OpenRequest {
  readonly repeatsUntil: number
  /** Whether the request has been sent since the router last answered a probe. */
  isSent: boolean
  /**
   * How many times the request was sent in vain: the router then answered a probe, but had acknowledged no request since the probe before.
   */
  ignored: number
}

/** The requests to one router on one link. `now` is in ms, and never goes back. */
export class RouterRequests {
  readonly router: Ip
  /**
   * The addresses for which our requests may have created an entry in the router, with its expiry. `#forgetEntries` relies on the order of
   * insertion being that of expiry, so `begin` deletes before it sets.
   */
  readonly #entries = new Map<Ip, number>()
  /** The requests that the router has not acknowledged yet. */
  readonly #open = new Map<Ip, OpenRequest>()
  /** The open requests that are queued for sending, with their due times. */
  readonly #due = new Map<Ip, number>()
  #backoffMs = FIRST_BACKOFF_MS
  #probeAt = NEVER
  /** The latest `repeatsUntil` of any request. The router is not probed after it. */
  #repeatsUntil = LONG_AGO
  #acknowledgedAt = LONG_AGO
  #probeAnsweredAt = LONG_AGO

  constructor(router: Ip) {
    this.router = router
  }

  /**
   * Queues a request from the address. Returns false, and queues nothing, if we would cause more than `maxEntries` entries in the router.
   */
  begin(address: Ip, maxEntries: number, now: number): boolean {
    this.#forgetEntries(now)
    if (!this.#entries.delete(address) && this.#entries.size >= maxEntries) return false
    this.#entries.set(address, now + ENTRY_LASTS_MS)
    this.#repeatsUntil = now + REPEAT_FOR_MS
    this.#open.set(address, { isSent: false, ignored: 0, ...this.#open.get(address), repeatsUntil: this.#repeatsUntil })
    this.#backoffMs = FIRST_BACKOFF_MS
    this.repeat(address, now + AFTER_FIRST_FRAMES_MS)
    return true
  }

  /** Queues the address's request again, unless it was acknowledged or is already queued. */
  repeat(address: Ip, at: number): void {
    if (this.#open.has(address) && !this.#due.has(address)) this.#due.set(address, at)
  }

  stop(address: Ip): void {
    this.#open.delete(address)
    this.#due.delete(address)
  }

  stopAll(): void {
    this.#open.clear()
    this.#due.clear()
  }

  /** Ends the address's request because the router has answered it. Returns false if no request was open. */
  acknowledge(address: Ip, now: number): boolean {
    if (!this.#open.has(address)) return false
    this.stop(address)
    this.#acknowledgedAt = now
    this.#backoffMs = FIRST_BACKOFF_MS
    this.#probeAt = now + FIRST_BACKOFF_MS
    return true
  }

  /** Queues the unacknowledged requests again, because the router has answered the probe from the node's own address. */
  hearProbeAnswer(now: number): void {
    const hasAcknowledgedSome = this.#acknowledgedAt >= this.#probeAnsweredAt && this.#acknowledgedAt !== LONG_AGO
    this.#probeAnsweredAt = now
    for (const [address, request] of this.#open) {
      if (request.isSent && !hasAcknowledgedSome) request.ignored++
      request.isSent = false
      if (now < request.repeatsUntil) this.repeat(address, now)
    }
  }

  /** Returns the next frame and its due time: a request from `address` or, without an address, the probe. */
  next(): { readonly address?: Ip; readonly at: number } | undefined {
    for (const [address, at] of this.#due) return { address, at }
    return this.#open.size > 0 && this.#probeAt < this.#repeatsUntil ? { at: this.#probeAt } : undefined
  }

  /**
   * Records that the request's turn has come. `isSent` is false if it was skipped, and a missing answer then says nothing about the router.
   */
  noteRequest(address: Ip, isSent: boolean, now: number): void {
    const request = this.#open.get(address)
    if (request !== undefined) request.isSent ||= isSent
    this.#due.delete(address)
    this.#probeAt = now + this.#backoffMs
  }

  noteProbe(now: number): void {
    this.#backoffMs = Math.min(2 * this.#backoffMs, LONGEST_BACKOFF_MS)
    this.#probeAt = now + PROBE_MS + this.#backoffMs
  }

  /**
   * Until when other frames should wait, because they would use up the router's rate limit. An address that the router keeps ignoring does
   * not make them wait.
   */
  get limitsUntil(): number {
    const isAwaited = this.#open.values().some(({ isSent, ignored }) => isSent && ignored === 0)
    return isAwaited ? this.#acknowledgedAt + LIMITING_FOR_MS : LONG_AGO
  }

  /** Returns the addresses whose requests the router ignores, although it answers this node's probes. */
  listIgnored(): readonly Ip[] {
    return [...this.#open].flatMap(([address, { ignored }]) => (ignored >= MAX_IGNORED ? address : []))
  }

  /** Whether this object can be dropped. It also forgets the expired entries. */
  isIdle(now: number): boolean {
    this.#forgetEntries(now)
    return this.#open.size + this.#entries.size === 0
  }

  #forgetEntries(now: number): void {
    for (const [address, until] of this.#entries) {
      if (until > now) return
      this.#entries.delete(address)
    }
  }
}

const NEVER = Number.POSITIVE_INFINITY
const LONG_AGO = Number.NEGATIVE_INFINITY
