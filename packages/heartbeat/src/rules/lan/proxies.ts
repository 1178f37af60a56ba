/** Tells machines that answer for every address, such as routers with proxy ARP, from hosts that have an address of ours. */
import type { Ip, Mac } from '@clarion/inet'
import { PROXY_CONCLUSION_LASTS_MS } from '../timing.ts'

/** A machine that answers for more Services answers for every address. */
const MAX_OF_HOST = 2
const MAX_MACHINES = 1_000

interface Machine {
  /** The first Services that it answers for, each with an address. */
  readonly services: Map<string, Ip>
  /** A proxy only answers. Another cluster with the same pool also announces. */
  announces: boolean
  until: number
}

export class Proxies {
  readonly #machines = new Map<Mac, Machine>()

  has(mac: Mac, now: number): boolean {
    const machine = this.#find(mac, now)
    return machine !== undefined && !machine.announces && machine.services.size > MAX_OF_HOST
  }

  /** Returns the addresses that show the machine to be a proxy, if this answer is the one that does. */
  noteAnswer(mac: Mac, service: string, address: Ip, now: number): readonly Ip[] | undefined {
    const { services } = this.#renew(mac, now)
    if (services.size > MAX_OF_HOST) return undefined
    services.set(service, address)
    return this.has(mac, now) ? [...services.values()] : undefined
  }

  noteAnnouncement(mac: Mac, now: number): void {
    this.#renew(mac, now).announces = true
  }

  /** A host does not answer for the address any more. */
  noteGone(mac: Mac, address: Ip, now: number): void {
    const services = this.has(mac, now) ? undefined : this.#find(mac, now)?.services
    for (const [service, known] of services ?? []) if (known === address) services?.delete(service)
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
