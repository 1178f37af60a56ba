import type { ClaimView } from '@clarion/core'
import { parseIp } from '@clarion/inet'
import { describe, expect, test } from '@jest/globals'
import { addressClaimSchema, claimName, holdersPatch, viewClaim } from './clarion/address-claim.ts'
import { viewConfig } from './fields.ts'
import { nodeSchema, viewNode } from './kubernetes/node.ts'
import { podSchema, viewSpeakerPod } from './kubernetes/pod.ts'
import { secretSchema, viewGossipSecret } from './kubernetes/secret.ts'
import { ipAddressPoolSchema } from './metallb/ip-address-pool.ts'
import { l2AdvertisementSchema } from './metallb/l2-advertisement.ts'

describe('a Node', () => {
  test.each([
    [undefined, false],
    [{ conditions: [{ type: 'Ready', status: 'True' }] }, false],
    [{ conditions: [{ type: 'Ready', status: 'False' }] }, false, true],
    [{ conditions: [{ type: 'Ready', status: 'Unknown' }] }, false, true],
    [{ conditions: [{ type: 'NetworkUnavailable', status: 'False' }] }, false],
    [{ conditions: [{ type: 'NetworkUnavailable', status: 'Unknown' }] }, false],
    [{ conditions: [{ type: 'NetworkUnavailable', status: 'True', reason: 'x' }] }, true],
  ])('with status %j', (status, networkUnavailable, notReady = false) => {
    const labels = { 'kubernetes.io/hostname': 'n1' }
    expect(viewNode(nodeSchema.parse({ metadata: { name: 'n1', labels }, status }))).toEqual({
      name: 'n1',
      labels: new Map(Object.entries(labels)),
      networkUnavailable,
      notReady,
      outOfService: false,
      unschedulable: false,
    })
  })
  test.each([
    ['False', 'node is shutting down', true],
    ['False', '[container runtime is down, node is shutting down]', true],
    ['False', 'container runtime is down', undefined],
    ['True', 'node is shutting down', undefined],
  ])('with Ready=%s and the message %j', (status, message, isShuttingDown) => {
    const conditions = [{ type: 'Ready', status, message }]
    expect(viewNode(nodeSchema.parse({ metadata: { name: 'n1' }, status: { conditions } })).isShuttingDown).toBe(isShuttingDown)
  })
  test('with a taint that shows it is off', () => {
    const tainted = (key: string) =>
      viewNode(nodeSchema.parse({ metadata: { name: 'n1' }, spec: { taints: [{ key: 'other' }, { key, effect: 'NoExecute' }] } }))
    expect(tainted('node.kubernetes.io/out-of-service').outOfService).toBe(true)
    expect(tainted('node.kubernetes.io/unreachable').outOfService).toBe(false)
    expect(tainted('node.cilium.io/agent-not-ready').cniAgentNotReady).toBe(true)
  })
})

