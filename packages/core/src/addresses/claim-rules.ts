/**
 * Legal changes of a claim: the rules behind every compare-and-swap of it. They apply to the claim as it is at the moment of the write. So
 * Services that cannot share never hold one address, even if a plan was made from older facts.
 *
 * Resting claims have no holder, so no status is written from them. One claim can have several holders one after the other, with the
 * same uid. The mark of the holder tells them apart: a controller that was paused before its deletion has an old mark and is refused.
 *
 * The holders of a shared claim have one sharing key and the same backends, and no port twice. Each change of the holders is valid for
 * one version of the claim only, so two Services cannot join with one port at the same moment. A holder that leaves is marked with the
 * resourceVersion of its Service. Until it is removed, its ports are taken, no status is written from it, and it cannot come back. A
 * deleted Service needs no mark, because no status is written for its uid again.
 *
 * A claim records ports and key as they were when it was written. If the owner edits the Service, the claim follows, or the Service
 * moves. Until then the ports of both count as taken.
 */
import type {
  ClaimAddress,
  ClaimEdit,
  EffectRefusal,
  EndCooldown,
  Freeing,
  JoinClaim,
  LeaveClaim,
  MarkLeaving,
  MarkReleasing,
} from '../effects.ts'
import type { ClaimView, Holder, Move, ServiceKey, Sharing } from '../facts.ts'
import { isSameRecord } from './met-request.ts'

/** A claim is one object, and objects have a greatest size. */
export const MAX_HOLDERS = 1_000

export type Edited = ClaimChange | { readonly why: EffectRefusal; readonly message: string }

export interface ClaimChange extends Pick<ClaimView, 'pool' | 'sharing' | 'holders'> {
  /** It rested, and is Assigned. */
  readonly wakes?: boolean
  /** What is left of its move. Null: nothing. Without this field the move stays as it is. */
  readonly remainingMove?: Move | null
}

/** Holders and sharing terms afterwards; the claim itself if nothing changes. */
export function editClaim(claim: ClaimView, edit: ClaimEdit): Edited {
  const wakes = claim.phase === 'Resting' && edit.do === 'join-claim' && edit.wakes === true
  const completesCooldown = claim.phase === 'Resting' && edit.do === 'complete-claim'
  if (claim.phase !== 'Assigned' && !wakes && !completesCooldown) return refuse(`the claim of ${claim.address} is ${claim.phase}`)
  switch (edit.do) {
    case 'join-claim':
      return wakes ? wake(claim, edit) : join(claim, edit)
    case 'mark-leaving':
      return mark(claim, edit)
    case 'leave-claim':
      return leave(claim, edit)
    case 'complete-claim':
      return claim.isIncomplete === true ? { pool: claim.pool, sharing: claim.sharing, holders: claim.holders } : claim
  }
}

/** The Service of this effect, as its claim lists it. */
export function holderFor({ service, serviceUid: uid, ports, met }: ClaimAddress | JoinClaim): Holder {
  return { service, uid, ports, ...(met && { met }) }
}

function wake(claim: ClaimView, edit: JoinClaim): Edited {
  return { pool: edit.pool ?? claim.pool, sharing: edit.sharing, holders: [holderFor(edit)], wakes: true }
}

function join(claim: ClaimView, edit: JoinClaim): Edited {
  const { serviceUid, service, ports, sharing, pool = claim.pool, onlyIfGone, endsMove } = edit
  const ending = endsMove && claim.move?.to.has(service) ? claim.move : undefined
  const staying = claim.holders.filter(({ uid }) => uid !== onlyIfGone?.uid)
  const { mine, others } = apart({ ...claim, holders: staying }, serviceUid)
  if (mine?.releasing !== undefined) return refuse(`${service} is leaving the claim of ${claim.address}`)
  const isSame = isSameSharing(claim.sharing, sharing)
  const isThere = isSame && mine !== undefined && mine.ports.join() === ports.join() && pool === claim.pool
  if (isThere && isSameRecord(mine.met, edit.met) && ending === undefined) return claim
  if (others.length > 0) {
    if (sharing === undefined || !isSame) return refuse(`${claim.address} is shared by another key, or not at all`)
    if (mine === undefined && others.length >= MAX_HOLDERS) return refuse(`${claim.address} has ${others.length} holders`)
    const taken = new Set(others.flatMap((holder) => holder.ports))
    const clash = ports.find((port) => taken.has(port))
    if (clash !== undefined) return refuse(`port ${clash} is already in use on ${claim.address}`)
  }
  const holder = holderFor(edit)
  const holders = mine === undefined ? [...others, holder] : staying.map((one) => (one === mine ? holder : one))
  return { pool, sharing, holders, ...(ending && { remainingMove: withoutService(ending, service) }) }
}

