/**
 * Keeps the BGP objects in force when they vanish because their CRD is deleted. The API server then deletes the objects one by one, and the
 * kind last, which at first looks like an operator's deletion. So a deleted object stays in force for a second (FOLLOW_MS), in which the
 * others of its kind would follow. If none is left, they all stay for ten seconds (DELIBERATE_MS). If the kind is gone by then, they stay
 * until there are new ones.
 *
 * A kind also stays if it is emptied together with a pool, as by `helm rollback`. The controller holds the IPs of that pool's Services, which
 * is of no use without their routes. It stays until no IP is without its pool, and then counts as just deleted.
 *
 * keep-config.ts calls this, and ends the keeping when no address depends on the objects. All times are monotonic milliseconds.
 */
import { DELIBERATE_MS, FOLLOW_MS, type Signs } from '../deletion.ts'
import type { BgpKind, BgpObjects, ConfigObject } from '../objects.ts'

/** For each kind with deletions that have not taken effect yet, the time of the first one. */
export type OpenDeletions = ReadonlyMap<BgpKind, number>

export interface KeptBgp {
  /** The objects in force. */
  readonly objects: BgpObjects | undefined
  /** The kinds that are gone, and whose last objects stay in force. */
  readonly kept: readonly BgpKind[]
  /**
   * The deletions that are being delayed. Undefined means that the objects come from an earlier process, so a deletion is not recent, and
   * gets no delay.
   */
  readonly deletions: OpenDeletions | undefined
  /** The kinds that were emptied together with a pool, and whose last objects stay in force for its Services. */
  readonly held: readonly BgpKind[]
}

export interface BgpSigns extends Signs {
  /** When a pool was last deleted. */
  readonly poolDeletedAt: number | undefined
  /** Whether Services that have lost their pool need the objects of this kind. */
  readonly isNeededByHeld: (kind: BgpKind) => boolean
}

/**
 * Returns the objects in force, given those that were just `read`. Call it again at each time in `dueAt`. `gone` has the kinds whose CRD
 * seems to be deleted, and `stale` those whose watch is interrupted.
 */
export function keepBgp(
  before: KeptBgp,
  read: BgpObjects | undefined,
  { gone, stale, now, poolDeletedAt = -Infinity, isNeededByHeld }: BgpSigns,
): KeptBgp & { readonly dueAt: readonly number[] } {
  if (read === undefined) return { ...before, dueAt: [] }
  const kept: BgpKind[] = []
  const held: BgpKind[] = []
  const deletions = new Map<BgpKind, number>()
  const dueAt: number[] = []

  // Returns the objects in force of one kind, and adds to the four collections above.
  const keepKind = <T extends ConfigObject<unknown>>(
    kind: BgpKind,
    present: readonly T[],
    old: readonly T[] = [],
  ): readonly T[] => {
    const names = new Set(present.map(({ name }) => name))
    const deleted = old.filter(({ name }) => !names.has(name))
    // Nobody creates objects while their CRD is being deleted, so a new one shows that the deletions are an ordinary edit.
    const hasNew = present.length + deleted.length > old.length
    if (deleted.length === 0 || hasNew) return present
    const isEmpty = present.length === 0
    if (isEmpty && (gone.has(kind) || before.kept.includes(kind))) {
      kept.push(kind)
      return old
    }
    const since = before.deletions?.get(kind) ?? now
    // An earlier process cannot tell when the objects went. It would have dropped them if they had been deleted alone.
    const wentWithPool = before.held.includes(kind) || before.deletions === undefined || poolDeletedAt > since - DELIBERATE_MS
    if (isEmpty && wentWithPool && isNeededByHeld(kind)) {
      held.push(kind)
      return old
    }
    if (before.deletions === undefined) return present
    const until = since + (isEmpty ? DELIBERATE_MS : FOLLOW_MS)
    // While the watch of an emptied kind is interrupted, its objects may be back without our knowledge.
    const isUncertain = isEmpty && stale.has(kind)
    if (now >= until && !isUncertain) return present
    deletions.set(kind, since)
    dueAt.push(until)
    return [...present, ...deleted]
  }

  const objects = {
    advertisements: keepKind('BGPAdvertisement', read.advertisements, before.objects?.advertisements),
    peers: keepKind('BGPPeer', read.peers, before.objects?.peers),
    bfdProfiles: keepKind('BFDProfile', read.bfdProfiles, before.objects?.bfdProfiles),
    communities: keepKind('Community', read.communities, before.objects?.communities),
  }
  return { objects: kept.length + held.length + deletions.size === 0 ? read : objects, kept, held, deletions, dueAt }
}
