/**
 * An index of one link: which members hold each address (including silent and lost members), and the highest term heard for it.
 *
 * A member is another interface that sends heartbeats on the link, and it "holds" the addresses that it owns there. A term is the number
 * that decides between two owners (standing.ts). Our own holds are not in the index, but `terms` covers them too. Each change of a member's
 * holds must be followed by `update`.
 */
import type { Ip } from '@clarion/inet'
import type { LinkMember } from './member.ts'
import { HighestTerms } from './standing.ts'

export class LinkOwners {
  readonly terms: HighestTerms
  readonly #byAddress = new Map<Ip, Set<LinkMember>>()

  constructor(table: Pick<ReadonlySet<Ip>, 'has'>) {
    this.terms = new HighestTerms((address) => table.has(address) || this.has(address))
  }

  has = (address: Ip): boolean => this.#byAddress.has(address)
  of = (address: Ip): Iterable<LinkMember> => this.#byAddress.get(address) ?? []

  /** Updates the index after the member has taken the address, dropped it, or changed its term. */
  update(member: LinkMember, address: Ip): void {
    const hold = member.holds.get(address)
    if (hold === undefined) this.#remove(member, address)
    else {
      this.#byAddress.set(address, (this.#byAddress.get(address) ?? new Set()).add(member))
      this.terms.raise(address, hold.term)
    }
  }

  forget(member: LinkMember): void {
    for (const address of member.holds.addresses()) this.#remove(member, address)
  }

  #remove(member: LinkMember, address: Ip): void {
    const linkOwners = this.#byAddress.get(address)
    if (linkOwners?.delete(member) && linkOwners.size === 0) this.#byAddress.delete(address)
  }
}