describe("a speaker's pod", () => {
  const view = (spec: object, status: object) => viewSpeakerPod(podSchema.parse({ metadata: { name: 's1' }, spec, status }))
  test('is a peer if it has a node and an address', () => {
    expect(view({ nodeName: 'n1' }, { podIP: '192.0.2.1', phase: 'Running' })).toEqual({
      name: 's1',
      node: 'n1',
      ip: '192.0.2.1',
      state: 'ready',
    })
  })
  test.each([
    ['the node has another address now', { hostIP: '192.0.2.9' }, { ip: '192.0.2.9', formerIp: '192.0.2.1' }],
    [
      'its first address is of the other family',
      { hostIP: '2001:db8::9', hostIPs: [{ ip: '2001:db8::9' }, { ip: '192.0.2.9' }] },
      { ip: '192.0.2.9', formerIp: '192.0.2.1' },
    ],
    ['it has none of this family', { hostIP: '2001:db8::9' }, { ip: '192.0.2.1' }],
    ['it has the same', { hostIP: '192.0.2.1' }, { ip: '192.0.2.1' }],
  ])('has the address of its node: %s', (_, status, addresses) => {
    const pod = { podIP: '192.0.2.1', phase: 'Running', ...status }
    expect(view({ nodeName: 'n1', hostNetwork: true }, pod)).toEqual({ name: 's1', node: 'n1', state: 'ready', ...addresses })
    expect(view({ nodeName: 'n1' }, pod)?.ip).toBe('192.0.2.1')
  })
  test.each([
    ['quay.io/metallb/speaker:v0.13.9', 'METALLB_HOST', true],
    ['mirror.example/lb:1', 'METALLB_HOST', true],
    ['mirror.example/metallb:1', 'CLARION_STATE_DIR', undefined],
    ['localhost/clarion:0.1.0', 'METALLB_HOST', undefined],
  ])('with the image %s and the variable %s is MetalLB’s: %s', (image, name, isMetalLB) => {
    const spec = { nodeName: 'n1', containers: [{ name: 'speaker', image, env: [{ name }] }] }
    expect(view(spec, { podIP: '192.0.2.1' })?.isMetalLB).toBe(isMetalLB)
  })
  test.each([
    ['7947', 7947],
    ['', undefined],
    ['70000', undefined],
    ['gossip', undefined],
  ])('with METALLB_ML_BIND_PORT=%j has the gossip port %j', (value, port) => {
    const env = [
      { name: 'METALLB_ML_BIND_ADDR', valueFrom: {} },
      { name: 'METALLB_ML_BIND_PORT', value },
    ]
    expect(view({ nodeName: 'n1', containers: [{}, { env }] }, { podIP: '192.0.2.1' })?.gossipPort).toBe(port)
  })
  test.each([
    [{ args: ['--ml-bindport=7001'] }, 7001],
    [{ args: ['--ml-bindport=1', '-ml-bindport', '7002', '--port=7472'] }, 7002],
    [{ command: ['/speaker', '--ml-bindport=$(PORT)'] }, 7003],
    [{ args: ['--port=7472'] }, 7947],
  ])('with %j beside the variable has the gossip port %d', (words, port) => {
    const env = [
      { name: 'METALLB_ML_BIND_PORT', value: '7947' },
      { name: 'PORT', value: '7003' },
    ]
    expect(view({ nodeName: 'n1', containers: [{ ...words, env }] }, { podIP: '192.0.2.1' })?.gossipPort).toBe(port)
  })
  test('is starting until it is ready, and terminating from its deletion on', () => {
    const status = (ready: string) => ({ podIP: '192.0.2.1', conditions: [{ type: 'Ready', status: ready }] })
    const metadata = { name: 's1', deletionTimestamp: '2026-01-01T00:00:00Z' }
    const states = [
      view({ nodeName: 'n1' }, status('False')),
      view({ nodeName: 'n1' }, status('True')),
      viewSpeakerPod(podSchema.parse({ metadata, spec: { nodeName: 'n1' }, status: status('True') })),
    ].map((pod) => pod?.state)
    expect(states).toEqual(['starting', 'ready', 'terminating'])
  })
  test.each([
    [{}, { podIP: '192.0.2.1' }],
    [{ nodeName: 'n1' }, {}],
    [{ nodeName: 'n1' }, { podIP: 'soon' }],
    [{ nodeName: 'n1' }, { podIP: '192.0.2.1', phase: 'Failed' }],
    [{ nodeName: 'n1' }, { podIP: '192.0.2.1', phase: 'Succeeded' }],
  ])('%j %j is none', (spec, status) => expect(view(spec, status)).toBeUndefined())
})

describe('the gossip secret', () => {
  const view = (object: object) => viewGossipSecret(secretSchema.parse({ metadata: { name: 'memberlist' }, ...object }))
  test.each([
    [{ data: { secretkey: 'QUJD' } }, [0x41, 0x42, 0x43]],
    [{ data: { secretkey: '77u//wDDKA==' } }, [0xef, 0xbb, 0xbf, 0xff, 0, 0xc3, 0x28]], // a byte-order mark, and invalid UTF-8
    [{ stringData: { secretkey: 'xyz' } }, [0x78, 0x79, 0x7a]],
    [{ data: { secretkey: 'QUJD' }, stringData: { secretkey: 'é' } }, [0xc3, 0xa9]],
  ])('of %j', (object, bytes) => expect(view(object)).toEqual(Uint8Array.from(bytes)))
  test.each([{ data: { other: 7 } }, {}])('%j has none', (object) => expect(view(object)).toBeUndefined())

  test('a fault does not show it', () => {
    const { error } = secretSchema.safeParse({ metadata: { name: 'memberlist' }, data: { secretkey: 'not base64!' } })
    expect(error?.issues).toHaveLength(1)
    expect(JSON.stringify(error?.issues)).not.toContain('not base64')
  })
})

describe('config objects', () => {
  const metadata = { name: 'x', namespace: 'metallb-system', labels: { tier: 'a' } }
  test('a pool gets the defaults of its CRD', () => {
    expect(viewConfig(ipAddressPoolSchema.parse({ metadata, spec: { addresses: ['192.0.2.0/24'] } }))).toEqual({
      name: 'x',
      labels: new Map([['tier', 'a']]),
      spec: { addresses: ['192.0.2.0/24'], autoAssign: true, avoidBuggyIPs: false },
    })
  })
  test('only our annotations of a pool are kept', () => {
    const annotations = { 'clarion.dev/order': 'lowest', 'clarion.dev/rest-released': '24h', 'kubectl.kubernetes.io/x': 'much' }
    const view = viewConfig(ipAddressPoolSchema.parse({ metadata: { ...metadata, annotations }, spec: { addresses: [] } }))
    expect(view.annotations).toEqual({ 'clarion.dev/order': 'lowest', 'clarion.dev/rest-released': '24h' })
    expect(viewConfig(ipAddressPoolSchema.parse({ metadata, spec: { addresses: [] } }))).not.toHaveProperty('annotations')
  })
  test('a pin is passed on unchanged', () => {
    const serviceAllocation = { priority: 5, namespaces: ['t1'] }
    const spec = { addresses: [], autoAssign: false, avoidBuggyIPs: true, serviceAllocation }
    expect(viewConfig(ipAddressPoolSchema.parse({ metadata, spec })).spec).toEqual(spec)
  })
  test('an advertisement without a spec', () => {
    expect(viewConfig(l2AdvertisementSchema.parse({ metadata })).spec).toEqual({
      ipAddressPools: [],
      ipAddressPoolSelectors: [],
      nodeSelectors: [],
      serviceSelectors: [],
      interfaces: [],
    })
  })
  test('an advertisement with selectors', () => {
    const nodeSelectors = [{ matchLabels: { zone: 'a' } }, { matchExpressions: [{ key: 'k', operator: 'In', values: ['v'] }] }]
    expect(viewConfig(l2AdvertisementSchema.parse({ metadata, spec: { nodeSelectors } })).spec.nodeSelectors).toEqual(
      nodeSelectors,
    )
  })
})

