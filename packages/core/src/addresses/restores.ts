/**
 * The part of the AddressIndex that knows what `clarion restore` has left on the claims. A Service is "awaited" if a claim from a backup
 * keeps an address for it, as a holder or by a cooldown (restored-claims.ts). A "move" is an order of `clarion restore --move`, recorded on
 * a claim, that sends Services back to that address. Each `now` is in milliseconds since the epoch.
 */
import type { Ip } from '@clarion/inet'
import type { ClaimView, Move, ServiceKey, ServiceView } from '../facts.ts'
import { type AddressRecords, ClaimsByService } from './address-record.ts'
import { awaitedHolders, awaitsUntil, openMoveOf } from './restored-claims.ts'

export class Restores {
  readonly #records: Pick<AddressRecords, 'at' | 'inCooldown'>
  readonly #claimsByHolder: Pick<ClaimsByService, 'of'>
  /** For each Service, the addresses whose moves send it there or evict it. */
  readonly #claimsByMover = new ClaimsByService(movedBy)
  /** The addresses whose claims still await a Service of a backup, as a holder or by a cooldown. */
  readonly #awaiting = new Set<Ip>()

  constructor(records: Pick<AddressRecords, 'at' | 'inCooldown'>, claimsByHolder: Pick<ClaimsByService, 'of'>) {
    this.#records = records
    this.#claimsByHolder = claimsByHolder
  }

  /** Only the AddressIndex calls this, with each change of a claim. */
  noteClaim(ip: Ip, before: ClaimView | undefined, claim: ClaimView | undefined): void {
    this.#claimsByMover.replace(before, claim)
    if (claim !== undefined && (claim.cooldown?.isRestored || awaitedHolders(claim).length > 0)) this.#awaiting.add(ip)
    else this.#awaiting.delete(ip)
  }

  /** Returns the addresses that are kept for the Service because it had them in a restored backup. */
  addressesFor(service: ServiceView, now: number): readonly Ip[] {
    const { key } = service
    const named = [...this.#claimsByMover.of(key), ...this.#claimsByHolder.of(key), ...this.#records.inCooldown.keptFor(key)]
    return named.filter((ip) => awaitsUntil(this.#claimAt(ip), service, now) !== undefined)
  }

  /** Returns the claims from a backup that still await a Service, whether or not their wait has expired. */
  awaitingClaims(): Iterable<ClaimView> {
    return this.#awaiting.values().flatMap((ip) => [this.#claimAt(ip) ?? []].flat())
  }

  /** Returns the claims in cooldown that a restore or a move keeps for this Service. */
  cooldownsOf(key: ServiceKey): readonly ClaimView[] {
    const claims = this.#records.inCooldown.keptFor(key).flatMap((ip) => this.#claimAt(ip) ?? [])
    return claims.filter(({ cooldown }) => cooldown?.isRestored)
  }

  /** Returns the unexpired moves of `clarion restore --move` that send the Service back to an address, or evict it. */
  movesOf(key: ServiceKey, now: number): readonly Move[] {
    return this.#claimsByMover.of(key).flatMap((ip) => openMoveOf(this.#claimAt(ip), now) ?? [])
  }

  /**
   * Returns the Services of the claim's move, and all that they wait for, directly or not. A change of one claim can make any of them the
   * Service that must step aside (allocate/move-back.ts).
   */
  followMoves(claim: ClaimView): ReadonlySet<ServiceKey> {
    const reached = new Set(movedBy(claim))
    // The loop also visits the keys that it adds to the Set.
    for (const key of reached) {
      const holders = this.#claimsByMover.of(key).flatMap((ip) => this.#claimAt(ip)?.holders ?? [])
      for (const { service } of holders) reached.add(service)
    }
    return reached
  }

  #claimAt(ip: Ip): ClaimView | undefined {
    return this.#records.at(ip).claim
  }
}

function movedBy({ move }: ClaimView): readonly ServiceKey[] {
  return move === undefined ? [] : [...move.to.keys(), ...move.evicts]
}
