/** A Service that moves has two addresses of one family for a moment. Quotas judge by the addresses that it has afterwards. */
import { type Family, familyOf, type Ip } from '@clarion/inet'
import type { ServiceKey, ServiceView } from '../facts.ts'
import type { Replaced } from '../reserve/quotas.ts'
import { type AddressRecords, namespacesOf } from './address-record.ts'

export interface Uses {
  readonly records: Pick<AddressRecords, 'at' | 'poolOf'>
  /** Returns the addresses that a Service has by a claim or a plan, or that rest for it since a restore. */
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
 * Returns the namespaces that are sure to keep an address, and so may share it at a full quota. A moving Service is sure of neither address:
 * if other Services joined both, the quota would stay exceeded.
 */
export function findStayingNamespaces(ip: Ip, { records, givenTo }: Uses): ReadonlySet<string> {
  const isMoving = (key: ServiceKey) => givenTo(key).some((other) => other !== ip && familyOf(other) === familyOf(ip))
  return namespacesOf(records.at(ip), (key) => !isMoving(key))
}
