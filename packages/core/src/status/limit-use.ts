/** How full the quotas and the teams' ranges are, so that an alert can come before a Service has to wait. */
import type { Family } from '@clarion/inet'
import type { AddressIndex } from '../addresses/address-index.ts'
import type { AddressPlan, Stretch } from '../addresses/address-plan.ts'
import type { Reservation } from '../reserve/reservations.ts'

export interface LimitUse {
  readonly kind: 'AddressQuota' | 'AddressReservation'
  readonly name: string
  /** The namespace whose addresses count. It is empty if those of several namespaces count together. */
  readonly namespace: string
  readonly family: Family
  /** The used share. It exceeds 1 if a quota was lowered. */
  readonly ratio: number
}

const FAMILIES = ['ipv4', 'ipv6'] as const

/** Lists the use of each limit in each family, the fullest first. */
export function listLimitUses(plan: AddressPlan, index: AddressIndex): readonly LimitUse[] {
  return [...usesOfQuotas(index), ...usesOfRanges(plan)].sort((a, b) => b.ratio - a.ratio)
}

/** A quota of zero is left out, because it is meant to be full. */
function* usesOfQuotas({ constraints }: AddressIndex): Iterable<LimitUse> {
  for (const quota of constraints.quotas) {
    for (const [namespace, used] of constraints.counts.usedOf(quota)) {
      for (const family of FAMILIES) {
        const limit = quota.limit[family] ?? 0
        if (limit > 0) yield { kind: 'AddressQuota', name: quota.name, namespace, family, ratio: Number(used[family]) / limit }
      }
    }
  }
}

/** Only reservations that bind namespaces count. Any other is for a few chosen Services, and is meant to be full. */
function* usesOfRanges({ pools }: AddressPlan): Iterable<LimitUse> {
  const stretches = pools.flatMap(({ ranges }) => ranges.flatMap((range) => range.stretches))
  for (const [reservation, own] of Map.groupBy(stretches, (stretch) => stretch.reservation)) {
    if (reservation === undefined || reservation.autoBindNamespaces.size === 0) continue
    for (const [family, ofFamily] of Map.groupBy(own, (stretch) => stretch.family)) {
      const ratio = sizeOf(ofFamily.filter(({ state }) => state === 'used')) / sizeOf(ofFamily)
      yield { kind: 'AddressReservation', name: reservation.name, namespace: onlyNamespaceOf(reservation), family, ratio }
    }
  }
}

function sizeOf(stretches: readonly Stretch[]): number {
  return Number(stretches.reduce((sum, { size }) => sum + size, 0n))
}

function onlyNamespaceOf({ autoBindNamespaces }: Reservation): string {
  const [first = '', second] = autoBindNamespaces
  return second === undefined ? first : ''
}
