import type { ServiceKey } from '@clarion/core'
import type { Ip } from '@clarion/inet'
import type { AnnouncementDecision } from './decider.ts'

/** The changes of one Service: its addresses that are announced from here. */
export interface AnnouncedChange {
  readonly service: ServiceKey
  readonly before: readonly Ip[]
  readonly now: readonly Ip[]
}

const NONE: readonly Ip[] = []
const NOBODY: readonly ServiceKey[] = []

/**
 * Which Services this node announces, with those of their addresses that it answers for. If several share an address, one of them decides
 * on the node (core, LiveTable), and all that permit this node are announced. A change costs only its own Services. Lists, not sets: there
 * are thousands, and most have one item.
 */
export class AnnouncedHere {
  readonly #node: string
  /** Addresses that this node answers for. */
  readonly #held = new Set<Ip>()
  /** By Service: the addresses that this node may answer for. */
  readonly #lets = new Map<ServiceKey, readonly Ip[]>()
  /** The same by address. */
  readonly #sharers = new Map<Ip, readonly ServiceKey[]>()
  readonly #all = new Map<ServiceKey, readonly Ip[]>()
  readonly #dirty = new Set<ServiceKey>()

  constructor(node: string) {
    this.#node = node
  }

  get all(): ReadonlyMap<ServiceKey, readonly Ip[]> {
    return this.#all
  }

  /** Services that are announced with this address. */
  sharing(ip: Ip): readonly ServiceKey[] {
    return this.letting(ip).filter((key) => this.#all.get(key)?.includes(ip) === true)
  }

  /** Services that would be announced if this node answered for it. */
  letting(ip: Ip): readonly ServiceKey[] {
    return this.#sharers.get(ip) ?? NOBODY
  }

  holds = (ip: Ip): boolean => this.#held.has(ip)

  /** This node answers for it from now on, or not any more. */
  hold(ip: Ip, isHeld: boolean): void {
    if (isHeld) this.#held.add(ip)
    else this.#held.delete(ip)
    for (const key of this.letting(ip)) this.#dirty.add(key)
  }

  note(decision: AnnouncementDecision): void {
    const { service } = decision
    const lets = !('why' in decision) && decision.candidates.includes(this.#node) ? eachOnce(decision.ips) : NONE
    for (const ip of this.#lets.get(service) ?? NONE) this.#leave(ip, service)
    for (const ip of lets) this.#sharers.set(ip, this.letting(ip).concat(service))
    if (lets.length === 0) this.#lets.delete(service)
    else this.#lets.set(service, lets)
    this.#dirty.add(service)
  }

  /** The changes since the last call. */
  takeChanges(): readonly AnnouncedChange[] {
    const dirty = [...this.#dirty]
    this.#dirty.clear()
    return dirty.flatMap((service) => {
      const before = this.#all.get(service) ?? NONE
      const now = this.#heldOf(this.#lets.get(service) ?? NONE)
      if (now.length === 0) this.#all.delete(service)
      else this.#all.set(service, now)
      return before.length === now.length && before.every((ip) => now.includes(ip)) ? [] : { service, before, now }
    })
  }

  #heldOf(ips: readonly Ip[]): readonly Ip[] {
    return ips.every((ip) => this.#held.has(ip)) ? ips : ips.filter((ip) => this.#held.has(ip))
  }

  #leave(ip: Ip, service: ServiceKey): void {
    const others = this.letting(ip).filter((key) => key !== service)
    if (others.length === 0) this.#sharers.delete(ip)
    else this.#sharers.set(ip, others)
  }
}

/** A status may have an address twice. */
function eachOnce(ips: readonly Ip[]): readonly Ip[] {
  const once = new Set(ips)
  return once.size === ips.length ? ips : [...once]
}
