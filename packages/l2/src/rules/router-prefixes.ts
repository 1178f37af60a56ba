/**
 * A link-local gateway is in every IPv6 subnet of its link, but FreeBSD and VPP ignore solicitations from a prefix that they lack. That is no
 * filter against spoofing. So an ignored request is reported only after the router has answered the node's own address in the same prefix.
 */
import type { Ip } from '@clarion/inet'
import type { Link } from '@clarion/link/rules'
import type { IgnoredRequest } from './announcement-schedule.ts'
import { ownAddress } from './question.ts'

/** Links and their addresses come and go. */
const MAX_REMEMBERED = 1_000

export class RouterPrefixes {
  readonly #linkOf: (name: string) => Link | undefined
  /** Whether the router has answered, for each source that it was asked from. */
  readonly #asked = new Map<string, boolean>()

  constructor(linkOf: (name: string) => Link | undefined) {
    this.#linkOf = linkOf
  }

  isKnownToRouter = (request: IgnoredRequest): boolean => this.#findUnproven(request) === undefined

  /** Returns the node's own addresses from which the router must be asked now. */
  listUnproven(link: string, router: Ip, ignored: readonly IgnoredRequest[]): ReadonlySet<Ip> {
    const requests = ignored.filter((one) => one.link === link && one.router === router)
    const sources = new Set(requests.flatMap((one) => this.#findUnproven(one) ?? []))
    if (this.#asked.size > MAX_REMEMBERED) this.#asked.clear()
    for (const source of sources) this.#asked.set(keyOf(link, router, source), false)
    return sources
  }

  hearAnswer(link: string, router: Ip, to: Ip): void {
    if (this.#asked.has(keyOf(link, router, to))) this.#asked.set(keyOf(link, router, to), true)
  }

  /** The usual probe of the router has proven its own source. */
  #findUnproven({ link, router, address }: IgnoredRequest): Ip | undefined {
    const own = this.#linkOf(link)?.addresses ?? []
    const source = ownAddress(own, address)
    const isProven = source === undefined || source === ownAddress(own, router) || this.#asked.get(keyOf(link, router, source))
    return isProven ? undefined : source
  }
}

const keyOf = (link: string, router: Ip, source: Ip): string => `${link} ${router} ${source}`
