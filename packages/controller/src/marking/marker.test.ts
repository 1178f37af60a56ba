import { DONE, refuse } from '@clarion/cluster'
import type { MarkingFacts, ProbeAnswer } from '@clarion/core'
import type { Ip } from '@clarion/inet'
import type { WorkloadList } from '@clarion/kube/marking'
import { expect, test } from '@jest/globals'
import fc from 'fast-check'
import { virtualClock } from 'memberlist-ts'
import { controllerMetrics } from '../metrics.ts'
import { Marker } from './marker.ts'

const metrics = controllerMetrics('test')
const NODES = ['n1', 'n2', 'n3', 'n4', 'n5', 'n6']
const WEB = { isLoadBalancer: true, loadBalancerClass: undefined, onlyLocalEndpoints: false }

/** n3 is dead. Each node has one pod of a Service; the pod and the node's address have the name of the node. */
const DEATH = {
  reports: { n1: ['n3'], n2: ['n3'] } as Readonly<Record<string, readonly string[]>>,
  answers: { n3: 'silent' } as Readonly<Record<string, ProbeAnswer>>,
  unready: [] as readonly string[],
  leaving: [] as readonly string[],
  speakers: NODES,
  notReady: false,
  /** Other nodes that Kubernetes has given up. */
  inRepair: [] as readonly string[],
  workloads: { workloads: [] } as WorkloadList,
  readMs: 0,
  podsPerNode: 1,
  isStale: false,
  outcome: DONE,
}

const N4_DEAD: Partial<typeof DEATH> = { reports: { n1: ['n4'], n2: ['n4'] }, answers: { n4: 'silent' } }

function factsOf({ reports, unready, leaving, speakers, notReady, inRepair, isStale, podsPerNode }: typeof DEATH): MarkingFacts {
  const backends = NODES.flatMap((node) =>
    Array.from({ length: node === 'n3' ? podsPerNode : 1 }, (_, i) => ({
      node,
      pod: { namespace: 'shop', name: node, uid: `${node} ${i}` },
      isReady: !unready.includes(node),
    })),
  )
  return {
    reports: new Map(Object.entries(reports)),
    speakers: new Map(
      speakers.map((node) => [node, { node, ip: node as Ip, state: leaving.includes(node) ? 'terminating' : 'ready' }]),
    ),
    nodes: new Map([['n3', { notReady }], ...inRepair.map((node) => [node, { notReady: true }] as const)]),
    services: new Map([['shop/web', WEB]]),
    applicationServices: new Map(),
    slices: new Map([['web', { service: 'shop/web', ports: ['IPv4/'], backends }]]),
    isStale,
  }
}

/** It begins with a calm moment, in which the nodes give these answers. */
async function begin(namespaces: readonly string[] = [], answers: typeof DEATH.answers = {}) {
  const clock = virtualClock()
  const seen = { writes: [] as string[], reasons: [] as unknown[], probes: 0, reads: 0, blocked: [] as readonly string[] }
  let world = DEATH
  let notify = () => {}
  const note = (_: string, fields: Readonly<Record<string, unknown>> = {}) =>
    void (fields.reason && seen.reasons.push(fields.reason))
  metrics.registry.resetMetrics()
  const marker = new Marker({
    lbClass: undefined,
    namespaces,
    clusterIpNamespaces: [],
    clock,
    metrics,
    log: { debug: note, info: note, warn: note, error: note },
    probe(host, _, withinMs) {
      const answer = world.answers[host] ?? 'accepted'
      seen.probes++
      return new Promise((resolve) => clock.after(answer === 'silent' ? withinMs : 1, () => resolve(answer)))
    },
    port: {
      facts: () => factsOf(world),
      open(onChange) {
        notify = onChange
      },
      async listWorkloads() {
        seen.reads++
        if (world.readMs > 0) await new Promise<void>((resolve) => clock.after(world.readMs, resolve))
        return world.workloads
      },
      async mark({ name }) {
        seen.writes.push(name)
        return world.outcome
      },
      close() {},
    },
  })
  marker.onBlocked((nodes) => {
    seen.blocked = nodes
  })
  /** Returns the pods whose mark was written in this time. */
  const play = async (ms: number, change: Partial<typeof DEATH> = {}) => {
    world = { ...world, ...change }
    notify()
    await clock.pass(ms)
    return seen.writes.splice(0)
  }
  await play(1_100, { reports: {}, answers })
  world = DEATH
  seen.probes = 0
  return { play, seen, marker }
}

