import { expect, test } from '@jest/globals'
import fc from 'fast-check'
import { choosePods } from './choose-pods.ts'
import type { BackendSlice, MarkingFacts } from './facts.ts'

const OURS = { isLoadBalancer: true, loadBalancerClass: undefined as string | undefined, onlyLocalEndpoints: false }
const services: MarkingFacts['services'] = new Map([
  ['ours', OURS],
  ['local', { ...OURS, onlyLocalEndpoints: true }],
  ['former', { ...OURS, isLoadBalancer: false }],
  ['foreign', { ...OURS, loadBalancerClass: 'other' }],
])
const APPLICATIONS = new Map([
  ['ours', { isClusterIp: false, hasInterchangeablePods: true }],
  ['local', { isClusterIp: false, hasInterchangeablePods: true }],
  ['former', { isClusterIp: false, hasInterchangeablePods: true }],
  ['foreign', { isClusterIp: false, hasInterchangeablePods: false }],
  ['cluster-ip', { isClusterIp: true, hasInterchangeablePods: true }],
  ['headless', { isClusterIp: true, hasInterchangeablePods: false }],
])
const DEAD = ['n1', 'n2']
const PODS = ['n1', 'n1', 'n2', 'n3', 'n4', undefined].map((node, i) => ({
  node,
  pod: { namespace: 'shop', name: `p${i}`, uid: `p${i}` },
}))

const anySlices = fc.array(
  fc.record({
    service: fc.constantFrom('ours', 'ours', 'cluster-ip', 'cluster-ip', 'headless', 'unknown', ...services.keys()),
    ports: fc.subarray(['IPv4/http', 'IPv4/dns', 'IPv6/http'], { minLength: 1 }),
    backends: fc.array(fc.tuple(fc.constantFrom(...PODS), fc.nat(3)).map(([pod, n]) => ({ ...pod, isReady: n > 0 }))),
  }),
  { maxLength: 5 },
)

function mark(slices: readonly BackendSlice[], node: string, isListed = false): readonly string[] {
  const none = new Map<string, never>()
  const applicationServices = isListed ? APPLICATIONS : none
  const facts = { services, slices: new Map(Object.entries(slices)), reports: none, speakers: none, nodes: none, isStale: false }
  const scope = { lbClass: undefined, namespaces: isListed ? ['ingress'] : [], clusterIpNamespaces: isListed ? ['shop'] : [] }
  const choices = choosePods(node, new Set(DEAD), { ...facts, applicationServices }, scope)
  return choices.flatMap(({ pod, spared }) => (spared === undefined ? pod.uid : [])).sort()
}

/** Returns one row for each ready endpoint on each port, as kube-proxy has them. */
const rowsOf = (slices: readonly BackendSlice[]) =>
  slices.flatMap(({ service, ports, backends }) =>
    ports.flatMap((port) =>
      backends.flatMap(({ node = '', pod, isReady }) => (isReady ? { service, port, node, uid: pod?.uid ?? '' } : [])),
    ),
  )

test.each([false, true])('the choice is that of a search through all endpoints, with ClusterIP Services: %s', (isListed) => {
  let marks = 0
  fc.assert(
    fc.property(anySlices, (slices) => {
      const rows = rowsOf(slices)
      const expected = ['p0', 'p1'].filter((uid) => {
        const own = rows.filter((row) => row.uid === uid)
        const isReplaced = own.every((a) =>
          rows.some((b) => b.service === a.service && b.port === a.port && !DEAD.includes(b.node)),
        )
        const isBehind = (...names: readonly string[]) => own.some(({ service }) => names.includes(service))
        const isApplication = isListed && isBehind('cluster-ip') && !isBehind('headless', 'foreign', 'unknown')
        return isReplaced && (isBehind('ours') || isApplication)
      })
      marks += expected.length
      expect(mark(slices, 'n1', isListed)).toEqual(expected)
    }),
    { numRuns: 1_000 },
  )
  expect(marks).toBeGreaterThan(50)
})

test('two controllers that mark two nodes at the same moment leave every port of every Service an endpoint', () => {
  fc.assert(
    fc.property(anySlices, fc.boolean(), (slices, isListed) => {
      const servedWithout = (uids: readonly string[]) =>
        new Set(rowsOf(slices).flatMap(({ service, port, uid }) => (uids.includes(uid) ? [] : `${service} ${port}`)))
      expect(servedWithout(DEAD.flatMap((node) => mark(slices, node, isListed)))).toEqual(servedWithout([]))
    }),
    { numRuns: 1_000 },
  )
})
