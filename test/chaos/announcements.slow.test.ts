/** The promises of the histories speak of answers. These cases are about the announcements on the way, and about the chosen node. */

import { inElectionOrder } from '@clarion/core'
import { ipOf, rank } from '@clarion/lab/sim/speaker'
import { expect, test } from '@jest/globals'
import { Facts } from './history.ts'
import { macOf } from './network.ts'
import { nextWorld } from './play.ts'
import { openMemoryStage } from './stages/memory.ts'
import type { World } from './stages/stage.ts'

const nodes = (...names: readonly string[]) => names.map((name) => `node ${name}`)
const TEN_SERVICES = Array.from({ length: 10 }, (_, i) => `service s${i} ipv4`)
const [FIRST = '', SECOND = '', THIRD = ''] = inElectionOrder(ipOf('192.0.2.131'), ['n1', 'n2', 'n3'], rank)
const THREE_NODES = [...nodes('n1', 'n2', 'n3'), 'service s1 ipv4', 'gateway ipv4']

/** Returns a function that makes changes, lets time pass, and returns the sender of each announcement meanwhile. */
async function begin(...setting: readonly string[]) {
  let world: World = { facts: new Facts(setting), speakers: new Map() }
  const stage = await openMemoryStage(world.facts)
  return async (ms: number, ...changes: readonly string[]) => {
    world = nextWorld({ ...world, facts: changes.reduce((facts, line) => facts.with(line), world.facts) }, ms)
    await stage.become(world)
    await stage.pass(ms)
    return stage.takeClaims('c1').map(({ mac }) => world.facts.nodes.find((node) => macOf(node, 0) === mac))
  }
}

test('where heartbeats are filtered, a restarted speaker does not announce the address of a living node', async () => {
  const play = await begin(...nodes(FIRST, THIRD), 'service s1 ipv4', 'gateway ipv4', 'filter heartbeats all <> all')
  await play(8_000)
  await play(3_000, `stop ${FIRST}`)
  expect(await play(10_000, `end stop ${FIRST}`)).not.toContain(FIRST)
  expect((await play(3_000, `stop ${THIRD}`)).at(-1)).toBe(FIRST)
  expect(await play(10_000, `end stop ${THIRD}`)).not.toContain(THIRD)
})

test('a planned move goes straight to the second candidate, also if gossip tells the third one earlier', async () => {
  const play = await begin(...THREE_NODES)
  expect((await play(8_000)).at(-1)).toBe(FIRST)
  expect(new Set(await play(2_000, `stop ${FIRST}`, `filter gossip all > ${SECOND}`))).toEqual(new Set([SECOND]))
})

test('a node whose tunnel to the other nodes is down gives up its address', async () => {
  const play = await begin(...THREE_NODES, 'tunnel')
  expect((await play(8_000)).at(-1)).toBe(FIRST)
  expect((await play(10_000, `tunnel-down ${FIRST}`)).at(-1)).toBe(SECOND)
})

test('packets on the device of the pod network cause no announcements on the LAN', async () => {
  const play = await begin(...nodes('n1', 'n2'), ...TEN_SERVICES, 'gateway ipv4', 'overlay')
  expect((await play(15_000)).length).toBeGreaterThan(10)
  expect((await play(15_000)).length).toBeLessThan(10) // Each address is refreshed once in three minutes.
})

test('two clusters with the same addresses defend each at most once in ten seconds (RFC 5227 §2.4)', async () => {
  const facts = new Facts([...nodes('n1', 'n2', 'n3', 'n4'), ...TEN_SERVICES])
  const speakersOf = (...names: readonly string[]) =>
    nextWorld({ facts: new Facts([...nodes(...names), ...TEN_SERVICES]), speakers: new Map() }, 0).speakers
  const stage = await openMemoryStage(facts)
  await stage.become({ facts, speakers: speakersOf('n1', 'n2') })
  await stage.pass(3_000)
  await stage.become({ facts, speakers: speakersOf('n3', 'n4') })
  await stage.pass(20_000)
  expect(new Set(stage.takeClaims('c1').map(({ mac }) => mac)).size).toBeGreaterThan(2)
  await stage.pass(10_000)
  expect(stage.takeClaims('c1').length).toBeLessThanOrEqual(60) // A defence has two frames, and a few addresses are refreshed.
})