test('a pod is marked once, after a round of probes, and the metrics count it', async () => {
  const { play } = await begin(['shop'])
  expect(await play(750)).toEqual([])
  expect(await play(50)).toEqual(['n3'])
  expect(await play(30_000)).toEqual([])
  const text = await metrics.registry.metrics()
  expect(text.match(/^clarion_lost_node.* [^0]\d*$/gm)).toEqual([
    'clarion_lost_node_verdicts_total{verdict="Dead"} 1',
    'clarion_lost_node_pods_total{result="Marked"} 1',
  ])
})

test.each<[string, Partial<typeof DEATH>]>([
  ['NodeAnswers', { answers: {} }],
  ['NodeAnswers', { answers: { n3: 'refused' } }],
  ['ReportersUnreachable', { answers: { n3: 'silent', n2: 'silent' } }],
  ['ReportersUnreachable', { answers: { n3: 'silent', n2: 'refused' } }],
  ['TooFewReports', { reports: { n1: ['n3'] } }],
  ['FactsStale', { isStale: true }],
  ['WorkloadsUnread', { workloads: { failure: 'forbidden' } }],
  ['WorkloadUpdating', { workloads: { workloads: [{ kind: 'StatefulSet', name: 'n3', isUpdating: true }] } }],
  ['LastEndpoint', { unready: ['n1', 'n2', 'n4', 'n5', 'n6'] }],
])('%s is logged once, and spares the pod while it lasts: %j', async (reason, change) => {
  const { play, seen } = await begin()
  expect(await play(10_000, change)).toEqual([])
  expect(seen.reasons).toEqual([reason])
  expect(await play(2_600, DEATH)).toEqual(['n3'])
})

const THREE_REPORTED = { n1: ['n3', 'n4'], n2: ['n3', 'n5'] }

test('each of too many reported nodes gets its reason once, and the pod is spared while that lasts', async () => {
  const { play, seen } = await begin()
  expect(await play(10_000, { reports: THREE_REPORTED })).toEqual([])
  expect(seen.reasons).toEqual(['TooManyLost', 'TooFewReports', 'TooFewReports'])
  expect(await play(2_600, DEATH)).toEqual(['n3'])
})

test.each([
  ['n4', ['n3']],
  ['n3', []],
])('only other speakers that leave with notice do not count among too many: %s', async (node, marks) => {
  const { play } = await begin()
  expect(await play(1_100, { reports: THREE_REPORTED, leaving: [node] })).toEqual(marks)
})

test.each([
  [5, ['n5'], ['n3']],
  [5, [], []],
  [4, ['n4'], ['n3']],
])('among %i nodes the last one is reported too, and %j are off for repair: %j is marked', async (count, inRepair, marks) => {
  const { play } = await begin()
  const lost = ['n3', `n${count}`]
  expect(await play(1_100, { speakers: NODES.slice(0, count), reports: { n1: lost, n2: lost }, inRepair })).toEqual(marks)
})

test('nodes in repair do not make a large fault look small', async () => {
  const { play } = await begin()
  const lost = ['n3', 'n4', 'n5']
  expect(await play(1_100, { reports: { n1: lost, n2: lost }, inRepair: ['n5'] })).toEqual([])
})

