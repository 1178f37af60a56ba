import type { WriteBgpStatus } from '@clarion/core'
import * as z from 'zod'
import { announcedService, namespacedMeta, noSpec, texts } from '../fields.ts'
import { keyParts, type PlainObject, textAt } from '../plain.ts'
import { statusLabels } from './service-l2-status.ts'

/** metallb.io/v1beta1 ServiceBGPStatus. */
export const serviceBGPStatusSchema = z
  .object({
    metadata: namespacedMeta,
    spec: noSpec,
    status: z
      .object({ ...announcedService, peers: texts.describe('The BGPPeers it is announced to, in the order of their names.') })
      .describe('Written by the speaker of the node.')
      .optional(),
  })
  .describe('Which BGP peers a node announces the addresses of a Service to.')

/** This label distinguishes our objects from those of MetalLB's speakers. */
const MANAGED_BY = 'app.kubernetes.io/managed-by'

export const isWrittenByUs = (object: unknown): boolean => textAt(object, 'metadata', 'labels', MANAGED_BY) === 'clarion'

export function bgpStatusObject(
  { service, node, peers }: WriteBgpStatus,
  { name, namespace, hash }: { name: string; namespace: string; hash: (text: string) => string },
): PlainObject {
  const serviceRef = keyParts(service)
  return {
    apiVersion: 'metallb.io/v1beta1',
    kind: 'ServiceBGPStatus',
    metadata: { name, namespace, labels: { ...statusLabels(service, node, hash), [MANAGED_BY]: 'clarion' } },
    spec: {},
    status: { node, serviceName: serviceRef.name, serviceNamespace: serviceRef.namespace, peers: [...peers] },
  }
}
