/** What layer 2 and BGP both require of a Service: our class, addresses of one pool, and an endpoint. */
import type { Ip } from '@clarion/inet'
import { poolOfAll } from '../config/pool-of-all.ts'
import type { PoolView, ServiceKey, ServiceView } from '../facts.ts'
import { anybodyServes } from './candidates.ts'
import type { AnnounceFacts } from './facts.ts'

export interface Announceable {
  readonly service: ServiceView
  /** The first address of the Service. */
  readonly first: Ip
  readonly pool: PoolView
}

/**
 * No protocol announces the Service. The reasons follow MetalLB's reasons for withdrawing. `IPNotAllowed` means that no single pool has all
 * its addresses, and `InvalidIP` that its status has an entry that is no IP. Callers recognise this result by `why`.
 */
export type NotAnnounceable =
  | { readonly service: ServiceKey; readonly why: 'ServiceDeleted' | 'NotLoadBalancer' | 'NoIPAllocated' }
  | { readonly service: ServiceKey; readonly why: 'OtherClass'; readonly class: string | undefined }
  | { readonly service: ServiceKey; readonly why: 'InvalidIP'; readonly unreadable: readonly string[] }
  | { readonly service: ServiceKey; readonly why: 'IPNotAllowed'; readonly ips: readonly Ip[] }
  | { readonly service: ServiceKey; readonly why: 'NoEndpoints' }

export function checkService(facts: AnnounceFacts, key: ServiceKey): Announceable | NotAnnounceable {
  const service = facts.services.get(key)
  if (service === undefined) return { service: key, why: 'ServiceDeleted' }
  if (!service.isLoadBalancer) return { service: key, why: 'NotLoadBalancer' }
  if (service.loadBalancerClass !== facts.lbClass) return { service: key, why: 'OtherClass', class: service.loadBalancerClass }
  if (service.unreadableIps.length > 0) return { service: key, why: 'InvalidIP', unreadable: service.unreadableIps }
  const [first] = service.ips
  if (first === undefined) return { service: key, why: 'NoIPAllocated' }
  const pool = poolOfAll(service, facts.config.pools)
  if (pool === undefined) return { service: key, why: 'IPNotAllowed', ips: service.ips }
  if (!anybodyServes(facts.endpoints.get(key) ?? [])) return { service: key, why: 'NoEndpoints' }
  return { service, first, pool }
}