test('workloads are read only for a pod to mark, and nothing is marked if the node returns meanwhile', async () => {
  const { play, seen } = await begin()
  await play(5_000, { unready: ['n1', 'n2', 'n4', 'n5', 'n6'] })
  expect(seen.reads).toBe(0)
  await play(1_500, { ...DEATH, readMs: 3_000 })
  expect([await play(5_000, { reports: {} }), seen.reads]).toEqual([[], 1])
})

test('a second report that is a second late begins the probes at once, without a warning', async () => {
  const { play, seen } = await begin()
  await play(1_100, { reports: { n1: ['n3'] } })
  expect([await play(800, DEATH), await play(5_000), seen.reasons]).toEqual([['n3'], [], []])
})

test('a node that has never answered is spared, until it has answered in calm times', async () => {
  const { play, seen } = await begin([], { n3: 'silent' })
  expect([await play(5_000), seen.reasons]).toEqual([[], ['UnreachableBefore']])
  await play(10_000, { reports: {}, answers: {} })
  expect(await play(1_100, DEATH)).toEqual(['n3'])
})

test.each([
  [20_000, ['n3']],
  [30_000, []],
])('a node that is silent for %i ms before its reports come has the marks %j', async (ms, marks) => {
  const { play } = await begin()
  await play(ms, { reports: {} })
  expect(await play(5_000, DEATH)).toEqual(marks)
})

test('a pod outside the listed namespaces is spared', async () => {
  const { play, seen } = await begin(['blog'])
  expect([await play(5_000), seen.reasons]).toEqual([[], ['NamespaceNotListed']])
})

test.each<[string, Partial<typeof DEATH>]>([
  ['one report', { reports: { n1: ['n3', 'n3'] } }],
  ['a second report of a node without a speaker', { reports: { n1: ['n3'], gone: ['n3'] } }],
  ['a node that Kubernetes has given up', { notReady: true }],
])('nothing is probed after %s', async (_, change) => {
  const { play, seen } = await begin()
  expect([await play(5_000, change), seen.probes]).toEqual([[], 0])
})

test.each<[string, Partial<typeof DEATH>]>([
  ['a report is withdrawn', { reports: { n1: ['n3'] } }],
  ['the node answers the last try', { answers: {} }],
  ['the controller is cut off', { answers: { n1: 'silent', n2: 'silent', n3: 'silent' } }],
  ['more nodes are reported', { reports: { n1: ['n3', 'n4', 'n5'], n2: ['n3'] } }],
])('nothing is marked if, during the probes, %s', async (_, change) => {
  const { play } = await begin()
  await play(400)
  expect(await play(5_000, change)).toEqual([])
})

test('a controller that stops during the probes marks nothing', async () => {
  const { play, marker } = await begin()
  await play(400)
  marker.stop()
  expect(await play(5_000)).toEqual([])
})

test('a node gets at most 500 writes in ten minutes', async () => {
  const { play, seen } = await begin()
  expect(await play(60_000, { outcome: refuse('Unavailable', 'away'), podsPerNode: 110 })).toHaveLength(500)
  expect(new Set(seen.reasons)).toEqual(new Set(['WriteFailed', 'TooManyWrites']))
  expect(await play(540_000, { outcome: DONE })).toEqual([])
  expect(await play(3_000)).toHaveLength(110)
})

test('a marked pod is no remaining endpoint while its EndpointSlice lags, for at most 30 s', async () => {
  const { play } = await begin()
  expect(await play(1_100, { unready: ['n1', 'n2', 'n5', 'n6'] })).toEqual(['n3'])
  expect(await play(28_000, N4_DEAD)).toEqual([])
  expect(await play(4_000)).toEqual(['n4'])
})

test('a marked pod is a remaining endpoint again once it has left its EndpointSlice and returned', async () => {
  const { play } = await begin()
  const unready = ['n1', 'n2', 'n5', 'n6']
  expect(await play(1_100, { unready })).toEqual(['n3'])
  await play(1_000, { reports: {}, unready: [...unready, 'n3'] })
  expect(await play(1_100, { ...N4_DEAD, unready })).toEqual(['n4'])
})

