import type { QuotaView } from '@clarion/core'
import * as z from 'zod'
import { clusterMeta, condition, dnsLabel, identityOf, int32, labelSelector, listMap, validations } from '../fields.ts'

const atomic = { 'x-kubernetes-list-type': 'atomic' }
const MAX_ENTRIES = 256

const limit = int32({ min: 0 })

/** clarion.dev/v1alpha1 AddressQuota: the number of addresses that namespaces may have. */
export const addressQuotaSchema = z
  .object({
    metadata: clusterMeta,
    spec: z
      .object({
        scope: z
          .enum(['EachNamespace', 'Together'])
          .describe('EachNamespace: the limit applies to each namespace. Together: it applies to all of them together.'),
        namespaces: z.array(dnsLabel).min(1).max(MAX_ENTRIES).meta(atomic).describe('Names of namespaces.').optional(),
        namespaceSelectors: z
          .array(labelSelector)
          .min(1)
          .max(MAX_ENTRIES)
          .meta(atomic)
          .describe('Labels of namespaces. One selector must match; an empty one matches all.')
          .optional(),
        pools: z
          .array(z.string().max(253))
          .min(1)
          .max(MAX_ENTRIES)
          .meta(atomic)
          .describe('IPAddressPools whose addresses count. Absent: all.')
          .optional(),
        ipv4: limit.describe('Limit of IPv4 addresses. Absent: no limit.').optional(),
        ipv6: limit.describe('Limit of IPv6 addresses. Absent: no limit.').optional(),
      })
      .meta(
        validations(
          {
            rule: 'has(self.namespaces) || has(self.namespaceSelectors)',
            message: 'needs namespaces or namespaceSelectors; [{}] selects all',
          },
          { rule: 'has(self.ipv4) || has(self.ipv6)', message: 'needs ipv4 or ipv6' },
        ),
      )
      .describe('The namespaces and their limit.'),
    status: z
      .object({
        used: z
          .array(
            z.object({
              namespace: z.string().describe('The namespace. Empty: all of them together.'),
              ipv4: int32({ min: 0 }).describe('IPv4 addresses in use.'),
              ipv6: int32({ min: 0 }).describe('IPv6 addresses in use.'),
            }),
          )
          .meta(atomic)
          .describe('Addresses in use, for at most a hundred namespaces, the fullest first.')
          .default([]),
        conditions: z
          .array(condition)
          .meta(listMap('type'))
          .describe('Ready: the quota is in force. Exceeded: more addresses are in use than it allows.')
          .default([]),
      })
      .describe('Counted by the controller.')
      .optional(),
  })
  .describe('Limits how many addresses the Services of a namespace can have.')

export type AddressQuotaObject = z.output<typeof addressQuotaSchema>

export function viewQuota({ metadata, spec }: AddressQuotaObject): QuotaView {
  return { ...identityOf(metadata), spec }
}
