import { expect, test } from '@jest/globals'
import { parse } from 'yaml'
import { manifestWarnings } from './unknown-fields.ts'

test.each([
  [
    '{apiVersion: metallb.io/v1beta1, kind: IpAddressPool, metadata: {name: a}}',
    'IpAddressPool/a: metallb.io has no kind IpAddressPool: did you mean IPAddressPool?',
  ],
  ['{apiVersion: metallb.io/v1beta1, kind: AddressPool, metadata: {name: a}}', 'AddressPool/a: only MetalLB up to 0.14 reads it'],
  ['{apiVersion: metallb.io/v1beta1, kind: Gateway, metadata: {name: a}}', 'Gateway/a: metallb.io has no kind Gateway'],
  ...['v1beta1', 'metallb/v1beta1', 'metallb.universe.tf/v1beta1'].map((typed) => [
    `{apiVersion: ${typed}, kind: L2Advertisement, metadata: {name: a}}`,
    `L2Advertisement/a: apiVersion is ${typed}: write metallb.io/v1beta1`,
  ]),
  [
    '{apiVersion: v1, kind: ConfigMap, metadata: {name: config}, data: {config: "address-pools: []"}}',
    'ConfigMap/config: only MetalLB up to 0.12 reads it',
  ],
  [
    '{apiVersion: metallb.io/v1beta1, kind: IPAddressPool, metadata: {name: a}, spec: {autoassign: false}}',
    'field spec.autoassign is unknown and has no effect: did you mean autoAssign?',
  ],
  [
    '{apiVersion: metallb.io/v1beta1, kind: IPAddressPool, metadata: {name: a}, spec: {avoid-buggy-ips: true}}',
    'did you mean avoidBuggyIPs?',
  ],
  [
    '{apiVersion: metallb.io/v1beta1, kind: IPAddressPool, metadata: {name: a}, spec: {serviceAllocation: {namespace: [b]}}}',
    'field spec.serviceAllocation.namespace is unknown and has no effect: did you mean namespaces?',
  ],
  [
    '{apiVersion: metallb.io/v1beta1, kind: L2Advertisement, metadata: {name: a}, spec: {nodeSelectors: [{matchLabel: {}}]}}',
    'matchLabel is unknown and has no effect: did you mean matchLabels?',
  ],
  [
    '{apiVersion: metallb.io/v1beta1, kind: L2Advertisement, metadata: {name: a}, specs: {}}',
    'field specs is unknown and has no effect: did you mean spec?',
  ],
  [
    '{apiVersion: v1, kind: Service, metadata: {name: a, annotations: {metallb.io/allow-shared: x}}}',
    'Service/a: annotation metallb.io/allow-shared is unknown and has no effect: did you mean metallb.io/allow-shared-ip?',
  ],
  [
    '{apiVersion: v1, kind: Service, metadata: {name: a, labels: {metallb.universe.tf/allow-shared-ip: x}}}',
    'Service/a: label metallb.universe.tf/allow-shared-ip has no effect: write it as an annotation',
  ],
  [
    '{apiVersion: v1, kind: Service, metadata: {name: a, annotations: {metallb.io/loadbalancerips: x}}}',
    'did you mean metallb.io/loadBalancerIPs?',
  ],
  [
    '{apiVersion: v1, kind: Service, metadata: {name: a, annotations: {metallb.universe.tf/load-balancer-ips: x}}}',
    'did you mean metallb.universe.tf/loadBalancerIPs?',
  ],
  [
    '{apiVersion: v1, kind: Service, metadata: {name: a, annotations: {metallb.universe.tf/pool-name: x}}}',
    'did you mean metallb.universe.tf/address-pool?',
  ],
  [
    '{apiVersion: v1, kind: Service, metadata: {name: a, annotations: {clarion.dev/weather: x}}}',
    'annotation clarion.dev/weather is unknown and has no effect',
  ],
  [
    '{apiVersion: v1, kind: Service, metadata: {name: a}, spec: {type: LoadBalancer, externalIPs: [192.0.2.1]}}',
    'Service/a: field spec.externalIPs requests no address',
  ],
  ...[
    ['LoadBalancerIP', 'loadBalancerIP'],
    ['loadBalancerIPs', 'loadBalancerIP'],
    ['externaltrafficpolicy', 'externalTrafficPolicy'],
  ].map(([typed, meant]) => [
    `{apiVersion: v1, kind: Service, metadata: {name: a}, spec: {type: LoadBalancer, ${typed}: 192.0.2.1}}`,
    `Service/a: field spec.${typed} is unknown and has no effect: did you mean ${meant}?`,
  ]),
  [
    '{apiVersion: v1, kind: Service, metadata: {name: a}, spec: {type: LoadBalancer, loadBalancerClass: nil}}',
    'Service/a: spec.loadBalancerClass is the text nil, which is a class too',
  ],
  ...[
    ['kube-vip.io/loadbalancerIPs', 'metallb.io/loadBalancerIPs'],
    ['lbipam.cilium.io/sharing-key', 'metallb.io/allow-shared-ip'],
    ['purelb.io/service-group', 'metallb.io/address-pool'],
  ].map(([theirs, ours]) => [
    `{apiVersion: v1, kind: Service, metadata: {name: a, annotations: {${theirs}: x}}, spec: {type: LoadBalancer}}`,
    `Service/a: annotation ${theirs} has no effect: Clarion reads ${ours}`,
  ]),
])('%s', (text, message) => {
  const [only, ...more] = manifestWarnings(parse(text))
  expect(only).toContain(message)
  expect(only).toMatch(message.includes('did you mean') ? /\?$/ : /[^?]$/)
  expect(more).toEqual([])
})

