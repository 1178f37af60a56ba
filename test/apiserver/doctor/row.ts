/** The form of a row, and the objects that rows apply. */

import { HTTP_PORT, NAMESPACE } from '@clarion/lab/cluster/manifests'
import { ENDPOINT_SLICE_CONTROLLER } from '../../../packages/diagnosis/src/prediction/read-backends.ts'
import { mergePatch, type PlainObject, textAt } from '../../../packages/kinds/src/plain.ts'
import type { Fix } from './fix.ts'
import { NODES, type Place, type Site } from './site.ts'

/** It brings the usual installation back, also after the row's fix. The objects that a row has created are deleted anyway. */
export type Heal = () => unknown

export interface Row {
  readonly name: string
  /** It also runs without `--slow`. */
  readonly isQuick?: true
  /** The Service to which the client connects. The default is `web`. */
  readonly service?: string
  /**
   * `down`: the client fails. `unreachable`: it fails although the IP is announced. `at risk`: it works, but something else does not, such as
   * a fast failover. `blocked`: the client fails, which may be intended, so `doctor` only warns. `warned`: the client works, and
   * `doctor` warns of a setting. `false alarm`: the client works, and the
   * machine of `doctor` is shut out in a way that looks like a fault.
   */
  readonly is: 'down' | 'unreachable' | 'blocked' | 'at risk' | 'warned' | 'false alarm' | 'healthy'
  /** Where `doctor` runs beside the laptop. The default is `lan`. */
  readonly from?: Place
  /** It matches the first problem with its remedy. If there is no problem, it matches the output. */
  readonly says: RegExp
  /** The words on a laptop, if they differ. A string is the check that a laptop cannot make, and that it must name. */
  readonly onLaptop?: RegExp | string
  /** `clarion explain` must match it, on the laptop. */
  readonly explains?: RegExp
  /** `doctor`, `explain` and the page must all match it. */
  readonly allSay?: RegExp
  /** The first fix that `doctor` prints, which every broken row must have. A healthy row names the advice that advice.ts does not know. */
  readonly fix?: Fix
  /** The reason of an event of the Service. The row then follows the fix in that event, which must offer no other step. */
  readonly followsEvent?: string
  arrange(site: Site): Promise<Heal | undefined>
}

export const metallb = (kind: string, name: string, spec: PlainObject): PlainObject => ({
  apiVersion: 'metallb.io/v1beta1',
  kind,
  metadata: { name, namespace: NAMESPACE },
  spec,
})

export const advertisement = (name: string, spec: PlainObject): PlainObject => metallb('L2Advertisement', name, spec)
export const pool = (name: string, spec: PlainObject): PlainObject => metallb('IPAddressPool', name, spec)

export const service = (name: string, spec: PlainObject = {}, annotations: PlainObject = {}): PlainObject => ({
  apiVersion: 'v1',
  kind: 'Service',
  metadata: { name, namespace: 'default', annotations },
  spec: { type: 'LoadBalancer', ports: [{ port: HTTP_PORT }], ...spec },
})

export const endpoints = (name: string, nodes: readonly string[] = NODES, ready = true): PlainObject => ({
  apiVersion: 'discovery.k8s.io/v1',
  kind: 'EndpointSlice',
  metadata: {
    name,
    namespace: 'default',
    labels: { 'kubernetes.io/service-name': name, 'endpointslice.kubernetes.io/managed-by': ENDPOINT_SLICE_CONTROLLER },
  },
  addressType: 'IPv4',
  ports: [{ name: '', port: HTTP_PORT }],
  endpoints: nodes.map((nodeName, i) => ({ addresses: [`10.244.${i}.2`], nodeName, conditions: { ready } })),
})

export const endpointsOfIpv6 = (name: string, nodes: readonly string[]): PlainObject =>
  mergePatch(endpoints(name), {
    metadata: { name: `${name}-6` },
    addressType: 'IPv6',
    endpoints: nodes.map((nodeName, i) => ({ addresses: [`fd44::${i + 2}`], nodeName })),
  })

/** Creates the Service `shop` with a ready pod on each of the nodes. */
export async function addShop(
  site: Site,
  spec?: PlainObject,
  annotations?: PlainObject,
  nodes?: readonly string[],
): Promise<void> {
  await site.apply(endpoints('shop', nodes))
  await site.apply(service('shop', spec, annotations))
}

export const listServices = ({ stage }: Site): readonly string[] =>
  stage.services().flatMap((object) => textAt(object, 'metadata', 'name') ?? [])

export const IN_EXTRA = { 'metallb.io/address-pool': 'extra' }

export async function addExtraPool(site: Site, ...addresses: readonly string[]): Promise<void> {
  await site.apply(pool('extra', { addresses, autoAssign: false }))
  await site.apply(advertisement('extra', { ipAddressPools: ['extra'] }))
}

export const workload = (kind: string, name: string, labels: PlainObject, spec: PlainObject = {}): PlainObject => ({
  apiVersion: 'apps/v1',
  kind,
  metadata: { name, namespace: 'default', labels },
  spec: {
    selector: { matchLabels: labels },
    template: { metadata: { labels }, spec: { containers: [{ name, image: name }] } },
    ...spec,
  },
})

export const labelNodes = (site: Site, nodes: readonly string[], labels: PlainObject): Promise<unknown> =>
  Promise.all(nodes.map((name) => site.apply({ apiVersion: 'v1', kind: 'Node', metadata: { name, labels } })))

export const EXCLUDED = 'node.kubernetes.io/exclude-from-external-load-balancers'
export const TAINTED = { taints: [{ key: 'example.com/storage', effect: 'NoSchedule' }] }
