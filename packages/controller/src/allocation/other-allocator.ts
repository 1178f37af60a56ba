/**
 * Detects another allocator, such as a MetalLB controller that was left running.
 *
 * A Service is suspect if another writer gives it an IP and the pool's annotation, and that IP has no claim. A Clarion would have created the
 * AddressClaim first, but our cache may lack it. So, until the other allocator counts as active, the suspicion is confirmed only when our
 * own writes for that Service succeed, which such a claim would have prevented. A few confirmed Services make it count as active (core,
 * allocate/other-allocator.ts).
 */
import {
  type AddressIndex,
  afterQuiet,
  type Decision,
  type Effect,
  looksForeign,
  NO_OTHERS,
  noteForeign,
  type Others,
  QUIET_MS,
  type ServiceKey,
  type ServiceView,
  type WrittenStatus,
} from '@clarion/core'
import type { Clock } from '@clarion/program'

export interface OthersReport {
  /** Is called when another allocator is detected, and with undefined when it has gone quiet. */
  others(others: Others | undefined): void
}

export interface ForeignWritesOptions {
  readonly index: AddressIndex
  readonly lbClass: string | undefined
  readonly clock: Clock
  readonly report: OthersReport
  /** Is called when the other allocator appears or goes quiet, because every Service must then be planned again. */
  readonly changed: () => void
}

export interface ForeignWrites {
  readonly active: boolean
  /** Records a Service's state. Call it before the index is updated. Only with `maySuspect` can a new IP make the Service suspect. */
  note(key: ServiceKey, service: ServiceView | undefined, maySuspect: boolean): void
  /** Checks a suspect Service against the writes that were planned for it. */
  planned(key: ServiceKey, decision: Decision, effects: readonly Effect[]): void
  /** Must be called when the planned writes have succeeded, which confirms the suspicion. */
  done(key: ServiceKey): void
  stop(): void
}

export function createForeignWrites({ index, lbClass, clock, report, changed }: ForeignWritesOptions): ForeignWrites {
  const lastSeen = new Map<ServiceKey, WrittenStatus>()
  const suspects = new Set<ServiceKey>()
  const awaitingWrites = new Set<ServiceKey>()
  let others = NO_OTHERS
  let cancelQuietTimer = () => {}

  const updateOthers = (next: Others) => {
    const hasFlipped = next.active !== others.active
    others = next
    if (!hasFlipped) return
    report.others(next.active ? next : undefined)
    changed()
  }

  const confirmSuspect = (key: ServiceKey) => {
    suspects.delete(key)
    cancelQuietTimer()
    cancelQuietTimer = clock.after(QUIET_MS, () => updateOthers(afterQuiet(others)))
    updateOthers(noteForeign(others, key, clock.now()))
  }

  return {
    get active() {
      return others.active
    },
    note(key, service, maySuspect) {
      if (service === undefined) {
        lastSeen.delete(key)
        suspects.delete(key)
        return
      }
      if (maySuspect && looksForeign(lastSeen.get(key), service, index, lbClass)) suspects.add(key)
      const { uid, ips, allocatedFromPool } = service
      lastSeen.set(key, { uid, ips, allocatedFromPool })
    },
    planned(key, decision, effects) {
      awaitingWrites.delete(key)
      if (!suspects.has(key)) return
      // While the other allocator is active we change no addresses, so each further suspect counts at once, and keeps it active.
      const isWithheld = decision.decision === 'Refused' && decision.refusal.why === 'OtherAllocatorActive'
      if (isWithheld) confirmSuspect(key)
      else if (canConfirmSuspicion(effects)) awaitingWrites.add(key)
      else suspects.delete(key)
    },
    done(key) {
      if (awaitingWrites.delete(key)) confirmSuspect(key)
    },
    stop: () => cancelQuietTimer(),
  }
}

/** Whether the success of these writes would show that the status was written without a claim, and so not by a Clarion. */
function canConfirmSuspicion(effects: readonly Effect[]): boolean {
  // Joining a claim that is in use succeeds whoever has written the status, so it proves nothing.
  if (effects.some((effect) => effect.do === 'join-claim' && effect.wakes !== true)) return false
  // If none of these writes is needed, the Service has a claim already.
  return effects.some((effect) => effect.do === 'claim-address' || effect.do === 'join-claim' || effect.do === 'write-status')
}
