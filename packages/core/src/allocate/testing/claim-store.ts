/** The claims of a store, and the rules for their writers. */
import type { Ip } from '@clarion/inet'
import { type Edited, editClaim, holderFor, whyNotEnded, whyNotFreed, whyNotMarked } from '../../addresses/claim-rules.ts'
import { isHeldBy } from '../../addresses/sharing.ts'
import type {
  ClaimAddress,
  ClaimEdit,
  DeleteClaim,
  Effect,
  EffectRefusal,
  EndCooldown,
  MarkReleasing,
  StartCooldown,
} from '../../effects.ts'
import type { ClaimView } from '../../facts.ts'
import type { Strictness } from './strictness.ts'

interface Around {
  readonly nextVersion: () => number
  /** Milliseconds since the epoch. */
  readonly now: () => number
  readonly changed: (ip: Ip, claim: ClaimView | undefined) => void
}

export class ClaimStore {
  readonly all = new Map<Ip, ClaimView>()
  readonly #strict: Strictness
  readonly #context: Around
  /** The claim from which an edit was decided. */
  readonly #read = new WeakMap<Effect, ClaimView>()

  constructor(strict: Strictness, context: Around) {
    this.#strict = strict
    this.#context = context
  }

  /** Undefined: it is deleted. */
  put(ip: Ip, claim: ClaimView | undefined): void {
    if (claim === undefined) this.all.delete(ip)
    else this.all.set(ip, claim)
    this.#context.changed(ip, claim)
  }

  isHeldBy(ip: Ip, uid: string): boolean {
    const claim = this.all.get(ip)
    return claim !== undefined && isHeldBy(claim, { uid })
  }

  /** An edit is decided from the present claim. */
  look(effect: Effect): void {
    const claim = isEdit(effect) ? this.all.get(effect.address) : undefined
    if (claim !== undefined) this.#read.set(effect, claim)
  }

  create(effect: ClaimAddress): EffectRefusal | undefined {
    const { address, pool, sharing } = effect
    if (this.all.has(address) && this.#strict.oneClaimEach) return 'AlreadyExists'
    const version = String(this.#context.nextVersion())
    const holders = [holderFor(effect)]
    const fresh = { phase: 'Assigned', cooldown: undefined, uid: `claim-${version}`, resourceVersion: version } as const
    this.put(address, { address, pool, sharing, holders, ...fresh })
    return undefined
  }

  edit(effect: ClaimEdit): EffectRefusal | undefined {
    const now = this.all.get(effect.address)
    const read = this.#read.get(effect) ?? now
    if (now === undefined || read === undefined) return 'NotFound'
    if (this.#strict.editVersion && read.resourceVersion !== now.resourceVersion) return 'Conflict'
    const edited = this.#edited(read, effect)
    if ('why' in edited) return edited.why
    if (edited === read && read === now) return undefined
    const { wakes, ...change } = edited
    const phase = wakes === true ? ({ phase: 'Assigned', cooldown: undefined } as const) : {}
    this.put(effect.address, { ...now, ...change, ...phase, resourceVersion: String(this.#context.nextVersion()) })
    return undefined
  }

  /** By the rule, or by a planted bug. */
  #edited(read: ClaimView, effect: ClaimEdit): Edited {
    const { joinRule, leaveMark } = this.#strict
    const mine = 'serviceUid' in effect ? read.holders.find(({ uid }) => uid === effect.serviceUid) : undefined
    if (effect.do === 'join-claim' && !joinRule && mine === undefined) {
      const { service, serviceUid: uid, ports, sharing } = effect
      return { pool: read.pool, sharing, holders: [...read.holders, { service, uid, ports }] }
    }
    if (effect.do !== 'leave-claim' || leaveMark) return editClaim(read, effect)
    const marked = read.holders.map((holder) => (holder === mine ? { ...holder, releasing: 'any' } : holder))
    return editClaim({ ...read, holders: marked }, { ...effect, since: 'any' })
  }

  markReleasing(effect: MarkReleasing): EffectRefusal | undefined {
    const { address, onlyIfAt } = effect
    const claim = this.all.get(address)
    if (claim === undefined) return 'NotFound'
    if (this.#strict.markVersion && whyNotMarked(claim, effect) !== undefined) return 'Conflict'
    const marked = onlyIfAt && claim.holders.map((holder) => ({ ...holder, releasing: onlyIfAt.resourceVersion }))
    const holders = marked ?? claim.holders
    this.put(address, { ...claim, holders, phase: 'Releasing', resourceVersion: String(this.#context.nextVersion()) })
    return undefined
  }

  free(effect: DeleteClaim | StartCooldown): EffectRefusal | undefined {
    const { address, claimUid, serviceUid, since } = effect
    const claim = this.all.get(address)
    if (claim === undefined) return 'NotFound'
    const { deleteUid, deletePhase, deleteMark } = this.#strict
    const lax: ClaimView = {
      ...claim,
      ...(!deleteUid && { uid: claimUid }),
      ...(!deletePhase && { phase: 'Releasing' }),
      ...(!deleteMark && {
        holders: [{ service: '', uid: serviceUid, ports: [], ...(since !== undefined && { releasing: since }) }],
      }),
    }
    if (whyNotFreed(lax, effect) !== undefined) return 'Conflict'
    if (effect.do === 'delete-claim') this.put(address, undefined)
    else {
      const cooldown = { ...effect.cooldown, since: this.#context.now() }
      this.put(address, {
        ...claim,
        holders: [],
        phase: 'Resting',
        cooldown,
        resourceVersion: String(this.#context.nextVersion()),
      })
    }
    return undefined
  }

  endCooldown(effect: EndCooldown): EffectRefusal | undefined {
    const claim = this.all.get(effect.address)
    if (claim === undefined) return 'NotFound'
    if (whyNotEnded(claim, effect) !== undefined) return 'Conflict'
    this.put(effect.address, undefined)
    return undefined
  }
}

function isEdit(effect: Effect): effect is ClaimEdit {
  return ['join-claim', 'mark-leaving', 'leave-claim', 'complete-claim'].includes(effect.do)
}
