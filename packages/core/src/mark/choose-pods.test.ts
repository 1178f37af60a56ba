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
const DEAD = ['n1', 'n2']
const PODS = ['n1', 'n1', 'n2', 'n3', 'n4', undefined].map((node, i) => ({
  node,
  pod: { namespace: 'shop', name: `p${i}`, uid: `p${i}` },
}))

const anySlices = fc.array(
  fc.record({
    service: fc.constantFrom('ours', 'ours', 'cluster-ip', ...services.keys()),
    ports: fc.subarray(['IPv4/http', 'IPv4/dns', 'IPv6/http'], { minLength: 1 }),
    backends: fc.array(fc.tuple(fc.constantFrom(...PODS), fc.nat(3)).map(([pod, n]) => ({ ...pod, isReady: n > 0 }))),
  }),
  { maxLength: 5 },
)

function mark(slices: readonly BackendSlice[], node: string): readonly string[] {
  const none = new Map<string, never>()
  const facts = { services, slices: new Map(Object.entries(slices)), reports: none, speakers: none, nodes: none, isStale: false }
  const choices = choosePods(node, new Set(DEAD), facts, { lbClass: undefined, namespaces: [] })
  return choices.flatMap(({ pod, spared }) => (spared === undefined ? pod.uid : [])).sort()
}

/** Returns one row for each ready endpoint on each port, as kube-proxy has them. */
const rowsOf = (slices: readonly BackendSlice[]) =>
  slices.flatMap(({ service, ports, backends }) =>
    ports.flatMap((port) =>
      backends.flatMap(({ node = '', pod, isReady }) => (isReady ? { service, port, node, uid: pod?.uid ?? '' } : [])),
    ),
  )

test('the choice is that of a search through all endpoints', () => {
  let marks = 0
  fc.assert(
    fc.property(anySlices, (slices) => {
      const rows = rowsOf(slices)
      const expected = ['p0', 'p1'].filter((uid) => {
        const own = rows.filter((row) => row.uid === uid)
        const isReplaced = own.every((a) =>
          rows.some((b) => b.service === a.service && b.port === a.port && !DEAD.includes(b.node)),
        )
        return isReplaced && own.some(({ service }) => service === 'ours')
      })
      marks += expected.length
      expect(mark(slices, 'n1')).toEqual(expected)
    }),
    { numRuns: 1_000 },
  )
  expect(marks).toBeGreaterThan(100)
})

test('two controllers that mark two nodes at the same moment leave every port of every Service an endpoint', () => {
  fc.assert(
    fc.property(anySlices, (slices) => {
      const servedWithout = (uids: readonly string[]) =>
        new Set(rowsOf(slices).flatMap(({ service, port, uid }) => (uids.includes(uid) ? [] : `${service} ${port}`)))
      expect(servedWithout(DEAD.flatMap((node) => mark(slices, node)))).toEqual(servedWithout([]))
    }),
    { numRuns: 1_000 },
  )
})
