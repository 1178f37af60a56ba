/** Tells ARP proxies, such as routers that answer for every address, from hosts that really have one of our addresses. */
import type { Ip, Mac } from '@clarion/inet'

/** What we know about a possible ARP proxy is forgotten when it has neither answered nor announced for this long. */
const PROXY_CONCLUSION_LASTS_MS = 600_000

/** A machine that answers for the addresses of more Services than this counts as a proxy, unless it has announced one of ours. */
const MAX_SERVICES_OF_HOST = 2
const MAX_MACHINES = 1_000

interface Machine {
  /** The first few Services for which the machine has answered, each with one address. */
  readonly services: Map<string, Ip>
  /**
   * Whether the machine has announced one of our addresses. A proxy only answers, whereas another cluster with the same pool announces too.
   */
  announces: boolean
  /** When this record expires. Each answer or announcement extends it. */
  until: number
}

export class Proxies {
  /** The machine that was heard longest ago comes first, and is evicted first. */
  readonly #machines = new Map<Mac, Machine>()

  /** Whether the machine counts as a proxy. */
  has(mac: Mac, now: number): boolean {
    const machine = this.#find(mac, now)
    return machine !== undefined && !machine.announces && machine.services.size > MAX_SERVICES_OF_HOST
  }

  /** Records an answer. If it is the one that proves the machine to be a proxy, returns the addresses that make up the proof. */
  noteAnswer(mac: Mac, service: string, address: Ip, now: number): readonly Ip[] | undefined {
    const { services } = this.#renew(mac, now)
    if (services.size > MAX_SERVICES_OF_HOST) return undefined
    services.set(service, address)
    return this.has(mac, now) ? [...services.values()] : undefined
  }

  noteAnnouncement(mac: Mac, now: number): void {
    this.#renew(mac, now).announces = true
  }

  /** Forgets that the machine has answered for the address, unless it is already known to be a proxy. */
  noteGone(mac: Mac, address: Ip, now: number): void {
    if (this.has(mac, now)) return
    const services = this.#find(mac, now)?.services
    if (services === undefined) return
    for (const [service, known] of services) if (known === address) services.delete(service)
  }

  #find(mac: Mac, now: number): Machine | undefined {
    const machine = this.#machines.get(mac)
    return machine !== undefined && machine.until > now ? machine : undefined
  }

  #renew(mac: Mac, now: number): Machine {
    const machine = this.#find(mac, now) ?? { services: new Map(), announces: false, until: 0 }
    machine.until = now + PROXY_CONCLUSION_LASTS_MS
    this.#machines.delete(mac)
    this.#machines.set(mac, machine)
    if (this.#machines.size > MAX_MACHINES) for (const oldest of this.#machines.keys().take(1)) this.#machines.delete(oldest)
    return machine
  }
}
