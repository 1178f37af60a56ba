import * as z from 'zod'
import { int32, labelSelector, namespacedMeta, noStatus, selectors, texts } from '../fields.ts'

const preferredNode = z.object({
  weight: int32({ min: 1, max: 100 }).describe('Added to the score of each node that matches.'),
  preference: labelSelector.describe('Labels of the nodes to prefer.'),
})

/** metallb.io/v1beta1 L2Advertisement. Without `spec` it advertises every pool. */
export const l2AdvertisementSchema = z
  .object({
    metadata: namespacedMeta,
    spec: z
      .object({
        ipAddressPools: texts.describe('Names of the pools it is for. No names and no selectors: every pool.'),
        ipAddressPoolSelectors: selectors.describe('Labels of further pools it is for; any selector may match.'),
        nodeSelectors: selectors.describe('Labels of the nodes that may answer; any selector may match. Empty: every node.'),
        preferredNodeSelectors: z
          .array(preferredNode)
          .describe('Nodes to prefer among those that may answer; the highest sum of weights wins. MetalLB has it since 0.16.2.')
          .optional(),
        interfaces: texts.describe('Names of the interfaces that answer, on every node. Empty: every interface.'),
        serviceSelectors: selectors.describe('Labels of the Services it is for; any selector may match. Empty: every Service.'),
      })
      .describe('The announced addresses, and the nodes and interfaces that announce them.')
      .prefault({}),
    status: noStatus,
  })
  .describe('Announces addresses of pools on the local network, by answering ARP and NDP.')

export type L2AdvertisementObject = z.output<typeof l2AdvertisementSchema>
