import type { ConditionView, ServiceView, WriteCondition, WriteStatus } from '@clarion/core'
import { parseIp } from '@clarion/inet'
import { describe, expect, test } from '@jest/globals'
import { parseAs } from '../fields.ts'
import { at, mergePatch } from '../plain.ts'
import {
  conditionPatch,
  deprecatedKeys,
  forcedStatusPatch,
  mergeConditions,
  RELEASED_AT,
  serviceSchema,
  viewRequest,
  viewService,
} from './service.ts'

const view = (spec: object, more: object = {}) =>
  viewService(serviceSchema.parse({ metadata: { name: 'shop', namespace: 'web' }, spec, ...more }))

describe('a Service', () => {
  test('without optional fields gets the defaults of Kubernetes', () => {
    expect(view({})).toEqual({
      key: 'web/shop',
      namespace: 'web',
      name: 'shop',
      uid: '',
      resourceVersion: '0',
      created: 0,
      labels: new Map(),
      isLoadBalancer: false,
      loadBalancerClass: undefined,
      clusterFamilies: [],
      clusterIps: [],
      familyPolicy: 'SingleStack',
      primaryFamily: 'ipv4',
      ips: [],
      unreadableIps: [],
      allocatedFromPool: undefined,
      request: { ips: [], pool: undefined, reservation: undefined, fault: undefined },
      onlyLocalEndpoints: false,
      ports: [],
      sharingKey: '',
      backendKey: '',
      deprecatedAnnotations: [],
      assignedCondition: undefined,
      announcedCondition: undefined,
    })
  })

  test('with all fields', () => {
    const metadata = {
      name: 'shop',
      namespace: 'web',
      uid: 'u1',
      resourceVersion: '71',
      creationTimestamp: '2026-05-27T10:00:00Z',
      labels: { app: 'shop' },
      annotations: {
        'metallb.io/ip-allocated-from-pool': 'gold',
        'metallb.universe.tf/address-pool': 'gold',
        'metallb.io/allow-shared-ip': 'one',
      },
    }
    const spec = {
      type: 'LoadBalancer',
      loadBalancerClass: 'metallb',
      clusterIPs: ['2001:db8::1', '10.0.0.1'],
      ipFamilies: ['IPv6', 'IPv4'],
      ipFamilyPolicy: 'RequireDualStack',
      externalTrafficPolicy: 'Local',
      ports: [{ port: 80 }, { port: 53, protocol: 'UDP', targetPort: 'dns' }, { port: 80, nodePort: 30080 }],
      selector: { tier: 'front', app: 'shop' },
    }
    const status = {
      loadBalancer: {
        ingress: [{ ip: '2001:db8:a::1', ipMode: 'VIP' }, { hostname: 'x' }, { ip: '1.2.3' }, { ip: '192.0.2.1' }],
      },
    }
    expect(viewService(serviceSchema.parse({ metadata, spec, status }))).toEqual({
      key: 'web/shop',
      namespace: 'web',
      name: 'shop',
      uid: 'u1',
      resourceVersion: '71',
      created: Date.UTC(2026, 4, 27, 10),
      labels: new Map([['app', 'shop']]),
      isLoadBalancer: true,
      loadBalancerClass: 'metallb',
      clusterFamilies: ['ipv6', 'ipv4'],
      clusterIps: ['2001:db8::1', '10.0.0.1'],
      familyPolicy: 'RequireDualStack',
      hasHostname: true,
      primaryFamily: 'ipv6',
      ips: ['2001:db8:a::1', '192.0.2.1'],
      unreadableIps: ['1.2.3'],
      allocatedFromPool: 'gold',
      request: { ips: [], pool: 'gold', reservation: undefined, fault: undefined },
      onlyLocalEndpoints: true,
      ports: ['TCP/80', 'UDP/53'],
      sharingKey: 'one',
      backendKey: 'app=shop,tier=front',
      deprecatedAnnotations: ['metallb.universe.tf/address-pool'],
      assignedCondition: undefined,
      announcedCondition: undefined,
    })
  })

  test.each([
    [{}, ''],
    [{ 'metallb.universe.tf/allow-shared-ip': 'old' }, 'old'],
    [{ 'metallb.universe.tf/allow-shared-ip': 'old', 'metallb.io/allow-shared-ip': '' }, ''],
  ])('sharing key of %j', (annotations, key) => {
    expect(viewService(serviceSchema.parse({ metadata: { name: 'shop', annotations }, spec: {} })).sharingKey).toBe(key)
  })

  test('the backends count if only local ones are used', () => {
    expect(view({ selector: { app: 'shop' } }).backendKey).toBe('')
    expect(view({ selector: {}, externalTrafficPolicy: 'Local' }).backendKey).toBe('')
  })

  test.each([
    [{ clusterIP: '10.0.0.1' }, ['ipv4']],
    [{ clusterIP: 'None' }, []],
    [{ clusterIP: '10.0.0.1', clusterIPs: ['10.0.0.1', 'fd00::1'] }, ['ipv4', 'ipv6']],
  ])('cluster families of %j', (spec, families) => expect(view(spec).clusterFamilies).toEqual(families))

  test.each([
    [{ type: 'Loadbalancer' }, 'spec.type'],
    [{ clusterIPs: '10.0.0.1' }, 'spec.clusterIPs'],
    [{ ipFamilies: ['IPv5'] }, 'spec.ipFamilies.0'],
    [{ ipFamilyPolicy: 'DualStack' }, 'spec.ipFamilyPolicy'],
    [{ loadBalancerIP: 7 }, 'spec.loadBalancerIP'],
  ])('%j is no valid Service, because of %s', (spec, field) => {
    const result = serviceSchema.safeParse({ metadata: { name: 'shop' }, spec })
    expect(result.error?.issues.map(({ path }) => path.join('.'))).toEqual([field])
  })

  const ours = {
    type: 'clarion.dev/Announced',
    status: 'True',
    reason: 'Announced',
    message: 'm',
    lastTransitionTime: '2026-05-27T10:00:00Z',
  }
  const theirs = { ...ours, type: 'example.com/Theirs' }
  test.each([
    ['only ours is read', [theirs, ours], { status: 'True', reason: 'Announced', message: 'm' }],
    [
      'without a reason and a message',
      [{ ...ours, reason: undefined, message: undefined }],
      { status: 'True', reason: '', message: '' },
    ],
    ["another's", [theirs], undefined],
    ['without its time counts as none', [{ ...ours, lastTransitionTime: null }], undefined],
    ['with an unknown status counts as none', [{ ...ours, status: 'Perhaps' }], undefined],
  ])('of conditions: %s', (_, conditions, wanted) => {
    expect(view({}, { status: { conditions } }).announcedCondition).toEqual(wanted)
  })

  test.each(['../shop', 'a/b', '', '.', 'UP', 'a.b', `${'a'.repeat(64)}`])('%j is no name', (name) => {
    expect(serviceSchema.safeParse({ metadata: { name }, spec: {} }).success).toBe(false)
  })
})

