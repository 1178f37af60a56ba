/**
 * Avoids false reports that an IPv6 router filters our requests. A link-local gateway counts as the router of every prefix on its link, but
 * FreeBSD and VPP ignore solicitations from a prefix that they do not have. That is no anti-spoofing filter. So an ignored request is
 * reported only after the router has answered the node's own address in the same prefix.
 *
 * The requests are those of router-requests.ts: after a takeover, a node asks for the router from the announced address. An own address of
 * the node is "unproven" until the router has answered a probe from it.
 */
import type { Ip } from '@clarion/inet'
import type { Link } from '@clarion/link/rules'
import type { IgnoredRequest } from './announcement-schedule.ts'
import { ownAddress } from './question.ts'

/** The remembered probes are cleared above this number, because links and their addresses come and go. */
const MAX_REMEMBERED = 1_000

export class RouterPrefixes {
  readonly #linkOf: (name: string) => Link | undefined
  /** For each link, router and source address that was probed, whether the router has answered. */
  readonly #asked = new Map<string, boolean>()

  constructor(linkOf: (name: string) => Link | undefined) {
    this.#linkOf = linkOf
  }

  /** Whether the ignored request may be reported, because nothing suggests that the router merely lacks its prefix. */
  isKnownToRouter = (request: IgnoredRequest): boolean => this.#findUnproven(request) === undefined

  /** Returns the node's own addresses from which the router must be probed now, and records them as probed. */
  listUnproven(link: string, router: Ip, ignored: readonly IgnoredRequest[]): ReadonlySet<Ip> {
    const requests = ignored.filter((request) => request.link === link && request.router === router)
    const sources = new Set(requests.flatMap((request) => this.#findUnproven(request) ?? []))
    if (this.#asked.size > MAX_REMEMBERED) this.#asked.clear()
    for (const source of sources) this.#asked.set(keyOf(link, router, source), false)
    return sources
  }

  /** Records that the router has answered a request that was sent from the address `to`. */
  hearAnswer(link: string, router: Ip, to: Ip): void {
    if (this.#asked.has(keyOf(link, router, to))) this.#asked.set(keyOf(link, router, to), true)
  }

  /**
   * Returns the node's own address in the request's prefix, unless the router is known to answer it. The source of the ordinary router
   * probe needs no further proof.
   */
  #findUnproven({ link, router, address }: IgnoredRequest): Ip | undefined {
    const own = this.#linkOf(link)?.addresses ?? []
    const source = ownAddress(own, address)
    const isProven = source === undefined || source === ownAddress(own, router) || this.#asked.get(keyOf(link, router, source))
    return isProven ? undefined : source
  }
}

const keyOf = (link: string, router: Ip, source: Ip): string => `${link} ${router} ${source}`
