/** Decides whether a Service may gain an address that is new to it. Whether it can share it with others is `AddressIndex.whyNotHold`. */
import { type Family, familyOf, type Ip } from '@clarion/inet'
import type { ServiceView } from '../facts.ts'
import type { AddressIndex } from './address-index.ts'
import { whyKept } from './cooldowns.ts'
import type { Refusal } from './decision.ts'
import { findReplaced, findStayingNamespaces } from './moves.ts'

/**
 * Returns why the Service may not gain the address, or undefined if it may. A restore can decide that (precedence.ts). Otherwise NetBox,
 * cooldowns, reservations and quotas do, in this order.
 */
export function whyNotGain(ip: Ip, service: ServiceView, index: AddressIndex, now: number): Refusal | undefined {
  const { constraints, uses } = index
  const precedence = index.precedenceAt(ip, service, now)
  if (precedence.row !== 'Ordinary') return precedence.refusal
  const { claim, shownBy } = index.recordAt(ip)
  const pool = index.poolAt(ip)?.name
  const awaitsNetBox = pool === undefined || shownBy.length > 0 ? undefined : constraints.whyUnseen(pool, ip)
  const refusal =
    awaitsNetBox ?? whyKept(claim, index.cooldownRuleOf(ip), service, now) ?? constraints.whyReserved(ip, service, now)
  if (refusal !== undefined) return refusal
  if (pool === undefined || !constraints.hasQuotas) return undefined
  const replaced = findReplaced(service, familyOf(ip), uses)
  return constraints.counts.whyNotGain(ip, pool, service.namespace, findStayingNamespaces(ip, uses), replaced)
}

/** Returns a refusal if a quota keeps the Service from all free addresses of this pool and family, or if its quotas are not known yet. */
export function whyNoMore(
  pool: string,
  family: Family,
  service: ServiceView,
  { constraints, uses }: AddressIndex,
): Refusal | undefined {
  if (!constraints.hasQuotas) return undefined
  return constraints.counts.whyNotGainAny(pool, family, service.namespace, findReplaced(service, family, uses))
}
