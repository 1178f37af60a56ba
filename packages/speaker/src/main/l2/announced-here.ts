import type { ServiceKey } from '@clarion/core'
import type { Ip } from '@clarion/inet'
import type { AnnouncementDecision } from './decider.ts'

/** A change in the addresses that this node announces for one Service. */
export interface AnnouncedChange {
  readonly service: ServiceKey
  readonly before: readonly Ip[]
  /** The addresses after the change. */
  readonly now: readonly Ip[]
}

const NONE: readonly Ip[] = []
const NOBODY: readonly ServiceKey[] = []

/**
 * Tracks which Services this node announces, and with which of their addresses. If several Services share an address, one of them decides
 * which node owns it (LiveTable in core), and every one that has this node as a candidate counts as announced. A change costs time only
 * for the Services that it affects. The values are arrays and not sets, because there are thousands, and most have one item.
 */
export class AnnouncedHere {
  readonly #node: string
  /** Addresses that this node answers for. */
  readonly #held = new Set<Ip>()
  /** The addresses of each Service that has this node as a candidate. */
  readonly #eligibleIps = new Map<ServiceKey, readonly Ip[]>()
  /** The reverse index: for each address, the Services that use it and have this node as a candidate. */
  readonly #eligibleServices = new Map<Ip, readonly ServiceKey[]>()
  /** For each announced Service, the addresses that this node answers for, as of the last `takeChanges`. */
  readonly #all = new Map<ServiceKey, readonly Ip[]>()
  readonly #dirty = new Set<ServiceKey>()

  constructor(node: string) {
    this.#node = node
  }

  get all(): ReadonlyMap<ServiceKey, readonly Ip[]> {
    return this.#all
  }

  /** Returns the Services that this node announces with this address. */
  sharing(ip: Ip): readonly ServiceKey[] {
    return this.eligibleServicesAt(ip).filter((key) => this.#all.get(key)?.includes(ip) === true)
  }

  /** Returns the Services that use this address and have this node as a candidate, whether or not this node answers for it now. */
  eligibleServicesAt(ip: Ip): readonly ServiceKey[] {
    return this.#eligibleServices.get(ip) ?? NOBODY
  }

  holds = (ip: Ip): boolean => this.#held.has(ip)

  /** Records that this node has started or stopped answering for the address. `all` follows only in `takeChanges`. */
  hold(ip: Ip, isHeld: boolean): void {
    if (isHeld) this.#held.add(ip)
    else this.#held.delete(ip)
    for (const key of this.eligibleServicesAt(ip)) this.#dirty.add(key)
  }

  /** Records a Service's new decision: its candidate nodes, or, with `why`, the reason why it is not announced. */
  note(decision: AnnouncementDecision): void {
    const { service } = decision
    const isCandidate = !('why' in decision) && decision.candidates.includes(this.#node)
    const eligibleIps = isCandidate ? withoutDuplicates(decision.ips) : NONE
    for (const ip of this.#eligibleIps.get(service) ?? NONE) this.#removeFromIndex(ip, service)
    for (const ip of eligibleIps) this.#eligibleServices.set(ip, this.eligibleServicesAt(ip).concat(service))
    if (eligibleIps.length === 0) this.#eligibleIps.delete(service)
    else this.#eligibleIps.set(service, eligibleIps)
    this.#dirty.add(service)
  }

  /** Brings `all` up to date, and returns the Services whose announced addresses have changed since the last call. */
  takeChanges(): readonly AnnouncedChange[] {
    const dirty = [...this.#dirty]
    this.#dirty.clear()
    return dirty.flatMap((service) => {
      const before = this.#all.get(service) ?? NONE
      const now = this.#heldOf(this.#eligibleIps.get(service) ?? NONE)
      if (now.length === 0) this.#all.delete(service)
      else this.#all.set(service, now)
      const isUnchanged = before.length === now.length && before.every((ip) => now.includes(ip))
      return isUnchanged ? [] : { service, before, now }
    })
  }

  #heldOf(ips: readonly Ip[]): readonly Ip[] {
    return ips.every((ip) => this.#held.has(ip)) ? ips : ips.filter((ip) => this.#held.has(ip))
  }

  #removeFromIndex(ip: Ip, service: ServiceKey): void {
    const others = this.eligibleServicesAt(ip).filter((key) => key !== service)
    if (others.length === 0) this.#eligibleServices.delete(ip)
    else this.#eligibleServices.set(ip, others)
  }
}

/** Removes repeated addresses, because a Service's status may list an address twice. */
function withoutDuplicates(ips: readonly Ip[]): readonly Ip[] {
  const once = new Set(ips)
  return once.size === ips.length ? ips : [...once]
}
