/**
 * Probes the gateway of one link. The requests go to its MAC. While that is unknown or silent, they search for it by broadcast.
 *
 * A link without an address asks from 0.0.0.0, and a router with dhcpcd gives its own address up after two such broadcasts. Such a link
 * therefore searches by multicast, which Linux answers and dhcpcd ignores. Only a gateway that has never answered gets a rare broadcast.
 */
import type { Ip, Mac } from '@clarion/inet'
import type { Clock } from '@clarion/link/net'
import { canAsk, type Link } from '@clarion/link/rules'
import { type Neighbour, type NeighbourOptions, openNeighbour } from './neighbour.ts'

const ALL_HOSTS = '01:00:5e:00:00:01' as Mac // RFC 1112 §4: every host is a member of 224.0.0.1
/** After so many requests without an answer, the gateway may have another MAC. */
const UNANSWERED = 2
/** A busy speaker has read the answer to its multicast after this time. */
const BROADCAST_AFTER_MS = 1_000
const BROADCAST_EVERY_MS = 600_000

interface GatewayProbeOptions extends Pick<NeighbourOptions, 'open' | 'onClosed'> {
  readonly clock: Clock
  readonly onAnswer: (at: number) => void
}

export class GatewayProbe {
  readonly ip: Ip
  readonly neighbour: Neighbour
  readonly #clock: Clock
  #mac: Mac | undefined
  #unanswered = 0
  #mayBroadcastAt = Number.NEGATIVE_INFINITY
  #cancelBroadcast: (() => void) | undefined

  constructor(link: Link, ip: Ip, { open, clock, onAnswer, onClosed }: GatewayProbeOptions) {
    this.ip = ip
    this.#clock = clock
    this.neighbour = openNeighbour(link, ip, {
      open,
      onClosed,
      onAnswer: ({ mac }, ageMs) => {
        this.#mac = mac
        this.#unanswered = 0
        this.#cancelBroadcast?.()
        onAnswer(clock.now() - ageMs)
      },
    })
  }

  ask(link: Link): void {
    if (this.#mac !== undefined && this.#unanswered++ < UNANSWERED) this.neighbour.ask(link, this.#mac)
    else if (canAsk(link, this.ip)) this.neighbour.ask(link, undefined)
    else this.#searchWithoutAddress(link)
  }

  close(): void {
    this.#cancelBroadcast?.()
    this.neighbour.close()
  }

  /** A router may ignore multicast, so its last MAC still gets every second request. */
  #searchWithoutAddress(link: Link): void {
    const now = this.#clock.now()
    if (this.#mac === undefined && now >= this.#mayBroadcastAt) {
      this.#mayBroadcastAt = now + BROADCAST_EVERY_MS
      this.#cancelBroadcast = this.#clock.after(BROADCAST_AFTER_MS, () => this.neighbour.ask(link, undefined))
    }
    this.neighbour.ask(link, this.#mac !== undefined && this.#unanswered % 2 === 0 ? this.#mac : ALL_HOSTS)
  }
}