const NEW = 'metallb.io/loadBalancerIPs'
const OLD = 'metallb.universe.tf/loadBalancerIPs'
const NEW_POOL = 'metallb.io/address-pool'
const OLD_POOL = 'metallb.universe.tf/address-pool'

function request(annotations: Record<string, string>, loadBalancerIP?: string) {
  return viewRequest(serviceSchema.parse({ metadata: { name: 'a', annotations }, spec: { loadBalancerIP } }))
}

test('a reservation by name, whatever else is requested', () => {
  const RESERVATION = 'clarion.dev/reservation'
  expect(request({ [RESERVATION]: 'web-vip' })).toEqual({ ips: [], pool: undefined, reservation: 'web-vip', fault: undefined })
  expect(request({ [RESERVATION]: '' }).reservation).toBeUndefined()
  expect(request({ [RESERVATION]: 'web-vip', [NEW]: 'x', [NEW_POOL]: 'gold' })).toMatchObject({
    pool: 'gold',
    reservation: 'web-vip',
  })
})

/** Keys, prefixes, precedence and sentences are MetalLB's (metallb-compatibility.md#requests). */
describe('the request of a Service', () => {
  test.each([
    ['nothing', {}, undefined, [], undefined, undefined],
    ['one address', { [NEW]: '192.0.2.7' }, undefined, ['192.0.2.7'], undefined, undefined],
    [
      'two, with spaces, in the order written',
      { [NEW]: ' 2001:DB8::7 , 192.0.2.7 ' },
      undefined,
      ['2001:db8::7', '192.0.2.7'],
      undefined,
      undefined,
    ],
    ['by the old prefix', { [OLD]: '192.0.2.8' }, undefined, ['192.0.2.8'], undefined, undefined],
    ['by both: the new one counts', { [OLD]: '192.0.2.8', [NEW]: '192.0.2.7' }, undefined, ['192.0.2.7'], undefined, undefined],
    ['by both, the new one empty: it still counts', { [OLD]: '192.0.2.8', [NEW]: '' }, undefined, [], undefined, undefined],
    ['by the spec', {}, '192.0.2.9', ['192.0.2.9'], undefined, undefined],
    [
      'by the spec beside an empty annotation',
      { [NEW]: '', [OLD]: '192.0.2.8' },
      '192.0.2.9',
      ['192.0.2.9'],
      undefined,
      undefined,
    ],
    ['a pool', { [NEW_POOL]: 'gold' }, undefined, [], 'gold', undefined],
    ['a pool by the old prefix', { [OLD_POOL]: 'silver' }, undefined, [], 'silver', undefined],
    ['a pool, cancelled by an empty value', { [OLD_POOL]: 'silver', [NEW_POOL]: '' }, undefined, [], undefined, undefined],
    [
      'annotation and spec',
      { [NEW]: '192.0.2.7', [NEW_POOL]: 'gold' },
      '192.0.2.7',
      [],
      'gold',
      'service can not have both metallb.io/loadBalancerIPs and svc.Spec.LoadBalancerIP',
    ],
    [
      'the old annotation and spec',
      { [OLD]: '192.0.2.7' },
      '192.0.2.7',
      [],
      undefined,
      'service can not have both metallb.io/loadBalancerIPs and svc.Spec.LoadBalancerIP',
    ],
    ['no address', { [NEW]: 'not-an-ip' }, undefined, [], undefined, 'invalid metallb.io/loadBalancerIPs: "not-an-ip"'],
    [
      'one valid, one invalid',
      { [NEW]: '192.0.2.7,192.0.2.300' },
      undefined,
      [],
      undefined,
      'invalid metallb.io/loadBalancerIPs: "192.0.2.7,192.0.2.300"',
    ],
    ['a comma too many', { [NEW]: '192.0.2.7,' }, undefined, [], undefined, 'invalid metallb.io/loadBalancerIPs: "192.0.2.7,"'],
    ['only spaces', { [NEW]: ' ' }, undefined, [], undefined, 'invalid metallb.io/loadBalancerIPs: " "'],
    ['a spec without a valid address', {}, '192.0.2.07', [], undefined, 'invalid spec.loadBalancerIP "192.0.2.07"'],
  ])('%s', (_, annotations, loadBalancerIP, ips, pool, fault) => {
    expect(request(annotations, loadBalancerIP)).toEqual({ ips, pool, reservation: undefined, fault })
  })

  test('deprecated keys, in the order written', () => {
    expect(deprecatedKeys({ [OLD_POOL]: 'a', [NEW]: '', 'metallb.universe.tf.example/x': 'b', [OLD]: '' })).toEqual([
      OLD_POOL,
      'metallb.universe.tf.example/x',
      OLD,
    ])
  })
})

