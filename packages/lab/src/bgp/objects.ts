/** The objects of a cluster that announces by BGP. Its Services have their addresses already, so it needs no controller. */
import { NAMESPACE, SPEAKER_LABELS, UDP_PORT } from '../cluster/manifests.ts'
import type { Host } from '../network/topology.ts'
import { ROUTER } from './routed-lan.ts'

export const [WEB_IP, WEB_IP6] = ['203.0.113.100', '2001:db8:f::100']
export const [WEB_ROUTE, WEB_ROUTE6] = [`${WEB_IP}/32`, `${WEB_IP6}/128`]

export const metallbObject = (kind: string, name: string, spec: object, annotations: object = {}) => ({
  apiVersion: `metallb.io/${kind === 'BGPPeer' ? 'v1beta2' : 'v1beta1'}`,
  kind,
  metadata: { name, namespace: NAMESPACE, annotations },
  spec,
})

export const bgpPeer = (spec: object = {}, name = 'tor', annotations: object = {}) =>
  metallbObject('BGPPeer', name, { myASN: 64_512, peerASN: 64_500, peerAddress: ROUTER.ip, ...spec }, annotations)

export const bgpAdvertisement = (spec: object = {}, annotations: object = {}) =>
  metallbObject('BGPAdvertisement', 'routed', { ipAddressPools: ['routed'], ...spec }, annotations)

export const peerWithBfd = (ms: number, peer: object = {}, profile: object = {}) => [
  bgpPeer({ bfdProfile: 'fast', ...peer }),
  metallbObject('BFDProfile', 'fast', { receiveInterval: ms, transmitInterval: ms, ...profile }),
]

export const secretObject = (name: string, stringData: Readonly<Record<string, string>>, type = 'Opaque') => ({
  apiVersion: 'v1',
  kind: 'Secret',
  metadata: { name, namespace: NAMESPACE },
  type,
  stringData,
})

/** Returns a Service that has these IPs, and its EndpointSlice with one endpoint for each entry of `nodes`. */
export function serviceObjects(name: string, ips: readonly string[], nodes: readonly Host[], spec: object = {}) {
  const [metadata, ports] = [{ name, namespace: 'default' }, [{ name: 'echo', protocol: 'UDP', port: UDP_PORT }]]
  const families = ips.length > 1 ? { ipFamilyPolicy: 'RequireDualStack', ipFamilies: ['IPv4', 'IPv6'] } : {}
  const status = { loadBalancer: { ingress: ips.map((ip) => ({ ip })) } }
  return [
    { apiVersion: 'v1', kind: 'Service', metadata, spec: { type: 'LoadBalancer', ports, ...families, ...spec }, status },
    {
      apiVersion: 'discovery.k8s.io/v1',
      kind: 'EndpointSlice',
      metadata: { ...metadata, labels: { 'kubernetes.io/service-name': name } },
      addressType: 'IPv4',
      ports,
      endpoints: nodes.map((node, i) => ({ addresses: [`10.244.0.${i + 1}`], nodeName: node.name, conditions: { ready: true } })),
    },
  ] as const
}

export const manyServices = (count: number, nodes: readonly Host[]): readonly object[] =>
  Array.from({ length: count }, (_, i) => serviceObjects(`s${i}`, [`198.18.${i >> 8}.${i & 255}`], nodes)).flat()

/** A node and its speaker's pod. */
export function nodeObjects(
  { name, ip, ip6 }: Host,
  { isCordoned = false, isPodDeleted = false, nodeLabels = {} } = {},
): readonly object[] {
  const labels = Object.fromEntries(SPEAKER_LABELS.split(',').map((label) => label.split('=')))
  const deletionTimestamp = isPodDeleted ? new Date().toISOString() : undefined
  const addresses = [ip, ip6].map((address) => ({ type: 'InternalIP', address }))
  return [
    {
      apiVersion: 'v1',
      kind: 'Node',
      metadata: { name, labels: { 'kubernetes.io/hostname': name, ...nodeLabels } },
      spec: { unschedulable: isCordoned },
      status: { addresses, conditions: [{ type: 'Ready', status: 'True' }] },
    },
    {
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { name: `speaker-${name}`, namespace: NAMESPACE, labels, deletionTimestamp },
      spec: { nodeName: name },
      status: { phase: 'Running', podIP: ip },
    },
  ]
}

export const gatewayPeer = (family: 'ipv4' | 'ipv6', spec: object = {}, name = 'tor') =>
  bgpPeer({ peerAddress: undefined, interface: `gateway-${family}`, connectTime: '1s', ...spec }, name, {
    'clarion.dev/default-gateway': family,
  })
