/** Speakers give a general reason why a Service is not announced. This names the objects at fault, for `explain`, `doctor` and the page. */
import { type Configuration, poolOfAll, type ServiceView } from '@clarion/core'
import type { ClusterConnection } from '../cluster/connection.ts'
import type { Workload } from '../cluster/service-objects.ts'
import type { Reason } from './explanation.ts'
import { nodeOf, STOP_OTHER } from './foreign-addresses.ts'

export interface Circumstances {
  readonly connection: Pick<ClusterConnection, 'facts' | 'namespace'>
  readonly config: Configuration | undefined
  readonly workload?: Workload | undefined
}

type Words = Partial<Omit<Reason, 'why'>>

export function describeUnannounced(reason: Reason, view: ServiceView, around: Circumstances): Reason {
  if (reason.why === 'NoMatchingAdvertisement') return { ...reason, ...describeUnadvertised(view, around) }
  if (reason.why === 'IPNotAllowed') return { ...reason, ...describeForeign(view, around) }
  if (reason.why === 'NoEndpoints' && around.workload) return { ...reason, ...describeWorkload(view, around.workload) }
  return reason
}

function describeUnadvertised(view: ServiceView, { connection, config }: Circumstances): Words {
  const pool = config && poolOfAll(view, config.pools)?.name
  if (pool === undefined || config?.l2Advertisements.some(({ pools }) => pools.has(pool))) return {}
  return {
    message: `pool ${pool} has no L2Advertisement`,
    remedy: `create an L2Advertisement in ${connection.namespace} that lists ${pool} in spec.ipAddressPools`,
  }
}

/** The usual remedy would add the IP of a node to a pool. */
function describeForeign({ ips }: ServiceView, { connection: { facts } }: Circumstances): Words {
  const ip = ips.find((one) => nodeOf(one, facts.nodes) !== undefined)
  return ip === undefined ? {} : { message: `${ip} is the IP of node ${nodeOf(ip, facts.nodes)?.name}`, remedy: STOP_OTHER }
}

function describeWorkload({ namespace }: ServiceView, workload: Workload): Words {
  const kubectl = `kubectl -n ${namespace}`
  switch (workload.is) {
    case 'scaled to zero':
      return {
        message: `${workload.kind} ${workload.name} is scaled to zero`,
        remedy: `if it should run: ${kubectl} scale ${workload.kind.toLowerCase()} ${workload.name} --replicas=1`,
      }
    case 'missing':
      return {
        message: `its selector ${workload.selector} matches no pod and no workload`,
        remedy: `correct spec.selector of the Service. To see the pods’ labels: ${kubectl} get pods --show-labels`,
      }
    case 'not ready':
      return {
        message: `no pod with the labels ${workload.selector} is ready`,
        remedy: `find out why: ${kubectl} describe pods -l ${workload.selector}`,
      }
    case 'unreadable':
      return { message: 'no pod of the Service is ready, and its workload cannot be read to see whether it is scaled to zero' }
  }
}
