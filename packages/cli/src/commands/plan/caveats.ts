/** The limits of a plan: what it could not check, and signs that it was made with the wrong options. */

import type { ClusterFacts } from '@clarion/cluster'
import { type ConfigObjects, isOurs, validatePool } from '@clarion/core'
import type { ClusterConnection } from '@clarion/diagnosis'
import { textAt } from '@clarion/kinds'
import { someOf } from './render.ts'
import type { PlanReport, ServiceChange } from './report.ts'

export const UNCHECKED_OFFLINE =
  'existing Services, nodes and the order of edits, because of --offline; name the flags of your installation with --namespace, --lb-class and --ignore-exclude-lb'

const UNKNOWN_INSTALLATION =
  'the flags of the installation, because its pods were not found with your permissions; name them with --namespace, --lb-class and --ignore-exclude-lb'

const UNKNOWN_LAN = 'what the LAN will answer: if another machine has a new IP, the Service gets another one'

/** Lists what the plan cannot check because the cluster shows no pods of the installation, or has no Nodes. */
export function uncheckedIn({ installation, facts, unread }: ClusterConnection): readonly string[] {
  return [
    ...(installation?.isKnown === false ? [UNKNOWN_INSTALLATION] : []),
    ...(facts.nodes.size === 0 && !unread.has('Node') ? ['which nodes announce, because the cluster has no Node objects'] : []),
  ]
}

/** Lists what the plan cannot predict: Services of other classes, the next address of an LRU pool, and the LAN. */
export function uncheckedServices(after: ClusterFacts, { changes }: PlanReport, lbClass: string | undefined): readonly string[] {
  const foreignServices = [...after.services.values()].filter((service) => service.isLoadBalancer && !isOurs(service, lbClass))
  const classNotes = [...Map.groupBy(foreignServices, ({ loadBalancerClass }) => loadBalancerClass)].map(
    ([name = "''", services]) =>
      `Services of another class (${someOf(services.map(({ key }) => key))}); --lb-class ${name} checks them`,
  )
  const assignsAddresses = changes.some(({ change }) => change === 'Given' || change === 'Moved')
  const lruPools = after.config.pools.filter(({ annotations }) => annotations?.['clarion.dev/order'] === 'least-recently-used')
  const poolNotes = lruPools.map(
    ({ name }) => `which free address pool ${name} gives next, because only the controller remembers that`,
  )
  const isChosenForLan = ({ service, change, routed }: ServiceChange): boolean =>
    (change === 'Given' || change === 'Moved') && !routed.to && after.services.get(service)?.request.ips.length === 0
  const lanNotes = after.config.l2Advertisements.length > 0 && changes.some(isChosenForLan) ? [UNKNOWN_LAN] : []
  return [...classNotes, ...(assignsAddresses ? poolNotes : []), ...lanNotes]
}

/** Warns of kinds that could not be listed, and without which the announcements cannot be predicted. */
export function warnOfBlindSpots({ unread }: ClusterConnection): readonly string[] {
  const unreadKinds = [...unread.keys()].filter((kind) => kind === 'Node' || kind === 'EndpointSlice')
  const bgp = unread.get('BGPAdvertisement')
  return [
    ...(unreadKinds.length > 0
      ? [`the announcing nodes are not known: ${unreadKinds.join(' and ')} objects may not be listed`]
      : []),
    ...(bgp === undefined ? [] : [`what only BGP announces is not known: ${bgp.message}`]),
  ]
}

/** Warns of configuration outside Clarion's namespace. `assumed` is the namespace given to objects without metadata.namespace. */
export function warnOfOtherNamespaces(faults: ClusterFacts['faults'], assumed = 'default'): readonly string[] {
  return [...new Set(faults.flatMap(({ foundIn }) => foundIn ?? []))].map((namespace) =>
    namespace === assumed
      ? `objects without metadata.namespace count as in the namespace ${assumed}: write it, or render the manifests with it`
      : `there is configuration in the namespace ${namespace}: if the load balancer is installed there, add --namespace ${namespace}`,
  )
}

/**
 * Warns of pools that are valid in the end, but that the webhook would refuse on the way. kubectl applies the manifests in order,
 * and the webhook compares each pool with those that exist at that moment.
 */
export function warnOfPoolOrder(objects: readonly unknown[], before: ConfigObjects, after: ConfigObjects): readonly string[] {
  const names = objects
    .filter((object) => textAt(object, 'kind') === 'IPAddressPool')
    .map((object) => textAt(object, 'metadata', 'name'))
  const applied = new Map(before.pools.map((pool) => [pool.name, pool]))
  const warnings: string[] = []
  for (const pool of names.flatMap((name) => after.pools.filter((candidate) => candidate.name === name))) {
    if (applied.get(pool.name)?.spec.addresses.join() === pool.spec.addresses.join()) continue
    const [fault] = validatePool(pool, { pools: [...applied.values()], l2Advertisements: [], bgp: undefined }).faults
    if (fault === undefined) applied.set(pool.name, pool)
    else
      warnings.push(`the webhook refuses IPAddressPool/${pool.name} until the other pool is changed or deleted: ${fault.message}`)
  }
  return warnings
}
