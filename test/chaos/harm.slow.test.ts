/** A fault of some nodes must not harm the clients of the others, and no switch must have a reason to shut a port. */
import { describe, expect, test } from '@jest/globals'
import { Facts } from './history.ts'
import { macOf } from './network.ts'
import { nextWorld } from './play.ts'
import { ARP_LIMIT } from './score.ts'
import { openMemoryStage } from './stages/memory.ts'
import type { World } from './stages/stage.ts'

const GATEWAY = 'gateway ipv4'
/** Of five nodes n2 gets four of them, and one successor has seven afterwards. */
const TWELVE = Array.from({ length: 12 }, (_, i) => `service s${20 + i} ipv4`)

/** Returns a function that makes changes, lets time pass, and returns what the client and the switch have seen meanwhile. */
async function begin(nodeCount: number, setting: readonly string[], services = TWELVE) {
  const nodes = Array.from({ length: nodeCount }, (_, i) => `n${i + 1}`)
  let world: World = { facts: new Facts([...nodes.map((node) => `node ${node}`), ...setting]), speakers: new Map() }
  const stage = await openMemoryStage(world.facts)
  const owners = new Map<string, string>()
  const play = async (ms: number, ...changes: readonly string[]) => {
    world = nextWorld({ ...world, facts: changes.reduce((facts, line) => facts.with(line), world.facts) }, ms)
    await stage.become(world)
    await stage.pass(ms)
    const losers = new Set<string>()
    for (const { address, mac } of stage.takeClaims('c1')) {
      const [from, to = ''] = [owners.get(address), nodes.find((node) => macOf(node, 0) === mac)]
      if (from !== undefined && from !== to) losers.add(from)
      owners.set(address, to)
    }
    return { losers: [...losers].sort().join(), arpPeak: stage.takeArpPeak?.() }
  }
  await play(1_000)
  await play(7_000, ...services)
  return play
}

describe('nodes that clients still reach lose no address', () => {
  test.each([
    [5, 1_000, [GATEWAY]],
    [5, 4_100, []],
    [4, 1_000, [GATEWAY]],
    [3, 1_450, [GATEWAY]],
    [3, 65_000, [GATEWAY]],
  ])('to an island of two among %i, for %i ms, with %j', async (count, ms, setting) => {
    const play = await begin(count, setting)
    expect((await play(ms, 'island n1,n2')).losers).toBe('n1,n2')
    expect((await play(3_000, 'end island n1,n2')).losers).toBe('')
  })

  test('to a node that loses most incoming frames', async () => {
    const play = await begin(3, [GATEWAY])
    expect(['', 'n3']).toContain((await play(20_000, 'lossy n3')).losers)
  })

  test('to the other one of two, which has noticed that it loses them', async () => {
    // The losses are random, and one seed in six shows the limit of docs/design/rare-limits.md.
    const play = await begin(2, [GATEWAY, 'chatter', 'seed 2'])
    await play(2_000, 'lossy n2')
    expect(['', 'n2']).toContain((await play(30_000)).losers)
  })

  test('to a returning node that waits for their list', async () => {
    const play = await begin(2, [GATEWAY, 'hundred-services'])
    expect((await play(4_000, 'uplink-cut n1 lan')).losers).toBe('n1')
    expect((await play(4_000, 'end uplink-cut n1 lan', 'without-lists n1')).losers).toBe('')
    expect((await play(3_000, 'end without-lists n1')).losers).toBe('')
  })
})

test.each([
  [550, [GATEWAY]],
  [1_800, [GATEWAY, 'silent-gateway']],
  [1_800, []],
])('the only survivor of three takes over within %i ms with %j', async (ms, setting) => {
  const play = await begin(3, setting)
  expect((await play(ms, 'power-off n1', 'power-off n2')).losers).toBe('n1,n2')
})

test.each([
  [3, 400],
  [2, 1_500],
])('one dead node of %i fails over within %i ms, even if the gateway dies with it', async (count, ms) => {
  const play = await begin(count, [GATEWAY])
  expect((await play(ms, 'power-off n1', 'silent-gateway')).losers).toBe('n1')
})

test('one dead node of two fails over at once, even if the other one has just lost frames', async () => {
  const play = await begin(2, [GATEWAY])
  await play(1_000, 'deaf n2')
  await play(3_000, 'end deaf n2')
  expect((await play(400, 'power-off n1')).losers).toBe('n1')
})

describe('no port exceeds the limit of ARP inspection', () => {
  test.each([
    [5, 'pause n2', 1_500],
    [5, 'crash n2', 8_000],
    [5, 'replace n2', 3_000],
    [5, 'uplink-cut n2 lan', 4_000],
    [9, 'pause n2', 1_500],
  ])('of %i nodes in and after %s', async (count, fault, ms) => {
    const play = await begin(count, [GATEWAY])
    expect((await play(ms, fault)).arpPeak).toBeLessThanOrEqual(ARP_LIMIT)
    expect((await play(3_000, `end ${fault}`)).arpPeak).toBeLessThanOrEqual(ARP_LIMIT)
  })

  test('without addresses, only early marking needs probes', async () => {
    const peakWith = async (...setting: readonly string[]) => (await (await begin(3, setting, []))(3_000, 'crash n1')).arpPeak
    expect(await peakWith(GATEWAY)).toBe(0)
    expect(await peakWith(GATEWAY, 'marking')).toBeGreaterThan(0)
  })
})
