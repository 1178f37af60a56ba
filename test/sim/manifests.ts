/** The shortest useful manifests, as YAML texts. */

import { NAMESPACE } from '@clarion/lab/cluster/manifests'
import { stringify } from 'yaml'

type Plain = Readonly<Record<string, unknown>>

const yaml = (...objects: readonly Plain[]): string => objects.map((object) => stringify(object)).join('---\n')

export interface PoolWords {
  readonly addresses: readonly string[]
  readonly autoAssign?: boolean
  readonly avoidBuggyIPs?: boolean
  readonly serviceAllocation?: Plain
}

export const poolYaml = (name: string, spec: PoolWords, annotations: Plain = {}): string =>
  yaml({ apiVersion: 'metallb.io/v1beta1', kind: 'IPAddressPool', metadata: { name, namespace: NAMESPACE, annotations }, spec })

export const namespaceYaml = (name: string, labels: Plain): string =>
  yaml({ apiVersion: 'v1', kind: 'Namespace', metadata: { name, labels } })

export interface AdvertisementWords {
  readonly pools?: readonly string[]
  /** Labels, each of which suffices. */
  readonly nodes?: readonly Plain[]
  readonly services?: readonly Plain[]
  readonly interfaces?: readonly string[]
}

export const advertisementYaml = (name: string, { pools, nodes, services, interfaces }: AdvertisementWords): string =>
  yaml({
    apiVersion: 'metallb.io/v1beta1',
    kind: 'L2Advertisement',
    metadata: { name, namespace: NAMESPACE },
    spec: {
      ...(pools === undefined ? {} : { ipAddressPools: pools }),
      ...(nodes === undefined ? {} : { nodeSelectors: nodes.map((matchLabels) => ({ matchLabels })) }),
      ...(services === undefined ? {} : { serviceSelectors: services.map((matchLabels) => ({ matchLabels })) }),
      ...(interfaces === undefined ? {} : { interfaces }),
    },
  })

export interface ServiceWords {
  readonly labels?: Plain
  readonly annotations?: Plain
  readonly spec?: Plain
  readonly status?: readonly string[]
  /** The time of its creation, by default the present. */
  readonly createdAt?: number
}

/** `key` is namespace/name. */
export const serviceYaml = (
  key: string,
  { labels = {}, annotations = {}, spec = {}, status, createdAt }: ServiceWords = {},
): string =>
  yaml({
    apiVersion: 'v1',
    kind: 'Service',
    metadata: {
      ...named(key),
      labels,
      annotations,
      ...(createdAt !== undefined && { creationTimestamp: new Date(createdAt).toISOString() }),
    },
    spec: { type: 'LoadBalancer', ports: [{ port: 80 }], ...spec },
    ...(status === undefined ? {} : { status: { loadBalancer: { ingress: status.map((ip) => ({ ip })) } } }),
  })

/** Ready endpoints on `nodes`, and unready ones on `notReady`. */
export function endpointsYaml(key: string, ready: readonly string[], notReady: readonly string[] = []): string {
  const { name, namespace } = named(key)
  const on = (nodeName: string, isReady: boolean) => ({ addresses: ['10.1.0.1'], nodeName, conditions: { ready: isReady } })
  return yaml({
    apiVersion: 'discovery.k8s.io/v1',
    kind: 'EndpointSlice',
    metadata: { name: `${name}-1`, namespace, labels: { 'kubernetes.io/service-name': name } },
    addressType: 'IPv4',
    endpoints: [...ready.map((node) => on(node, true)), ...notReady.map((node) => on(node, false))],
  })
}

/** The state of a speaker's pod; none: it was deleted, and the next one has no address yet. */
export type PodState = 'ready' | 'starting' | 'terminating' | 'none'

/** The node and its speaker's pod. */
export const nodeYaml = (
  name: string,
  ip: string,
  labels: Plain = {},
  networkUnavailable = false,
  pod: PodState = 'ready',
): string =>
  yaml(
    {
      apiVersion: 'v1',
      kind: 'Node',
      metadata: { name, labels },
      status: { conditions: [{ type: 'NetworkUnavailable', status: networkUnavailable ? 'True' : 'False' }] },
    },
    {
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: {
        name: `speaker-${name}`,
        namespace: NAMESPACE,
        labels: { app: 'metallb', component: 'speaker' },
        ...(pod === 'terminating' ? { deletionTimestamp: '2026-01-01T00:00:00Z' } : {}),
      },
      spec: { nodeName: name },
      status:
        pod === 'none'
          ? { phase: 'Pending' }
          : {
              phase: 'Running',
              podIP: ip,
              conditions: [{ type: 'Ready', status: pod === 'ready' || pod === 'terminating' ? 'True' : 'False' }],
            },
    },
  )

export const gossipSecret = (secretkey: string): string =>
  yaml({ apiVersion: 'v1', kind: 'Secret', metadata: { name: 'memberlist', namespace: NAMESPACE }, stringData: { secretkey } })

function named(key: string): { readonly namespace: string; readonly name: string } {
  const [namespace = '', name = ''] = key.split('/')
  return { namespace, name }
}
