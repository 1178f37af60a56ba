/** The judges must be able to fail: each case falsifies one thing that a healthy cluster shows. */
import { describe, expect, test } from '@jest/globals'
import { drawHistory } from './draw.ts'
import { parseHistory } from './history.ts'
import { macOf } from './network.ts'
import { findBreach, listBreaches } from './play.ts'
import { shrinkHistory } from './shrink.ts'
import type { HeardClaim } from './stages/host.ts'
import { openMemoryStage } from './stages/memory.ts'
import type { Path, Reports, Stage } from './stages/stage.ts'

const HEALTHY = ['node n1', 'node n2', 'gateway ipv4', 'bgp', 'stop n2', 'exclude n2', 'service s1 dual', 'after 10s']

type Lie = (stage: Stage) => Partial<Stage>

const inClaims =
  (change: (claim: HeardClaim) => HeardClaim | readonly HeardClaim[]): Lie =>
  (stage) => ({ takeClaims: (client) => stage.takeClaims(client).flatMap(change) })
const inReports =
  (change: Partial<Reports>): Lie =>
  (stage) => ({
    readReports: (node, services) => stage.readReports(node, services).then((reports) => reports && { ...reports, ...change }),
  })
const inPaths =
  (change: (path: Path) => Path | readonly Path[]): Lie =>
  (stage) => ({ readPaths: (router, prefix) => stage.readPaths(router, prefix).flatMap(change) })
const fromN2 = (claim: HeardClaim): HeardClaim => ({ ...claim, mac: macOf('n2', 0), from: macOf('n2', 0) })

test.each<[string | undefined, Lie]>([
  [undefined, () => ({})],
  ['Unanswered', inClaims((claim) => (claim.address.includes(':') ? [] : claim))],
  ['AnsweredTwice', inClaims((claim) => [claim, fromN2(claim)])],
  ['WrongNode', inClaims(fromN2)],
  ['WrongStandIn', inClaims((claim) => ({ ...claim, mac: macOf('n2', 0) }))],
  ['ClientNotTold', inClaims((claim) => (claim.isAnswer ? claim : fromN2(claim)))],
  ['LongOutage', () => ({ readAnswering: () => new Map() })],
  ['WrongNextHops', inPaths((path) => [path, { ...path, nextHop: '192.0.2.12' }])],
  ['WrongLog', inReports({ log: [] })],
  ['WrongMetric', inReports({ metrics: '' })],
  ['Corrected', inReports({ metrics: 'clarion_layer2_corrections_total 1' })],
  ['WrongCondition', inReports({ statuses: [] })],
  ['WrongExplain', inReports({ explained: [] })],
])('the breach is %s', async (kind, lie) => {
  const breach = await findBreach(HEALTHY, (setting) => openMemoryStage(setting).then((stage) => ({ ...stage, ...lie(stage) })))
  expect(breach?.kind).toBe(kind)
})

describe('the judge of calm finds', () => {
  const judge = async (changes: readonly string[], told: readonly (readonly [node: string, at: number])[]) => {
    const history = [
      'node n1',
      'node n2',
      'gateway ipv4',
      'no-return', // n2 starts late, and has no right to the address.
      'stop n2',
      'service s1 ipv4',
      'after 5s',
      'end stop n2',
      'after 5s',
      ...changes,
    ]
    const lies = told.map(([node, at]) => ({
      address: '192.0.2.131',
      mac: macOf(node, 0),
      from: macOf(node, 0),
      isAnswer: false,
      at,
    }))
    const lie = (stage: Stage): Stage => ({
      ...stage,
      takeClaims: (client) => [...stage.takeClaims(client), ...lies.splice(0)].sort((a, b) => a.at - b.at),
    })
    const kinds = new Set<string>()
    for await (const { kind } of listBreaches(history, (setting) => openMemoryStage(setting).then(lie))) kinds.add(kind)
    return [...kinds].filter((kind) => kind !== 'ClientNotTold')
  }
  const thereAndBack = (at: number) => [['n2', at] as const, ['n1', at + 200] as const]

  test.each([
    [[], ['after 10s'], []],
    [['NeedlessMove'], ['after 10s'], thereAndBack(12_000)],
    [['NeedlessMove'], ['pause n1', 'after 1s', 'end pause n1', 'after 10s'], thereAndBack(10_500)],
    [[], ['uplink-cut n2 lan', 'after 10s'], thereAndBack(17_000)],
    [['ClientMisled'], ['uplink-cut n2 lan', 'after 10s'], [['n2', 17_000] as const, ['n1', 18_700] as const]],
    [[], ['foreign s1', 'uplink-cut n2 lan', 'after 10s'], [['n2', 17_000] as const, ['n1', 18_700] as const]],
    [['NeedlessMove', 'Restless'], ['after 10s'], [12, 13, 14, 15].flatMap((s) => thereAndBack(1_000 * s))],
  ])('%j after %j', async (kinds, changes, told) => expect(await judge(changes, told)).toEqual(kinds))
})

test('a cordoned node whose path is as good as any is a breach', async () => {
  const history = ['bgp-internal', 'bgp-unnumbered', 'cordon n1', ...HEALTHY]
  const lie = inPaths((path) => ({ ...path, localPref: 100 }))
  expect(await findBreach(history)).toBeUndefined()
  const breach = await findBreach(history, (setting) => openMemoryStage(setting).then((stage) => ({ ...stage, ...lie(stage) })))
  expect(breach?.kind).toBe('NotLowered')
})

test('of two nodes that lose each other, only the one without a carrier lowers its routes', async () => {
  const history = [
    'node n1',
    'node n2',
    'two-networks',
    'bgp',
    'service s1 ipv4',
    'after 5s',
    'cable-out n2 cluster',
    'after 10s',
  ]
  let paths: readonly Path[] = []
  const keep = (stage: Stage): Stage => ({ ...stage, readPaths: (...of) => (paths = stage.readPaths(...of)) })
  expect(await findBreach(history, (setting) => openMemoryStage(setting).then(keep))).toBeUndefined()
  expect(paths.filter(({ pathLength }) => pathLength === 1).map(({ nextHop }) => nextHop)).toEqual(['192.0.2.11'])
})

test('silence that differing facts excuse is a breach where gossip alone has an answer', async () => {
  const history = [
    'node n1',
    'node n2',
    'service s1 ipv4',
    'exclude n1',
    'exclude n2',
    'after 5s',
    'api-away n2',
    'after 1s',
    'end exclude n1',
    'after 10s',
  ]
  const mute = (stage: Stage): Stage => ({
    ...stage,
    takeClaims: () => [],
    readReports: async () => ({ log: [], metrics: '', statuses: [], explained: [] }),
  })
  expect((await findBreach(history, (setting) => openMemoryStage(setting).then(mute)))?.kind).toBe('WorseThanGossip')
})

test('a drawn history can be read back from its text, and a mistyped line is refused', () => {
  for (let seed = 1; seed <= 200; seed++) expect(parseHistory(drawHistory(seed).join('\n'))).toEqual(drawHistory(seed))
  expect(() => parseHistory('cable-out n1')).toThrow('"cable-out n1" is no line of a history')
})

test('shrinking leaves the lines that the failure needs', async () => {
  const needed = ['node n2', 'service s1 dual', 'after 10s']
  const history = [...HEALTHY, 'end stop n2', 'after 100s']
  expect(await shrinkHistory(history, async (lines) => needed.every((line) => lines.includes(line)))).toEqual(needed)
})
