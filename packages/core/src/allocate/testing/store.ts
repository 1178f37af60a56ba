/** Services, claims and pools with resource versions and preconditions, and their events in order: no imitation of an API server. */
import type { Ip } from '@clarion/inet'
import type { Effect, EffectRefusal, MarkReleasing, Outcome, WriteStatus } from '../../effects.ts'
import type { ClaimView, Holder, ServiceKey, ServiceView } from '../../facts.ts'
import type { QuotaView } from '../../reserve/objects.ts'
import { ClaimStore } from './claim-store.ts'
import { ofEachKind, type PoolList, type StoreEvent, type StoreEventKind } from './events.ts'
import { ReservationStore } from './reservation-store.ts'
import { STRICT, type Strictness } from './strictness.ts'

const DONE: Outcome = { done: true }

export class Store {
  readonly services = new Map<ServiceKey, ServiceView>()
  readonly reservations: ReservationStore
  readonly quotas = new Map<string, QuotaView>()
  readonly events: Readonly<Record<StoreEventKind, StoreEvent[]>> = ofEachKind(() => [])
  readonly told: string[] = []
  writes = 0
  refusals = 0
  /** Milliseconds since the epoch. */
  now = 0
  readonly #strict: Strictness
  readonly #claims: ClaimStore
  #version = 1

  constructor(strict: Strictness = STRICT) {
    this.#strict = strict
    this.#claims = new ClaimStore(strict, {
      nextVersion: () => ++this.#version,
      now: () => this.now,
      changed: (ip, claim) => this.events.claim.push({ kind: 'claim', version: ++this.#version, ip, claim }),
    })
    this.reservations = new ReservationStore(strict, (objects) => {
      this.events.reservations.push({ kind: 'reservations', version: ++this.#version, objects })
    })
  }

  get claims(): ReadonlyMap<Ip, ClaimView> {
    return this.#claims.all
  }

  /** As a user writes it: the status stays unless it is given. */
  put(view: ServiceView): void {
    const version = ++this.#version
    this.#put({ ...view, resourceVersion: String(version) }, version)
  }

  edit(key: ServiceKey, part: Partial<ServiceView>): void {
    const view = this.services.get(key)
    if (view !== undefined) this.put({ ...view, ...part })
  }

  remove(key: ServiceKey): void {
    if (!this.services.delete(key)) return
    this.events.service.push({ kind: 'service', version: ++this.#version, key, view: undefined })
  }

  putClaim(ip: Ip, claim: ClaimView | undefined): void {
    this.#claims.put(ip, claim)
  }

  putPools(pools: PoolList): void {
    this.events.pools.push({ kind: 'pools', version: ++this.#version, pools })
  }

  /** Undefined: it is deleted. */
  putQuota(name: string, object: QuotaView | undefined): void {
    if (object === undefined) this.quotas.delete(name)
    else this.quotas.set(name, object)
    this.events.quotas.push({ kind: 'quotas', version: ++this.#version, objects: [...this.quotas.values()] })
  }

  /** Time passes, and timers go off. */
  tick(): void {
    this.events.clock.push({ kind: 'clock', version: ++this.#version })
  }

  /** An operator confirms a hold. */
  confirm(token: string): void {
    this.events.confirmation.push({ kind: 'confirmation', version: ++this.#version, token })
  }

  perform(effect: Effect): Outcome {
    return this.look(effect) ?? this.write(effect)
  }

  /** The object that is read, past every cache, before the effect is written; anything may happen between the two. */
  look(effect: Effect): Outcome | undefined {
    const strict = this.#strict
    this.#claims.look(effect)
    if ('onlyIfGone' in effect && strict.onlyIfGone && this.#lives(effect.onlyIfGone)) return this.#refused('Conflict')
    if ('onlyIfAt' in effect && strict.onlyIfAt && !this.#isAt(effect.onlyIfAt)) return this.#refused('Conflict')
    if (effect.do === 'write-reservation-status') {
      const refusal = this.reservations.look(effect)
      return refusal && this.#refused(refusal)
    }
    if (effect.do !== 'write-status') return undefined
    const { uid, onlyIfClaimed = [], unlessClaimed = [] } = effect
    const lost = strict.onlyIfClaimed && !onlyIfClaimed.every((ip) => this.#claims.isHeldBy(ip, uid))
    const kept = strict.unlessClaimed && unlessClaimed.some((ip) => this.#claims.isHeldBy(ip, uid))
    return lost || kept ? this.#refused('Conflict') : undefined
  }

  /** The write itself, with the preconditions that are checked in the same moment. */
  write(effect: Effect): Outcome {
    const refusal = this.#attempt(effect)
    if (refusal !== undefined) return this.#refused(refusal)
    if (effect.do === 'record-event') this.told.push(`${effect.service} ${effect.type} ${effect.reason}: ${effect.message}`)
    else this.writes++
    return DONE
  }

  #attempt(effect: Effect): EffectRefusal | undefined {
    if ('address' in effect) return this.#claims.write(effect)
    switch (effect.do) {
      case 'write-status':
        return this.#writeStatus(effect)
      case 'write-reservation-status':
        return this.reservations.write(effect)
      case 'record-event':
        return undefined
      default:
        throw new Error(`the allocator does not do this: ${effect.do}`)
    }
  }

  #writeStatus({ service, uid, resourceVersion, ips, pool }: WriteStatus): EffectRefusal | undefined {
    const view = this.services.get(service)
    if (view === undefined) return 'NotFound'
    if (view.uid !== uid) return 'Conflict'
    if (this.#strict.statusVersion && view.resourceVersion !== resourceVersion) return 'Conflict'
    const same = view.ips.join() === ips.join() && view.unreadableIps.length === 0 && view.allocatedFromPool === pool
    if (!same || this.#strict.statusAlwaysNew) this.put({ ...view, ips, unreadableIps: [], allocatedFromPool: pool })
    return undefined
  }

  #put(view: ServiceView, version: number): void {
    this.services.set(view.key, view)
    this.events.service.push({ kind: 'service', version, key: view.key, view })
  }

  #lives(holder: Pick<Holder, 'service' | 'uid'> | undefined): boolean {
    return holder !== undefined && this.services.get(holder.service)?.uid === holder.uid
  }

  #isAt(at: MarkReleasing['onlyIfAt']): boolean {
    return at === undefined || this.services.get(at.key)?.resourceVersion === at.resourceVersion
  }

  #refused(why: EffectRefusal): Outcome {
    this.refusals++
    return { done: false, why, message: why }
  }
}
