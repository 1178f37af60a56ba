/**
 * How a machine reacts to a probe from no address for one of its own. While it checks that address itself, any such probe is a conflict
 * (RFC 5227 §2.1.1, RFC 4862 §5.4.3). Later it defends an IPv4 address once in ten seconds, and gives it up the second time (RFC 5227 §2.4).
 * Like dhcpcd, it counts a probe to all as an attack.
 */
import type { Clock } from '@clarion/program'
import type { HeardProbe } from './host.ts'

/** These are the times of NetworkManager and of Linux. */
const CHECK_MS = { ipv4: 200, ipv6: 1_000 }
const DEFENDS_EVERY_MS = 10_000

export class AddressKeeper {
  readonly #clock: Clock
  readonly #onLost: (address: string, probes: readonly HeardProbe[]) => void
  readonly #attacks = new Map<string, HeardProbe & { readonly at: number }>()
  /** A node announces these addresses, so the machine has lost them without any probe. */
  readonly #taken = new Set<string>()
  #checksSince = Number.NEGATIVE_INFINITY

  constructor(clock: Clock, onLost: (address: string, probes: readonly HeardProbe[]) => void) {
    this.#clock = clock
    this.#onLost = onLost
  }

  beginCheck(): void {
    this.#checksSince = this.#clock.now()
  }

  noteTaken(address: string): void {
    this.#taken.add(address)
  }

  hearProbe = (probe: HeardProbe): void => {
    const [{ address, isToAll }, now] = [probe, this.#clock.now()]
    const family = address.includes(':') ? 'ipv6' : 'ipv4'
    if (now - this.#checksSince < CHECK_MS[family]) return void this.#onLost(address, [probe])
    if (family === 'ipv6' || !isToAll || this.#taken.has(address)) return
    const last = this.#attacks.get(address)
    this.#attacks.set(address, { ...probe, at: now })
    if (last !== undefined && now - last.at < DEFENDS_EVERY_MS) this.#onLost(address, [last, probe])
  }
}
