/**
 * Narrows advertisements that stay in force after their deletion, because their CRD may have been deleted by mistake (keep-config.ts). They
 * stay only for the pools of addresses that were in use then: an advertisement for all pools must not announce a pool that comes later.
 */
import type { Ip } from '@clarion/inet'
import type { PoolView } from '../facts.ts'
import { type Covering, indexPools, readCoveredPools } from './covered-pools.ts'
import type { Signs } from './deletion.ts'
import type { ConfigObject } from './objects.ts'
import { poolOfAll } from './pool-of-all.ts'

export interface KeptAdvertisements<Spec> {
  /** The deleted advertisements, before they were narrowed. */
  readonly asWritten: readonly ConfigObject<Spec>[]
  /** The addresses that have been in use ever since the deletion. An address that is released drops out, and no new one is added. */
  readonly protects: ReadonlySet<Ip>
}

/** The addresses of one Service. `pool` is undefined while their pool is deleted; it may come back. */
export interface AddressesInUse {
  readonly ips: readonly Ip[]
  readonly pool: string | undefined
}

/**
 * Lists the addresses of all Services. A Service that lies in no pool and lacks the pool annotation is left out, because it belongs to
 * another load balancer.
 */
export function findAddressesInUse(services: Signs['services'], pools: readonly PoolView[]): readonly AddressesInUse[] {
  return [...services.values()].flatMap((service) => {
    const { ips, allocatedFromPool } = service
    if (ips.length === 0) return []
    const pool = poolOfAll(service, pools)?.name
    return pool === undefined && allocatedFromPool === undefined ? [] : { ips, pool }
  })
}

/**
 * Restricts deleted advertisements to the pools of the addresses that they protect, or returns undefined if no address depends on them.
 * `protects` comes from the previous call, and is undefined if they were deleted just now.
 */
export function narrowAdvertisements<Spec extends Covering>(
  asWritten: readonly ConfigObject<Spec>[],
  protects: ReadonlySet<Ip> | undefined,
  inUse: readonly AddressesInUse[],
  pools: readonly PoolView[],
): { readonly kept: KeptAdvertisements<Spec>; readonly inForce: readonly ConfigObject<Spec>[] } | undefined {
  const index = indexPools(pools)
  const covering = asWritten.map((object) => ({
    object,
    covered: [...readCoveredPools(object.spec, (field) => ({ object: object.name, field }), index).pools],
  }))
  const coveredByAny = new Set(covering.flatMap(({ covered }) => covered))
  const dependent = inUse
    .filter(({ pool }) => pool === undefined || coveredByAny.has(pool))
    .filter(({ ips }) => protects === undefined || ips.some((ip) => protects.has(ip)))
  if (dependent.length === 0) return undefined
  const needed = new Set(dependent.map(({ pool }) => pool))
  const inForce = covering.flatMap(({ object, covered }) => {
    const ipAddressPools = covered.filter((pool) => needed.has(pool))
    if (ipAddressPools.length === covered.length) return object
    // An advertisement without any needed pool is dropped, because an empty list would mean all pools.
    return ipAddressPools.length === 0 ? [] : { ...object, spec: { ...object.spec, ipAddressPools, ipAddressPoolSelectors: [] } }
  })
  // If nothing was narrowed, the same list is returned, so that a comparison by identity shows no change.
  const isWhole = asWritten.every((object, i) => object === inForce[i])
  return { kept: { asWritten, protects: new Set(dependent.flatMap(({ ips }) => ips)) }, inForce: isWhole ? asWritten : inForce }
}