test.each([
  '{apiVersion: v1, kind: Service, metadata: {name: a, annotations: {metallb.io/allow-shared-ip: x, example.com/x: y}}, spec: {later: 1}}',
  '{apiVersion: v1, kind: Service, metadata: {name: a}, spec: {type: ClusterIP, externalIPs: [192.0.2.1]}}',
  '{apiVersion: v1, kind: Service, metadata: {name: a}, spec: {type: LoadBalancer, externalIPs: [192.0.2.1], loadBalancerIP: 192.0.2.2}}',
  '{apiVersion: v1, kind: Service, metadata: {name: a, annotations: {metallb.io/loadBalancerIPs: x}}, spec: {type: LoadBalancer, externalIPs: [192.0.2.1]}}',
  '{apiVersion: v1, kind: Service, metadata: {name: a}, spec: {type: LoadBalancer, externalIPs: []}}',
  '{apiVersion: v1, kind: Service, metadata: {name: a}, spec: {type: LoadBalancer, loadBalancerClass: example.com/nil}}',
  '{apiVersion: v1, kind: Service, metadata: {name: a, annotations: {kube-vip.io/loadbalancerIPs: 192.0.2.1}}, spec: {type: LoadBalancer, loadBalancerIP: 192.0.2.1}}',
  '{apiVersion: v1, kind: Service, metadata: {name: a, annotations: {lbipam.cilium.io/sharing-key: x, metallb.universe.tf/allow-shared-ip: x}}, spec: {type: LoadBalancer}}',
  '{apiVersion: metallb.io/v1beta1, kind: IPAddressPool, metadata: {name: a, labels: {b: c}}, spec: {addresses: [], serviceAllocation: {serviceSelectors: [{matchLabels: {any: thing}}]}}, status: {}}',
  '{apiVersion: v1, kind: Service, metadata: {name: a, annotations: {kube-vip.io/ignore: "true"}}, spec: {type: LoadBalancer}}',
  '{apiVersion: v1, kind: ConfigMap, metadata: {name: config}, data: {config: "a: b"}}',
  '{apiVersion: metallb.io/v1beta1, kind: MetalLB, metadata: {name: metallb}, spec: {logLevel: debug}}',
  '{apiVersion: crd.projectcalico.org/v1, kind: BGPPeer, metadata: {name: tor}, spec: {asNumber: 64512}}',
  '{replicas: 2}',
  'text',
])('nothing is unknown in %s', (text) => {
  expect(manifestWarnings(parse(text))).toEqual([])
})

test.each([
  ['kind: Service', 'kind: service', 'v1 has no kind service: write apiVersion v1 and kind Service'],
  ['kind: Service', 'kind: Serivce', 'v1 has no kind Serivce'],
  ['v1', 'apps/v1', 'apps/v1 has no kind Service'],
  ['annotations', 'annotation', 'metadata.annotation is unknown and has no effect: did you mean annotations?'],
  ['metallb.io', 'metalb.io', 'did you mean metallb.io/address-pool?'],
  ['name: a', 'name: a, metallb.io/address-pool: b', 'it belongs into metadata.annotations'],
  ['spec: {', 'spec: {annotations: {a: b}, ', 'spec.annotations is unknown and has no effect: it belongs into metadata'],
  ['spec: {', 'loadBalancerIP: 192.0.2.1, spec: {', 'it belongs into the spec of a Service'],
  ['port: 80', 'port: 80, type: LoadBalancer', 'spec.ports[0].type is unknown and has no effect: it belongs into the spec'],
])('a Service is named if %s becomes %s', (right, wrong, message) => {
  const text =
    '{apiVersion: v1, kind: Service, metadata: {name: a, annotations: {metallb.io/address-pool: b}}, spec: {ports: [{port: 80}]}}'
  expect(manifestWarnings(parse(text))).toEqual([])
  expect(manifestWarnings(parse(text.replace(right, wrong)))).toEqual([expect.stringContaining(message)])
})

test('a passwordSecret causes a warning only if it names another namespace than that of its peer', () => {
  const warningsFor = (passwordSecret: Readonly<Record<string, string>>) =>
    manifestWarnings({
      apiVersion: 'metallb.io/v1beta2',
      kind: 'BGPPeer',
      metadata: { name: 'tor', namespace: 'lb' },
      spec: { passwordSecret },
    })
  expect(warningsFor({ name: 'md5', namespace: 'vault' })).toEqual([
    'BGPPeer/tor: field spec.passwordSecret.namespace has no effect: the Secret must be in the namespace lb',
  ])
  expect(warningsFor({ name: 'md5', namespace: 'lb' })).toEqual([])
  expect(warningsFor({ name: 'md5' })).toEqual([])
})
