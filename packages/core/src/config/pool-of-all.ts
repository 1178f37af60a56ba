import { cidrContains } from '@clarion/inet'
import type { PoolView, ServiceView } from '../facts.ts'

/**
 * Returns the pool that contains every address of the Service, or undefined if none does. For a Service without addresses, any pool
 * matches. The pool in its annotation is tried first, because that is usually the one. avoidBuggyIPs is ignored here, because the
 * controller moves a Service away from such an address.
 */
export function poolOfAll(
  { ips, allocatedFromPool }: Pick<ServiceView, 'ips' | 'allocatedFromPool'>,
  pools: readonly PoolView[],
): PoolView | undefined {
  const holdsAll = (pool: PoolView) => ips.every((ip) => pool.cidrs.some((cidr) => cidrContains(cidr, ip)))
  const annotated = pools.find(({ name }) => name === allocatedFromPool)
  return annotated !== undefined && holdsAll(annotated) ? annotated : pools.find(holdsAll)
}
