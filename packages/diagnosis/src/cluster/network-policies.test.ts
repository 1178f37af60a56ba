import { expect, test } from '@jest/globals'
import { findPolicy, type PolicyClues, type PolicySources } from './network-policies.ts'

const WEB = { namespace: 'shop', name: 'web' }
const POD = { metadata: { labels: { app: 'web', tier: 'front' } } }
const TO_8080 = { selector: { app: 'web' }, port: { protocol: 'TCP', targetPort: 8080 }, family: 'ipv4' } as const
const OFFICE = { from: [{ ipBlock: { cidr: '192.0.2.0/28' } }] }

const CNI_GROUPS = ['cilium.io', 'crd.projectcalico.org']
const NODE_IP = '192.0.2.11'

/** Each key is a part of a path. Other paths are forbidden. */
const listing = (lists: Record<string, readonly object[] | undefined>, apiGroups: readonly string[] = []): PolicySources => ({
  nodeIps: [NODE_IP],
  apiGroups: new Set(apiGroups),
  list: async (path, item) =>
    Object.entries(lists)
      .find(([part]) => path.includes(part))?.[1]
      ?.map((object) => item.parse(object)),
})

const policy = (name: string, ingress?: readonly object[], podSelector: object = {}) => ({
  metadata: { name },
  spec: { podSelector, policyTypes: ['Ingress'], ingress },
})

function describePolicy({ policy: found, whyPolicyUnknown }: PolicyClues): string {
  if (found === undefined) return whyPolicyUnknown === undefined ? 'none' : 'unread'
  return `${found.name.replace('NetworkPolicy ', '')} admits ${found.admitsNobody ? 'nobody' : 'some'}`
}

test.each<[object, readonly object[] | undefined, boolean | 'unread']>([
  [{}, [POD], true],
  [{ matchLabels: { tier: 'front' } }, [POD], true],
  [{ matchLabels: { name: 'redis' } }, [POD], false],
  [{ matchLabels: { name: 'redis' } }, undefined, 'unread'],
  [{ matchLabels: { app: 'redis' } }, undefined, false],
  [{ matchExpressions: [{ key: 'tier', operator: 'NotIn', values: ['front'] }] }, [POD], false],
  [{ matchExpressions: [{ key: 'tier', operator: 'Exists' }] }, [POD], true],
  [{ matchExpressions: [{ key: 'name', operator: 'DoesNotExist' }] }, [POD], true],
  [{ matchExpressions: [{ key: 'constructor', operator: 'Exists' }] }, [POD], false],
  [{ matchExpressions: [{ key: 'constructor', operator: 'Exists' }] }, undefined, 'unread'],
])('a policy for %j and the pods %j', async (podSelector, pods, isFound) => {
  const list = listing({ '/pods': pods, 'networking.k8s.io': [policy('deny', [], podSelector)] })
  const found = describePolicy(await findPolicy(WEB, TO_8080, list))
  expect(found === 'unread' ? found : found !== 'none').toBe(isFound)
})

test.each<[string, readonly object[], string]>([
  ['no rule', [policy('a')], 'a admits nobody'],
  ['an empty rule', [policy('a', [{}])], 'none'],
  ['a rule for the port', [policy('a', [{ ports: [{ port: 8080 }] }])], 'none'],
  ['a range with the port', [policy('a', [OFFICE, { ports: [{ port: 8000, endPort: 8080 }] }])], 'none'],
  ['all TCP ports', [policy('a', [OFFICE, { ports: [{ protocol: 'TCP' }] }])], 'none'],
  ['another port', [policy('a', [{ ports: [{ port: 80 }] }])], 'a admits nobody'],
  ['another protocol', [policy('a', [{ ports: [{ port: 8080, protocol: 'UDP' }] }])], 'a admits nobody'],
  ['a port’s name', [policy('a', [{ ports: [{ port: 'http' }] }])], 'none'],
  ['a port’s name, and sources for all ports', [policy('a', [OFFICE, { ports: [{ port: 'http' }] }])], 'a admits some'],
  ['sources', [policy('a'), policy('b', [OFFICE])], 'b admits some'],
  ['sources only for the metrics', [policy('a', [{ ports: [{ port: 8080 }] }, { ...OFFICE, ports: [{ port: 9090 }] }])], 'none'],
  ['sources, and a second policy for everybody', [policy('a', [OFFICE]), policy('b', [{}])], 'none'],
  ['everybody, but to other pods', [policy('a'), policy('b', [{}], { matchLabels: { app: 'redis' } })], 'a admits nobody'],
  ['all IPv4 addresses', [policy('a', [{ from: [{ ipBlock: { cidr: '0.0.0.0/0' } }] }])], 'none'],
  ['all IPv6 addresses', [policy('a', [{ from: [{ ipBlock: { cidr: '::/0' } }] }])], 'a admits some'],
  ['an exception', [policy('a', [{ from: [{ ipBlock: { cidr: '0.0.0.0/0', except: ['192.0.2.0/24'] } }] }])], 'a admits some'],
])('policies with %s', async (_, policies, expected) => {
  const list = listing({ '/pods': [POD], 'networking.k8s.io': policies })
  expect(describePolicy(await findPolicy(WEB, TO_8080, list))).toBe(expected)
})

