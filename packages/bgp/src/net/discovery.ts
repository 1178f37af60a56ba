/**
 * Finds the router of an unnumbered peer by its IPv6 router advertisements. It also sends advertisements itself, because FRR
 * resets connections from nodes that it has not heard.
 */
import { type Ip, ipToInt } from '@clarion/inet'
import type { Clock, Link } from '@clarion/link'
import { isLinkLocal } from '../rules/addresses.ts'
import { ADVERTISE_EVERY_MS } from '../rules/timing.ts'
import { checkAdvertisement, encodeAdvertisement, encodeSolicitation, isAllZeros } from '../wire/router-discovery.ts'
import type { DiscoveryPort, Transport } from './transport.ts'

const ALL_NODES = 'ff02::1' as Ip
const ALL_ROUTERS = 'ff02::2' as Ip

interface DiscoveryPorts {
  readonly clock: Clock
  readonly transport: Transport
  isEstablished(): boolean
  onNewRouter(): void
  onDrop(reason: string): void
}

interface HeardRouter {
  readonly router: Ip
  readonly at: number
  /** The advertisement looks like that of a speaker of 0.3. See `isAllZeros`. */
  readonly mayBeSpeaker: boolean
}

const isPreferredTo = (a: HeardRouter, b: HeardRouter): boolean =>
  a.mayBeSpeaker === b.mayBeSpeaker ? ipToInt(a.router) < ipToInt(b.router) : b.mayBeSpeaker

export class Discovery {
  readonly link: Link
  readonly #ports: DiscoveryPorts
  #port: DiscoveryPort | undefined
  #chosen: HeardRouter | undefined
  #cancelTimer = () => {}

  constructor(link: Link, ports: DiscoveryPorts) {
    this.link = link
    this.#ports = ports
    this.#advertise()
  }

  get router(): Ip | undefined {
    return this.#chosen?.router
  }

  close(): void {
    this.#cancelTimer()
    this.#port?.close()
  }

  #advertise(): void {
    const { clock, transport, isEstablished, onDrop } = this.#ports
    this.#cancelTimer = clock.after(ADVERTISE_EVERY_MS, () => this.#advertise())
    try {
      this.#port ??= transport.openDiscovery(this.link.name, (bytes, from) => this.#receive(bytes, from))
      this.#port.send(encodeAdvertisement(this.link.mac), ALL_NODES)
      if (!isEstablished()) this.#port.send(encodeSolicitation(), ALL_ROUTERS)
    } catch {
      onDrop('ra-not-sent')
    }
  }

  /**
   * Chooses the router with the lowest address, until it misses three advertisements. One that may be an old speaker comes last.
   */
  #receive(bytes: Uint8Array, router: Ip): void {
    const { clock, onDrop, onNewRouter } = this.#ports
    const fault = isLinkLocal(router) ? checkAdvertisement(bytes)?.drop : 'ra-malformed'
    if (fault === 'ra-from-speaker') return
    const [before, heard] = [this.#chosen, { router, at: clock.now(), mayBeSpeaker: isAllZeros(bytes) }]
    const hasBetterRouter =
      before && before.router !== router && heard.at - before.at < 3 * ADVERTISE_EVERY_MS && isPreferredTo(before, heard)
    if (fault !== undefined || hasBetterRouter) return void onDrop(fault ?? 'ra-from-second-router')
    this.#chosen = heard
    if (router !== before?.router) onNewRouter()
  }
}
