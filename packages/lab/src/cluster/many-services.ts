/** Thousands of Services that have their addresses already. */
import { stringify } from 'yaml'

/** Addresses for benchmarks (RFC 2544). */
export const MANY_ADDRESSES = '198.18.0.0/16'
export const manyAddress = (i: number): string => `198.18.${i >> 8}.${i & 255}`

/** Returns the manifests of `count` Services. Service i has one endpoint, on the node `nodeOf(i)`. */
export const servicesWithAddresses = (count: number, nodeOf: (i: number) => string | undefined): readonly string[] =>
  Array.from({ length: count }, (_, i) => service(i, nodeOf(i)))

function service(i: number, node: string | undefined): string {
  const ports = [{ name: 'http', protocol: 'TCP', port: 80 }]
  const name = `s${i}`
  const [metadata, labels] = [{ name, namespace: 'many' }, { 'kubernetes.io/service-name': name }]
  const endpoints = [{ addresses: ['198.51.100.1'], nodeName: node, conditions: { ready: true } }]
  return [
    {
      apiVersion: 'v1',
      kind: 'Service',
      metadata,
      spec: { type: 'LoadBalancer', selector: { app: name }, ports },
      status: { loadBalancer: { ingress: [{ ip: manyAddress(i) }] } },
    },
    {
      ...{ apiVersion: 'discovery.k8s.io/v1', kind: 'EndpointSlice', metadata: { ...metadata, labels } },
      ...{ addressType: 'IPv4', ports, endpoints },
    },
  ]
    .map((object) => stringify(object))
    .join('---\n')
}