const NOW = Date.UTC(2026, 4, 27, 10, 11, 12, 345)
const SECONDS = '2026-05-27T10:11:12Z'
const about = { service: 'web/a', uid: 'u1', type: 'clarion.dev/Announced' } as const
const TRUE: ConditionView = { status: 'True', reason: 'Announced', message: 'announced from node n1 on eth0' }
const write: WriteCondition = { do: 'write-condition', ...about, ...TRUE }
const theirs = {
  type: 'example.com/Theirs',
  status: 'True',
  reason: 'x',
  message: '',
  lastTransitionTime: '2020-01-01T00:00:00Z',
}
const ours = { type: about.type, ...TRUE, lastTransitionTime: '2021-01-01T00:00:00Z' }
const patch = (effect: Parameters<typeof conditionPatch>[0], before?: ConditionView) =>
  conditionPatch(effect, { assignedCondition: undefined, announcedCondition: before }, NOW)
const object = (...conditions: (typeof theirs)[]) => ({ metadata: { name: 'a' }, status: { loadBalancer: {}, conditions } })

test('the patch has the uid and one condition, with its time only if the status changes', () => {
  const dated = { type: about.type, ...TRUE, lastTransitionTime: SECONDS }
  expect(patch(write)).toEqual({ metadata: { uid: 'u1' }, status: { conditions: [dated] } })
  expect(conditionPatch(write, undefined, NOW)).toEqual(patch(write))
  expect(patch(write, { ...TRUE, status: 'False' })).toEqual(patch(write))
  expect(patch(write, { ...TRUE, message: 'other' })).toEqual({
    metadata: { uid: 'u1' },
    status: { conditions: [{ type: about.type, ...TRUE }] },
  })
  expect(patch({ do: 'remove-condition', ...about })).toEqual({
    metadata: { uid: 'u1' },
    status: { conditions: [{ type: about.type, $patch: 'delete' }] },
  })
})

