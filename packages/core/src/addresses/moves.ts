/**
 * A Service that changes its address has two of one family for a moment. These functions let quotas count only the one that stays. They
 * concern any change of address, not only `clarion restore --move`.
 */
import { type Family, familyOf, type Ip } from '@clarion/inet'
import type { ServiceKey, ServiceView } from '../facts.ts'
import type { Replaced } from '../reserve/quotas.ts'
import { type AddressRecords, namespacesOf } from './address-record.ts'

export interface Uses {
  readonly records: Pick<AddressRecords, 'at' | 'poolOf'>
  /**
   * Returns the addresses that a Service has by an AddressClaim or by a decision that is not written yet, or that are in cooldown for it
   * since a restore.
   */
  givenTo(key: ServiceKey): readonly Ip[]
}

/** Returns the addresses that the Service gives up if it gains another one of this family. */
export function findReplaced({ key, ips }: ServiceView, family: Family, { records, givenTo }: Uses): readonly Replaced[] {
  return [...new Set([...ips, ...givenTo(key)])].flatMap((ip) => {
    const pool = records.poolOf(ip)
    if (pool === undefined || familyOf(ip) !== family) return []
    return { ip, pool, keptBy: namespacesOf(records.at(ip), (other) => other !== key) }
  })
}

/**
 * Returns the namespaces that will certainly keep an address, so that their other Services may share it even at a full quota. A Service
 * that is changing its address counts for neither the old nor the new one: if other Services joined both, the quota would stay exceeded.
 */
export function findStayingNamespaces(ip: Ip, { records, givenTo }: Uses): ReadonlySet<string> {
  const isMoving = (key: ServiceKey) => givenTo(key).some((other) => other !== ip && familyOf(other) === familyOf(ip))
  return namespacesOf(records.at(ip), (key) => !isMoving(key))
}