test('a failed write is repeated after the next probes', async () => {
  const { play, seen } = await begin()
  expect(await play(3_000, { outcome: refuse('Unavailable', 'away') })).toEqual(['n3', 'n3'])
  expect(await play(10_000, DEATH)).toEqual(['n3'])
  expect(seen.reasons).toEqual(['WriteFailed'])
})

test.each([
  ['this', []],
  ['another', ['n3']],
])('a node is spared for ten minutes if its kubelet undoes the mark of %s controller', async (_, unready) => {
  const { play, seen } = await begin()
  await play(1_100, { unready })
  await play(100, { unready: ['n3'] })
  expect([await play(5_000, { unready: [] }), seen.reasons]).toEqual([[], ['MarkUndone']])
  await play(585_000, { reports: {}, answers: {} })
  expect(await play(9_000, DEATH)).toEqual([])
  expect(await play(4_000)).toEqual(['n3'])
})

test('a node whose pod gets ready after the reports have ended is marked at its next loss', async () => {
  const { play } = await begin()
  await play(1_100)
  await play(100, { unready: ['n3'] })
  await play(100, { reports: {} })
  expect(await play(1_100, DEATH)).toEqual(['n3'])
})

test('the marks are those of a plain count, for any reports and answers', async () => {
  const forEachNode = <T>(value: fc.Arbitrary<T>) => fc.record(Object.fromEntries(NODES.map((node) => [node, value])))
  const anyReports = forEachNode(fc.array(fc.constantFrom<string>('n1', 'n1', 'n1', 'n2', 'n2', 'n3'), { maxLength: 2 }))
  const anyAnswers = forEachNode(fc.constantFrom<ProbeAnswer>('accepted', 'accepted', 'accepted', 'refused', 'silent', 'silent'))
  let marks = 0
  await fc.assert(
    fc.asyncProperty(anyReports, anyAnswers, async (reports, answers) => {
      const by = (node: string) => NODES.filter((reporter) => reports[reporter]?.includes(node))
      const reported = NODES.filter((node) => by(node).length > 1 || by(node).some((reporter) => by(reporter).length < 2))
      const dead = NODES.filter(
        (node) => answers[node] === 'silent' && by(node).filter((one) => answers[one] === 'accepted').length > 1,
      )
      const written = await (await begin()).play(1_100, { reports, answers })
      marks += written.length
      expect(written.sort()).toEqual(reported.length > 2 ? [] : dead)
    }),
    { numRuns: 500 },
  )
  expect(marks).toBeGreaterThan(5)
})

test.each<[string, readonly string[], Partial<typeof DEATH>]>([
  ['a firewall drops', ['n3'], { reports: {} }],
  ['a firewall rejects', ['n3'], { reports: {}, answers: { n3: 'refused' } }],
  ['one probe was lost', [], { reports: {}, answers: {} }],
  ['a speaker misses the node', [], { reports: { n1: ['n3'] } }],
  ['the node is not ready', [], { reports: {}, notReady: true }],
])('probes in calm times: if %s, the blocked nodes are %j', async (_, blocked, change) => {
  const { play, seen } = await begin([], { n3: 'silent' })
  expect(seen.blocked).toEqual([])
  await play(31_000, change)
  expect(seen.blocked).toEqual(blocked)
  await play(10_000, { answers: {} })
  expect(seen.blocked).toEqual([])
})

test('no node stays blocked when all speakers are gone', async () => {
  const { play, seen } = await begin([], { n3: 'silent' })
  await play(31_000, { reports: {} })
  expect(seen.blocked).toEqual(['n3'])
  await play(11_000, { speakers: [] })
  expect(seen.blocked).toEqual([])
})

test('a single report does not hide that the node has been unreachable for long', async () => {
  const { play, seen } = await begin()
  await play(60_000, { reports: { n1: ['n3'] }, answers: { n3: 'silent' } })
  expect([await play(5_000, DEATH), seen.reasons.at(-1)]).toEqual([[], 'UnreachableBefore'])
})