function withoutService(move: Move, key: ServiceKey): Move | null {
  const to = new Map([...move.to].filter(([other]) => other !== key))
  return to.size === 0 ? null : { ...move, to }
}

function mark(claim: ClaimView, { claimUid, serviceUid, onlyIfAt }: MarkLeaving): Edited {
  const { mine, others } = apart(claim, serviceUid)
  if (claim.uid !== claimUid || mine === undefined) return refuse(`the claim of ${claim.address} is another one now`)
  if (others.length === 0) return refuse(`nobody else holds ${claim.address} any more`)
  const releasing = onlyIfAt.resourceVersion
  return {
    pool: claim.pool,
    sharing: claim.sharing,
    holders: claim.holders.map((one) => (one === mine ? { ...mine, releasing } : one)),
  }
}

function leave(claim: ClaimView, { claimUid, serviceUid, since, onlyIfGone }: LeaveClaim): Edited {
  const { mine, others } = apart(claim, serviceUid)
  if (claim.uid !== claimUid || mine === undefined) return refuse(`the claim of ${claim.address} is another one now`)
  if (others.length === 0) return refuse(`nobody else holds ${claim.address} any more`)
  if (onlyIfGone === undefined && (since === undefined || mine.releasing !== since)) {
    return refuse(`${mine.service} is not on its way out of ${claim.address}, or again`)
  }
  return { pool: claim.pool, sharing: claim.sharing, holders: others }
}

/** Why a claim may not be marked as Releasing. */
export function whyNotMarked(
  { address, uid, resourceVersion }: ClaimView,
  effect: Pick<MarkReleasing, 'claimUid' | 'resourceVersion'>,
): string | undefined {
  if (uid !== effect.claimUid) return `the claim of ${address} is another one now`
  return resourceVersion === effect.resourceVersion ? undefined : `the claim of ${address} has changed`
}

/** Why a claim may be neither deleted nor laid to rest when this holder leaves it. */
export function whyNotFreed(
  { address, uid, phase, holders, restoredAt, move }: ClaimView,
  { claimUid, serviceUid, since, onlyIfGone, moveAt }: Freeing,
): string | undefined {
  const [holder] = holders
  if (uid !== claimUid) return `the claim of ${address} is another one now`
  if (move?.at !== moveAt) return `the move of ${address} has changed`
  // No status is written for a holder from a backup, so its claim needs no mark.
  const needsNoMark = restoredAt !== undefined && onlyIfGone !== undefined && holders.length === 1
  if (phase !== 'Releasing' && !needsNoMark) return `the claim of ${address} is ${phase}, not Releasing`
  if (holder?.uid !== serviceUid) return `the claim of ${address} is another Service's by now`
  return onlyIfGone !== undefined || holder.releasing === since ? undefined : `${holder.service} leaves ${address} again`
}

/** Why a claim that rested may not be deleted. */
export function whyNotEnded({ address, uid, resourceVersion, phase }: ClaimView, effect: EndCooldown): string | undefined {
  const same = uid === effect.claimUid && resourceVersion === effect.resourceVersion && phase === 'Resting'
  return same ? undefined : `the claim of ${address} does not rest any more, or again`
}

function apart({ holders }: ClaimView, uid: string) {
  return { mine: holders.find((holder) => holder.uid === uid), others: holders.filter((holder) => holder.uid !== uid) }
}

export function isSameSharing(a: Sharing | undefined, b: Sharing | undefined): boolean {
  return a?.key === b?.key && a?.backend === b?.backend
}

function refuse(message: string): Edited {
  return { why: 'Conflict', message }
}
