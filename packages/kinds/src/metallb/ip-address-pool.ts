import type { WritePoolStatus } from '@clarion/core'
import * as z from 'zod'
import { int64, labelSelector, namespacedMeta } from '../fields.ts'
import type { PlainObject } from '../plain.ts'

const selectors = z.array(labelSelector)

const serviceAllocation = z.object({
  priority: z.int().describe('Pools with a lower number are tried first; 0 or none comes last.').optional(),
  namespaces: z.array(z.string()).describe('Names of namespaces whose Services may use the pool.').optional(),
  namespaceSelectors: selectors.describe('Labels of such namespaces; any selector may match.').optional(),
  serviceSelectors: selectors.describe('Labels of Services that may use the pool; any selector may match.').optional(),
})

/** metallb.io/v1beta1 IPAddressPool with the defaults of its CRD. Its addresses stay strings here, and are parsed in core. */
export const ipAddressPoolSchema = z
  .object({
    metadata: namespacedMeta,
    spec: z
      .object({
        addresses: z.array(z.string()).describe('CIDRs (192.0.2.0/24) and ranges (192.0.2.10-192.0.2.20), of both families.'),
        autoAssign: z.boolean().describe('Whether Services get an address of the pool without a request.').default(true),
        avoidBuggyIPs: z.boolean().describe('Leaves out IPv4 addresses that end in .0 or .255.').default(false),
        serviceAllocation: serviceAllocation
          .describe('Restricts the pool to namespaces and Services. Absent: any Service may use it.')
          .optional(),
      })
      .describe('Addresses for Services.'),
    status: z
      .object({
        assignedIPv4: int64.describe('IPv4 addresses held by Services.'),
        assignedIPv6: int64.describe('IPv6 addresses held by Services.'),
        availableIPv4: int64.describe('IPv4 addresses that are free.'),
        availableIPv6: int64.describe('IPv6 addresses that are free; 9223372036854775807 also stands for more.'),
      })
      .describe('Counted by the controller.')
      .optional()
      // An invalid status is ignored: no decision depends on it, and the CRD of MetalLB before 0.15 prunes its fields.
      .catch(undefined),
  })
  .describe('A pool of addresses for Services of type LoadBalancer.')

const INT64_MAX = 2n ** 63n - 1n

/** Builds the merge patch of a pool's status. The counts are capped, because an IPv6 pool can exceed an int64. */
export function poolStatusPatch({ assignedIPv4, assignedIPv6, availableIPv4, availableIPv6 }: WritePoolStatus): PlainObject {
  return {
    status: {
      assignedIPv4: atMostInt64(assignedIPv4),
      assignedIPv6: atMostInt64(assignedIPv6),
      availableIPv4: atMostInt64(availableIPv4),
      availableIPv6: atMostInt64(availableIPv6),
    },
  }
}

function atMostInt64(value: bigint): bigint {
  return value > INT64_MAX ? INT64_MAX : value
}
