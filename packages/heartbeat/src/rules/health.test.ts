import { expect, test } from '@jest/globals'
import fc from 'fast-check'
import { Health } from './health.ts'
import { type Check, isHealthier } from './health-checks.ts'

const [FORWARDING, PROXY, VIEW] = ['ForwardingOff', 'ProxyUnhealthy', 'ClusterViewStale'] as const

function failing(...failed: readonly Check[]) {
  const health = new Health(true)
  health.setResults({ failed, lacksRules: false }, 0)
  return health
}

/** Returns a function that hears another node for some time, and returns the verdict. */
function watch(health: Health, lacksRules = false) {
  let now = 0
  return (ms: number, failed: readonly Check[], other: { passes?: number | undefined }) => {
    for (const end = now + ms; now < end; now += 100) {
      health.setResults({ failed, lacksRules }, now)
      health.compareWith(other, now)
    }
    return Object.values(health.evaluate(undefined, now) ?? {}).join(' ')
  }
}

test('no two nodes are each healthier than the other, and none is healthier than one without checks', () => {
  const anyNode = fc.record({ passes: fc.option(fc.nat(255), { nil: undefined }) })
  fc.assert(
    fc.property(
      anyNode,
      anyNode,
      (a, b) => !(isHealthier(a, b) && isHealthier(b, a)) && !isHealthier(a, {}) && !isHealthier({}, a),
    ),
  )
})

test.each([
  [[FORWARDING], [], 'ForwardingOff RanksLast'],
  [[FORWARDING, PROXY], [PROXY], 'ForwardingOff RanksLast'],
  [[FORWARDING, PROXY], [FORWARDING], 'ProxyUnhealthy RanksLast'],
  [[FORWARDING], [PROXY], 'ForwardingOff RanksLast'],
  [['OtherFamilyOff'], [], 'ForwardingOff RanksLast'],
  [['OtherFamilyOff'], [PROXY], 'ForwardingOff NoBetterNode'],
  [[PROXY], ['OtherFamilyOff'], 'ProxyUnhealthy NoBetterNode'],
  [[FORWARDING, 'OtherFamilyOff'], [PROXY, 'OtherFamilyOff'], 'ForwardingOff RanksLast'],
  [[PROXY, VIEW], [], 'ProxyUnhealthy RanksLast'],
  [[PROXY], [FORWARDING], 'ProxyUnhealthy NoBetterNode'],
  [[PROXY], [VIEW], 'ProxyUnhealthy NoBetterNode'],
  [[PROXY], [PROXY], 'ProxyUnhealthy NoBetterNode'],
  [[VIEW], [], 'ClusterViewStale ReportOnly'],
  [[], [PROXY], ''],
] as const)('a node that fails %j beside one that fails %j: %s', (ours, theirs, verdict) => {
  const health = failing()
  expect(watch(health)(190_000, ours, failing(...theirs))).toBe(verdict)
  const isSick = verdict.endsWith('RanksLast')
  expect(health.isSick(190_000)).toBe(isSick)
  expect([190_000, 230_000].map((at) => health.isWorse(at))).toEqual([isSick, false])
})

test('a check that has never passed here counts only beside a node that passes it', () => {
  const play = watch(failing(PROXY))
  const verdicts = [failing(PROXY), {}, failing()].map((other) => play(40_000, [PROXY], other))
  expect(verdicts).toEqual(['', '', 'ProxyUnhealthy ReportOnly'])
})

test('a speaker that has never read the cluster reports that', () =>
  expect(watch(failing(VIEW))(40_000, [VIEW], {})).toBe('ClusterViewStale ReportOnly'))

test('one passed check ends the verdict, and the next failure gets the whole delay', () => {
  const play = watch(failing())
  for (const _ of [1, 2]) {
    const verdicts = [30_000, 100, 149_900, 100].map((ms) => play(ms, [PROXY], failing()).split(' ')[1])
    expect([...verdicts, play(100, [], failing())]).toEqual([undefined, 'ReportOnly', 'ReportOnly', 'RanksLast', ''])
  }
})

test('a booted node whose proxy has written no rules ranks last after 30 s', () => {
  const play = watch(new Health(true), true)
  expect([30_000, 100].map((ms) => play(ms, [PROXY], failing()))).toEqual(['', 'ProxyUnhealthy RanksLast'])
})

test('a proxy that crashes in a loop ranks last only while it is away for over three minutes', () =>
  fc.assert(
    fc.property(fc.array(fc.integer({ min: 1, max: 300 }), { maxLength: 3 }), (backOffsS) => {
      const play = watch(failing())
      for (const seconds of backOffsS) {
        expect(play(1_000 * seconds, [PROXY], failing()).endsWith('RanksLast')).toBe(seconds > 180)
        play(100, [], failing())
      }
    }),
    { numRuns: 15 },
  ))

test.each([
  ['restarts its proxy', failing(PROXY), 184_000],
  ['stops forwarding', failing(FORWARDING), 34_000],
  ['is silent', {}, 34_000],
])('a sick node stays sick for a while when the better one %s', (_, other, ms) => {
  const play = watch(failing())
  play(181_000, [PROXY], failing())
  const verdicts = [play(ms, [PROXY], other), play(1_000, [PROXY], other), play(1_000, [PROXY], failing(PROXY))]
  expect(verdicts.map((verdict) => verdict.split(' ')[1])).toEqual(['RanksLast', 'NoBetterNode', 'NoBetterNode'])
})

test.each([
  [34_000, 'RanksLast'],
  [36_000, 'ReportOnly'],
])('after the report, the better node fails too for %i ms of the delay: %s', (ms, effect) => {
  const play = watch(failing())
  play(100_000, [PROXY], failing())
  play(ms, [PROXY], failing(PROXY))
  expect(play(50_000, [PROXY], failing())).toBe(`ProxyUnhealthy ${effect}`)
})

test('a restart of the better node changes nothing, and after its own failure the delay begins again', () => {
  const play = watch(failing())
  const effectAfter = (ms: number, other: object) => play(ms, [FORWARDING], other).split(' ')[1]
  const effects = [effectAfter(7_000, failing()), effectAfter(34_000, {}), effectAfter(1_000, {}), effectAfter(6_000, failing())]
  expect([...effects, effectAfter(100, failing())]).toEqual([
    'RanksLast',
    'RanksLast',
    'NoBetterNode',
    'NoBetterNode',
    'RanksLast',
  ])
})

test('a node that only reports keeps its failback', () => {
  const health = new Health(false)
  expect(watch(health)(7_000, [FORWARDING], failing())).toBe('ForwardingOff ReportOnly')
  expect(health.isWorse(7_000)).toBe(false)
})

test('a reason that ranks the node last hides one that does not', () => {
  const health = Object.assign(failing(), { bootWait: 'WaitsForProxy' as const })
  expect([health.evaluate('NoBetterNode', 0)?.reason, health.evaluate('RanksLast', 0)?.reason]).toEqual([
    'WaitsForProxy',
    'Isolated',
  ])
})

test('before the verdict, a better node counts only for five seconds', () => {
  const play = watch(failing())
  play(20_000, [PROXY], failing())
  play(5_000, [PROXY], {})
  expect(play(20_000, [PROXY], failing())).toBe('ProxyUnhealthy NoBetterNode')
})

test('a node that stops its checks has no verdict, and reports no result', () => {
  const health = failing()
  watch(health)(7_000, [FORWARDING], failing())
  health.setResults(undefined, 7_000)
  expect([health.evaluate(undefined, 7_000), health.passes]).toEqual([undefined, undefined])
})