test('merged, conditions of others stay, and ours keeps its time while its status stays', () => {
  const after = mergeConditions(object(theirs, ours), patch({ ...write, message: 'node n2' }, TRUE))
  expect(after).toEqual({
    metadata: { name: 'a', uid: 'u1' },
    status: { loadBalancer: {}, conditions: [theirs, { ...ours, message: 'node n2' }] },
  })
  expect(mergeConditions(object(theirs), patch(write))).toMatchObject({
    status: { conditions: [theirs, { type: about.type, lastTransitionTime: SECONDS }] },
  })
  expect(mergeConditions({ metadata: {} }, patch(write))).toMatchObject({ status: { conditions: [{ type: about.type }] } })
})

test('removed, ours is gone, and an empty list with it', () => {
  const remove = patch({ do: 'remove-condition', ...about })
  expect(mergeConditions(object(ours, theirs), remove).status).toEqual({ loadBalancer: {}, conditions: [theirs] })
  expect(mergeConditions(object(ours), remove).status).toEqual({ loadBalancer: {} })
  expect(mergeConditions(object(theirs), remove).status).toEqual({ loadBalancer: {}, conditions: [theirs] })
})

const ip = parseIp('192.0.2.1')
const shownBy = (annotations: Record<string, string>, ips: readonly string[]) => ({
  metadata: { name: 'a', namespace: 'b', uid: 'u', resourceVersion: '7', annotations },
  spec: { type: 'LoadBalancer' },
  status: { loadBalancer: { ingress: ips.map((ip) => ({ ip })) } },
})
const viewOf = (value: unknown): ServiceView => {
  const read = parseAs(serviceSchema, value)
  if ('invalid' in read) throw new Error(read.invalid)
  return viewService(read.object)
}
const writing = (ips: WriteStatus['ips']): WriteStatus => ({
  do: 'write-status',
  service: 'b/a',
  uid: 'u',
  resourceVersion: '7',
  ips,
  pool: ips.length === 0 ? undefined : 'web',
})

describe('a status that is cleared', () => {
  const shown = [
    ['an address', shownBy({}, ['192.0.2.1']), false],
    ['an unreadable address', shownBy({}, ['everywhere']), false],
    ['a pool', shownBy({ 'metallb.io/ip-allocated-from-pool': 'web' }, []), false],
    ['nothing', shownBy({}, []), true],
    ['only an older mark', shownBy({ [RELEASED_AT]: '5' }, []), true],
  ] as const

  test.each(shown)('changes a Service that shows %s', (_, before, marked) => {
    const patch = forcedStatusPatch(writing([]), viewOf(before))
    expect(mergePatch(before, patch)).not.toEqual(before)
    expect(at(patch, 'metadata', 'annotations', RELEASED_AT)).toBe(marked ? '7' : null)
  })

  test('is marked if the present status is unknown', () => {
    expect(at(forcedStatusPatch(writing([]), undefined), 'metadata', 'annotations', RELEASED_AT)).toBe('7')
    const newer = { ...viewOf(shownBy({}, ['192.0.2.1'])), resourceVersion: '8' }
    expect(at(forcedStatusPatch(writing([]), newer), 'metadata', 'annotations', RELEASED_AT)).toBe('7')
  })
})

test('an address takes the mark away', () => {
  if (ip === undefined) throw new Error('no address')
  const before = shownBy({ [RELEASED_AT]: '5' }, [])
  const after = mergePatch(before, forcedStatusPatch(writing([ip]), viewOf(before)))
  expect(at(after, 'metadata', 'annotations')).toEqual({ 'metallb.io/ip-allocated-from-pool': 'web' })
})

describe('a status that does not change', () => {
  if (ip === undefined) throw new Error('no address')
  const before = shownBy({ 'metallb.io/ip-allocated-from-pool': 'web' }, ['192.0.2.1'])

  test('is marked: it is written because a claim on another address goes', () => {
    const patch = forcedStatusPatch(writing([ip]), viewOf(before))
    expect(at(patch, 'metadata', 'annotations', RELEASED_AT)).toBe('7')
    expect(mergePatch(before, patch)).not.toEqual(before)
  })

  test('is not marked if only the pool changes', () => {
    const patch = forcedStatusPatch({ ...writing([ip]), pool: 'renamed' }, viewOf(before))
    expect(at(patch, 'metadata', 'annotations', RELEASED_AT)).toBe(null)
  })
})
