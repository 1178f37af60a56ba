/**
 * Keeps the last configuration in force when its objects vanish by accident, as when a CRD is deleted. `keepConfig` in core
 * decides. This file gives it the health of the watches, and runs its timer.
 */
import { isDeepStrictEqual } from 'node:util'
import type { Change, Cluster } from '@clarion/cluster'
import { staleKinds } from '@clarion/cluster'
import { type ConfigObjects, type KeptConfig, type KeptKind, keepConfig, keepsObjects, NOTHING_KEPT } from '@clarion/core'
import type { Clock } from '@clarion/program/clock'

export interface ConfigKeeper {
  /** The objects that were read, and the deleted ones that still apply. */
  readonly inForce: KeptConfig
  /**
   * Sets the configuration from before this program's start, which the next `update` compares with the cluster's. `keptKinds` lists
   * the kinds whose deletion is known to be accidental.
   */
  begin(objects: ConfigObjects, keptKinds?: readonly KeptKind[]): void
  /**
   * Re-evaluates if one of the changes matters, or if `changes` is left out. Returns whether the configuration in force has
   * changed.
   */
  update(changes?: readonly Change[]): boolean
  stop(): void
}

/** `onDue` is called when a deadline of the kept configuration passes. The caller must then call `update`. */
export function createConfigKeeper(cluster: Cluster, lbClass: string | undefined, clock: Clock, onDue: () => void): ConfigKeeper {
  let inForce = NOTHING_KEPT
  let cancelTimer = () => {}

  const reevaluate = (): boolean => {
    const before = inForce
    const stale = staleKinds(cluster)
    const missing = stale.filter(({ why }) => why === 'Missing')
    const { emptied = [], absent = [] } = cluster.health?.() ?? {}
    const now = clock.now()
    inForce = keepConfig(before, cluster.facts.config, {
      // A kind is gone if the server lacks its CRD (`missing`, or `absent` for BGP), or a relist found all its objects gone
      // (`emptied`).
      gone: new Set([...missing, ...emptied].map(({ kind }) => kind).concat(absent)),
      stale: new Set(stale.map(({ kind }) => kind)),
      now,
      services: cluster.facts.services,
      lbClass,
    })
    cancelTimer()
    // A delayed deletion may take effect at each of these times: that of all L2Advertisements (`openUntil`), of some of them
    // (`graceUntil`), or of BGP objects.
    const { openUntil = now, graceUntil = now, bgpDueAt = [] } = inForce
    const deadlines = [openUntil, graceUntil, ...bgpDueAt].filter((time) => time > now)
    if (deadlines.length > 0) cancelTimer = clock.after(Math.min(...deadlines) - now, onDue)
    return !isSame(before, inForce)
  }

  return {
    get inForce() {
      return inForce
    },
    begin(objects, keptKinds = []) {
      // Deletions before the start get no grace.
      inForce = { objects, kept: keptKinds, openUntil: undefined, graceUntil: clock.now() }
    },
    update(changes) {
      // Services matter only while deleted objects are in force, because their IPs decide which of those are still needed.
      const matters = ({ kind }: Change) =>
        kind === 'config' || kind === 'health' || (kind === 'service' && keepsObjects(inForce))
      if (changes !== undefined && !changes.some(matters)) return false
      return reevaluate()
    },
    stop: () => cancelTimer(),
  }
}

/** The pools are compared by identity, because `keepConfig` passes their list on, while it builds the other lists anew. */
const isSame = (a: KeptConfig, b: KeptConfig): boolean =>
  a.kept.join() === b.kept.join() &&
  a.objects.pools === b.objects.pools &&
  isDeepStrictEqual(a.objects.l2Advertisements, b.objects.l2Advertisements) &&
  isDeepStrictEqual(a.objects.bgp, b.objects.bgp)
