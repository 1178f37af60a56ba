import { type Family, familyOf, type Ip } from '@clarion/inet'
import { RT_TABLE_MAIN } from '../wire/address-message.ts'
import type { Link } from './link.ts'

export interface Gateway {
  readonly ip: Ip
  readonly link: string
}

/**
 * Returns the next hops of the default routes with the lowest metric, so that a backup route, such as that of a management
 * network, does not count. An empty `vrf` means the main table. Returns undefined if the VRF does not exist.
 */
export function findGateways(links: readonly Link[], family: Family, vrf: string): readonly Gateway[] | undefined {
  const wantedTable = vrf === '' ? RT_TABLE_MAIN : links.find(({ name }) => name === vrf)?.vrfTable
  if (wantedTable === undefined) return undefined
  const routes = links
    .flatMap(({ name, defaultRoutes = [] }) => defaultRoutes.map((route) => ({ ...route, link: name })))
    .filter(({ ip, table }) => table === wantedTable && familyOf(ip) === family)
  const lowest = routes.reduce((min, { metric }) => Math.min(min, metric), Number.POSITIVE_INFINITY)
  return routes.filter(({ metric }) => metric === lowest).map(({ ip, link }) => ({ ip, link }))
}
