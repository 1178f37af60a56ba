/** Early marking with whole speakers on a virtual clock, and a controller on every node. */
import { expect, test } from '@jest/globals'
import { Facts } from './history.ts'
import { MarkJudge } from './judge-marks.ts'
import { nextWorld } from './play.ts'
import { openMemoryStage } from './stages/memory.ts'
import type { World } from './stages/stage.ts'

const FIVE = ['marking', 'node n4', 'node n5']

/** Returns a function that plays changes for some time, and returns the pods that were marked meanwhile. */
async function begin(...setting: readonly string[]) {
  let world: World = { facts: new Facts(['node n1', 'node n2', 'node n3', 'service s1 ipv4', ...setting]), speakers: new Map() }
  const stage = await openMemoryStage(world.facts)
  const judge = new MarkJudge(stage, world.facts)
  const play = async (ms: number, ...changes: readonly string[]) => {
    world = nextWorld({ ...world, facts: changes.reduce((facts, line) => facts.with(line), world.facts) }, ms)
    judge.note(world)
    await stage.become(world)
    await stage.pass(ms)
    return judge.marks.splice(0)
  }
  await play(3_000)
  return play
}

test.each([
  ['three nodes', ['marking']],
  ['five nodes', FIVE],
  ['two networks', ['marking', 'two-networks']],
  ['no candidate for layer 2', ['marking', 'unselect n1', 'unselect n2', 'unselect n3']],
])('the pod of a dead node is marked within 1.6 s: %s', async (_, setting) => {
  const play = await begin(...setting)
  expect(await play(1_600, 'power-off n3')).toEqual(['s1@n3'])
})

test.each([
  ['speakers without the option', [], ['power-off n3']],
  ['a killed speaker', ['marking'], ['crash n3']],
  ['a frozen speaker', ['marking'], ['pause n3']],
  ['filtered heartbeats', ['marking'], ['filter heartbeats n3 <> all']],
  ['a node that is still heard on one link', ['marking', 'two-networks'], ['cable-out n3 cluster']],
  ['a killed speaker and a partitioned controller', ['marking'], ['crash n3', 'filter gossip n1 <> all']],
  ['a switch with two of five nodes', FIVE, ['split lan n4,n5']],
  ['one of two nodes', ['marking', 'stop n2'], ['power-off n3']],
  ['the last endpoint of a ClusterIP Service', ['marking'], ['power-off n1']],
  ['policy Local', ['marking', 'local s1 all'], ['power-off n3']],
])('no pod is marked: %s', async (_, setting, changes) => {
  const play = await begin(...setting)
  expect(await play(5_000, ...changes)).toEqual([])
})

test.each(['cable-out', 'uplink-cut'])(
  'a failed switch marks no pod, although its ports return one by one: %s',
  async (fault) => {
    const play = await begin('marking')
    const faults = ['n1', 'n2', 'n3'].map((node) => `${fault} ${node} lan`)
    expect(await play(5_000, ...faults)).toEqual([])
    for (const one of faults) expect(await play(4_000, `end ${one}`)).toEqual([])
  },
)

test.each(['cable-out', 'uplink-cut'])('a failed switch marks no pod, although one port returns late: %s', async (fault) => {
  const play = await begin('marking')
  await play(4_500, ...['n1', 'n2', 'n3'].map((node) => `${fault} ${node} lan`))
  expect(await play(4_000, `end ${fault} n1 lan`, `end ${fault} n2 lan`)).toEqual([])
})

test.each([0, 300, 700].flatMap((afterMs) => [600, 1_800, 3_000].map((stallMs) => [stallMs, afterMs] as const)))(
  'a dead node is marked within 5 s, although another speaker stalls for %i ms from %i ms after the death',
  async (stallMs, afterMs) => {
    const play = await begin('marking')
    const early = [...(await play(afterMs, 'power-off n3')), ...(await play(stallMs, 'pause n2'))]
    expect([...early, ...(await play(5_000 - afterMs - stallMs, 'end pause n2'))]).toEqual(['s1@n3'])
  },
)

test('a node that has died while the switch was away is marked after the wait for its port', async () => {
  const play = await begin('marking')
  await play(6_000, 'cable-out n1 lan', 'cable-out n2 lan', 'power-off n3')
  expect(await play(8_000, 'end cable-out n1 lan', 'end cable-out n2 lan')).toEqual(['s1@n3'])
})

test('a node that dies after its speaker is marked', async () => {
  const play = await begin('marking')
  await play(5_000, 'crash n3')
  expect(await play(2_100, 'power-off n3')).toEqual(['s1@n3'])
})

test('a node that the speakers had forgotten is marked at its second death', async () => {
  const play = await begin('marking')
  expect(await play(70_000, 'power-off n3')).toEqual(['s1@n3'])
  expect(await play(10_000, 'end power-off n3')).toEqual([])
  expect(await play(1_600, 'power-off n3')).toEqual(['s1@n3'])
})

test('one of three reporters may lack the API server', async () => {
  const play = await begin('marking', 'node n4')
  expect(await play(1_600, 'power-off n3', 'api-away n1')).toEqual(['s1@n3'])
})