describe('a claim', () => {
  const claim = (name: string, address: string) =>
    viewClaim(
      addressClaimSchema.parse({
        metadata: { name, uid: 'c1', resourceVersion: '3' },
        spec: { address, pool: 'p', holders: [{ namespace: 'web', name: 'shop', uid: 'u1' }] },
        status: { phase: 'Releasing' },
      }),
    )
  test.each([
    ['192.0.2.10', 'v4-192-0-2-10'],
    ['2001:db8::a', 'v6-20010db800000000000000000000000a'],
  ])('of %s is named %s', (address, name) => {
    expect(claim(name, address)).toEqual({
      address,
      pool: 'p',
      sharing: undefined,
      holders: [{ service: 'web/shop', uid: 'u1', ports: [] }],
      phase: 'Releasing',
      uid: 'c1',
      resourceVersion: '3',
    })
    expect(parseIp(address)).toBeDefined()
    expect(claimName(parseIp(address) ?? fail(address))).toBe(name)
  })
  test('several Services hold it: each has its ports, and may be leaving', () => {
    const holder = (name: string, more: object) => ({ namespace: 'web', name, uid: `u-${name}`, ...more })
    const tcp = (port: number) => ({ protocol: 'TCP', port })
    const sharing = { key: 'k', backend: 'app=web' }
    const holders = [holder('a', { ports: [tcp(80), tcp(443)] }), holder('b', { ports: [tcp(53)], releasing: '7' })]
    const spec = { address: '192.0.2.10', pool: 'p', sharing, holders }
    const metadata = { name: 'v4-192-0-2-10' }
    expect(viewClaim(addressClaimSchema.parse({ metadata, spec, status: { phase: 'Assigned' } }))).toMatchObject({
      sharing,
      holders: [
        { service: 'web/a', uid: 'u-a', ports: ['TCP/443', 'TCP/80'] },
        { service: 'web/b', uid: 'u-b', ports: ['TCP/53'], releasing: '7' },
      ],
    })
  })
  test('of an earlier release lacks the text for kubectl, and a change adds it', () => {
    const holders = [
      { service: 'web/a', uid: 'u-a', ports: [] },
      ...['b', 'c', 'd', 'e'].map((name) => ({ service: `web/${name}`, uid: name, ports: [] })),
    ]
    const read = (spec: unknown) => {
      const claim = addressClaimSchema.parse({ metadata: { name: 'v4-192-0-2-10' }, spec, status: { phase: 'Assigned' } })
      return { view: viewClaim(claim), text: claim.spec.holders[0]?.allHolders }
    }
    const old = read({ address: '192.0.2.10', pool: 'p', holders: [{ namespace: 'web', name: 'a', uid: 'u-a' }] })
    expect(old.view).toMatchObject({ isIncomplete: true })
    const patch = holdersPatch(old.view as ClaimView, { pool: 'p', sharing: undefined, holders }, 0)
    const now = read({ address: '192.0.2.10', ...(patch.spec as object), sharing: undefined })
    expect(now.text).toBe('web/a, web/b, web/c, web/d and 1 more')
    expect(now.view).not.toHaveProperty('isIncomplete')
  })
  test('a resting one has no holder, and rests for its last one; without an end it is over', () => {
    const metadata = { name: 'v4-192-0-2-10' }
    const spec = { address: '192.0.2.10', pool: 'p' }
    const status = { phase: 'Resting', since: '2026-05-27T10:00:00Z' }
    const view = (more: object) => viewClaim(addressClaimSchema.parse({ metadata, spec, status: { ...status, ...more } }))
    const [since, until] = [Date.UTC(2026, 4, 27, 10), Date.UTC(2026, 4, 28, 10)]
    const resting = { restingFor: { namespace: 'web', name: 'shop' }, restsUntil: '2026-05-28T10:00:00Z' }
    expect(view(resting)).toMatchObject({ phase: 'Resting', holders: [], cooldown: { for: 'web/shop', since, until } })
    expect(view({})).toMatchObject({ cooldown: { for: undefined, since, until: 0 } })
  })
  test('under another name is invalid', () => expect(claim('v4-192-0-2-11', '192.0.2.10')).toHaveProperty('invalid'))
  test('without an address is invalid', () => expect(claim('v4-192-0-2-11', '192.0.2')).toHaveProperty('invalid'))
})

function fail(what: string): never {
  throw new Error(what)
}
