/**
 * Exchanges the "left" addresses: those that an owner holds but leaves to another machine, because of an IP conflict or a rival. The
 * owner's heartbeats name them in turn, so that the next owner checks them before it announces, and so that the others know who answers.
 *
 * A rival is another speaker that answers for the address (rivals.ts). Our own left addresses are read from the withholdings: the reasons why
 * this node does not answer for an address that it owns.
 */
import type { Ip, Mac } from '@clarion/inet'
import type { Heartbeat, LeftAddress } from '../../wire/heartbeat.ts'
import { MAX_IN_PART } from '../../wire/parts.ts'
import { SILENT_AFTER_INTERVALS } from '../timing.ts'
import type { Scope } from './arp-budget.ts'
import { InTurn } from './in-turn.ts'
import type { Withholdings } from './withholdings.ts'

/**
 * A member's report that it leaves an address to another machine stays valid for this long, plus the time to declare that member lost and
 * the time until it would name the address again.
 */
const LEFT_LASTS_MS = 3_000

export class LeftAddresses {
  readonly #withholdings: Pick<Withholdings, 'in'>
  /** The reports of other speakers, by address and link. */
  readonly #heard = new Map<Ip, Map<number, { readonly mac: Mac; readonly until: number }>>()
  /** For each link, the position in our own left addresses at which the next heartbeat continues. */
  readonly #turns = new Map<number, InTurn<Ip>>()

  constructor(withholdings: Pick<Withholdings, 'in'>) {
    this.#withholdings = withholdings
  }

  /** Returns the MAC of the machine to which another speaker leaves the address on the link. */
  machineOf(address: Ip, link: number, now: number): Mac | undefined {
    const heard = this.#heard.get(address)?.get(link)
    return heard !== undefined && heard.until > now ? heard.mac : undefined
  }

  /** Records the left addresses of a heartbeat. Only those in the `table` are kept, which bounds the memory. */
  hear(link: number, { left, holdCount, intervalMs }: Heartbeat, table: Pick<ReadonlySet<Ip>, 'has'>, now: number): void {
    for (const { address, mac } of left ?? []) {
      // The sender names MAX_IN_PART addresses in a heartbeat, so it may need holdCount / MAX_IN_PART intervals to repeat this one.
      const until = now + LEFT_LASTS_MS + (SILENT_AFTER_INTERVALS + holdCount / MAX_IN_PART) * intervalMs
      if (table.has(address)) this.#heard.set(address, (this.#heard.get(address) ?? new Map()).set(link, { mac, until }))
    }
  }

  forget(address: Ip): void {
    this.#heard.delete(address)
  }

  /** Adds the next few addresses that this speaker leaves to other machines to an outgoing heartbeat. */
  addTo(link: number, heartbeat: Heartbeat): Heartbeat {
    const scopes: readonly Scope[] = [link, 'all']
    if (scopes.every((scope) => this.#withholdings.in(scope).size === 0)) {
      this.#turns.delete(link)
      return heartbeat
    }
    const turn = this.#turns.get(link) ?? new InTurn(() => scopes.flatMap((scope) => [...this.#withholdings.in(scope).keys()]))
    this.#turns.set(link, turn)
    const left = turn.next(MAX_IN_PART).flatMap((address): LeftAddress[] => {
      const withholding = this.#withholdings.in(link).get(address) ?? this.#withholdings.in('all').get(address)
      return withholding === undefined || withholding.why === 'BeingChecked' ? [] : [{ address, mac: withholding.mac }]
    })
    return { ...heartbeat, left }
  }
}
