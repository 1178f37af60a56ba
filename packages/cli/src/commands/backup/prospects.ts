/** Whether a Service gets back the address that it has in a backup. */
import { type ClaimView, type ConfigObjects, readConfig, type ServiceKey } from '@clarion/core'
import { cidrContains, type Ip } from '@clarion/inet'
import type { ClusterFacts } from '@clarion/kube'

export const PROSPECTS = {
  Has: 'it has the address',
  Gets: 'it gets the address',
  Awaited: 'it gets the address if you create it within a day',
  HasOther: 'it keeps another address: request this one by metallb.io/loadBalancerIPs',
  RequestChanged: 'it requests another address',
  AddressTaken: 'another Service has the address',
  OutsideEveryPool: 'no pool has the address',
} as const

export interface Prospect {
  readonly service: ServiceKey
  readonly address: Ip
  readonly result: keyof typeof PROSPECTS
  /** The Service that has the address instead. */
  readonly by: ServiceKey | null
}

export const isGood = ({ result }: Prospect): boolean => result === 'Has' || result === 'Gets' || result === 'Awaited'

type Facts = Pick<ClusterFacts, 'services' | 'claims'>

/** `pools`: those after the restore. */
export function findProspects(saved: readonly ClaimView[], facts: Facts, pools: ConfigObjects['pools']): readonly Prospect[] {
  const read = readConfig({ pools, l2Advertisements: [], bgp: undefined }, facts)
  const cidrs = 'config' in read ? read.config.pools.flatMap((pool) => pool.cidrs) : undefined
  const users = indexUsers(facts)
  return saved.flatMap(({ address, holders }) => {
    const by = users.get(address)?.find((key) => !holders.some(({ service }) => service === key)) ?? null
    const isPooled = cidrs?.some((cidr) => cidrContains(cidr, address)) !== false
    const resultOf = (service: ServiceKey): Prospect['result'] => {
      const view = facts.services.get(service)
      if (view?.ips.includes(address)) return 'Has'
      if (by !== null) return 'AddressTaken'
      if (!isPooled) return 'OutsideEveryPool'
      if (view === undefined) return 'Awaited'
      if (view.ips.length > 0) return 'HasOther'
      return view.request.ips.length === 0 || view.request.ips.includes(address) ? 'Gets' : 'RequestChanged'
    }
    return holders.map(({ service }) => {
      const result = resultOf(service)
      return { service, address, result, by: result === 'AddressTaken' ? by : null }
    })
  })
}

/** An address in cool-down counts as used by the Service for which it rests. */
function indexUsers({ services, claims }: Facts): ReadonlyMap<Ip, readonly ServiceKey[]> {
  const users = new Map<Ip, readonly ServiceKey[]>()
  for (const { key, ips } of services.values()) for (const ip of ips) users.set(ip, [...(users.get(ip) ?? []), key])
  for (const { address, holders, rest } of claims.values())
    users.set(address, rest?.for === undefined ? holders.map(({ service }) => service) : [rest.for])
  return users
}