test.each(['/cilium.io/v2/', '/crd.projectcalico.org/v1/', '/projectcalico.org/v3/'])(
  'a policy in %s may admit clients that no NetworkPolicy admits',
  async (group) => {
    const list = listing({ 'networking.k8s.io': [policy('deny')], [group]: [{ spec: { ingress: [{}] } }] }, CNI_GROUPS)
    expect(describePolicy(await findPolicy(WEB, TO_8080, list))).toBe('a policy of Cilium or Calico admits some')
  },
)

const inNamespace = (name: string) => ({ matchLabels: { 'k8s:io.kubernetes.pod.namespace': name } })

test.each<[string, object, boolean]>([
  ['ciliumclusterwide', { spec: { egress: [{}] } }, false],
  ['ciliumclusterwide', { spec: { ingressDeny: [{}] } }, true],
  ['ciliumclusterwide', { specs: [{ egress: [{}] }, { ingress: [{}], endpointSelector: inNamespace('shop') }] }, true],
  ['ciliumclusterwide', { spec: { ingress: [{}], endpointSelector: inNamespace('batch') } }, false],
  ['/shop/ciliumnetwork', { spec: { ingress: [{}] } }, true],
  ['/batch/ciliumnetwork', { spec: { ingress: [{}] } }, false],
  ['/shop/ciliumnetwork', { spec: { ingress: [{}], endpointSelector: { matchLabels: { 'k8s:tier': 'front' } } } }, true],
  ['/shop/ciliumnetwork', { spec: { ingress: [{}], endpointSelector: { matchLabels: { app: 'redis' } } } }, false],
  [
    '/shop/ciliumnetwork',
    { spec: { ingress: [{}], endpointSelector: { matchLabels: { 'io.cilium.k8s.policy.serviceaccount': 'a' } } } },
    true,
  ],
  ['ciliumclusterwide', { spec: { ingress: [{}], nodeSelector: {} } }, false],
  ['globalnetwork', { spec: { selector: "app == 'web'" } }, true],
  ['globalnetwork', { spec: { selector: "app == 'redis'" } }, false],
  ['globalnetwork', { spec: { selector: "projectcalico.org/namespace == 'shop'" } }, true],
  ['globalnetwork', { spec: {} }, true],
  ['globalnetwork', { spec: { egress: [{}] } }, false],
  ['globalnetwork', { spec: { types: ['Egress'], ingress: [{}] } }, false],
  ['globalnetwork', { spec: { types: ['Ingress', 'Egress'], egress: [{}] } }, true],
  ['globalnetwork', { spec: { namespaceSelector: "projectcalico.org/name == 'shop'" } }, true],
  ['globalnetwork', { spec: { namespaceSelector: "projectcalico.org/name == 'batch'" } }, false],
  ['globalnetwork', { spec: { selector: 'projectcalico.org/namespace == "batch"' } }, false],
  ['globalnetwork', { spec: { namespaceSelector: "projectcalico.org/name == 'batch' || has(team)" } }, true],
])('whether the policy %s %j of a CNI can restrict the pods', async (path, ofCni, canRestrict) => {
  const found = await findPolicy(WEB, TO_8080, listing({ '/pods': [POD], 'networking.k8s.io': [], [path]: [ofCni] }, CNI_GROUPS))
  expect(found.policy !== undefined).toBe(canRestrict)
})

test('no policy applies to the API servers', async () => {
  const list = listing({ 'networking.k8s.io': [policy('deny')] })
  expect(await findPolicy({ namespace: 'default', name: 'kubernetes' }, { ...TO_8080, selector: {} }, list)).toEqual({
    policy: undefined,
  })
})

const HOST_POD = { ...POD, spec: { hostNetwork: true } }

test.each<[string, Record<string, string>, string, readonly object[] | undefined, string]>([
  ['pods with hostNetwork', { app: 'web' }, '198.51.100.7', [HOST_POD], 'none'],
  ['a pod with hostNetwork beside another', { app: 'web' }, '10.1.0.2', [HOST_POD, POD], 'a admits some'],
  ['unread pods at the IP of a node', { app: 'web' }, NODE_IP, undefined, 'none'],
  ['no selector, and an endpoint that is no pod', {}, '198.51.100.7', [], 'none'],
  ['no selector, and an endpoint that is a pod', {}, '10.1.0.2', [POD], 'a admits some'],
  ['no selector, and unread pods', {}, '10.1.0.2', undefined, 'unread'],
])('a policy for all pods, and a Service with %s', async (_, selector, address, pods, expected) => {
  const slices = [{ endpoints: [{ addresses: [address] }] }]
  const sources = listing({ '/pods': pods, endpointslices: slices, 'networking.k8s.io': [policy('a', [OFFICE])] })
  expect(describePolicy(await findPolicy(WEB, { ...TO_8080, selector }, sources))).toBe(expected)
})

test.each([
  [[], undefined],
  [['cilium.io'], 'the policies of Cilium could not be listed'],
  [['projectcalico.org'], 'the policies of Calico could not be listed'],
  [undefined, 'the policies of Cilium and the policies of Calico could not be listed'],
])('with the API groups %j, the refused lists of a CNI are named', async (groups, whyPolicyUnknown) => {
  const sources = { ...listing({ '/pods': [POD], 'networking.k8s.io': [policy('a')] }), apiGroups: groups && new Set(groups) }
  expect(await findPolicy(WEB, TO_8080, sources)).toMatchObject({ policy: { admitsNobody: true }, whyPolicyUnknown })
})
